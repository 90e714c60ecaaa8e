// Package function holds the functions and operators of SQL: their names, types, documentation and
// implementations.
//
// A [Func] has [Overload]s by argument types. The binder finds it, calls [Func.Resolve], inserts
// the casts that the overload asks for, and the evaluator calls Overload.Eval on vectors. To add a
// function, add one entry to the table of its class (text.go, number.go, time.go, ...): binding,
// SHOW FUNCTIONS and the documentation follow. A date function is written once, and the helpers in
// time_native.go make its overloads for strings and for numbers.
//
// What the binder and the optimizer must know of a function is in the fields of its [Func]: for
// example that it returns a date, is monotonic, or is NULL for some values. A function of lists
// that compares elements, or whose type these fields cannot express, also needs a case in byRule,
// in plan/list_functions.go.
//
// An overload that never fails says so with safe, or with safeIf if that depends on its constants.
// The optimizer may then call it for rows that the query drops. A helper that wraps a kernel and
// adds an error must withdraw the declaration, as realResults does.
//
// A function must not allocate for each row, which a test checks. Append a string to the buffer of
// text1, keep scratch memory with prepared, and compile formats through a formatCache. Clone any
// argument that you keep, because its memory is reused.
//
// A function that only plans call is a variable, and is listed in table.go. An entry is complete:
// init only derives its strict and native variants. Nodes send a wire name and the number of an
// overload, which testdata/wire_names records. So add overloads at the end. If queries that ran
// before get a new function, set its Since.
//
// # Files
//
//   - text_*: strings, patterns, formats and digests
//   - number_*: arithmetic, amounts, and decimals of up to 38 digits
//   - time_*: dates, times, intervals and zones
//   - json_*: JSON, and PostgreSQL's jsonb
//   - list_*: lists, structs, maps, lambdas and series
//   - cast_*: conversions between types, and the spellings of the dialects
//
// The other files serve several of these families. Package function/aggregate has the aggregates.
package function

// Package function holds the functions and operators of SQL: their names, types, documentation and
// implementations.
//
// A [Func] has [Overload]s by argument types. The binder finds it, calls [Func.Resolve], inserts
// the casts that the overload asks for, and the evaluator calls Overload.Eval on vectors. To add a
// function, add one entry to the table of its class (string.go, numeric.go, date.go, ...): binding,
// SHOW FUNCTIONS and the documentation follow. A date function is written once, and the helpers in
// native.go make its overloads for strings and for numbers.
//
// What the binder and the optimizer must know of a function is in the fields of its [Func]: for
// example that it returns a date, is monotonic, or is NULL for some values. A function of lists
// that compares elements, or whose type these fields cannot express, also needs a case in byRule,
// in plan/list_functions.go.
//
// A function must not allocate for each row, which a test checks. Append a string to the buffer of
// text1, keep scratch memory with prepared, and compile formats through a formatCache. Clone any
// argument that you keep, because its memory is reused.
//
// The aggregates are in package function/aggregate.
package function

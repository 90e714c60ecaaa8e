// Package lower chooses the forms in which a bound plan computes its DECIMALs and HUGEINTs.
//
// The binder says what is computed: a + b with the type DECIMAL(12, 2). Lowering says how. Where
// statistics prove that 15 digits suffice, a value is the FLOAT that is nearest to it, and its
// arithmetic is that of whole FLOATs. If 18 do, it is an INT. Anything else has 38 digits in a
// STRING: see function.ClassWide. No form loses a digit without a warning.
//
// A plan is lowered once, before all rules and before it is cut into steps:
//
//	n := optimize.Optimize(lower.Plan(bound))
//
// number.go has the forms of a value. exprs.go and arithmetic.go choose them for expressions,
// aggregates.go and window.go for aggregates, and nested.go and lambda.go for the parts of nested
// values. nodes.go carries them through the operators, and digit_columns.go from and to tables.
//
// The STRING of a wide value sorts as its number, so joins, sorts and spilling need no further
// type. Where a table has long numbers as one or two INTs (see package shapes), comparisons, sorts,
// SUM, MIN, MAX, LAG, CASE, UNION ALL, +, - and * work on those (optimize/rule_words.go), and a
// table gets them without text. A SUM that may pass 64 bits yields two INTs, too.
//
// CREATE TABLE AS first tries to store such sums as INTs, and starts again with digits if one
// overflows. With 128 bits, products of two long numbers, %, ROUND, and the keys of joins and
// groups take several times as long as in DuckDB.
//
// The zeros at the end of a NUMERIC are only in its text. A plan that shows them carries the
// display scale as a further column (display_scales.go).
package lower

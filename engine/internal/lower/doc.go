// Package lower chooses the forms in which a bound plan computes its DECIMALs and HUGEINTs.
//
// The binder says what is computed: a + b with the type DECIMAL(12, 2). Lowering says how. Where
// statistics prove that 15 digits suffice, a value is the FLOAT that is nearest to it, and its
// arithmetic is that of whole FLOATs. If 18 do, it is an INT. Anything else has 38 digits in a
// STRING: see function.ClassWide. No form loses a digit without a warning.
//
// A plan is lowered once, before all rules and before it is cut into steps:
//
//	n := plan.Optimize(lower.Plan(bound))
//
// number.go has the forms of a value. exprs.go and arithmetic.go choose them for expressions,
// aggregates.go and window.go for aggregates, and nested.go and lambda.go for the parts of nested
// values. nodes.go carries them through the operators, and digit_columns.go from and to tables.
package lower

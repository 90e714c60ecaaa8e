// Package plan holds the typed logical plan: expressions ([Expr]) and operators ([Node]) as trees.
// The binder makes plans from SQL, which DataFrames write too. Rules optimize
// them, and package exec runs them.
//
// Except for [Read], which streams a file, a plan is plain data, with no goroutines, files or
// pointers into chunks. A [Scan] names a table and a list of chunks, so the same plan can run
// elsewhere over other chunks. Such a plan is called a fragment.
//
// The operators in exchange.go and remote.go connect the stages into which package fragment cuts a
// plan for a cluster.
//
// [Optimize] applies the rules. Each rule is a pure function from plan to plan in a file of its
// own, rule_*.go. A rule never changes the rows of the result. At the root, it also keeps their
// order and the names of the columns. The engine calls [FoldConstants] before the rules, because it
// needs an evaluator.
//
// [Unnest] runs before all of them, and decorrelates subqueries into joins: decorrelate_subquery.go
// and decorrelate_outer.go choose the join, decorrelate_predicates.go pulls the correlated
// predicates up into it, and decorrelate_domain.go joins the subquery with its distinct outer
// values where they cannot be pulled up.
//
// While a plan is made, its expressions and columns have logical types (type_*.go): [TypeOf] and
// [SchemaOf]. Rules and operators need only the storage types, because [Apply], [Keys] and
// [Grouped] write the collation keys of the kinds into the plan (type_collate.go). [UseScales] then
// replaces the strings of times and their keys by integers (time_*.go, view.go): time_scales.go
// carries them through the operators, time_native.go through date functions, and time_merge.go
// through CASE, COALESCE and UNION. Before all rules, package lower chooses the forms in which
// DECIMALs are computed.
//
// [Origin] says where the values of a column come from. [Shared] finds the common subplans that
// should be materialized. [Lateral] and [AsOf] rewrite these joins in terms of other operators.
//
// Join order depends on cardinality estimates, which only decide how a query runs. The bounds in
// statistics.go are guaranteed, so results may depend on them.
package plan

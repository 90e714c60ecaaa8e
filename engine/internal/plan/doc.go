// Package plan holds the typed logical plan: expressions ([Expr]) and operators ([Node]) as trees.
// The binder makes plans from SQL, and the DataFrame methods make them from Go. Rules optimize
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
// own: simplify.go, filter_pushdown.go, join_order.go, projects.go, limit_pushdown.go,
// prune_chunks.go, prune_columns.go, empty.go, eager_aggregation.go, window_rules.go,
// answer_from_stats.go, build_side.go, ties.go. A rule never changes the rows of the result. At the
// root, it also keeps their order and the names of the columns. The engine calls [FoldConstants]
// before the rules, because it needs an evaluator.
//
// [Unnest] runs before all of them, and decorrelates subqueries into joins: unnest.go and outer.go
// choose the join, decorrelate.go pulls the correlated predicates up into it, and domain.go joins
// the subquery with its distinct outer values where they cannot be pulled up.
//
// While a plan is made, its expressions and columns have logical types: [TypeOf] and [SchemaOf].
// Rules and operators need only the storage types, because [Apply], [Keys] and [Grouped] write the
// collation keys of the kinds into the plan (collate.go). [UseScales] then replaces timestamp
// strings and their keys by integers (scales.go, scaled.go, view.go).
//
// [Origin] says where the values of a column come from. [Shared] finds the common subplans that
// should be materialized. [Lateral] and [AsOf] rewrite these joins in terms of other operators.
//
// Join order depends on cardinality estimates, which only decide how a query runs. The bounds in
// statistics.go are guaranteed, so results may depend on them.
package plan

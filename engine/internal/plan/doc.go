// Package plan holds the typed logical plan: expressions ([Expr]) and operators ([Node]) as trees
// of plain data. The binder makes plans from SQL, and the DataFrame methods make them from Go.
// Rules improve them, and package exec runs them.
//
// A plan contains no goroutines, files or pointers into chunks. A [Scan] names a table and a list
// of chunks, so the same plan can run elsewhere over other chunks. Such a plan is called a
// fragment.
//
// The operators in remote.go connect the halves of a plan that package fragment has cut in two.
//
// [Optimize] applies the rules. Each rule is a pure function from plan to plan in a file of its
// own: simplify.go, filters.go, order.go, projects.go, limits.go, prune.go, columns.go, empty.go,
// eager_aggregation.go, window_rules.go, answer.go, build_side.go. A rule never changes the rows of
// the result. At the root, it also keeps their order and the names of the columns. The engine calls
// [FoldConstants] before the rules, because it needs an evaluator.
//
// [Unnest] comes before all of them, and turns subqueries into joins: unnest.go and outer.go choose
// the join, decorrelate.go moves the conditions that use the outer query into it, and domain.go
// does the same for subqueries in which they cannot move.
//
// Texts have kinds, such as DATE, while a plan is made (kinds.go). [Apply], [Keys] and [Grouped]
// write the keys that follow from them into the plan (collate.go). [UseScales] then replaces texts
// and keys of times by their numbers (scales.go, scaled.go, view.go).
//
// [Origin] says where the values of a column come from. [Shared] finds the parts of a plan that
// should run only once. [Lateral] and [AsOf] write these joins with other operators.
//
// The order of joins depends on estimates. These only decide how a query runs, while what
// statistics.go says of the rows is certain.
package plan

// Package plan holds the typed logical plan: expressions ([Expr]) and operators ([Node]) as trees.
// The binder makes plans from SQL, which DataFrames write too. Package optimize rewrites them, and
// package exec runs them.
//
// Except for [Read], which streams a file, a plan is plain data, with no goroutines, files or
// pointers into chunks. A [Scan] names a table and a list of chunks, so the same plan can run
// elsewhere over other chunks. Such a plan is called a fragment.
//
// The operators in exchange.go and remote.go connect the stages into which package fragment cuts a
// plan for a cluster.
//
// While a plan is made, its expressions and columns have logical types (type_*.go): [TypeOf] and
// [SchemaOf]. Rules and operators need only the storage types, because [Apply], [Keys] and
// [Grouped] write the collation keys of the kinds into the plan (type_collate.go). The optimizer
// then replaces the strings of times and their keys by integers (scaled.go, view.go). Before all
// rules, package lower chooses the forms in which DECIMALs are computed.
//
// Plans never change: [Transform] and [Rewrite] make new ones. [Origin] says where the values of a
// column come from. [WithLets] computes the common parts of an expression once.
//
// Plans of joins rely on no declared keys. Where a rewrite needs a unique column, the optimizer
// reads the stored column to prove that, once after each change of the table.
//
// The bounds in statistics.go are guaranteed, so results may depend on them. Code that needs the
// statistics of all chunks of a scan uses the summaries of its table (scan_summary.go).
package plan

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
//
// # Adding an operator
//
// Follow [Window]:
//
//  1. Add a [Node], and a case to [MapExprs]. If it passes on columns of its input, say so in
//     origin.go and optimize.PushRuntimeFilter. New columns of strings need a case in Kinds.
//  2. In exec, add a case to query.feed. An operator that buffers rows is a breaker, asks its
//     Memory first, and checks the context in long loops.
//  3. In sql, add a node to package ast, and methods to queryParser and binder.
//  4. The optimizer leaves an unknown operator alone. Cases in push, pruneColumns, useScales and
//     estimate make it faster, and one in domain.evalPerRow allows it in correlated subqueries.
//  5. It runs on the coordinator, unless fragment has an encoding for it and a case in place.
//  6. Add tests to sqltest/testdata/suite, its syntax to sqltest/testdata/grammar for the fuzzer,
//     and its definition in plain Go to engine/internal/systest/oracles.
package plan

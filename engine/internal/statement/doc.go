// Package statement runs statements and plans, for package engine and for the packages that serve
// an engine to others.
//
// Begin with [Core], which is an engine without its public API: its node, memory, caches and
// running statements. A [Session] has the settings and rights of one user of it. [Session.Run] runs
// a statement of SQL, and [Core.Collect] runs a plan. Both return a [Result].
//
// # Queries
//
// Each attempt of a statement has a planner (planner.go), whose [Tables] hold its snapshot.
//
// The plan cache (plan_cache.go) spares a repeated statement its parsing. It stores a plan as a
// template without tables and values, and each use compares the versions of the tables. Some parts
// of a plan run first, as steps (step.go): an uncorrelated subquery becomes a constant, and a part
// with several readers is materialized. run.go optimizes and starts the rest. DataFrames share the
// plan cache (frame_cache.go).
//
// # Writes
//
// write_kind.go decides how an insert locks, and statement.change (transaction.go) runs all other
// writes in a cluster.Tx. retry.go lists why a statement or a part of it runs again.
//
// # Privileges
//
// Core.allow (allow.go) makes every check. A statement is checked before it takes locks, by its
// case in authorize.go, and again when it has them (requirement.go). Reads are checked where names are
// resolved, in planner.Table, which a cached plan also calls at each use. There a reader says
// whether the caller reads, or the owner of a view. Tokens and superusers skip all this, except in
// the views of other roles.
//
// # Constraints
//
// A key is checked by a semi join of the new chunks with the table, which skips chunks by their
// statistics and Bloom filters. The types, CHECKs and foreign keys of a strict table are queries
// over the new chunks (row_checks.go). For a few rows, cached conditions check the types and CHECKs
// on their vectors (row_screens.go). These two need no lock. Whoever changes either side of a
// foreign key holds the lock of the child table, so appends to the parent never wait.
//
// A view that a statement rewrites is bound again, and must resolve to the same columns. A DROP and
// a new dependent object each have a guard (cluster/guard.go), which the commit checks under one
// lock.
//
// # Undo
//
// Stored SQL has names, which a RENAME rewrites. A version of a table cannot be rewritten, so it
// records the ids behind its names. versionNames.resolve (object_ids.go) gives their present names
// to AT, RESTORE and UNDROP. The views and foreign keys that were dropped with a table come back
// after it with CASCADE, each under a savepoint (undo_dependents.go).
package statement

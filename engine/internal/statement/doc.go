// Package statement runs statements and plans, for package engine and for the packages that serve
// an engine to others.
//
// Begin with [Core], which is an engine without its public API: its node, memory, caches and
// running statements. A [Session] has the settings and rights of one user of it. [Session.Run] runs
// a statement of SQL, and [Core.Collect] runs a plan. Both return a [Result].
//
// # Queries
//
// Each attempt of a statement has a planner (query_planner.go), whose [Tables] hold its snapshot.
//
// The plan cache (query_plan_cache.go) spares a repeated statement its parsing. It stores a plan as
// a template without tables and values, and each use compares the versions of the tables. Some
// parts of a plan run first, as steps (query_step.go): an uncorrelated subquery becomes a constant,
// and a part with several readers is materialized. query_run.go optimizes and starts the rest.
// DataFrames share the plan cache (frame_cache.go).
//
// # Writes
//
// write_kind.go decides how an insert locks, and statement.change (transaction.go) runs all other
// writes in a cluster.Tx. statement_retry.go lists why a statement or a part of it runs again.
//
// # Waits
//
// Statements and transactions are in the node's activity.Registry (core_running.go). SHOW QUERIES,
// KILL, pg_locks and the check for stalled clients read the lists of all nodes (core_activity.go).
//
// # Privileges
//
// Core.allow (rights_allow.go) makes every check. A statement is checked before it takes locks, by
// its case in rights_authorize.go, and again when it has them (rights_requirement.go). Reads are
// checked where names are resolved, in planner.Table, which a cached plan also calls at each use.
// There a reader says whether the caller reads, or the owner of a view. Tokens and superusers skip
// all this, except in the views of other roles.
//
// # Constraints
//
// A key is checked by a semi join of the new chunks with the table, which skips chunks by their
// statistics and Bloom filters. The types, CHECKs and foreign keys of a strict table are queries
// over the new chunks (constraint_row_checks.go). For a few rows, cached conditions check the types
// and CHECKs on their vectors (constraint_row_screens.go). These two need no lock. Whoever changes
// either side of a foreign key holds the lock of the child table, so appends to the parent never
// wait.
//
// A view that a statement rewrites is bound again, and must resolve to the same columns. A DROP and
// a new dependent object each have a guard (cluster/tx_guard.go), which the commit checks under one
// lock.
//
// # Undo
//
// Stored SQL has names, which a RENAME rewrites. A version of a table cannot be rewritten, so it
// records the ids behind its names. versionNames.resolve (undo_object_ids.go) gives their present
// names to AT, RESTORE and UNDROP. The views and foreign keys that were dropped with a table come
// back after it with CASCADE, each under a savepoint (undo_dependents.go).
//
// # Source files
//
// The first word of a file's name says what it is about:
//
//	core_         what all sessions of an engine share, and its administration
//	session_      settings, prepared statements and the client
//	statement_    one statement, from its text to its attempts and warnings
//	query_        binding, planning and running a query
//	result_       the rows and messages that a statement returns
//	frame_        DataFrames
//	transaction_  transactions
//	write_        INSERT, UPDATE, DELETE, appenders and writers
//	constraint_   the checks of keys and rows
//	load_         LOAD and COPY FROM
//	export_       COPY TO
//	ddl_          CREATE, ALTER, DROP and the objects of the catalogue
//	refresh_      materialized views
//	retention_    the deletion of old rows
//	rights_       roles, privileges and their checks
//	undo_         histories, AT, RESTORE to a version and UNDROP
//	backup_       BACKUP and RESTORE FROM
//	show_         SHOW, DESCRIBE, SUMMARIZE and EXPLAIN
//	dump_         the statements that make a database again
//
// # Adding a statement
//
//  1. In sql/syntax/statement.go, add a type with a Properties method. It says whether the
//     statement writes, returns rows or may be retried. By default a statement needs a write
//     token, and is never retried.
//  2. In sql/syntax/parse.go, add a case to parser.statement, and the first word to firstWords.
//  3. In statement.go, add a case to dispatch. A setting goes into Session.Set and Settings
//     instead.
//  4. In rights_authorize.go, add a case with the privileges that it needs. Without one it needs a
//     superuser, and a test fails.
//
// No protocol changes, unless the statement uses the client's files, or is a setting that
// remote.Client must send along. Session.Fields learns the columns of a read-only statement by
// running it, so a slow one needs a case there.
package statement

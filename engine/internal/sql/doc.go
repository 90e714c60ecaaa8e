// Package sql is the binder: it turns a query of package syntax into a typed logical plan.
// [ParserOf] returns a parser that knows its functions.
//
// [Bind] (bind.go) resolves the names of a query with a [Catalogue], and returns a [plan.Node]
// with typed expressions. It binds a SELECT clause by clause (select.go), over the columns of
// FROM (from.go, from_join.go), and collects the aggregates (select_aggregate.go). Then it
// changes the expressions so that they refer to the results of the Aggregate (select_group.go), or
// of several (select_grouping_sets.go). Calls with OVER are collected and replaced in the same way
// (select_window.go). One table leads from the name of a call to the code that binds it
// (call_table.go).
//
//	st, err := sql.Parse("SELECT author, COUNT(*) n FROM commits GROUP BY author ORDER BY n DESC")
//	bound, err := sql.Bind(ctx, st.(*syntax.Select).Query, catalogue, nil)
//	p := optimize.Optimize(bound.Plan)
//
// The binder reads the tree of package ast. To it, a token is only a position: for errors, for the
// names of columns, for the values of parameters, and for edits of stored SQL (stored_*.go).
//
// Each text has its own binder. One method, bindStored, enters a view, a macro, a formula or a
// default. A new field belongs in type shared if it holds for the whole statement, and in type
// inherited if it holds within a part. SQL that was written for earlier rules is bound by those
// (stored_former_rules.go).
//
// A hint that proposes SQL needs an example in sqltest/testdata/advice, which runs what the hint
// says. A test finds hints without one.
//
// A [syntax.Change], such as INSERT or UPDATE, binds to a query that returns what it changes
// (change.go).
//
// One method, convert, turns a value into a type, for CAST, TRY_CAST and columns (convert_cast.go).
// It has a file for each family of targets. Parts of nested values have function.PartRules.
//
// To add a function or an aggregate, see package function.
//
// # Files
//
//	from_       tables, joins, CTEs and table functions
//	select_     the other clauses of a query, and set operations
//	expr_       operators, literals, parameters and subqueries
//	call_       calls of functions
//	functions_  the list of the functions that the binder defines
//	change_     INSERT, UPDATE, DELETE and MERGE
//	convert_    casts, and conversions for columns
//	stored_     views, macros, defaults and CHECKs
//	duckdb_     what only the dialect duckdb has
//	postgres_   what only the dialect postgres has
//
// # Calls in a dialect
//
// newCallTable adds what a function means in a dialect, and binds arguments that are not just
// values. It adds no functions, which a test checks. Its methods are:
//
//	formulas           SQL in place of some calls, as for DAYOFWEEK in the dialect duckdb
//	arguments, result  adjust a call to a dialect, as for LPAD in the dialect postgres
//	scalar, form       bind special arguments (TIMESTAMPDIFF), or only those needed (COALESCE)
//	early              sees every call first, and returns nil to pass it on (LIST_FILTER)
//	infer              gives types to parameters where the overloads do not (DATE_TRUNC)
package sql

// Package sql turns the text of a statement into a typed logical plan.
//
// # The path of a statement
//
// [Split] splits a script into statements. [Parse] takes one of them through these steps:
//
//   - scan (scan_*.go) splits the text into tokens and checks [Limits]. It reads the text once
//     without recursion, so that hostile text fails fast, and never reaches the later steps.
//   - the statement layer (parse.go, and a file for each statement) reads LOAD, COPY, EXPLAIN,
//     SHOW, CREATE TABLE AS and the like. It passes the queries in them to the next step.
//   - recursive descent (parse_query.go and others) reads a query or a change into the nodes of
//     package ast, which know their tokens. Few words are reserved, so it looks ahead
//     (parse_lookahead.go). For SQL that eau2 does not support, the error says what to use instead
//     (parse_unsupported.go).
//   - sqlparser resolves operator precedence (parse_operators.go).
//
// [Bind] (bind_*.go) resolves the names of a [Query] with a [Catalogue], and returns a [plan.Node]
// with typed expressions. It binds a SELECT clause by clause (bind_select.go), over the columns of
// FROM (bind_from.go, bind_join.go), and collects the aggregates (bind_aggregate.go). Then it
// changes the expressions so that they refer to the results of the Aggregate (bind_group.go), or of
// several (bind_grouping_sets.go). Calls with OVER are collected and replaced in the same way
// (bind_window.go). One table leads from the name of a call to the code that binds it
// (bind_call_table.go). What only the dialect postgres has is in postgres_*.go.
//
// Errors are *[Error]. They have a line and a column, and [Error.Detail] shows the position with a
// caret.
//
//	st, err := sql.Parse("SELECT author, COUNT(*) n FROM commits GROUP BY author ORDER BY n DESC")
//	bound, err := sql.Bind(ctx, st.(*sql.Select).Query, catalogue, nil)
//	p := plan.Optimize(bound.Plan)
//
// A hint that proposes SQL needs an example in engine/testdata/advice, which runs what the hint
// says. A test finds hints without one.
//
// A [Dialect] decides what quotes, backslashes and some operators and functions mean. All
// differences between dialects are fields of [Rules] (dialect_rules.go).
//
// Some statements of other databases are synonyms of one that eau2 has, such as TABLE t and SHOW
// DATABASES. The statement layer rewrites them, and parses the result (tokens.parseRewritten).
//
// A [Change], such as INSERT or UPDATE, binds to a query that returns what it changes
// (bind_change.go).
//
// To add a function or an aggregate, see package function. To add a statement, see statement.go and
// parse.go.
package sql

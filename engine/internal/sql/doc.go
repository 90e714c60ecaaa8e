// Package sql turns the text of a statement into a typed logical plan.
//
// # The way of a statement
//
// [Split] splits a script into statements. [Parse] takes one of them through these steps:
//
//   - scan (token.go, source.go) splits the text into tokens and checks [Limits]. It reads the text
//     once without recursion, so that hostile text fails fast, and never reaches the later steps.
//   - the statement layer (parse.go, load.go) reads LOAD, COPY, EXPLAIN, SHOW, CREATE TABLE AS and
//     the like. It passes the queries in them to the next step.
//   - recursive descent (parse_*.go) reads a query into the nodes of package ast, which know their
//     tokens. Few words are reserved, so it asks what follows (lookahead.go). For SQL that eau2
//     does not support, the error says what to use instead (unsupported.go).
//   - sqlparser decides how the operators of expressions nest (parse_operators.go).
//
// [Bind] resolves the names of a [Query] with a [Catalogue], and returns a [plan.Node] with typed
// expressions. It binds a SELECT clause by clause (select.go), over the columns of FROM (from.go,
// join.go), and collects the aggregates (aggregate.go). Then it changes the expressions so that
// they refer to the results of the Aggregate (group.go), or of several (groupingsets.go). Calls
// with OVER are collected and replaced in the same way (over.go).
//
// Errors are *[Error]. They have a line and a column, and [Error.Detail] shows the place with a
// caret.
//
//	st, err := sql.Parse("SELECT author, COUNT(*) n FROM commits GROUP BY author ORDER BY n DESC")
//	bound, err := sql.Bind(ctx, st.(*sql.Select).Query, catalogue, nil)
//	p := plan.Optimize(bound.Plan)
//
// A hint that proposes SQL needs an example in engine/testdata/advice, which runs what the hint
// says. A test finds hints without one.
//
// A [Dialect] decides what quotes, backslashes and some operators and functions mean.
//
// Some statements of other databases are only other ways to write one that is there: TABLE t, SHOW
// DATABASES. The statement layer writes them so, and parses that
// (source.instead). For those that cannot run, it returns the statement to write as advice
// (change.go).
//
// To add a function or an aggregate, see package function. To add a statement, see statement.go and
// parse.go.
package sql

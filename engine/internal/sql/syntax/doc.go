// Package syntax turns the text of a statement into a [Statement], with the trees of its queries.
// It knows no table and no plan, and functions only through a [FunctionSet].
//
// [Split] splits a script into statements. A [Parser] takes one of them through these steps:
//
//   - scan (scan_*.go) splits the text into tokens and checks [Limits]. It reads the text once
//     without recursion, so that hostile text fails fast, and never reaches the later steps.
//   - the statement layer (parse.go, and a file for each statement) reads LOAD, COPY, EXPLAIN,
//     SHOW, CREATE TABLE AS and the like. It passes the queries in them to the next step.
//   - recursive descent (parse_query.go and others) reads a query or a change into the nodes of
//     package ast, which know their tokens. Few words are reserved, so it looks ahead
//     (parse_lookahead.go). For SQL that eau2 does not support, the error says what to use instead
//     (parse_unsupported.go).
//   - sqlparser resolves operator precedence (parse_operators.go), with help where a dialect has
//     another (parse_precedence.go).
//
// Errors are *[Error]. They have a line and a column, and [Error.Detail] shows the position with a
// caret.
//
// A [Dialect] decides what quotes, backslashes and some operators and functions mean. All
// differences between dialects are fields of [Rules] (dialect_rules.go).
//
// Some statements of other databases are synonyms of one that eau2 has, such as TABLE t and SHOW
// DATABASES. The statement layer rewrites them, and parses the result (Tokens.parseRewritten).
//
// To add a statement, see statement.go and parse.go.
//
//	st, err := syntax.Parser{Dialect: syntax.Postgres}.Parse("DROP TABLE t")
package syntax

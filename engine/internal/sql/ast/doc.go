// Package ast has the syntax tree of a query: plain data that package sql parses and binds. Each
// node knows its tokens, so errors have a position, and a column is named as it was written.
package ast

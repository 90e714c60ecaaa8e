// Package ast has the syntax tree of a query: plain data that package syntax makes and package sql
// binds. It has all that decides what a query means. Each node also knows its tokens, so errors
// have a position, and a column is named as it was written.
package ast

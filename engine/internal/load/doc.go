// Package load makes tables from files, from the lines of text files, and from rows. It also lets
// queries read Parquet and Arrow files in place ([ColumnFile]).
//
// Begin with [Loader.Load]. It reads a file on one node, or on all nodes of a cluster together
// (ranges.go). A [Writer] takes rows, or lets the nodes that compute them write them
// (part_rows.go). parts.go describes how several nodes write one table.
package load

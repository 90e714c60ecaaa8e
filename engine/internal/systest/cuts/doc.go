// Package cuts tests that what a text file means does not depend on how it is cut: not on threads,
// memory, chunks, compression or a pipe, nor on whether it is queried or loaded, by one node or by
// several.
//
// Each file has ordinary rows, and one odd row or a run of them (oddities_test.go). It is read in
// several ways (ways_test.go), which must all give the same types, rows and warnings. -seed chooses
// other places and ways.
package cuts

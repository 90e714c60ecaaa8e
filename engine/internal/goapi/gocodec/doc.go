// Package gocodec serializes Go values for another process of the same executable: the states of
// aggregates, the arguments and results of folds, and the values of applications. The bytes
// describe no types, so they may outlast the executable only beside their [Layout].
// docs/dataframes.md has the rules for users.
//
//	b, err := gocodec.Append(nil, state)
//	state, err = gocodec.Decode[State](b)
//
// A value arrives as it was, with its unexported fields, its pointers to zero, and its empty and
// nil slices and maps. Pointers and maps that were the same stay the same, also in cycles. Each
// slice gets an array of its own.
//
// A type is compiled once into a coder (coder.go). Some types encode themselves (methods.go), and
// some stay behind (resource.go). A message has the value, then the targets of its pointers in the
// order of their first use, and then a list of the targets that lie within others (pointer.go).
//
// The methods of a type may panic, so callers recover.
package gocodec

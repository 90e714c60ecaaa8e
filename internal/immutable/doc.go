// Package immutable has a sorted map whose versions share their memory. To copy a [Map] takes no
// time, and a change of one copy leaves the others as they are. So a snapshot of the catalogue
// costs nothing, and a commit costs only what it changes.
//
//	var now immutable.Map[int]
//	now.Set("a", 1)
//	before := now
//	now.Set("b", 2)
//	for key := range now.Diff(before) {} // "b"
//
// A Map is a treap (Seidel and Aragon, "Randomized Search Trees", 1996) with path copying. The
// priority of a key is its hash, so that maps with the same keys have the same shape.
package immutable

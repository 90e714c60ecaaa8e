// Package shapes finds the types of JSON texts, and splits the texts into typed columns.
//
// A [Tree] has the type of all texts that were added to it, and a [Parser] turns them into a nested
// array. A [Leaf] names a part of a nested column that a table stores as a column of its own. A
// [Splitter] makes the arrays of leaves, and the stored form of the rest.
// A value leaf has the numbers of a column of times instead: see [ValueLeaves].
//
//	var t shapes.Tree
//	t.Add(`{"id": 1, "at": "2024-01-31"}`)
//	t.Add(`{"id": 1.5, "tags": ["a"]}`)
//	t.Type() // STRUCT(id FLOAT, at DATE, tags STRING[])
package shapes

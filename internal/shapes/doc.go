// Package shapes finds the types of JSON texts, and splits the texts into typed columns.
//
// A [Tree] has the type of all texts that were added to it. A [Leaf] names a part of a nested
// column that a table can return without the text, and a [Splitter] makes the arrays of leaves.
// A value leaf has the numbers of a column of times instead: see [ValueLeaves].
//
//	var t shapes.Tree
//	t.Add(`{"id": 1, "at": "2024-01-31"}`)
//	t.Add(`{"id": 1.5, "tags": ["a"]}`)
//	t.Type() // STRUCT(id FLOAT, at DATE, tags STRING[])
package shapes

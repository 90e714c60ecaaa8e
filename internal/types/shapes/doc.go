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
//
// # Nested values
//
// To the binder, a list, struct or map is JSON text with a type, so keys, spill files and messages
// need no further type. Arrays and vectors have children instead: offsets and typed arrays, with a
// template for each row that is not written as the formatter would write it. One parser (parse.go)
// and one formatter convert between the two without loss.
//
// In a table, each member of a struct is a leaf, which a read joins to its parent again
// (cluster/values_nested.go). The optimizer reads a leaf in place of a constant path
// (plan/leaves.go). If a member has another type in one chunk, it stays a child there, and the
// manifest marks its leaf as unused.
//
// # Leaves of times and numbers
//
// Times of day, intervals and timestamps that are not in ISO form are STRING columns, and a value
// leaf has their microseconds (values.go). Intervals with months have three. The first chunk
// chooses the leaf, and a row that does not fit marks it as unused. So the leaf does not decide
// what 01/02/2024 means: all rows of the table do, after its chunks are written.
//
// A decimal column of more than 15 digits is a STRING column with a leaf of FLOATs, which queries
// read as long as it holds every value. Longer numbers with a fixed scale have units leaves: one
// INT, or two for 128 bits (units.go). A magnitude leaf bounds the numbers in the lists of a
// column.
//
// Where leaves give the strings of their column again, a chunk stores no text, and a query writes
// none (decimals.go). The exceptions are small chunks, the columns of keys, NUMERIC without a
// scale, and LONG_DIGITS.
//
// Parquet files offer their times of day, intervals and decimals as leaves, too, and Arrow files
// their decimals.
package shapes

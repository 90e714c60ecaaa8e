// Package nested converts between lists, structs and maps, and typed vectors of their parts.
//
// A nested value is a STRING, so operators, keys, spill files and messages need no further type.
// Its text is JSON: a list is an array, and a struct or map is an object. Within them a NULL is
// null, BOOL, INT, FLOAT and DECIMAL are JSON's words and numbers, a nested value is itself, a BLOB
// is the string of its sqltype.BlobText, and every other STRING is a JSON string. The shape in the
// [sqltype.Type] says what these stand for.
//
// The text is seldom there. Tables, files and functions have nested arrays with offsets and
// children instead (see column.Layout.IsNested), and a vector refers to rows of one
// (vector.Nested). Functions need not know which form they get:
//
//	var l nested.Lists
//	err := l.Open(lists, out) // parses them if they are texts
//	nested.Load(&values, l.Elements, int(l.Start[0]), l.Len(0), nil, &elementType)
//
// A [Finder] follows paths, [Child] makes a child of a vector, and a [Maker] makes lists. An
// [Order] compares nested values.
//
// Any text may occur in any column, and the structure of an array is that of its values. So a part
// that does not fit its type is NULL, and is noted for a warning.
package nested

// Package columnfile lets queries read Parquet and Arrow files in place. A [File] is a table whose
// chunks are decoded when a query reads them:
//
//	f, err := columnfile.Open(ctx, input.Found("orders.parquet", nil), memory)
//	defer f.Release()
//	a, err := f.Column(ctx, chunk, col)
//
// The [CachePolicy] of a statement says what it keeps for later ones.
//
// # Cached columns
//
// Decoded columns of Parquet and Arrow files are copied to huge pages while there is room
// (file.go). The chunks of a column share up to 131,072 strings, unless those of the first
// hardly repeat. The first statement on a local file leaves that to the next (strings.go). A column
// of which a query needs few rows is cached by the next such query, or when the engine is idle.
// What a query copies to a table or a file is cached only the second time. A chunk that will not be
// cached can be decoded in ranges (cursor_ranges.go).
package columnfile

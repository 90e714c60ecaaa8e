package column

import (
	"context"
	"slices"
)

// Cursor reads the chunks of a table for one worker, into buffers that it may reuse.
type Cursor interface {
	// Read returns a column of a chunk: all of it if rows is nil, and otherwise an array of only
	// these rows, which ascend. An array that is Reused is valid until the next Read of the same
	// column, or Close.
	Read(ctx context.Context, chunk, col int, rows []int32) (*Array, error)
	Close()
}

// CursorTable is a table whose columns cost something to read, such as a file or a directory.
type CursorTable interface {
	// Cursor returns a new cursor, which the caller must close.
	Cursor(ctx context.Context) Cursor
	// Cached reports whether a column of a chunk is in memory, so that it needs no cursor.
	Cached(chunk, col int) bool
}

// Owned returns a, or a copy if it is Reused.
func (a *Array) Owned() *Array {
	if !a.Reused {
		return a
	}
	r := *a
	r.Reused, r.Valid, r.Bits, r.Forms = false, slices.Clone(a.Valid), slices.Clone(a.Bits), slices.Clone(a.Forms)
	r.I8, r.I16, r.I32, r.I64 = slices.Clone(a.I8), slices.Clone(a.I16), slices.Clone(a.I32), slices.Clone(a.I64)
	r.C8, r.C16, r.C32 = slices.Clone(a.C8), slices.Clone(a.C16), slices.Clone(a.C32)
	r.F64, r.Off, r.Data = slices.Clone(a.F64), slices.Clone(a.Off), slices.Clone(a.Data)
	return &r
}

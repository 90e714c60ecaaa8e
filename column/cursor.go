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

// Gather returns some rows of a in new memory. They share only its dictionary. The bounds in their
// Stats are those of a, and so are loose.
func (a *Array) Gather(rows []int32) *Array {
	r := &Array{Type: a.Type, Layout: a.Layout, N: len(rows), Dict: a.Dict, Transient: true}
	r.Valid, r.Bits = gatherBits(a.Valid, rows), gatherBits(a.Bits, rows)
	r.I8, r.I16, r.I32, r.I64 = gather(a.I8, rows), gather(a.I16, rows), gather(a.I32, rows), gather(a.I64, rows)
	r.C8, r.C16, r.C32 = gather(a.C8, rows), gather(a.C16, rows), gather(a.C32, rows)
	r.F64, r.Forms = gather(a.F64, rows), gather(a.Forms, rows)
	if a.Layout == Plain {
		r.Off = make([]int32, len(rows)+1)
		for i, row := range rows {
			r.Off[i+1] = r.Off[i] + a.Off[row+1] - a.Off[row]
		}
		r.Data = make([]byte, r.Off[len(rows)])
		for i, row := range rows {
			copy(r.Data[r.Off[i]:], a.Data[a.Off[row]:a.Off[row+1]])
		}
	}
	if r.Stats = r.sliceStats(a.Stats); r.Stats.Nulls == 0 {
		r.Valid = nil
	}
	return r
}

// gather returns some values of s, or nil if it has none.
func gather[T any](s []T, rows []int32) []T {
	if len(s) == 0 {
		return nil
	}
	r := make([]T, len(rows))
	for i, row := range rows {
		r[i] = s[row]
	}
	return r
}

// gatherBits is gather for a bitmap.
func gatherBits(b []byte, rows []int32) []byte {
	if len(b) == 0 {
		return nil
	}
	r := make([]byte, (len(rows)+7)/8)
	for i, row := range rows {
		r[i>>3] |= b[row>>3] >> (row & 7) & 1 << (i & 7)
	}
	return r
}

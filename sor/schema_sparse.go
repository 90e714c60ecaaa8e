package sor

import "github.com/eau2db/eau2/column"

// JSON with thousands of keys has only a few of them in each row. A worker does not convert a
// column that is missing in all rows of a vector. Its builder falls behind that of the first
// column, and gets all its NULLs at once, before its next value or at the end of the chunk.

// sparseWidth is the number of columns from which looking for missing ones pays.
const sparseWidth = 256

// defers reports whether the vector has no value for a column whose builder may fall behind.
func (w *worker) defers(v *vector, j int) bool {
	if len(w.types) < sparseWidth || j == 0 || w.rd.layout.Format != JSON {
		return false
	}
	place, stride := v.column(j), 2*v.stride
	for i := range v.n {
		if place[i*stride]+2 != place[i*stride+1] {
			return false
		}
	}
	return true
}

// padWithNulls appends NULLs until b has a number of rows.
func padWithNulls(b *column.Builder, rows int) { b.ExtendNulls(rows - b.Len()) }

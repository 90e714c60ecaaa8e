package sor

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
)

// Use describes a read of some columns. Unless Options.Kept is set, its chunks are consumed at
// once. Their Arrays with codes then have a Dict when they are emitted, which extends those of
// earlier chunks.
type Use struct {
	// Columns are the projection: the positions of the columns that the caller needs. The Arrays of
	// the others have nothing but N, and their types in the Report may be too narrow.
	Columns []int
	// Shapeless are those of the Columns whose nested values need no shape in the Report.
	Shapeless []int
	// First is the number of rows from which the types come at first; 0 means DefaultSample.
	First int
	// Borrows allows Arrays that are Reused, and valid only until emit returns.
	Borrows bool
	// Stopped, if not nil, gets the Report of the rows so far when a read ends because its context
	// has. They include those of all chunks that were emitted.
	Stopped func(*Report)
	// Check, if not nil, gets the Report of the rows so far before their chunks are emitted. It must
	// not keep it. An error ends the read.
	Check func(*Report) error
}

// streams reports whether the caller consumes each chunk at once.
func (o *Options) streams() bool { return o.Use != nil && !o.Kept }

// isQuerySlice reports whether the read is one of many short ones, each of a chunk of a query.
func (o *Options) isQuerySlice() bool { return o.Use != nil && o.Schema != nil }

// unused reports whether the caller has no use for column j.
func (o *Options) unused(j int) bool { return o.Use != nil && !slices.Contains(o.Use.Columns, j) }

func (o *Options) shapeless(j int) bool { return o.Use != nil && slices.Contains(o.Use.Shapeless, j) }

// ignores reports whether any value fits column j, because its type would only become wider, and
// the caller does not use it. A JSON may have words that fit no type, and a number may show
// the decimal separator of another column.
func (w *worker) ignores(j int) bool {
	return w.unused[j] && w.open(j) && w.rd.layout.Format != JSON && !w.awaitsSeparator
}

// lags reports whether the builder of column j need not even count the rows: the first does that.
func (w *worker) lags(j int) bool { return j > 0 && w.ignores(j) && len(w.notNull) == 0 }

// hasTooLarge reports whether a field of column j in the vector is a number of SoR that is beyond
// FLOAT. That drops its row, whether the column is used or not.
func (w *worker) hasTooLarge(j int) bool {
	const finiteDigits = 308
	v := &w.scanner.vector
	mayHaveOne := v.mayOverflow || v.longest > finiteDigits
	if !mayHaveOne || w.types[j] == column.String || w.rd.layout.Format != SoR {
		return false
	}
	place, stride, text := v.column(j), 2*v.stride, textOf(v.buf)
	for i := range v.n {
		if s, e := place[i*stride]+2, place[i*stride+1]; e-s > finiteDigits || text.hasLetter(s, e) {
			if _, fit := convert(v.buf[s:e], false, w.types[j]); fit == tooLarge {
				return true
			}
		}
	}
	return false
}

// dictsSoFar has the dictionaries for the chunks of a read with a Use.
type dictsSoFar struct {
	mu     sync.Mutex
	latest map[*column.DictBuilder]*column.Dict
}

// complete gives the Arrays of c their dictionaries.
func (rd *reader) complete(c Chunk) {
	builders := put(&rd.files, slices.Clone(rd.dicts), func(i int) *column.DictBuilder { return rd.files.dicts[i] })
	d := &rd.soFar
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.latest == nil {
		d.latest = map[*column.DictBuilder]*column.Dict{}
	}
	for i, a := range c.Arrays {
		if a.Layout < column.Code8 || a.Layout > column.Code32 {
			continue
		}
		b := builders[i]
		if d.latest[b] == nil || d.latest[b].Len() < b.Len() {
			d.latest[b] = b.Partial()
		}
		a.Dict = d.latest[b]
	}
}

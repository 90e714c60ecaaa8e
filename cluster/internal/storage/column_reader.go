package storage

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

const (
	lookUpCost = 64 // bytes of a whole dictionary that are unpacked in the time of one look-up

	// The first read of an array caches it, but a read of few rows counts as half of one. It is only
	// a small read if the array and its dictionary are large, and so is a read of one row.
	smallReads, fewRows, largeArray = 64, 16, 2 << 20
)

// ColumnReader reads packed arrays of a column without caching them, into memory that it reuses.
// Only one goroutine may use it at a time.
type ColumnReader struct {
	Col    int
	Merged bool // the table has segments, so that the column's dictionary is not that of the values

	unpacker column.Unpacker
	dict     *column.Dict // stays unpacked, whatever the cache does
}

// ReadRows returns the given rows of the i-th chunk, or all if rows is nil. expected is the number
// of rows in all chunks of the scan. ReadRows returns nil if v.Array is the better way.
func (v *DirectoryValues) ReadRows(ctx context.Context, r *ColumnReader, i int, rows []int32, expected int64) (a *column.Array, err error) {
	m := v.manifest
	l, dict, n := &v.arrays[i*len(m.Fields)+r.Col], &v.dicts[r.Col], int64(m.Rows[i])
	cost, dictSize := int64(smallReads), int64(0)
	if m.HasDict[r.Col] && !v.unpacked.Has(v.cacheKey(ValueID{Kind: DictValue, Col: r.Col})) {
		dictSize = dict.unpackedSize()
	}
	if rows != nil {
		expected = expected * int64(len(rows)) / n
		if len(rows) == 1 || len(rows) <= fewRows && l.unpackedSize()+dictSize > largeArray {
			cost = 1
		} else if len(rows) <= fewRows {
			cost /= 2
		}
	}
	lookUp := expected*lookUpCost < dictSize
	if !lookUp && !l.isPacked() {
		return nil, nil
	}
	if !task.IsOnce(ctx) && l.reads.Add(cost) >= smallReads && l.unpackedSize()*int64(len(m.Chunks)) <= v.unpacked.limit {
		return nil, nil
	}
	r.unpacker.Reuse = true
	err = l.at.Read(func(b []byte) (err error) {
		a, err = r.unpacker.Array(b, rows)
		return err
	})
	switch {
	case err != nil || a.Type != m.Fields[r.Col].Type || rows == nil && a.N != m.Rows[i]:
		return nil, err
	case !IsCoded(a.Layout) && a.Reused, a.Layout.IsNested():
		return a, nil
	case !IsCoded(a.Layout):
		return nil, nil // it is used in place, and need not be checked again
	case lookUp:
		var own *column.Array
		err = dict.at.Read(func(b []byte) (err error) {
			own, err = r.unpacker.LookUp(a, b)
			return err
		})
		if own != nil || err != nil {
			return own, err
		}
	}
	if r.Merged {
		return nil, nil
	}
	if r.dict, err = v.Dict(ctx, r.Col); err != nil {
		return nil, err
	}
	if err := dict.touch(); err != nil {
		return nil, err
	}
	return a, a.SetDict(r.dict)
}

// Cached reports whether Array has nothing to unpack or check for an array of the i-th chunk.
func (v *DirectoryValues) Cached(i, col int) bool {
	cached := !v.Has(i) || v.arrays[i*len(v.manifest.Fields)+col].value.Load() != nil || v.unpacked.Has(v.cacheKey(ValueID{Chunk: i, Col: col}))
	for k := 0; cached && k < len(v.manifest.Leaves); k++ {
		leaf, ok := v.child(i, col, k)
		cached = !ok || v.Cached(i, leaf)
	}
	return cached
}

// IsNested reports whether an array of the i-th chunk is a nested array.
func (v *DirectoryValues) IsNested(i, col int) bool {
	if !v.Has(i) || v.manifest.Fields[col].Type != column.String {
		return false
	}
	l := &v.arrays[i*len(v.manifest.Fields)+col]
	return l.isPacked() && l.nested.Load()
}

// child returns the column of leaf k, and whether it may be a child of an array of the i-th chunk.
func (v *DirectoryValues) child(i, col, k int) (leaf int, ok bool) {
	l := &v.manifest.Leaves[k]
	if l.Col != col || l.Length || l.Unused {
		return 0, false
	}
	return len(v.manifest.Columns()) + k, (!l.IsValue() || l.IsOfDigits()) && v.IsNested(i, col)
}

// Uncache removes an unpacked array of the i-th chunk from the cache.
func (v *DirectoryValues) Uncache(i, col int) {
	c := v.unpacked
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.all[v.cacheKey(ValueID{Chunk: i, Col: col})]; e != nil && e.at != nil {
		c.remove(e)
	}
}

// SetDict is column.Array.SetDict, but calls dict only for an array with codes.
func SetDict(a *column.Array, dict func() (*column.Dict, error)) error {
	if !IsCoded(a.Layout) {
		return nil
	}
	d, err := dict()
	if err != nil {
		return err
	}
	return a.SetDict(d)
}

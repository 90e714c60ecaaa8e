package parquet

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// fill appends n values after the first skip of a page. Numbers are decoded where they stay. whole
// says that these are the only rows.
func (r *reader) fill(b *column.Builder, h pageHeader, data []byte, skip, n int, whole bool) error {
	from, v := b.Len(), &r.page
	var ints []int64
	var floats []float64
	switch t := r.node.typ(); {
	case t == column.Int:
		ints = b.ExtendInts(n)
		v.ints = ints[:0:n]
	case t == column.Float && whole:
		v.floats = nil
	case t == column.Float:
		floats = b.ExtendFloats(n)
		v.floats = floats[:0:n]
	}
	if _, err := r.values(h, data, skip, n); err != nil {
		return err
	}
	switch {
	case ints != nil:
		copy(ints, v.ints) // nothing, if it is the same memory
		v.ints = nil
	case r.node.typ() == column.Float:
		if whole {
			b.TakeFloats(v.floats)
		} else {
			copy(floats, v.floats)
		}
		dropNaN(b, from, v.floats)
		v.floats = nil
	default:
		r.add(b, false, n)
	}
	return nil
}

// dropNaN makes the rows from an index on NULL whose values are NaN or infinite.
func dropNaN(b *column.Builder, from int, values []float64) {
	for i, x := range values {
		if x-x != 0 {
			b.SetNull(from + i)
		}
	}
}

// add appends n rows with the values that were read. r.defs says which are not NULL, if it is not
// empty.
func (r *reader) add(b *column.Builder, coded bool, n int) {
	from := b.Len()
	switch t := r.node.typ(); t {
	case column.String:
		r.addStrings(b, coded, n)
		return
	case column.Float:
		dst := b.ExtendFloats(n)
		spread(dst, r.page.floats, r.dict.floats, r.codes, r.defs, coded)
		dropNaN(b, from, dst)
	case column.Int:
		spread(b.ExtendInts(n), r.page.ints, r.dict.ints, r.codes, r.defs, coded)
	case column.Bool:
		ints := make([]int64, n)
		spread(ints, r.page.ints, r.dict.ints, r.codes, r.defs, coded)
		for i, dst := 0, b.ExtendBools(n); i < n; i++ {
			dst[i] = ints[i] != 0
		}
	}
	for i, d := range r.defs {
		if d == 0 {
			b.SetNull(from + i)
		}
	}
}

// spread sets dst to values, or to those of the dictionary if they are coded. Rows for which defs
// is 0 have none, and become zero.
func spread[T int64 | float64](dst, values, dict []T, codes, defs []uint32, coded bool) {
	switch {
	case len(defs) == 0 && coded:
		for i, c := range codes {
			dst[i] = dict[c]
		}
	case len(defs) == 0:
		copy(dst, values)
	default:
		next := 0
		for i, d := range defs {
			dst[i] = 0
			if d == 0 {
				continue
			}
			if coded {
				dst[i] = dict[codes[next]]
			} else {
				dst[i] = values[next]
			}
			next++
		}
	}
}

// addStrings does what add does for strings.
func (r *reader) addStrings(b *column.Builder, coded bool, n int) {
	if !coded {
		v := &r.page
		if len(r.defs) > 0 {
			v.start, v.end = withNulls(v.start, r.defs, 1), withNulls(v.end, r.defs, 0)
		}
		b.ExtendStrings(v.text, v.start, v.end)
		return
	}
	if len(r.defs) > 0 {
		r.codes = withNulls(r.codes, r.defs, uint32(r.strings))
	}
	b.ExtendRepeated(r.dict.text, r.dict.start, r.dict.end, r.codes)
}

// withNulls returns s with null in the rows for which defs is 0.
func withNulls(s, defs []uint32, null uint32) []uint32 {
	next := len(s)
	s = slices.Grow(s, len(defs)-next)[:len(defs)]
	for i := len(defs) - 1; i >= 0; i-- { // backwards, because the values move towards the end
		if defs[i] == 0 {
			s[i] = null
			continue
		}
		next--
		s[i] = s[next]
	}
	return s
}

package eval

import (
	"math"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// mask is a condition on one column that works on encoded data and cannot fail.
type mask interface {
	// ready reports whether narrow can be called for b.
	ready(b *vector.Batch) bool
	// narrow clears the bits of the rows of b for which the condition is not true.
	narrow(b *vector.Batch, m bitmap)
}

// contiguous returns the array of column col, in which the rows of b are the n rows from lo on. ok
// is false if the column is not encoded or if rows are missing between them.
func contiguous(b *vector.Batch, col int) (a *column.Array, lo, n int, ok bool) {
	a, lo, sel, ok := b.Array(col)
	return a, lo, b.Len(), ok && sel == nil
}

// reinterpret returns s as a slice of another type of the same size.
func reinterpret[D, S any](s []S) []D {
	return unsafe.Slice((*D)(unsafe.Pointer(unsafe.SliceData(s))), len(s))
}

// intRange is lo <= column <= hi for an INT column, or the opposite if out is set.
type intRange struct {
	col    int
	lo, hi int64
	out    bool
}

func (r *intRange) ready(*vector.Batch) bool { return true }

func (r *intRange) narrow(b *vector.Batch, m bitmap) {
	a, lo, n, ok := contiguous(b, r.col)
	if !ok {
		v := b.Col(r.col)
		r.narrow64(m, v.Int)
		if v.Null != nil {
			m.andNot(v.Null)
		}
		return
	}
	switch a.Layout {
	case column.Int8:
		if l, h, some := r.clamp(m, math.MinInt8, math.MaxInt8); some {
			kernel.Within(m, reinterpret[uint8](a.I8[lo:lo+n]), uint8(l), uint8(h-l), !r.out)
		}
	case column.Int16:
		if l, h, some := r.clamp(m, math.MinInt16, math.MaxInt16); some {
			kernel.Within(m, reinterpret[uint16](a.I16[lo:lo+n]), uint16(l), uint16(h-l), !r.out)
		}
	case column.Int32:
		if l, h, some := r.clamp(m, math.MinInt32, math.MaxInt32); some {
			kernel.Within(m, reinterpret[uint32](a.I32[lo:lo+n]), uint32(l), uint32(h-l), !r.out)
		}
	default:
		r.narrow64(m, a.I64[lo:lo+n])
	}
	// A NULL row holds 0, which is often excluded already.
	if a.Valid != nil && (r.lo <= 0 && r.hi >= 0) != r.out {
		m.andBits(a.Valid, lo, true)
	}
}

func (r *intRange) narrow64(m bitmap, vals []int64) {
	if l, h, some := r.clamp(m, math.MinInt64, math.MaxInt64); some {
		kernel.Within(m, reinterpret[uint64](vals), uint64(l), uint64(h)-uint64(l), !r.out)
	}
}

// clamp returns the part of the range that lies from least to most. If there is none, some is
// false, and clamp has already narrowed m.
func (r *intRange) clamp(m bitmap, least, most int64) (lo, hi int64, some bool) {
	lo, hi = max(r.lo, least), min(r.hi, most)
	if lo > hi {
		if !r.out {
			clear(m)
		}
		return 0, 0, false
	}
	return lo, hi, true
}

// floatRange is lo <= column <= hi for a FLOAT column, or the opposite if out is set.
type floatRange struct {
	col    int
	lo, hi float64
	out    bool
}

func (r *floatRange) ready(*vector.Batch) bool { return true }

func (r *floatRange) narrow(b *vector.Batch, m bitmap) {
	a, lo, n, ok := contiguous(b, r.col)
	if !ok {
		v := b.Col(r.col)
		kernel.WithinFloats(m, v.Float, r.lo, r.hi, !r.out)
		if v.Null != nil {
			m.andNot(v.Null)
		}
		return
	}
	kernel.WithinFloats(m, a.F64[lo:lo+n], r.lo, r.hi, !r.out)
	if a.Valid != nil && (r.lo <= 0 && r.hi >= 0) != r.out {
		m.andBits(a.Valid, lo, true)
	}
}

// intTable is column IN (list) for an INT column and a list without big gaps. table[x-lo] is 1 if x
// is in the list.
type intTable struct {
	membership
	lo    int64
	table []uint8

	bytes *[256]uint8 // the table for int8, made when first needed
}

// membership is the common part of the masks of IN. It handles NOT IN and NULL.
type membership struct {
	col int
	out bool // NOT IN
	old bitmap
}

// begin must be called before the bits of values that are not found are cleared, and end after
// that.
func (s *membership) begin(m bitmap) {
	if s.out {
		s.old = append(s.old[:0], m...)
	}
}

func (s *membership) end(b *vector.Batch, m bitmap) {
	if s.out {
		for i, found := range m {
			m[i] = s.old[i] &^ found
		}
	}
	narrowNulls(b, s.col, m)
}

// maxIntTable is the greatest length of a table for an IN list.
const maxIntTable = 1 << 16

func (t *intTable) ready(*vector.Batch) bool { return true }

func (t *intTable) narrow(b *vector.Batch, m bitmap) {
	t.begin(m)
	a, lo, n, ok := contiguous(b, t.col)
	switch {
	case !ok:
		kernel.Lookup(m, reinterpret[uint64](b.Col(t.col).Int), uint64(t.lo), t.table)
	case a.Layout == column.Int8:
		kernel.Lookup8(m, reinterpret[uint8](a.I8[lo:lo+n]), t.byteTable())
	case a.Layout == column.Int16:
		lookupWide(m, a.I16[lo:lo+n], t)
	case a.Layout == column.Int32:
		lookupWide(m, a.I32[lo:lo+n], t)
	default:
		kernel.Lookup(m, reinterpret[uint64](a.I64[lo:lo+n]), uint64(t.lo), t.table)
	}
	t.end(b, m)
}

// byteTable returns the table indexed by the byte of an int8.
func (t *intTable) byteTable() *[256]uint8 {
	if t.bytes == nil {
		t.bytes = new([256]uint8)
		for i, x := range t.table {
			if v := t.lo + int64(i); v >= math.MinInt8 && v <= math.MaxInt8 {
				t.bytes[uint8(v)] = x
			}
		}
	}
	return t.bytes
}

// lookupWide looks up values whose type may be too narrow for the bounds of the table.
func lookupWide[T int16 | int32](m bitmap, vals []T, t *intTable) {
	for i, w := range m {
		if w == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var keep uint64
		for _, x := range block {
			var bit uint64
			if at := uint64(int64(x) - t.lo); at < uint64(len(t.table)) {
				bit = uint64(t.table[at])
			}
			keep = keep>>1 | bit<<63
		}
		m[i] = w & (keep >> (64 - len(block)))
	}
}

// narrowNulls clears the bits of the rows that are NULL.
func narrowNulls(b *vector.Batch, col int, m bitmap) {
	if a, lo, _, ok := contiguous(b, col); ok {
		if a.Valid != nil {
			m.andBits(a.Valid, lo, true)
		}
	} else if v := b.Col(col); v.Null != nil {
		m.andNot(v.Null)
	}
}

// boolIs is a BOOL column, or NOT column.
type boolIs struct {
	col  int
	want bool
}

func (i *boolIs) ready(*vector.Batch) bool { return true }

func (i *boolIs) narrow(b *vector.Batch, m bitmap) {
	if a, lo, _, ok := contiguous(b, i.col); ok {
		m.andBits(a.Bits, lo, i.want)
		if a.Valid != nil && !i.want {
			m.andBits(a.Valid, lo, true)
		}
		return
	}
	v := b.Col(i.col)
	m.and(v.Bool, i.want)
	if v.Null != nil {
		m.andNot(v.Null)
	}
}

// nullIs is column IS NULL, or IS NOT NULL.
type nullIs struct {
	col  int
	null bool
}

func (i *nullIs) ready(*vector.Batch) bool { return true }

func (i *nullIs) narrow(b *vector.Batch, m bitmap) {
	if a, lo, sel, ok := b.AnyArray(i.col); ok && sel == nil && !a.Layout.IsNested() {
		if a.Valid != nil {
			m.andBits(a.Valid, lo, !i.null)
		} else if i.null {
			clear(m)
		}
		return
	}
	switch v := b.Nested(i.col); {
	case v.Null != nil:
		m.and(v.Null, i.null)
	case i.null:
		clear(m)
	}
}

// allOf is AND of masks.
type allOf []mask

func (a allOf) ready(b *vector.Batch) bool { return allReady(a, b) }

func allReady(masks []mask, b *vector.Batch) bool {
	for _, m := range masks {
		if !m.ready(b) {
			return false
		}
	}
	return true
}

func (a allOf) narrow(b *vector.Batch, m bitmap) {
	for _, k := range a {
		k.narrow(b, m)
		if m.none() {
			return
		}
	}
}

// anyOf is OR of masks.
type anyOf struct {
	of          []mask
	left, found bitmap
}

func (a *anyOf) ready(b *vector.Batch) bool { return allReady(a.of, b) }

func (a *anyOf) narrow(b *vector.Batch, m bitmap) {
	a.found = bitmap(grow(a.found, len(m)))
	clear(a.found)
	for _, k := range a.of {
		a.left = append(a.left[:0], m...)
		k.narrow(b, a.left)
		for i, w := range a.left {
			a.found[i] |= w
			m[i] &^= w // rows that are found need no further test
		}
	}
	copy(m, a.found)
}

package vector

import (
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// Load makes v the rows lo+sel[k] of a, or the n rows from lo on if sel is nil. Numbers are
// widened; strings with a dictionary stay codes; nested values become texts.
func Load(v *Vec, a *column.Array, lo, n int, sel []int32) {
	if sel != nil {
		n = len(sel)
	}
	if a.Layout.IsNested() {
		var rows Vec
		rows.SetNested(a, lo, n, sel)
		v.Format(&rows)
		return
	}
	switch a.Layout {
	case column.Code8, column.Code16, column.Code32:
		v.SetDict(a.Dict, n)
	default:
		v.Reset(a.Type, n)
	}
	switch a.Layout {
	case column.Bits:
		LoadBits(v.Bool, a.Bits, lo, sel, false)
	case column.Int8:
		widen(v.Int, a.I8[lo:], sel, kernel.Convert)
	case column.Int16:
		widen(v.Int, a.I16[lo:], sel, kernel.Convert)
	case column.Int32:
		widen(v.Int, a.I32[lo:], sel, kernel.Convert)
	case column.Int64:
		widen(v.Int, a.I64[lo:], sel, copyAll)
	case column.Float64:
		widen(v.Float, a.F64[lo:], sel, copyAll)
	case column.Code8:
		widen(v.Code, a.C8[lo:], sel, kernel.Convert)
	case column.Code16:
		widen(v.Code, a.C16[lo:], sel, kernel.Convert)
	case column.Code32:
		widen(v.Code, a.C32[lo:], sel, copyAll)
	case column.Plain:
		loadStrings(v.Str, a, lo, sel)
		v.Borrowed = a.Transient
	case column.UUIDs:
		loadUUIDs(v.Str, a, lo, sel)
		v.Borrowed = true
		v.loadNulls(a, lo, n, sel)
		ZeroNulls(v.Str, v.Null)
		return
	}
	v.loadNulls(a, lo, n, sel)
}

func (v *Vec) loadNulls(a *column.Array, lo, n int, sel []int32) {
	if a.Valid != nil && (sel != nil || !allSet(a.Valid, lo, n)) {
		v.nulls = resize(v.nulls, n)
		LoadBits(v.nulls, a.Valid, lo, sel, true)
		v.Null = v.nulls
	}
}

type number interface {
	int8 | int16 | int32 | int64 | uint8 | uint16 | uint32 | float64
}

// widen sets dst to the values sel of src. If sel is nil, it takes the first values, which dense
// copies.
func widen[D, S number](dst []D, src []S, sel []int32, dense func(dst []D, src []S)) {
	if sel == nil {
		dense(dst, src[:len(dst)])
		return
	}
	i := 0
	for ; i+4 <= len(sel); i += 4 {
		d, s := (*[4]D)(dst[i:]), (*[4]int32)(sel[i:])
		d[0], d[1], d[2], d[3] = D(src[s[0]]), D(src[s[1]]), D(src[s[2]]), D(src[s[3]])
	}
	for ; i < len(sel); i++ {
		dst[i] = D(src[sel[i]])
	}
}

func copyAll[T number](dst, src []T) { copy(dst, src) }

func loadStrings(dst []string, a *column.Array, lo int, sel []int32) {
	if len(a.Data) == 0 {
		clear(dst)
		return
	}
	base := unsafe.SliceData(a.Data)
	off := a.Off[lo:]
	if sel == nil {
		text, start := unsafe.String(base, len(a.Data)), off[0]
		for i, end := range off[1:][:len(dst)] {
			s := text[start:end]
			if start == end {
				s = "" // an empty substring would keep the text from being freed
			}
			dst[i], start = s, end
		}
		return
	}
	for i := range dst {
		k := i
		if sel != nil {
			k = int(sel[i])
		}
		if off[k] == off[k+1] {
			dst[i] = "" // the pointer could lie after the end of the text
			continue
		}
		dst[i] = unsafe.String((*byte)(unsafe.Add(unsafe.Pointer(base), off[k])), int(off[k+1]-off[k]))
	}
}

// Prefetch reads both ends of some strings, which lie anywhere after a sort, a join or a grouping.
// Its loop is so short that many reads are in flight at once.
//
//go:noinline
func Prefetch(all []string) (sum byte) {
	for _, s := range all {
		if s != "" {
			sum += s[0] + s[len(s)-1]
		}
	}
	return sum
}

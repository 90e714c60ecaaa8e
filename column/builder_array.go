package column

import (
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/times"
)

// AppendArray adds the rows of a from lo up to hi. a must be of the column's type. Only the strings
// of these rows get into the dictionary. Their text must be far below 2 GiB: see Full.
func (b *Builder) AppendArray(a *Array, lo, hi int) {
	if a.Layout.IsNested() || a.Layout == UUIDs && !b.uuids.allowed {
		a, lo, hi = a.Slice(lo, hi-lo).Texts(), 0, hi-lo
	}
	first := b.n - lo
	switch {
	case a.Type == Bool:
		for i := lo; i < hi; i++ {
			b.AppendBool(a.Bits[i>>3]&(1<<(i&7)) != 0)
		}
	case a.Type == Int:
		a.widen(b.ExtendInts(hi-lo), lo)
	case a.Type == Float:
		copy(b.ExtendFloats(hi-lo), a.F64[lo:hi])
	case a.HasNumbers():
		b.appendTimes(a, lo, hi)
	case a.Layout == UUIDs && !b.uuids.on:
		b.appendAsStrings(uuidsIn(a.Data)[lo:hi], a.Valid != nil, func(i int) bool { return a.IsNull(lo + i) })
	case a.Layout == UUIDs:
		copy(b.extendUUIDs(hi-lo), uuidsIn(a.Data)[lo:hi])
		b.n += hi - lo
	case a.Layout == Code8:
		appendCodes(b, a, a.C8[lo:hi], lo)
	case a.Layout == Code16:
		appendCodes(b, a, a.C16[lo:hi], lo)
	case a.Layout == Code32:
		appendCodes(b, a, a.C32[lo:hi], lo)
	default:
		start, end := make([]uint32, hi-lo), make([]uint32, hi-lo)
		for i := range start {
			start[i], end[i] = uint32(a.Off[lo+i]), uint32(a.Off[lo+i+1])
			if a.IsNull(lo + i) {
				start[i]++
			}
		}
		b.ExtendStrings(a.Data, start, end)
	}
	for i := lo; i < hi && a.Valid != nil; i++ {
		if a.IsNull(i) {
			b.markNull(first + i)
		}
	}
}

// widen fills dst with the numbers of an INT layout from row lo on.
func (a *Array) widen(dst []int64, lo int) {
	switch hi := lo + len(dst); a.Layout {
	case Int8:
		kernel.Convert(dst, a.I8[lo:hi])
	case Int16:
		kernel.Convert(dst, a.I16[lo:hi])
	case Int32:
		kernel.Convert(dst, a.I32[lo:hi])
	default:
		copy(dst, a.I64[lo:hi])
	}
}

// appendTimes adds rows of an Array that HasNumbers. Only verbatim forms go through their text,
// unless b collects strings.
func (b *Builder) appendTimes(a *Array, lo, hi int) {
	unit, forms := a.timeForms()
	var w times.Writer
	var buf []byte
	first, numbers := lo, sliceOf(a.I64, lo, hi-lo)
	if a.Layout != Int64 {
		numbers = make([]int64, hi-lo)
		a.widen(numbers, lo)
	}
	for ; lo < hi; lo++ {
		if b.times.on {
			n := b.times.AddNumbers(unit, forms, numbers[lo-first:], sliceOf(a.Forms, lo, hi-lo))
			b.n, lo = b.n+n, lo+n
		}
		if lo == hi {
			return
		}
		if a.IsNull(lo) {
			b.AppendNull()
			continue
		}
		f := &forms[0]
		if a.Forms != nil {
			f = &forms[a.Forms[lo]]
		}
		if b.times.on && !f.Verbatim() && b.times.AddTime(unit.Time(a.int(lo)), *f) {
			b.n++
			continue
		}
		buf = a.appendText(buf[:0], &w, lo)
		b.AppendString(text(buf, 0, int32(len(buf))))
	}
}

// timeForms returns the unit and the forms of an Array that HasNumbers.
func (a *Array) timeForms() (times.Unit, []times.Form) {
	if a.Stats.Time != 0 {
		return a.Stats.Time.Scale().Unit, a.Stats.Time.Scale().Forms
	}
	return a.Stats.Times.Unit, a.Stats.Times.Forms
}

// appendCodes adds the strings of codes, which are the rows of a from lo on.
func appendCodes[C uint8 | uint16 | uint32](b *Builder, a *Array, codes []C, lo int) {
	wide, null := make([]uint32, len(codes)), []bool(nil)
	kernel.Convert(wide, codes)
	if a.Valid != nil {
		null = make([]bool, len(codes))
		for i := range null {
			null[i] = a.IsNull(lo + i)
		}
	}
	b.ExtendCoded(a.Dict, wide, null)
}

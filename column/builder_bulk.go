package column

import (
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
)

// ExtendInts appends n rows to an INT column, none of them NULL, and returns their slots. Their
// values are undefined: the caller must set them before the next call.
func (b *Builder) ExtendInts(n int) []int64 {
	b.ints = extend(b.ints, n)
	b.n += n
	return b.ints[b.n-n:]
}

// ExtendNulls appends n NULLs.
func (b *Builder) ExtendNulls(n int) {
	if n <= 0 {
		return
	}
	switch {
	case b.typ == Bool:
		b.bools = appendZeros(b.bools, n)
	case b.typ == Int:
		b.ints = appendZeros(b.ints, n)
	case b.typ == Float:
		b.floats = appendZeros(b.floats, n)
	case b.times.on:
		b.times.Numbers = appendZeros(b.times.Numbers, n)
		b.times.Codes = appendZeros(b.times.Codes, n)
	case b.uuids.on:
		b.extendUUIDs(n)
	case b.plain:
		b.off = extend(b.off, n)
		for i := len(b.off) - n; i < len(b.off); i++ {
			b.off[i] = int32(len(b.data))
		}
	default:
		b.codes = appendZeros(b.codes, n)
	}
	first := b.n
	b.n += n
	b.markNull(b.n - 1)
	for row := first; row < b.n; row = row&^63 + 64 {
		b.null[row/64] |= (1<<min(b.n-row, 64) - 1) << (row % 64)
	}
}

func appendZeros[T any](s []T, n int) []T { return append(s, make([]T, n)...) }

// ExtendFloats is ExtendInts for a FLOAT column.
func (b *Builder) ExtendFloats(n int) []float64 {
	if b.floats == nil {
		b.floats = make([]float64, 0, max(n, b.room))
	}
	b.floats = extend(b.floats, n)
	b.n += n
	return b.floats[b.n-n:]
}

// TakeFloats appends rows to a FLOAT column, none of them NULL. The caller must not use v any more.
func (b *Builder) TakeFloats(v []float64) {
	if b.n == 0 {
		b.floats = v
	} else {
		b.floats = append(b.floats, v...)
	}
	b.n += len(v)
}

// LookUpInts makes values[codes[i]] row i of an empty Builder for an INT column. No other rows may
// follow. It returns false, and does nothing, unless Arrays are to be brief.
func (b *Builder) LookUpInts(values []int64, codes []uint32) bool {
	if !b.brief || b.n > 0 || len(values) == 0 {
		return false
	}
	b.whole, b.n = lookUpInts(values, codes), len(codes)
	return true
}

// ExtendBools is ExtendInts for a BOOL column.
func (b *Builder) ExtendBools(n int) []bool {
	b.bools = extend(b.bools, n)
	b.n += n
	return b.bools[b.n-n:]
}

// ExtendStrings appends len(start) rows to a STRING column: row i is text[start[i]:end[i]], or NULL
// where end[i] is below start[i]. The text is copied.
func (b *Builder) ExtendStrings(text []byte, start, end []uint32) {
	for len(start) > 0 {
		n := min(len(start), batchRows)
		b.joinTrial()
		b.extendStrings(text, start[:n], end[:n])
		start, end = start[n:], end[n:]
	}
}

// Codes returns the dictionary codes of the rows so far. ok is false unless the chunk has codes at
// present. That of a NULL is undefined. The result is valid until b changes.
func (b *Builder) Codes() (codes []uint32, ok bool) {
	return b.codes, b.typ == String && !b.plain && !b.times.on && !b.uuids.on
}

// markNulls marks those of the next rows that end before they start, and returns their number.
func (b *Builder) markNulls(start, end []uint32) (nulls int) {
	for i, s := range start {
		if end[i] < s {
			b.markNull(b.n + i)
			nulls++
		}
	}
	return nulls
}

// addsTimes appends rows whose NULLs are marked, if the chunk can still have them as times.
func (b *Builder) addsTimes(text []byte, start, end []uint32) bool {
	if b.times.on && !b.extendTimes(text, start, end) {
		b.timesToStrings()
	}
	return b.times.on
}

func (b *Builder) extendStrings(text []byte, start, end []uint32) {
	nulls := b.markNulls(start, end)
	if b.addsTimes(text, start, end) || b.uuids.on && b.addsUUIDs(text, start, end) {
		return
	}
	n := len(start)
	if !b.plain {
		b.codes = extend(b.codes, n)
		if b.extendCodes(b.codes[b.n:], nulls, text, start, end) {
			b.n += n
			return
		}
		b.codes = b.codes[:b.n]
		b.toPlain()
	}
	if nulls > 0 || !b.addsShort(text, start, end) {
		b.extendPlain(text, start, end)
	}
}

// addsShort is extendPlain for short strings that lie apart, none of them NULL, which a kernel
// copies without a call for each. It returns false for others, or if the buffer must grow first.
func (b *Builder) addsShort(text []byte, start, end []uint32) bool {
	const longestMean = 256
	if len(start) < 2 || start[1] == end[0] {
		return false
	}
	bytes, at := 0, len(b.data)
	for i, e := range end[:len(start)] {
		bytes += int(e - start[i])
	}
	if bytes > longestMean*len(start) || at+bytes+kernel.Padding > min(cap(b.data), 2*ChunkText) {
		return false
	}
	b.data, b.off = b.data[:at+bytes], extend(b.off, len(start))
	kernel.Concat(b.data, at, b.off[len(b.off)-len(start):], text, start, end)
	b.n += len(start)
	return true
}

// extendPlain appends plain strings. It copies adjacent ones together.
func (b *Builder) extendPlain(text []byte, start, end []uint32) {
	b.off = extend(b.off, len(start))
	off, size := b.off[len(b.off)-len(start):], len(b.data)
	lo, hi := uint32(0), uint32(0) // the text that is not copied yet
	for i, s := range start {
		if e := end[i]; s < e {
			if s != hi {
				b.data, lo = appendDoubling(b.data, text[lo:hi]), s
			}
			hi, size = e, size+int(e-s)
		}
		off[i] = int32(size)
	}
	b.data = appendDoubling(b.data, text[lo:hi])
	b.off[len(b.off)-1] = b.textEnd()
	b.n += len(start)
}

// extendCodes sets dst to the codes of a batch of strings. It returns false if the dictionary does
// not accept one of them.
func (b *Builder) extendCodes(dst []uint32, nulls int, text []byte, start, end []uint32) bool {
	switch nulls {
	case 0:
		return b.dictEncoder.codes(dst, text, start, end)
	case len(dst):
		clear(dst)
		return true
	}
	// Look up another row's string in place of each NULL; Finish zeroes the slots.
	starts, ends := b.starts[:0], b.ends[:0]
	some := 0
	for end[some] < start[some] {
		some++
	}
	for i, s := range start {
		e := end[i]
		if e < s {
			s, e = start[some], end[some]
		}
		starts, ends = append(starts, s), append(ends, e)
	}
	b.starts, b.ends = starts, ends
	return b.dictEncoder.codes(dst, text, starts, ends)
}

// extend appends n undefined values to s.
func extend[T any](s []T, n int) []T { return slices.Grow(s, n)[:len(s)+n] }

// ExtendRepeated appends len(index) rows to a STRING column: row i is string index[i] of those that
// text, start and end describe, as for ExtendStrings. Each string is looked up only once.
func (b *Builder) ExtendRepeated(text []byte, start, end, index []uint32) {
	if b.times.on || b.plain || len(start) > len(index) || !b.extendRepeated(text, start, end, index) {
		starts, ends := make([]uint32, batchRows), make([]uint32, batchRows)
		for len(index) > 0 {
			n := min(len(index), batchRows)
			for i, x := range index[:n] {
				starts[i], ends[i] = start[x], end[x]
			}
			b.extendStrings(text, starts[:n], ends[:n])
			index = index[n:]
		}
	}
}

// extendRepeated returns false, and appends nothing, if the dictionary does not accept a string.
func (b *Builder) extendRepeated(text []byte, start, end, index []uint32) bool {
	codes, nulls := make([]uint32, len(start)), 0
	for lo := 0; lo < len(start); lo += batchRows {
		hi := min(lo+batchRows, len(start))
		some := 0
		for i := lo; i < hi; i++ {
			if end[i] < start[i] {
				some++
			}
		}
		nulls += some
		if !b.extendCodes(codes[lo:hi], some, text, start[lo:hi], end[lo:hi]) {
			return false
		}
	}
	b.dictEncoder.rows += len(index) - len(start)
	b.codes = extend(b.codes, len(index))
	dst := b.codes[b.n:][:len(index)]
	for i, x := range index {
		dst[i] = codes[x]
	}
	if nulls > 0 {
		for i, x := range index {
			if end[x] < start[x] {
				b.markNull(b.n + i)
			}
		}
	}
	b.n += len(index)
	return true
}

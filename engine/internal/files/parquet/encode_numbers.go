package parquet

import (
	"encoding/binary"
	"math"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/internal/kernel"
)

func (e *encoder) finishBools() {
	e.beginPage()
	if len(e.plain) > 0 {
		lo, hi := kernel.MinMax(e.plain)
		e.chunk.stats.min, e.chunk.stats.max = []byte{lo}, []byte{hi}
		e.packed = appendPacked(e.packed[:0], e.plain, 1)
		e.body = append(e.body, e.packed[len(e.packed)-(len(e.plain)+7)/8:]...) // drops the run header
	}
	e.endPage(plain)
}

func (e *encoder) finishFloats() {
	e.beginPage()
	if len(e.floats) > 0 {
		lo, hi := kernel.MinMax(e.floats)
		e.chunk.stats.min, e.chunk.stats.max = e.appendFloats(nil, lo), e.appendFloats(nil, hi)
		e.body = e.appendFloats(e.body, e.floats...)
	}
	e.endPage(plain)
}

func (e *encoder) finishInts() {
	if len(e.ints) == 0 {
		e.writePlainPage()
		return
	}
	lo, hi := kernel.MinMax(e.ints)
	e.chunk.stats.min, e.chunk.stats.max = e.appendInts(nil, lo), e.appendInts(nil, hi)
	if dict := e.codeInts(lo, uint64(hi-lo)); dict != nil {
		e.plain = e.appendInts(e.plain, dict...)
		e.writeDictionaryPages(e.plain, len(dict), e.numberCodes)
		return
	}
	e.beginPage()
	e.body = e.appendInts(e.body, e.ints...)
	if e.chunk.kind == int64s {
		e.numbers = len(e.ints)
	}
	e.endPage(plain)
}

// codeInts sets e.numberCodes for integers from lo to lo+span, and returns their dictionary. That
// is nil if their range is wide, or if they do not repeat often.
func (e *encoder) codeInts(lo int64, span uint64) (dict []int64) {
	if span >= 1<<16 {
		return nil
	}
	table, codes := resize(e.table[:0], int(span+1)), resize(e.numberCodes[:0], len(e.ints))
	e.table, e.numberCodes = table, codes
	clear(table)
	for i, x := range e.ints {
		code := &table[x-lo]
		if *code == 0 {
			if len(dict) >= len(codes)/4 {
				return nil
			}
			dict = append(dict, x)
			*code = uint32(len(dict))
		}
		codes[i] = *code - 1
	}
	return dict
}

// appendInts appends one or more numbers in the width of the column.
func (e *encoder) appendInts(b []byte, numbers ...int64) []byte {
	if e.chunk.kind == int64s {
		return append(b, view[byte](numbers, 8*len(numbers))...)
	}
	for _, x := range numbers {
		b = binary.LittleEndian.AppendUint32(b, uint32(x))
	}
	return b
}

// appendFloats is appendInts for floats.
func (e *encoder) appendFloats(b []byte, numbers ...float64) []byte {
	if e.chunk.kind == doubles {
		return append(b, view[byte](numbers, 8*len(numbers))...)
	}
	for _, x := range numbers {
		b = binary.LittleEndian.AppendUint32(b, math.Float32bits(float32(x)))
	}
	return b
}

// addFixed adds UUIDs, intervals or wide decimals.
func (e *encoder) addFixed(t Typed) {
	words := t.Words
	if words == nil {
		e.words = SignExtended(e.words, t.Int)
		words = e.words
	}
	if t.Null != nil {
		e.words = appendPresent(e.words[:0], words, t.Null)
		words = e.words
	}
	if len(words) == 0 {
		return
	}
	b := grow(e.plain, 16*len(words))
	switch e.leaf.typ {
	case arrow.DECIMAL128:
		e.units.widen(words)
		b = appendUnits(b, words...)
	case arrow.INTERVAL_MONTH_DAY_NANO:
		for _, w := range words {
			b = binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint64(b, w[0]), uint32(w[1]/1e6))
		}
	default:
		b = append(b, view[byte](words, 16*len(words))...)
	}
	e.plain = b
}

func (e *encoder) finishFixed() {
	e.writePlainPage()
	if u := &e.units; u.some {
		e.chunk.stats.min, e.chunk.stats.max = appendUnits(nil, u.lo), appendUnits(nil, u.hi)
	}
}

// SignExtended returns integers as the Words of decimals, in the memory of buf if they fit.
func SignExtended(buf [][2]uint64, ints []int64) [][2]uint64 {
	buf = resize(buf[:0], len(ints))
	for i, x := range ints {
		buf[i][0], buf[i][1] = uint64(x), uint64(x>>63)
	}
	return buf
}

// appendUnits appends decimals as big-endian numbers.
func appendUnits(b []byte, words ...[2]uint64) []byte {
	for i := range words {
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(b, words[i][1]), words[i][0])
	}
	return b
}

// unitBounds has the minimum and the maximum of wide decimals.
type unitBounds struct {
	lo, hi [2]uint64
	some   bool // lo and hi are set
}

func (b *unitBounds) widen(words [][2]uint64) {
	if !b.some {
		*b = unitBounds{words[0], words[0], true}
	}
	less := func(x, y *[2]uint64) bool { return int64(x[1]) < int64(y[1]) || x[1] == y[1] && x[0] < y[0] }
	for i := range words {
		if w := &words[i]; less(w, &b.lo) {
			b.lo = *w
		} else if less(&b.hi, w) {
			b.hi = *w
		}
	}
}

package column

import (
	"encoding/binary"
	"math"
	"math/bits"
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

const (
	maxStatText = 64 // length of the longest string that Stats keeps as minimum or maximum

	// A chunk of at least minPlainRows is stored plain if more than plainFraction of its rows brought
	// a new string.
	minPlainRows  = 1 << 14
	plainFraction = 15. / 16
)

func (b *Builder) finishStrings(a *Array) {
	first := b.firstValid()
	b.times.first = b.times.first[:0]
	switch {
	case first < 0:
		a.Layout, a.Off, a.Data = Plain, b.emptyStrings(a), []byte{}
		return
	case b.times.on && b.finishTimes(a), b.uuids.on && b.finishUUIDs(a, first):
		return
	case b.plain && !(b.onTrial && b.passesTrial()):
		b.finishPlain(a, first)
		return
	case !b.onTrial && !b.dictEncoder.dict.trial.late.Load() && b.hardlyRepeats():
		b.toPlain()
		b.finishPlain(a, first)
		return
	}
	b.finishCodes(a, first)
}

func (b *Builder) hardlyRepeats() bool {
	return b.n >= minPlainRows && float64(b.dictEncoder.added) > plainFraction*float64(b.n)
}

func (b *Builder) finishPlain(a *Array, first int) {
	a.Layout = Plain
	switch isSnug := cap(b.data)-len(b.data) <= len(b.data)/16; {
	case b.lends:
		a.Off, a.Data, a.Transient, a.Reused = b.off, b.data, true, true
	case b.reserved && isSnug:
		a.Off, a.Data, b.off, b.data = exact(b.off), b.data, []int32{0}, nil
	default:
		a.Off, a.Data = slices.Clone(b.off), append([]byte{}, b.data...)
	}
	row := func(i int) string { return text(a.Data, a.Off[i], a.Off[i+1]) }
	if !b.brief {
		e := extremes{data: a.Data}
		e.start(a.Off[first], a.Off[first+1])
		if !b.isNull(b.n - 1) { // else each of sorted strings would be a new extreme
			e.add(row(b.n - 1))
		}
		e.scan(a.Off, nil, b.isNull)
		e.store(&a.Stats)
		a.Stats.Distinct = estimate(b.n, a.Stats.Nulls, func(i int) uint64 { return hashText(row(i)) })
	}
	a.Stats.Times = b.noteTimes(row, func(yield func(string)) {
		for i := range b.n {
			if !b.isNull(i) {
				yield(row(i))
			}
		}
	})
}

func (b *Builder) finishCodes(a *Array, first int) {
	fillNulls(b.codes, b.null, b.codes[first])
	table := b.dictEncoder.finish(true)
	top := table.size() - 1
	if !b.brief || b.times.anyForm {
		top = b.describe(&a.Stats, table)
	}
	fillNulls(b.codes, b.null, 0)
	switch {
	case top <= math.MaxUint8:
		a.Layout, a.C8 = Code8, slotsFor[uint8](a, b.lender())
		kernel.Convert(a.C8, b.codes)
	case top <= math.MaxUint16:
		a.Layout, a.C16 = Code16, slotsFor[uint16](a, b.lender())
		kernel.Convert(a.C16, b.codes)
	default:
		a.Layout, a.C32 = Code32, slices.Clone(b.codes)
	}
}

// describe sets the statistics of codes, and returns the largest code.
func (b *Builder) describe(stats *Stats, table *dictTable) (top int) {
	e := extremes{data: table.text}
	e.start(table.off[b.codes[0]], table.off[b.codes[0]+1])
	seen := b.dictEncoder.used(b.codes, table.size())
	for i, s := range seen {
		if s != 0 {
			top = i
			stats.Distinct++
		}
	}
	e.scan(table.off, seen, nil)
	e.store(stats)
	coded := func(c int) string { return text(table.text, table.off[c], table.off[c+1]) }
	stats.Times = b.noteTimes(func(i int) string { return coded(int(b.codes[i])) }, func(yield func(string)) {
		for c, s := range seen {
			if s != 0 {
				yield(coded(c))
			}
		}
	})
	return top
}

// used returns a byte for each of n codes, which is not zero if the code occurs. Bytes are faster
// to set than bits, because no store waits for another to the same word.
func (c *dictEncoder) used(codes []uint32, n int) []byte {
	if cap(c.seen) < n {
		c.seen = make([]byte, n+n/2)
	}
	seen := c.seen[:n]
	clear(seen)
	for _, code := range codes {
		seen[code] = 1
	}
	return seen
}

// extremes finds the least and the greatest of some strings in data.
type extremes struct {
	data           []byte
	lo, hi         string
	loHead, hiHead [2]uint64 // 16-byte prefixes of lo and hi
}

// start sets both to the first string.
func (e *extremes) start(lo, hi int32) {
	e.lo = text(e.data, lo, hi)
	e.hi = e.lo
	e.loHead = heads(e.lo)
	e.hiHead = e.loHead
}

// scan looks at the strings between the offsets, except NULLs and strings that are not seen. seen
// and isNull may be nil.
func (e *extremes) scan(off []int32, seen []byte, isNull func(row int) bool) {
	base := unsafe.Pointer(unsafe.SliceData(e.data))
	safe := len(e.data) - prefixBytes
	for i, lo := range off[:len(off)-1] {
		if seen != nil && seen[i] == 0 {
			continue
		}
		hi := off[i+1]
		if int(lo) <= safe {
			// The heads of nearly all strings show that they lie between lo and hi, without a
			// branch for each word.
			p := (*[prefixBytes]byte)(unsafe.Add(base, lo))
			mask := &prefixMasks[min(uint32(hi-lo), prefixBytes)]
			a, b := binary.BigEndian.Uint64(p[:])&mask[0], binary.BigEndian.Uint64(p[8:])&mask[1]
			_, above := bits.Sub64(e.loHead[1], b, 0)
			_, above = bits.Sub64(e.loHead[0], a, above)
			_, below := bits.Sub64(b, e.hiHead[1], 0)
			_, below = bits.Sub64(a, e.hiHead[0], below)
			if above&below != 0 {
				continue
			}
		}
		if isNull == nil || !isNull(i) {
			e.add(text(e.data, lo, hi))
		}
	}
}

// add looks at another string.
func (e *extremes) add(s string) {
	if s < e.lo {
		e.lo, e.loHead = s, heads(s)
	}
	if s > e.hi {
		e.hi, e.hiHead = s, heads(s)
	}
}

// store sets the minimum and the maximum of stats, each only if it is not long.
func (e *extremes) store(stats *Stats) {
	if len(e.lo) <= maxStatText {
		stats.Min = StringValue(strings.Clone(e.lo))
	}
	if len(e.hi) <= maxStatText {
		stats.Max = StringValue(strings.Clone(e.hi))
	}
}

const prefixBytes = 16 // number of bytes in the heads of a string

// heads returns the first sixteen bytes of s as two big-endian numbers, padded with zeros. If the
// heads of two strings differ, they compare as the strings do.
func heads(s string) [2]uint64 { return [2]uint64{head(s), head(s[min(len(s), 8):])} }

// head returns the first eight bytes of s as a big-endian number.
func head(s string) uint64 {
	if len(s) >= 8 {
		return binary.BigEndian.Uint64(unsafe.Slice(unsafe.StringData(s), 8))
	}
	var h uint64
	for i := range len(s) {
		h |= uint64(s[i]) << (56 - 8*i)
	}
	return h
}

// prefixMasks has, for each length of a string, the bits of the heads that belong to the string.
var prefixMasks = func() (m [prefixBytes + 1][2]uint64) {
	for n := range m {
		m[n] = heads(strings.Repeat("\xff", n))
	}
	return m
}()

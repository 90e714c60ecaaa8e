package kernel

import (
	"encoding/binary"
	"math"
	"math/bits"
)

// Unsigned is a code or the bits of an integer. A signed x is between lo and hi exactly if x-lo <=
// hi-lo, where both sides are unsigned numbers that wrap around.
type Unsigned interface {
	uint8 | uint16 | uint32 | uint64
}

// Within clears the bits of the values for which x-lo <= span is not want.
func Within[U Unsigned](m []uint64, vals []U, lo, span U, want bool) {
	flip := -bit64(!want)
	if n := blocks(min(len(vals), 64*len(m))); n > 0 {
		withinBlocks(variantOf[U](), n, start(m), start(vals), uint64(lo), uint64(span), flip)
		m, vals = m[n/64:], vals[n:]
	}
	for i := range m {
		if m[i] == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var w uint64
		for _, x := range block {
			w = w>>1 | bit64(x-lo <= span)<<63
		}
		m[i] &= w>>(64-len(block)) ^ flip
	}
}

// WithinFloats clears the bits of the values for which lo <= x <= hi is not want.
func WithinFloats(m []uint64, vals []float64, lo, hi float64, want bool) {
	flip := -bit64(!want)
	if n := blocks(min(len(vals), 64*len(m))); n > 0 {
		withinFloatsBlocks(width, n, start(m), start(vals), math.Float64bits(lo), math.Float64bits(hi), flip)
		m, vals = m[n/64:], vals[n:]
	}
	for i := range m {
		if m[i] == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var w uint64
		for _, x := range block {
			w = w>>1 | (bit64(x >= lo)&bit64(x <= hi))<<63
		}
		m[i] &= w>>(64-len(block)) ^ flip
	}
}

// Sparse is the number of set bits in a word up to which it is faster to look at their rows only.
const Sparse = 24

// Lookup clears the bits of the values x for which table[x-lo] is 0. The table has only 0 and
// 1. Values outside of the table count as 0.
func Lookup[U Unsigned](m []uint64, vals []U, lo U, table []uint8) {
	for i, w := range m {
		if w == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var keep uint64
		if bits.OnesCount64(w) <= Sparse {
			for rest := w; rest != 0; rest &= rest - 1 {
				k := bits.TrailingZeros64(rest)
				if x := uint64(block[k] - lo); x < uint64(len(table)) {
					keep |= uint64(table[x]) << k
				}
			}
			m[i] = keep
			continue
		}
		for _, x := range block {
			var t uint64
			if x := uint64(x - lo); x < uint64(len(table)) {
				t = uint64(table[x])
			}
			keep = keep>>1 | t<<63
		}
		m[i] = w & (keep >> (64 - len(block)))
	}
}

// Lookup8 is Lookup for bytes, with a table of all of them.
func Lookup8(m []uint64, vals []uint8, table *[256]uint8) {
	if n := blocks(min(len(vals), 64*len(m))); n > 0 {
		var set [32]byte
		for i := range set {
			set[i] = byte(gather(binary.LittleEndian.Uint64(table[8*i:]) << 7))
		}
		lookupBlocks(width, n, start(m), start(vals), start(set[:]))
		m, vals = m[n/64:], vals[n:]
	}
	Lookup(m, vals, 0, table[:])
}

// CountBits returns the number of set bits.
func CountBits(m []uint64) (n int) {
	for _, w := range m {
		n += bits.OnesCount64(w)
	}
	return n
}

// RowsSlack is the room that Rows needs after the last row.
const RowsSlack = 8

// Rows writes the numbers of the set bits to rows, and returns how many there are. rows must have
// room for them and RowsSlack.
func Rows(rows []int32, m []uint64) (count int) {
	most := 64 * len(m)
	if cap(rows) < most+RowsSlack {
		most = CountBits(m)
	}
	rows = rows[:most+RowsSlack]
	n := blocks(64 * len(m))
	if n > 0 {
		count = rowsBlocks(width, n, start(rows), start(m), start(places[:]))
	}
	for i, w := range m[n/64:] {
		for base := int32(n + 64*i); w != 0; w &= w - 1 {
			rows[count] = base + int32(bits.TrailingZeros64(w))
			count++
		}
	}
	return count
}

// places has the numbers of the set bits of each byte. pairs has the same for four bits, each of
// which stands for two.
var places, pairs = func() (places [256][8]uint8, pairs [16][8]uint8) {
	for b := range places {
		for k, w := 0, uint(b); w != 0; k, w = k+1, w&(w-1) {
			places[b][k] = uint8(bits.TrailingZeros(w))
		}
	}
	for b := range pairs {
		pairs[b] = places[3*(b&1|b&2<<1|b&4<<2|b&8<<3)]
	}
	return places, pairs
}()

func bit64(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// Member clears the bits of m whose values are not in a set. Bit i of words stands for first+i.
func Member[T int8 | int16 | int32 | int64](m []uint64, vals []T, words []uint64, first int64) {
	var padded [4]uint64
	if len(words) < len(padded) {
		copy(padded[:], words)
		words = padded[:]
	}
	base, size, left := uint64(first), 64*int64(len(words)), CountBits(m)
	if n := blocks(len(vals)); !neon && n > 0 && (sizeOf[T]() == 2 || sizeOf[T]() == 4) && first >= math.MinInt32 && first <= math.MaxInt32-size && left > n/8 {
		memberBlocks(variantOf[T](), n, start(m), start(vals), start(words), base, uint64(size-1))
		m, vals = m[n/64:], vals[n:]
	}
	for i, w := range m {
		if w == 0 {
			continue
		}
		block := vals[64*i : min(64*i+64, len(vals))]
		var keep uint64
		switch {
		case bits.OnesCount64(w) <= Sparse:
			for rest := w; rest != 0; rest &= rest - 1 {
				k := bits.TrailingZeros64(rest)
				if at := uint64(int64(block[k])) - base; at>>6 < uint64(len(words)) {
					keep |= words[at>>6] >> (at & 63) & 1 << k
				}
			}
		default:
			for _, x := range block {
				var bit uint64
				if at := uint64(int64(x)) - base; at>>6 < uint64(len(words)) {
					bit = words[at>>6] >> (at & 63) & 1
				}
				keep = keep>>1 | bit<<63
			}
			keep >>= 64 - len(block)
		}
		m[i] = w & keep
	}
}

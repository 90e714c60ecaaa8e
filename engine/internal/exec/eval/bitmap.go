package eval

import (
	"encoding/binary"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// bitmap has a bit for each row of a batch. The first row has the lowest bit of the first word.
// Bits after the last row are clear.
type bitmap []uint64

// ones returns a bitmap of n set bits, in the memory of m.
func (m bitmap) ones(n int) bitmap {
	m = bitmap(grow(m, (n+63)/64))
	for i := range m {
		m[i] = ^uint64(0)
	}
	if n%64 != 0 {
		m[len(m)-1] = 1<<(n%64) - 1
	}
	return m
}

// count returns the number of set bits.
func (m bitmap) count() int { return kernel.CountBits(m) }

// none reports whether no bit is set.
func (m bitmap) none() bool {
	for _, w := range m {
		if w != 0 {
			return false
		}
	}
	return true
}

// andBits clears the bits of the rows whose bit in src is not want. Bit lo of src belongs to the
// first row.
func (m bitmap) andBits(src []byte, lo int, want bool) {
	flip := uint64(0)
	if !want {
		flip = ^flip
	}
	for i := range m {
		m[i] &= vector.Bits64(src, lo+64*i) ^ flip
	}
}

// andNot clears the bits of the rows for which drop is true.
func (m bitmap) andNot(drop []bool) { m[:(len(drop)+63)/64].and(drop, false) }

// and clears the bits of the rows for which keep is not want.
func (m bitmap) and(keep []bool, want bool) {
	flip := bit64(want) - 1
	for i := range m {
		block := vector.BoolBytes(keep[64*i : min(64*i+64, len(keep))])
		var w uint64
		k := 0
		for ; k+8 <= len(block); k += 8 { // the product has the eight bits in its highest byte
			w |= binary.LittleEndian.Uint64(block[k:]) * 0x0102040810204080 >> 56 << k
		}
		for ; k < len(block); k++ {
			w |= uint64(block[k]) << k
		}
		m[i] &= w ^ flip
	}
}

func bit64(b bool) uint64 {
	var x uint64
	if b {
		x = 1
	}
	return x
}

// rows returns the numbers of the set bits, in the memory of s.
func (m bitmap) rows(s []int32) []int32 {
	s = grow(s, 64*len(m)+kernel.RowsSlack)
	return s[:kernel.Rows(s, m)]
}

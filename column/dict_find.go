package column

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/stringhash"
)

// FindAll returns the codes of those of strs that d has, in ascending order. Unlike Find, it needs
// no sorted dictionary. The first call hashes all strings of d, and keeps two bytes of each hash.
// Later calls read only the strings that have the same two bytes as one of strs.
func (d *Dict) FindAll(strs []string) (codes []uint32) {
	d.tagOnce.Do(func() {
		d.tags = make([]int16, d.n)
		for code := range d.tags {
			d.tags[code] = tagOf(d.Value(uint32(code)))
		}
	})
	tags, wanted := make([]uint64, 1<<16/64), make(map[string]bool, len(strs))
	for _, s := range strs {
		bit := int(tagOf(s)) - math.MinInt16
		tags[bit/64] |= 1 << (bit % 64)
		wanted[s] = true
	}
	candidates := fullBitmap(d.n)
	kernel.Member(candidates, d.tags, tags, math.MinInt16)
	for _, code := range setBits(candidates) {
		if wanted[d.Value(uint32(code))] {
			codes = append(codes, uint32(code))
		}
	}
	return codes
}

func tagOf(s string) int16 { return int16(stringhash.Of(s) >> 48) }

// fullBitmap returns a bitmap whose first n bits are set.
func fullBitmap(n int) []uint64 {
	words := slices.Repeat([]uint64{math.MaxUint64}, (n+63)/64)
	if n > 0 {
		words[len(words)-1] >>= -n & 63
	}
	return words
}

// setBits returns the positions of the bits that are set.
func setBits(words []uint64) (positions []int32) {
	for i, w := range words {
		for ; w != 0; w &= w - 1 {
			positions = append(positions, int32(64*i+bits.TrailingZeros64(w)))
		}
	}
	return positions
}

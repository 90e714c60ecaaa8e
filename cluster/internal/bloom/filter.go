package bloom

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/internal/kernel"
)

// Filter is a blocked Bloom filter with 16 bits for each row, which about one in 500 absent keys
// passes. Beside it is a fingerprint of each row, which leads from a key that passes to its rows.
// A Filter never changes.
type Filter struct {
	blocks       []block
	fingerprints []uint16
}

// A key sets four bits in each word of one block.
type block [2]uint64

const rowsPerBlock = 8

// Size returns the bytes of a Filter for a number of rows.
func Size(rows int) int64 { return 4*int64(rows) + 64 }

// New returns the filter for rows with these hashes.
func New(hashes []uint64) *Filter {
	f := &Filter{blocks: newBlocks(hashes, len(hashes)/rowsPerBlock+1), fingerprints: make([]uint16, len(hashes))}
	for row, h := range hashes {
		f.fingerprints[row] = uint16(h)
	}
	return f
}

func newBlocks(hashes []uint64, n int) []block {
	blocks := make([]block, n)
	for _, h := range hashes {
		b, positions := &blocks[blockOf(h, n)], positionsOf(h)
		b[0] |= fourBits(positions)
		b[1] |= fourBits(positions >> 24)
	}
	return blocks
}

// blockOf returns which of n blocks has a hash.
func blockOf(h uint64, n int) int {
	i, _ := bits.Mul64(h, uint64(n))
	return int(i)
}

// positionsOf returns 48 bits that choose the bits of a hash in its block.
func positionsOf(h uint64) uint64 { return h * golden >> 16 }

func (b *block) has(h uint64) bool {
	positions := positionsOf(h)
	return fourBits(positions)&^b[0]|fourBits(positions>>24)&^b[1] == 0
}

func fourBits(x uint64) uint64 {
	return 1<<(x&63) | 1<<(x>>6&63) | 1<<(x>>12&63) | 1<<(x>>18&63)
}

// MayHave reports whether a row may have a hash.
func (f *Filter) MayHave(h uint64) bool { return f.blocks[blockOf(h, len(f.blocks))].has(h) }

// Rows returns all rows that have one of the hashes, and a few others, in ascending order.
func (f *Filter) Rows(hashes []uint64) []int32 {
	var passed []uint16
	for _, h := range hashes {
		if f.MayHave(h) {
			passed = append(passed, uint16(h))
		}
	}
	switch len(passed) {
	case 0:
		return nil
	case 1:
		return f.rowsWith(passed[0])
	}
	return f.rowsWithAny(passed)
}

func (f *Filter) rowsWith(fingerprint uint16) (rows []int32) {
	var buffer [128]uint64
	for lo := 0; lo < len(f.fingerprints); lo += 64 * len(buffer) {
		part := f.fingerprints[lo:min(lo+64*len(buffer), len(f.fingerprints))]
		mask := buffer[:(len(part)+63)/64]
		for i := range mask {
			mask[i] = math.MaxUint64
		}
		kernel.Within(mask, part, fingerprint, 0, true)
		for i, word := range mask {
			for ; word != 0; word &= word - 1 {
				if row := 64*i + bits.TrailingZeros64(word); row < len(part) {
					rows = append(rows, int32(lo+row))
				}
			}
		}
	}
	return rows
}

func (f *Filter) rowsWithAny(fingerprints []uint16) (rows []int32) {
	var wanted [1 << 16 / 64]uint64
	for _, x := range fingerprints {
		wanted[x/64] |= 1 << (x % 64)
	}
	for row, x := range f.fingerprints {
		if wanted[x/64]>>(x%64)&1 != 0 {
			rows = append(rows, int32(row))
		}
	}
	return rows
}

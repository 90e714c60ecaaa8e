package bloom

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"
)

// Stored has the blocks of a Filter in the form that files have, without the fingerprints. It is a
// list of pages. Each has 15 blocks and their XXH3-64, seeded with the number of bytes from the
// page's start to the end of the filter. All words are little-endian.
type Stored []byte

const (
	blockBytes = 16
	pageBlocks = 15
	sumOffset  = pageBlocks * blockBytes
	pageBytes  = sumOffset + 8
)

// NewStored returns a filter of some hashes. It has up to size bytes, but at least one page.
func NewStored(hashes []uint64, size int) Stored {
	pages := max(size/pageBytes, 1)
	blocks, s := newBlocks(hashes, pages*pageBlocks), make(Stored, 0, pages*pageBytes)
	for page := range pages {
		at := len(s)
		for _, b := range blocks[page*pageBlocks:][:pageBlocks] {
			s = binary.LittleEndian.AppendUint64(s, b[0])
			s = binary.LittleEndian.AppendUint64(s, b[1])
		}
		s = binary.LittleEndian.AppendUint64(s, xxh3.HashSeed(s[at:], uint64(pages*pageBytes-at)))
	}
	return s
}

// MayHave reports whether a row may have a hash. It reads one page, and returns true if that is
// damaged.
func (s Stored) MayHave(h uint64) bool {
	if len(s) < pageBytes {
		return true
	}
	i, le := blockOf(h, len(s)/pageBytes*pageBlocks), binary.LittleEndian
	rest := s[i/pageBlocks*pageBytes:]
	words := rest[i%pageBlocks*blockBytes:]
	b := block{le.Uint64(words), le.Uint64(words[8:])}
	return b.has(h) || le.Uint64(rest[sumOffset:]) != xxh3.HashSeed(rest[:sumOffset], uint64(len(rest)))
}

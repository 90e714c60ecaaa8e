package key

import (
	"github.com/eau2db/eau2/internal/stringhash"
)

// bloomFilter has two bits of one word for each string of a table that is full. It rules out most
// other strings, whose probes would be long, and miss the cache.
type bloomFilter []uint64

// newBloomFilter returns the filter of the strings in some slots. It returns nil if these fit in
// the cache, or if memory refuses.
func newBloomFilter(slots []uint64, memory *Account) bloomFilter {
	const slotsPerWord = 8
	words := len(slots) / slotsPerWord
	if len(slots) <= cachedSlots || memory.Use(8*int64(words)) != nil {
		return nil
	}
	f := make(bloomFilter, words)
	for _, slot := range slots {
		if slot != 0 {
			h := stringhash.Hash(slot)
			f[stringhash.Slots(f).Home(h)] |= filterBits(h)
		}
	}
	return f
}

func filterBits(h uint64) uint64 { return 1<<(h>>32&63) | 1<<(h>>38&63) }

// keep moves the rows that the table may have to the front, with their hashes, and returns their
// number. The others get unknownID.
func (f bloomFilter) keep(ids []uint32, rows []int32, hashes []uint64) (n int) {
	for k, h := range hashes {
		ids[rows[k]] = unknownID
		rows[n], hashes[n] = rows[k], h
		if bits := filterBits(h); f[stringhash.Slots(f).Home(h)]&bits == bits {
			n++
		}
	}
	return n
}

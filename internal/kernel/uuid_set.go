package kernel

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// UUIDSet numbers UUIDs in the order in which they are added. The zero value is empty.
type UUIDSet struct {
	All [][UUIDBytes]byte // indexed by number
	// slots is a hash table with linear probing. A slot has the upper half of a hash, and the number
	// plus 1. Its first bits are its place, so the table grows sequentially.
	slots []uint64
	shift uint
}

// uuidSeed protects against hash flooding.
var uuidSeed = [2]uint64{rand.Uint64(), rand.Uint64()}

// HashOfUUID returns a hash in the upper half of a word. It differs between processes.
func HashOfUUID(id *[UUIDBytes]byte) uint64 {
	hi, lo := bits.Mul64(binary.LittleEndian.Uint64(id[:])^uuidSeed[0], binary.LittleEndian.Uint64(id[8:])^uuidSeed[1])
	return (hi ^ lo) * 0x9e3779b97f4a7c15 >> 32 << 32
}

// slotOf returns the slot of id, which is 0 if s lacks it.
func (s *UUIDSet) slotOf(id *[UUIDBytes]byte, hash uint64) *uint64 {
	for at := int(hash >> (s.shift & 63)); ; at++ {
		slot := &s.slots[at&(len(s.slots)-1)]
		if *slot == 0 || (*slot^hash)>>32 == 0 && s.All[uint32(*slot)-1] == *id {
			return slot
		}
	}
}

// Has reports whether id was added. s must not be empty.
func (s *UUIDSet) Has(id *[UUIDBytes]byte) bool { return *s.slotOf(id, HashOfUUID(id)) != 0 }

// Add adds ids, and sets numbers to theirs. Those that are null, which may be empty, get 0.
func (s *UUIDSet) Add(numbers []uint32, ids [][UUIDBytes]byte, null []bool) {
	s.Grow(len(ids))
	for i := range ids { // two loops only prefetch, so that the cache misses overlap
		numbers[i] = uint32(s.slots[HashOfUUID(&ids[i])>>(s.shift&63)])
	}
	for i, all := 0, s.All[:cap(s.All)]; i < len(ids); i++ {
		numbers[i] = uint32(all[numbers[i]-min(numbers[i], 1)][0])
	}
	for i := range ids {
		if len(null) > 0 && null[i] {
			numbers[i] = 0
			continue
		}
		hash := HashOfUUID(&ids[i])
		slot := s.slotOf(&ids[i], hash)
		if *slot == 0 {
			s.All = append(s.All, ids[i])
			*slot = hash | uint64(len(s.All))
		}
		numbers[i] = uint32(*slot) - 1
	}
}

// Grow makes room for n more UUIDs.
func (s *UUIDSet) Grow(n int) {
	need, old := 2*(len(s.All)+n), s.slots
	if need < len(old) {
		return
	}
	size := bits.Len(uint(need) | 1)
	s.slots, s.shift = make([]uint64, 1<<size), uint(64-size)
	s.All = slices.Grow(s.All, len(s.slots)/2-len(s.All))
	for _, slot := range old {
		at := int(slot >> s.shift)
		for slot != 0 && s.slots[at] != 0 {
			at = (at + 1) & (len(s.slots) - 1)
		}
		s.slots[at] |= slot
	}
}

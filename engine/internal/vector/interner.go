package vector

import (
	"hash/maphash"
	"math/bits"
)

// Interner numbers distinct strings from 0, for a dictionary that a query makes. It hashes each
// once, which a map cannot. The zero value is empty.
type Interner struct {
	Strings []string // indexed by code; the caller may replace one by a copy

	slots []uint64 // the high half of a hash, and a code plus 1; 0 if free
}

var internerSeed = maphash.MakeSeed()

// Reserve makes room for n strings in all.
func (t *Interner) Reserve(n int) {
	if 2*n <= len(t.slots) {
		return
	}
	old := t.slots
	t.slots = make([]uint64, 2<<bits.Len(uint(n)))
	mask := uint64(len(t.slots) - 1)
	for _, slot := range old {
		if slot == 0 {
			continue
		}
		at := slot >> 32 & mask
		for t.slots[at] != 0 {
			at = (at + 1) & mask
		}
		t.slots[at] = slot
	}
}

// Code returns the code of s, and whether it is new.
func (t *Interner) Code(s string) (code uint32, added bool) {
	t.Reserve(len(t.Strings) + 1)
	hash, mask := maphash.String(internerSeed, s)>>32, uint64(len(t.slots)-1)
	at := hash & mask
	for ; t.slots[at] != 0; at = (at + 1) & mask {
		if code := uint32(t.slots[at]) - 1; t.slots[at]>>32 == hash && t.Strings[code] == s {
			return code, false
		}
	}
	t.Strings = append(t.Strings, s)
	t.slots[at] = hash<<32 | uint64(len(t.Strings))
	return uint32(len(t.Strings) - 1), true
}

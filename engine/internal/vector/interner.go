package vector

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/internal/stringhash"
)

// Interner numbers distinct strings from 0, for a dictionary that a query makes. It hashes each
// once, which a map cannot. The zero value is empty.
type Interner struct {
	Strings []string // indexed by code; the caller may replace one by a copy

	slots stringhash.Slots
}

// Reserve makes room for n strings in all.
func (t *Interner) Reserve(n int) {
	if 2*n <= len(t.slots) {
		return
	}
	old := t.slots
	t.slots = make(stringhash.Slots, 2<<bits.Len(uint(n)))
	t.slots.Fill(old, math.MaxUint32)
}

// Code returns the code of s, and whether it is new.
func (t *Interner) Code(s string) (code uint32, added bool) {
	t.Reserve(len(t.Strings) + 1)
	hash := stringhash.Of(s)
	slot, at := t.slots.Probe(t.slots.Home(hash), hash)
	for ; slot != 0; slot, at = t.slots.Probe(at+1, hash) {
		if code = stringhash.Number(slot); t.Strings[code] == s {
			return code, false
		}
	}
	code, t.Strings = uint32(len(t.Strings)), append(t.Strings, s)
	t.slots[at] = stringhash.Slot(hash, code)
	return code, true
}

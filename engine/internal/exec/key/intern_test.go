package key

import (
	"math/rand/v2"
	"testing"
)

func TestRehashInParallelLosesNoString(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	from, all := make([]uint64, 3*cachedSlots+2), make([]uint64, 2*cachedSlots)
	for i := range all {
		hash := r.Uint32()
		if i < 50 { // these wrap around
			hash = ^uint32(i)
		}
		all[i] = uint64(hash)<<32 | uint64(i+1)
	}
	moveSlots(from, all)
	to := make([]uint64, 2*len(from)+77)
	if err := rehash(to, from, 16); err != nil {
		t.Fatal(err)
	}
	for _, slot := range all {
		copies := 0
		for at := home(to, slot>>32<<32); to[at] != 0; at = (at + 1) % len(to) {
			if to[at] == slot {
				copies++
			}
		}
		if copies != 1 {
			t.Fatalf("string %d is found %d times", uint32(slot), copies)
		}
	}
}

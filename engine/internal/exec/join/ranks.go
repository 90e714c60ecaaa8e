package join

import (
	"context"
	"math/bits"

	"github.com/eau2db/eau2/column"
)

// ranks numbers those slots of a dense layout that have rows, so that a table needs no room for the
// others. Each word stands for 32 slots: its lower half has a bit for each, and its upper half
// counts the bits of all words before it. The last word has no bits. This is the concise array
// table of Barber et al. (VLDB 2014).
type ranks []uint64

// newRanks returns the ranks of the slots in at, each below slots or noSlot, and puts them in the
// place of these slots.
func newRanks(ctx context.Context, at []uint32, slots, threads int) (ranks, error) {
	r := column.MakeHuge[uint64](slots/32 + 2)
	err := bySlots(ctx, at, len(r)-1, threads, func(rows []uint32, _ int, lo, hi uint32) {
		for _, s := range rows {
			if s/32-lo < hi-lo {
				r[s/32] |= 1 << (s % 32)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	before := 0
	for i, w := range r {
		r[i] |= uint64(before) << 32
		before += bits.OnesCount64(w)
	}
	return r, inSteps(ctx, len(at), func(lo, hi int) { ranks(r).replace(at[lo:hi], noSlot) })
}

// used returns the number of slots with rows.
func (r ranks) used() uint32 { return uint32(r[len(r)-1] >> 32) }

// replace replaces slots by their ranks, and those without rows by empty.
func (r ranks) replace(slots []uint32, empty uint32) {
	for i, s := range slots {
		w := r[min(int(s/32), len(r)-1)]
		rank := uint32(w>>32) + uint32(bits.OnesCount32(uint32(w)&(1<<(s%32)-1)))
		has := -(uint32(w) >> (s % 32) & 1) // a branch would often be mispredicted
		slots[i] = rank&has | empty&^has
	}
}

package join

import (
	"cmp"
	"context"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// ranks numbers those slots of a dense layout that have rows, so that a table needs no room for the
// others. Each word stands for 32 slots: its lower half has a bit for each, and its upper half
// counts the bits of all words before it. This is the concise array table of Barber et al.
// (VLDB 2014), cut into pages, of which the empty ones take no room.
type ranks struct {
	pages []uint32 // the first word of each; 0 for the empty ones, such as the last
	words []uint64
	count uint32
}

const pageSlots, pageWords = 1 << 13, 1 << 13 / 32

// newRanks returns the ranks of the slots in at, each below slots or noSlot, and puts them in the
// place of these slots. ascend is the result of ascends.
func newRanks(ctx context.Context, at []uint32, ascend bool, slots, threads int, memory *key.Account) (*ranks, error) {
	pages, size := make([]uint32, slots/pageSlots+2), uint32(pageWords)
	last := uint32(len(pages) - 1)
	for _, s := range at {
		pages[min(s/pageSlots, last)] = 1
	}
	pages[last] = 0
	for i, used := range pages {
		pages[i], size = used*size, size+used*pageWords
	}
	if err := memory.Use(8*int64(size) + 4*int64(len(pages))); err != nil {
		return nil, err
	}
	words := column.MakeHuge[uint64](int(size))
	if ascend {
		r := &ranks{pages, words, uint32(len(at))}
		return r, r.fillAscending(ctx, at)
	}
	err := bySlots(ctx, at, slots/32+1, threads, func(rows []uint32, _ int, lo, hi uint32) {
		for _, s := range rows {
			if s/32-lo < hi-lo {
				words[pages[s/pageSlots]+s/32%pageWords] |= 1 << (s % 32)
			}
		}
	})
	if err != nil {
		return nil, err
	}
	before := 0
	for i, w := range words {
		words[i] |= uint64(before) << 32
		before += bits.OnesCount64(w)
	}
	r := &ranks{pages, words, uint32(before)}
	return r, inSteps(ctx, len(at), func(lo, hi int) { r.replace(at[lo:hi], noSlot) })
}

// fillAscending sets the words in one pass, since the rank of each slot is its index. Words without
// a bit need no count.
func (r *ranks) fillAscending(ctx context.Context, at []uint32) error {
	return inSteps(ctx, len(at), func(lo, hi int) {
		pages, words, some := r.pages, r.words, at[lo:hi]
		last := some[0] / 32
		w := cmp.Or(words[pages[last/pageWords]+last%pageWords], uint64(lo)<<32)
		for i, s := range some {
			same := uint64((int64(s/32^last) - 1) >> 63) // a branch would often be mispredicted
			w, last = w&same|uint64(lo+i)<<32&^same|1<<(s%32), s/32
			words[pages[last/pageWords]+last%pageWords], some[i] = w, uint32(lo+i)
		}
	})
}

// used returns the number of slots with rows.
func (r *ranks) used() uint32 { return r.count }

// replace replaces slots by their ranks, and those without rows by empty.
func (r *ranks) replace(slots []uint32, empty uint32) {
	pages, words := r.pages, r.words
	for i, s := range slots {
		w := words[pages[min(int(s/pageSlots), len(pages)-1)]+s/32%pageWords]
		rank := uint32(w>>32) + uint32(bits.OnesCount32(uint32(w)&(1<<(s%32)-1)))
		has := -(uint32(w) >> (s % 32) & 1) // a branch would often be mispredicted
		slots[i] = rank&has | empty&^has
	}
}

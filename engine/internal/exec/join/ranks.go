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

// newRanks returns the ranks of the slots of ps, and puts them in the place of these slots.
func newRanks(ctx context.Context, ps *partitions, memory *key.Account) (*ranks, error) {
	r, size := &ranks{pages: make([]uint32, ps.slots/pageSlots+2)}, uint32(pageWords)
	if err := ps.each(ctx, r.markPages); err != nil {
		return nil, err
	}
	for i, used := range r.pages {
		r.pages[i], size = used*size, size+used*pageWords
	}
	if err := memory.Use(8*int64(size) + 4*int64(len(r.pages))); err != nil {
		return nil, err
	}
	r.words = column.MakeHuge[uint64](int(size))
	var err error
	if ps.ascends {
		err = ps.each(ctx, r.fillAscending)
	} else {
		err = r.fill(ctx, ps)
	}
	r.count = ps.parts[len(ps.parts)-1].hi
	ps.slots = int(r.count)
	return r, err
}

// markPages sets the pages in which p has rows to 1.
func (r *ranks) markPages(p *partition) {
	pages := r.pages
	for _, s := range p.slots {
		if s != noSlot && pages[s/pageSlots] == 0 { // other workers read the same cache lines
			pages[s/pageSlots] = 1
		}
	}
}

// wordsOf returns the words for the range of p.
func (r *ranks) wordsOf(p *partition) []uint64 {
	var from, to uint32
	for _, first := range r.pages[p.lo/pageSlots : (p.hi-1)/pageSlots+1] {
		if first != 0 {
			from, to = cmp.Or(from, first), first+pageWords
		}
	}
	return r.words[from:to]
}

// fill sets the words, and replaces the slots and the ranges of ps by ranks.
func (r *ranks) fill(ctx context.Context, ps *partitions) error {
	before := make([]uint32, len(ps.parts)+1) // the slots with rows before each partition
	err := inParallel(ctx, ps.threads, len(ps.parts), func(i int) {
		pages, words, n := r.pages, r.words, 0
		for _, s := range ps.parts[i].slots {
			if s != noSlot {
				words[pages[s/pageSlots]+s/32%pageWords] |= 1 << (s % 32)
			}
		}
		for _, w := range r.wordsOf(&ps.parts[i]) {
			n += bits.OnesCount64(w)
		}
		before[i+1] = uint32(n)
	})
	if err != nil {
		return err
	}
	for i := range ps.parts {
		before[i+1] += before[i]
	}
	return inParallel(ctx, ps.threads, len(ps.parts), func(i int) {
		p := &ps.parts[i]
		words, n := r.wordsOf(p), int(before[i])
		for k, w := range words {
			words[k] |= uint64(n) << 32
			n += bits.OnesCount64(w)
		}
		r.replace(p.slots, noSlot)
		p.lo, p.hi = before[i], before[i+1]
	})
}

// fillAscending is fill for a partition whose ranks are the numbers of its rows. It takes one pass,
// since words without a bit need no count.
func (r *ranks) fillAscending(p *partition) {
	pages, words, slots, first := r.pages, r.words, p.slots, p.first
	w, last := uint64(0), noSlot
	for i, s := range slots {
		same := uint64((int64(s/32^last) - 1) >> 63) // a branch would often be mispredicted
		w, last = w&same|uint64(first+i)<<32&^same|1<<(s%32), s/32
		words[pages[last/pageWords]+last%pageWords], slots[i] = w, uint32(first+i)
	}
	p.lo, p.hi = uint32(first), uint32(first+len(slots))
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

package join

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// table is the hash table of the build rows. The slot of a row is its key, if the possible keys are
// few, and otherwise the first bits of a hash of the key. The rows of a slot are contiguous, in
// their order.
type table struct {
	start []uint32 // each slot's first position in rows; an empty slot follows the last
	rows  []int32  // the row number at each position; nil if the two are always equal
}

// noSlot is the slot of rows that match nothing.
const noSlot = ^uint32(0)

// step is the number of rows or slots after which a long loop checks for cancellation.
const step = 1 << 18

// inSteps calls do for the ranges of n that follow each other. It stops when ctx ends.
func inSteps(ctx context.Context, n int, do func(lo, hi int)) error {
	for lo := 0; lo < n; lo += step {
		if err := ctx.Err(); err != nil {
			return err
		}
		do(lo, min(lo+step, n))
	}
	return nil
}

// newTable returns the table of the rows of ps, whose memory it takes over.
func newTable(ctx context.Context, ps *partitions) (table, error) {
	t := table{start: column.MakeHuge[uint32](ps.slots + 2), rows: ps.rows}
	if t.rows == nil && !ps.sorted {
		t.rows = make([]int32, len(ps.parts[0].slots))
	}
	err := ps.each(ctx, t.fill)
	n := t.start[ps.slots]
	t.start[ps.slots+1] = n
	if t.rows != nil {
		t.rows = t.rows[:n]
	}
	return t, err
}

// fill sets the rows of the slots of p, and their ends. It overwrites p.
func (t *table) fill(p *partition) {
	ends, slots, n := t.start[1:], p.slots, uint32(p.first)
	for _, s := range slots {
		if s != noSlot {
			ends[s]++
		}
	}
	own := ends[p.lo:p.hi]
	if t.rows == nil {
		for i, count := range own {
			n += count
			own[i] = n
		}
		return
	}
	for i, count := range own {
		own[i], n = n, n+count
	}
	from, rows := *p, t.rows
	from.rows = slices.Clone(p.rows) // p.rows aliases t.rows
	for i, s := range slots {
		if s != noSlot {
			rows[ends[s]] = from.row(i)
			ends[s]++
		}
	}
}

// sort returns words, which are given by row, by position.
func (t *table) sort(ctx context.Context, words [][]uint64, threads int) ([][]uint64, error) {
	if t.rows == nil {
		return words, nil
	}
	sorted := make([][]uint64, len(words))
	for w := range words {
		sorted[w] = uninit.Make[uint64](len(t.rows))
		err := inPieces(ctx, threads, len(t.rows), func(lo, hi int) {
			kernel.Gather(sorted[w][lo:hi], words[w], t.rows[lo:hi])
		})
		if err != nil {
			return nil, err
		}
	}
	return sorted, nil
}

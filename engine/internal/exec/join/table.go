package join

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/task"
)

// table is the hash table of the build rows. The slot of a row is its key, if the possible keys are
// few, and otherwise the first bits of a hash of the key. The rows of a slot are contiguous, in
// their order.
type table struct {
	start []uint32 // by slot: the first position in rows; an empty slot follows the last
	rows  []int32  // by position; nil if every row is at the position of its number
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

// bySlots gives each worker a range of slots, from lo to hi, and calls do with it for all parts of
// at. So the order of equal rows does not depend on the number of workers, and no two of them write
// to the same slot.
func bySlots(ctx context.Context, at []uint32, slots, workers int, do func(rows []uint32, first int, lo, hi uint32)) error {
	if len(at) <= 1<<16 {
		workers = 1
	}
	g, ctx := task.WithContext(ctx)
	for w := range workers {
		g.Go(func() error {
			return inSteps(ctx, len(at), func(first, last int) {
				do(at[first:last], first, uint32(slots*w/workers), uint32(slots*(w+1)/workers))
			})
		})
	}
	return g.Wait()
}

// newTable returns the table of rows with these slots, each below slots or noSlot.
func newTable(ctx context.Context, at []uint32, slots, threads int) (t table, err error) {
	t.start = column.MakeHuge[uint32](slots + 3)
	next := t.start[1:]
	err = bySlots(ctx, at, slots, threads, func(rows []uint32, _ int, lo, hi uint32) {
		for _, s := range rows {
			if s-lo < hi-lo {
				next[s+1]++
			}
		}
	})
	if err != nil {
		return t, err
	}
	n := uint32(0)
	for i := range next {
		next[i], n = n+next[i], n+next[i]
	}
	if slices.IsSorted(at) && (len(at) == 0 || at[len(at)-1] != noSlot) {
		t.start = next
		return t, nil
	}
	t.rows = column.MakeHuge[int32](int(n))
	return t, bySlots(ctx, at, slots, threads, func(rows []uint32, first int, lo, hi uint32) {
		var mine, places [256]uint32 // listed first, so that the cache misses overlap
		for from := 0; from < len(rows); from += len(mine) {
			n := 0
			for i, s := range rows[from:min(from+len(mine), len(rows))] {
				if s-lo < hi-lo {
					mine[uint8(n)], places[uint8(n)] = uint32(first+from+i), next[s]
					next[s]++
					n++
				}
			}
			for i, place := range places[:n] {
				t.rows[place] = int32(mine[i])
			}
		}
	})
}

// sort returns words, which are given by row, by position.
func (t *table) sort(ctx context.Context, words [][]uint64) ([][]uint64, error) {
	if t.rows == nil {
		return words, nil
	}
	sorted := make([][]uint64, len(words))
	for w := range words {
		sorted[w] = column.MakeHuge[uint64](len(t.rows))
		err := inSteps(ctx, len(t.rows), func(lo, hi int) { kernel.Gather(sorted[w][lo:hi], words[w], t.rows[lo:hi]) })
		if err != nil {
			return nil, err
		}
	}
	return sorted, nil
}

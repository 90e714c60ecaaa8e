package join

import (
	"context"
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/system/uninit"
)

// partition has the build rows whose slots are in a range, in their order. One worker fills that
// range of an index, which stays in its cache meanwhile.
type partition struct {
	lo, hi uint32   // the range
	first  int      // number of rows in the partitions before
	slots  []uint32 // each row's slot; may be noSlot only if this is the only partition
	rows   []int32  // row numbers; nil if they are consecutive from first
}

// row returns the number of row i.
func (p *partition) row(i int) int32 {
	if p.rows == nil {
		return int32(p.first + i)
	}
	return p.rows[i]
}

// partitions has all build rows.
type partitions struct {
	parts   []partition
	slots   int     // the end of the last range
	rows    []int32 // the row numbers of all parts, or nil
	sorted  bool    // each row has a slot, and no earlier one than the row before
	ascends bool    // nor the same
	threads int
}

// pieceRows is the number of rows that a worker takes at a time. No more are worth partitioning.
const pieceRows = 1 << 16

// inParallel is task.ForEach for work that cannot fail.
func inParallel(ctx context.Context, threads, n int, do func(i int)) error {
	return task.ForEach(ctx, threads, n, func(_ context.Context, _, i int) error {
		do(i)
		return nil
	})
}

// inPieces is inParallel for the ranges of pieceRows of n rows.
func inPieces(ctx context.Context, threads, n int, do func(lo, hi int)) error {
	return inParallel(ctx, threads, (n+pieceRows-1)/pieceRows, func(i int) {
		do(i*pieceRows, min(n, (i+1)*pieceRows))
	})
}

// each calls do for the partitions, in parallel.
func (ps *partitions) each(ctx context.Context, do func(p *partition)) error {
	return inParallel(ctx, ps.threads, len(ps.parts), func(i int) { do(&ps.parts[i]) })
}

// newPartitions returns the partitions of rows with the slots at, each below slots or noSlot. They
// may share the memory of at. With more than cachedSlots, they have whole pages of ranks.
func newPartitions(ctx context.Context, at []uint32, slots, threads int) (*partitions, error) {
	ps := &partitions{slots: slots, threads: threads}
	if err := ps.findOrder(ctx, at); err != nil {
		return nil, err
	}
	if len(at) <= pieceRows {
		ps.parts = []partition{{hi: uint32(slots), slots: at}}
		return ps, nil
	}
	width := bits.Len(uint(slots - 1))
	shift := uint(max(0, min(width-6, 16), width-8)) // up to 64 partitions, or 256 large ones
	for lo := 0; lo < slots; lo += 1 << shift {
		ps.parts = append(ps.parts, partition{lo: uint32(lo), hi: uint32(min(slots, lo+1<<shift))})
	}
	if !ps.sorted {
		return ps, ps.scatter(ctx, at, shift)
	}
	first := 0
	for i := range ps.parts {
		p := &ps.parts[i]
		end, _ := slices.BinarySearch(at, p.hi)
		p.first, p.slots = first, at[first:end]
		first = end
	}
	return ps, nil
}

// findOrder sets sorted and ascends.
func (ps *partitions) findOrder(ctx context.Context, at []uint32) error {
	if len(at) == 0 || at[len(at)-1] == noSlot {
		return nil
	}
	var falls, repeats atomic.Bool
	err := inPieces(ctx, ps.threads, len(at)-1, func(lo, hi int) {
		before, leastStep := at[lo], uint32(1)
		for _, s := range at[lo+1 : hi+1] {
			if s < before {
				falls.Store(true)
				return
			}
			before, leastStep = s, min(leastStep, s-before)
		}
		if leastStep == 0 {
			repeats.Store(true)
		}
	})
	ps.sorted = !falls.Load()
	ps.ascends = ps.sorted && !repeats.Load()
	return err
}

// scatter copies each row with a slot s to partition s>>shift.
func (ps *partitions) scatter(ctx context.Context, at []uint32, shift uint) error {
	places := make([][256]uint32, len(at)/pieceRows+1) // row counts, then offsets, by piece and partition
	err := inPieces(ctx, ps.threads, len(at), func(lo, hi int) {
		counts := &places[lo/pieceRows]
		for _, s := range at[lo:hi] {
			if s != noSlot {
				counts[uint8(s>>(shift&31))]++
			}
		}
	})
	if err != nil {
		return err
	}
	slots, rows, n := uninit.Make[uint32](len(at)), uninit.Make[int32](len(at)), uint32(0)
	for i := range ps.parts {
		p := &ps.parts[i]
		p.first = int(n)
		for piece := range places {
			places[piece][i], n = n, n+places[piece][i]
		}
		p.slots, p.rows = slots[p.first:n], rows[p.first:n]
	}
	ps.rows = rows[:n]
	return inPieces(ctx, ps.threads, len(at), func(lo, hi int) {
		next := &places[lo/pieceRows]
		for i, s := range at[lo:hi] {
			if s != noSlot {
				part := uint8(s >> (shift & 31))
				place := next[part]
				slots[place], rows[place], next[part] = s, int32(lo+i), place+1
			}
		}
	})
}

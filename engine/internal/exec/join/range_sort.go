package join

import (
	"cmp"
	"context"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/system/task"
)

// maxSortRows is the number of entries that a worker sorts without looking at its context.
const maxSortRows = 1 << 16

// sortSlots sorts the entries of each slot.
func sortSlots(ctx context.Context, entries []key.Entry, start []uint32, threads int) error {
	tmp := column.MakeHuge[key.Entry](len(entries))
	if len(entries) < maxSortRows {
		sortEach(entries, tmp, start)
		return nil
	}
	g, ctx := task.WithContext(ctx)
	g.SetLimit(threads)
	err := beginSorts(ctx, g, entries, tmp, start)
	return cmp.Or(g.Wait(), err)
}

// sortEach is sortSlots on one thread.
func sortEach(entries, tmp []key.Entry, start []uint32) {
	for i, end := range start[1:] {
		key.RadixSort(entries[start[i]:end], tmp[start[i]:end])
	}
}

// beginSorts gives runs of slots to g. It first cuts large slots into smaller ones.
func beginSorts(ctx context.Context, g *task.Group, entries, tmp []key.Entry, start []uint32) error {
	for len(start) > 1 && ctx.Err() == nil {
		fit, _ := slices.BinarySearch(start, start[0]+maxSortRows)
		run := start[:max(fit, 2)]
		start = start[len(run)-1:]
		if fit > 1 {
			g.Work(ctx, func(ctx context.Context) error {
				if err := ctx.Err(); err != nil {
					return err
				}
				sortEach(entries, tmp, run)
				return nil
			})
			continue
		}
		large, spare := entries[run[0]:run[1]], tmp[run[0]:run[1]]
		buckets, err := distribute(ctx, large, spare)
		if err != nil {
			return err
		}
		if err := beginSorts(ctx, g, large, spare, buckets); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// distribute is a pass of an MSD radix sort. It returns where the buckets begin, or nil if the
// entries are sorted already.
func distribute(ctx context.Context, entries, tmp []key.Entry) (start []uint32, err error) {
	const bucketBits = 6
	least, most, descents := entries[0].Word, entries[0].Word, uint32(0)
	pass := func(do func(part []key.Entry)) {
		err = inSteps(ctx, len(entries), func(lo, hi int) { do(entries[lo:hi]) })
	}
	pass(func(part []key.Entry) {
		for _, e := range part {
			descents |= above(most, e.Word)
			least, most = min(least, e.Word), max(most, e.Word)
		}
	})
	if descents == 0 {
		return nil, err
	}
	shift := max(bits.Len64(most-least)-bucketBits, 0)
	start = make([]uint32, 1<<bucketBits+1)
	pass(func(part []key.Entry) {
		for _, e := range part {
			start[(e.Word-least)>>shift+1]++
		}
	})
	for i := range start[1:] {
		start[i+1] += start[i]
	}
	next := slices.Clone(start)
	pass(func(part []key.Entry) {
		for _, e := range part {
			at := &next[(e.Word-least)>>shift]
			tmp[*at] = e
			*at++
		}
	})
	return start, inSteps(ctx, len(entries), func(lo, hi int) { copy(entries[lo:hi], tmp[lo:hi]) })
}

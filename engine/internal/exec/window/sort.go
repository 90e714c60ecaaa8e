package window

import (
	"cmp"
	"context"
	"math/bits"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/task"
)

// entry is a row with the codes of its keys.
type entry = radix.Entry

const (
	entryBytes = radix.EntryBytes
	digitBits  = 11  // the bits by which all entries are distributed first
	digitRows  = 128 // few entries get fewer bits, so that each digit has about this many
)

// sorted returns the rows by their partitions and their order. It first drops rows that nobody
// needs.
func (w *Window) sorted(ctx context.Context) ([]entry, error) {
	partition, err := w.partitionCode(ctx)
	if err == nil && w.hasFewFirstRows(1<<partition.bits()) {
		if err = w.dropRows(ctx, partition); err == nil {
			partition, err = w.partitionCode(ctx)
		}
	}
	if err != nil {
		return nil, err
	}
	order, err := w.codeOf(ctx, w.node.Order, 64, false)
	if err != nil {
		return nil, err
	}
	return w.sort(ctx, partition, order)
}

// partitionCode returns a code of at most 32 bits that tells the partitions apart.
func (w *Window) partitionCode(ctx context.Context) (code, error) {
	keys := plan.Ascending(w.node.Partition)
	if !w.hasFewFirstRows(fewPartitions) {
		return w.codeOf(ctx, keys, 32, true)
	}
	partition, err := w.codeOf(ctx, keys, 64, true)
	if err == nil && !w.hasFewFirstRows(1<<min(partition.bits(), 32)) {
		partition, err = w.numbered(ctx, partition)
	}
	if err != nil {
		return nil, err
	}
	return w.fit(ctx, nil, partition, 32)
}

// sort returns the rows sorted by two codes. Equal rows keep their order.
func (w *Window) sort(ctx context.Context, partition, order code) ([]entry, error) {
	if partition.bits()+order.bits() == 0 {
		if err := w.grow(entryBytes * w.rows()); err != nil {
			return nil, err
		}
		return radix.Numbered(nil, w.rows()), nil
	}
	// The first digit has the first bits of the partition, and then of the order if there is room.
	width := min(digitBits, bits.Len(uint(w.rows()/digitRows)))
	down, up := uint(max(partition.bits()-width, 0)), uint(min(max(width-partition.bits(), 0), order.bits()))
	rest, counted := uint(order.bits())-up, order
	if up == 0 {
		counted = nil
	}
	next := make([][]int, min(w.threads, len(w.batches)))
	for worker := range next {
		next[worker] = make([]int, 1<<width)
	}
	err := w.eachCoded(ctx, partition, counted, func(worker, _ int, partitions, orders []uint64) {
		counts := next[worker]
		for i, p := range partitions {
			counts[p>>(down&63)<<(up&63)|orders[i]>>rest]++
		}
	})
	n := 0
	for digit := range 1 << width {
		for worker := range next {
			next[worker][digit], n = n, n+next[worker][digit]
		}
	}
	if err = cmp.Or(err, w.grow(entryBytes*n)); err != nil {
		return nil, err
	}
	all := column.MakeHuge[entry](n)
	err = w.eachCoded(ctx, partition, order, func(worker, first int, partitions, orders []uint64) {
		places := next[worker]
		for i, p := range partitions {
			at := &places[p>>(down&63)<<(up&63)|orders[i]>>rest]
			all[*at] = entry{Order: orders[i], Partition: uint32(p), Row: int32(first + i)}
			*at++
		}
	})
	var parts [][]entry
	for lo, digit := 0, 0; lo < n && down+rest > 0; digit++ {
		if hi := next[len(next)-1][digit]; hi > lo {
			parts, lo = append(parts, all[lo:hi]), hi
		}
	}
	if err != nil {
		return nil, err
	}
	return all, w.sortParts(ctx, parts)
}

// sortParts sorts each part. Large ones are only distributed by a digit, and all workers share the
// rest.
func (w *Window) sortParts(ctx context.Context, parts [][]entry) (err error) {
	sorters := make([]radix.Sorter, w.threads)
	for len(parts) > 0 && err == nil {
		err = task.ForEach(ctx, w.threads, len(parts), func(_ context.Context, worker, i int) error {
			s := &sorters[worker]
			if err := w.grow(max(entryBytes*len(parts[i])-s.Bytes(), 0)); err != nil {
				return err
			}
			s.Step(parts[i])
			return nil
		})
		parts = nil
		for i := range sorters {
			parts, sorters[i].Later = append(parts, sorters[i].Later...), nil
		}
	}
	for _, s := range sorters {
		w.shrink(s.Bytes())
	}
	return err
}

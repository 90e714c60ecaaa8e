package window

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// entry is a row with the codes of its keys.
type entry = radix.Entry

const entryBytes = radix.EntryBytes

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
	if err := w.grow(entryBytes * w.rows()); err != nil {
		return nil, err
	}
	s := radix.Source{Batches: len(w.batches), Rows: w.rows(), PartitionBits: partition.bits(), OrderBits: order.bits()}
	s.Each = func(ctx context.Context, lo, hi int, leading bool, f func(int32, []uint64, []uint64)) error {
		c, order := newCoder(), order
		defer c.release()
		if leading {
			order = order.prefix(radix.LeadingBits - partition.bits())
		}
		for i := lo; i < hi && ctx.Err() == nil; i++ {
			n := w.batches[i].Len()
			f(int32(w.first[i]), c.fill(partition, i, c.partition[:n]), c.fill(order, i, c.order[:n]))
		}
		return ctx.Err()
	}
	return w.parallel().Sort(ctx, s)
}

func (w *Window) parallel() *radix.Parallel {
	return &radix.Parallel{Threads: w.threads, Memory: w.memory, What: what}
}

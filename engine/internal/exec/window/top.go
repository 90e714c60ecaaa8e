package window

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// maxTop is the largest plan.Window.Top for which limits are worthwhile.
const maxTop = 128

// limits returns for each partition the order of its row number Top, or nil if all rows are sorted.
func (w *Window) limits(ctx context.Context, partition, order code) ([]uint64, error) {
	k, partitions := int(w.node.Top), 1<<partition.bits()
	if k <= 0 || k > maxTop || k*partitions*w.threads > w.rows() {
		return nil, nil
	}
	if err := w.grow(8 * k * partitions * w.threads); err != nil {
		return nil, err
	}
	// Each worker has the k least orders of each partition, inverted, so that 0 is no row.
	best := make([][]uint64, w.threads)
	for i := range best {
		best[i] = column.MakeHuge[uint64](k * partitions)
	}
	err := w.eachCoded(ctx, partition, order, func(worker, _ int, partitions, orders []uint64) {
		mine := best[worker]
		for i, p := range partitions {
			kernel.InsertTop(mine[int(p)*k:][:k], ^orders[i])
		}
	})
	limits := make([]uint64, partitions)
	for p := range limits {
		all := best[0][p*k:][:k]
		for _, other := range best[1:] {
			for _, x := range other[p*k:][:k] {
				kernel.InsertTop(all, x)
			}
		}
		limits[p] = ^all[k-1]
	}
	return limits, err
}

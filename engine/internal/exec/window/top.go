package window

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
)

// maxTop is the largest plan.Window.Top for which dropRows is worthwhile.
const maxTop = 128

// hasFewFirstRows reports whether so few rows are needed that dropRows pays.
func (w *Window) hasFewFirstRows(partitions int) bool {
	k := int(min(w.node.Top, maxTop+1))
	return 0 < k && k <= maxTop && 2*k*partitions <= w.rows()
}

// dropRows removes most of the rows that are not among the first Top of their partitions, without
// sorting any. It compares only the leading bits of their order. All codes are invalid afterwards.
func (w *Window) dropRows(ctx context.Context, partition code) error {
	order, err := w.leadingOrder(ctx)
	if err != nil {
		return err
	}
	limits, err := w.limits(ctx, partition, order)
	if err != nil {
		return err
	}
	err = w.eachBatch(ctx, w.threads, func(c *coder, _, batch int) {
		b, n := w.batches[batch], 0
		orders := c.fill(order, batch, c.order[:b.Len()])
		for i, p := range c.fill(partition, batch, c.partition[:b.Len()]) {
			c.rows[n] = int32(i)
			if orders[i] <= limits[p] {
				n++
			}
		}
		switch {
		case n == 0:
			w.batches[batch] = nil
		case n < b.Len():
			w.batches[batch] = &vector.Batch{}
			w.batches[batch].Sub(b, c.rows[:n])
		}
	})
	w.setBatches(slices.DeleteFunc(w.batches, func(b *vector.Batch) bool { return b == nil }))
	return err
}

// limits returns for each partition the order of its row number Top.
func (w *Window) limits(ctx context.Context, partition, order code) ([]uint64, error) {
	k, partitions := int(w.node.Top), 1<<partition.bits()
	// Each worker has the k least orders of each partition, inverted, so that 0 is no row. Together
	// they have no more of them than there are rows.
	best := make([][]uint64, min(w.threads, w.rows()/(k*partitions)))
	if err := w.grow(8 * k * partitions * len(best)); err != nil {
		return nil, err
	}
	defer w.shrink(8 * k * partitions * len(best))
	for i := range best {
		best[i] = column.MakeHuge[uint64](k * partitions)
	}
	err := w.eachBatch(ctx, len(best), func(c *coder, worker, batch int) {
		mine, n := best[worker], w.batches[batch].Len()
		orders := c.fill(order, batch, c.order[:n])
		for i, p := range c.fill(partition, batch, c.partition[:n]) {
			kernel.InsertTop(mine[int(p)*k:][:k], ^orders[i])
		}
	})
	limits := make([]uint64, partitions)
	parts := (partitions + runRows - 1) / runRows
	return limits, cmp.Or(err, task.ForEach(ctx, w.threads, parts, func(_ context.Context, _, part int) error {
		for p := part * runRows; p < min((part+1)*runRows, partitions); p++ {
			all := best[0][p*k:][:k]
			for _, other := range best[1:] {
				for _, x := range other[p*k:][:k] {
					kernel.InsertTop(all, x)
				}
			}
			limits[p] = ^all[k-1]
		}
		return nil
	}))
}

// leadingOrder returns a code that never descends in the order of the window. Rows with the same
// code need not be peers.
func (w *Window) leadingOrder(ctx context.Context) (order code, err error) {
	for _, k := range w.node.Order {
		if c, ok := k.Expr.(*plan.Column); ok && c.T == column.String && !w.oneDict(c.Index) {
			return append(order, w.prefixField(c.Index, k.Desc).leading(64-order.bits())), nil
		}
		fields, err := w.fieldsOf(ctx, k, false)
		if err != nil {
			return nil, err
		}
		for _, f := range fields {
			if order.bits()+f.bits >= 64 {
				return append(order, f.leading(64-order.bits())), nil
			}
			order = append(order, f)
		}
	}
	return order, nil
}

// leading returns the first bits of f.
func (f field) leading(bits int) field {
	dropped := uint(f.bits-bits) & 63
	return field{bits: bits, flip: f.flip >> dropped, words: func(c *coder, batch int, dst []uint64) {
		f.words(c, batch, dst)
		for i, word := range dst {
			dst[i] = (word - f.least) >> dropped
		}
	}}
}

// prefixField returns eight bytes of the strings of a column: those after the prefix that a sample
// of them shares. Strings without that prefix get the least or the greatest word.
func (w *Window) prefixField(col int, desc bool) field {
	prefix := w.sampledPrefix(col)
	f := field{bits: 64, words: func(c *coder, batch int, dst []uint64) {
		v := c.column(w.batches[batch], col)
		for i, s := range v.Strings() {
			rest, has := strings.CutPrefix(s, prefix)
			switch {
			case v.IsNull(i) || !has && s < prefix:
				dst[i] = 0
			case has:
				dst[i] = key.PrefixWord(rest)
			default:
				dst[i] = ^uint64(0)
			}
		}
	}}
	if desc {
		f.flip = ^uint64(0)
	}
	return f
}

// sampledPrefix returns what the strings of a column begin with in the first and the last batch.
func (w *Window) sampledPrefix(col int) (prefix string) {
	c, first := newCoder(), true
	defer c.release()
	for _, b := range []*vector.Batch{w.batches[0], w.batches[len(w.batches)-1]} {
		v := c.column(b, col)
		for i, s := range v.Strings() {
			if v.IsNull(i) {
				continue
			}
			if first {
				prefix, first = strings.Clone(s), false
			}
			prefix = radix.SharedPrefix(prefix, s)
		}
	}
	return prefix
}

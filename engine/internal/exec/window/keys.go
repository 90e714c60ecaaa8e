package window

import (
	"context"
	"math"
	"math/bits"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
)

// field is a part of a key: a number for each row, with the order of the rows.
type field struct {
	words func(c *coder, batch int, dst []uint64)
	least uint64 // is subtracted from the words
	bits  int    // the bit width of the greatest word minus least
	flip  uint64 // all bits for DESC
}

// code is several fields in one word, the first in the highest bits.
type code []field

func (k code) bits() (n int) {
	for _, f := range k {
		n += f.bits
	}
	return n
}

// coder is the memory of a worker that computes codes.
type coder struct {
	vec                     vector.Vec
	field, partition, order [vector.Size]uint64
	rows                    [vector.Size]int32
}

var coders = sync.Pool{New: func() any { return &coder{} }}

func newCoder() *coder { return coders.Get().(*coder) }

func (c *coder) release() {
	c.vec = vector.Vec{}
	coders.Put(c)
}

// fill sets dst to the codes of the rows of a batch.
func (c *coder) fill(k code, batch int, dst []uint64) []uint64 {
	clear(dst)
	for _, f := range k {
		words := c.field[:len(dst)]
		f.words(c, batch, words)
		least, shift, flip := f.least, uint(f.bits)&63, f.flip
		for i, x := range words {
			dst[i] = dst[i]<<shift | ((x - least) ^ flip)
		}
	}
	return dst
}

// column returns a column of b, without loading it into b.
func (c *coder) column(b *vector.Batch, i int) *vector.Vec {
	if a, lo, sel, ok := b.Array(i); ok {
		vector.Load(&c.vec, a, lo, b.Len(), sel)
		return &c.vec
	}
	return b.Col(i)
}

// eachBatch calls f for all batches. Each worker has a range of them, in the order of the workers.
func (w *Window) eachBatch(ctx context.Context, workers int, f func(c *coder, worker, batch int)) error {
	n := min(workers, len(w.batches))
	return task.ForEach(ctx, w.threads, n, func(ctx context.Context, _, worker int) error {
		c := newCoder()
		defer c.release()
		for i := len(w.batches) * worker / n; i < len(w.batches)*(worker+1)/n && ctx.Err() == nil; i++ {
			f(c, worker, i)
		}
		return ctx.Err()
	})
}

// eachCoded is eachBatch with the codes of the rows, and the number of the first.
func (w *Window) eachCoded(ctx context.Context, partition, order code, f func(worker, first int, partitions, orders []uint64)) error {
	return w.eachBatch(ctx, w.threads, func(c *coder, worker, i int) {
		n := w.batches[i].Len()
		f(worker, w.first[i], c.fill(partition, i, c.partition[:n]), c.fill(order, i, c.order[:n]))
	})
}

// codeOf returns a code of at most width bits with the order of keys. With anyOrder, it only
// tells different keys apart.
func (w *Window) codeOf(ctx context.Context, keys []plan.SortKey, width int, anyOrder bool) (code, error) {
	var high, low code // high has up to 32 bits, and low up to 64
	for _, k := range keys {
		fields, err := w.fieldsOf(ctx, k, anyOrder)
		for _, f := range fields {
			if low.bits()+f.bits > 64 && err == nil {
				high, err = w.fit(ctx, high, low, 32)
				low = nil
			}
			low = append(low, f)
		}
		if err != nil {
			return nil, err
		}
	}
	return w.fit(ctx, high, low, width)
}

// fit returns two codes as one of at most width bits. If they are too wide, that is their rank.
func (w *Window) fit(ctx context.Context, high, low code, width int) (code, error) {
	if high.bits()+low.bits() <= width {
		return slices.Concat(high, low), nil
	}
	sorted, err := w.sort(ctx, high, low)
	if err != nil {
		return nil, err
	}
	defer w.shrink((entryBytes - 4) * len(sorted))
	return code{w.ranked(denseRanks(sorted))}, nil
}

// denseRanks returns the rank of each row without gaps, from 0, and the greatest.
func denseRanks(sorted []entry) ([]uint32, uint32) {
	ranks, rank := column.MakeHuge[uint32](len(sorted)), uint32(0)
	for i := 1; i < len(sorted); i++ {
		if sorted[i-1].Before(sorted[i]) {
			rank++
		}
		ranks[sorted[i].Row] = rank
	}
	return ranks, rank
}

// ranked returns the field with a number for each row, of which most is the greatest.
func (w *Window) ranked(ranks []uint32, most uint32) field {
	return field{bits: bits.Len32(most), words: func(_ *coder, batch int, dst []uint64) {
		kernel.Shift64(dst, ranks[w.first[batch]:][:len(dst)], 0, 0)
	}}
}

// fieldsOf returns the fields of a key: none if all rows have the same.
func (w *Window) fieldsOf(ctx context.Context, k plan.SortKey, anyOrder bool) (fields []field, err error) {
	c, ok := k.Expr.(*plan.Column)
	switch {
	case !ok:
	case c.T == column.String && !w.oneDict(c.Index):
		fields, err = w.stringFields(ctx, c.Index, anyOrder)
	default:
		fields, err = w.valueFields(ctx, c.Index)
	}
	for i := 0; i < len(fields) && k.Desc; i++ {
		fields[i].flip = 1<<fields[i].bits - 1
	}
	return slices.DeleteFunc(fields, func(f field) bool { return f.bits == 0 }), err
}

// oneDict reports whether all values of a column are codes of one dictionary that is worth sorting.
func (w *Window) oneDict(col int) bool {
	d := w.batches[0].Dict(col)
	return d != nil && d.Len() > 0 && d.Len()/8 <= w.rows() && !slices.ContainsFunc(w.batches, func(b *vector.Batch) bool { return b.Dict(col) != d })
}

// valueFields is fieldsOf for numbers and codes. NULL has the word before the least value.
func (w *Window) valueFields(ctx context.Context, col int) ([]field, error) {
	var mu sync.Mutex
	least, most, nulls := uint64(math.MaxUint64), uint64(0), false
	err := w.eachBatch(ctx, w.threads, func(c *coder, _, batch int) {
		v := c.column(w.batches[batch], col)
		lo, hi, null := uint64(math.MaxUint64), uint64(0), v.Null
		for i, x := range key.OrderedWords(c.field[:v.Len()], v, v.Dict) {
			if null == nil || !null[i] {
				lo, hi = min(lo, x), max(hi, x)
			}
		}
		mu.Lock()
		defer mu.Unlock()
		least, most, nulls = min(least, lo), max(most, hi), nulls || null != nil
	})
	if err != nil || least > most {
		return nil, err
	}
	var fields []field
	if nulls && most-least < math.MaxUint64 {
		least--
	} else if nulls {
		fields = append(fields, field{bits: 1, words: func(c *coder, batch int, dst []uint64) {
			v := c.column(w.batches[batch], col)
			for i := range dst {
				dst[i] = 1
				if v.IsNull(i) {
					dst[i] = 0
				}
			}
		}})
	}
	return append(fields, field{least: least, bits: bits.Len64(most - least), words: func(c *coder, batch int, dst []uint64) {
		v := c.column(w.batches[batch], col)
		key.OrderedWords(dst, v, v.Dict)
		for i, null := range v.Null {
			if null {
				dst[i] = least
			}
		}
	}}), nil
}

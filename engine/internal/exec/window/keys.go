package window

import (
	"cmp"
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
	"github.com/eau2db/eau2/internal/system/uninit"
)

// field is a part of a key: a number for each row, with the order of the rows.
type field struct {
	words func(c *coder, batch int, dst []uint64) // nil if all numbers are 0
	least uint64                                  // is subtracted from the words
	bits  int                                     // the bit width of the greatest word minus least
	flip  uint64                                  // all bits for DESC
}

// code is several fields in one word, the first in the highest bits.
type code []field

func (k code) bits() (n int) {
	for _, f := range k {
		n += f.bits
	}
	return n
}

// prefix returns a code as wide as k, in which only the fields that have its first bits are not 0.
func (k code) prefix(bits int) code {
	k = slices.Clone(k)
	for i := range k {
		if bits <= 0 {
			k[i].words = nil
		}
		bits -= k[i].bits
	}
	return k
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
	after := k.bits()
	for _, f := range k {
		after -= f.bits
		if f.words == nil {
			break
		}
		words := c.field[:len(dst)]
		f.words(c, batch, words)
		least, shift, flip := f.least, uint(after)&63, f.flip
		for i, x := range words {
			dst[i] |= ((x - least) ^ flip) << shift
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
	ranks, most, err := w.denseRanks(ctx, sorted)
	return code{w.ranked(ranks, most)}, err
}

// denseRanks returns the rank of each row without gaps, from 0, and the greatest.
func (w *Window) denseRanks(ctx context.Context, sorted []entry) (ranks []uint32, most uint32, err error) {
	if ranks, err = uninit.MakeTouched[uint32](ctx, w.threads, len(sorted)); err != nil {
		return nil, 0, err
	}
	before := make([]uint32, (len(sorted)+rangeRows-1)/rangeRows) // the rank before each range
	err = task.ForRanges(ctx, w.threads, len(sorted), rangeRows, func(_, lo, hi int) {
		before[lo/rangeRows] = uint32(countSteps(sorted[max(lo-1, 0):hi]))
	})
	for i, steps := range before {
		before[i], most = most, most+steps
	}
	return ranks, most, cmp.Or(err, task.ForRanges(ctx, w.threads, len(sorted), rangeRows, func(_, lo, hi int) {
		rank, last := before[lo/rangeRows], sorted[max(lo-1, 0)]
		for _, e := range sorted[lo:hi] {
			rank += uint32(step(last, e))
			ranks[e.Row], last = rank, e
		}
	}))
}

// rangeRows is the number of rows that a worker takes at a time in a simple loop.
const rangeRows = 1 << 15

// countSteps returns the number of sorted rows that are no peers of the row before.
func countSteps(sorted []entry) (n int) {
	for i := 1; i < len(sorted); i++ {
		n += step(sorted[i-1], sorted[i])
	}
	return n
}

// step returns 1 if the codes of two rows differ, and else 0.
func step(a, b entry) int { return int(min(a.Order^b.Order|uint64(a.Partition^b.Partition), 1)) }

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
		lo, hi := key.WordRange(v, c.field[:])
		mu.Lock()
		defer mu.Unlock()
		least, most, nulls = min(least, lo), max(most, hi), nulls || v.Null != nil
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

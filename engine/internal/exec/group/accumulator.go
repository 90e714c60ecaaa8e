package group

import (
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// accumulator is one part of the state of a group. It has some words of the record, at an offset
// that is set only once. Its operands alone decide which values it reads and which rows it skips,
// so that several aggregates can share it.
type accumulator interface {
	words() int
	place(at int)
	start() int // the offset
	// update adds the rows of the worker's batch to records. The state of the record for row i
	// starts at state[off[i]].
	update(w *Worker, state []uint64, off []uint32) error
	// merge adds the accumulator in src, the state of a record, to the one in dst, the state of
	// another record of the same group.
	merge(a *Aggregation, dst, src []uint64)
}

// wholeAccumulator is an accumulator with a faster way to add all rows of a batch to one record.
type wholeAccumulator interface {
	updateOne(w *Worker, rec []uint64)
}

// slot is the offset of an accumulator's words in the state.
type slot struct{ at int }

func (s *slot) place(at int) { s.at = at }

func (s *slot) start() int { return s.at }

// prefetch loads the words p[o], in a loop so short that many cache misses overlap.
func prefetch(p []uint64, off []uint32) {
	for _, o := range off {
		atomic.LoadUint64(&p[o])
	}
}

// countRows counts all rows.
type countRows struct{ slot }

func (*countRows) words() int { return 1 }

func (f *countRows) update(_ *Worker, state []uint64, off []uint32) error {
	p := state[f.at:]
	for _, o := range off {
		p[o]++
	}
	return nil
}

func (f *countRows) updateOne(w *Worker, rec []uint64) { rec[f.at] += uint64(w.rows) }

func (f *countRows) merge(_ *Aggregation, dst, src []uint64) { dst[f.at] += src[f.at] }

// countValues counts the rows in which no operand is NULL.
type countValues struct {
	slot
	args []int
}

func (*countValues) words() int { return 1 }

func (f *countValues) update(w *Worker, state []uint64, off []uint32) error {
	null := vector.BoolBytes(w.nulls(f.args))
	if null == nil {
		return (&countRows{f.slot}).update(w, state, off)
	}
	p, null := state[f.at:], null[:len(off)]
	for i, o := range off {
		p[o] += uint64(null[i] ^ 1)
	}
	return nil
}

func (f *countValues) updateOne(w *Worker, rec []uint64) {
	rec[f.at] += uint64(int64(w.rows) - kernel.Sum(vector.BoolBytes(w.nulls(f.args))))
}

func (f *countValues) merge(_ *Aggregation, dst, src []uint64) { dst[f.at] += src[f.at] }

package exec

import (
	"math"

	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// streamsSideEffects reports whether the filters and projections at the top of n have side effects.
func streamsSideEffects(n plan.Node) bool {
	switch n.(type) {
	case *plan.Filter, *plan.Project:
		return plan.OwnSideEffects(n) || streamsSideEffects(n.Inputs()[0])
	}
	return false
}

// exactLimit runs a limit whose input has side effects, and evaluates these for no row after the
// last one that it needs. One worker takes the rows in their order, in batches of at most as many
// rows as are still missing.
func (q *query) exactLimit(n *plan.Limit, s sink) error {
	d := &demand{skipped: n.Offset, missing: n.Offset + min(n.Limit, math.MaxInt64-n.Offset)}
	in := n.Input
	s = q.observe(in, n, stepSink{s, d.count})
	for ; streamsSideEffects(in); in = in.Inputs()[0] {
		switch in := in.(type) {
		case *plan.Filter:
			s = &filterSink{cond: eval.Prepare(in.Cond), memory: q.opt.Memory, down: s}
		case *plan.Project:
			s = newProject(in.Exprs, q.opt.Memory, s)
		}
		s = q.observe(in.Inputs()[0], in, s)
	}
	return q.feed(in, newOrdered(q, -1, 0, stepSink{s, d.slice}))
}

// demand has the numbers of rows that a limit still needs.
type demand struct {
	skipped int64 // for the offset
	missing int64 // in all
	part    vector.Batch
}

// slice passes on the rows of b until none are missing.
func (d *demand) slice(b *vector.Batch, down sinkWorker) error {
	for lo := 0; lo < b.Len() && d.missing > 0; {
		hi := lo + int(min(int64(b.Len()-lo), d.missing))
		d.part.Sub(b, vector.Range(lo, hi))
		if err := down.push(&d.part); err != nil {
			return err
		}
		lo = hi
	}
	if d.missing == 0 {
		return errEnough
	}
	return nil
}

// count notes the rows that reach the limit, and passes on those after the offset.
func (d *demand) count(b *vector.Batch, down sinkWorker) error {
	rows := int64(b.Len())
	skipped := min(d.skipped, rows)
	d.skipped -= skipped
	d.missing -= rows
	if skipped == rows {
		return nil
	}
	b.Select(vector.Range(int(skipped), int(rows)))
	return down.push(b)
}

// stepSink lets a function decide what a sink gets of each batch.
type stepSink struct {
	sink
	step func(b *vector.Batch, down sinkWorker) error
}

func (s stepSink) worker(w int) (sinkWorker, error) {
	down, err := s.sink.worker(w)
	return stepWorker{down, s.step}, err
}

type stepWorker struct {
	sinkWorker // downstream
	step       func(*vector.Batch, sinkWorker) error
}

func (w stepWorker) push(b *vector.Batch) error { return w.step(b, w.sinkWorker) }

package exec

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// union runs the inputs one after the other. observed says that their rows count for n.
func (q *query) union(n *plan.Union, s sink, observed bool) error {
	all := q.newConcatenation(s)
	defer all.done()
	var to plan.Node
	if observed {
		to = n
	}
	for i := 0; i < len(n.Ins) && !all.stopped; i++ {
		if err := all.add(n.Ins[i], to); err != nil {
			return err
		}
	}
	return q.finish(s)
}

// concatenation runs several plans into one sink. The morsels of each are numbered after those of
// the plans before.
type concatenation struct {
	q          *query
	sink       *seqSink
	stopped    bool   // the sink needs no more rows
	next, done func() // see sumLosses
}

// newConcatenation returns one for s. The caller must finish s, and call done.
func (q *query) newConcatenation(s sink) *concatenation {
	c := &concatenation{q: q, sink: &seqSink{down: s, workers: make([]sinkWorker, q.threads)}}
	c.next, c.done = q.sumLosses()
	return c
}

// add runs a plan. Its rows count as input of the operator to, unless that is nil, as for
// the partitions of a spill. What the plan keeps in memory is released before the next one runs.
func (c *concatenation) add(in, to plan.Node) error {
	if c.q.awaitReader != nil {
		if err := c.q.awaitReader(); err != nil {
			return err
		}
	}
	c.next()
	c.sink.borrows = to == nil || optimize.HoldsRows(in)
	counted := &countSink{sink: c.sink}
	if to != nil {
		counted.sink = c.q.observe(in, to, c.sink)
	}
	if err := c.q.feedInput(in, counted); err != nil {
		return err
	}
	c.stopped = counted.stopped.Load()
	c.sink.base += counted.morsels.Load()
	return nil
}

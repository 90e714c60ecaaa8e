package exec

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// plannedUnion runs a union of the plan. The joins that replace a join on an OR have the same sides,
// so the losses of such inputs are not added up.
func (q *query) plannedUnion(n *plan.Union, s sink) error {
	if i := slices.IndexFunc(n.Ins, joinsWarningSide); i >= 0 && slices.ContainsFunc(n.Ins[i+1:], joinsWarningSide) {
		return q.overlapping(n, s).run(n, n)
	}
	return q.union(n, s)
}

func joinsWarningSide(n plan.Node) bool {
	if _, isJoin := n.(*plan.Join); isJoin {
		return slices.ContainsFunc(n.Inputs(), plan.Warns)
	}
	return slices.ContainsFunc(n.Inputs(), joinsWarningSide)
}

// union runs inputs that have different rows.
func (q *query) union(n *plan.Union, s sink) error {
	all := q.newConcatenation(n, s)
	defer all.done()
	return all.run(n, n)
}

// concatenation runs several plans into one sink. The morsels of each are numbered after those of
// the plans before.
type concatenation struct {
	q          *query
	node       plan.Node // the operator whose rows the plans make
	sink       *seqSink
	stopped    bool   // the sink needs no more rows
	next, done func() // see sumLosses
}

// newConcatenation returns one that runs the rows of n into s. The caller must finish s, and call
// done.
func (q *query) newConcatenation(n plan.Node, s sink) *concatenation {
	c := q.overlapping(n, s)
	c.next, c.done = q.sumLosses()
	return c
}

// overlapping is newConcatenation for plans that may read the same rows. It needs no call of done.
func (q *query) overlapping(n plan.Node, s sink) *concatenation {
	down := &seqSink{down: s, workers: make([]sinkWorker, q.threads)}
	return &concatenation{q: q, node: n, sink: down, next: func() {}}
}

// run adds the inputs of n one after the other, and finishes the sink.
func (c *concatenation) run(n *plan.Union, to plan.Node) error {
	for i := 0; i < len(n.Ins) && !c.stopped; i++ {
		if err := c.add(n.Ins[i], to); err != nil {
			return err
		}
	}
	return c.q.finish(c.sink.down)
}

// add runs a plan. Its rows count as input of the operator to, unless that is nil, as for
// the partitions of a spill. What the plan keeps in memory is released before the next one runs.
func (c *concatenation) add(in, to plan.Node) error {
	if c.q.awaitReader != nil {
		if err := c.q.awaitReader(c.node); err != nil {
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

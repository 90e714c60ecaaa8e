package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// groupBy is the breaker of a plan.Aggregate.
type groupBy struct {
	*group.Aggregation
	memory *Memory // the budget, also for the values that expressions cache for dictionaries
	text   int64   // see Memory.BatchBytes
	top    *sorter // takes all rows of the result; may be nil
	column int     // the first key of top
}

// newAggregate returns the breaker of n, whose result goes to s.
func newAggregate(n *plan.Aggregate, threads int, mem *Memory, s sink) (groupBy, error) {
	mem = mem.child()
	a, err := group.NewLocal(n, threads, mem)
	top, column := sorterOf(s)
	return groupBy{a, mem, mem.BatchBytes(threads), top, column}, err
}

// sorterOf returns the sorter that gets the rows of s with no more than their columns rearranged,
// and the column of these rows that is its first key. It returns nil if that is a STRING.
func sorterOf(s sink) (*sorter, int) {
	switch s := s.(type) {
	case *top:
		return sorterOf(s.sorter)
	case *sorter:
		keys := leadingKeys(s.node.Keys)
		if c, ok := keys[len(keys)-1].Expr.(*plan.Column); ok && c.T != column.String {
			return s, c.Index
		}
	case *projectSink:
		top, i := sorterOf(s.down)
		if top == nil || slices.ContainsFunc(s.exprs, func(e plan.Expr) bool { return len(plan.Children(e)) > 0 }) {
			break
		}
		if c, ok := s.exprs[i].(*plan.Column); ok {
			return top, c.Index
		}
	}
	return nil, 0
}

func (a groupBy) worker(w int) (sinkWorker, error) { return aggregateWorker{a.Worker(w), a.text}, nil }

func (a groupBy) finish(ctx context.Context) error { return a.Finish(ctx) }
func (a groupBy) morsels() int                     { return a.Morsels() }

// release may be called twice.
func (a groupBy) release() {
	a.Release()
	a.memory.close()
}

func (a groupBy) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	cutoff := group.Cutoff{Column: a.column}
	if a.top != nil {
		if t := a.top.cutoff.Load(); t != nil {
			keys := leadingKeys(a.top.node.Keys)
			keys = keysOver(&plan.Column{T: keys[len(keys)-1].Expr.Type()}, keys)
			cutoff.Passes = eval.New(sortsBefore(keys, t.keys, len(t.keys) > len(keys) || uint64(m) <= t.seq))
		}
	}
	return a.ReadTop(ctx, w, m, cutoff, push)
}

type aggregateWorker struct {
	*group.Worker
	text int64
}

func (w aggregateWorker) push(b *vector.Batch) error { return b.InParts(w.text, w.Push) }
func (w aggregateWorker) morselDone(uint64) error    { return nil }

// partial is the breaker of a plan.Partial.
type partial struct {
	*group.Partial
	q *query
}

func (p partial) worker(w int) (sinkWorker, error) { return partialWorker{p.Worker(w), p.q}, nil }
func (p partial) finish(ctx context.Context) error { return p.Finish(ctx) }
func (p partial) morsels() int                     { return p.Morsels() }
func (p partial) release()                         { p.Release() }

func (p partial) read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	return p.Read(ctx, w, m, push)
}

type partialWorker struct {
	w *group.Worker
	q *query
}

func (w partialWorker) push(b *vector.Batch) error {
	return w.q.withGlobalSeq(b).InParts(w.q.text, w.w.Push)
}

func (w partialWorker) morselDone(uint64) error { return nil }

func (q *query) partial(n *plan.Partial, s sink) error {
	p, err := group.NewPartial(n.Aggregate, q.threads, q.memory(n))
	if err != nil {
		return err
	}
	b := partial{p, q}
	defer b.release()
	domains, err := ownDomains(q.ctx, n.Aggregate, n.Domains)
	if err != nil {
		return err
	}
	p.UseArrays(domains)
	if err := q.feed(n.Aggregate.Input, q.observe(n.Aggregate.Input, n, b)); err != nil {
		return err
	}
	q.globalSeq = nil // the state of groups has no order
	return q.run(n, b, s)
}

func (q *query) merge(n *plan.Merge, s sink) error {
	domains, err := mergeDomains(q.ctx, n)
	if err != nil {
		return err
	}
	a, err := newMerge(n.Aggregate, q.threads, q.memory(n), s)
	if err != nil {
		return err
	}
	a.UseArrays(domains)
	if domains == nil { // a row with arrays stands for many groups
		a.ExpectStates(plan.MaxRows(n.Input))
	}
	return q.runBreaker(n, n.Input, a, s)
}

// merge is the breaker of a plan.Merge. It is an aggregate whose input is the state of groups.
type merge struct{ groupBy }

// newMerge is newAggregate for a plan.Merge of n.
func newMerge(n *plan.Aggregate, threads int, mem *Memory, s sink) (merge, error) {
	mem = mem.child()
	a, err := group.New(n, threads, mem)
	top, column := sorterOf(s)
	return merge{groupBy{Aggregation: a, memory: mem, top: top, column: column}}, err
}

func (m merge) worker(w int) (sinkWorker, error) { return mergeWorker{m.Worker(w)}, nil }

type mergeWorker struct{ w *group.Worker }

func (w mergeWorker) push(b *vector.Batch) error { return w.w.PushState(b) }
func (w mergeWorker) morselDone(uint64) error    { return nil }

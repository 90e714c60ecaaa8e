package exec

import (
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// loop is what the outermost running recursion, and those within it, keep from round to round. Only
// the goroutine that calls feed uses it.
type loop struct {
	tables    map[*plan.Working]*workingTable
	operators map[plan.Node]*loopOperator // the plan's operators, without those that a round creates
}

// loopOperator is what is kept of an operator.
type loopOperator struct {
	varies bool          // the operator's rows depend on the round
	sink   sink          // a streaming operator, with its compiled expressions and their vectors
	join   *join.Join    // the join of the last round
	built  bool          // join has build rows that are the same in all rounds
	keys   *plan.Project // projects the keys of a DISTINCT
}

// workingTable has the rows of a plan.Working.
type workingTable struct {
	rows    source                       // nil until a round reads a plan.RoundTable
	compute func(*query) (source, error) // computes the rows of a plan.RoundTable
}

func newLoop(n *plan.Recursion) *loop {
	l := &loop{tables: map[*plan.Working]*workingTable{}, operators: map[plan.Node]*loopOperator{}}
	for _, in := range n.Inputs()[1:] {
		l.add(in)
	}
	return l
}

func (l *loop) add(n plan.Node) {
	l.operators[n] = &loopOperator{varies: plan.ReadsWorking(n)}
	for _, in := range n.Inputs() {
		l.add(in)
	}
}

// operator returns what is kept of n, or nil if nothing is. l may be nil.
func (l *loop) operator(n plan.Node) *loopOperator {
	if l == nil {
		return nil
	}
	return l.operators[n]
}

// withoutDistinct returns a projection in place of n if that is a DISTINCT of at most one row in
// this round, as the domain of a subquery often is. Otherwise it returns nil. l may be nil.
func (l *loop) withoutDistinct(n *plan.Aggregate) *plan.Project {
	o, isDistinct := l.operator(n), len(n.Aggs) == 0 && len(n.Keys) > 0
	if o == nil || !isDistinct || !l.hasOneRowAtMost(n.Input) {
		return nil
	}
	if o.keys == nil {
		o.keys = &plan.Project{Input: n.Input, Exprs: n.Keys, Names: n.Names}
		l.operators[o.keys] = &loopOperator{}
	}
	return o.keys
}

func (l *loop) hasOneRowAtMost(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return l.hasOneRowAtMost(n.Inputs()[0])
	case *plan.Working:
		r, ok := l.tables[n].rows.(*round)
		return ok && len(r.batches) == 1 && r.batches[0].Len() == 1
	}
	return false
}

func (l *loop) release() {
	for _, o := range l.operators {
		if o.built {
			o.join.Release()
		}
	}
}

// working runs a plan.Working.
func (q *query) working(n *plan.Working, s sink) (err error) {
	t := q.loop.tables[n]
	if t.rows == nil {
		if t.rows, err = t.compute(q); err != nil {
			return err
		}
	}
	return q.run(n, t.rows, s)
}

// streamingSink returns the sink that n had in the last round of a recursion, or else a new one.
// create gets the slots in which the sink keeps its workers.
func streamingSink[S sink](q *query, n plan.Node, create func(keptWorkers) S) S {
	o := q.loop.operator(n)
	if o == nil {
		return create(nil)
	}
	if o.sink == nil {
		o.sink = create(make(keptWorkers, q.threads))
	}
	return o.sink.(S)
}

// keptWorkers has the workers of a streaming operator in a recursion, and is nil elsewhere.
type keptWorkers []streamingWorker

// streamingWorker is a worker that keeps no rows, so it can serve one pipeline after the other.
type streamingWorker interface {
	sinkWorker
	connect(down sinkWorker)
}

// connected returns worker w, which passes its rows to down.
func (k keptWorkers) connected(w int, down sink, create func() streamingWorker) (sinkWorker, error) {
	to, err := down.worker(w)
	var own streamingWorker
	switch {
	case k == nil:
		own = create()
	case k[w] == nil:
		own = create()
		k[w] = own
	default:
		own = k[w]
	}
	own.connect(to)
	return own, err
}

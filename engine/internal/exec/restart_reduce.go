package exec

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// mayReduce reports whether the plan, or parts of it, may run once more to avoid an error.
func (r *restarts) mayReduce() bool {
	isPart := r.o.Inputs != nil || r.o.Chunks != nil
	if r.o.isReduced || isPart || r.hasEffects {
		return false
	}
	return !plan.AnyNode(r.n, streamsFile)
}

// reduce reports whether failure may come from a row that a join drops. The next attempts then drop
// such rows first.
func (r *restarts) reduce(ctx context.Context, failure error) bool {
	if ctx.Err() != nil || !r.isAboutValue(failure) || !r.mayReduce() {
		return false
	}
	r.o.isReduced = true
	n := optimize.ReduceBeforeErrors(r.n, func(n plan.Node) (plan.Node, error) { return r.store(ctx, n) })
	if n == nil {
		return false
	}
	n = optimize.Unshare(n)
	r.shareStats(n, r.n)
	r.n, r.badValue = n, failure
	return true
}

// holdBack runs the plan into a table if it is likely to need reduce after its first rows. Without
// room for that, it runs as usual.
func (r *restarts) holdBack(ctx context.Context) {
	if r.o.Stats != nil || !optimize.StreamsHugeSums(r.n) || !r.mayReduce() {
		return
	}
	if rows, err := r.store(ctx, r.n); err == nil {
		r.n = rows
	} else {
		r.reduce(ctx, err)
	}
}

// shareStats lets the operators of reduced count for those of n, from which it was made.
func (r *restarts) shareStats(reduced, n plan.Node) {
	for optimize.IsReduction(reduced) {
		reduced = reduced.Inputs()[0]
	}
	r.o.Stats.alias(reduced, n)
	if inputs := n.Inputs(); len(inputs) == len(reduced.Inputs()) {
		for i, in := range reduced.Inputs() {
			r.shareStats(in, inputs[i])
		}
	}
}

// isAboutValue reports whether another row might not have caused err. The errors of Go functions
// need have no SQLSTATE.
func (r *restarts) isAboutValue(err error) bool {
	if _, isPanic := errors.AsType[*task.Panic](err); isPanic {
		return false
	}
	return sqlstate.IsAboutValue(err) || sqlstate.Of(err) == "" && plan.AnyNode(r.n, plan.RunsUserCode)
}

// store runs n, and returns a scan of its rows. They stay until the last attempt has ended.
func (r *restarts) store(ctx context.Context, n plan.Node) (plan.Node, error) {
	if plan.WidthOf(n) == 0 {
		return nil, errors.ErrUnsupported
	}
	o := r.o.forAnotherPlan()
	o.ExactOrder, o.isReduced = true, true
	t := NewTable("the side of a join", n.Fields(), o)
	if err := t.Finish(InOrder(ctx, optimize.Unshare(n), o, t.Add)); err != nil {
		return nil, err
	}
	r.tables = append(r.tables, t)
	return plan.NewScan(t), nil
}

func (r *restarts) releaseTables() {
	for _, t := range r.tables {
		_ = t.Release() // it has no error
	}
}

// forAnotherPlan returns the options of a further plan of the statement, whose rows stay here.
func (o Options) forAnotherPlan() Options {
	other := Options{Threads: o.Threads, Memory: o.Memory, Space: o.Space, Trial: o.Trial}
	if o.Remote != nil {
		other.Remote = o.Remote.Another()
	}
	return other
}

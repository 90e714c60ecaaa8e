package exec

import (
	"cmp"
	"context"
	"errors"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// reduce reports whether failure may come from a row that a join drops. The next attempt then has a
// plan that drops such rows first.
func (r *restarts) reduce(ctx context.Context, failure error) bool {
	isPart := r.o.Inputs != nil || r.o.Chunks != nil
	if r.o.isReduced || isPart || r.hasEffects {
		return false
	}
	if !r.isAboutValue(failure) || ctx.Err() != nil || plan.AnyNode(r.n, streamsFile) {
		return false
	}
	r.o.isReduced = true
	n := optimize.ReduceBeforeErrors(r.n, func(n plan.Node) (plan.Node, error) { return r.store(ctx, n) })
	if n == nil {
		return false
	}
	r.n = optimize.Unshare(n)
	return true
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
	o := r.o.forAnotherPlan()
	o.ExactOrder, o.isReduced = true, true
	t := NewTable("the side of a join", n.Fields(), o)
	err := InOrder(ctx, optimize.Unshare(n), o, t.Add)
	if err == nil {
		err = t.Flush()
	}
	if err != nil {
		return nil, cmp.Or(t.Release(), err)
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

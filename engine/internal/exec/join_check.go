package exec

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// joinChecks runs the plan.JoinChecks of a query, each at most once, and only after a failure. The
// query asks for that before each morsel, before each batch of a Stream, and at its end.
type joinChecks struct {
	ctx    context.Context // that of the query, with the tally of its statement
	opt    Options         // those that the query was given
	all    []*plan.JoinCheck
	losses loss.Tally // those of the query, with the failures of other nodes

	mu       sync.Mutex
	isPassed []atomic.Bool // for each of all
	isShort  atomic.Bool   // memory was refused, so the checks wait for the end of the query
	err      error
}

// errStreamed makes the statement start again, with a table in place of the stream.
var errStreamed = errors.New("a join has a bad value, and its file must be read again")

// withJoinChecks calls run, which runs n, and raises the errors that the joins of n have put off.
func (q *query) withJoinChecks(n plan.Node, run func() error) error {
	all := plan.JoinChecks(n)
	if all == nil {
		return run()
	}
	if isPart := q.opt.Inputs != nil || q.opt.Chunks != nil || all[0].Joins == nil; isPart {
		err := run()
		if slices.ContainsFunc(all, func(c *plan.JoinCheck) bool { return c.HasFailed.Load() }) {
			q.losses.Merge(loss.Failure)
		}
		return err
	}
	c := &joinChecks{ctx: q.ctx, opt: q.given, all: all, isPassed: make([]atomic.Bool, len(all))}
	q.checks, q.ctx, q.losses = c, loss.With(q.ctx, &c.losses), &c.losses
	defer c.passLosses()
	if err := run(); err != nil {
		return err
	}
	return c.run()
}

// passLosses moves the losses of the query to the tally of its statement.
func (c *joinChecks) passLosses() {
	loss.From(c.ctx).Merge(c.losses.TakeWarnings()...)
	passTimeTexts(c.ctx, &c.losses)
}

// runEarly is run while the operators of the query hold their memory. c may be nil.
func (c *joinChecks) runEarly() error {
	if c == nil || c.isShort.Load() {
		return nil
	}
	err := c.run()
	if errors.Is(err, ErrOutOfMemory) {
		c.isShort.Store(true)
		return nil
	}
	return err
}

// run runs the checks that are due, or waits for the worker that does.
func (c *joinChecks) run() error {
	for i, check := range c.all {
		if c.isPassed[i].Load() || !check.HasFailed.Load() && !c.losses.HasFailure() {
			continue
		}
		schedule.JobOf(c.ctx).Pause()
		if err := c.runOnce(i); err != nil {
			return err
		}
	}
	return nil
}

func (c *joinChecks) runOnce(i int) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil || c.isPassed[i].Load() {
		return c.err
	}
	err := optimize.CheckJoins(c.all[i], c.runPlan)
	c.isPassed[i].Store(err == nil)
	if !errors.Is(err, ErrOutOfMemory) {
		c.err = err
	}
	return err
}

func streamsFile(n plan.Node) bool {
	r, ok := n.(*plan.Read)
	if !ok {
		return false
	}
	_, isForeign := r.File.(plan.Foreign)
	return !isForeign
}

// runPlan runs an optimized plan to its end, without warnings.
func (c *joinChecks) runPlan(n plan.Node) error {
	if plan.AnyNode(n, streamsFile) {
		return errStreamed
	}
	o := c.opt.forAnotherPlan()
	o.AnyOrder = true
	return Each(loss.With(c.ctx, nil), n, o, func(int, *vector.Batch) error { return nil })
}

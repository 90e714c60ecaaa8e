package exec

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/system/task"
)

// restarts runs a plan again, until it has passed on a row, if the next attempt can succeed:
//
//   - Other statements have needed its memory, or have filled the disk.
//   - Fewer workers, or another distribution over the nodes, need less memory.
//   - A mapped file cannot be read any more. Its table then finds the values elsewhere, or says what
//     is damaged.
//   - It has failed for a row that a join may drop.
type restarts struct {
	n      plan.Node
	o      Options
	q      *query  // the running or last attempt
	memory *Memory // its whole budget
	cancel context.CancelCauseFunc

	mu      sync.Mutex // makes sure that only one of these two is set
	hasRows atomic.Bool
	gaveWay *errGaveWay

	tables     []*Table // those that store has made for n
	badValue   error    // the failure for which n was reduced, or nil
	hasEffects bool
	hadFault   bool
	lackedDisk bool // an attempt has failed for that, so the next do not spill for others
}

// errGaveWay ends an attempt whose memory other statements need.
type errGaveWay struct {
	*ErrMemory
	need int64 // the bytes that the attempt would have had
}

func (e *errGaveWay) Unwrap() error { return e.ErrMemory }

// run calls attempt with a new query each time, and ends that. attempt must run r.n, which has the
// rows of n.
func (r *restarts) run(ctx context.Context, n plan.Node, o Options, attempt func(*query) error) error {
	r.n, r.o, r.hasEffects = n, o, hasEffects(n)
	defer r.releaseTables()
	r.holdBack(ctx)
	for {
		err := r.runOnce(ctx, attempt)
		if r.gaveWay != nil {
			err = r.gaveWay
		}
		if err == nil || r.hasRows.Load() {
			return err
		}
		again, err := r.prepare(ctx, err)
		if !again && r.badValue != nil && errors.Is(err, ErrOutOfMemory) { // the semi joins have needed more
			return r.badValue
		}
		if !again {
			return err
		}
		o.Stats.forget(n)
	}
}

func (r *restarts) runOnce(ctx context.Context, attempt func(*query) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	q := newQuery(ctx, cancel, r.o)
	defer q.end()
	r.attach(q)
	return attempt(q)
}

// attach makes q the running attempt.
func (r *restarts) attach(q *query) {
	r.q, q.restarts = q, r
	if m := q.opt.Memory; m != nil {
		r.memory, r.cancel, m.restarts = m, q.cancel, r
	}
}

// feedInput is feed for an input of a union. If those before have passed on rows, the plan cannot
// restart any more, but this input can until it has done so itself.
func (q *query) feedInput(n plan.Node, s *countSink) error {
	outer := q.restarts
	if outer == nil || !outer.hasRows.Load() || q.loop != nil {
		return q.feed(n, s)
	}
	if !optimize.HoldsRows(n) {
		return q.feed(n, s)
	}
	r := &restarts{o: q.opt, hasEffects: hasEffects(n), lackedDisk: outer.lackedDisk}
	s.restarts = r
	for {
		err := q.isolated(func(input *query) error {
			r.attach(input)
			input.passErrorsTo(q)
			return input.feed(n, s)
		})
		if r.gaveWay == nil {
			return err
		}
		if err := r.awaitMemory(q.ctx); err != nil {
			return err
		}
		q.opt.Stats.forget(n)
	}
}

// passErrorsTo lets the error of a worker end outer too, unless q has given way. Other workers may
// wait for this one in a sink of outer, which does not see the end of q.
func (q *query) passErrorsTo(outer *query) {
	ctx, cancel := q.ctx, q.cancel
	q.cancel = func(cause error) {
		cancel(cause)
		if _, gaveWay := context.Cause(ctx).(*errGaveWay); cause != nil && !gaveWay {
			outer.cancel(cause)
		}
	}
}

// awaitMemory waits until the memory is free that the attempt which gave way would have had.
func (r *restarts) awaitMemory(ctx context.Context) error {
	gaveWay, memory := r.gaveWay, r.o.Memory.For(ctx)
	defer memory.close()
	r.gaveWay = nil
	return memory.Grow(gaveWay.need, gaveWay.What)
}

// prepare reports whether another attempt follows a failure, and waits for what that has lacked.
// Otherwise it returns the error of the plan.
func (r *restarts) prepare(ctx context.Context, failure error) (again bool, err error) {
	if task.IsFault(failure) && !r.hadFault {
		r.hadFault = true
		return true, nil
	}
	refusal, ok := errors.AsType[*ErrMemory](failure)
	if !ok {
		return r.reduce(ctx, failure), failure
	}
	if r.gaveWay != nil {
		err := r.awaitMemory(ctx)
		return err == nil, err
	}
	if refusal.Disk != "" && r.isPossible() && r.awaitDisk(ctx) {
		return true, nil
	}
	if err := context.Cause(ctx); err != nil {
		return false, err
	}
	isCoordinator := r.o.Remote != nil && r.o.Inputs == nil
	return r.q.retryWithFewWorkers(r.n, &r.o, failure) || isCoordinator && r.o.Remote.SaveMemory(), failure
}

// noteRows must be called before a row leaves the plan. It fails if the attempt has given way. r may
// be nil.
func (r *restarts) noteRows() error {
	if r == nil || r.hasRows.Load() {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.gaveWay != nil {
		return r.gaveWay
	}
	r.hasRows.Store(true)
	return nil
}

// isPossible reports whether the plan can restart for others. r may be nil.
func (r *restarts) isPossible() bool { return r != nil && !r.hasRows.Load() && !r.hasEffects }

// giveWay ends the running attempt, which was refused n more bytes. It returns the cause, or nil if
// a row has left the plan meanwhile.
func (r *restarts) giveWay(refusal *ErrMemory, n int64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hasRows.Load() {
		return nil
	}
	if r.gaveWay == nil {
		r.gaveWay = &errGaveWay{refusal, r.memory.Used() + n}
		r.cancel(r.gaveWay)
	}
	return r.gaveWay
}

// hasEffects reports whether n calls functions that must not be repeated. NEXTVAL only leaves a gap.
func hasEffects(n plan.Node) bool {
	isEffect := func(e plan.Expr) bool {
		if c, ok := e.(*plan.Call); ok {
			return c.Func.HasSideEffects && c.Func.Name != "nextval" || plan.HasSideEffects(c.Body)
		}
		_, isSubquery := e.(*plan.Subquery)
		return isSubquery && plan.HasSideEffects(e)
	}
	has := func(e plan.Expr) bool { return plan.AnySubexpr(e, isEffect) }
	return plan.AnyNode(n, func(n plan.Node) bool {
		return plan.OwnSideEffects(n) && slices.ContainsFunc(plan.Exprs(n), has)
	})
}

// diskPoll is the time between two looks at the disk space that others have.
const diskPoll = 50 * time.Millisecond

// awaitDisk waits until the temporary files of others have no more than the share of open cursors,
// or none of them computes. The first failure always gets another attempt: the files that caused it
// may be gone by now, or the plan may have spilled only because of others.
func (r *restarts) awaitDisk(ctx context.Context) bool {
	space, job, isFirst := r.o.Space, r.q.job, !r.lackedDisk
	if space == nil || !job.HasOverlapped() {
		return false
	}
	r.lackedDisk = true
	hasRoom := func() bool {
		for space.Used() > space.Limit/overflowDivisor {
			if space.Evict == nil || !space.Evict() {
				return false
			}
		}
		return true
	}
	if !isFirst && hasRoom() {
		return false
	}
	for {
		mustWait := !hasRoom()
		if mustWait && !job.OthersCompute() {
			if !isFirst {
				return false
			}
			mustWait = false
		}
		if !mustWait && job.TryRetry() {
			return true
		}
		select {
		case <-time.After(diskPoll):
		case <-ctx.Done():
			return false
		}
	}
}

package exec

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/system/task"
)

// restarts runs a plan again, until it has passed on a row, if the next attempt can succeed:
//
//   - Other statements have needed its memory, or have filled the disk.
//   - Fewer workers, or another distribution over the nodes, need less memory.
//   - A mapped file cannot be read any more. Its table then finds the values elsewhere, or says what
//     is damaged.
type restarts struct {
	n      plan.Node
	o      Options
	q      *query  // the running or last attempt
	memory *Memory // its whole budget
	cancel context.CancelCauseFunc

	mu      sync.Mutex // makes sure that only one of these two is set
	hasRows atomic.Bool
	gaveWay *errGaveWay

	hasEffects bool
	hadFault   bool
	lackedDisk bool // an attempt has failed for that, so the next do not spill for others
}

// errGaveWay ends an attempt whose memory other statements need.
type errGaveWay struct {
	error       // the refusal
	need  int64 // the bytes that the attempt would have had
}

func (e *errGaveWay) Unwrap() error { return e.error }

// run calls attempt with a new query for n each time, and ends that.
func (r *restarts) run(ctx context.Context, n plan.Node, o Options, attempt func(*query) error) error {
	r.n, r.o, r.hasEffects = n, o, hasEffects(n)
	for {
		err := r.runOnce(ctx, attempt)
		if r.gaveWay != nil {
			err = r.gaveWay
		}
		if err == nil || r.hasRows.Load() {
			return err
		}
		if again, err := r.prepare(ctx, err); !again {
			return err
		}
		o.Stats.forget(n)
	}
}

func (r *restarts) runOnce(ctx context.Context, attempt func(*query) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	r.q = newQuery(ctx, cancel, r.o)
	r.q.restarts = r
	defer r.q.end()
	if m := r.q.opt.Memory; m != nil {
		r.memory, r.cancel, m.restarts = m, cancel, r
	}
	return attempt(r.q)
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
		return false, failure
	}
	memory := r.o.Memory.For(ctx)
	defer memory.close()
	if gaveWay := r.gaveWay; gaveWay != nil {
		r.gaveWay = nil
		err := memory.Grow(gaveWay.need, refusal.What)
		return err == nil, err
	}
	if refusal.Disk != "" && r.isPossible() && r.awaitDisk(ctx, memory) {
		return true, nil
	}
	if err := context.Cause(ctx); err != nil {
		return false, err
	}
	isCoordinator := r.o.Remote != nil && r.o.Inputs == nil
	return r.q.retryWithFewWorkers(r.n, &r.o, failure) || isCoordinator && r.o.Remote.SaveMemory(), failure
}

// noteRows must be called before a row leaves the plan. It fails if the attempt has given way.
func (r *restarts) noteRows() error {
	if r.hasRows.Load() {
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
func (r *restarts) giveWay(refusal error, n int64) error {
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
func (r *restarts) awaitDisk(ctx context.Context, memory *Memory) bool {
	space, isFirst := r.o.Space, !r.lackedDisk
	if memory == nil || space == nil || !memory.job.HasOverlapped() {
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
		if mustWait && !memory.job.OthersCompute() {
			if !isFirst {
				return false
			}
			mustWait = false
		}
		if !mustWait && memory.job.TryRetry() {
			return true
		}
		select {
		case <-time.After(diskPoll):
		case <-ctx.Done():
			return false
		}
	}
}

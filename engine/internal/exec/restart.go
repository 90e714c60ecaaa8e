package exec

import (
	"context"
	"errors"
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
	n       plan.Node
	o       Options
	q       *query  // the running or last attempt
	memory  *Memory // its whole budget
	cancel  context.CancelCauseFunc
	hasRows atomic.Bool

	hasEffects bool // of functions, which must not be repeated
	hadFault   bool
	lackedDisk bool        // an attempt has failed for that, so the next do not spill for others
	hasDisk    atomic.Bool // the attempt holds spool.Space.Lock
}

// errGaveWay ends an attempt whose memory other statements need.
type errGaveWay struct {
	error       // the refusal
	need  int64 // the bytes that the attempt would have had
}

func (e *errGaveWay) Unwrap() error { return e.error }

// run calls attempt with a new query for n each time, and ends that.
func (r *restarts) run(ctx context.Context, n plan.Node, o Options, attempt func(*query) error) error {
	r.n, r.o, r.hasEffects = n, o, plan.AnySideEffects(n)
	defer r.unlockDisk()
	for {
		err := r.runOnce(ctx, attempt)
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
	defer r.q.end()
	if m := r.q.opt.Memory; m != nil {
		r.memory, r.cancel, m.restarts = m, cancel, r
	}
	err := attempt(r.q)
	if cause, ok := errors.AsType[*errGaveWay](context.Cause(ctx)); ok && err != nil {
		return cause
	}
	return err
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
	if gaveWay, ok := errors.AsType[*errGaveWay](failure); ok {
		err := memory.Grow(gaveWay.need, refusal.What)
		return err == nil, err
	}
	if refusal.TempIsFull && r.isPossible() && r.awaitDisk(ctx, memory) {
		return true, nil
	}
	if err := context.Cause(ctx); err != nil {
		return false, err
	}
	isCoordinator := r.o.Remote != nil && r.o.Inputs == nil
	return r.q.retryWithFewWorkers(r.n, &r.o, failure) || isCoordinator && r.o.Remote.SaveMemory(), failure
}

// noteRows must be called before a row leaves the plan.
func (r *restarts) noteRows() {
	if !r.hasRows.Load() {
		r.hasRows.Store(true)
		r.unlockDisk() // the reader may pause for any time
	}
}

// isPossible reports whether the plan can restart for others. r may be nil.
func (r *restarts) isPossible() bool { return r != nil && !r.hasRows.Load() && !r.hasEffects }

// giveWay ends the running attempt, which was refused n more bytes. It returns the cause.
func (r *restarts) giveWay(refusal error, n int64) error {
	err := &errGaveWay{refusal, r.memory.Used() + n}
	r.cancel(err)
	return err
}

// diskPoll is the time between two looks at the disk space that others have.
const diskPoll = 50 * time.Millisecond

// awaitDisk waits until the temporary files of others have no more than the share of open cursors,
// or none of them computes. The first failure always gets another attempt, since the files that
// caused it may be gone by now.
func (r *restarts) awaitDisk(ctx context.Context, memory *Memory) bool {
	if memory == nil || !memory.job.HasOverlapped() {
		return false
	}
	space, isFirst := r.o.Space, !r.lackedDisk
	r.lackedDisk = true
	hasRoom := func() bool {
		most := space.Limit - space.Limit/overflowDivisor
		err := space.Reserve(most) // evicts caches
		if err == nil {
			space.Release(most)
		}
		return err == nil
	}
	if !isFirst && hasRoom() {
		return false
	}
	if !r.hasDisk.Load() {
		if space.Lock(ctx) != nil {
			return false
		}
		r.hasDisk.Store(true)
	}
	for !hasRoom() {
		if !memory.job.OthersCompute() {
			return isFirst
		}
		select {
		case <-time.After(diskPoll):
		case <-ctx.Done():
			return false
		}
	}
	return true
}

func (r *restarts) unlockDisk() {
	if r.hasDisk.Swap(false) {
		r.o.Space.Unlock()
	}
}

package exec

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// restarts runs a plan again that has failed only because other statements have memory or disk
// space. That is possible until the plan has passed on a row.
type restarts struct {
	hasRows atomic.Bool
	cancel  context.CancelCauseFunc // ends the running attempt
	memory  *Memory                 // that of the running attempt

	lackedDisk bool        // an attempt has failed for that, so the next do not spill for others
	hasDisk    atomic.Bool // the attempt holds spool.Space.Lock
	o          Options
}

// errGaveWay ends an attempt whose memory other statements need.
type errGaveWay struct {
	error       // the refusal
	need  int64 // the bytes that the attempt would have had
}

func (e *errGaveWay) Unwrap() error { return e.error }

// run calls attempt with a new query each time, and ends that.
func (r *restarts) run(ctx context.Context, o Options, attempt func(*query) error) error {
	r.o = o
	defer r.unlockDisk()
	for {
		err := r.runOnce(ctx, attempt)
		if err == nil || r.hasRows.Load() {
			return err
		}
		if !r.awaitRoom(ctx, err) {
			if ctx.Err() != nil && errors.Is(err, ErrOutOfMemory) {
				return context.Cause(ctx)
			}
			return err
		}
	}
}

func (r *restarts) runOnce(ctx context.Context, attempt func(*query) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	q := newQuery(ctx, cancel, r.o)
	defer q.end()
	if m := q.opt.Memory; m != nil {
		r.cancel, r.memory, m.restarts = cancel, m, r
	}
	err := attempt(q)
	if cause, ok := errors.AsType[*errGaveWay](context.Cause(ctx)); ok && err != nil {
		return cause
	}
	return err
}

// noteRows must be called before a row leaves the plan.
func (r *restarts) noteRows() {
	if !r.hasRows.Load() {
		r.hasRows.Store(true)
		r.unlockDisk() // the reader may pause for any time
	}
}

// isPossible reports whether the plan can still restart. r may be nil.
func (r *restarts) isPossible() bool { return r != nil && !r.hasRows.Load() }

// giveWay ends the running attempt, which was refused n more bytes. It returns the cause.
func (r *restarts) giveWay(refusal error, n int64) error {
	err := &errGaveWay{refusal, r.memory.Used() + n}
	r.cancel(err)
	return err
}

// awaitRoom waits for what the failed attempt has lacked, and reports whether to make another.
func (r *restarts) awaitRoom(ctx context.Context, failure error) bool {
	memory := r.o.Memory.For(ctx)
	if gaveWay, ok := errors.AsType[*errGaveWay](failure); ok && ctx.Err() == nil {
		defer memory.close()
		return memory.Grow(gaveWay.need, "a query") == nil
	}
	refusal, ok := errors.AsType[*ErrMemory](failure)
	if !ok || !refusal.TempIsFull {
		return false
	}
	return memory != nil && memory.job.HasOverlapped() && r.awaitDisk(ctx, memory)
}

// diskPoll is the time between two looks at the disk space that others have.
const diskPoll = 50 * time.Millisecond

// awaitDisk waits until the temporary files of others have no more than the share of open cursors,
// or none of them computes. The first failure always gets another attempt, since the files that
// caused it may be gone by now.
func (r *restarts) awaitDisk(ctx context.Context, memory *Memory) bool {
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

package schedule

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"
)

// Worker is the context of a goroutine that computes. That must call Err at least once a
// millisecond or so. Goroutines that share a Worker share its turn.
type Worker struct {
	context.Context
	job    *Job
	done   <-chan struct{}
	until  atomic.Int64 // the end of the turn, as a time of the scheduler; 0 without a turn
	ended  atomic.Bool
	queued chan struct{} // closed when the wait for a turn ends; nil if there is none

	// These are for a job that may wait.
	lentUntil atomic.Int64 // the end of the last slice whose turn was lent
	stopwatch stopwatch
}

// Work calls f with a Worker for the job of ctx.
func Work(ctx context.Context, f func(context.Context) error) error { return JobOf(ctx).Work(ctx, f) }

// Work calls f with a Worker for j.
func (j *Job) Work(ctx context.Context, f func(context.Context) error) error {
	if j == nil {
		return f(ctx)
	}
	w := new(Worker)
	w.Begin(ctx, j)
	defer w.End()
	return f(w)
}

// Begin makes a zero Worker work for a job, which may be nil. End must follow. If ctx is a Worker
// too, it gives up its turn.
func (w *Worker) Begin(ctx context.Context, job *Job) {
	w.Context, w.job, w.done = ctx, job, ctx.Done()
}

// End gives up the turn for good. w remains valid as a plain context.
func (w *Worker) End() {
	w.ended.Store(true)
	if w.lentUntil.Load() != 0 { // the last slice may not be charged yet
		w.job.scheduler.endSlice(w, w.job.scheduler.now())
	}
	w.Pause()
}

// Yield waits for a turn if the worker has none, or its time slice is over. The end of the context
// ends the wait. w may be nil.
func (w *Worker) Yield() {
	if w != nil && w.job != nil && w.job.scheduler.shared.Load() {
		w.renew()
	}
}

// Err yields, and then returns the error of the context.
func (w *Worker) Err() error {
	w.Yield()
	select {
	case <-w.done:
		return w.Context.Err()
	default:
		return nil
	}
}

// Done pauses, because the caller is about to wait.
func (w *Worker) Done() <-chan struct{} {
	w.Pause()
	return w.done
}

// Pause gives up the turn of the Worker within ctx, if there is one.
func Pause(ctx context.Context) { ctx.Done() }

// Pause gives up the turn until the next call of Yield or Err. w may be nil.
func (w *Worker) Pause() {
	if w == nil || w.until.Load() == 0 {
		return
	}
	s := w.job.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	w.stopwatch.isRunning = false
	s.endTurn(w, now)
	s.dispatch(now)
}

// Pause gives up the turns of all workers, for a goroutine that is about to wait and does not know
// its Worker. The others ask for a new turn in their next call of Err.
func (j *Job) Pause() {
	if j == nil || !j.scheduler.shared.Load() {
		return
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	j.pause()
}

func (j *Job) pause() {
	for _, w := range j.scheduler.running {
		if w.job == j {
			w.stopwatch.isRunning = false
		}
	}
	j.scheduler.endTurns(func(w *Worker) bool { return w.job == j })
}

func (w *Worker) renew() {
	s := w.job.scheduler
	stopped, until := s.now(), time.Duration(w.until.Load())
	if stopped < max(until, time.Duration(w.lentUntil.Load())) || w.ended.Load() {
		return
	}
	if w.job.mayWait.Load() {
		s.endSlice(w, stopped)
		defer s.beginSlice(w)
	}
	if until != 0 && s.saturated.Load() {
		s.letOthersRun(stopped)
	}
	queued := s.requestTurn(w, stopped)
	if queued == nil {
		return
	}
	select {
	case <-queued:
	case <-w.done:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.dequeue(w)
		w.job.updateWaits(s.now())
	}
}

// pollPeriod is the time between two polls of the network by workers.
const pollPeriod = time.Millisecond

// letOthersRun is for the goroutines without turns, which parse statements, answer clients and send
// heartbeats. While all its threads are busy, Go would preempt a worker for them, and poll the
// network, only every 10 ms.
func (s *Scheduler) letOthersRun(now time.Duration) {
	last := s.polled.Load()
	isDue := now-time.Duration(last) >= pollPeriod && s.polled.CompareAndSwap(last, int64(now))
	if !isDue || !pollNetwork() {
		runtime.Gosched()
	}
}

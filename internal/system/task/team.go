package task

import (
	"cmp"
	"context"
	"runtime"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Team limits the number of goroutines that work on the parts of a task at the same time, however
// these are nested. Each takes turns of the scheduler. A nil Team does all work in the goroutine of
// the caller.
type Team struct {
	ctx  context.Context // has the job; its end only ends the waits for turns
	busy chan struct{}   // has an element for each goroutine that works
}

// NewTeam returns a Team for the job of ctx. With 0 threads, it has one for each core.
func NewTeam(ctx context.Context, threads int) *Team {
	return &Team{ctx, make(chan struct{}, cmp.Or(threads, runtime.GOMAXPROCS(0)))}
}

// Threads returns how many goroutines can compute at a time.
func (t *Team) Threads() int {
	if t == nil {
		return runtime.GOMAXPROCS(0)
	}
	return cap(t.busy)
}

type teamKey struct{}

// WithTeam returns a context whose work may use the threads of t.
func WithTeam(ctx context.Context, t *Team) context.Context {
	return context.WithValue(ctx, teamKey{}, t)
}

// TeamOf returns the Team of ctx, or nil.
func TeamOf(ctx context.Context) *Team {
	t, _ := ctx.Value(teamKey{}).(*Team)
	return t
}

// Do calls f as soon as a thread is idle. f may call Each with its Worker, but not Do.
func (t *Team) Do(f func(*schedule.Worker) error) error {
	if t == nil {
		return f(nil)
	}
	t.acquire()
	defer t.release()
	return t.work(f)
}

// Run is Do for a short step that cannot fail.
func (t *Team) Run(f func()) {
	_ = t.Do(func(*schedule.Worker) error {
		f()
		return nil
	})
}

func (t *Team) work(f func(*schedule.Worker) error) error {
	w := new(schedule.Worker)
	w.Begin(t.ctx, schedule.JobOf(t.ctx))
	defer w.End()
	w.Yield()
	return f(w)
}

func (t *Team) acquire() { t.busy <- struct{}{} }
func (t *Team) release() { <-t.busy }

// Each calls f for the numbers below n, until a call fails. Threads that become idle meanwhile take
// a share. It must be called within Do or Each. w is the caller's Worker, or nil if that is
// unknown.
func (t *Team) Each(w *schedule.Worker, n int, f func(i int) error) error {
	l := &loop{team: t, n: int64(n), f: f}
	if t == nil || n <= 1 {
		return l.work(w)
	}
	l.ended = make(chan struct{})
	l.recruit()
	err := Run(func() error { return l.work(w) })
	close(l.ended)
	if l.shared.Load() { // the others may have use for this thread
		w.Pause()
		t.release()
		defer t.acquire()
	}
	return cmp.Or(err, l.others.Wait())
}

// Nested is Each for a loop within a call of Do or Each.
func (t *Team) Nested(n int, f func(i int) error) error { return t.Each(nil, n, f) }

// loop is the state of a call of Each.
type loop struct {
	team   *Team
	n      int64
	f      func(i int) error
	next   atomic.Int64
	ended  chan struct{} // closed when no number is left
	shared atomic.Bool   // one of the others has got a thread
	others Group
}

func (l *loop) work(w *schedule.Worker) (err error) {
	defer l.next.Store(l.n)
	for err == nil && l.next.Load() < l.n {
		w.Yield()
		if i := l.next.Add(1) - 1; i < l.n {
			err = l.f(int(i))
		}
	}
	return err
}

// recruit starts a goroutine that joins the loop when a thread is idle, and recruits the next.
func (l *loop) recruit() {
	l.others.Go(func() error {
		select {
		case <-l.ended:
			return nil
		case l.team.busy <- struct{}{}:
		}
		defer l.team.release()
		l.shared.Store(true)
		if l.next.Load()+1 < l.n {
			l.recruit()
		}
		return l.team.work(l.work)
	})
}

package task

import (
	"cmp"
	"context"
	"sync/atomic"
)

// Team limits the number of goroutines that work on the parts of a task at the same time, however
// these are nested. A nil Team does all work in the goroutine of the caller.
type Team struct {
	busy chan struct{} // has an element for each goroutine that works
}

// NewTeam returns a Team with a number of threads.
func NewTeam(threads int) *Team { return &Team{make(chan struct{}, threads)} }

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

// Do calls f as soon as a thread is idle. f may call Each, but not Do.
func (t *Team) Do(f func() error) error {
	if t != nil {
		t.acquire()
		defer t.release()
	}
	return f()
}

func (t *Team) acquire() { t.busy <- struct{}{} }
func (t *Team) release() { <-t.busy }

// Each calls f for the numbers below n, until a call fails. Threads that become idle meanwhile take
// a share. It must be called within Do or Each.
func (t *Team) Each(n int, f func(i int) error) error {
	l := &loop{team: t, n: int64(n), f: f}
	if t == nil || n <= 1 {
		return l.work()
	}
	l.ended = make(chan struct{})
	l.recruit()
	err := Run(l.work)
	close(l.ended)
	if l.shared.Load() { // the others may have use for this thread
		t.release()
		defer t.acquire()
	}
	return cmp.Or(err, l.others.Wait())
}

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

func (l *loop) work() (err error) {
	defer l.next.Store(l.n)
	for i := l.next.Add(1) - 1; i < l.n && err == nil; i = l.next.Add(1) - 1 {
		err = l.f(int(i))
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
		return l.work()
	})
}

package schedule

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// idleThreads and busyThreads are clocks of threads that never compute, and that always do.
func idleThreads() time.Duration { return 0 }
func busyThreads() time.Duration { return time.Duration(time.Now().UnixNano()) }

// callers runs jobs that each call f a hundred times, and returns how long they have taken.
func (m *machine) callers(ctx context.Context, jobs int, f func()) time.Duration {
	start := time.Now()
	var all sync.WaitGroup
	begun := make(chan struct{})
	for range jobs {
		ctx, job := m.Begin(ctx, Ticket{}, 0)
		job.MayWait()
		all.Go(func() {
			defer job.End()
			<-begun
			_ = Work(ctx, func(ctx context.Context) error {
				for i := 0; i < 100 && ctx.Err() == nil; i++ {
					f()
				}
				return nil
			})
		})
	}
	close(begun)
	all.Wait()
	return time.Since(start)
}

func TestFunctionsThatWaitDoSoSideBySide(t *testing.T) {
	simulate(t, 1, func(ctx context.Context, m *machine) {
		m.threadTime = idleThreads
		if took := m.callers(ctx, 50, func() { time.Sleep(time.Millisecond) }); took != 100*time.Millisecond {
			t.Errorf("100 ms take %v", took)
		}
	})
}

func TestFunctionsThatComputeKeepToTheThreads(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.threadTime = busyThreads
		const jobs = 20
		least := jobs * (100*step - timeSlice) / 2 // the first turn is lent
		if took := m.callers(ctx, jobs, func() { time.Sleep(step) }); took < least || took > jobs*100*step/2 {
			t.Errorf("they take %v, want about %v", took, least)
		}
	})
}

func TestAQueryOfAFunctionWaitsForNoTurn(t *testing.T) {
	for _, threads := range []int{1, 3} {
		simulate(t, threads, func(ctx context.Context, m *machine) {
			m.threadTime = busyThreads // the queries run on the threads of their callers
			if took := m.callers(ctx, threads, func() { m.timeOf(ctx, 0, step) }); took > 101*step {
				t.Errorf("%d threads: 10 ms take %v", threads, took)
			}
		})
	}
}

func TestAFunctionThatBeginsToWaitLendsItsTurns(t *testing.T) {
	simulate(t, 1, func(ctx context.Context, m *machine) {
		var waits atomic.Bool
		m.threadTime = func() time.Duration {
			if waits.Load() {
				return idleThreads()
			}
			return busyThreads()
		}
		var took time.Duration
		m.running.Go(func() { took = m.callers(ctx, 8, func() { time.Sleep(time.Millisecond) }) })
		time.Sleep(20 * time.Millisecond)
		synctest.Wait()
		waits.Store(true)
		m.running.Wait()
		if took > 130*time.Millisecond {
			t.Errorf("100 ms take %v", took)
		}
	})
}

// On a busy machine, another worker computes on the thread of one that has lent its turn.
func TestAWorkerWhoseWaitsAreHiddenSeldomKeepsATurn(t *testing.T) {
	var c stopwatch
	kept := 0
	for range 1000 {
		if c.isLent = !c.computes; !c.isLent {
			kept++
		}
		c.note(!c.isLent)
	}
	if kept > 25 {
		t.Errorf("it keeps %d of 1,000 turns", kept)
	}
}

package schedule

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// step is the simulated time between two calls of Err.
const step = 100 * time.Microsecond

// machine runs jobs in simulated time, in which a sleep stands for computing.
type machine struct {
	*Scheduler
	t             *testing.T
	running       sync.WaitGroup
	busy, busiest atomic.Int64
	outputs       atomic.Int64 // see keepOutput
}

// simulate calls f with a machine that has a budget of 1,600 bytes, and waits for all its jobs.
func simulate(t *testing.T, threads int, f func(ctx context.Context, m *machine)) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		m := &machine{Scheduler: New(threads, 1600), t: t}
		f(ctx, m)
		cancel()
		m.running.Wait()
		if s := m.Stats(); s.ForThread+s.ForMemory != 0 || s.Memory != 0 || len(m.Scheduler.running) != 0 {
			t.Errorf("left are %+v and %d turns", s, len(m.Scheduler.running))
		}
	})
}

// compute uses some CPU time with one worker, and returns how much it has got before ctx ended.
func (m *machine) compute(ctx context.Context, cpu time.Duration) (got time.Duration) {
	_ = Work(ctx, func(ctx context.Context) error {
		for ; got < cpu && ctx.Err() == nil; got += step {
			busy := m.busy.Add(1)
			for most := m.busiest.Load(); busy > most && !m.busiest.CompareAndSwap(most, busy); {
				most = m.busiest.Load()
			}
			time.Sleep(step)
			m.busy.Add(-1)
		}
		return nil
	})
	return got
}

// start begins a job now, and runs f for it in the background.
func (m *machine) start(ctx context.Context, user int64, f func(context.Context, *Job)) {
	ctx, job := m.Begin(ctx, Ticket{User: user}, 0)
	m.running.Go(func() {
		defer job.End()
		f(ctx, job)
	})
}

// startLong starts endless jobs. Their CPU time adds up in the result when ctx ends.
func (m *machine) startLong(ctx context.Context, user int64, jobs int) *atomic.Int64 {
	got := new(atomic.Int64)
	for range jobs {
		m.start(ctx, user, func(ctx context.Context, _ *Job) { got.Add(int64(m.compute(ctx, time.Hour))) })
	}
	return got
}

// timeOf runs a job, and returns how long it has taken.
func (m *machine) timeOf(ctx context.Context, user int64, cpu time.Duration) time.Duration {
	ctx, job := m.Begin(ctx, Ticket{User: user}, 0)
	defer job.End()
	start := time.Now()
	m.compute(ctx, cpu)
	return time.Since(start)
}

func TestAsManyWorkersComputeAsThereAreThreads(t *testing.T) {
	for _, threads := range []int{1, 3} {
		simulate(t, threads, func(ctx context.Context, m *machine) {
			m.start(ctx, 1, func(ctx context.Context, _ *Job) { <-ctx.Done() }) // so that none runs alone
			limited, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
			defer cancel()
			got := m.startLong(limited, 1, 20)
			time.Sleep(101 * time.Millisecond)
			want := time.Duration(threads) * 100 * time.Millisecond
			if busiest := m.busiest.Load(); busiest != int64(threads) || time.Duration(got.Load()) < want {
				t.Errorf("%d threads: %d workers at once, and %v of %v", threads, busiest, time.Duration(got.Load()), want)
			}
		})
	}
}

func TestAShortJobPassesLongOnes(t *testing.T) {
	for _, long := range []int{1, 8, 100} {
		simulate(t, 1, func(ctx context.Context, m *machine) {
			m.startLong(ctx, 1, long)
			time.Sleep(2 * time.Second)
			if took := m.timeOf(ctx, 1, 4*time.Millisecond); took > 6*time.Millisecond {
				t.Errorf("beside %d, 4 ms take %v", long, took)
			}
		})
	}
}

func TestShortJobsDoNotStarveALongOne(t *testing.T) {
	simulate(t, 1, func(ctx context.Context, m *machine) {
		for range 4 {
			m.running.Go(func() {
				for ctx.Err() == nil {
					m.timeOf(ctx, 1, time.Millisecond)
				}
			})
		}
		if took := m.timeOf(ctx, 1, 50*time.Millisecond); took > 2*time.Second {
			t.Errorf("50 ms take %v", took)
		}
	})
}

func TestFiftyJobsOfAUserDoNotCrowdOutOneOfAnother(t *testing.T) {
	simulate(t, 1, func(ctx context.Context, m *machine) {
		m.startLong(ctx, 1, 50)
		time.Sleep(100 * time.Millisecond)
		if took := m.timeOf(ctx, 2, time.Second); took > 2100*time.Millisecond || took < 1800*time.Millisecond {
			t.Errorf("1 s takes %v", took)
		}
	})
}

func TestAWorkerThatWaitsHoldsNoTurn(t *testing.T) {
	for name, c := range map[string]struct {
		wait func(context.Context, *Job)
		most time.Duration
	}{
		"for its context": {func(ctx context.Context, _ *Job) { <-ctx.Done() }, 0},
		"after a pause":   {func(_ context.Context, j *Job) { j.Pause(); time.Sleep(time.Second) }, 0},
		"unseen":          {func(context.Context, *Job) { time.Sleep(time.Second) }, timeSlice + 2*gracePeriod},
	} {
		simulate(t, 1, func(ctx context.Context, m *machine) {
			other, job := m.Begin(ctx, Ticket{}, 0)
			defer job.End()
			m.start(ctx, 0, func(ctx context.Context, j *Job) {
				_ = Work(ctx, func(ctx context.Context) error {
					err := ctx.Err()
					c.wait(ctx, j)
					return err
				})
			})
			synctest.Wait()
			m.compute(other, time.Millisecond)
			if _, waits := job.Waits(); waits.Thread > c.most {
				t.Errorf("beside one that waits %s: %+v", name, waits)
			}
		})
	}
}

func TestTheEndOfAContextEndsTheWaitForATurn(t *testing.T) {
	simulate(t, 1, func(ctx context.Context, m *machine) {
		waiting, cancel := context.WithTimeout(ctx, step/2)
		defer cancel()
		waiting, job := m.Begin(waiting, Ticket{}, 0)
		defer job.End()
		m.startLong(ctx, 0, 1)
		synctest.Wait()
		start := time.Now()
		m.running.Go(func() {
			synctest.Wait()
			if reason := m.Waiting()[job.Ticket().Order]; reason != ForThread || m.Stats().ForThread != 1 {
				t.Errorf("the job waits for %q", reason)
			}
		})
		err := Work(waiting, context.Context.Err)
		if _, waits := job.Waits(); !errors.Is(err, context.DeadlineExceeded) || time.Since(start) != step/2 || waits.Thread != step/2 {
			t.Errorf("%v after %v, with %+v", err, time.Since(start), waits)
		}
	})
}

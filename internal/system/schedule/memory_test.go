package schedule

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// runPlan takes some bytes, calls f, and releases them.
func runPlan(ctx context.Context, j *Job, bytes int64, f func()) error {
	defer j.EndPlan()
	if err := j.BeginPlan(ctx, func() int64 { return 0 }); err != nil {
		return err
	}
	if err := j.Acquire(ctx, bytes, Fail, func() bool { return true }); err != nil {
		return err
	}
	j.Use(bytes)
	defer j.Use(-bytes)
	f()
	return nil
}

// startPlan starts a job that computes with some bytes. The channel is closed when it has got them.
func (m *machine) startPlan(ctx context.Context, user, bytes int64, cpu time.Duration) chan struct{} {
	began := make(chan struct{})
	m.start(ctx, user, func(ctx context.Context, j *Job) {
		_ = runPlan(ctx, j, bytes, func() {
			close(began)
			m.compute(ctx, cpu)
		})
	})
	synctest.Wait()
	return began
}

func waitTime(began chan struct{}) time.Duration {
	start := time.Now()
	<-began
	return time.Since(start)
}

func TestLargeJobsRunOneAfterTheOtherAndSmallOnesPass(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		var large []chan struct{}
		for range 4 {
			large = append(large, m.startPlan(ctx, 1, 1000, time.Second))
		}
		if s := m.Stats(); s.ForMemory != 3 || s.Memory != 1000 {
			t.Errorf("%+v", s)
		}
		for _, bytes := range []int64{150, 20} {
			if waited := waitTime(m.startPlan(ctx, 1, bytes, 10*time.Millisecond)); waited > 0 {
				t.Errorf("%d bytes wait for %v", bytes, waited)
			}
		}
		for i, began := range large[1:] {
			if waited := waitTime(began); waited < time.Second || waited > 1100*time.Millisecond {
				t.Errorf("job %d begins %v after the one before", i+1, waited)
			}
		}
	})
}

func TestJobsThatFitTogetherOverlap(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		for i := range 5 {
			if waited := waitTime(m.startPlan(ctx, 1, 320, time.Hour)); waited > ownedTime+stallPeriod {
				t.Errorf("job %d waits for %v", i, waited)
			}
		}
	})
}

func TestAnOwnerHoldsUpOthersOnlyWhileItGrows(t *testing.T) {
	for _, c := range []struct {
		name             string
		reserved, growth int64
		least, most      time.Duration
	}{
		{"has stopped growing", 0, 0, stallPeriod, 2 * stallPeriod},
		{"asks for more", 0, 50, ownedTime, ownedTime + stallPeriod},
		{"grows within its reservation", 800, 50, ownedTime, ownedTime + stallPeriod},
	} {
		simulate(t, 2, func(ctx context.Context, m *machine) {
			m.start(ctx, 1, func(ctx context.Context, j *Job) {
				_ = runPlan(ctx, j, 300, func() {
					_ = j.Acquire(ctx, c.reserved, Fail, func() bool { return true })
					for range 15 {
						m.compute(ctx, 100*time.Millisecond)
						_ = j.Acquire(ctx, c.growth, Fail, func() bool { return true })
						j.Use(c.growth)
						defer j.Use(-c.growth)
					}
				})
			})
			synctest.Wait()
			if waited := waitTime(m.startPlan(ctx, 1, 300, time.Millisecond)); waited < c.least || waited > c.most {
				t.Errorf("the wait for an owner that %s takes %v", c.name, waited)
			}
		})
	}
}

func TestTheTimeThatAnOwnerRanAloneDoesNotEndItsOwnership(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.start(ctx, 1, func(ctx context.Context, j *Job) {
			_ = runPlan(ctx, j, 600, func() {
				m.compute(ctx, 460*time.Millisecond)
				_ = j.Acquire(ctx, 100, Fail, func() bool { return true })
				m.compute(ctx, time.Second)
			})
		})
		time.Sleep(480 * time.Millisecond)
		if waited := waitTime(m.startPlan(ctx, 1, 300, time.Millisecond)); waited < stallPeriod {
			t.Errorf("the ownership ends %v after the second job has begun", waited)
		}
	})
}

func TestJobsThatLackMemoryHoldUpNoSmallerOne(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.startPlan(ctx, 1, 1000, time.Hour)
		for range 4 {
			m.startPlan(ctx, 1, 1200, time.Second)
		}
		if waited := waitTime(m.startPlan(ctx, 1, 500, time.Second)); waited > ownedTime+stallPeriod {
			t.Errorf("the wait takes %v", waited)
		}
	})
}

func TestAJobWithLocksPassesTheQueue(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		for range 20 {
			m.startPlan(ctx, 1, 1000, 500*time.Millisecond)
		}
		began := make(chan struct{})
		m.start(ctx, 1, func(ctx context.Context, j *Job) {
			j.NoteLocks()
			_ = runPlan(ctx, j, 1000, func() { close(began) })
		})
		if waited := waitTime(began); waited > 600*time.Millisecond {
			t.Errorf("the wait takes %v", waited)
		}
	})
}

func TestAUserDoesNotWaitForAllLargeJobsOfAnother(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		for range 50 {
			m.startPlan(ctx, 1, 1000, time.Second)
		}
		if waited := waitTime(m.startPlan(ctx, 2, 1000, time.Second)); waited > 2100*time.Millisecond {
			t.Errorf("the other user waits for %v", waited)
		}
	})
}

func TestNobodyWaitsForAJobThatHasStalled(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.start(ctx, 1, func(ctx context.Context, j *Job) {
			_ = runPlan(ctx, j, 1000, func() { <-j.Wanted() })
		})
		synctest.Wait()
		if waited := waitTime(m.startPlan(ctx, 1, 500, time.Millisecond)); waited > 2*stallPeriod {
			t.Errorf("the wait takes %v", waited)
		}
		if used := m.Stats().Memory; used < 1000 {
			t.Errorf("the first job was asked for memory that nobody lacks: %d bytes are used", used)
		}
		if waited := waitTime(m.startPlan(ctx, 1, 1200, time.Millisecond)); waited > stallPeriod {
			t.Errorf("the wait for its memory takes %v", waited)
		}
	})
}

// awaitInVain runs a job with some bytes that never gets more. The channel is closed when it gives
// up.
func (m *machine) awaitInVain(ctx context.Context, bytes int64) chan struct{} {
	gaveUp := make(chan struct{})
	m.start(ctx, 1, func(ctx context.Context, j *Job) {
		defer close(gaveUp)
		j.Use(bytes)
		defer j.Use(-bytes)
		_ = j.Acquire(ctx, 1, Fail, func() bool { return false })
	})
	synctest.Wait()
	return gaveUp
}

// The first job might be a cursor that has not yet been found to be idle.
func TestOptionalMemoryIsNotGivenToOneOwnerAfterTheOther(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.startPlan(ctx, 1, 500, time.Hour)
		time.Sleep(ownedTime + stallPeriod)
		m.start(ctx, 1, func(ctx context.Context, j *Job) {
			_ = runPlan(ctx, j, 0, func() {
				if j.TryReserve(500) {
					t.Error("a second job gets more than its share")
				}
				if !j.TryReserve(50) {
					t.Error("it does not get its share")
				}
			})
		})
		synctest.Wait()
	})
}

func TestAJobWaitsForAReleaseAsLongAsThereIsHope(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.start(ctx, 1, func(ctx context.Context, j *Job) {
			_ = runPlan(ctx, j, 1000, func() {
				m.compute(ctx, 40*time.Second)
				<-ctx.Done()
			})
		})
		synctest.Wait()
		if waited := waitTime(m.awaitInVain(ctx, 500)).Round(5 * time.Second); waited != 40*time.Second+maxIdleWait {
			t.Errorf("beside one that computes for 40 s and then stalls, the job waits for %v", waited)
		}
	})
	simulate(t, 2, func(ctx context.Context, m *machine) {
		older := m.awaitInVain(ctx, 900)
		if waited := waitTime(m.awaitInVain(ctx, 900)); waited > ownedTime+stallPeriod || waitTime(older) == 0 {
			t.Errorf("of two that wait for each other, the younger gives up after %v", waited)
		}
	})
}

func TestTheEndOfAContextEndsTheWaitForMemory(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		m.startPlan(ctx, 1, 1000, time.Hour)
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		ctx, job := m.Begin(ctx, Ticket{User: 1}, 0)
		defer job.End()
		err := runPlan(ctx, job, 1000, func() { t.Error("the job has got its memory") })
		reason, waits := job.Waits()
		if !errors.Is(err, context.DeadlineExceeded) || reason != "" || waits.Memory != 3*time.Second {
			t.Errorf("%v, %q, %+v", err, reason, waits)
		}
	})
}

func TestTheJobsOfAUserShareTheQuota(t *testing.T) {
	simulate(t, 2, func(ctx context.Context, m *machine) {
		began := make([]chan struct{}, 2)
		for i := range began {
			began[i] = make(chan struct{})
			ctx, job := m.Begin(ctx, Ticket{User: 1}, 200)
			m.running.Go(func() {
				defer job.End()
				_ = runPlan(ctx, job, 120, func() {
					close(began[i])
					m.compute(ctx, time.Second)
				})
			})
			synctest.Wait()
		}
		if waited := waitTime(m.startPlan(ctx, 2, 120, time.Millisecond)); waited > 0 {
			t.Errorf("another user waits for %v", waited)
		}
		if waited := waitTime(began[1]); waited < time.Second {
			t.Errorf("the second job waits only for %v", waited)
		}
	})
}

// Each job has two stages, and keeps its memory on all nodes until the second has ended everywhere.
// The requests reach the nodes in any order.
func TestJobsOnSeveralNodesEndInAnyCase(t *testing.T) {
	for seed := range uint64(30) {
		simulate(t, 2, func(ctx context.Context, first *machine) {
			r := rand.New(rand.NewPCG(seed, 0))
			nodes := []*machine{first, {Scheduler: New(2, 1600)}, {Scheduler: New(2, 1600)}}
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			var jobs sync.WaitGroup
			for i := range 12 {
				ticket := Ticket{User: r.Int64N(2), Order: int64(i + 1)}
				sizes, delays := r.Perm(700)[:2*len(nodes)], r.Perm(20)[:len(nodes)]
				jobs.Go(func() { runStages(ctx, nodes, ticket, sizes, delays) })
			}
			jobs.Wait()
			if ctx.Err() != nil || slices.ContainsFunc(nodes, func(m *machine) bool { return m.Stats().Memory != 0 }) {
				t.Errorf("seed %d: %v", seed, ctx.Err())
			}
		})
	}
}

func runStages(ctx context.Context, nodes []*machine, ticket Ticket, sizes, delays []int) {
	for stage := range 2 {
		var parts sync.WaitGroup
		kept := make([]int64, len(nodes))
		for i, m := range nodes {
			ctx, job := m.Begin(ctx, ticket, 0)
			defer job.End()
			bytes := int64(sizes[stage*len(nodes)+i])
			defer func() { m.keepOutput(job, -kept[i]) }()
			parts.Go(func() {
				time.Sleep(time.Duration(delays[i]) * time.Millisecond)
				_ = runPlan(ctx, job, bytes, func() { m.compute(ctx, 5*time.Millisecond) })
				kept[i] = m.keepOutput(job, bytes/2)
			})
		}
		parts.Wait()
	}
}

// keepOutput keeps the output of a stage in memory, and returns its bytes. As in package distribute,
// it goes to disk instead if outputs would leave less than a third to the operators.
func (m *machine) keepOutput(j *Job, bytes int64) int64 {
	if m.outputs.Add(bytes) > m.memory.limit/3*2 && bytes > 0 {
		m.outputs.Add(-bytes)
		return 0
	}
	j.Use(bytes)
	return bytes
}

// The first job is small for the engine, and the second is within its share of the quota.
func TestAJobIsAskedForItsMemoryIfTheQuotaIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(2, 1<<20)
		_, first := s.Begin(t.Context(), Ticket{User: 1}, 1000)
		defer first.End()
		_ = first.Acquire(t.Context(), 990, Fail, func() bool { return true })
		first.Use(990)
		go func() {
			select {
			case <-first.Wanted():
			case <-t.Context().Done():
			}
			first.Use(-990)
		}()
		ctx, second := s.Begin(t.Context(), Ticket{User: 1}, 1000)
		defer second.End()
		time.Sleep(2 * ownedTime)
		if err := second.Acquire(ctx, 20, Fail, func() bool { return first.Used() == 0 }); err != nil {
			t.Error(err)
		}
	})
}

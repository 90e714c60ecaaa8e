package schedule

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// statement is a model of a query. It grows in equal steps in the first half of its CPU time.
type statement struct {
	bytes  int64
	late   int64 // further bytes, which it needs in one piece after these steps
	cpu    time.Duration
	spills bool          // it can go on with the memory that it has, at half the speed
	idle   time.Duration // how long its reader pauses at the end
}

const (
	growthSteps = 10
	mixLimit    = 1 << 20
	mixStep     = 2 * time.Millisecond
)

// mix runs statements in simulated time, and enforces the limits as package exec does.
type mix struct {
	*Scheduler
	mu       sync.Mutex
	used     int64
	restarts int
	spills   int
}

func (m *mix) take(j *Job, n int64, fallback Fallback) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	ceiling := int64(mixLimit + mixLimit/4)
	if fallback == Spill {
		ceiling = mixLimit
	}
	if m.used+n > ceiling {
		return false
	}
	m.used += n
	j.Use(n)
	return true
}

func (m *mix) release(j *Job) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.used -= j.Used()
	j.Use(-j.Used())
}

func (m *mix) count(counter *int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	*counter++
}

func (m *mix) grow(ctx context.Context, j *Job, n int64, fallback Fallback) error {
	return j.Acquire(ctx, n, fallback, func() bool { return m.take(j, n, fallback) })
}

func computeFor(ctx context.Context, cpu time.Duration) error {
	for ; cpu > 0 && ctx.Err() == nil; cpu -= mixStep {
		time.Sleep(min(cpu, mixStep))
	}
	return ctx.Err()
}

// attempt runs the plan of s once. need is what it would have had when it failed.
func (m *mix) attempt(ctx context.Context, j *Job, s statement) (need int64, err error) {
	defer j.EndPlan()
	defer m.release(j)
	if err := j.BeginPlan(ctx, func() int64 { return s.bytes }); err != nil {
		return 0, err
	}
	rest, n := s.cpu, s.bytes/growthSteps
	for range growthSteps {
		fallback := Restart
		if s.spills && j.Used()+n > mixLimit/8 {
			fallback = Spill
		}
		err := m.grow(ctx, j, n, fallback)
		if errors.Is(err, ErrRefused) && fallback == Spill {
			m.count(&m.spills)
			rest *= 2
			break
		}
		slice := min(s.cpu/2, time.Second) / growthSteps
		if err == nil {
			err = computeFor(ctx, slice)
		}
		if err != nil {
			return j.Used() + n, err
		}
		rest -= slice
	}
	if err := m.grow(ctx, j, s.late, Restart); err != nil {
		return j.Used() + s.late, err
	}
	if err := computeFor(ctx, rest); err != nil {
		return 0, err
	}
	select {
	case <-time.After(s.idle):
	case <-ctx.Done():
	}
	return 0, nil
}

// run runs s, and returns how long it has waited for memory.
func (m *mix) run(ctx context.Context, s statement) (waited time.Duration, err error) {
	ctx, j := m.Begin(ctx, Ticket{User: 1}, 0)
	defer j.End()
	err = j.Work(ctx, func(ctx context.Context) error {
		for {
			need, err := m.attempt(ctx, j, s)
			if !errors.Is(err, ErrRestart) {
				return err
			}
			m.count(&m.restarts)
			if err := m.grow(ctx, j, need, Fail); err != nil {
				return err
			}
			m.release(j)
		}
	})
	_, waits := j.Waits()
	return waits.Memory, err
}

// runClients runs some statements on a number of clients, and returns how long that has taken.
func (m *mix) runClients(ctx context.Context, t *testing.T, clients int, all []statement) time.Duration {
	queue := make(chan statement, len(all))
	for _, s := range all {
		queue <- s
	}
	close(queue)
	var running sync.WaitGroup
	start := time.Now()
	for range clients {
		running.Go(func() {
			for s := range queue {
				if _, err := m.run(ctx, s); err != nil {
					t.Errorf("%+v: %v", s, err)
				}
			}
		})
	}
	running.Wait()
	return time.Since(start)
}

// simulateMixes calls f for several seeds. The machine has one thread, which a lone statement fills.
func simulateMixes(t *testing.T, f func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand)) {
	for seed := range uint64(testsize.Of(6, 6, 100)) {
		simulate(t, 1, func(ctx context.Context, on *machine) {
			on.Scheduler = New(1, mixLimit)
			ctx, cancel := context.WithTimeout(ctx, time.Hour)
			defer cancel()
			f(ctx, on.t, &mix{Scheduler: on.Scheduler}, rand.New(rand.NewPCG(seed, 0)))
		})
		if t.Failed() {
			t.Fatalf("the seed is %d", seed)
		}
	}
}

// randomStatement returns one of any size up to some bytes, most often a small one.
func randomStatement(r *rand.Rand, bytes int64, cpu time.Duration) statement {
	size := r.Float64() * r.Float64()
	return statement{bytes: int64(size*float64(bytes)) + growthSteps,
		cpu: time.Duration(size*r.Float64()*float64(cpu)) + mixStep, spills: r.IntN(2) == 0}
}

func randomStatements(r *rand.Rand, n int, bytes int64, cpu time.Duration) []statement {
	all := make([]statement, n)
	for i := range all {
		all[i] = randomStatement(r, bytes, cpu)
	}
	return all
}

// beside runs endless statements while f runs.
func (m *mix) beside(ctx context.Context, endless []statement, f func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	for _, s := range endless {
		s.cpu = time.Hour
		running.Go(func() { _, _ = m.run(ctx, s) })
	}
	f()
	cancel()
	running.Wait()
}

func TestWhatSucceedsAloneSucceedsInAnyMix(t *testing.T) {
	restarts := 0
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		all := randomStatements(r, 30, mixLimit/8*7, 5*time.Second)
		for i := range 6 {
			all[i].bytes, all[i].cpu = mixLimit/2+r.Int64N(mixLimit/8*3), 3*time.Second
			all[i+6].idle = time.Duration(r.IntN(20)) * time.Second
		}
		m.runClients(ctx, t, 2+r.IntN(20), all)
		restarts += m.restarts
	})
	if restarts == 0 {
		t.Error("no statement has had to restart")
	}
}

func TestNobodyWaitsLongBehindAnEndlessJobIfItsMemoryIsFree(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		held := r.Int64N(mixLimit / 3 * 2)
		m.beside(ctx, []statement{{bytes: held}}, func() {
			time.Sleep(time.Duration(r.IntN(1500)) * time.Millisecond)
			for _, s := range randomStatements(r, 20, mixLimit-held-held/8, time.Second) {
				if waited, err := m.run(ctx, s); err != nil || waited > 2*time.Second {
					t.Errorf("%+v waits for %v beside %d bytes: %v", s, waited, held, err)
				}
			}
		})
		if m.spills+m.restarts > 0 {
			t.Errorf("%d spills and %d restarts", m.spills, m.restarts)
		}
	})
}

func TestJobsThatCannotGoOnLeaveTheirMemoryToOthers(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		m.beside(ctx, []statement{{bytes: mixLimit / 2}}, func() {
			time.Sleep(2 * time.Second)
			tooLarge := statement{bytes: mixLimit / 8 * 7}
			m.beside(ctx, []statement{tooLarge, tooLarge, tooLarge}, func() {
				time.Sleep(time.Duration(r.IntN(10)) * time.Second)
				if took := m.runClients(ctx, t, 1, randomStatements(r, 10, mixLimit/3, time.Second)); took > time.Minute/2 {
					t.Errorf("the others take %v", took)
				}
			})
		})
	})
}

func TestManyClientsTakeAboutAsLongAsOne(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		all := randomStatements(r, 250, mixLimit/3*2, time.Second/2)
		one := m.runClients(ctx, t, 1, all)
		for _, clients := range []int{32, 200} {
			if many := m.runClients(ctx, t, clients, all); many > one+one/4 {
				t.Errorf("%d clients take %v, and one %v: %d spills, %d restarts", clients, many, one, m.spills, m.restarts)
			}
		}
	})
}

// Each statement takes some memory early, and much more in one piece after its ownership has ended.
func TestJobsThatRestartDoNotKeepTheOldestWaiting(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		all := make([]statement, 60)
		for i := range all {
			all[i] = statement{bytes: mixLimit/20 + r.Int64N(mixLimit/6), late: mixLimit/8 + r.Int64N(mixLimit/3),
				cpu: time.Duration(2000+r.IntN(2000)) * time.Millisecond}
		}
		one := m.runClients(ctx, t, 1, all)
		if many := m.runClients(ctx, t, len(all), all); many > one+one/8 {
			t.Errorf("many clients take %v, and one %v: %d restarts", many, one, m.restarts)
		}
	})
}

// Their waits for threads are the subject of turns_test.go.
func TestShortJobsHardlyWaitForMemoryBesideEightLongOnes(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		short := randomStatements(r, 200, mixLimit/50, 20*time.Millisecond)
		alone := m.runClients(ctx, t, 1, short)
		long := make([]statement, 8)
		for i := range long {
			long[i] = statement{bytes: r.Int64N(mixLimit / 3 * 2), spills: true}
		}
		m.beside(ctx, long, func() {
			time.Sleep(time.Duration(r.IntN(12_000)) * time.Millisecond)
			var all time.Duration
			for _, s := range short {
				waited, err := m.run(ctx, s)
				if err != nil {
					t.Errorf("%+v: %v", s, err)
				}
				all += waited
			}
			if all > alone {
				t.Errorf("they wait for %v, and alone take %v", all, alone)
			}
		})
	})
}

// The large job needs its memory in one piece, and at any time some of the others leave it less.
func TestALargeJobDoesNotStarveBesideClientsThatOverlap(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		others := make([]statement, 60)
		for i := range others {
			others[i] = statement{bytes: mixLimit / 4, cpu: time.Duration(1000+r.IntN(2000)) * time.Millisecond}
		}
		var running sync.WaitGroup
		defer running.Wait()
		running.Go(func() { m.runClients(ctx, t, 4, others) })
		time.Sleep(10 * time.Second)
		ctx, j := m.Begin(ctx, Ticket{User: 1}, 0)
		defer j.End()
		defer m.release(j)
		err := m.grow(ctx, j, mixLimit/8*7, Fail)
		if _, waits := j.Waits(); err != nil || waits.Memory > time.Minute {
			t.Errorf("it waits for %v: %v", waits.Memory, err)
		}
	})
}

func TestSmallJobsRestartIfTogetherTheyFillTheBudget(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		var jobs sync.WaitGroup
		start := time.Now()
		for range 50 {
			ctx, j := m.Begin(ctx, Ticket{User: 1}, 0)
			m.take(j, mixLimit/42, Restart)
			delay := time.Duration(1+r.IntN(10)) * time.Millisecond
			jobs.Go(func() {
				defer j.End()
				defer m.release(j)
				time.Sleep(delay)
				if err := m.grow(ctx, j, mixLimit/8, Restart); err != nil && !errors.Is(err, ErrRestart) {
					t.Error(err)
				}
			})
		}
		jobs.Wait()
		if took := time.Since(start); took >= restartDelay {
			t.Errorf("they take %v", took)
		}
	})
}

func TestJobsThatAllWaitRestartAtOnce(t *testing.T) {
	simulateMixes(t, func(ctx context.Context, t *testing.T, m *mix, r *rand.Rand) {
		var jobs sync.WaitGroup
		start := time.Now()
		for range 8 {
			ctx, j := m.Begin(ctx, Ticket{User: 1}, 0)
			m.take(j, mixLimit/7, Restart)
			delay := time.Duration(1+r.IntN(10)) * time.Millisecond
			jobs.Go(func() {
				defer j.End()
				defer m.release(j)
				time.Sleep(delay)
				_ = m.grow(ctx, j, mixLimit/7*5, Restart)
			})
		}
		jobs.Wait()
		if took := time.Since(start); took >= restartDelay {
			t.Errorf("they take %v", took)
		}
	})
}

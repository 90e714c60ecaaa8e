package schedule

import (
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Scheduler has the jobs of an engine. Any number of goroutines may use it and them.
type Scheduler struct {
	threads int
	procs   int // GOMAXPROCS
	epoch   time.Time

	threadTime func() time.Duration // tests replace it

	shared    atomic.Bool  // jobs are timed, because two have overlapped of late
	saturated atomic.Bool  // the workers leave Go no thread for other goroutines
	polled    atomic.Int64 // when a worker last let Go poll the network

	mu     sync.Mutex // guards the fields below, and those of jobs and workers
	users  map[int64]*user
	waited Waits // of all jobs so far

	overlapped time.Duration // when a job last began beside another

	running       []*Worker     // those with a turn
	ready         []*Job        // those with workers that wait for a turn, in round-robin order
	sinceRotation time.Duration // the CPU time since the last round-robin turn
	rotated       *Job          // the job that had it
	burst         int           // the number of further turns that this may have
	virtualTime   time.Duration // the greatest user.cpu that has won a turn by priority
	revoker       alarm

	memory   budget // has all jobs
	requests int    // the number of those that wait
	releases int    // counts the occasions on which memory may have become free
	monitor  alarm
}

// user has what the jobs of one user share.
type user struct {
	cpu   time.Duration
	quota budget // its limit is 0 if there is none
}

// New returns a scheduler for a number of threads, and a budget in bytes.
func New(threads int, memory int64) *Scheduler {
	s := &Scheduler{threads: threads, epoch: time.Now(), users: map[int64]*user{}, threadTime: threadTime}
	s.memory, s.procs = engineBudget(memory), runtime.GOMAXPROCS(0)
	s.revoker = alarm{mu: &s.mu, delay: gracePeriod, ring: s.revokeTurns}
	s.monitor = alarm{mu: &s.mu, delay: stallPeriod, ring: s.findStalls}
	return s
}

func (s *Scheduler) now() time.Duration { return time.Since(s.epoch) }

// Ticket identifies a job on all nodes.
type Ticket struct {
	User  int64         `json:",omitempty"`
	Order int64         // older jobs have less; 0 asks for a new job
	CPU   time.Duration `json:",omitempty"` // what the job has had on its coordinator

	HasLocks bool `json:",omitempty"` // see Job.NoteLocks
}

// Background is the Ticket.User of compaction and repair. They get the share of one user.
const Background = -1

// userDelay makes a job younger for each job that its user has already. So the many statements of
// one user do not all get memory before the one of another.
const userDelay = time.Second

// Begin starts a job, and returns a context that has it. If the job of ctx or of t is running, that
// gets one more part instead. Each Begin needs an End. quota is the memory for all jobs of the
// user, or 0. A nil Scheduler returns a nil Job.
func (s *Scheduler) Begin(ctx context.Context, t Ticket, quota int64) (context.Context, *Job) {
	if s == nil {
		return ctx, nil
	}
	j := JobOf(ctx)
	s.mu.Lock()
	defer s.mu.Unlock()
	if j == nil || j.scheduler != s || j.parts == 0 {
		j = s.findOrAdd(t, quota)
		ctx = context.WithValue(ctx, jobKey{}, j)
	}
	j.parts++
	j.addUnseenCPU(max(t.CPU-j.cpu, 0))
	if t.HasLocks {
		j.NoteLocks()
	}
	return ctx, j
}

func (s *Scheduler) findOrAdd(t Ticket, quota int64) *Job {
	u := s.users[t.User]
	if u == nil {
		u = new(user)
		s.users[t.User] = u
	}
	u.quota.setQuota(quota)
	own, now := u.quota.jobs, time.Now()
	if t.Order == 0 {
		t.Order = now.Add(time.Duration(len(own)) * userDelay).UnixNano()
		if len(own) > 0 {
			t.Order = max(t.Order, own[len(own)-1].ticket.Order+1+rand.Int64N(orderJitter))
		}
	}
	at, found := slices.BinarySearchFunc(own, t, compareTicket)
	if found {
		return own[at]
	}
	j := &Job{scheduler: s, user: u, ticket: t, since: now.Sub(s.epoch)}
	j.began, j.trimmed = j.since, j.since
	j.allowed.Store(j.freeBytes())
	s.noteArrival(j.since)
	s.revokeForArrival(j.since)
	u.quota.add(j)
	s.memory.add(j)
	return j
}

// sharedTime is how long after an overlap a job is timed although it begins alone. So it does not
// keep the next statement from arriving.
const sharedTime = 500 * time.Millisecond

// noteArrival decides whether jobs are timed, before a new one is added.
func (s *Scheduler) noteArrival(now time.Duration) {
	switch {
	case len(s.memory.jobs) > 0:
		if !s.shared.Swap(true) {
			first := s.memory.jobs[0]
			first.addUnseenCPU(now - first.since) // it has not been timed
		}
		s.overlapped = now
	case now-s.overlapped > sharedTime:
		s.shared.Store(false)
	}
}

// orderJitter keeps two coordinators from giving the same order to the next job of a user.
const orderJitter = 1 << 16

// Stats are the figures of a Scheduler.
type Stats struct {
	ForThread, ForMemory int   // the jobs that wait now
	Waited               Waits // by all jobs so far
	Memory               int64 // bytes that the jobs use
}

// Stats returns the current figures.
func (s *Scheduler) Stats() (stats Stats) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	for _, j := range s.memory.jobs {
		j.updateWaits(now)
		stats.Memory += j.used.Load()
		switch j.reason {
		case ForThread:
			stats.ForThread++
		case ForMemory:
			stats.ForMemory++
		}
	}
	stats.Waited = s.waited
	return stats
}

// Waiting returns what the jobs wait for, by their Ticket.Order.
func (s *Scheduler) Waiting() map[int64]Reason {
	s.mu.Lock()
	defer s.mu.Unlock()
	reasons := map[int64]Reason{}
	for _, j := range s.memory.jobs {
		if j.reason != "" {
			reasons[j.ticket.Order] = j.reason
		}
	}
	return reasons
}

// Using returns the bytes of memory that the jobs use, by their Ticket.Order.
func (s *Scheduler) Using() map[int64]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	bytes := map[int64]int64{}
	for _, j := range s.memory.jobs {
		bytes[j.ticket.Order] += j.used.Load()
	}
	return bytes
}

// alarm calls ring after a delay. Both ring and the caller of set hold mu.
type alarm struct {
	mu    *sync.Mutex
	delay time.Duration
	ring  func()
	isSet bool
}

// set starts the delay, unless that is running.
func (a *alarm) set() {
	if a.isSet {
		return
	}
	a.isSet = true
	time.AfterFunc(a.delay, func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.isSet = false
		a.ring()
	})
}

// without removes x from all, and keeps the order.
func without[T comparable](all []T, x T) []T {
	if i := slices.Index(all, x); i >= 0 {
		return slices.Delete(all, i, i+1)
	}
	return all
}

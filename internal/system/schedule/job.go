package schedule

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"
)

// Job is the work of a statement on one node, or work in the background. A nil Job never waits.
type Job struct {
	scheduler *Scheduler
	user      *user
	ticket    Ticket
	used      atomic.Int64 // bytes of memory
	peak      atomic.Int64 // the most of used since trimmed
	allowed   atomic.Int64 // used may grow to this without asking
	hasLocks  atomic.Bool  // see NoteLocks
	mayWait   atomic.Bool  // see MayWait

	parts   int // the calls of Begin that have no End yet
	cpu     time.Duration
	turns   int       // the workers that have a turn
	workers []*Worker // those that wait for one

	began    time.Duration
	plans    int // the calls of BeginPlan that have no EndPlan yet
	claims   [2]claim
	reserved int64 // bytes that were granted
	grown    growth
	trimmed  time.Duration // see trimReservation
	requests []*request    // of the goroutines that wait for memory
	stalled  bool
	checked  bool          // the monitor has seen the job at the start of its period
	activity time.Duration // activeTime then
	wanted   chan struct{} // see Wanted; may be nil
	isWanted bool

	blockedFrom time.Duration // when it first could only wait for memory; 0 before
	retries     bool          // see TryRetry

	reason Reason
	since  time.Duration // when waits was brought up to date
	waits  Waits
	added  Waits // see AddWaits
}

type jobKey struct{}

// JobOf returns the job of ctx, or nil.
func JobOf(ctx context.Context) *Job {
	j, _ := ctx.Value(jobKey{}).(*Job)
	return j
}

// compareTicket is negative if j is older than the job of t.
func compareTicket(j *Job, t Ticket) int {
	return cmp.Or(cmp.Compare(j.ticket.Order, t.Order), cmp.Compare(j.ticket.User, t.User))
}

func (j *Job) isOlder(other *Job) bool { return compareTicket(j, other.ticket) < 0 }

// Ticket returns the ticket with which other nodes work for j.
func (j *Job) Ticket() Ticket {
	if j == nil {
		return Ticket{}
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	return Ticket{User: j.ticket.User, Order: j.ticket.Order, CPU: j.cpu, HasLocks: j.hasLocks.Load()}
}

// HasOverlapped reports whether another job has run beside j.
func (j *Job) HasOverlapped() bool {
	if j == nil {
		return false
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	return j.scheduler.shared.Load() && j.scheduler.overlapped >= j.began
}

// NoteLocks says that j holds locks, for which other jobs may wait. It then gets memory sooner.
func (j *Job) NoteLocks() {
	if j != nil {
		j.hasLocks.Store(true)
	}
}

// End ends a part of the job. After the last one, its memory no longer counts.
func (j *Job) End() {
	if j == nil {
		return
	}
	s := j.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	j.parts--
	if j.parts == 0 {
		for len(j.requests) > 0 {
			j.requests[0].end()
		}
		j.user.quota.remove(j)
		s.memory.remove(j)
	}
	if j.parts == 0 || j.plans == 0 {
		j.releaseMemory()
	}
}

// Reason is what a job waits for, in the words that users see. It is "" if the job does not wait.
type Reason string

// The reasons. A job waits for a thread if none of its workers has a turn.
const (
	ForThread Reason = "thread"
	ForMemory Reason = "memory"
)

// Waits is how long a job has waited for each reason, and for locks.
type Waits struct {
	Thread, Memory time.Duration
	Lock           time.Duration `json:",omitzero"` // only AddWaits counts this
}

func (w *Waits) add(reason Reason, d time.Duration) {
	switch reason {
	case ForThread:
		w.Thread += d
	case ForMemory:
		w.Memory += d
	}
}

// Since returns what was added to earlier.
func (w Waits) Since(earlier Waits) Waits {
	return Waits{w.Thread - earlier.Thread, w.Memory - earlier.Memory, w.Lock - earlier.Lock}
}

func (w Waits) plus(other Waits) Waits {
	return Waits{w.Thread + other.Thread, w.Memory + other.Memory, w.Lock + other.Lock}
}

// AddWaits counts what j has waited on other nodes, or for locks.
func (j *Job) AddWaits(w Waits) {
	if j == nil || w == (Waits{}) {
		return
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	j.added = j.added.plus(w)
}

// Waits returns what j waits for on this node now, and how long it has waited so far.
func (j *Job) Waits() (Reason, Waits) {
	if j == nil {
		return "", Waits{}
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	j.updateWaits(j.scheduler.now())
	return j.reason, j.waits.plus(j.added)
}

// updateWaits must follow each change of what j waits for.
func (j *Job) updateWaits(now time.Duration) {
	j.waits.add(j.reason, now-j.since)
	j.scheduler.waited.add(j.reason, now-j.since)
	j.since = now
	switch {
	case len(j.requests) > 0:
		j.reason = ForMemory
	case j.turns == 0 && len(j.workers) > 0:
		j.reason = ForThread
	default:
		j.reason = ""
	}
}

package schedule

import (
	"slices"
	"time"
)

// MayWait says that j runs Go code of the user, which may wait without telling anybody. From now
// on, the workers of j lend their turns to others, unless they are seen to compute.
func (j *Job) MayWait() {
	if j != nil {
		j.mayWait.Store(true)
	}
}

// revokeForArrival passes on one turn of a job that may wait, because a new job may be a query for
// which the holder waits. The stopwatch would miss that wait, since Go tends to run the query on the
// same thread.
func (s *Scheduler) revokeForArrival(now time.Duration) {
	if i := slices.IndexFunc(s.running, func(w *Worker) bool { return w.job.mayWait.Load() }); i >= 0 {
		s.endTurn(s.running[i], now)
		s.dispatch(now)
	}
}

// maxLoans is the most turns that a worker lends on the evidence of one wait.
const maxLoans = 64

// stopwatch compares the length of each time slice of a worker with the CPU time of its thread, and
// so decides whether the worker lends its next turn. Scheduler.mu guards it.
//
// Go does not tell the CPU time of a goroutine. While a worker waits without a turn, another one may
// use its thread. So a worker that waited with a turn lends ever more before it keeps one again.
type stopwatch struct {
	isRunning bool
	began     time.Duration // as a time of the scheduler
	cpu       time.Duration // of the thread, at that time
	isLent    bool          // the turn of this slice

	computes bool // the worker keeps its next turn; a new worker lends the first
	loans    int  // the further turns that it lends although it seems to compute
	backoff  int  // loans after the last wait with a turn
}

// beginSlice starts the stopwatch of w, which has just got a turn, and lends that if w may not
// need it. Then w goes on without a turn until the slice ends.
func (s *Scheduler) beginSlice(w *Worker) {
	cpu := s.threadTime()
	s.mu.Lock()
	defer s.mu.Unlock()
	now, c := s.now(), &w.stopwatch
	c.isRunning, c.began, c.cpu, c.isLent = true, now, cpu, !c.computes
	if c.isLent {
		s.endTurn(w, now)
		s.dispatch(now)
		w.lentUntil.Store(int64(now + timeSlice))
	}
}

// endSlice reads the stopwatch of w, which has run until stopped.
func (s *Scheduler) endSlice(w *Worker, stopped time.Duration) {
	cpu := s.threadTime()
	s.mu.Lock()
	defer s.mu.Unlock()
	c := &w.stopwatch
	if !c.isRunning {
		return
	}
	c.isRunning = false
	elapsed, used := stopped-c.began, cpu-c.cpu
	isSameThread := used >= 0 && used <= s.now()-c.began+timeSlice
	if !isSameThread {
		used = 0
	}
	if c.isLent {
		s.charge(w.job, used)
	}
	if elapsed >= timeSlice/2 { // a shorter time tells little
		c.note(used < elapsed/4*3)
	}
}

// note takes the outcome of a slice into account.
func (c *stopwatch) note(hasWaited bool) {
	switch {
	case hasWaited && !c.isLent:
		c.computes, c.loans = false, c.backoff
		c.backoff = min(2*c.backoff+1, maxLoans)
	case hasWaited:
	case !c.isLent:
		c.backoff /= 2
	case c.loans > 0:
		c.loans--
	default:
		c.computes = true
	}
}

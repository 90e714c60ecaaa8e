package schedule

import (
	"math/bits"
	"time"
)

const (
	timeSlice   = 500 * time.Microsecond
	gracePeriod = 2 * time.Millisecond  // after the slice, until the turn may be revoked
	maxCharge   = 10 * time.Millisecond // a turn that took longer has probably waited
	rotation    = 5 * timeSlice         // the CPU time in which one slice goes round robin
	firstLevel  = 2 * time.Millisecond  // the CPU time with the highest priority
	userCredit  = 50 * time.Millisecond // the most that a user saves up by being idle

	// A job fills the caches in its first slice. So unless a short job waits, the round-robin turn is
	// followed by further ones, and the next round comes that much later.
	maxBurst    = 15
	shortLevels = 3
)

// level is the priority of j, where less is better. It rises whenever the CPU time has doubled.
// Within a level the oldest job runs, so jobs seldom displace each other from the caches.
func (j *Job) level() int { return bits.Len64(uint64(j.cpu / firstLevel)) }

// precedes reports whether j should get a turn before other.
func (j *Job) precedes(other *Job) bool {
	switch {
	case j.user.cpu != other.user.cpu:
		return j.user.cpu < other.user.cpu
	case j.level() != other.level():
		return j.level() < other.level()
	}
	return j.isOlder(other)
}

// requestTurn ends the turn of w, which has computed until stopped, and asks for the next. It
// returns nil if w has that at once, or else a channel to wait for.
func (s *Scheduler) requestTurn(w *Worker, stopped time.Duration) <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w.queued != nil {
		return w.queued
	}
	j, now := w.job, s.now()
	s.endTurn(w, stopped)
	j.user.cpu = max(j.user.cpu, s.virtualTime-userCredit)
	if len(j.workers) == 0 {
		s.ready = append(s.ready, j)
	}
	j.workers = append(j.workers, w)
	s.dispatch(now)
	if w.until.Load() == 0 {
		w.queued = make(chan struct{})
		j.updateWaits(now)
	}
	return w.queued
}

// dequeue ends the wait of w. Its job goes to the end of the round.
func (s *Scheduler) dequeue(w *Worker) {
	j := w.job
	j.workers, s.ready = without(j.workers, w), without(s.ready, j)
	if len(j.workers) > 0 {
		s.ready = append(s.ready, j)
	}
	if w.queued != nil {
		close(w.queued)
		w.queued = nil
	}
}

// dispatch hands out the free turns.
func (s *Scheduler) dispatch(now time.Duration) {
	for len(s.running) < s.threads && len(s.ready) > 0 {
		j := s.nextJob()
		w := j.workers[0]
		w.until.Store(int64(now + timeSlice))
		s.running = append(s.running, w)
		j.turns++
		s.dequeue(w)
		j.updateWaits(now)
	}
	s.saturated.Store(len(s.running) >= s.procs)
	if len(s.ready) > 0 {
		s.revoker.set()
	}
}

func (s *Scheduler) nextJob() *Job {
	best := s.ready[0]
	if s.sinceRotation >= rotation && len(s.ready) > 1 {
		s.sinceRotation, s.rotated, s.burst = 0, best, maxBurst
		return best
	}
	for _, j := range s.ready[1:] {
		if j.precedes(best) {
			best = j
		}
	}
	if s.burst > 0 && len(s.rotated.workers) > 0 && best.level() >= shortLevels {
		s.burst, s.sinceRotation = s.burst-1, s.sinceRotation-rotation
		return s.rotated
	}
	s.virtualTime = max(s.virtualTime, best.user.cpu)
	return best
}

// endTurn takes the turn of w, if it has one, and charges for the time until stopped.
func (s *Scheduler) endTurn(w *Worker, stopped time.Duration) {
	until := time.Duration(w.until.Swap(0))
	if until == 0 {
		return
	}
	j := w.job
	s.charge(j, stopped-(until-timeSlice))
	s.running = without(s.running, w)
	j.turns--
	j.updateWaits(max(stopped, j.since))
}

// charge counts the CPU time of a slice.
func (s *Scheduler) charge(j *Job, cpu time.Duration) {
	cpu = min(max(cpu, 0), maxCharge)
	j.cpu += cpu
	j.user.cpu += cpu
	s.sinceRotation += cpu
}

// endTurns passes on the turns of some workers.
func (s *Scheduler) endTurns(ends func(*Worker) bool) {
	now := s.now()
	for i := len(s.running) - 1; i >= 0; i-- {
		if ends(s.running[i]) {
			s.endTurn(s.running[i], now)
		}
	}
	s.dispatch(now)
}

// revokeTurns passes on the turns that were not renewed in time.
func (s *Scheduler) revokeTurns() {
	overdue := int64(s.now() - gracePeriod)
	s.endTurns(func(w *Worker) bool { return w.until.Load() <= overdue })
}

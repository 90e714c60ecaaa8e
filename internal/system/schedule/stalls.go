package schedule

import "time"

const (
	// A job has stalled if it was active for less than minActivity in a stallPeriod.
	stallPeriod = 250 * time.Millisecond
	minActivity = stallPeriod / 10

	// reservationTime is the CPU time after which a job loses what it has reserved but does not use.
	reservationTime = time.Second
)

// activeTime returns how long j has computed, or waited for a thread.
func (j *Job) activeTime() time.Duration { return j.cpu + j.waits.Thread }

// startMonitor begins a stallPeriod, unless one is running.
func (s *Scheduler) startMonitor() {
	if s.monitor.isSet {
		return
	}
	for _, j := range s.memory.jobs {
		j.checked, j.activity = true, j.activeTime()
	}
	s.monitor.set()
}

// findStalls ends a stallPeriod. The next follows as long as a job waits or has stalled.
func (s *Scheduler) findStalls() {
	now, anyStalled := s.now(), false
	for _, j := range s.memory.jobs {
		j.updateWaits(now)
		if j.request != nil || !j.checked {
			continue
		}
		j.stalled = j.activeTime()-j.activity < minActivity
		if j.stalled || j.cpu-j.reservedAt > reservationTime {
			j.setReserved(j.used.Load())
			j.disownIfNeedless()
		}
		anyStalled = anyStalled || j.stalled
	}
	s.grantRequests()
	if s.requests > 0 || anyStalled {
		s.startMonitor()
	}
}

// disownIfNeedless ends the ownership of a job that has stalled, or fits beside another owner.
func (j *Job) disownIfNeedless() {
	for _, b := range j.budgets() {
		if b.owner != j {
			continue
		}
		b.count()
		if j.stalled || b.fitsBeside(b.active, j.size()) {
			b.owner = nil
		}
	}
}

// Wanted returns a channel that is closed once j is not small, and another job waits for memory.
// From then on, j should not let its reader hold it up.
func (j *Job) Wanted() <-chan struct{} {
	if j == nil {
		return nil
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	return j.wantedChannel()
}

func (j *Job) wantedChannel() chan struct{} {
	if j.wanted == nil {
		j.wanted = make(chan struct{})
	}
	return j.wanted
}

func (s *Scheduler) markWanted() {
	for _, j := range s.memory.jobs {
		if !j.isWanted && j.reason != ForMemory && j.used.Load() > j.limit()/32 {
			j.isWanted = true
			close(j.wantedChannel())
		}
	}
}

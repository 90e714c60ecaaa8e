package schedule

import "time"

const (
	// A job has stalled if it was active for less than minActivity in a stallPeriod.
	stallPeriod = 250 * time.Millisecond
	minActivity = stallPeriod / 10

	// reservationTime is the time after which a job loses what it has reserved but not used.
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

// findStalls ends a stallPeriod. The next follows as long as a job waits, has stalled, or has owned
// a budget.
func (s *Scheduler) findStalls() {
	now, goesOn := s.now(), false
	for _, j := range s.memory.jobs {
		if s.shared.Load() { // otherwise j is not timed
			j.updateWaits(now)
			if len(j.requests) == 0 && j.checked {
				j.stalled = j.activeTime()-j.activity < minActivity
			}
			j.endUnusedOwnership(now)
		}
		j.trimReservation(now)
		hasOwned := j.claims[0].ownedUntil != 0 || j.claims[1].ownedUntil != 0
		goesOn = goesOn || j.stalled || hasOwned
	}
	s.releases++ // memory is also released within plans
	s.decideRequests()
	if goesOn || s.requests > 0 {
		s.startMonitor()
	}
}

// growth is the state of a job when it was last seen to grow.
type growth struct {
	cpu  time.Duration
	used int64
}

func (j *Job) noteGrowth() { j.grown = growth{j.cpu, j.used.Load()} }

// addUnseenCPU counts time that j has had alone or on another node. It may have grown all along.
func (j *Job) addUnseenCPU(d time.Duration) {
	j.cpu += d
	j.grown.cpu += d
}

// endUnusedOwnership ends the time for which j can own its budgets, if it has stopped growing, as a
// join does after its build. That is so once it has had a quarter of the threads for a stallPeriod
// without asking for more, or using an eighth more.
func (j *Job) endUnusedOwnership(now time.Duration) {
	if j.used.Load() > j.grown.used+j.grown.used/8 {
		j.noteGrowth()
	}
	if len(j.requests) > 0 || j.cpu-j.grown.cpu < stallPeriod*time.Duration(j.scheduler.threads)/4 {
		return
	}
	for _, b := range j.budgets() {
		if b.owner == j {
			j.claims[b.index].ownedUntil = now
		}
	}
}

// trimReservation leaves j the most that it has used of late. So a job that works in rounds finds
// its memory again in the next.
func (j *Job) trimReservation(now time.Duration) {
	used := j.used.Load()
	if j.stalled {
		j.setReserved(used)
	} else if now-j.trimmed >= reservationTime {
		j.setReserved(min(j.reserved, j.peak.Swap(used)))
		j.trimmed = now
	}
}

package schedule

import (
	"context"
	"slices"
	"time"
)

// request is a call of Acquire that has to ask.
type request struct {
	job      *Job
	bytes    int64 // beside those that the job uses
	fallback Fallback

	takeFailed bool // the memory was granted, but not there
	releases   int  // Scheduler.releases at that time

	lacksIn   *budget       // admits the job, but has too little free; may be nil
	lacksFrom time.Duration // when that was first so
	hopeAt    time.Duration // when a job that could end that was last seen computing
	starves   bool          // see budget.starves

	err   error
	ended chan struct{} // nil unless the caller waits
}

// await waits for the decision on r.
func (r *request) await(ctx context.Context) error {
	ended := r.submit()
	if ended == nil {
		return r.err
	}
	select {
	case <-ended:
		return r.err
	case <-ctx.Done():
	}
	s := r.job.scheduler
	s.mu.Lock()
	if r.ended != nil {
		r.end()
	}
	s.mu.Unlock() // a Worker takes it in Err
	return context.Cause(ctx)
}

// submit returns nil if r is decided at once, or else a channel that is closed when it is.
func (r *request) submit() chan struct{} {
	j, s := r.job, r.job.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	r.err, r.releases = nil, s.releases
	if j.parts == 0 {
		if r.takeFailed {
			r.err = ErrRefused
		}
		return nil
	}
	now := s.now()
	j.stalled = false
	j.count(now)
	if s.memory.hasQueue(now) || j.user.quota.hasQueue(now) {
		s.decideRequests()
		j.count(now)
	}
	if r.decide(now) {
		return nil
	}
	ended := make(chan struct{})
	r.ended, j.requests = ended, append(j.requests, r)
	s.requests++
	j.pause()
	j.updateWaits(now)
	s.startMonitor()
	if used := j.used.Load(); j.reserved > used || r.lacksIn != nil {
		j.setReserved(min(j.reserved, used))
		s.decideRequests()
	}
	return ended
}

// hasQueue reports whether b has no owner, but a job that waits and could become that. This is so
// between the end of an ownership and the next call of decideRequests.
func (b *budget) hasQueue(now time.Duration) bool {
	isQueued := func(j *Job) bool { return len(j.requests) > 0 && !j.lacks() && b.admits(j, now) }
	return b.limit > 0 && b.owner == nil && slices.ContainsFunc(b.jobs, isQueued)
}

// lacks reports whether j waits for memory that is not free.
func (j *Job) lacks() bool {
	return slices.ContainsFunc(j.requests, func(r *request) bool { return r.lacksIn != nil })
}

// decide reports whether r is granted or refused, and sets r.err. The budgets must be counted.
func (r *request) decide(now time.Duration) bool {
	j := r.job
	r.starves = false
	bytes := j.used.Load() + r.bytes
	var large []*budget
	var short *budget // has too little free
	for _, b := range j.budgets() {
		others := b.others(j)
		isLarge := bytes > max(b.share(others), j.allowed.Load())
		if b.limit == 0 || !isLarge && !r.takeFailed {
			continue
		}
		if isLarge {
			if !b.admits(j, now) {
				return r.lacksIn != nil && r.tryRestart(now) // older jobs may need its memory
			}
			large = append(large, b)
		}
		if bytes > b.limit-others.total && bytes <= b.limit { // take refuses more than the limit
			short = b
		}
	}
	if short == nil && r.takeFailed && r.releases == j.scheduler.releases {
		short = &j.scheduler.memory
	}
	if short != nil && !r.resolve(short, bytes, now) {
		return false
	}
	if r.err == ErrRestart {
		return true
	}
	if r.err != nil {
		bytes = 0
	}
	j.grant(bytes, bytes+bytes/8, large, now) // the next calls need no lock
	return true
}

// decideRequests decides all that it can, for the oldest jobs first. But every other owner is a job
// with locks, if one waits.
func (s *Scheduler) decideRequests() {
	if s.requests == 0 {
		return
	}
	now := s.now()
	s.memory.count(now)
	if !s.memory.hadLocks {
		s.decideFor(now, func(j *Job) bool { return j.hasLocks.Load() })
	}
	s.decideFor(now, func(*Job) bool { return true })
}

// decideFor is decideRequests for some jobs.
func (s *Scheduler) decideFor(now time.Duration, isChosen func(*Job) bool) {
	var counted *user
	for _, j := range s.memory.jobs {
		for i := 0; i < len(j.requests) && isChosen(j); {
			if counted != j.user {
				j.user.quota.count(now)
				counted = j.user
			}
			r := j.requests[i]
			lackedIn, starved := r.lacksIn, r.starves
			isDecided := r.decide(now)
			if isDecided {
				r.end()
			} else {
				i++
			}
			if isDecided || r.lacksIn != lackedIn || r.starves != starved {
				j.count(now)
			}
		}
	}
}

// end ends the wait for r.
func (r *request) end() {
	j := r.job
	close(r.ended)
	r.ended, j.requests, j.checked = nil, without(j.requests, r), false
	j.scheduler.requests--
	j.updateWaits(j.scheduler.now())
}

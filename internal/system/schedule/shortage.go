package schedule

import (
	"slices"
	"time"
)

const (
	// A job waits for one that has computed at most patience times as long, beside ownedTime. So it
	// loses no more by waiting for an endless job than a few times what spilling would cost it.
	patience = 4

	// restartDelay is how long a job keeps its memory while it waits, if others lack memory too.
	// It applies only as long as some job computes.
	restartDelay = time.Second

	// admissionPause is how long a job that has begun and lacks memory holds up younger ones,
	// counted also from each restart. It needs a limit, since an endless job may have that memory.
	admissionPause = 4 * time.Second

	// maxIdleWait is how long a job waits for memory that only stalled jobs have. They may be waiting
	// for this very job.
	maxIdleWait = 30 * time.Second
)

// resolve is decide for a job that is admitted, if other jobs leave less than its bytes of b.
func (r *request) resolve(b *budget, bytes int64, now time.Duration) bool {
	j := r.job
	if r.lacksIn == nil {
		r.lacksFrom, r.hopeAt = now, now
	}
	r.lacksIn = b
	b.markWanted(j)
	missing := bytes + b.others(j).total - b.limit
	if soon := r.freedSoon(b); soon > 0 && soon >= missing {
		r.hopeAt = now
		return false
	}
	if r.fallback == Spill {
		r.err = ErrRefused
		return true
	}
	takeFailed := r.takeFailed && r.releases == j.scheduler.releases
	if !takeFailed && missing <= b.overdraft {
		return true
	}
	if j.blockedFrom == 0 {
		j.blockedFrom = now
	}
	r.starves = b.starves(j, missing-b.overdraft, now)
	if !r.starves && r.tryRestart(now) {
		return true
	}
	if b.isBusy(j) {
		r.hopeAt = now
	}
	if now-r.hopeAt < maxIdleWait && !r.isDeadlocked(b) {
		return false
	}
	if r.takeFailed { // otherwise take gets one try
		r.err = ErrRefused
	}
	return true
}

// pausesAdmission reports whether new jobs wait for r. They would take the memory that others
// release, lack some too, and restart, while the jobs that have begun never get enough.
func (r *request) pausesAdmission(now time.Duration) bool {
	j, b := r.job, r.lacksIn
	if j.claims[b.index].ownedUntil == 0 || b.isSmall(j) {
		return false
	}
	return now < b.pausedUntil || now-r.lacksFrom < admissionPause && b.isBusy(j)
}

// freedSoon returns the memory of the jobs that are worth waiting for. These compute and are not
// much longer than the job of r, or they are older and will spill in the end. Later arrivals do not
// count, or the wait might never end.
func (r *request) freedSoon(b *budget) (bytes int64) {
	j := r.job
	for _, other := range b.jobs {
		if other == j || other.stalled || other.began > r.lacksFrom {
			continue
		}
		isShort := len(other.requests) == 0 && other.cpu < ownedTime+patience*j.cpu
		if isShort || other.isOlder(j) && other.lacksWith(Spill) {
			bytes += other.size()
		}
	}
	return bytes
}

// starves reports whether j lacks some bytes only because of jobs that have begun in the last part
// of its wait. It then holds up younger ones, or new jobs could take the place of these forever.
// An endless job soon ceases to count.
func (b *budget) starves(j *Job, missing int64, now time.Duration) bool {
	var recent int64
	for _, other := range b.jobs {
		isRecent := patience*(now-other.began) < now-j.blockedFrom
		if isRecent && !other.stalled && other.claims[b.index].ownedUntil != 0 {
			recent += other.size()
		}
	}
	return missing > 0 && recent >= missing
}

// lacksWith reports whether j waits for memory that is not free, and has a fallback.
func (j *Job) lacksWith(fallback Fallback) bool {
	return slices.ContainsFunc(j.requests, func(r *request) bool {
		return r.lacksIn != nil && r.fallback == fallback
	})
}

// tryRestart refuses r with ErrRestart if its job must restart, and reports whether it has.
func (r *request) tryRestart(now time.Duration) bool {
	if !r.mustRestart(now) {
		return false
	}
	j, b := r.job, r.lacksIn
	r.err, b.pausedUntil = ErrRestart, now+admissionPause
	j.claims[b.index].ownedUntil = 0 // it queues again
	b.disown(j)
	return true
}

// mustRestart reports whether the job of r has to release its memory for another that lacks some.
// Of those that can, the youngest does.
func (r *request) mustRestart(now time.Duration) bool {
	j, b := r.job, r.lacksIn
	if r.fallback != Restart || now-r.lacksFrom < restartDelay && b.isBusy(j) {
		return false
	}
	spared := b.sparedBytes()
	if j.used.Load() <= spared {
		return false
	}
	isWanted := false
	for _, other := range b.jobs {
		if j.isOlder(other) && other.lacksWith(Restart) && other.used.Load() > spared {
			return false
		}
		isWanted = isWanted || other != j && other.lacks()
	}
	return isWanted
}

// sparedBytes returns the memory up to which a job does not restart. That is what a small job has,
// unless the small jobs that lack memory and can restart together have more than the shared part.
func (b *budget) sparedBytes() int64 {
	var held int64
	for _, j := range b.jobs {
		if b.isSmall(j) && j.lacksWith(Restart) {
			held += j.used.Load()
		}
	}
	if held > b.shared {
		return 0
	}
	return b.smallBytes()
}

// isBusy reports whether a job other than j computes, unless it is small and short.
func (b *budget) isBusy(j *Job) bool {
	return slices.ContainsFunc(b.jobs, func(other *Job) bool {
		computes := other != j && !other.stalled && len(other.requests) == 0
		return computes && (other.isLong() || !b.isSmall(other))
	})
}

// OthersCompute reports whether a job other than j computes, unless it is small and short.
func (j *Job) OthersCompute() bool {
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	j.scheduler.startMonitor()
	return j.scheduler.memory.isBusy(j)
}

// TryRetry reports whether j may run a plan again that has lacked disk space. Only one job does so
// at a time, not counting those that have stalled: they may be waiting for j.
func (j *Job) TryRetry() bool {
	s := j.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	s.startMonitor()
	isRetrying := func(other *Job) bool { return other != j && other.retries && !other.stalled }
	if slices.ContainsFunc(s.memory.jobs, isRetrying) {
		return false
	}
	j.retries, j.stalled, j.checked = true, false, false
	return true
}

// isDeadlocked reports whether all jobs that are not small lack memory and have no fallback, and
// that of r is the youngest.
func (r *request) isDeadlocked(b *budget) bool {
	j := r.job
	if r.fallback != Fail || b.isSmall(j) {
		return false
	}
	others := 0
	for _, other := range b.jobs {
		if other == j || b.isSmall(other) {
			continue
		}
		if !other.lacksWith(Fail) || j.isOlder(other) {
			return false
		}
		others++
	}
	return others > 0
}

// Wanted returns a channel that is closed once j is not small, and another job lacks memory. From
// then on, j should not let its reader hold it up.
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

// markWanted tells the jobs that are not small that one lacks memory.
func (b *budget) markWanted(lacking *Job) {
	for _, j := range b.jobs {
		if j.isWanted || j == lacking || len(j.requests) > 0 {
			continue
		}
		if !b.isSmall(j) {
			j.isWanted = true
			close(j.wantedChannel())
		}
	}
}

package schedule

import (
	"context"
)

// request is what the goroutines of a job wait for.
type request struct {
	bytes     int64 // for the whole job
	exclusive bool  // the job must become the owner
	waiters   int
	ended     chan struct{}
}

func (j *Job) budgets() [2]*budget { return [2]*budget{&j.scheduler.memory, &j.user.quota} }

// limit returns that of the smaller budget.
func (j *Job) limit() int64 {
	if quota := j.user.quota.limit; quota > 0 {
		return min(quota, j.scheduler.memory.limit)
	}
	return j.scheduler.memory.limit
}

// freeBytes is the memory for which a job never waits.
func (j *Job) freeBytes() int64 { return j.limit() / 512 }

// size is the memory that others cannot count on.
func (j *Job) size() int64 { return max(j.reserved, j.used.Load()) }

func (j *Job) setReserved(bytes int64) {
	j.reserved, j.reservedAt = bytes, j.cpu
	j.allowed.Store(max(bytes, j.freeBytes()))
}

// Use counts n more bytes as used, or fewer if n is negative.
func (j *Job) Use(n int64) {
	if j != nil {
		j.used.Add(n)
	}
}

// Used returns the sum of all calls of Use.
func (j *Job) Used() int64 {
	if j == nil {
		return 0
	}
	return j.used.Load()
}

// IsSmall reports whether j is a small job, even with n more bytes.
func (j *Job) IsSmall(n int64) bool {
	return j == nil || j.used.Load()+n <= j.scheduler.memory.smallBytes()
}

// UsedByOthers returns the memory of all jobs but j. If j is nil, it returns that of all but the
// largest, which may be the caller's.
func (s *Scheduler) UsedByOthers(j *Job) (bytes int64) {
	if s == nil || !s.shared.Load() {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var largest int64
	for _, other := range s.memory.jobs {
		if other != j {
			used := other.used.Load()
			bytes, largest = bytes+used, max(largest, used)
		}
	}
	if j == nil {
		return bytes - largest
	}
	return bytes
}

// Reserve waits until j may use n more bytes. It fails only if ctx ends.
func (j *Job) Reserve(ctx context.Context, n int64) error {
	if j == nil || n <= 0 {
		return nil
	}
	bytes := j.used.Load() + n
	if bytes <= j.allowed.Load() {
		return nil
	}
	return j.await(ctx, request{bytes: bytes + bytes/8}) // the next calls need no lock
}

// TryReserve is Reserve for memory that j can do without, and never waits. It reserves half as much
// again, so that j does not soon have to wait because of it.
func (j *Job) TryReserve(n int64) bool {
	if j == nil {
		return true
	}
	bytes := (j.used.Load() + n) / 2 * 3
	if bytes <= j.allowed.Load() {
		return true
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	for _, b := range j.budgets() {
		b.count()
		if j.parts > 0 && !b.allowsOptional(j, bytes) {
			return false
		}
	}
	j.setReserved(max(j.reserved, bytes))
	return true
}

// Own waits until j owns its budgets. It is for a job that was refused memory which others have.
func (j *Job) Own(ctx context.Context) error { return j.await(ctx, request{exclusive: true}) }

// BeginPlan waits until a plan may start. EndPlan must follow, also after an error.
//
// A job that waits here holds nothing yet. Since estimates can be far off, they count only up to a
// sixteenth of the budget: they merely limit how many large plans start at a time.
func (j *Job) BeginPlan(ctx context.Context, estimate func() int64) error {
	if j == nil {
		return nil
	}
	s := j.scheduler
	s.mu.Lock()
	j.plans++
	most := j.limit() / 16
	s.mu.Unlock()
	if !s.shared.Load() {
		return nil
	}
	return j.Reserve(ctx, min(estimate(), most))
}

// EndPlan follows when a plan has released its memory.
func (j *Job) EndPlan() {
	if j == nil {
		return
	}
	j.scheduler.mu.Lock()
	defer j.scheduler.mu.Unlock()
	j.plans--
	if j.plans == 0 {
		j.releaseMemory()
	}
}

// releaseMemory passes on the ownership, and what j has reserved but does not use.
func (j *Job) releaseMemory() {
	s := j.scheduler
	j.setReserved(0)
	j.disown()
	if s.released != nil {
		close(s.released)
		s.released = nil
	}
	s.grantRequests()
}

func (j *Job) disown() {
	for _, b := range j.budgets() {
		if b.owner == j {
			b.owner = nil
		}
	}
}

func (j *Job) await(ctx context.Context, need request) error {
	r := j.submit(need)
	if r == nil {
		return nil
	}
	select {
	case <-r.ended:
		return nil
	case <-ctx.Done():
	}
	s := j.scheduler
	s.mu.Lock()
	r.waiters--
	if r.waiters == 0 && j.request == r {
		j.endRequest()
	}
	s.mu.Unlock()
	return context.Cause(ctx)
}

// submit returns nil if need is granted at once, or else the request to wait for.
func (j *Job) submit(need request) *request {
	s := j.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	if j.parts == 0 {
		return nil
	}
	j.stalled = false
	s.memory.count()
	if j.request == nil && j.tryGrant(&need) {
		return nil
	}
	if j.request == nil {
		j.request = &request{ended: make(chan struct{})}
		s.requests++
	}
	r := j.request
	r.bytes, r.exclusive = max(r.bytes, need.bytes), r.exclusive || need.exclusive
	r.waiters++
	j.pause()
	j.updateWaits(s.now())
	s.grantRequests()
	s.startMonitor()
	return r
}

// tryGrant grants r if both budgets allow it. That of the engine must have been counted.
func (j *Job) tryGrant(r *request) bool {
	j.user.quota.count()
	var toOwn []*budget
	for _, b := range j.budgets() {
		if b.allows(j, r) {
			continue
		}
		if !b.mayOwn(j) {
			return false
		}
		toOwn = append(toOwn, b)
	}
	for _, b := range toOwn {
		b.owner = j
	}
	j.setReserved(max(j.reserved, r.bytes))
	return true
}

// grantRequests grants all that it can, to the oldest jobs first.
func (s *Scheduler) grantRequests() {
	if s.requests == 0 {
		return
	}
	s.memory.count()
	for _, j := range s.memory.jobs {
		if j.request != nil && j.tryGrant(j.request) {
			j.endRequest()
			s.memory.count()
		}
	}
	if s.requests > 0 {
		s.markWanted()
	}
}

func (j *Job) endRequest() {
	if j.request == nil {
		return
	}
	close(j.request.ended)
	j.request, j.checked = nil, false
	j.scheduler.requests--
	j.updateWaits(j.scheduler.now())
}

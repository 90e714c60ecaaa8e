package schedule

import (
	"context"
	"errors"
	"math"
	"time"
)

// Fallback is what a job can do if other jobs have the memory that it asks for.
type Fallback int

// The fallbacks, from the worst to the best.
const (
	Fail Fallback = iota
	Restart
	Spill
)

// These errors of Acquire tell a job to use its Fallback.
var (
	ErrRefused = errors.New("schedule: other jobs have the memory")
	ErrRestart = errors.New("schedule: other jobs need the memory of this one")
)

func (j *Job) budgets() [2]*budget { return [2]*budget{&j.scheduler.memory, &j.user.quota} }

// limit returns that of the smaller budget.
func (j *Job) limit() int64 {
	if quota := j.user.quota.limit; quota > 0 {
		return min(quota, j.scheduler.memory.limit)
	}
	return j.scheduler.memory.limit
}

// freeBytes is the memory for which a job does not ask.
func (j *Job) freeBytes() int64 { return j.limit() / 512 }

// size is the memory that others cannot count on.
func (j *Job) size() int64 { return max(j.reserved, j.used.Load()) }

func (j *Job) setReserved(bytes int64) {
	j.reserved = bytes
	j.allowed.Store(max(bytes, j.freeBytes()))
}

// Use counts n more bytes as used, or fewer if n is negative.
func (j *Job) Use(n int64) {
	if j == nil {
		return
	}
	if used := j.used.Add(n); used > j.peak.Load() {
		j.peak.Store(used)
	}
}

// Used returns the sum of all calls of Use.
func (j *Job) Used() int64 {
	if j == nil {
		return 0
	}
	return j.used.Load()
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

// Acquire waits until j may use n more bytes, and then calls take, which enforces the limits. Since
// tables have memory too, take may find that other jobs leave too little. It then returns false,
// and is called again later. The error is ErrRefused, ErrRestart or that of ctx.
func (j *Job) Acquire(ctx context.Context, n int64, fallback Fallback, take func() bool) error {
	if j == nil {
		take()
		return nil
	}
	isAllowed := n <= 0 || j.used.Load()+n <= j.allowed.Load()
	if isAllowed && take() {
		return nil
	}
	r := &request{job: j, bytes: n, fallback: fallback, takeFailed: isAllowed}
	for {
		if err := r.await(ctx); err != nil {
			return err
		}
		if take() {
			return nil
		}
		r.takeFailed = true
	}
}

// TryReserve reports whether j may use n more bytes that it can do without. It reserves half as
// much again, so that j does not soon have to wait because of them.
//
// Such memory gets only half of the shared part, and stalled jobs count. Nor does it make j the
// owner if lasting jobs have much, since these may be about to stall. Otherwise the buffers of one
// open cursor after the other would fill the budget.
func (j *Job) TryReserve(n int64) bool {
	if j == nil {
		return true
	}
	bytes := j.used.Load() + n
	wish := bytes / 2 * 3
	if wish <= j.allowed.Load() {
		return true
	}
	s := j.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	if j.parts == 0 {
		return true
	}
	now := s.now()
	j.stalled = false
	j.count(now)
	var large []*budget
	for _, b := range j.budgets() {
		others := b.others(j)
		others.shared = 2 * (others.shared + others.idle)
		if b.limit == 0 || wish <= b.share(others) {
			continue
		}
		hasOwned := j.claims[b.index].ownedUntil != 0
		mayBegin := others.lasting <= b.shared/4 && !b.hasQueue(now)
		if !b.admits(j, now) || !hasOwned && !mayBegin {
			return false
		}
		if others.total > 0 && bytes > b.limit-others.total {
			return false
		}
		large = append(large, b)
	}
	j.grant(bytes, wish, large, now)
	return true
}

// count counts the budgets of j.
func (j *Job) count(now time.Duration) {
	for _, b := range j.budgets() {
		b.count(now)
	}
}

// grant reserves some bytes for j, or as much of a larger wish as is free. In the large budgets
// that is more than its share.
func (j *Job) grant(bytes, wish int64, large []*budget, now time.Duration) {
	room := [2]int64{math.MaxInt64, math.MaxInt64}
	for _, b := range j.budgets() {
		if b.limit > 0 {
			room[b.index] = b.share(b.others(j))
		}
	}
	for _, b := range large {
		room[b.index] = b.limit - b.others(j).total
		b.admit(j, now)
		j.scheduler.startMonitor()
	}
	j.setReserved(max(j.reserved, bytes, min(wish, room[0], room[1])))
	j.peak.Store(max(j.peak.Load(), bytes))
	j.noteGrowth()
}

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
	// Spill makes sure that the plan does not wait long for memory that it may never need.
	err := j.Acquire(ctx, min(estimate(), most), Spill, func() bool { return true })
	if errors.Is(err, ErrRefused) {
		return nil
	}
	return err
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
	j.setReserved(0)
	for _, b := range j.budgets() {
		b.disown(j)
	}
	j.scheduler.releases++
	j.scheduler.decideRequests()
}

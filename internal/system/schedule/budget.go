package schedule

import (
	"slices"
	"time"
)

// ownedTime is how long a job can own a budget, and so hold up others.
const ownedTime = time.Second

// budget is memory that jobs share: that of the engine, or the quota of a user.
type budget struct {
	limit     int64  // 0 lets all jobs pass
	shared    int64  // what the jobs that have never owned the budget may have together
	overdraft int64  // by how much a job that cannot spill may exceed limit
	index     int    // in Job.budgets and Job.claims
	jobs      []*Job // the oldest first
	owner     *Job   // may be nil
	hadLocks  bool   // the last owner had locks

	pausedUntil time.Duration // an admissionPause after the last restart

	// count sets these.
	all      usage
	next     *Job // younger jobs do not become the owner before it; may be nil
	pausedBy *Job // is like next, but lets every other job with locks pass
}

// claim is the state of a job in one budget.
type claim struct {
	ownedUntil time.Duration // 0 until the job first owns the budget
	counted    usage         // its part of budget.all
}

// usage is the memory of some jobs.
type usage struct {
	total   int64
	lasting int64 // of those that have stalled, are long, or have outlived their ownership
	shared  int64 // of the others that have never been the owner
	idle    int64 // of those that have stalled, and have never been the owner
}

func (u usage) plus(v usage, sign int64) usage {
	return usage{u.total + sign*v.total, u.lasting + sign*v.lasting, u.shared + sign*v.shared, u.idle + sign*v.idle}
}

// engineBudget leaves a part of the engine's overdraft of a quarter to small jobs.
func engineBudget(limit int64) budget {
	return budget{limit: limit, shared: limit / 3, overdraft: limit / 16 * 3}
}

// setQuota makes b the quota of a user. That cannot be overdrawn, so all but its owner must fit in
// the eighth that a query leaves.
func (b *budget) setQuota(limit int64) { b.limit, b.shared, b.index = limit, limit/8, 1 }

func (b *budget) add(j *Job) {
	at, _ := slices.BinarySearchFunc(b.jobs, j.ticket, compareTicket)
	b.jobs = slices.Insert(b.jobs, at, j)
}

func (b *budget) remove(j *Job) { b.jobs = without(b.jobs, j) }

// hasOutlived reports whether the time is over for which j could own b.
func (b *budget) hasOutlived(j *Job, now time.Duration) bool {
	until := j.claims[b.index].ownedUntil
	return until != 0 && now >= until
}

// count must precede the methods below.
func (b *budget) count(now time.Duration) {
	b.all, b.next, b.pausedBy = usage{}, nil, nil
	if b.limit == 0 {
		return
	}
	if o := b.owner; o != nil && (o.stalled || b.hasOutlived(o, now)) {
		b.owner = nil
	}
	for _, j := range b.jobs {
		c, size := &j.claims[b.index], j.size()
		c.counted = usage{total: size}
		isNext := false
		for _, r := range j.requests {
			if r.lacksIn != b {
				continue
			}
			isNext = isNext || r.starves
			if b.pausedBy == nil && r.pausesAdmission(now) {
				b.pausedBy = j
			}
		}
		switch {
		case j.stalled && c.ownedUntil == 0:
			c.counted.lasting, c.counted.idle = size, size
		case j.stalled:
			c.counted.lasting = size
		case c.ownedUntil == 0 && !j.isLong():
			c.counted.shared = size
		case c.ownedUntil == 0, b.hasOutlived(j, now):
			c.counted.lasting = size
		case j != b.owner && size > b.shared/2: // it is between two plans, and has time left
			isNext = true
		}
		if isNext && b.next == nil {
			b.next = j
		}
		b.all = b.all.plus(c.counted, 1)
	}
}

func (b *budget) others(j *Job) usage { return b.all.plus(j.claims[b.index].counted, -1) }

// share returns what a job may have without owning b: a third of what the others leave of the
// shared part. So there is always room for a smaller one (Choudhury and Hahne, "Dynamic Queue Length
// Thresholds", 1998). Beside lasting jobs it is less, since the owner has less, too.
func (b *budget) share(others usage) int64 {
	return min(b.shared-others.shared, max(b.limit-others.lasting, b.limit/4)/3) / 3
}

// admits reports whether j may have more than its share, as far as that is free.
func (b *budget) admits(j *Job, now time.Duration) bool {
	if b.owner == j || b.hasOutlived(j, now) {
		return true
	}
	precedes := func(other *Job) bool { return other != nil && other.isOlder(j) }
	passesPause := j.hasLocks.Load() && !b.hadLocks
	isHeldUp := precedes(b.next) || precedes(b.pausedBy) && !passesPause
	return b.owner == nil && !isHeldUp
}

// admit makes j the owner, unless it has outlived that.
func (b *budget) admit(j *Job, now time.Duration) {
	if c := &j.claims[b.index]; c.ownedUntil == 0 {
		c.ownedUntil = now + ownedTime
	}
	if !b.hasOutlived(j, now) {
		b.owner, b.hadLocks = j, j.hasLocks.Load()
	}
}

func (b *budget) disown(j *Job) {
	if b.owner == j {
		b.owner = nil
	}
}

// isLong reports whether j computes, and has done so for as long as a job can own a budget.
func (j *Job) isLong() bool { return j.cpu >= ownedTime && len(j.requests) == 0 }

// isSmall reports whether j has too little memory to matter to others.
func (b *budget) isSmall(j *Job) bool { return j.used.Load() <= b.smallBytes() }

func (b *budget) smallBytes() int64 { return b.limit / 32 }

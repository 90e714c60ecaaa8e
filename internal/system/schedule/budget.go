package schedule

import "slices"

// budget is memory that jobs share: that of the engine, or the quota of a user.
type budget struct {
	limit int64  // 0 lets all jobs pass
	jobs  []*Job // the oldest first
	owner *Job   // may be nil

	// count sets these. They leave out the owner.
	active      usage // of the jobs that have not stalled
	all         usage
	oldestLarge *Job // has more than sharedBytes, and has not stalled; may be nil
}

// usage is the memory of some jobs.
type usage struct{ total, small int64 }

// smallBytes is the most that a small job has.
func (b *budget) smallBytes() int64 { return b.limit / 32 }

// sharedBytes is what the jobs beside the owner may have together. Small ones may exceed it.
func (b *budget) sharedBytes() int64 { return b.limit / 16 * 3 }

func (b *budget) add(j *Job) {
	at, _ := slices.BinarySearchFunc(b.jobs, j.ticket, compareTicket)
	b.jobs = slices.Insert(b.jobs, at, j)
}

func (b *budget) remove(j *Job) { b.jobs = without(b.jobs, j) }

func (b *budget) count() {
	b.active, b.all, b.oldestLarge = usage{}, usage{}, nil
	if b.limit == 0 {
		return
	}
	for _, j := range b.jobs {
		if j == b.owner {
			continue
		}
		size := j.size()
		b.all = b.plus(b.all, size, 1)
		if j.stalled {
			continue
		}
		b.active = b.plus(b.active, size, 1)
		if b.oldestLarge == nil && size > b.sharedBytes() {
			b.oldestLarge = j
		}
	}
}

// plus returns u with n more jobs of a size.
func (b *budget) plus(u usage, size, n int64) usage {
	u.total += n * size
	if size <= b.smallBytes() {
		u.small += n * size
	}
	return u
}

// fitsBeside reports whether a job that is not the owner may have some bytes. A small job takes at
// most a quarter of what the other small ones leave of their eighth, so there is always room for a
// smaller one (Choudhury and Hahne, "Dynamic Queue Length Thresholds", 1998).
func (b *budget) fitsBeside(others usage, bytes int64) bool {
	return others.total+bytes <= b.sharedBytes() || bytes <= b.smallBytes()-others.small/4
}

// allows reports whether j, which has not stalled, may have r without a change of the owner.
func (b *budget) allows(j *Job, r *request) bool {
	if b.limit == 0 || b.owner == j {
		return true
	}
	return !r.exclusive && b.fitsBeside(b.plus(b.active, j.size(), -1), r.bytes)
}

// allowsOptional is allows for memory that j can do without. Stalled jobs count here, or the
// buffers of one open cursor after the other would fill the budget.
func (b *budget) allowsOptional(j *Job, bytes int64) bool {
	if b.limit == 0 || b.owner == j {
		return true
	}
	others := b.plus(b.all, j.size(), -1)
	return b.fitsBeside(others, bytes) || b.owner == nil && others.total <= b.sharedBytes()
}

// mayOwn reports whether j may become the owner. An owner can wait for its other budget, and then
// yields to an older job, which may be the owner of that.
func (b *budget) mayOwn(j *Job) bool {
	if b.oldestLarge != nil && b.oldestLarge.isOlder(j) {
		return false
	}
	return b.owner == nil || b.owner.request != nil && j.isOlder(b.owner)
}

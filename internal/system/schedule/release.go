package schedule

import (
	"context"
	"time"
)

// maxIdleWait is how long a job waits for memory that only stalled jobs have. They may be waiting
// for this very job.
const maxIdleWait = 30 * time.Second

// AwaitRelease is for a job that was refused memory although it owns the budget. It waits until
// some plan or job has ended, or for a short time, and reports whether j should ask again.
// Meanwhile j may stall, so that the jobs go on whose memory it needs.
func (j *Job) AwaitRelease(ctx context.Context) (again bool, err error) {
	s := j.scheduler
	s.mu.Lock()
	defer s.mu.Unlock()
	busy, stuck := j.holders()
	if busy {
		j.idleWait = 0
	}
	if stuck || j.idleWait >= maxIdleWait {
		return false, nil
	}
	if s.released == nil {
		s.released = make(chan struct{})
	}
	released, began := s.released, s.now()
	j.blocked++
	j.pause()
	j.updateWaits(began)
	s.markWanted()
	s.startMonitor()
	s.mu.Unlock()
	select {
	case <-released:
	case <-time.After(stallPeriod):
	case <-ctx.Done():
	}
	err = context.Cause(ctx)
	s.mu.Lock()
	j.blocked--
	j.updateWaits(s.now())
	j.idleWait += j.since - began
	return err == nil, err
}

// holders looks at the other jobs that are not small. busy says that one of them computes. stuck
// says that they are all in AwaitRelease, too, and that j is the youngest, which must give way.
func (j *Job) holders() (busy, stuck bool) {
	b := &j.scheduler.memory
	all, olderBlocked := 0, 0
	for _, other := range b.jobs {
		if other == j || other.used.Load() <= b.smallBytes() {
			continue
		}
		all++
		busy = busy || !other.stalled && other.reason != ForMemory
		if other.blocked > 0 && other.isOlder(j) {
			olderBlocked++
		}
	}
	return busy, all > 0 && olderBlocked == all && j.used.Load() > b.smallBytes()
}

package exec

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// largeRowsDivisor limits the single rows that workers compute at a time to 1/largeRowsDivisor of
// the budget.
const largeRowsDivisor = 8

// largeRows lets only some workers of a pipeline go on if functions make rows too large for all of
// them. No plan knows that in advance. Those with the first morsels go on, since the others may
// have to keep their rows until these are done.
type largeRows struct {
	job     *schedule.Job
	bytes   int64 // for the rows of all workers
	workers []admitter

	waiting atomic.Int32
	mu      sync.Mutex
	moved   sync.Cond // a worker has left its morsel
}

// admitter is the vector.Admitter of a worker.
type admitter struct {
	all    *largeRows
	morsel atomic.Int64
}

// newLargeRows returns one for some workers, or nil if they need none.
func (q *query) newLargeRows(workers int) *largeRows {
	if workers <= fewWorkers || q.opt.Memory == nil {
		return nil
	}
	l := &largeRows{job: q.job, bytes: q.opt.Memory.limit / largeRowsDivisor, workers: make([]admitter, workers)}
	l.moved.L = &l.mu
	for w := range l.workers {
		l.workers[w].all = l
	}
	return l
}

// worker returns the admitter of worker w. It is nil if l is.
func (l *largeRows) worker(w int) *admitter {
	if l == nil {
		return nil
	}
	return &l.workers[w]
}

// begin says that the worker has taken morsel m. a may be nil.
func (a *admitter) begin(m int64) {
	if a == nil {
		return
	}
	a.morsel.Store(m)
	if l := a.all; l.waiting.Load() > 0 {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.moved.Broadcast()
	}
}

// end says that the worker takes no further morsel. a may be nil.
func (a *admitter) end() { a.begin(math.MaxInt64) }

func (a *admitter) Admit(bytes int64) {
	l := a.all
	fit := max(l.bytes/bytes, fewWorkers)
	if fit >= int64(len(l.workers)) {
		return
	}
	l.waiting.Add(1)
	defer l.waiting.Add(-1)
	l.mu.Lock()
	defer l.mu.Unlock()
	for a.earlier() >= fit {
		l.job.Pause()
		l.moved.Wait()
	}
}

// earlier returns the number of workers with earlier morsels.
func (a *admitter) earlier() (n int64) {
	for w := range a.all.workers {
		if a.all.workers[w].morsel.Load() < a.morsel.Load() {
			n++
		}
	}
	return n
}

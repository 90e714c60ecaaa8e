package exec

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/schedule"
)

// Memory is a budget that the queries of an engine share.
type Memory struct {
	limit  int64
	used   atomic.Int64
	parent *Memory // the enclosing budget, which counts these bytes too; may be nil
	evict  func() bool
	peak   *atomic.Int64 // the high-water mark of used; may be nil
	query  bool          // the budget belongs to one query; see take
	user   int64         // the Quota.User who owns the budget, or 0
	users  *userBudgets  // root budget only
	caps   Caps          // see Capped

	// A child inherits these. All may be nil.
	scheduler *schedule.Scheduler
	job       *schedule.Job
	ctx       context.Context // ends the waits of job
	restarts  *restarts       // that of the plan

	// headroom is above 0 for an operator that can spill. It must then leave 1/headroom of its own
	// bytes free for the operators around it.
	headroom   int64
	buffered   atomic.Int64 // the bytes of used that wait for the readers of Streams
	prefetched atomic.Int64 // the bytes of used that scans have fetched ahead
	staged     atomic.Int64 // root budget only; see Staged
	high       atomic.Int64 // root budget only: the most that was used since collectGarbage last acted
}

// NewMemory returns a budget of limit bytes.
func NewMemory(limit int64) *Memory {
	return &Memory{limit: limit, users: &userBudgets{all: map[int64]*Memory{}}}
}

// SetScheduler sets the scheduler of the jobs that share m. Call it before the budget is used.
func (m *Memory) SetScheduler(s *schedule.Scheduler) { m.scheduler = s }

// Scheduler returns that of the root budget, or nil.
func (m *Memory) Scheduler() *schedule.Scheduler { return m.scheduler }

// SetEvict sets the eviction callback, which frees some cached data. f must return false if there
// is nothing to evict. Any goroutine may call f, whenever the budget is exhausted. SetEvict must be
// called before the budget is used.
func (m *Memory) SetEvict(f func() bool) { m.evict = f }

// Part returns a child budget of limit bytes. Its bytes also count in m.
func (m *Memory) Part(limit int64) *Memory {
	part := &Memory{limit: limit, parent: m}
	if m != nil {
		part.scheduler, part.job, part.ctx, part.restarts = m.scheduler, m.job, m.ctx, m.restarts
	}
	return part
}

// For returns a child budget for the job of ctx. It waits for memory that other jobs have, until
// ctx ends. m may be nil.
func (m *Memory) For(ctx context.Context) *Memory {
	part := m.child()
	if part != nil {
		part.job, part.ctx = schedule.JobOf(ctx), ctx
	}
	return part
}

// Pause gives up the turns of the job of m, for a function that is about to wait. m may be nil.
func (m *Memory) Pause() {
	if m != nil {
		m.job.Pause()
	}
}

// Measured returns a child budget of m that records its high-water mark in peak.
func (m *Memory) Measured(peak *atomic.Int64) *Memory {
	part := m.child()
	part.peak = peak
	return part
}

type memoryKey struct{}

// WithMemory returns a context whose statements take their memory from m.
func WithMemory(ctx context.Context, m *Memory) context.Context {
	return context.WithValue(ctx, memoryKey{}, m)
}

// MemoryOf returns the budget that WithMemory has set in ctx, or else otherwise.
func MemoryOf(ctx context.Context, otherwise *Memory) *Memory {
	if m, ok := ctx.Value(memoryKey{}).(*Memory); ok {
		return m
	}
	return otherwise
}

// Limit returns the bytes of the budget.
func (m *Memory) Limit() int64 { return m.limit }

// child returns a child budget of m. Its close releases all that it has reserved.
func (m *Memory) child() *Memory {
	if m == nil {
		return nil
	}
	return m.Part(m.limit)
}

// readAhead returns the number of bytes that buffered rows may take. This is limit, or less if
// others would have too little.
func (m *Memory) readAhead(limit int64) int64 {
	if m == nil {
		return limit
	}
	return min(limit, max(m.limit/16, 1))
}

// addBuffered counts n more bytes as buffered for a reader, or fewer if n is negative.
func (m *Memory) addBuffered(n int64) {
	for budget := m; budget != nil; budget = budget.parent {
		budget.buffered.Add(n)
	}
}

// mayReadAhead reports whether the rows that are buffered for other readers take at most an eighth
// of each budget. Without this limit, a few open cursors could keep all memory.
func (m *Memory) mayReadAhead() bool {
	for budget := m; budget != nil; budget = budget.parent {
		if budget.buffered.Load()-m.buffered.Load() > budget.limit/8 {
			return false
		}
	}
	return true
}

// close releases all bytes that are still reserved.
func (m *Memory) close() {
	if m != nil {
		m.Shrink(m.used.Load())
	}
}

// Used returns the number of bytes that are reserved.
func (m *Memory) Used() int64 { return m.used.Load() }

func (m *Memory) root() *Memory {
	for m.parent != nil {
		m = m.parent
	}
	return m
}

// canSpill reports whether m is that of an operator which spills if it is refused. m may be nil.
func (m *Memory) canSpill() bool {
	for ; m != nil; m = m.parent {
		if m.headroom > 0 {
			return true
		}
	}
	return false
}

// Staged returns the counter of the bytes that the outputs of stages have of the whole budget.
func (m *Memory) Staged() *atomic.Int64 { return &m.root().staged }

// available returns the bytes that an operator which spills can count on. The outputs of stages
// and stalled queries stay until their readers end.
func (m *Memory) available() int64 {
	taken := max(m.Staged().Load(), m.scheduler.UsedByOthers(m.job)-m.root().limit+m.limit/4*3)
	return max(m.limit/4*3-taken, m.limit/8)
}

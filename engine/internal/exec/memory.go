package exec

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/optionerr"
)

// Memory is a budget that the queries of an engine share.
type Memory struct {
	limit  int64
	used   atomic.Int64
	parent *Memory // the enclosing budget, which counts these bytes too; may be nil
	evict  func() bool
	peak   *atomic.Int64 // the high-water mark of used; may be nil
	query  bool          // the budget belongs to one query; see grow
	user   int64         // the Quota.User who owns the budget, or 0
	users  *userBudgets  // root budget only
	caps   Caps          // see Capped

	// headroom is above 0 for an operator that can spill. It must then leave 1/headroom of its own
	// bytes free for the operators around it, and keep its query within its fair share.
	headroom   int64
	contenders atomic.Int64    // root budget only: the number of queries that need much of it
	staged     atomic.Int64    // root budget only; see Staged
	high       atomic.Int64    // root budget only: the most that was used since collectGarbage last acted
	contending atomic.Bool     // query budget only: it counts among the contenders
	mayWait    atomic.Bool     // query budget only: it has spilled, and waits for memory that contenders hold
	ended      <-chan struct{} // query budget only
}

// NewMemory returns a budget of limit bytes.
func NewMemory(limit int64) *Memory {
	return &Memory{limit: limit, users: &userBudgets{all: map[int64]*Memory{}}}
}

// SetEvict sets the eviction callback, which frees some cached data. f must return false if there
// is nothing to evict. Any goroutine may call f, whenever the budget is exhausted. SetEvict must be
// called before the budget is used.
func (m *Memory) SetEvict(f func() bool) { m.evict = f }

// Part returns a child budget of limit bytes. Its bytes also count in m.
func (m *Memory) Part(limit int64) *Memory { return &Memory{limit: limit, parent: m} }

// Measured returns a child budget of m that records its high-water mark in peak.
func (m *Memory) Measured(peak *atomic.Int64) *Memory {
	return &Memory{limit: m.limit, parent: m, peak: peak}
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

// errors.Is finds ErrOutOfMemory in every *ErrMemory.
var ErrOutOfMemory = errors.New("out of memory")

// Is reports whether target is ErrOutOfMemory.
func (e *ErrMemory) Is(target error) bool { return target == ErrOutOfMemory }

// ErrMemory is the error of a query that needs more memory than the budget has left.
type ErrMemory struct {
	What        string
	Want, Limit int64
	Disk        string `json:",omitempty"` // why the rows could not be spilled, or ""
	OfUser      bool   `json:",omitempty"` // the limit is that of a Quota
	OfSession   bool   `json:",omitempty"` // the limit is that of Caps
}

// Unwrap returns the option that raises the limit, if there is one.
func (e *ErrMemory) Unwrap() error {
	if e.OfUser || e.OfSession {
		return nil
	}
	return optionerr.Option("Memory")
}

// Error returns a message that names the operator.
func (e *ErrMemory) Error() string {
	budget := fmt.Sprintf("the budget of %d MB", e.Limit>>20)
	if e.OfUser {
		budget = "the user's max_user_memory"
	} else if e.OfSession {
		budget = "the session's memory_limit"
	}
	if e.Disk != "" {
		return fmt.Sprintf("out of memory: %s does not fit in %s, nor on disk: %s", e.What, budget, e.Disk)
	}
	more := "more"
	if mb := e.Want >> 20; mb > 0 {
		more = fmt.Sprintf("%d MB more", mb)
	}
	return fmt.Sprintf("out of memory: %s needs %s than %s leaves", e.What, more, budget)
}

func (m *Memory) refusal(n int64, what string) error {
	return &ErrMemory{What: what, Want: n, Limit: m.limit, OfUser: m.limit > 0 && m.Quota().Bytes == m.limit,
		OfSession: m.limit > 0 && m.Caps().Bytes == m.limit}
}

// Grow reserves n more bytes for what, or returns an *ErrMemory. A nil Memory has no limit.
func (m *Memory) Grow(n int64, what string) error { return m.grow(n, what, false, 0) }

// GrowLeaving is Grow, but also fails if less than room bytes would be left.
func (m *Memory) GrowLeaving(n, room int64, what string) error { return m.grow(n, what, false, room) }

// 1/reserveDivisor of a budget is reserved for small queries.
const reserveDivisor = 8

// grow is Grow for a query that may be large. A large query has more than an eighth of the budget.
// It leaves the last eighth free, so that small queries run beside it, whatever it needs.
func (m *Memory) grow(n int64, what string, large bool, room int64) error {
	if m == nil {
		return nil
	}
	if m.headroom > 0 {
		room = 1 + max((m.used.Load()+n)/m.headroom, min(m.used.Load()+n, m.limit/5, 32<<20))
	}
	if m.query && m.exceedsShare(n) && room > 0 {
		return m.refusal(n, what)
	}
	limit := m.limit - room
	if large {
		limit -= m.limit / reserveDivisor
	}
	for !m.take(n, limit) {
		if m.evict != nil && m.evict() {
			continue
		}
		if m.take(n, limit) { // another goroutine has made room meanwhile
			break
		}
		return m.refusal(n, what)
	}
	large = large || m.query && m.used.Load() > m.limit/reserveDivisor
	err := m.parent.grow(n, what, large, room)
	for tries := 0; err != nil && m.backOff(tries); tries++ {
		err = m.parent.grow(n, what, large, room)
	}
	if err != nil {
		m.used.Add(-n)
		return err
	}
	if m.parent == nil {
		now := m.used.Load()
		m.collectGarbage(now-n, now)
	}
	if m.peak != nil {
		for now, peak := m.used.Load(), m.peak.Load(); now > peak && !m.peak.CompareAndSwap(peak, now); {
			peak = m.peak.Load()
		}
	}
	return nil
}

// take reserves n bytes unless that exceeds limit. A failed attempt changes nothing, not even
// briefly, so it cannot make others fail.
func (m *Memory) take(n, limit int64) bool {
	for {
		used := m.used.Load()
		if used+n > limit {
			return false
		}
		if m.used.CompareAndSwap(used, used+n) {
			return true
		}
	}
}

// Shrink releases n bytes.
func (m *Memory) Shrink(n int64) {
	if m != nil {
		m.used.Add(-n)
		m.parent.Shrink(n)
	}
}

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

// close releases all bytes that are still reserved.
func (m *Memory) close() {
	if m != nil {
		m.Shrink(m.used.Load())
		if m.contending.Swap(false) {
			m.root().contenders.Add(-1)
		}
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

// contend counts m, the budget of a query, among the contenders.
func (m *Memory) contend() {
	if !m.contending.Load() && !m.contending.Swap(true) {
		m.root().contenders.Add(1)
	}
}

// Staged returns the counter of the bytes that the outputs of stages have of the whole budget.
func (m *Memory) Staged() *atomic.Int64 { return &m.root().staged }

// share returns the fair share of each contender. Outputs are not shared: nobody should wait for
// them, since they stay until their readers end.
func (m *Memory) share() int64 {
	return max(m.limit/4*3-m.Staged().Load(), m.limit/8) / max(m.root().contenders.Load(), 1)
}

// exceedsShare reports whether n more bytes for m, the budget of a query, are unfair to the other
// contenders.
func (m *Memory) exceedsShare(n int64) bool {
	used := m.used.Load() + n
	if used < m.limit/32 {
		return false
	}
	m.contend()
	root := m.root()
	return root.contenders.Load() > 1 && used > m.share() && root.used.Load()+n > root.limit/2
}

// backOff pauses a query that was refused memory within its share, and reports whether it should
// retry. It gives up after a timeout, because a contender may be blocked by a slow reader.
func (m *Memory) backOff(tries int) bool {
	const pause, timeout = 5 * time.Millisecond, 30 * time.Second
	if !m.mayWait.Load() || m.root().contenders.Load() < 2 || m.used.Load() > m.share() {
		return false
	}
	if tries >= int(timeout/pause) {
		m.mayWait.Store(false)
	}
	select {
	case <-m.ended:
		return false
	case <-time.After(pause):
		return true
	}
}

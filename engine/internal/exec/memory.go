package exec

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/config"
)

// Memory is a budget that the queries of an engine share.
type Memory struct {
	limit  int64
	used   atomic.Int64
	parent *Memory // also counts the bytes of this budget; may be nil
	spare  func() bool
	most   *atomic.Int64 // is set to the largest number of bytes that were taken; may be nil
	query  bool          // it is the budget of one query; see grow

	// leave is above 0 for an operator that can go to disk instead. It must then leave this part of
	// its own bytes to the operators around it, and keep its query within its share.
	leave   int64
	rivals  atomic.Int64    // of a budget without a parent: the queries that need much of it
	rival   atomic.Bool     // of a query: it counts among those
	patient atomic.Bool     // of a query: it has rows on disk, and waits for memory that rivals have
	ended   <-chan struct{} // of a query
}

// NewMemory returns a budget of limit bytes.
func NewMemory(limit int64) *Memory { return &Memory{limit: limit} }

// Spare sets a function that releases some memory that is not really needed. f must return false if
// there is nothing to release. Any goroutine may call f, whenever the budget is used up. Spare must
// be called before the budget is used.
func (m *Memory) Spare(f func() bool) { m.spare = f }

// Part returns a budget of limit bytes. Its bytes also count in m.
func (m *Memory) Part(limit int64) *Memory { return &Memory{limit: limit, parent: m} }

// Measured returns a budget within m that sets most to the largest number of bytes that it had.
func (m *Memory) Measured(most *atomic.Int64) *Memory {
	return &Memory{limit: m.limit, parent: m, most: most}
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
	Disk        string `json:",omitempty"` // why the rows could not go to disk instead, or ""
}

// Unwrap returns the option that raises the limit.
func (e *ErrMemory) Unwrap() error { return config.Option("Memory") }

// Error returns a message that names the operator.
func (e *ErrMemory) Error() string {
	if e.Disk != "" {
		return fmt.Sprintf("out of memory: %s does not fit in the budget of %d MB, nor on disk: %s", e.What, e.Limit>>20, e.Disk)
	}
	more := "more"
	if mb := e.Want >> 20; mb > 0 {
		more = fmt.Sprintf("%d MB more", mb)
	}
	return fmt.Sprintf("out of memory: %s needs %s than the budget of %d MB leaves", e.What, more, e.Limit>>20)
}

// Grow takes n more bytes for what, or returns an *ErrMemory. A nil Memory has no limit.
func (m *Memory) Grow(n int64, what string) error { return m.grow(n, what, false, 0) }

// fairPart is the part of a budget that large queries leave to others.
const fairPart = 8

// grow is Grow for a query that may be large. A large query has more than an eighth of the budget.
// It leaves the last eighth free, so that small queries run beside it, whatever it needs.
func (m *Memory) grow(n int64, what string, large bool, room int64) error {
	if m == nil {
		return nil
	}
	if m.leave > 0 {
		room = 1 + max((m.used.Load()+n)/m.leave, min(m.used.Load()+n, m.limit/5, 32<<20))
	}
	if m.query && m.exceedsShare(n) && room > 0 {
		return &ErrMemory{What: what, Want: n, Limit: m.limit}
	}
	limit := m.limit - room
	if large {
		limit -= m.limit / fairPart
	}
	for !m.take(n, limit) {
		if m.spare != nil && m.spare() {
			continue
		}
		if m.take(n, limit) { // another goroutine has made room meanwhile
			break
		}
		return &ErrMemory{What: what, Want: n, Limit: m.limit}
	}
	large = large || m.query && m.used.Load() > m.limit/fairPart
	err := m.parent.grow(n, what, large, room)
	for tries := 0; err != nil && m.waits(tries); tries++ {
		err = m.parent.grow(n, what, large, room)
	}
	if err != nil {
		m.used.Add(-n)
		return err
	}
	if m.most != nil {
		for now, most := m.used.Load(), m.most.Load(); now > most && !m.most.CompareAndSwap(most, now); {
			most = m.most.Load()
		}
	}
	return nil
}

// take takes n bytes if no more than limit are used then. Otherwise it changes nothing, not even
// for a moment, in which others could fail.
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

// Shrink gives n bytes back.
func (m *Memory) Shrink(n int64) {
	if m != nil {
		m.used.Add(-n)
		m.parent.Shrink(n)
	}
}

// own returns a budget within m. Its close gives back all that it has taken.
func (m *Memory) own() *Memory {
	if m == nil {
		return nil
	}
	return m.Part(m.limit)
}

// ahead returns the number of bytes that rows may take before they are needed. This is most, or
// less if others would have too little.
func (m *Memory) ahead(most int64) int64 {
	if m == nil {
		return most
	}
	return min(most, max(m.limit/16, 1))
}

// close gives back all bytes that are still taken.
func (m *Memory) close() {
	if m != nil {
		m.Shrink(m.used.Load())
		if m.rival.Swap(false) {
			m.root().rivals.Add(-1)
		}
	}
}

// Used returns the number of bytes that are taken.
func (m *Memory) Used() int64 { return m.used.Load() }

func (m *Memory) root() *Memory {
	for m.parent != nil {
		m = m.parent
	}
	return m
}

// compete counts m, the budget of a query, among the rivals.
func (m *Memory) compete() {
	if !m.rival.Load() && !m.rival.Swap(true) {
		m.root().rivals.Add(1)
	}
}

// share returns what each rival can count on.
func (m *Memory) share() int64 { return m.limit / 4 * 3 / max(m.root().rivals.Load(), 1) }

// exceedsShare reports whether n more bytes for m, the budget of a query, are unfair to its rivals.
func (m *Memory) exceedsShare(n int64) bool {
	used := m.used.Load() + n
	if used < m.limit/32 {
		return false
	}
	m.compete()
	root := m.root()
	return root.rivals.Load() > 1 && used > m.share() && root.used.Load()+n > root.limit/2
}

// waits lets a query that was refused memory within its share wait for a moment, and reports
// whether it should ask again. It gives up after a while, because a rival may wait for a slow
// reader.
func (m *Memory) waits(tries int) bool {
	const moment, patience = 5 * time.Millisecond, 30 * time.Second
	if !m.patient.Load() || m.root().rivals.Load() < 2 || m.used.Load() > m.share() {
		return false
	}
	if tries >= int(patience/moment) {
		m.patient.Store(false)
	}
	select {
	case <-m.ended:
		return false
	case <-time.After(moment):
		return true
	}
}

package statement

import (
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
)

const (
	deadlockCheckInterval = time.Second
	deadlockTimeout       = 5 * time.Second // see mayBeDeadlocked
)

// lockScope has the advisory locks that end with a transaction, or with a statement outside of one.
type lockScope struct {
	all     *advisoryLocks // its mutex guards the fields of this group
	keys    []string       // in the order in which they were taken
	ended   bool
	awaited string // the key of the lock that it waits for, or ""

	acquired atomic.Bool                // a lock is newer than the snapshot of the transaction
	writer   atomic.Pointer[cluster.Tx] // the transaction, from its first statement that writes

	busySince atomic.Pointer[time.Time] // nil between the statements of a transaction
}

// lockScope returns that of the open transaction, or else that of the statement.
func (pl *planner) lockScope() *lockScope {
	if t := pl.session.Tx; t != nil {
		if scope := t.advisory.Load(); scope != nil {
			return scope
		}
	}
	pl.tables.mu.Lock()
	defer pl.tables.mu.Unlock()
	if pl.tables.advisory == nil {
		pl.tables.advisory = &lockScope{all: &pl.core.advisory}
		pl.tables.advisory.busySince.Store(new(time.Now()))
	}
	return pl.tables.advisory
}

func (s *lockScope) count() int {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	return len(s.keys)
}

func (s *lockScope) setAwaited(key string) {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	s.awaited = key
}

// breakDeadlock reports whether s must give up the wait that began at a time. The other waiters of
// the cycle then go on waiting.
func (s *lockScope) breakDeadlock(began time.Time) bool {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	if !s.mayBeDeadlocked(began) {
		return false
	}
	s.awaited = ""
	return true
}

// mayBeDeadlocked follows the holders that wait for each other. What a session waits for, or who
// waits for a table, is unknown here, so deadlockTimeout decides these cases. all.mu must be held.
func (s *lockScope) mayBeDeadlocked(began time.Time) bool {
	overdue, waiter := time.Since(began) >= deadlockTimeout, s
	for range len(s.all.held) { // others may form a cycle without s
		l := s.all.held[waiter.awaited]
		switch {
		case l == nil:
			return false
		case l.scope == nil:
			return overdue && (s.mayBlockWriters() || len(s.keys) > 0)
		case l.scope == s:
			return waiter != s
		case l.scope.awaited == "":
			busy := l.scope.busySince.Load()
			return overdue && s.mayBlockWriters() && busy != nil && time.Since(*busy) >= deadlockTimeout
		}
		waiter = l.scope
	}
	return false
}

// mayBlockWriters reports whether the transaction has locked a table that others may wait for.
func (s *lockScope) mayBlockWriters() bool {
	tx := s.writer.Load()
	return tx != nil && tx.MayBlockOthers()
}

// keepFirst releases all but the first n locks.
func (s *lockScope) keepFirst(n int) {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	for _, key := range s.keys[n:] {
		s.all.held[key].scope = nil
		s.all.held[key].unlistScope()
		s.all.wake(key)
	}
	s.keys = s.keys[:n]
}

// end releases all locks, and refuses further ones. s may be nil.
func (s *lockScope) end() {
	if s == nil {
		return
	}
	s.all.mu.Lock()
	s.ended = true
	s.all.mu.Unlock()
	s.keepFirst(0)
}

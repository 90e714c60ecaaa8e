package statement

import "sync/atomic"

// lockScope has the advisory locks that end with a transaction, or with a statement outside of one.
type lockScope struct {
	all   *advisoryLocks // its mutex guards keys and ended
	keys  []string       // in the order in which they were taken
	ended bool

	acquired atomic.Bool // a lock is newer than the snapshot of the transaction
	writes   atomic.Bool // the transaction may hold the locks of tables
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
	}
	return pl.tables.advisory
}

func (s *lockScope) count() int {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	return len(s.keys)
}

func (s *lockScope) mayBlockOthers() bool { return s.writes.Load() || s.count() > 0 }

// keepFirst releases all but the first n locks.
func (s *lockScope) keepFirst(n int) {
	s.all.mu.Lock()
	defer s.all.mu.Unlock()
	for _, key := range s.keys[n:] {
		s.all.held[key].scope = nil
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

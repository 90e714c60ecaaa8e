package statement

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// maxAdvisoryLocks limits those of all sessions together.
const maxAdvisoryLocks = 10_000

// advisoryLocks are the locks that the sessions of a node take by name. They protect nothing but
// what their users agree on, such as the migrations of a schema. The locks of the cluster's leader
// cannot serve for that: they are lost with it, and their holders are not told.
type advisoryLocks struct {
	mu   sync.Mutex
	held map[string]*advisoryLock
}

// advisoryLock is held by a session, by one of its transactions, or by both.
type advisoryLock struct {
	owner    *overrides // the copies of a Session share it
	count    int        // how often the session holds it
	scope    *lockScope // the transaction that holds it, or nil
	released chan struct{}
}

// excludes reports whether a statement of a session must wait for l. Several transactions may share
// a session, as those of Engine.Begin do.
func (l *advisoryLock) excludes(owner *overrides, scope *lockScope) bool {
	if l.scope != nil {
		return l.scope != scope
	}
	return l.owner != owner
}

// try takes a lock, or returns a channel that is closed when it is worth trying again.
func (s sessionLocks) try(key string, forTransaction bool) (busy <-chan struct{}, err error) {
	all := &s.session.core.advisory
	all.mu.Lock()
	defer all.mu.Unlock()
	l := all.held[key]
	switch {
	case forTransaction && s.scope.ended: // a query may outlast its transaction
		return nil, ErrTxDone
	case l != nil && l.excludes(s.session.set, s.scope):
		return l.released, nil
	case l != nil:
	case len(all.held) >= maxAdvisoryLocks || len(key) > 50:
		return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"a node has at most %d advisory locks, whose keys are one or two numbers", maxAdvisoryLocks)
	default:
		if all.held == nil {
			all.held = map[string]*advisoryLock{}
		}
		l = &advisoryLock{owner: s.session.set, released: make(chan struct{})}
		all.held[key] = l
	}
	if !forTransaction {
		l.count++
	} else if l.scope == nil {
		l.scope, s.scope.keys = s.scope, append(s.scope.keys, key)
		s.scope.acquired.Store(true)
	}
	return nil, nil
}

// wake wakes the waiters of a lock that has lost a holder, and removes it if that was the last.
// all.mu must be held.
func (all *advisoryLocks) wake(key string) {
	l := all.held[key]
	close(l.released)
	if l.count == 0 && l.scope == nil {
		delete(all.held, key)
	} else {
		l.released = make(chan struct{})
	}
}

// ReleaseAdvisoryLocks releases all that s holds, except those of its transactions.
func (s *Session) ReleaseAdvisoryLocks() {
	if s.core == nil {
		return
	}
	all := &s.core.advisory
	all.mu.Lock()
	defer all.mu.Unlock()
	for key, l := range all.held {
		if l.owner == s.set {
			l.count = 0
			all.wake(key)
		}
	}
}

// sessionLocks are the pgcatalog.AdvisoryLocks of a statement.
type sessionLocks struct {
	ctx     context.Context
	session *Session
	scope   *lockScope
	mode    mode
}

func (s sessionLocks) Lock(key string, wait, forTransaction bool) (bool, error) {
	if !s.mode.hasEffects() {
		return false, nil
	} else if s.session.Principal.ReadOnly {
		return false, fmt.Errorf("%w: an advisory lock needs the right to write", access.ErrDenied)
	}
	var check <-chan time.Time
	began := time.Now()
	for {
		busy, err := s.try(key, forTransaction)
		if busy == nil || !wait {
			return busy == nil && err == nil, err
		}
		if check == nil {
			check = time.Tick(deadlockCheckInterval)
			s.scope.setAwaited(key)
			defer s.scope.setAwaited("")
		}
		select {
		case <-busy:
		case <-check:
			if forTransaction && s.scope.breakDeadlock(began) {
				return false, sqlstate.Errorf(sqlstate.DeadlockDetected,
					"possible deadlock: the holder of advisory lock %s may be waiting for this transaction", key)
			}
		case <-s.ctx.Done():
			return false, context.Cause(s.ctx)
		}
	}
}

func (s sessionLocks) Unlock(key string) bool {
	all := &s.session.core.advisory
	all.mu.Lock()
	defer all.mu.Unlock()
	l := all.held[key]
	holds := l != nil && l.owner == s.session.set && l.count > 0
	if !holds || !s.mode.hasEffects() {
		return false
	}
	if l.count--; l.count == 0 {
		all.wake(key)
	}
	return true
}

func (s sessionLocks) UnlockAll() {
	if s.mode.hasEffects() {
		s.session.ReleaseAdvisoryLocks()
	}
}

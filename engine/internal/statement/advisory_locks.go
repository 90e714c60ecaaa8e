package statement

import (
	"context"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// maxAdvisoryLocks limits those of all sessions together.
const maxAdvisoryLocks = 10_000

// advisoryLocks are the locks that the sessions of a node take by name. They protect nothing but
// what their users agree on, such as the migrations of a schema.
type advisoryLocks struct {
	mu   sync.Mutex
	held map[string]*advisoryLock
}

type advisoryLock struct {
	owner    *overrides // the copies of a Session share it
	count    int
	released chan struct{}
}

// try takes a lock, or returns a channel that is closed when its owner releases it.
func (all *advisoryLocks) try(key string, owner *overrides) (busy <-chan struct{}, err error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	switch l := all.held[key]; {
	case l != nil && l.owner != owner:
		return l.released, nil
	case l != nil:
		l.count++
	case len(all.held) >= maxAdvisoryLocks || len(key) > 50:
		return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "a node has at most %d advisory locks, whose keys are one or two numbers", maxAdvisoryLocks)
	default:
		if all.held == nil {
			all.held = map[string]*advisoryLock{}
		}
		all.held[key] = &advisoryLock{owner, 1, make(chan struct{})}
	}
	return nil, nil
}

// ReleaseAdvisoryLocks releases all that s holds.
func (s *Session) ReleaseAdvisoryLocks() {
	if s.core == nil {
		return
	}
	all := &s.core.advisory
	all.mu.Lock()
	defer all.mu.Unlock()
	for key, l := range all.held {
		if l.owner == s.set {
			delete(all.held, key)
			close(l.released)
		}
	}
}

// sessionLocks are the pgcatalog.AdvisoryLocks of a statement.
type sessionLocks struct {
	ctx     context.Context
	session *Session
	mode    mode
}

func (s sessionLocks) Lock(key string, wait bool) (bool, error) {
	if !s.mode.hasEffects() {
		return false, nil
	} else if s.session.Principal.ReadOnly {
		return false, fmt.Errorf("%w: an advisory lock needs the right to write", access.ErrDenied)
	}
	for {
		busy, err := s.session.core.advisory.try(key, s.session.set)
		if busy == nil || !wait {
			return busy == nil && err == nil, err
		}
		select {
		case <-busy:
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
	if l == nil || l.owner != s.session.set || !s.mode.hasEffects() {
		return false
	}
	if l.count--; l.count == 0 {
		delete(all.held, key)
		close(l.released)
	}
	return true
}

func (s sessionLocks) UnlockAll() {
	if s.mode.hasEffects() {
		s.session.ReleaseAdvisoryLocks()
	}
}

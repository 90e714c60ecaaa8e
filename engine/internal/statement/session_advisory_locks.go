package statement

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/tables/access"
)

// maxAdvisoryLocks limits those of all sessions together.
const maxAdvisoryLocks = 10_000

// advisoryKind is their activity.Lock.Kind.
const advisoryKind = "advisory"

// advisoryLocks are the locks that the sessions of a node take by name. They protect nothing but
// what their users agree on, such as the migrations of a schema. The locks of the cluster's leader
// cannot serve for that: they are lost with it, and their holders are not told.
type advisoryLocks struct {
	mu   sync.Mutex
	held map[string]*advisoryLock
}

// advisoryLock is held by a session, by one of its transactions, or by both.
type advisoryLock struct {
	owner   *overrides         // the copies of a Session share it
	count   int                // how often the session holds it
	scope   *lockScope         // the transaction that holds it, or nil
	waiters []*advisoryRequest // in the order of their arrival

	// These take the holders off the registry of work.
	unlistSession, unlistScope func()
}

// advisoryRequest asks for a lock.
type advisoryRequest struct {
	sessionLocks
	key            string
	forTransaction bool
	answer         chan error // gets one value when the request leaves the queue
}

// excludes reports whether a statement of a session must wait for l. Several transactions may share
// a session, as those of Engine.Begin do.
func (l *advisoryLock) excludes(owner *overrides, scope *lockScope) bool {
	if l.scope != nil {
		return l.scope != scope
	}
	return l.owner != owner
}

// try takes the lock if it is free. Otherwise it queues r, if that may wait.
func (all *advisoryLocks) try(r *advisoryRequest, wait bool) (taken bool, err error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	l := all.held[r.key]
	switch {
	case r.hasEnded():
		return false, ErrTxDone
	case l != nil && l.excludes(r.session.set, r.scope):
		if wait {
			r.answer = make(chan error, 1)
			l.waiters = append(l.waiters, r)
		}
		return false, nil
	case l != nil:
	case len(all.held) >= maxAdvisoryLocks || len(r.key) > 50:
		return false, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"a node has at most %d advisory locks, whose keys are one or two numbers", maxAdvisoryLocks)
	default:
		if all.held == nil {
			all.held = map[string]*advisoryLock{}
		}
		l = &advisoryLock{}
		all.held[r.key] = l
	}
	l.grant(r)
	return true, nil
}

// hasEnded reports whether the query of r has outlasted the transaction that would hold the lock.
func (r *advisoryRequest) hasEnded() bool { return r.forTransaction && r.scope.ended }

func (l *advisoryLock) isFree() bool { return l.count == 0 && l.scope == nil }

func (l *advisoryLock) grant(r *advisoryRequest) {
	if l.isFree() {
		l.owner = r.session.set
	}
	if !r.forTransaction {
		if l.count++; l.count == 1 {
			l.unlistSession = r.session.listHolder(r.described())
		}
	} else if l.scope == nil {
		l.unlistScope = activity.Of(r.ctx).Hold(r.described(), func() {})
		l.scope, r.scope.keys = r.scope, append(r.scope.keys, r.key)
		r.scope.acquired.Store(true)
	}
}

// described returns the lock of r for the registry of work.
func (r *advisoryRequest) described() activity.Lock {
	return activity.Lock{Kind: advisoryKind, Subject: r.key, Node: r.session.core.Node.ID()}
}

// listHolder lists s as the holder of an advisory lock, until unlist is called. A KILL closes its
// connection, because the client would otherwise go on without the lock.
func (s *Session) listHolder(l activity.Lock) (unlist func()) {
	info := activity.Info{Kind: activity.Session, Client: s.Client.described()}
	if hangUp := info.Client.HangUp; hangUp != nil {
		info.Abort = func(error) { hangUp() }
	}
	_, work := s.core.Node.Activity().Begin(context.Background(), info)
	return work.Hold(l, work.End)
}

// wake passes a lock that has lost a holder to its first waiter, so that no later request can
// overtake that. It removes a lock that stays free. all.mu must be held.
func (all *advisoryLocks) wake(key string) {
	l := all.held[key]
	var waiting []*advisoryRequest
	for _, r := range l.waiters {
		switch {
		case r.ctx.Err() != nil:
			r.answer <- context.Cause(r.ctx)
		case r.hasEnded():
			r.answer <- ErrTxDone
		case l.isFree() || !l.excludes(r.session.set, r.scope):
			l.grant(r)
			r.answer <- nil
		default:
			waiting = append(waiting, r)
		}
	}
	l.waiters = waiting
	if l.isFree() {
		delete(all.held, key)
	}
}

// refuse answers a queued request with err, unless it has its answer already.
func (all *advisoryLocks) refuse(r *advisoryRequest, err error) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if len(r.answer) == 0 {
		l := all.held[r.key]
		l.waiters = slices.DeleteFunc(l.waiters, func(other *advisoryRequest) bool { return other == r })
		r.answer <- err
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
		if l.owner == s.set && l.count > 0 {
			l.count = 0
			l.unlistSession()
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
	all := &s.session.core.advisory
	r := &advisoryRequest{sessionLocks: s, key: key, forTransaction: forTransaction}
	if taken, err := all.try(r, wait); taken || err != nil || !wait {
		return taken, err
	}
	s.scope.setAwaited(key)
	defer s.scope.setAwaited("")
	defer activity.Of(s.ctx).Await(r.described())()
	began, check := time.Now(), time.Tick(deadlockCheckInterval)
	var timeout <-chan time.Time
	if limit := s.session.LockTimeout(); limit > 0 {
		timeout = time.After(limit)
	}
	for {
		select {
		case err := <-r.answer:
			return err == nil, err
		case <-check:
			if forTransaction && s.scope.breakDeadlock(began) {
				all.refuse(r, sqlstate.Errorf(sqlstate.DeadlockDetected,
					"possible deadlock: the holder of advisory lock %s may be waiting for this transaction", key))
			}
		case <-timeout:
			all.refuse(r, activity.ErrLockTimeout)
		case <-s.ctx.Done():
			all.refuse(r, context.Cause(s.ctx))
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
		l.unlistSession()
		all.wake(key)
	}
	return true
}

func (s sessionLocks) UnlockAll() {
	if s.mode.hasEffects() {
		s.session.ReleaseAdvisoryLocks()
	}
}

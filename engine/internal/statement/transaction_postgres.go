package statement

import (
	"errors"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/sor"
)

var errAborted = &syntax.Error{Pos: -1, Code: sqlstate.InFailedTransaction,
	Msg:  "current transaction is aborted, because a statement in it has failed",
	Hint: "run ROLLBACK, or ROLLBACK TO a savepoint"}

// followsPostgres reports whether t is open, and has begun in the dialect postgres. t may be nil.
func (t *Transaction) followsPostgres() bool { return t != nil && t.isolation.Load() != nil }

// Fail aborts an open transaction of the dialect postgres: it refuses statements until ROLLBACK or
// ROLLBACK TO. Session.Run does that after an error, and a protocol does it after its own. t may be
// nil.
func (t *Transaction) Fail() {
	if !t.followsPostgres() {
		return
	}
	t.aborted.Store(true)
	if t.mu.TryLock() { // else the running statement does it
		defer t.mu.Unlock()
		t.freeIfAborted()
	}
}

// freeIfAborted frees the locks of an aborted transaction that no savepoint needs. t.mu must be
// held.
func (t *Transaction) freeIfAborted() {
	switch {
	case t.tx == nil || !t.aborted.Load():
	case len(t.savepoints) == 0:
		t.tx.Rollback()
		t.advisory.Load().keepFirst(0)
	default:
		last := t.savepoints[len(t.savepoints)-1]
		t.tx.AbortTo(last.at)
		t.advisory.Load().keepFirst(last.locks)
	}
}

// Status returns the state as PostgreSQL's protocol reports it: I if none is open, E if it is
// aborted, and else T.
func (t *Transaction) Status() byte {
	switch {
	case !t.Open():
		return 'I'
	case t.aborted.Load():
		return 'E'
	}
	return 'T'
}

// watch calls Fail if a statement has no result, or when its rows end with an error.
func (t *Transaction) watch(r *Result, err error) {
	if errors.Is(err, sor.ErrNotKept) { // the LOAD goes on when the client sends its file again
		return
	}
	if r == nil {
		t.Fail()
	} else if refine := r.Refine; refine != nil && t.followsPostgres() {
		r.Refine = func(err error) error { t.Fail(); return refine(err) }
	}
}

// readsOnly reports whether the next statement of s may not write, by its transaction or by
// default. The caller holds the lock of an open transaction.
func (s *Session) readsOnly() bool {
	if s.Tx.Open() {
		return s.Tx.readOnly
	}
	on, _ := s.changed("default_transaction_read_only")
	return on == "on" && !s.inCall
}

// level returns the isolation level of an open transaction.
func (t *Transaction) level() string {
	if level := t.isolation.Load(); level != nil {
		return *level
	}
	return "serializable"
}

// seesLatest reports whether t is READ COMMITTED: each statement has a snapshot of its own. t may
// be nil.
func (t *Transaction) seesLatest() bool { return t != nil && strings.HasSuffix(t.level(), "committed") }

// refresh ends the snapshot of a statement, if t is READ COMMITTED.
func (t *Transaction) refresh() error {
	if t.seesLatest() {
		return t.tx.Refresh()
	}
	return nil
}

// IdleLimit returns how long t may wait for the next statement of s, or 0 for ever. Unless s has a
// setting, that is IdleTime, but for a transaction of the dialect postgres that holds nothing.
func (t *Transaction) IdleLimit(s *Session) time.Duration {
	usual := IdleTime
	if t.followsPostgres() && t.mu.TryLock() {
		if t.tx == nil || !t.tx.Holds() {
			usual = 0
		}
		t.mu.Unlock()
	}
	return s.timeout(idleTimeout, usual)
}

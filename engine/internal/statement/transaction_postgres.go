package statement

import "github.com/eau2db/eau2/engine/internal/sql"

var errAborted = &sql.Error{Pos: -1, Code: "25P02", Msg: "current transaction is aborted, because a statement in it has failed",
	Hint: "run ROLLBACK, or ROLLBACK TO a savepoint"}

// assigned returns the settings of an open transaction of the dialect postgres, or else nil. t may
// be nil.
func (t *Transaction) assigned() *assignments {
	if t == nil {
		return nil
	}
	return t.settings.Load()
}

// Fail aborts an open transaction of the dialect postgres: it refuses statements until ROLLBACK or
// ROLLBACK TO. Session.Run does that after an error, and a protocol does it after its own. t may be
// nil.
func (t *Transaction) Fail() {
	if t.assigned() != nil {
		t.aborted.Store(true)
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
func (t *Transaction) watch(r *Result) {
	if r == nil {
		t.Fail()
	} else if refine := r.Refine; refine != nil && t.assigned() != nil {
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
	return on == "on"
}

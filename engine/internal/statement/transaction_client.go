package statement

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// BeginTx returns an *engine.Tx of an engine.DB. Package engine sets it, like Inside.
var BeginTx func(ctx context.Context, db any) (any, error)

type transactionKey struct{}

// Attach returns a context that takes t through the methods of an engine.DB.
func (t *Transaction) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, transactionKey{}, t)
}

// Detach returns s, or a session with the Transaction that is attached to ctx. The context that it
// returns has none, so that the statements of hooks do not join it.
func (s *Session) Detach(ctx context.Context) (context.Context, *Session) {
	t, _ := ctx.Value(transactionKey{}).(*Transaction)
	if t == nil {
		return ctx, s
	}
	own := *cmp.Or(t.Session, s)
	own.Tx = t
	return context.WithValue(ctx, transactionKey{}, nil), &own
}

// Ended returns a Transaction that refuses all statements but ROLLBACK with err.
func Ended(err error) *Transaction { return &Transaction{Single: true, failed: err} }

// Forward runs a statement of a client whose transaction is on a node. st may be nil. send
// gets the id of the transaction or "", and whether st begins it. rollBack ends a transaction whose
// state the client does not know, if the node can be reached.
func (s *Session) Forward(ctx context.Context, st syntax.Statement,
	send func(id string, begins bool) (*Result, error), rollBack func(id string)) (*Result, error) {
	t := s.Tx
	p := syntax.Properties{Access: syntax.ReadsTables}
	if st != nil {
		p = st.Properties()
	}
	if t == nil || !t.Single && !t.Open() && p.Kind != syntax.Begin {
		r, err := send("", false)
		if errors.Is(err, Remote.Unavailable) && errors.As(err, new(Unanswered)) && p.Access == syntax.Writes {
			err = fmt.Errorf("%w: %w", err, cluster.ErrUnknownOutcome)
		}
		return r, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.failed != nil {
		return t.afterFailure(p.Kind)
	}
	begins := !t.Open()
	if begins && p.Kind != syntax.Begin { // another goroutine has ended it meanwhile
		return send("", false)
	} else if begins {
		t.id = rand.Text()
	}
	r, err := send(t.id, begins)
	lost := err != nil && (errors.Is(err, Remote.Unavailable) || ctx.Err() != nil)
	control, isControl := st.(*syntax.Transaction)
	if isControl && err == nil {
		t.follow(s, control)
	}
	switch {
	case begins && !lost:
	case begins, p.Kind == syntax.Commit, p.Kind == syntax.Rollback:
		t.end()
		if err != nil {
			rollBack(t.id)
		}
		if p.Kind == syntax.Rollback {
			return done("rolled back"), nil
		}
		if p.Kind == syntax.Commit && lost && errors.As(err, new(Unanswered)) {
			err = fmt.Errorf("%w: %w", err, cluster.ErrUnknownOutcome)
		}
	case lost && (isControl || p.Access == syntax.Writes): // COMMIT must not keep what was reported as failed
		rollBack(t.id)
		t.failed = MustRollBack("the transaction has ended, because a change in it got no answer", ErrTxDone)
	}
	return r, err
}

// follow does to the settings of a client what a statement has done to its transaction on the node.
func (t *Transaction) follow(s *Session, st *syntax.Transaction) {
	switch st.Op {
	case syntax.Begin:
		if !t.Open() {
			t.begin(s, st)
		}
	case syntax.Commit:
		s.keep(t.assigned())
	case syntax.Savepoint:
		t.savepoints = append(t.savepoints, savepoint{name: strings.Clone(st.Savepoint.Name), settings: t.assigned()})
	case syntax.Release, syntax.RollbackTo:
		for i, p := range slices.Backward(t.savepoints) {
			if !strings.EqualFold(p.name, st.Savepoint.Name) {
				continue
			}
			t.savepoints = t.savepoints[:i]
			if st.Op == syntax.RollbackTo {
				t.settings.Store(p.settings)
				t.savepoints = append(t.savepoints, p)
			}
			return
		}
	}
}

// Unanswered is the error of a statement that was sent to a node, and so may have run.
type Unanswered struct{ Err error }

func (e Unanswered) Error() string { return e.Err.Error() }
func (e Unanswered) Unwrap() error { return e.Err }

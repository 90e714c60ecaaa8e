package statement

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/names"
)

// ErrTxDone is the error of a statement whose transaction has ended.
var ErrTxDone = sqlstate.New(sqlstate.NoActiveTransaction, "the transaction has ended")

// Transaction is the transaction of a session, from BEGIN to COMMIT or ROLLBACK, and then the next
// one. In the zero value none is open. Any number of goroutines may use it; its statements take
// turns.
//
// A transaction that has failed as a whole is rolled back at once, to free its locks. But it stays
// open and refuses all statements until the session ends it, so that none takes effect on its own.
type Transaction struct {
	Single bool // no transaction follows: after the end, statements fail with ErrTxDone
	// Session is nil, or takes the place of the engine's own session: see Detach.
	Session *Session

	mu         sync.Mutex
	open       atomic.Bool
	begun      atomic.Int64                  // see Number
	failed     error                         // all further statements return this error
	work       atomic.Pointer[activity.Work] // nil whenever tx is
	tx         *cluster.Tx                   // nil if it has failed or is not open
	readOnly   bool
	savepoints []savepoint
	pending    pendingKeys
	sequences  []string // see noteSequence
	dropped    []string // the ids of the tables with ON COMMIT DROP
	id         string   // the id on the node, if the session is a client's; see Forward

	settings atomic.Pointer[assignments] // the settings that end with the transaction; see assigned
	advisory atomic.Pointer[lockScope]   // nil whenever tx is

	// In the dialect postgres, every SET is part of a transaction, and an error aborts it.
	isolation atomic.Pointer[string] // nil in other dialects, and if none is open
	aborted   atomic.Bool
}

type savepoint struct {
	name     string
	at       *cluster.Savepoint
	settings *assignments
	locks    int // the number of advisory locks
}

const maxSavepoints = 10_000

// Open reports whether a transaction is open. t may be nil.
func (t *Transaction) Open() bool { return t != nil && t.open.Load() }

// Number tells the open transaction from earlier and later ones of t. It is 0 if none is open.
func (t *Transaction) Number() int64 {
	if !t.Open() {
		return 0
	}
	return t.begun.Load()
}

// Abort makes an open transaction fail with err, after its running statement.
func (t *Transaction) Abort(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tx != nil {
		t.rollBack(err)
	}
}

// list adds t to the registry of work, until it ends.
func (t *Transaction) list(s *Session) {
	abort := t.aborter()
	info := activity.Info{Kind: activity.Transaction, Client: s.Client.described()}
	info.Abort = func(cause error) { abort(errEndedBy(cause)) }
	_, work := s.core.Node.Activity().Begin(context.Background(), info)
	t.work.Store(work)
}

// errEndedBy returns the error of the statements that follow the end of their transaction.
func errEndedBy(cause error) error {
	switch cause {
	case ErrKilled:
		return MustRollBack("a KILL has ended the transaction", ErrTxDone)
	case errStalled:
		return MustRollBack("the transaction has ended: "+cause.Error(), ErrTxDone)
	}
	return cause
}

// rollBackIfKilled does at once what the Abort of a KILL will do. t.mu must be held.
func (t *Transaction) rollBackIfKilled() {
	if cause := t.work.Load().Cause(); cause != nil {
		t.rollBack(errEndedBy(cause))
	}
}

// Touch records that the client of t has not stalled. t may be nil.
func (t *Transaction) Touch() {
	if t != nil {
		t.work.Load().Touch()
	}
}

// SetIdle records whether t waits for the next request of its client, for which IdleLimit holds.
func (t *Transaction) SetIdle(isIdle bool) { t.work.Load().SetIdle(isIdle) }

// abortAfter aborts the open transaction if it has not ended within a time.
func (t *Transaction) abortAfter(limit time.Duration, err error) {
	abort := t.aborter()
	time.AfterFunc(limit, func() { abort(err) })
}

// aborter returns a function that rolls back the transaction that is open now, unless it has ended.
func (t *Transaction) aborter() func(next error) {
	number := t.Number()
	return func(next error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.tx != nil && t.Number() == number {
			t.rollBack(next)
		}
	}
}

// rollBack undoes what has not been committed. Further statements fail with next, unless it is nil.
func (t *Transaction) rollBack(next error) {
	if t.tx != nil {
		t.tx.Rollback()
		t.advisory.Swap(nil).end()
		t.work.Swap(nil).End()
	}
	t.tx, t.savepoints, t.failed = nil, nil, next
	t.pending, t.sequences, t.dropped = pendingKeys{}, nil, nil
}

// begin opens t with the settings of s.
func (t *Transaction) begin(s *Session, st *syntax.Transaction) {
	if s.Settings().Dialect.Rules().TransactionalSettings {
		level, _ := s.Setting("default_transaction_isolation")
		t.isolation.Store(new(cmp.Or(st.Isolation, level)))
	}
	t.settings.Store(&none)
	t.begun.Add(1)
	t.open.Store(true)
}

// assigned returns the settings of an open transaction, or else nil. t may be nil.
func (t *Transaction) assigned() *assignments {
	if !t.Open() {
		return nil
	}
	return t.settings.Load()
}

func (t *Transaction) end() {
	t.rollBack(nil)
	if t.Single {
		t.failed = ErrTxDone
	}
	t.open.Store(false)
	t.settings.Store(nil)
	t.aborted.Store(false)
	t.isolation.Store(nil)
}

// Do calls f with the context of the open transaction, or with ctx if there is none. t may be nil.
func (t *Transaction) Do(ctx context.Context, f func(context.Context) error) error {
	return t.do(ctx, true, f)
}

// do is Do. Unless writes is set, f only reads.
func (t *Transaction) do(ctx context.Context, writes bool, f func(context.Context) error) error {
	if t == nil || !t.Single && !t.Open() {
		return f(ctx)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	defer t.freeIfAborted()
	t.rollBackIfKilled()
	switch {
	case t.aborted.Load():
		return errAborted
	case t.failed != nil:
		return t.failed
	case t.tx == nil, !writes && t.seesLatest() && !t.tx.Holds():
		return f(ctx)
	}
	locks := t.advisory.Load()
	locks.busySince.Store(new(time.Now()))
	defer locks.busySince.Store(nil)
	if writes {
		locks.writer.Store(t.tx)
	}
	err := t.refresh()
	if err == nil && !t.seesLatest() && locks.acquired.Swap(false) {
		t.tx.Advance() // to what the former holder has committed
	}
	if err == nil {
		err = f(t.pending.context(t.tx.Context(ctx)))
		_ = t.refresh() // the next statement gets the error
	}
	if errors.Is(err, cluster.ErrConflict) {
		t.rollBack(MustRollBack("a conflict has ended the transaction", cluster.ErrConflict))
		if e := (*syntax.Error)(nil); errors.As(err, &e) {
			return syntax.NewError(e.Statement, e.Pos, e.Msg, rollBackHint, err)
		}
		return MustRollBack(err.Error(), err)
	}
	return err
}

const rollBackHint = "none of its changes remain: run ROLLBACK, and then the whole transaction again"

// MustRollBack returns the error of a transaction that has failed as a whole.
func MustRollBack(why string, cause error) error {
	return syntax.NewError("", -1, why, rollBackHint, cause)
}

// runInSession runs a statement in the transaction of its session, if one is open. An error undoes
// only this statement.
func (s *statement) runInSession(st syntax.Statement) (r *Result, err error) {
	t := s.session.Tx
	if control, ok := st.(*syntax.Transaction); ok {
		defer s.end()
		return s.control(control)
	}
	p := st.Properties()
	err = t.do(s.ctx, p.Access == syntax.Writes, func(ctx context.Context) error {
		tx := cluster.TxOf(ctx)
		if t != nil {
			activity.Of(ctx).Join(t.work.Load(), p.Kind)
		}
		if p.Access == syntax.Writes && s.session.readsOnly() {
			return &syntax.Error{Pos: -1, Code: sqlstate.ReadOnlyTransaction,
				Msg: p.Kind + " is not allowed in a READ ONLY transaction"}
		} else if p.Access == syntax.Writes && tx != nil {
			before := tx.Savepoint()
			defer func() {
				if r == nil { // the statement has failed or panicked
					tx.RollbackTo(before)
				}
				tx.Release(before)
			}()
			q, ok := st.(*syntax.Select)
			s.planner.tables.locks = ok && q.Locks()
		}
		if p.Access == syntax.Writes {
			ctx = writer{session: s.session, statement: s}.attach(ctx)
		}
		if p.Access == syntax.Writes || tx != nil && t.advisory.Load().writer.Load() != nil {
			schedule.JobOf(ctx).NoteLocks()
		}
		s.ctx, s.planner.tables.tx = ctx, tx
		if tx != nil { // the transaction may have changed the roles
			s.planner.limited = s.session.isLimited(ctx)
		}
		if r, err = s.run(st); err == nil && s.planner.usesTx && r.Batches != nil {
			if err = r.computeNow(); err != nil {
				r = nil
			}
		}
		if tx == nil && p.Access == syntax.Writes {
			s.afterAutocommit()
		}
		return err
	})
	return r, err
}

// control runs BEGIN, COMMIT and their like.
func (s *statement) control(st *syntax.Transaction) (*Result, error) {
	t := s.session.Tx
	if t == nil && st.Op == syntax.Begin {
		return nil, syntax.NewError(s.text, 0, "BEGIN is not possible in a session that others share",
			"call Begin of the Engine or Client, or run it on an engine.Conn; other clients use the transactions of their driver", nil)
	} else if t == nil {
		t = new(Transaction)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rollBackIfKilled()
	activity.Of(s.ctx).Join(t.work.Load(), st.Op)
	switch open := t.Open(); {
	case t.aborted.Load() && st.Op == syntax.Commit && s.session.set.login != nil:
		// The client's driver looks at the tag.
		t.end()
		return &Result{kind: syntax.Rollback}, nil
	case t.aborted.Load() && st.Op == syntax.Commit:
		t.end()
		return nil, errors.New("nothing was committed: a statement of the transaction has failed")
	case t.failed != nil:
		return t.afterFailure(st.Op)
	case t.aborted.Load() && st.Op != syntax.Rollback && st.Op != syntax.RollbackTo:
		return nil, errAborted
	case open && st.Op == syntax.Begin:
		Warn(s.ctx, "a transaction is open already")
		return new(Result), nil
	case !open && st.Savepoint.Name != "":
		return nil, syntax.NewCodedError(sqlstate.NoActiveTransaction, s.text, 0, st.Op+" needs a transaction",
			"BEGIN starts one", nil)
	case !open && st.Op != syntax.Begin:
		Warn(s.ctx, NoTransaction)
		return new(Result), nil
	}
	switch st.Op {
	case syntax.Begin:
		t.tx, t.readOnly = s.core.Node.Begin(), *cmp.Or(st.ReadOnly, new(s.session.readsOnly()))
		t.advisory.Store(&lockScope{all: &s.core.advisory})
		t.begin(s.session, st)
		t.list(s.session)
		activity.Of(s.ctx).Join(t.work.Load(), st.Op)
		return done("transaction begun"), nil
	case syntax.SetTransaction:
		if st.ReadOnly != nil && t.readOnly && !*st.ReadOnly {
			return nil, sqlstate.New(sqlstate.ActiveTransaction, "a READ ONLY transaction stays so")
		}
		if st.Isolation != "" && t.followsPostgres() {
			t.isolation.Store(&st.Isolation)
		}
		t.readOnly = t.readOnly || st.ReadOnly != nil && *st.ReadOnly
		return done("transaction set"), nil
	case syntax.Commit:
		defer t.end()
		t.advisory.Load().busySince.Store(new(time.Now())) // a commit may take locks
		commit := t.tx.Commit
		if t.seesLatest() {
			commit = t.tx.CommitLatest
		}
		if err := s.beforeCommit(t); err != nil {
			return nil, err
		}
		if err := commit(s.session.WithUser(s.ctx)); err != nil {
			return nil, err
		}
		s.session.keep(t.settings.Load())
		return done("committed"), nil
	case syntax.Rollback:
		t.end()
		return done("rolled back"), nil
	}
	return s.savepoint(t, st)
}

// NoTransaction is the warning of a COMMIT or ROLLBACK that has nothing to end.
const NoTransaction = "no transaction is open"

// afterFailure answers a statement of a failed transaction. op is "" for most statements.
func (t *Transaction) afterFailure(op string) (*Result, error) {
	err := t.failed
	if op == syntax.Commit || op == syntax.Rollback {
		t.end()
	}
	if op == syntax.Rollback {
		return done("rolled back"), nil
	}
	if e := (*syntax.Error)(nil); op == syntax.Commit && errors.As(err, &e) {
		err = syntax.NewError("", -1, "nothing was committed: "+e.Msg, "", err)
	}
	return nil, err
}

// savepoint runs SAVEPOINT, RELEASE or ROLLBACK TO. A name stands for its latest savepoint.
func (s *statement) savepoint(t *Transaction, st *syntax.Transaction) (*Result, error) {
	name := st.Savepoint.Name
	if st.Op == syntax.Savepoint {
		if len(t.savepoints) == maxSavepoints {
			return nil, sqlstate.New(sqlstate.ProgramLimitExceeded,
				"a transaction can have 10,000 savepoints at a time: RELEASE those that are no longer needed")
		}
		p := savepoint{strings.Clone(name), t.tx.Savepoint(), t.settings.Load(), t.advisory.Load().count()}
		t.savepoints = append(t.savepoints, p)
		return done("savepoint %s set", name), nil
	}
	for i, p := range slices.Backward(t.savepoints) {
		if !strings.EqualFold(p.name, name) {
			continue
		}
		r := done("savepoint %s released", name)
		if st.Op == syntax.RollbackTo {
			t.tx.RollbackTo(p.at)
			t.advisory.Load().keepFirst(p.locks)
			t.settings.Store(p.settings)
			t.aborted.Store(false)
			r, i = done("rolled back to %s", name), i+1
		}
		for _, later := range slices.Backward(t.savepoints[i:]) {
			t.tx.Release(later.at)
		}
		t.savepoints = slices.Delete(t.savepoints, i, len(t.savepoints))
		return r, nil
	}
	return nil, syntax.NewCodedError(sqlstate.InvalidSavepoint, s.text, st.Savepoint.Pos, "unknown savepoint "+name,
		"", nil)
}

// change runs f in a transaction that has locked a table, with the context and the tables of that
// transaction. If alters is set, plain INSERTs wait, too. f gets the exact name of the table.
// Without an open transaction, change begins one, commits it after f, and retries after a conflict.
func (s *statement) change(table syntax.Ref, alters bool, f func(tx *cluster.Tx, name string) (*Result, error)) (*Result, error) {
	if alters {
		return s.changeWith((*cluster.Tx).LockSchema, table, f)
	}
	return s.changeWith((*cluster.Tx).Lock, table, f)
}

// changeWith is change with a method of Tx that takes the lock.
func (s *statement) changeWith(lock func(*cluster.Tx, context.Context, string) error, table syntax.Ref,
	f func(*cluster.Tx, string) (*Result, error)) (*Result, error) {
	return s.transact(table, func(tx *cluster.Tx) (*Result, error) {
		name, err := s.nameOf(table.Name)
		for locked := ""; err == nil && name != locked; { // after a wait, the name may mean another table
			if err = lock(tx, s.ctx, name); err == nil {
				locked = name
				name, err = s.nameOf(table.Name)
			}
		}
		for i := 0; err == nil && i < len(s.lockFirst); i++ { // a read may pin the snapshot, so locks come first
			err = s.planner.tables.lock(s.ctx, s.lockFirst[i])
		}
		if err = cmp.Or(err, s.recheck()); err != nil {
			return nil, s.at(table, err)
		}
		return f(tx, name)
	})
}

// transact is change for a function that takes its own locks. Errors of the commit point at table.
func (s *statement) transact(table syntax.Ref, locked func(*cluster.Tx) (*Result, error)) (*Result, error) {
	if tx := cluster.TxOf(s.ctx); tx != nil {
		s.renewPlanner(s.planner.tables.locks)
		return locked(tx)
	}
	ctx, again := s.ctx, false
	return s.retry(s.isConflict, func() (*Result, error) {
		tx := s.core.Node.Begin()
		defer func() { tx.Rollback(); s.ctx = ctx }()
		s.ctx = tx.Context(ctx)
		s.renewPlanner(again) // a retry locks what it reads, or busy writers could starve it
		again = true
		r, err := locked(tx)
		if err != nil {
			return nil, err
		}
		if err := tx.Commit(ctx); err != nil {
			r.Close()
			return nil, s.at(table, err)
		}
		return r, nil
	})
}

// renewPlanner makes s look up its tables again, and lock them if locks is set.
func (s *statement) renewPlanner(locks bool) {
	for _, name := range s.planner.tables.locked {
		if !slices.Contains(s.lockFirst, name) {
			s.lockFirst = append(s.lockFirst, name)
		}
	}
	s.planner.tables.release()
	copies := s.planner.tables.copies
	s.planner = s.session.newPlanner(s.ctx)
	s.planner.tables.locks, s.planner.tables.copies = locks, copies
}

// lock takes the write lock of a table that exists. That moves the snapshot forward.
func (s *Tables) lock(ctx context.Context, name string) error {
	if !s.locksBeforeRead(name) || !names.Table.Has(name) || !s.snapshot().Has(name) {
		return nil
	}
	err := s.tx.Lock(ctx, name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken, s.locked = nil, append(s.locked, name)
	return err
}

// lockBeforeRead is cluster.Tx.LockBeforeRead for a statement that is about to open a table.
func (s *Tables) lockBeforeRead(ctx context.Context, name string) (moved bool, err error) {
	if s.tx == nil || s.peeks {
		return false, nil
	} else if !names.Table.Has(name) || !s.snapshot().Has(name) {
		return false, nil
	}
	if moved, err = s.tx.LockBeforeRead(ctx); moved {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.taken = nil
	}
	return moved, err
}

// lockTables runs LOCK TABLE.
func (s *statement) lockTables(st *syntax.Lock) (*Result, error) {
	tx := cluster.TxOf(s.ctx)
	if tx == nil && !st.Reads {
		return nil, syntax.NewCodedError(sqlstate.NoActiveTransaction, s.text, 0, "LOCK TABLE needs a transaction",
			"BEGIN starts one", nil)
	}
	for _, ref := range st.Tables {
		name, err := s.nameOf(ref.Name)
		if err == nil && !s.now().Has(name) {
			err = cluster.ErrNoTable
		} else if err == nil && !st.Reads {
			err = tx.LockSchema(s.ctx, name)
		}
		if err != nil {
			return nil, s.at(ref, err)
		}
	}
	return done("locked"), nil
}

package statement

import (
	"context"
	"errors"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/system/task"
)

// insertKind says how a statement that adds rows to a table runs. docs/changes.md has the rules.
type insertKind int

const (
	// plainAppend shares the lock of the table's name, and needs no transaction. Its reads do not
	// count, and it may join a group commit.
	plainAppend insertKind = iota
	// queryAppend has a transaction of its own, in which its reads count as sources. Only the binder
	// finds out what it reads. If that is the target, it becomes a change.
	queryAppend
	// transactionInsert is left to the cluster.Tx: it is an append if the table allows that, and the
	// transaction does nothing else.
	transactionInsert
)

// insertFacts decide on the insertKind.
type insertFacts struct {
	inTransaction bool
	hasQuery      bool
	schema        *cluster.Schema // nil if the table has only columns
}

func (f insertFacts) kind() insertKind {
	switch {
	case f.inTransaction, !cluster.TakesAppends(f.schema), catalog.IsMaterialized(f.schema):
		return transactionInsert
	case f.hasQuery && isChecked(f.schema):
		return queryAppend
	}
	return plainAppend
}

// isChecked reports whether the reads of an INSERT count for a table. s may be nil.
func isChecked(s *cluster.Schema) bool { return s != nil && (s.Enforced || s.Strict || hasHistory(s)) }

func hasHistory(s *cluster.Schema) bool { return s != nil && s.History != "" }

// inserting runs f, which adds rows to a table and gets its exact name. tx is nil for a
// plainAppend.
func (s *statement) inserting(table syntax.Ref, hasQuery bool, f func(tx *cluster.Tx, name string) (*Result, error)) (*Result, error) {
	facts := insertFacts{inTransaction: cluster.TxOf(s.ctx) != nil, hasQuery: hasQuery}
	if !facts.inTransaction {
		name, schema, release, err := s.shareName(table)
		if err != nil {
			return nil, s.at(table, err)
		}
		facts.schema = schema
		if facts.kind() == plainAppend {
			defer release()
			if err := s.recheck(); err != nil {
				return nil, err
			}
			return f(nil, name)
		}
		release()
	}
	return s.changeWith((*cluster.Tx).LockLocal, table, func(tx *cluster.Tx, name string) (*Result, error) {
		tables := &s.planner.tables
		if hasQuery {
			tables.target = name
		}
		if facts.kind() == queryAppend && !tables.locks { // a retry locks what it reads
			tables.peeks, tables.notesSources = true, !s.session.readsCommitted()
		}
		return f(tx, name)
	})
}

// shareName makes new definitions of a table wait until release, unless s yields. It returns the
// exact name and the schema that the table has after any wait. If that cannot be opened, the append
// will say so.
func (s *statement) shareName(table syntax.Ref) (name string, _ *cluster.Schema, release func(), err error) {
	var limit task.RestartLimit
	for {
		if name, err = s.nameOf(table.Name); err != nil {
			return "", nil, nil, err
		}
		release = func() {}
		if !s.yields {
			if release, err = s.core.Node.ShareSchema(s.ctx, name); err != nil {
				return "", nil, nil, err
			}
		}
		schema, err := s.now().Definition(s.ctx, name)
		if now, _ := s.nameOf(table.Name); now == name && !errors.Is(err, cluster.ErrStaleSnapshot) {
			return name, schema, release, nil
		}
		release()
		if err := limit.Check(cluster.ErrReplaced); err != nil {
			return "", nil, nil, err
		}
	}
}

// readsCommitted reports whether a statement of s outside BEGIN is READ COMMITTED.
func (s *Session) readsCommitted() bool {
	level, _ := s.Setting("default_transaction_isolation")
	return s.Settings().Dialect.Rules().TransactionalSettings && strings.HasSuffix(level, "committed")
}

// observeIfTarget makes a queryAppend a change, which depends on all that the statement reads, if
// name is the target.
func (s *Tables) observeIfTarget(ctx context.Context, name string) error {
	if !s.peeks || s.target == "" || name != s.target {
		return nil
	}
	now := s.snapshot()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.peeks = false
	for peeked := range s.named {
		t, err := now.Table(ctx, peeked)
		if err != nil {
			return err
		}
		s.held = append(s.held, t)
	}
	return nil
}

// locksBeforeRead reports whether the transaction must lock a table before it is opened. A target
// that is not strict is left to lockBeforeRead, which needs no majority.
func (s *Tables) locksBeforeRead(name string) bool {
	if s.locks || name != s.target {
		return s.locks
	}
	schema := s.snapshot().LoggedSchema(name)
	return schema != nil && schema.Strict
}

// noteQuery tells the transaction, if there is one, that a query has opened a table.
func (pl *planner) noteQuery(name string) {
	switch s := &pl.tables; {
	case s.tx == nil:
	case s.peeks && s.notesSources:
		s.snapshot().NoteSource(name)
	case !s.peeks && pl.session.Tx.seesLatest():
		s.snapshot().NoteQuery(name, s.copies)
	}
}

// spareUnread keeps a DELETE, TRUNCATE, UPDATE or MERGE at READ COMMITTED from the rows that were
// appended to a locked table after the transaction last queried it.
func (pl *planner) spareUnread(ctx context.Context, name, kind string) {
	spares := kind == "DELETE" || kind == "TRUNCATE" || kind == "UPDATE" || kind == "MERGE"
	if spares && pl.session.Tx.seesLatest() {
		pl.tables.tx.SpareUnread(ctx, name)
	}
}

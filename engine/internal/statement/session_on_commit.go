package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// ON COMMIT is not stored, because its table ends with the session. The transaction has the ids of
// the tables to drop, and the session those of the tables to empty. Unlike a name, an id means no
// other table after a RENAME or ROLLBACK.

// creatingWith calls create, and gives the table that it makes an action.
func (s *statement) creatingWith(
	action syntax.OnCommit, table syntax.Ref, create func() (*Result, error),
) (*Result, error) {
	if action == syntax.PreserveRows {
		return create()
	}
	presentID := func() string {
		name, _ := s.nameOf(table.Name) // create reports the error
		return s.now().Lookup(name).BaseID
	}
	before := presentID()
	r, err := create()
	switch id := presentID(); {
	case err != nil || id == before: // IF NOT EXISTS has found one
	case action == syntax.DeleteRows:
		s.session.set.emptied.Store(id, nil)
	case cluster.TxOf(s.ctx) != nil:
		s.session.Tx.dropped = append(s.session.Tx.dropped, id)
	default:
		Warn(s.ctx, NoTransaction+", so ON COMMIT DROP has dropped the table at once")
		err = s.runCommitActions(s.ctx, []string{id})
	}
	return orError(r, err)
}

// emptiesTables reports whether s has made a table with ON COMMIT DELETE ROWS.
func (s *Session) emptiesTables() bool {
	for range s.set.emptied.Range {
		return true
	}
	return false
}

// empties reports whether the table with a stored name has ON COMMIT DELETE ROWS.
func (s *Session) empties(now cluster.Snapshot, name string) bool {
	_, ok := s.set.emptied.Load(now.Lookup(name).BaseID)
	return ok
}

// beforeCommit checks the deferred foreign keys of t, and runs the actions of ON COMMIT.
func (s *statement) beforeCommit(t *Transaction) error {
	if t.pending.keys == nil && t.dropped == nil && !s.session.emptiesTables() {
		return nil
	} else if err := t.refresh(); err != nil {
		return err
	} else if err := t.checkPending(s); err != nil {
		return err
	}
	return s.runCommitActions(t.tx.Context(s.ctx), t.dropped)
}

// afterAutocommit runs the actions of ON COMMIT after a statement outside a transaction. That
// cannot fail any more, and its context has ended.
func (s *statement) afterAutocommit() {
	if !s.session.emptiesTables() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.ctx), cleanupTime)
	defer cancel()
	if err := s.runCommitActions(ctx, nil); err != nil {
		Warn(s.ctx, "ON COMMIT DELETE ROWS has failed: "+err.Error())
	}
}

// runCommitActions drops the temporary tables with some ids, and empties those that are due.
func (s *statement) runCommitActions(ctx context.Context, dropped []string) error {
	temp := s.session.set.temp.Load()
	if temp == nil {
		return nil
	}
	// The tables are those of the session, whichever role it has set by now.
	cleaner := &statement{core: s.core, session: s.session.asOwner(access.RoleID(catalog.Superuser))}
	_, err := cleaner.nested(ctx, func(s *statement) (r *Result, err error) {
		drop, truncate := &syntax.Drop{Cascade: true}, &syntax.Truncate{}
		for _, name := range s.catalog().Members(*temp) {
			ref := syntax.Ref{Name: names.Absolute(name), Pos: -1}
			if slices.Contains(dropped, s.now().Lookup(name).BaseID) {
				drop.Names = append(drop.Names, ref)
			} else if s.session.empties(s.now(), name) && s.mayHaveRows(name) {
				truncate.Tables = append(truncate.Tables, ref)
			}
		}
		if drop.Names != nil {
			r, err = s.drop(drop)
		}
		if truncate.Tables != nil && err == nil {
			r, err = s.dispatch(truncate)
		}
		return r, err
	})
	return err
}

func (s *statement) mayHaveRows(name string) bool {
	t, err := s.peek(name)
	if err != nil {
		return true
	}
	defer t.Release()
	return t.Rows() > 0
}

package statement

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/lostrows"
)

// forgetNodes runs ALTER CLUSTER FORGET.
func (s *statement) forgetNodes(st *syntax.ForgetNodes) (*Result, error) {
	if s.session.Tx.Open() {
		return nil, sqlstate.New(sqlstate.ActiveTransaction, "ALTER CLUSTER cannot run in a transaction, because ROLLBACK could not undo it")
	}
	forced, err := s.core.Node.Forget(s.ctx, st.Names...)
	if err != nil {
		return nil, err
	}
	r := done("the cluster has forgotten %s", strings.Join(st.Names, ", "))
	if forced {
		Warn(s.ctx, "there was no majority, so the commit log has restarted from the longest surviving copy: "+
			"the last commits may be lost")
	}
	s.warnOfLostRows()
	return r, nil
}

// warnOfLostRows names the tables that have lost rows for good.
func (s *statement) warnOfLostRows() {
	for _, name := range s.core.Node.TablesWithLosses(s.ctx) {
		t, lost, err := s.core.Node.Snapshot().Salvage(s.ctx, name)
		if err != nil {
			Warn(s.ctx, err.Error())
			continue
		}
		t.Release()
		if lost.Any() {
			Warn(s.ctx, fmt.Sprintf("%s has lost %s: %s", name, lost, lostrows.Remedy(name)))
		}
	}
}

// forgetLostRows runs ALTER TABLE … FORGET LOST ROWS.
func (s *statement) forgetLostRows(st *syntax.ForgetLostRows) (*Result, error) {
	if s.session.Tx.Open() {
		return nil, sqlstate.New(sqlstate.ActiveTransaction, "FORGET LOST ROWS is not possible within a transaction")
	}
	name, err := s.nameOf(st.Table.Name)
	var lost lostrows.Count
	if err == nil {
		lost, err = s.core.Node.ForgetLostRows(s.ctx, name)
	}
	if st.IfExists && errors.Is(err, cluster.ErrNoTable) {
		return done("there is no table %s", st.Table.Name), nil
	} else if err != nil {
		return nil, s.at(st.Table, err)
	}
	r := done("%s: %s forgotten", name, lost)
	r.Affected = lost.Rows
	return r, nil
}

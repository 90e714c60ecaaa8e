package statement

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

const stillOnDisk = "deleted values may still be on a disk: "

// vacuum rewrites tables that are in the log. Anybody may run it if there are none.
func (s *statement) vacuum(st *syntax.Vacuum) (*Result, error) {
	if cluster.TxOf(s.ctx) != nil {
		return nil, sqlstate.New(sqlstate.ActiveTransaction, "VACUUM is not possible within a transaction")
	}
	if st.History { // other nodes may have made versions
		if err := s.core.Node.CatchUp(s.ctx); err != nil {
			return nil, err
		}
	}
	histories := slices.DeleteFunc(s.historiesOf(st), s.skips)
	logged, names := s.core.Node.Logged(), []string(nil)
	if st.Tables == nil {
		names = slices.Sorted(maps.Keys(logged))
	}
	for _, ref := range st.Tables {
		if name, _ := s.nameOf(ref.Name); logged[name] != nil {
			names = append(names, name)
		} else if _, _, err := s.session.timeline(s.now(), ref.Name); errors.Is(err, cluster.ErrNoTable) {
			Warn(s.ctx, "there is no table "+ref.Name)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !s.core.Node.NeedsVacuum(name) || s.skips(name) })
	mayWrite := !s.session.Principal.ReadOnly && !IsReadOnly(s.ctx)
	if st.History {
		if err := s.eraseHistory(histories); err != nil {
			return nil, err
		}
	} else if mayWrite {
		s.expireHistory(histories)
	}
	if len(names) == 0 {
		if mayWrite && !s.planner.limited {
			if err := s.core.Node.Purge(s.ctx); errors.Is(err, cluster.ErrUnavailable) {
				Warn(s.ctx, stillOnDisk+err.Error())
			} else if err != nil && !errors.Is(err, cluster.ErrReadOnly) {
				return nil, err
			}
		}
		if st.History {
			return done("history erased"), nil
		}
		return done("nothing to do: the space of a dropped table is free at once"), nil
	} else if !mayWrite {
		return nil, fmt.Errorf("%w: VACUUM has tables to rewrite, and needs the right to write", access.ErrDenied)
	}
	for _, name := range names {
		if err := s.core.Node.Vacuum(s.ctx, name); errors.Is(err, cluster.ErrUnavailable) {
			Warn(s.ctx, stillOnDisk+err.Error())
		} else if err != nil && !errors.Is(err, cluster.ErrNoTable) {
			return nil, err
		}
	}
	return done("%s rewritten", plan.Plural(int64(len(names)), "table")), nil
}

// skips reports whether VACUUM leaves out a table because it is that of another role, and warns.
func (s *statement) skips(name string) bool {
	err := s.allow(access.Own, name)
	if err != nil && names.Table.Has(name) {
		Warn(s.ctx, name+" is skipped: "+err.Error())
	}
	return err != nil
}

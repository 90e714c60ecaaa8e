package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// undo makes an earlier version of a table the present one, for RESTORE TABLE … AT and UNDROP. Its
// definition is that of the version.
type undo struct {
	definition
	from   *openVersion
	ref    syntax.Ref
	before *cluster.Schema // see present

	together []*undo           // all tables of the statement
	renamed  map[string]string // the present names by those of the version
	cascade  bool              // its lost dependents come back, too
}

func (s *statement) restoreVersion(st *syntax.RestoreVersion) (*Result, error) {
	return s.change(st.Tables[0], true, func(tx *cluster.Tx, _ string) (*Result, error) {
		if _, err := s.bindWithWarnings(st.Query); err != nil {
			return nil, err
		} else if s.planner.point == nil { // the table is not one of the engine
			return nil, s.at(st.Tables[len(st.Tables)-1], errors.New("only a table with a history can be restored"))
		}
		var all []*undo
		point := *s.planner.point
		for _, ref := range st.Tables {
			u, err := s.restoreAt(tx, ref, point)
			if err != nil {
				return nil, s.at(ref, err)
			}
			u.cascade = st.Cascade
			all = append(all, u)
		}
		return s.finishRestoreAt(point, all)
	})
}

func (s *statement) restoreAt(tx *cluster.Tx, ref syntax.Ref, p timetravel.Point) (*undo, error) {
	name, err := s.nameOf(ref.Name)
	if err != nil {
		return nil, err
	} else if err := tx.LockSchema(s.ctx, name); err != nil {
		return nil, err
	}
	from, err := s.planner.versionAt(s.ctx, sql.TableRef{Name: ref.Name, At: &p})
	if err != nil {
		return nil, err
	} else if err := cmp.Or(s.allow(access.Own, name), s.allow(access.Own, from.Table)); err != nil {
		return nil, err
	} else if !s.now().Has(name) {
		return s.undropVersion(tx, from, ref, syntax.Ref{})
	}
	return s.newUndo(from, name, ref), nil
}

// newUndo plans to restore a version under a stored name, which is locked. Errors refer to ref.
func (s *statement) newUndo(from *openVersion, name string, ref syntax.Ref) *undo {
	return &undo{definition: definition{Schema: from.rows.Schema(), s: s, table: name}, from: from, ref: ref}
}

// tables returns the stored names of all tables of the statement.
func (u *undo) tables() (all []string) {
	for _, other := range u.together {
		all = append(all, other.table)
	}
	return all
}

// run makes the version the present one. What depends on its columns follows them by their ids.
func (u *undo) run() (err error) {
	s, name := u.s, u.table
	if u.before, err = u.present(); err != nil {
		return err
	}
	u.History, u.Rights = u.before.History, s.restoredRights(name, u.before.Rights)
	var views []boundView
	if s.now().Has(name) { // otherwise no view of it can be read now
		u.continueIdentity()
		s.core.warnOfLostRetention(s.ctx, name, &u.Schema)
		views, err = s.viewsOn(name)
	}
	change := sql.ColumnChange{Table: name}
	if u.from.Table == name { // the ids of another table say nothing
		change.Renamed = timetravel.RenamedColumns(timetravel.ColumnsOf(u.before), timetravel.ColumnsOf(&u.Schema))
	}
	if err = cmp.Or(err, checkHistory(name, u.History)); err != nil {
		return err
	} else if err := s.followRenames(change, *u.before, u.tables()...); err != nil {
		return err
	} else if err := u.restoreObjects(); err != nil {
		return err
	} else if err := cluster.TxOf(s.ctx).Restore(s.ctx, u.from.Version, name, u.Schema); err != nil {
		return err
	} else if err := u.reassignSequences(); err != nil {
		return err
	} else if err := u.skipRestoredValues(); err != nil {
		return err
	}
	return s.keepViews(views, change, u.ref, false)
}

// finishUndo restores tables when the names of all are known, because they may refer to each other.
func (s *statement) finishUndo(named []*undo) (*Result, error) {
	var all []*undo
	for _, u := range named {
		if !slices.ContainsFunc(all, func(other *undo) bool { return other.table == u.table }) {
			all = append(all, u)
		}
	}
	for _, u := range all {
		u.together = all
		if err := u.run(); err != nil {
			return nil, s.at(u.ref, err)
		}
	}
	return s.checkUndo(all)
}

// checkUndo checks restored tables when all are there, and then sees to their lost dependents.
func (s *statement) checkUndo(all []*undo) (*Result, error) {
	var tables []*definition
	for _, u := range all {
		if err := cmp.Or(u.checkNeeds(), u.findNewParents()); err != nil {
			return nil, s.at(u.ref, err)
		}
		tables = append(tables, &u.definition)
	}
	if err := s.checkRestoredKeys(tables, all[0].ref); err != nil {
		return nil, s.at(all[0].ref, err)
	}
	var messages []string
	r := &Result{}
	for _, u := range all {
		if u.Strict && len(u.needs) > 0 { // an enum type may have other labels by now
			if err := u.checkStrict(s.ctx, u.Checks); err != nil {
				return nil, s.at(u.ref, err)
			}
		} else if err := u.warnOfUnboundChecks(); err != nil {
			return nil, s.at(u.ref, err)
		}
		u.warnOfRetention()
		rows := plan.Plural(u.from.Rows, "row")
		messages = append(messages, fmt.Sprintf("%s restored from version %d: %s", u.table, u.from.Number, rows))
		r.Affected += u.from.Rows
	}
	dependents, err := s.restoreDependents(all)
	if err != nil {
		return nil, s.at(all[0].ref, err)
	}
	r.Message = strings.Join(append(messages, dependents...), "; ")
	return r, nil
}

// present returns the schema of the table that has the name, or else that of the dropped one. It
// refuses to displace a table that could not be brought back, or to take the name of another.
func (u *undo) present() (*cluster.Schema, error) {
	now, v := u.s.now(), u.from
	schema := now.LoggedSchema(u.table)
	switch err := checkCommitted(now, v.Version); {
	case err != nil:
		return nil, err
	case now.Lookup(v.Table).BaseID != v.TableID:
		return nil, fmt.Errorf("%w: %s was dropped, renamed or restored meanwhile", cluster.ErrConflict, v.Name)
	case v.Table == u.table:
	case !v.IsDropped():
		return nil, u.codedErrorf(sqlstate.ObjectNotInPrerequisiteState, u.ref, "rename it back first",
			"version %d is of the table that is now called %s", v.Number, v.Table)
	case !now.Has(u.table):
		return now.LoggedSchema(v.Table), nil
	case schema == nil || schema.History == "":
		return nil, u.codedErrorf(sqlstate.ObjectNotInPrerequisiteState, u.ref, "rename or drop it first",
			"version %d is of a dropped table, and the present %s has no history that would keep it", v.Number, u.table)
	}
	return schema, nil
}

// findNewParents notes the tables to which the version refers, and the present table does not.
func (u *undo) findNewParents() error {
	for _, k := range u.ForeignKeys {
		isSame := func(b cluster.ForeignKey) bool {
			return b.Table == k.Table && slices.Equal(b.Referenced, k.Referenced)
		}
		if k.Table != u.table && !slices.ContainsFunc(u.before.ForeignKeys, isSame) {
			if err := u.s.allow(access.References, k.Table); err != nil {
				return err
			}
			u.parents = append(u.parents, k.Table)
		}
	}
	return nil
}

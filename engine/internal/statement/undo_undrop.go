package statement

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

const onlyWithHistory = "only a table with a history is kept, and SHOW HISTORY lists those"

func (s *statement) undrop(st *syntax.Undrop) (*Result, error) {
	if err := s.core.Node.CatchUp(s.ctx); err != nil { // another node may have dropped them
		return nil, err
	}
	return s.transact(syntax.Ref{Pos: -1}, func(tx *cluster.Tx) (*Result, error) {
		tables, err := s.tablesToUndrop(st)
		if err != nil {
			return nil, err
		}
		var all []*undo
		for _, ref := range tables {
			u, err := s.undropTable(tx, ref, st.As)
			if err != nil {
				return nil, s.at(ref, err)
			}
			u.cascade = st.Cascade
			all = append(all, u)
		}
		return s.finishUndo(all)
	})
}

// tablesToUndrop returns those that st names, or those of its schema that were dropped last.
func (s *statement) tablesToUndrop(st *syntax.Undrop) (tables []syntax.Ref, _ error) {
	if st.Tables != nil {
		return st.Tables, nil
	}
	schema, last := st.Schema, time.Time{}
	isMember := func(name string) bool {
		return names.Table.Has(name) && names.SameSchema(names.SchemaOf(name), schema.Name)
	}
	if slices.ContainsFunc(s.now().Tables(), isMember) { // DROP SCHEMA public leaves an empty one
		return nil, syntax.NewCodedError(sqlstate.DuplicateSchema, s.text, schema.Pos,
			"schema "+schema.Name+" exists already, and is not empty", "UNDROP TABLE restores tables in it", nil)
	}
	for _, v := range droppedTables(s.now()) {
		if isMember(v.Name) && !v.Until.Before(last) {
			tables, last = append(tables, syntax.Ref{Name: v.Name, Pos: schema.Pos}), v.Until
		}
	}
	if tables == nil {
		return nil, syntax.NewCodedError(sqlstate.InvalidSchemaName, s.text, schema.Pos,
			"no dropped table was in a schema "+schema.Name, onlyWithHistory, nil)
	}
	if st.Cascade {
		Warn(s.ctx, "tables without a history are not restored, nor are views that read no restored table")
	} else {
		Warn(s.ctx, "views, and tables without a history, are not restored")
	}
	return tables, nil
}

// droppedTables returns the last version of each dropped table, beginning with the last DROP.
func droppedTables(now cluster.Snapshot) []timetravel.Version {
	dropped := slices.DeleteFunc(now.Versions(""), func(v timetravel.Version) bool { return !v.IsDropped() })
	sorting.Stable(dropped, func(a, b timetravel.Version) int { return b.Until.Compare(a.Until) })
	return dropped
}

func (s *statement) undropTable(tx *cluster.Tx, ref, as syntax.Ref) (*undo, error) {
	if _, versions, _ := s.session.timeline(s.now(), ref.Name); versions != nil {
		if err := checkCommitted(s.now(), versions[len(versions)-1]); err != nil {
			return nil, err
		}
	}
	v, ok := s.session.lastDropped(s.planner.tables.snapshot(), ref.Name)
	if !ok {
		return nil, syntax.NewCodedError(sqlstate.UndefinedTable, s.text, ref.Pos,
			"no dropped table is called "+ref.Name, onlyWithHistory, cluster.ErrNoTable)
	} else if err := s.planner.allow(s.ctx, caller, access.Own, v.Table); errors.Is(err, access.ErrDenied) {
		return nil, access.Deniedf("must be owner of table %s, which was dropped", names.Show(v.Name))
	} else if err != nil {
		return nil, err
	}
	from, err := s.planner.tables.openVersion(s.ctx, v)
	if err != nil {
		return nil, err
	}
	return s.undropVersion(tx, from, ref, as)
}

// checkCommitted returns an error if the transaction of now has dropped or replaced the table of v.
// That becomes a dropped table only at the commit.
func checkCommitted(now cluster.Snapshot, v timetravel.Version) error {
	if now.Lookup(v.Table).BaseID == v.TableID || !now.Uncommitted(v.Table) {
		return nil
	}
	return sqlstate.Errorf(sqlstate.ActiveTransaction, "this transaction has dropped %s: ROLLBACK undoes that", v.Name)
}

// undropVersion is newUndo under a free name: as, or else that of the version.
func (s *statement) undropVersion(tx *cluster.Tx, from *openVersion, ref, as syntax.Ref) (*undo, error) {
	target := cmp.Or(as, syntax.Ref{Name: names.Absolute(from.Name), Pos: ref.Pos})
	if target != as {
		if err := s.restoreSchema(from, from.Name, ref); err != nil {
			return nil, err
		}
	}
	name, _, err := s.newName(names.Table, target, false)
	if err != nil {
		return nil, err
	} else if err := tx.LockSchema(s.ctx, name); err != nil {
		return nil, err
	} else if s.now().Has(name) {
		return nil, syntax.NewError(s.text, target.Pos, "table "+name+" exists already",
			"UNDROP TABLE … AS gives the dropped one another name", cluster.ErrTableExists)
	}
	return s.newUndo(from, name, ref), nil
}

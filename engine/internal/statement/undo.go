package statement

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// undo makes an earlier version of a table the present one, for RESTORE TABLE … AT and UNDROP. Its
// definition is that of the version.
type undo struct {
	definition
	from *openVersion
	ref  syntax.Ref
}

func (s *statement) restoreVersion(st *syntax.RestoreVersion) (*Result, error) {
	return s.change(st.Table, true, func(tx *cluster.Tx, name string) (_ *Result, err error) {
		if _, err := s.bindWithWarnings(st.Query); err != nil {
			return nil, err
		} else if s.tables.version == nil { // a table of the catalogue
			return nil, s.at(st.Table, sqlstate.New(sqlstate.WrongObjectType, syntax.AtIsFor))
		}
		from := s.tables.version
		if !s.now().Has(name) {
			if name, err = s.freeName(tx, syntax.Ref{Name: names.Absolute(from.Name), Pos: st.Table.Pos}); err != nil {
				return nil, err
			}
		}
		return s.undo(tx, from, name, st.Table)
	})
}

func (s *statement) undrop(st *syntax.Undrop) (*Result, error) {
	return s.change(cmp.Or(st.As, st.Table), true, func(tx *cluster.Tx, _ string) (*Result, error) {
		if s.hasDropped(st.Table.Name) {
			return nil, syntax.NewCodedError(sqlstate.ActiveTransaction, s.text, st.Table.Pos,
				"this transaction has dropped "+st.Table.Name, "ROLLBACK undoes that", nil)
		}
		v, ok := s.session.lastDropped(s.now(), st.Table.Name)
		if !ok {
			return nil, syntax.NewCodedError(sqlstate.UndefinedTable, s.text, st.Table.Pos,
				"no dropped table is called "+st.Table.Name,
				"only a table with a history is kept, and SHOW HISTORY lists those", cluster.ErrNoTable)
		}
		name, err := s.freeName(tx, cmp.Or(st.As, syntax.Ref{Name: names.Absolute(v.Name), Pos: st.Table.Pos}))
		if err != nil {
			return nil, err
		}
		from, err := s.tables.openVersion(s.ctx, v)
		if err != nil {
			return nil, s.at(st.Table, err)
		}
		return s.undo(tx, from, name, st.Table)
	})
}

// hasDropped reports whether the transaction of s has dropped or replaced a table with a history.
// That becomes a dropped table only at the commit.
func (s *statement) hasDropped(written string) bool {
	_, versions, _ := s.session.timeline(s.now(), written)
	last := len(versions) - 1
	return last >= 0 && s.now().Lookup(versions[last].Table).BaseID != versions[last].TableID
}

// freeName locks the name under which a dropped table comes back, and returns its stored form.
func (s *statement) freeName(tx *cluster.Tx, ref syntax.Ref) (string, error) {
	name, _, err := s.newName(names.Table, ref, false)
	if err != nil {
		return "", err
	} else if err := tx.LockSchema(s.ctx, name); err != nil {
		return "", s.at(ref, err)
	} else if s.now().Has(name) {
		return "", syntax.NewError(s.text, ref.Pos, "table "+name+" exists already",
			"UNDROP TABLE … AS gives the dropped one another name", cluster.ErrTableExists)
	}
	return name, nil
}

// undo restores a version under a stored name, which tx has locked. Errors refer to ref.
func (s *statement) undo(tx *cluster.Tx, from *openVersion, name string, ref syntax.Ref) (*Result, error) {
	u := &undo{definition{Schema: from.rows.Schema(), s: s, table: name}, from, ref}
	if err := u.run(tx); err != nil {
		return nil, s.at(ref, err)
	}
	r := done("%s restored from version %d: %s", name, from.Number, plan.Plural(from.Rows, "row"))
	r.Affected = from.Rows
	return r, nil
}

func (u *undo) run(tx *cluster.Tx) error {
	s := u.s
	present, err := u.present()
	if err != nil {
		return err
	}
	u.History = present.History
	views, err := s.viewsOn(u.table)
	if err = cmp.Or(err, checkHistory(u.table, u.History)); err != nil {
		return err
	} else if err := u.restoreObjects(); err != nil {
		return err
	} else if err := cmp.Or(u.checkNeeds(), u.checkChildren()); err != nil {
		return err
	}
	if err := tx.Restore(s.ctx, u.from.Version, u.table, u.Schema); err != nil {
		return err
	} else if err := s.keepViews(views, sql.ColumnChange{Table: u.table}, u.ref, false); err != nil {
		return err
	} else if err := u.reassignSequences(); err != nil {
		return err
	}
	return u.checkReferences(present)
}

// present returns the schema of the table that has the name, or else that of the dropped one. It
// refuses to displace a table that could not be brought back, or to take the name of another.
func (u *undo) present() (*cluster.Schema, error) {
	now, v := u.s.now(), u.from
	schema := now.LoggedSchema(u.table)
	switch {
	case now.Lookup(v.Table).BaseID != v.TableID:
		return nil, u.codedErrorf(sqlstate.ActiveTransaction, u.ref, "ROLLBACK undoes that",
			"this transaction has dropped %s", v.Name)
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

// checkChildren returns an error if another table refers to a key that the version lacks.
func (u *undo) checkChildren() error {
	for _, k := range u.s.referringTo(u.table) {
		if k.child != u.table && !hasKey(u.Schema, k.Referenced) {
			return u.codedErrorf(sqlstate.DependentObjectsStillExist, u.ref, "drop the foreign key first",
				"the foreign key %s of %s needs a key that version %d lacks", k.Name, k.child, u.from.Number)
		}
	}
	return nil
}

// checkReferences checks the restored rows against their types and their parents, and the rows of
// the children against them. No action of a foreign key runs.
func (u *undo) checkReferences(before *cluster.Schema) error {
	for _, k := range u.ForeignKeys {
		isSame := func(b cluster.ForeignKey) bool { return b.Table == k.Table && slices.Equal(b.Referenced, k.Referenced) }
		if k.Table != u.table && !slices.ContainsFunc(before.ForeignKeys, isSame) {
			u.parents = append(u.parents, k.Table)
		}
	}
	if u.Strict && len(u.needs)+len(u.ForeignKeys) > 0 { // the rest held when the version was committed
		if err := u.checkStrict(u.s.ctx); err != nil {
			return err
		}
	}
	t, err := u.s.peek(u.table)
	if err != nil {
		return err
	}
	defer t.Release()
	return u.s.keepReferences(func(childKey) (string, bool) { return "", true }, t)
}

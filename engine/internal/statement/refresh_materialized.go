package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// A materialized view is a table in the log whose schema has a query. It is made without rows, and
// only a refresh (refresh.go) or the INSERT of a dump writes to it.

func (s *statement) createMaterializedView(st *syntax.CreateMaterializedView) (*Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, false)
	if err != nil {
		return nil, err
	}
	if st.IfNotExists && s.exists(ref.Name) { // the statement must not wait for a refresh
		return done("%s exists already", name), nil
	} else if errors.Is(s.allow(access.Own, name), access.ErrDenied) { // no role may lock another's table
		return nil, s.at(st.Name, cluster.ErrTableExists)
	}
	return s.change(ref, false, func(tx *cluster.Tx, _ string) (*Result, error) {
		if st.IfNotExists && s.exists(ref.Name) {
			return done("%s exists already", name), nil
		} else if err := s.storeMaterializedView(st, name); err != nil {
			return nil, s.at(st.Name, err)
		} else if st.NoData {
			return done("materialized view %s created", name), nil
		}
		r, err := s.populate(tx, name)
		if err != nil {
			return nil, s.at(st.Name, err)
		}
		r.kind = newTableRows
		s.warnOfFewReplicas(name)
		return r, nil
	})
}

// storeMaterializedView makes the view of st, without rows.
func (s *statement) storeMaterializedView(st *syntax.CreateMaterializedView, name string) error {
	s.planner.tables.locks, s.planner.tables.peeks = false, true
	columns, err := s.columnsForTable(st.Query)
	if err != nil {
		return err
	}
	query, temporary := s.viewText(st.Query)
	if temporary {
		return sqlstate.New(sqlstate.FeatureNotSupported, "a materialized view cannot use a temporary table")
	}
	schema := cluster.Schema{Strict: s.planner.strict}
	schema.Materialized.Query, schema.Materialized.Unpopulated = s.withoutStars(query), true
	if err := s.core.need(s.ctx, s.catalog().Needs(catalog.Object{Schema: &schema})...); err != nil {
		return err
	}
	w, err := s.core.loader.Open(s.ctx, load.Target{Name: name, Schema: &schema}.WithColumns(columns))
	if err != nil {
		return err
	}
	defer w.Abort()
	return w.Commit(s.ctx)
}

// definedTable is a table of the engine, or of an attached directory.
type definedTable interface{ Schema() cluster.Schema }

// checkPopulated returns an error if t is a materialized view that cannot be read yet. A statement
// that only binds its query may use one.
func (pl *planner) checkPopulated(t plan.Table) error {
	stored, ok := t.(definedTable)
	mayBeUnpopulated := ok && t.Chunks() == 0 && t.Traits().View == ""
	if !pl.mode.hasEffects() || !mayBeUnpopulated || !stored.Schema().Materialized.Unpopulated {
		return nil
	}
	return errUnpopulated(t.Name())
}

func errUnpopulated(name string) error {
	return sqlstate.Errorf(sqlstate.ObjectNotInPrerequisiteState,
		"materialized view %s has not been populated: REFRESH MATERIALIZED VIEW does that", name)
}

// restoresMaterialized reports whether m is INSERT … OVERRIDING SYSTEM VALUE into a materialized
// view. A dump brings back rows in that way, which the sources may no longer have.
func (m *modifier) restoresMaterialized() bool {
	in, ok := m.st.Body.(*ast.Insert)
	return ok && in.Overriding && catalog.IsMaterialized(m.now().LoggedSchema(m.name))
}

// openMaterialized is openWriter for such an INSERT. It needs the right and the lock of a refresh.
func (m *modifier) openMaterialized() (err error) {
	if m.tx == nil {
		return cluster.ErrReplaced // it was a table when the statement began
	} else if err := m.tx.Lock(m.ctx, m.name); err != nil {
		return err
	} else if err := m.allow(access.Own, m.name); err != nil {
		return err
	}
	if schema := m.now().LoggedSchema(m.name); schema != nil && schema.Materialized.Unpopulated {
		return errUnpopulated(m.name)
	}
	m.w, err = m.core.loader.Open(m.ctx, load.Target{Name: m.name, Mode: load.Restore})
	return err
}

// checkMaterialized returns an error if d is a materialized view, and a changes more than its
// indexes or the name of a column.
func (d *definition) checkMaterialized(a syntax.Alteration) error {
	allowed := []syntax.Action{syntax.DropKey, syntax.RenameKey, syntax.RenameColumn}
	if !catalog.IsMaterialized(&d.Schema) || a.Index != nil || slices.Contains(allowed, a.Action) {
		return nil
	}
	return sqlstate.Errorf(sqlstate.WrongObjectType,
		"%s is a materialized view: only its names and indexes can be altered", d.table)
}

// renameInQuery gives the query of d, if that is a materialized view, the names of d's columns.
func (d *definition) renameInQuery() error {
	if !catalog.IsMaterialized(&d.Schema) {
		return nil
	}
	q, err := sql.ParseView(d.Materialized.Query)
	if err != nil {
		return err
	}
	var columns []string
	for _, c := range d.Columns {
		columns = append(columns, q.Dialect.QuoteName(c.Name))
	}
	alias := q.Dialect.QuoteName(names.Own(d.table))
	renamed := fmt.Sprintf("SELECT * FROM (%s) AS %s (%s)", q.Text(), alias, strings.Join(columns, ", "))
	d.Materialized.Query = q.EditedViewText([]syntax.Edit{q.Replacing(q.Lo, q.Hi-1, renamed)})
	return nil
}

// materializedText returns the statements that make a materialized view and its keys. query takes
// the place of that in s.
func materializedText(name, query string, s cluster.Schema) string {
	text := "CREATE MATERIALIZED VIEW " + syntax.Name(name) + " AS " + withoutDialect(query)
	if s.Materialized.Unpopulated {
		text += " WITH NO DATA"
	}
	for _, k := range s.Keys {
		x := cluster.Index{Unique: true}
		for _, column := range k.Columns {
			x.Keys = append(x.Keys, syntax.Name(column))
		}
		text += ";\n" + pgcatalog.IndexText(x, syntax.Name(catalog.KeyName(name, k)), syntax.Name(name))
	}
	return text
}

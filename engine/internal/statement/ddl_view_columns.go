package statement

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// keepsViewColumns reports whether views keep their columns when s changes those of a table. The
// dialect duckdb is strict, but like DuckDB it looks up the columns of a view at each use.
func (s *statement) keepsViewColumns() bool {
	return s.planner.strict && !s.session.Settings().Dialect.Rules().Strict
}

// resolveView is a sql.Resolver.
func (s *statement) resolveView(view string) (r *sql.Resolution, err error) {
	pl := s.definitionPlanner()
	defer pl.tables.release()
	_, err = pl.tables.files.Describe(func() error {
		return pl.lookUp(func() (err error) {
			r, err = sql.Resolve(s.ctx, view, pl)
			return err
		})
	})
	return r, err
}

// isTransient reports whether an error of binding a view says nothing about the view.
func (s *statement) isTransient(err error) bool {
	isOfCluster := errors.Is(err, cluster.ErrConflict) || errors.Is(err, cluster.ErrUnavailable)
	return isOfCluster || err != nil && s.ctx.Err() != nil
}

// boundView is a view as it was before a change of columns.
type boundView struct {
	name, query string
	title       string // the view's name in messages
	*sql.Resolution
}

// viewsOn binds the views that must outlast a change of the columns of a table or view. Each comes
// after those that it uses. Materialized views keep their columns in all sessions.
func (s *statement) viewsOn(table string) (all []boundView, _ error) {
	if cluster.TxOf(s.ctx) == nil {
		return nil, nil
	}
	seen := s.dependentsOf(table, s.keepsViewColumns())
	if s.keepsViewColumns() || seen.all != nil {
		s.core.Node.Guard(s.ctx, seen.check)
	}
	for _, d := range seen.all {
		if !d.Part.IsQuery() {
			continue
		}
		query := s.catalog().Query(d.Object)
		switch r, err := s.resolveView(query); {
		case s.isTransient(err):
			return nil, err
		case err != nil:
			Warn(s.ctx, d.String()+" cannot be read now, so it does not follow the change")
		default:
			all = append(all, boundView{d.Object, query, d.String(), r})
		}
	}
	sorting.Stable(all, func(a, b boundView) int { return cmp.Compare(a.Rank(), b.Rank()) })
	return all, nil
}

// keepViews rewrites views after a change of columns. One that cannot be kept is an error at ref,
// or is dropped with cascade.
func (s *statement) keepViews(views []boundView, c sql.ColumnChange, ref syntax.Ref, cascade bool) error {
	for _, v := range views {
		if !s.now().Has(v.name) {
			continue
		}
		query, err := v.Follow(c, s.resolveView)
		switch {
		case s.isTransient(err):
		case err != nil && cascade:
			err = s.dropWith(v.name, ref, true)
		case err != nil:
			why, hint := v.title+" depends on "+c.Table+" as it is", "drop the view first"
			err = syntax.NewCodedError(sqlstate.DependentObjectsStillExist, s.text, ref.Pos, why, hint, nil)
		case query != "":
			err = s.replaceQuery(v, query)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// replaceQuery gives a view another query, unless others have changed it since it was bound.
func (s *statement) replaceQuery(v boundView, query string) error {
	if err := cluster.TxOf(s.ctx).Lock(s.ctx, v.name); err != nil {
		return err
	} else if s.catalog().Query(v.name) != v.query {
		return fmt.Errorf("%w: %s has changed meanwhile", cluster.ErrConflict, v.title)
	} else if catalog.IsMaterialized(s.now().LoggedSchema(v.name)) {
		return s.editSchema(v.name, func(schema *cluster.Schema) { schema.Materialized.Query = query })
	}
	return s.editView(v.name, func(view *catalog.View) { view.Query = query })
}

// dropWith drops a view or sequence that cannot stay without the column or key that ref names.
func (s *statement) dropWith(name string, ref syntax.Ref, cascade bool) error {
	kind, written := names.KindOf(names.Absolute(name))
	st := &syntax.Drop{Of: kind, IfExists: true, Cascade: cascade}
	st.Materialized = catalog.IsMaterialized(s.now().LoggedSchema(name))
	st.View = kind == names.Table && !st.Materialized
	st.Names = []syntax.Ref{{Name: written, Pos: ref.Pos}}
	if kind == names.Table {
		with := cmp.Or(ref.Name, "the key")
		Warn(s.ctx, fmt.Sprintf("%s %s was dropped with %s", droppedKind(st), name, with))
	}
	_, err := s.nested(s.ctx, func(inner *statement) (*Result, error) {
		inner.text = s.text
		return inner.drop(st)
	})
	return err
}

// keepDependents is called when d is stored with some parts of one action. What depends on the
// columns of the table follows them, or is dropped with them.
func (d *definition) keepDependents(parts []syntax.Alteration, before cluster.Schema, views []boundView) error {
	old, change := &definition{Schema: before}, sql.ColumnChange{Table: d.table}
	for _, a := range parts {
		var err error
		switch col := old.find(a.Name.Name); {
		case col < 0:
		case a.Action == syntax.RenameColumn:
			change.Renamed = map[string]string{old.Columns[col].Name: a.Text}
			err = d.s.followRenames(change, before, d.table)
		case a.Action == syntax.DropColumn:
			err = d.dropViewsOf(old.Columns[col].Name, a, views)
		}
		if err != nil {
			return err
		}
	}
	if err := d.s.keepViews(views, change, parts[0].Name, parts[0].Cascade); err != nil {
		return err
	}
	for _, a := range parts {
		if err := d.dropSequencesOf(a, old); err != nil {
			return err
		}
	}
	return nil
}

// dropViewsOf drops the views that use a dropped column, if a allows that.
func (d *definition) dropViewsOf(column string, a syntax.Alteration, views []boundView) error {
	for _, v := range views {
		if !v.Uses(d.table, column) || !d.s.now().Has(v.name) {
			continue
		} else if !a.Cascade {
			return d.s.stillNeeded(a.Name, v.title+" depends on column "+column+" of "+d.table)
		} else if err := d.s.dropWith(v.name, a.Name, true); err != nil {
			return err
		}
	}
	return nil
}

// dropSequencesOf drops the sequences of a column, if a drops that from a strict table.
func (d *definition) dropSequencesOf(a syntax.Alteration, old *definition) error {
	col := old.find(a.Name.Name)
	if a.Action != syntax.DropColumn || !d.strict || col < 0 {
		return nil
	}
	for _, owned := range d.s.ownedSequences(d.table) {
		if old.find(owned.Name) != col {
			continue
		} else if err := d.s.dropWith(owned.Object, a.Name, a.Cascade); err != nil {
			return err
		}
	}
	return nil
}

// followRenames gives the new names of columns to the sequences that a table owns, and to the
// foreign keys of its children, except those that are done. before is its former definition.
func (s *statement) followRenames(c sql.ColumnChange, before cluster.Schema, done ...string) error {
	if len(c.Renamed) == 0 {
		return nil
	}
	follow := func(child *cluster.Schema) { renameReferenced(child, c.Table, c.Renamed) }
	for _, k := range s.referringTo(c.Table) {
		if slices.Contains(done, k.child) {
			continue
		} else if err := s.editSchema(k.child, follow); err != nil {
			return err
		}
		done = append(slices.Clip(done), k.child) // a second pass would undo a swap
	}
	old := &definition{Schema: before}
	for _, owned := range s.ownedSequences(c.Table) {
		col := old.find(owned.Name)
		if col < 0 {
			continue
		}
		if to, renamed := c.Renamed[old.Columns[col].Name]; renamed {
			if err := s.setOwner(owned.Object, c.Table, to); err != nil {
				return err
			}
		}
	}
	return nil
}

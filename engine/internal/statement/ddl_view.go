package statement

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

// createView stores a query under a name. Its tables must exist, so that mistakes show at once.
func (s *statement) createView(st *syntax.CreateView) (*Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, st.Temporary)
	if err != nil {
		return nil, err
	} else if st.IfNotExists && s.exists(ref.Name) {
		return done("%s exists already", name), nil
	}
	keepsGrants := st.Replace && s.core.Roles(s.ctx).Any() // no REVOKE may come in between
	if !s.planner.strict && !keepsGrants || cluster.TxOf(s.ctx) != nil {
		return s.storeView(st, name, ref)
	}
	return s.atomically(ref, func() (*Result, error) {
		s.planner.mode, s.planner.tables.peeks = describing, true
		return s.storeView(st, name, ref)
	})
}

// storeView is createView with the results of newName.
func (s *statement) storeView(st *syntax.CreateView, name string, ref syntax.Ref) (*Result, error) {
	var b *sql.Bound
	_, err := s.planner.tables.files.Describe(func() (err error) { // each query binds the view again, to all rows
		b, err = s.planner.bind(s.ctx, st.Query, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	if st.Replace && s.needsPlainCreate(name) {
		st = new(*st)
		st.Replace = false
	} else if st.Replace {
		if err := s.checkRelation(ref, plainView); err != nil && !errors.Is(err, cluster.ErrNoTable) {
			return nil, err
		}
		if name, err = s.nameOf(ref.Name); err != nil {
			return nil, s.at(st.Name, err)
		} else if err := s.allowReplace(name); err != nil {
			return nil, err
		}
	}
	if s.planner.tables.reads(name) != nil {
		return nil, syntax.NewError(s.text, st.Name.Pos, fmt.Sprintf("view %s would use itself", name), "", nil)
	}
	text, temporary := s.viewText(st.Query)
	if temporary && !names.IsTemp(names.SchemaOf(name)) {
		return nil, syntax.NewError(s.text, st.Name.Pos, "a view that uses a temporary table must be temporary, too",
			"write CREATE TEMP VIEW", nil)
	}
	view := catalog.View{Query: s.withoutStars(text), Comments: s.catalog().View(name).Comments}
	view.Columns = b.Plan.Fields()
	err = s.defineView(name, view, st)
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	s.warnNotTemporary("view", name, st.Temporary)
	return done("view %s created", name), nil
}

// maxExpandedView is the length up to which a view is stored with its columns in the place of *. It
// leaves room for comments and later renames.
const maxExpandedView = 1 << 16

// withoutStars names the columns in the query of a new view, if it must keep them.
func (s *statement) withoutStars(query string) string {
	if !s.keepsViewColumns() || !strings.Contains(query, "*") {
		return query
	}
	r, err := s.resolveView(query)
	if err != nil {
		return query
	} else if expanded := r.WithoutStars(s.resolveView); expanded != "" && len(expanded) <= maxExpandedView {
		return expanded
	}
	return query
}

// defineView stores a view. In a strict session, the views on one that it replaces follow it.
func (s *statement) defineView(name string, view catalog.View, st *syntax.CreateView) (err error) {
	if s.planner.strict {
		err = s.core.need(s.ctx, s.catalog().Needs(catalog.Object{Text: view.Query})...)
	}
	var views []boundView
	if err == nil && st.Replace && s.now().Has(name) {
		views, err = s.viewsOn(name)
	}
	if err == nil {
		err = s.core.define(s.ctx, name, view, st.Replace)
	}
	if err != nil {
		return err
	}
	return s.keepViews(views, sql.ColumnChange{Table: name}, st.Name, false)
}

// viewText returns the text of a view, in which each object that is not in public has its schema.
// It also reports whether one of them is temporary.
func (s *statement) viewText(q *syntax.Query) (text string, temporary bool) {
	text = sql.ViewTextWith(q, func(written string) string {
		if names.Macro.Has(written) {
			return ""
		} else if t, absolute, _ := s.planner.attachedTable(s.ctx, sql.TableRef{Name: written}); t != nil {
			return absolute
		}
		name, _ := s.session.resolveOwn(s.planner.tables.snapshot(), written) // the query is bound
		if schema := names.SchemaOf(name); schema != names.Public && s.planner.tables.snapshot().Has(name) {
			temporary = temporary || names.IsTemp(schema)
			return name
		}
		return ""
	})
	return text, temporary
}

// editView changes the query or the comments of a view.
func (s *statement) editView(name string, edit func(*catalog.View)) error {
	if tx := cluster.TxOf(s.ctx); tx != nil {
		if err := tx.Lock(s.ctx, name); err != nil {
			return err
		}
	}
	t, err := s.peek(name)
	if err != nil {
		return err
	}
	defer t.Release()
	view := s.catalog().View(name)
	view.Columns = t.Fields()
	edit(&view)
	return s.redefine(name, view, true)
}

package statement

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/objects"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// createView stores a query under a name. Its tables must exist, so that mistakes show at once.
func (s *statement) createView(st *sql.CreateView) (*Result, error) {
	name, ref, err := s.newName(names.Table, st.Name, st.Temporary)
	if err != nil {
		return nil, err
	} else if st.IfNotExists && s.exists(ref.Name) {
		return done("%s exists already", name), nil
	}
	var b *sql.Bound
	_, err = s.tables.files.Describe(func() (err error) { // each query binds the view again, to all rows
		b, err = s.tables.bind(s.ctx, st.Query, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	if st.Replace {
		if err := s.isView(ref, true); err != nil && !errors.Is(err, cluster.ErrNoTable) {
			return nil, err
		}
		if name, err = s.nameOf(ref.Name); err != nil {
			return nil, s.at(st.Name, err)
		}
	}
	if s.tables.reads(name) != nil {
		return nil, sql.NewError(s.text, st.Name.Pos, fmt.Sprintf("view %s would use itself", name), "", nil)
	}
	text, temporary := s.viewText(st.Query)
	if temporary && !names.IsTemp(names.SchemaOf(name)) {
		return nil, sql.NewError(s.text, st.Name.Pos, "a view that uses a temporary table must be temporary, too", "write CREATE TEMP VIEW", nil)
	}
	_, comments := objects.SplitView(s.now().Lookup(name).View)
	err = s.core.Node.CreateView(s.ctx, name, objects.JoinView(text, comments), b.Plan.Fields(), st.Replace)
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	s.warnNotTemporary("view", name, st.Temporary)
	return done("view %s created", name), nil
}

// viewText returns the text of a view, in which each table that is not in public has its schema. It
// also reports whether one of them is temporary.
func (s *statement) viewText(q *sql.Query) (text string, temporary bool) {
	text = q.ViewTextWith(func(written string) string {
		if t, absolute, _ := s.tables.attachedTable(s.ctx, written); t != nil {
			return absolute
		}
		name, _ := s.session.resolveOwn(s.tables.snapshot(), written) // the query is bound
		if schema := names.SchemaOf(name); schema != names.Public && s.tables.snapshot().Has(name) {
			temporary = temporary || names.IsTemp(schema)
			return name
		}
		return ""
	})
	return text, temporary
}

// replaceView gives a view another text with the same columns.
func (s *statement) replaceView(name, text string) error {
	view, err := s.peek(name)
	if err != nil {
		return err
	}
	defer view.Release()
	return s.core.Node.CreateView(s.ctx, name, text, view.Fields(), true)
}

// isView returns an error if ref is a view and should be a table, or the other way round.
func (s *statement) isView(ref sql.Ref, view bool) error {
	name, err := s.nameOf(ref.Name)
	if err != nil {
		return s.at(ref, err)
	}
	t, err := s.peek(name)
	if err != nil {
		if view {
			return err
		}
		return nil // DROP removes damaged tables too
	}
	defer t.Release()
	switch {
	case view && t.View() == "":
		return sql.NewCodedError(sqlstate.WrongObjectType, s.text, ref.Pos, fmt.Sprintf("%s is a table, not a view", name), "DROP TABLE removes it", nil)
	case !view && t.View() != "":
		return sql.NewCodedError(sqlstate.WrongObjectType, s.text, ref.Pos, fmt.Sprintf("%s is a view, not a table", name), "DROP VIEW removes it", nil)
	}
	return nil
}

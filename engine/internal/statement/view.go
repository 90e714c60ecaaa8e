package statement

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// createView stores a query under a name. Its tables must exist, so that mistakes show at once.
func (s *statement) createView(st *sql.CreateView) (*Result, error) {
	if st.IfNotExists && s.exists(st.Name.Name) {
		return done("%s exists already", st.Name.Name), nil
	}
	var b *sql.Bound
	_, err := s.tables.files.Describe(func() (err error) { // each query binds the view again, to all rows
		b, err = s.tables.bind(s.ctx, st.Query, nil)
		return err
	})
	if err != nil {
		return nil, err
	}
	name := st.Name.Name
	if st.Replace {
		if err := s.isView(st.Name, true); err != nil && !errors.Is(err, cluster.ErrNoTable) {
			return nil, err
		}
		if name, err = s.nameOf(name); err != nil {
			return nil, s.at(st.Name, err)
		}
	}
	if s.tables.reads(name) != nil {
		return nil, sql.NewError(s.text, st.Name.Pos, fmt.Sprintf("view %s would use itself", name), "", nil)
	}
	err = s.core.Node.CreateView(s.ctx, name, st.Query.ViewText(), b.Plan.Fields(), st.Replace)
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	if st.Temporary {
		s.warnings = append(s.warnings, "there are no temporary views: "+name+" stays until you drop it")
	}
	return done("view %s created", name), nil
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
		return sql.NewError(s.text, ref.Pos, fmt.Sprintf("%s is a table, not a view", ref.Name), "DROP TABLE removes it", nil)
	case !view && t.View() != "":
		return sql.NewError(s.text, ref.Pos, fmt.Sprintf("%s is a view, not a table", ref.Name), "DROP VIEW removes it", nil)
	}
	return nil
}

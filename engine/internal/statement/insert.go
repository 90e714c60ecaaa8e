package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// createEmpty makes a table without rows, to insert into.
func (s *statement) createEmpty(st *sql.CreateTable) (*Result, error) {
	if st.IfNotExists && s.exists(st.Name.Name) {
		return done("%s exists already", st.Name.Name), nil
	}
	w, err := s.NewWriter(s.ctx, st.Name.Name, "", st.Columns, st.Declarations()...)
	if err == nil {
		defer w.Abort()
		s.warnings = append(s.warnings, w.LostTypes()...)
		err = w.Commit(s.ctx)
	}
	if st.IfNotExists && errors.Is(err, cluster.ErrTableExists) { // another node was faster
		return done("%s exists already", st.Name.Name), nil
	}
	if err != nil {
		return nil, s.at(st.Name, err)
	}
	if len(st.Unchecked) > 0 {
		s.warnings = append(s.warnings, "not checked, because there are no constraints: "+strings.Join(st.Unchecked, ", "))
	}
	s.warnNotTemporary(st.Name, st.Temporary)
	return done("%s: 0 rows", st.Name.Name), nil
}

// noTable is at for the table of an INSERT. If there is none, it says how to make it.
func (s *statement) noTable(ref sql.Ref, err error) error {
	err = s.at(ref, err)
	if e := (*sql.Error)(nil); errors.As(err, &e) && errors.Is(err, cluster.ErrNoTable) && e.Hint == "" {
		e.Hint = fmt.Sprintf("CREATE TABLE %s AS SELECT …, or CREATE TABLE %[1]s (name TYPE, …), makes it", ref.Name)
	}
	return err
}

// insert adds the rows of a bound plan to w, as they are.
func (s *statement) insert(w *load.Writer, n plan.Node) error {
	if p, ok := n.(*plan.Project); ok && !slices.ContainsFunc(p.Exprs, isComputed) {
		if v, ok := p.Input.(*plan.Values); ok {
			return s.insertValues(w, p.Exprs, v.Rows)
		}
	}
	n, err := s.optimized(n)
	if err != nil {
		return err
	}
	return s.write(s.ctx, w, n)
}

// isComputed reports whether x is neither a column nor a constant.
func isComputed(x plan.Expr) bool {
	_, isColumn := x.(*plan.Column)
	_, isConst := x.(*plan.Const)
	return !isColumn && !isConst
}

// insertValues writes the rows of VALUES without a query. exprs are their columns, and constants.
func (s *statement) insertValues(w *load.Writer, exprs []plan.Expr, rows [][]column.Value) error {
	row := make([]column.Value, len(exprs))
	for _, values := range rows {
		for i, x := range exprs {
			if c, ok := x.(*plan.Column); ok {
				row[i] = values[c.Index]
			} else {
				row[i] = x.(*plan.Const).Value
			}
		}
		if err := w.Row(s.ctx, row); err != nil {
			return err
		}
	}
	return nil
}

package statement

import (
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// noTable is at for the table of an INSERT. If there is none, it says how to make it.
func (s *statement) noTable(ref syntax.Ref, err error) error {
	err = s.at(ref, err)
	if e := (*syntax.Error)(nil); errors.As(err, &e) && errors.Is(err, cluster.ErrNoTable) && e.Hint == "" {
		e.Hint = fmt.Sprintf("CREATE TABLE %s AS SELECT …, or CREATE TABLE %[1]s (name TYPE, …), makes it",
			syntax.Name(ref.Name))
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
	return s.core.write(s.ctx, w, n)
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

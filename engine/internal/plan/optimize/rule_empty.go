package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// DropEmpty removes operators that cannot return rows, and inputs of unions and joins without rows
// or chunks.
// It also turns projections that only choose columns of literal rows into literal rows.
func DropEmpty(n plan.Node) plan.Node { return plan.Transform(n, dropEmpty) }

func dropEmpty(n plan.Node) plan.Node {
	switch n := n.(type) {
	case plan.PassThrough, *plan.Recursion:
		if isEmpty(n.Inputs()[0]) {
			return empty(n)
		}
	case *plan.Project:
		if v, ok := n.Input.(*plan.Values); ok {
			return projectValues(n, v)
		}
	case *plan.Aggregate:
		if isEmpty(n.Input) {
			return aggregateEmpty(n)
		}
	case *plan.Union:
		return dropEmptyInputs(n)
	case *plan.Join:
		return dropEmptyJoin(n)
	}
	return n
}

// dropEmptyJoin replaces a join with a side without rows by what remains of the other side.
func dropEmptyJoin(n *plan.Join) plan.Node {
	noLeft, noRight := hasNoRows(n.Left), hasNoRows(n.Right)
	switch {
	case !noLeft && !noRight, plan.AnySideEffects(n):
		return n
	case noLeft && !n.KeepRight, noRight && (n.Kind == plan.Semi || n.Kind != plan.Anti && n.Kind != plan.Mark && !n.KeepLeft):
		return empty(n)
	case n.Kind == plan.Anti:
		return n.Left
	}
	p := &plan.Project{Input: n.Left, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	from, to := plan.WidthOf(n.Left), len(p.Exprs)
	if noLeft {
		p.Input, from, to = n.Right, 0, from
		for i, e := range p.Exprs[to:] {
			p.Exprs[to+i] = plan.Shift(e, -to)
		}
	}
	for i, e := range p.Exprs[from:to] {
		p.Exprs[from+i] = &plan.Const{Value: column.Null(e.Type())}
	}
	if n.Kind == plan.Mark {
		p.Exprs[from] = plan.BoolConst(false)
	}
	return dropEmpty(p)
}

// empty returns a node without rows that has the columns of n.
func empty(n plan.Node) plan.Node { return plan.NewValues(n.Fields()) }

func isEmpty(n plan.Node) bool {
	v, ok := n.(*plan.Values)
	return ok && len(v.Rows) == 0
}

// hasNoRows reports whether n is empty or a scan without chunks.
func hasNoRows(n plan.Node) bool {
	s, ok := n.(*plan.Scan)
	return isEmpty(n) || ok && s.Chunks != nil && len(s.Chunks) == 0
}

// aggregateEmpty returns the result of an aggregate over no rows. With keys it has no rows.
// Without keys it has one, in which counts are 0 and other aggregates are NULL.
func aggregateEmpty(n *plan.Aggregate) plan.Node {
	if len(n.Keys) > 0 {
		return empty(n)
	}
	row := make([]column.Value, len(n.Aggs))
	for i, a := range n.Aggs {
		if a.Func.Param == aggregate.RowLimit {
			return n // LARGEST and SMALLEST change the number of rows
		}
		row[i] = column.Value{Type: a.T, Valid: a.Func.Counts}
	}
	return plan.NewValues(n.Fields(), row)
}

// projectValues evaluates p if it has only columns and constants, or if v has no rows.
func projectValues(p *plan.Project, v *plan.Values) plan.Node {
	for _, e := range p.Exprs {
		switch e.(type) {
		case *plan.Column, *plan.Const:
		default:
			if len(v.Rows) > 0 {
				return p
			}
		}
	}
	out := plan.NewValues(p.Fields(), make([][]column.Value, len(v.Rows))...)
	for i, row := range v.Rows {
		out.Rows[i] = make([]column.Value, len(p.Exprs))
		for j, e := range p.Exprs {
			switch e := e.(type) {
			case *plan.Column:
				out.Rows[i][j] = row[e.Index]
			case *plan.Const:
				out.Rows[i][j] = e.Value
			}
		}
	}
	return out
}

// dropEmptyInputs removes the inputs without rows. The columns keep their names, which are those of
// the first input.
func dropEmptyInputs(u *plan.Union) plan.Node {
	var ins []plan.Node
	for _, in := range u.Ins {
		if !hasNoRows(in) {
			ins = append(ins, in)
		}
	}
	if len(ins) == len(u.Ins) {
		return u
	}
	if len(ins) == 0 {
		return empty(u)
	}
	if ins[0] != u.Ins[0] {
		ins[0] = &plan.Project{Input: ins[0], Exprs: plan.ColumnsOf(ins[0]), Names: plan.NamesOf(u)}
	}
	if len(ins) == 1 {
		return ins[0]
	}
	return &plan.Union{Ins: ins}
}

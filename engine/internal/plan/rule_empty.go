package plan

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// DropEmpty removes operators that cannot return rows, and inputs of unions and joins without rows
// or chunks.
// It also turns projections that only choose columns of literal rows into literal rows.
func DropEmpty(n Node) Node { return Transform(n, dropEmpty) }

func dropEmpty(n Node) Node {
	switch n := n.(type) {
	case passThrough, *Recursion:
		if isEmpty(n.Inputs()[0]) {
			return empty(n)
		}
	case *Project:
		if v, ok := n.Input.(*Values); ok {
			return projectValues(n, v)
		}
	case *Aggregate:
		if isEmpty(n.Input) {
			return aggregateEmpty(n)
		}
	case *Union:
		return dropEmptyInputs(n)
	case *Join:
		return dropEmptyJoin(n)
	}
	return n
}

// dropEmptyJoin replaces a join with a side without rows by what remains of the other side.
func dropEmptyJoin(n *Join) Node {
	noLeft, noRight := hasNoRows(n.Left), hasNoRows(n.Right)
	switch {
	case !noLeft && !noRight, AnySideEffects(n):
		return n
	case noLeft && !n.KeepRight, noRight && (n.Kind == Semi || n.Kind != Anti && n.Kind != Mark && !n.KeepLeft):
		return empty(n)
	case n.Kind == Anti:
		return n.Left
	}
	p := &Project{Input: n.Left, Exprs: ColumnsOf(n), Names: NamesOf(n)}
	from, to := WidthOf(n.Left), len(p.Exprs)
	if noLeft {
		p.Input, from, to = n.Right, 0, from
		for i, e := range p.Exprs[to:] {
			p.Exprs[to+i] = shift(e, -to)
		}
	}
	for i, e := range p.Exprs[from:to] {
		p.Exprs[from+i] = &Const{Value: column.Null(e.Type())}
	}
	if n.Kind == Mark {
		p.Exprs[from] = boolean(false)
	}
	return dropEmpty(p)
}

// empty returns a node without rows that has the columns of n.
func empty(n Node) Node { return NewValues(n.Fields()) }

func isEmpty(n Node) bool {
	v, ok := n.(*Values)
	return ok && len(v.Rows) == 0
}

// hasNoRows reports whether n is empty or a scan without chunks.
func hasNoRows(n Node) bool {
	s, ok := n.(*Scan)
	return isEmpty(n) || ok && s.Chunks != nil && len(s.Chunks) == 0
}

// aggregateEmpty returns the result of an aggregate over no rows. With keys it has no rows.
// Without keys it has one, in which counts are 0 and other aggregates are NULL.
func aggregateEmpty(n *Aggregate) Node {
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
	return NewValues(n.Fields(), row)
}

// projectValues evaluates p if it has only columns and constants, or if v has no rows.
func projectValues(p *Project, v *Values) Node {
	for _, e := range p.Exprs {
		switch e.(type) {
		case *Column, *Const:
		default:
			if len(v.Rows) > 0 {
				return p
			}
		}
	}
	out := NewValues(p.Fields(), make([][]column.Value, len(v.Rows))...)
	for i, row := range v.Rows {
		out.Rows[i] = make([]column.Value, len(p.Exprs))
		for j, e := range p.Exprs {
			switch e := e.(type) {
			case *Column:
				out.Rows[i][j] = row[e.Index]
			case *Const:
				out.Rows[i][j] = e.Value
			}
		}
	}
	return out
}

// dropEmptyInputs removes the inputs without rows. The columns keep their names, which are those of
// the first input.
func dropEmptyInputs(u *Union) Node {
	var ins []Node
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
		ins[0] = &Project{Input: ins[0], Exprs: ColumnsOf(ins[0]), Names: NamesOf(u)}
	}
	if len(ins) == 1 {
		return ins[0]
	}
	return &Union{Ins: ins}
}

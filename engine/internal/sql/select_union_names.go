package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
)

// noColumn stands for a column that one side of a UNION BY NAME lacks.
const noColumn = -1

// alignedByName returns both sides of a UNION BY NAME with the columns of l, and then those that
// only r has. Each column has at most one partner, so that none is lost or read twice if names
// repeat or differ only in case. Equal spellings are paired first.
func alignedByName(l, r *rel) (_, _ *rel) {
	all := plan.NamesOf(l.node)
	left, right := make([]int, len(all)), make([]int, len(all))
	for i := range all {
		left[i], right[i] = i, noColumn
	}
	paired := make([]bool, len(r.cols))
	for _, key := range []func(string) string{func(name string) string { return name }, names.Fold} {
		free := map[string][]int{}
		for i, c := range r.cols {
			if !paired[i] {
				free[key(c.name)] = append(free[key(c.name)], i)
			}
		}
		for i, name := range all {
			if some := free[key(name)]; right[i] == noColumn && len(some) > 0 {
				right[i], paired[some[0]], free[key(name)] = some[0], true, some[1:]
			}
		}
	}
	for i, c := range r.cols {
		if !paired[i] {
			all, left, right = append(all, c.name), append(left, noColumn), append(right, i)
		}
	}
	return l.rearranged(left, all), r.rearranged(right, all)
}

// rearranged returns some columns of r under other names. A noColumn is NULL.
func (r *rel) rearranged(cols []int, names []string) *rel {
	p := &plan.Project{Input: r.node, Names: names}
	out := &rel{node: p, cols: make([]scopeCol, len(cols))}
	for i, at := range cols {
		var x plan.Expr = &plan.Const{Value: column.Null(column.Bool)}
		if at != noColumn {
			x = columnOf(r.cols, at)
		}
		p.Exprs = append(p.Exprs, x)
		out.cols[i] = scopeCol{name: names[i], t: plan.TypeOf(x), null: at == noColumn || r.cols[at].null}
	}
	return out
}

package sql

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// origin says which column of a stored table in FROM a column is. It is zero for all others.
type origin struct {
	table *plan.Table // each mention of a table has a pointer of its own
	col   int
}

// addDependentKeys adds those columns of e to GROUP BY whose table has its primary key there. They
// have one value in each group, so the groups stay the same. It returns e.
func (s *selectBinder) addDependentKeys(e plan.Expr) plan.Expr {
	a := &s.aggs
	plan.Walk(e, func(x plan.Expr) bool {
		if a.keyIndex.Expr(a.keys, x) >= 0 || belowKey(x, a) != nil {
			return false
		}
		if c, ok := x.(*plan.Column); ok && c.Index < len(s.cols) && s.groupsByKeyOf(s.cols[c.Index].origin.table) {
			key := a.addKey(c)
			for i, set := range a.sets {
				a.sets[i] = append(slices.Clip(set), key)
			}
		}
		return true
	})
	return e
}

// groupsByKeyOf reports whether all grouping sets have the primary key of table, which may be nil.
func (s *selectBinder) groupsByKeyOf(table *plan.Table) bool {
	if table == nil {
		return false
	}
	grouped := map[origin]bool{}
	for i, k := range s.aggs.keys {
		lacks := func(set []int) bool { return !slices.Contains(set, i) }
		if c, ok := k.(*plan.Column); ok && !slices.ContainsFunc(s.aggs.sets, lacks) {
			grouped[s.cols[c.Index].origin] = true
		}
	}
	key := pgcatalog.EnforcedPrimaryKey(*table)
	return key != nil && !slices.ContainsFunc(key, func(col int) bool { return !grouped[origin{table, col}] })
}

package sql

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// orderKey is a key of ORDER BY or DISTINCT ON: an item of the SELECT list, or another expression.
type orderKey struct {
	item int // index in items, or -1
	expr plan.Expr
	by   *ast.Key // nil for DISTINCT ON
	tok  int
}

// sortKeys returns the keys that sort by x as o says. A SortKey has NULLs first if ascending, and
// last if descending. For the other NULL order, an IS NULL key comes before it.
func sortKeys(o *ast.Key, x plan.Expr) []plan.SortKey {
	k := plan.SortKey{Expr: plan.OrderKeyOf(x), Desc: o.Desc}
	if o.NullsFirst == o.Desc {
		return []plan.SortKey{{Expr: &plan.IsNull{X: x}, Desc: o.Desc}, k}
	}
	return []plan.SortKey{k}
}

// isAll reports whether e is the word ALL of ORDER BY ALL.
func isAll(e ast.Expr) bool {
	c, ok := e.(*ast.Name)
	return ok && c.Spelling == ast.AsStar || ast.IsKeyword(e, "all")
}

// orderBy binds DISTINCT ON and ORDER BY.
func (s *selectBinder) orderBy() error {
	sc := s.scope(inOrderBy)
	sc.aggs, sc.windows, sc.aliases, sc.order = &s.aggs, &s.windows, s.items, aliasFirst
	on, err := s.distinctKeys(sc)
	if err != nil {
		return err
	}
	order, err := s.expandedKeys(s.enclosing.Order, sc)
	if err != nil {
		return err
	}
	for _, e := range on {
		if err := s.orderKey(orderKey{tok: start(e)}, e, inDistinctOn, sc); err != nil {
			return err
		}
	}
	for _, o := range order {
		k := orderKey{by: o, tok: start(o.X)}
		if isAll(o.X) {
			for k.item = range s.visible {
				s.order = append(s.order, k)
			}
			continue
		}
		if err := s.orderKey(k, o.X, inOrderBy, sc); err != nil {
			return err
		}
	}
	s.orderAttributes()
	return nil
}

// orderKey binds the expression of k.
func (s *selectBinder) orderKey(k orderKey, e ast.Expr, clause clause, sc *scope) error {
	var err error
	if k.item, err = s.ordinal(e, clause); err != nil {
		return err
	}
	if k.item < 0 {
		if _, name := ast.Bare(e).(*ast.Name); !name { // columns come before aliases, as in GROUP BY and HAVING
			defer func(o aliasOrder) { sc.order = o }(sc.order)
			sc.order = columnFirst
			if s.aggs.grouped {
				sc.order = keyFirst
			}
		}
		if k.expr, err = s.passed(e, sc); err != nil {
			return err
		}
	}
	s.order = append(s.order, k)
	return nil
}

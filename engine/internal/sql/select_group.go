package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// aggregates collects the keys and aggregates of a SELECT while its expressions are bound.
type aggregates struct {
	grouped bool
	keys    []plan.Expr
	names   []string // names of the keys
	sets    [][]int  // the keys of each grouping set; nil if there is only one
	list    []plan.Agg
	cell    *plan.Column // nil outside a PIVOT; see numberCells

	keyIndex, listIndex plan.Index
}

// aggRef is a reference to aggregate i. overGroups replaces it by a column of the Aggregate's
// result.
type aggRef struct {
	i   int
	agg plan.Agg
}

// Type returns the type of the aggregate's result.
func (r *aggRef) Type() column.Type { return r.agg.T }

// Kind returns the kind of the aggregate's result.
func (r *aggRef) Kind() sqltype.Kind { return r.agg.Kind() }

// String returns the aggregate as SQL.
func (r *aggRef) String() string { return r.agg.String() }

// Equal reports whether e refers to the same aggregate.
func (r *aggRef) Equal(e plan.Expr) bool {
	o, ok := e.(*aggRef)
	return ok && r.i == o.i
}

// addKey returns the index of the key k.
func (a *aggregates) addKey(k plan.Expr) int {
	if i := a.keyIndex.Expr(a.keys, k); i >= 0 {
		return i
	}
	a.keys, a.names = append(a.keys, k), append(a.names, k.String())
	return len(a.keys) - 1
}

// add returns a reference to the aggregate g. Equal aggregates are computed only once.
func (a *aggregates) add(g plan.Agg) *aggRef {
	if i := a.listIndex.Agg(a.list, g); i >= 0 {
		return &aggRef{i, g}
	}
	a.list = append(a.list, g)
	return &aggRef{len(a.list) - 1, g}
}

// node returns the groups of in: their keys, and then the aggregates.
func (a *aggregates) node(in plan.Node) plan.Node {
	if a.sets != nil {
		return a.allSets(in)
	}
	if slices.ContainsFunc(a.list, func(g plan.Agg) bool { return g.Func == grouping }) {
		return a.groupsOf(in, plan.Identity(len(a.keys)))
	}
	n := &plan.Aggregate{Input: in, Keys: a.keys, Aggs: a.list, Names: slices.Clone(a.names)}
	for _, g := range a.list {
		n.Names = append(n.Names, g.String())
	}
	if a.cell != nil {
		return optimize.Spread(n, a.cell)
	}
	return plan.Grouped(n)
}

func hasAggregate(e plan.Expr) bool { return plan.HasExpr[*aggRef](e) }

// overGroups turns an expression over the input of an Aggregate into one over its result. It
// replaces group keys and aggregates by columns of the result. It returns an error if any other
// column of the input remains.
func (s *selectBinder) overGroups(e plan.Expr, a *aggregates) (plan.Expr, error) {
	if i := a.keyIndex.Expr(a.keys, e); i >= 0 {
		c := plan.ColumnFor(e, i, a.names[i])
		c.Null = plan.IsAlwaysNull(e)
		if len(a.sets) > 1 { // a UNION with NULLs
			c.Kind = c.Kind.Computed()
		}
		return c, nil
	}
	if x := belowKey(e, a); x != nil {
		return x, nil
	}
	// The body of a Let may have keys, but Exposing would merge or repeat volatile values.
	if plan.IsLet(e) && len(a.keys) > 0 && !hasVolatileValue(e) {
		if e = plan.Exposing(e, a.keys); !plan.IsLet(e) {
			return s.overGroups(e, a)
		}
	}
	switch e := e.(type) {
	case *aggRef:
		if err := s.checkGrouping(e, a); err != nil {
			return nil, err
		}
		return plan.ColumnFor(e, len(a.keys)+e.i, e.String()), nil
	case *plan.Column:
		tok, ok := s.tokenOf[e]
		if !ok {
			tok = s.at
		}
		if !a.grouped {
			return nil, s.CodedErrorf(sqlstate.GroupingError, tok, "add GROUP BY "+e.Name+", or use an aggregate such as ANY_VALUE("+e.Name+")",
				"column %s is used with an aggregate, but there is no GROUP BY", e.Name)
		}
		return nil, s.CodedErrorf(sqlstate.GroupingError, tok, "add it to GROUP BY, or use an aggregate such as ANY_VALUE("+e.Name+")",
			"column %s is neither in GROUP BY nor in an aggregate", e.Name)
	}
	return plan.MapChildren(e, func(c plan.Expr) (plan.Expr, error) { return s.overGroups(c, a) })
}

package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// PushLimits is limit pushdown. It moves limits through projections and into the inputs of unions.
// It also moves them into sorts, which then keep only the rows they need, and into a side of a join
// if each of its rows gives a row of the result.
func PushLimits(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		switch n := n.(type) {
		case *plan.Limit:
			return pushLimit(n)
		case *plan.Aggregate:
			// Most aggregates do not depend on the order of their input, so the sort is not needed.
			if s, ok := n.Input.(*plan.Sort); ok && onlyOrders(s) && !ordered(n) && !plan.OwnSideEffects(n) {
				a := *n
				a.Input = s.Input
				return &a
			}
		case *plan.Join: // a join's rows have no order
			if n.AsOf || n.KeepsNearest() { // the last of the nearest rows is the match
				break
			}
			if n.Ungrouped > 0 { // see inOrderOfKeys
				break
			}
			return plan.MapInputs(n, func(in plan.Node) plan.Node {
				if n.Kind == plan.Single && in == n.Left { // the join keeps the order of these rows
					return in
				}
				if s, ok := in.(*plan.Sort); ok && onlyOrders(s) {
					return s.Input
				}
				return in
			})
		}
		return n
	})
}

func onlyOrders(n *plan.Sort) bool { return n.Limit < 0 && n.Offset == 0 && !plan.OwnSideEffects(n) }

func ordered(n *plan.Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(a plan.Agg) bool { return a.Func.Ordered })
}

func pushLimit(n *plan.Limit) plan.Node {
	if n.Limit == 0 {
		return empty(n)
	}
	if n.Limit < 0 && n.Offset == 0 {
		return n.Input
	}
	n = skipOffset(n)
	switch in := n.Input.(type) {
	case *plan.Project:
		p := *in
		p.Input = pushLimit(&plan.Limit{Input: in.Input, Limit: n.Limit, Offset: n.Offset})
		return &p
	case *plan.Limit:
		limit, offset := combineLimits(n, in.Limit, in.Offset)
		return pushLimit(&plan.Limit{Input: in.Input, Limit: limit, Offset: offset})
	case *plan.Sort:
		if n.Limit < 0 {
			break
		}
		s := *in
		s.Limit, s.Offset = combineLimits(n, in.Limit, in.Offset)
		if s.Limit == 0 {
			return empty(n)
		}
		if sorted := sortBeforeSideEffects(s.Input, s.Keys); sorted != nil {
			return pushLimit(&plan.Limit{Input: sorted, Limit: s.Limit, Offset: s.Offset})
		}
		return sortEachInput(&s)
	case *plan.Values:
		from := min(n.Offset, int64(len(in.Rows)))
		to := int64(len(in.Rows))
		if n.Limit >= 0 && n.Limit < to-from {
			to = from + n.Limit
		}
		return &plan.Values{Schema: in.Schema, Rows: in.Rows[from:to]}
	case *plan.Union:
		if n.Limit < 0 || n.Limit > math.MaxInt64-n.Offset {
			break
		}
		u := &plan.Union{Ins: make([]plan.Node, len(in.Ins))}
		for i, x := range in.Ins {
			u.Ins[i] = pushLimit(&plan.Limit{Input: x, Limit: n.Limit + n.Offset})
		}
		return &plan.Limit{Input: u, Limit: n.Limit, Offset: n.Offset}
	case *plan.Join:
		if n.Limit < 0 || n.Limit > math.MaxInt64-n.Offset {
			break
		}
		j := *in
		if in.Kind == plan.Mark || in.KeepLeft && !in.KeepRight {
			j.Left = pushLimit(&plan.Limit{Input: in.Left, Limit: n.Limit + n.Offset})
		} else if in.KeepRight && !in.KeepLeft {
			j.Right = pushLimit(&plan.Limit{Input: in.Right, Limit: n.Limit + n.Offset})
		}
		return &plan.Limit{Input: &j, Limit: n.Limit, Offset: n.Offset}
	}
	return n
}

// combineLimits returns the limit and offset of a single Limit that gives the same rows as n over a
// Limit with limit and offset.
func combineLimits(n *plan.Limit, limit, offset int64) (int64, int64) {
	l := n.Limit
	if limit >= 0 {
		left := max(0, limit-n.Offset)
		if l < 0 || l > left {
			l = left
		}
	}
	o := offset + n.Offset
	if o < 0 {
		o = math.MaxInt64
	}
	return l, o
}

// sortEachInput gives the large scans in a union below a top-k one of their own, which skips
// chunks.
func sortEachInput(s *plan.Sort) plan.Node {
	const factor = 1 << 10
	u, ok := s.Input.(*plan.Union)
	if !ok || s.Limit > math.MaxInt64-s.Offset || slices.ContainsFunc(plan.Exprs(s), plan.Volatile) || plan.Reporters(plan.Exprs(s)...) > 0 {
		return s
	}
	keep := s.Limit + s.Offset
	return s.WithInputs([]plan.Node{plan.MapInputs(u, func(in plan.Node) plan.Node {
		if !plan.Rescannable(in) || plan.MaxRows(in)/factor <= keep {
			return in
		}
		return &plan.Sort{Input: in, Keys: s.Keys, Limit: keep}
	})})
}

// sortBeforeSideEffects returns the sorted rows of n, with the sort below the filters that have
// side effects, so that a limit can stop these early. It returns nil if it finds no such filter.
func sortBeforeSideEffects(n plan.Node, keys []plan.SortKey) plan.Node {
	switch n := n.(type) {
	case *plan.Filter:
		in := sortBeforeSideEffects(n.Input, keys)
		if in != nil {
			return n.WithInputs([]plan.Node{in})
		}
		if plan.OwnSideEffects(n) {
			return n.WithInputs([]plan.Node{&plan.Sort{Input: n.Input, Keys: keys, Limit: -1}})
		}
	case *plan.Project:
		if plan.OwnSideEffects(n) || !plan.AnySideEffects(n.Input) {
			return nil
		}
		below := slices.Clone(keys)
		for i, k := range keys {
			if refersTo(k.Expr, func(col int) bool { return plan.Volatile(n.Exprs[col]) }) {
				return nil // the result must have the values by which it is sorted
			}
			below[i].Expr = substitute(k.Expr, n.Exprs)
		}
		if in := sortBeforeSideEffects(n.Input, below); in != nil {
			return n.WithInputs([]plan.Node{in})
		}
	}
	return nil
}

package plan

import (
	"math"
	"slices"
)

// PushLimits is limit pushdown. It moves limits through projections and into the inputs of unions.
// It also moves them into sorts, which then keep only the rows they need, and into a side of a join
// if each of its rows gives a row of the result.
func PushLimits(n Node) Node {
	return Transform(n, func(n Node) Node {
		switch n := n.(type) {
		case *Limit:
			return pushLimit(n)
		case *Aggregate:
			// Most aggregates do not depend on the order of their input, so the sort is not needed.
			if s, ok := n.Input.(*Sort); ok && s.onlyOrders() && !ordered(n) && !OwnSideEffects(n) {
				a := *n
				a.Input = s.Input
				return &a
			}
		case *Join: // a join's rows have no order
			if n.AsOf || n.KeepsNearest() { // the last of the nearest rows is the match
				break
			}
			return MapInputs(n, func(in Node) Node {
				if n.Kind == Single && in == n.Left { // the join keeps the order of these rows
					return in
				}
				if s, ok := in.(*Sort); ok && s.onlyOrders() {
					return s.Input
				}
				return in
			})
		}
		return n
	})
}

func (n *Sort) onlyOrders() bool { return n.Limit < 0 && n.Offset == 0 && !OwnSideEffects(n) }

func ordered(n *Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(a Agg) bool { return a.Func.Ordered })
}

func pushLimit(n *Limit) Node {
	if n.Limit == 0 {
		return empty(n)
	}
	if n.Limit < 0 && n.Offset == 0 {
		return n.Input
	}
	n = skipOffset(n)
	switch in := n.Input.(type) {
	case *Project:
		p := *in
		p.Input = pushLimit(&Limit{Input: in.Input, Limit: n.Limit, Offset: n.Offset})
		return &p
	case *Limit:
		limit, offset := combineLimits(n, in.Limit, in.Offset)
		return pushLimit(&Limit{Input: in.Input, Limit: limit, Offset: offset})
	case *Sort:
		if n.Limit < 0 {
			break
		}
		s := *in
		s.Limit, s.Offset = combineLimits(n, in.Limit, in.Offset)
		if s.Limit == 0 {
			return empty(n)
		}
		if sorted := sortBeforeSideEffects(s.Input, s.Keys); sorted != nil {
			return pushLimit(&Limit{Input: sorted, Limit: s.Limit, Offset: s.Offset})
		}
		return sortEachInput(&s)
	case *Values:
		from := min(n.Offset, int64(len(in.Rows)))
		to := int64(len(in.Rows))
		if n.Limit >= 0 && n.Limit < to-from {
			to = from + n.Limit
		}
		return &Values{Schema: in.Schema, Rows: in.Rows[from:to]}
	case *Union:
		if n.Limit < 0 || n.Limit > math.MaxInt64-n.Offset {
			break
		}
		u := &Union{Ins: make([]Node, len(in.Ins))}
		for i, x := range in.Ins {
			u.Ins[i] = pushLimit(&Limit{Input: x, Limit: n.Limit + n.Offset})
		}
		return &Limit{Input: u, Limit: n.Limit, Offset: n.Offset}
	case *Join:
		if n.Limit < 0 || n.Limit > math.MaxInt64-n.Offset {
			break
		}
		j := *in
		if in.Kind == Mark || in.KeepLeft && !in.KeepRight {
			j.Left = pushLimit(&Limit{Input: in.Left, Limit: n.Limit + n.Offset})
		} else if in.KeepRight && !in.KeepLeft {
			j.Right = pushLimit(&Limit{Input: in.Right, Limit: n.Limit + n.Offset})
		}
		return &Limit{Input: &j, Limit: n.Limit, Offset: n.Offset}
	}
	return n
}

// combineLimits returns the limit and offset of a single Limit that gives the same rows as n over a
// Limit with limit and offset.
func combineLimits(n *Limit, limit, offset int64) (int64, int64) {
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
func sortEachInput(s *Sort) Node {
	const factor = 1 << 10
	u, ok := s.Input.(*Union)
	if !ok || s.Limit > math.MaxInt64-s.Offset || slices.ContainsFunc(Exprs(s), volatile) || Reporters(Exprs(s)...) > 0 {
		return s
	}
	keep := s.Limit + s.Offset
	return s.WithInputs([]Node{MapInputs(u, func(in Node) Node {
		if !Rescannable(in) || MaxRows(in)/factor <= keep {
			return in
		}
		return &Sort{Input: in, Keys: s.Keys, Limit: keep}
	})})
}

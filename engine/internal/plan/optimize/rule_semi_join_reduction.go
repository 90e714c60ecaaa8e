package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// reduceGroups is semi-join reduction: a small side of a join filters the rows from which the other
// makes many groups. It serves the keys for which there is no runtime filter.
func (s *estimator) reduceGroups(n plan.Node) plan.Node {
	const factor = 32
	j, ok := n.(*plan.Join)
	if !ok {
		return n
	}
	keys, _ := j.Keys()
	if keys == nil || slices.ContainsFunc(keys, filtersAtRuntime) || plan.Reporters(j.On) > 0 || plan.Volatile(j.On) {
		return n
	}
	ins, large, kept := j.Inputs(), 1, j.KeepRight
	if s.rows(j.Left) > s.rows(j.Right) {
		large, kept = 0, j.KeepLeft || j.Kind != plan.Inner
	} else {
		for i, k := range keys {
			keys[i].Left, keys[i].Right = k.Right, k.Left
		}
	}
	small := ins[1-large]
	if kept || s.rows(ins[large]) < max(inJoinValues, factor*s.rows(small)) || !plan.Rescannable(small) || !repeatsSilently(small) {
		return n
	}
	ins[large] = withMatchingGroups(ins[large], small, keys)
	return j.WithInputs(ins)
}

// maxReducingRows is the largest limit of a top-k that reduceByTopK computes twice.
const maxReducingRows = 1 << 12

// reduceByTopK is semi-join reduction for the subqueries of the rows of a top-k, where a runtime
// filter is not enough: for groups of joined rows, and for joins that must keep their right side in
// memory.
func reduceByTopK(n plan.Node) plan.Node {
	j, ok := n.(*plan.Join)
	if !ok || !keepsLeft(j) || !isMovableJoin(j) {
		return n
	}
	keys, _ := j.Keys()
	top, keys := topKWith(j.Left, keys)
	if top == nil || plan.Reporters(j.On) > 0 {
		return n
	}
	right := j.Right
	switch {
	case groupsJoinedRows(right):
		right = withMatchingGroups(right, top, keys)
	case j.Kind != plan.Inner && scannedRows(right) > scannedRows(top)/8 && !plan.AnySideEffects(right):
		semi := &plan.Join{Kind: plan.Semi, Left: right, Right: top}
		for _, k := range keys {
			semi.On = plan.And(semi.On, k.Over(plan.WidthOf(right)))
		}
		right = semi
	}
	return j.WithInputs([]plan.Node{j.Left, right})
}

// topKWith returns the top-k below n from which the left sides of some keys come, if it gives the
// same rows each time. It also returns these keys, with their sides exchanged and the right one
// over it.
func topKWith(n plan.Node, keys []plan.JoinKey) (plan.Node, []plan.JoinKey) {
	if len(keys) == 0 || len(n.Inputs()) == 0 {
		return nil, nil
	}
	var below []plan.JoinKey
	if s, ok := n.(*plan.Sort); ok && s.Limit >= 0 {
		if s.Limit > maxReducingRows || !plan.Rescannable(s.Input) || !repeatsSilently(s) {
			return nil, nil
		}
		for _, k := range keys {
			below = append(below, plan.JoinKey{Left: k.Right, Right: k.Left, NullSafe: k.NullSafe})
		}
		return s, below
	}
	for _, k := range keys {
		if c, ok := k.Left.(*plan.Column); ok {
			from := plan.Origin(n, c)
			isFirstInput := len(n.Inputs()) == 1 || c.Index < plan.WidthOf(n.Inputs()[0])
			if isFirstInput && from.Column() >= 0 && !from.Padded {
				below = append(below, plan.JoinKey{Left: from.Expr, Right: k.Right, NullSafe: k.NullSafe})
			}
		}
	}
	return topKWith(n.Inputs()[0], below)
}

// groupsJoinedRows reports whether the rows of n are groups of the rows of a join.
func groupsJoinedRows(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Filter, *plan.Project:
		return groupsJoinedRows(n.Inputs()[0])
	case *plan.Aggregate:
		return plan.Has[*plan.Join](n)
	}
	return false
}

func filtersAtRuntime(k plan.JoinKey) bool {
	return plan.IsColumn(k.Left) && plan.IsColumn(k.Right) && k.Left.Type() == column.Int
}

// withMatchingGroups returns n without the groups that have no match in small. n is the left side
// of keys.
func withMatchingGroups(n, small plan.Node, keys []plan.JoinKey) plan.Node {
	switch n := n.(type) {
	case *plan.Filter:
	case *plan.Project:
		for i, k := range keys {
			keys[i].Left = substitute(k.Left, n.Exprs)
		}
	case *plan.Aggregate:
		semi := &plan.Join{Kind: plan.Semi, Left: n.Input, Right: small}
		for _, k := range keys {
			if c, ok := k.Left.(*plan.Column); ok && c.Index < len(n.Keys) {
				k.Left = n.Keys[c.Index]
				semi.On = plan.And(semi.On, k.Over(plan.WidthOf(n.Input)))
			}
		}
		if semi.On == nil || plan.Volatile(semi.On) || plan.Reporters(semi.On) > 0 || ordered(n) {
			return n
		}
		return n.WithInputs([]plan.Node{semi})
	default:
		return n
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node { return withMatchingGroups(in, small, keys) })
}

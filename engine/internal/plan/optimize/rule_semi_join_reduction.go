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
	if kept || s.rows(ins[large]) < max(inJoinValues, factor*s.rows(small)) || !plan.Rescannable(small) || !repeatable(small) {
		return n
	}
	ins[large] = withMatchingGroups(ins[large], small, keys)
	return j.WithInputs(ins)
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

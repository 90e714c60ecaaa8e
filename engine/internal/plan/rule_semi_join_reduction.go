package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// reduceGroups is semi-join reduction: a small side of a join filters the rows from which the other
// makes many groups. It serves the keys for which there is no runtime filter.
func (s *estimator) reduceGroups(n Node) Node {
	const factor = 32
	j, ok := n.(*Join)
	if !ok {
		return n
	}
	keys, _ := j.Keys()
	if keys == nil || slices.ContainsFunc(keys, JoinKey.filtersAtRuntime) || Reporters(j.On) > 0 || volatile(j.On) {
		return n
	}
	ins, large, kept := j.Inputs(), 1, j.KeepRight
	if s.rows(j.Left) > s.rows(j.Right) {
		large, kept = 0, j.KeepLeft || j.Kind != Inner
	} else {
		for i, k := range keys {
			keys[i].Left, keys[i].Right = k.Right, k.Left
		}
	}
	small := ins[1-large]
	if kept || s.rows(ins[large]) < max(inJoinValues, factor*s.rows(small)) || !Rescannable(small) || !repeatable(small) {
		return n
	}
	ins[large] = withMatchingGroups(ins[large], small, keys)
	return j.WithInputs(ins)
}

func (k JoinKey) filtersAtRuntime() bool {
	return isColumn(k.Left) && isColumn(k.Right) && k.Left.Type() == column.Int
}

// withMatchingGroups returns n without the groups that have no match in small. n is the left side
// of keys.
func withMatchingGroups(n, small Node, keys []JoinKey) Node {
	switch n := n.(type) {
	case *Filter:
	case *Project:
		for i, k := range keys {
			keys[i].Left = substitute(k.Left, n.Exprs)
		}
	case *Aggregate:
		semi := &Join{Kind: Semi, Left: n.Input, Right: small}
		for _, k := range keys {
			if c, ok := k.Left.(*Column); ok && c.Index < len(n.Keys) {
				k.Left = n.Keys[c.Index]
				semi.On = And(semi.On, k.over(WidthOf(n.Input)))
			}
		}
		if semi.On == nil || volatile(semi.On) || Reporters(semi.On) > 0 || ordered(n) {
			return n
		}
		return n.WithInputs([]Node{semi})
	default:
		return n
	}
	return MapInputs(n, func(in Node) Node { return withMatchingGroups(in, small, keys) })
}

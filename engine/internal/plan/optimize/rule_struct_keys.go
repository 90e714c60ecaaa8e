package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// splitStructKeys lets GROUP BY and COUNT(DISTINCT) compare the leaves of a struct, which have
// dictionaries and ranges, in place of a key of the whole. UseLeaves must follow.
func splitStructKeys(n plan.Node) plan.Node {
	old, ok := n.(*plan.Aggregate)
	if !ok {
		return n
	}
	a := *old
	a.Aggs = slices.Clone(a.Aggs)
	for i, g := range a.Aggs {
		if g.Func != aggregate.Count || !g.Distinct || len(g.Args) != 1 {
			continue
		}
		if keys, nonNull := memberKeys(a.Input, g.Args[0]); nonNull { // a tuple with a NULL does not count
			a.Aggs[i].Args, n = keys, &a
		}
	}
	for at, k := range a.Keys {
		if keys, _ := memberKeys(a.Input, k); keys != nil {
			return withMemberKeys(&a, at, keys)
		}
	}
	return n
}

// memberKeys returns keys that together have the equality of e, if that is the key of a struct
// whose members are all leaves of in. nonNull says that no member is NULL.
func memberKeys(in plan.Node, e plan.Expr) (keys []plan.Expr, nonNull bool) {
	x, kind := plan.NestedIn(function.Key, e)
	if x == nil || len(kind.Members()) == 0 {
		return nil, false
	}
	var wanted []part
	for _, m := range kind.Members() {
		member := plan.NewPath(x, jsontext.Path{{Key: m.Name}}, m.Type)
		p, ok := partOf(member)
		if !ok || !hasSameEqualityAsLeaf(m.Type) {
			return nil, false
		}
		keys, wanted = append(keys, member), append(wanted, p)
	}
	in, _, leaves := useLeaves(in, wanted)
	nonNull = true
	for i, member := range keys {
		leaf := leaves.compute(member)
		if leaf == nil {
			return nil, false
		}
		keys[i], nonNull = plan.KeyOf(member), nonNull && plan.BoundsOf(in, leaf).NonNull
	}
	return append(keys, plan.MustCall(function.StructRest, x, plan.TypeArg(kind.Type()))), nonNull
}

// hasSameEqualityAsLeaf reports whether members of a type are equal exactly if their leaves are.
func hasSameEqualityAsLeaf(t sqltype.Type) bool {
	isSimple := t.Of == column.NoKind || t.Of == column.Decimal || t.Of.IsTime()
	return isSimple && plan.IsScalar(t) && !t.IsWide()
}

// withMemberKeys returns the columns of n, grouped by the memberKeys in place of its key at.
func withMemberKeys(n *plan.Aggregate, at int, keys []plan.Expr) plan.Node {
	key := n.Keys[at].(*plan.Call)
	whole := plan.Agg{Func: aggregate.Min, Args: key.Args[:1:1], T: column.String}
	a := *n
	a.Keys, a.Aggs = slices.Concat(n.Keys[:at], keys, n.Keys[at+1:]), append(slices.Clip(n.Aggs), whole)
	name := n.Names[at : at+1]
	a.Names = slices.Concat(n.Names[:at], slices.Repeat(name, len(keys)), n.Names[at+1:], name)
	columns := plan.ColumnsOf(&a)
	last := len(columns) - 1
	oldKey := plan.WithChildren(key, []plan.Expr{columns[last], key.Args[1]}) // seldom read, and then pruned
	columns = slices.Concat(columns[:at], []plan.Expr{oldKey}, columns[at+len(keys):last])
	return &plan.Project{Input: splitStructKeys(&a), Exprs: columns, Names: n.Names}
}

// keyOfPart returns the key of n that is a wanted part of the MIN of a struct, or nil.
func keyOfPart(n *plan.Aggregate, wanted part) *plan.Column {
	g := n.Aggs[wanted.col-len(n.Keys)]
	if g.Func != aggregate.Min {
		return nil
	}
	col, path, ok := placeOf(plan.WithoutKind(g.Args[0]))
	for i, k := range n.Keys {
		p, isPart := partOf(k)
		_, _, t, isTyped := plan.PathOf(k)
		isWanted := ok && isPart && p == part{col, path + wanted.path[1:], wanted.length}
		if isWanted && isTyped && t.Storage != column.Float { // -0.0 is in the group of 0.0
			return plan.NewColumn(i, k.String(), t)
		}
	}
	return nil
}

// GroupedNested returns x and its kind if it is a list, struct or map by which keys group the rows.
// Otherwise it returns nil.
func GroupedNested(keys []plan.Expr, x plan.Expr) (plan.Expr, sqltype.Kind) {
	for _, k := range keys {
		for _, f := range []*function.Func{function.Key, function.StructRest} {
			of, kind := plan.NestedIn(f, k)
			if of != nil && (plan.Equal(of, plan.WithoutKind(x)) || plan.Equal(plan.WithKind(of, sqltype.Kind{}), x)) {
				return of, kind
			}
		}
	}
	return nil, sqltype.Kind{}
}

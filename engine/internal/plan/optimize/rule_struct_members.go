package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// literalMember returns the member of a struct literal that is a wanted part, and its type. It
// returns nil if there is none, or if it matters how often that is computed.
func literalMember(e plan.Expr, p part) (x plan.Expr, t sqltype.Type) {
	path, err := jsontext.ParsePath(p.path)
	if err != nil || p.length || len(path) == 0 {
		return nil, t
	}
	for _, step := range path {
		members, parts := plan.StructParts(e)
		i := slices.IndexFunc(members, func(m sqltype.Member) bool { return m.Name == step.Key })
		if i < 0 || step.Array {
			return nil, t
		}
		e, t = parts[i], members[i].Type
	}
	if !plan.IsScalar(t) || e.Type() != t.Storage || plan.IsUnrepeatable(e) {
		return nil, t
	}
	return e, t
}

// withMembers returns n with a further column for each wanted member of its struct literals.
func withMembers(n *plan.Project, wanted []part) (*plan.Project, leafColumns) {
	m, found := *n, leafColumns{}
	m.Exprs, m.Names = slices.Clip(n.Exprs), slices.Clip(n.Names)
	for _, p := range wanted {
		if x, t := literalMember(n.Exprs[p.col], p); x != nil && found[p] == nil {
			name := n.Names[p.col] + p.path[1:]
			found[p] = plan.NewColumn(len(m.Exprs), name, t)
			m.Exprs, m.Names = append(m.Exprs, x), append(m.Names, name)
		}
	}
	return &m, found
}

// aggregateLeaves gives n a further ARG_MAX or ARG_MIN of a leaf for each wanted part of such a
// result. These leave out NULLs, so the leaf must have none. The parts of a grouped struct may be
// keys.
func aggregateLeaves(n *plan.Aggregate, wanted []part) (*plan.Aggregate, leafColumns) {
	var above, below []part
	found := leafColumns{}
	for _, p := range wanted {
		if p.col < len(n.Keys) || slices.Contains(above, p) {
			continue
		}
		if key := keyOfPart(n, p); key != nil {
			found[p] = key
		}
		g := n.Aggs[p.col-len(n.Keys)]
		if g.Func != aggregate.ArgMax && g.Func != aggregate.ArgMin || !plan.KindOf(g.Args[0]).IsNested() || slices.ContainsFunc(g.Args, plan.IsUnrepeatable) {
			continue
		}
		if col, path, ok := placeOf(g.Args[0]); ok {
			above, below = append(above, p), append(below, part{col, path + p.path[1:], p.length})
		}
	}
	m, _, leaves := overLeaves(n, slices.Clip(below))
	a := *m.(*plan.Aggregate)
	a.Aggs, a.Names = slices.Clip(a.Aggs), slices.Clip(a.Names)
	for i, from := range below {
		if c := leaves[from]; c != nil && plan.IsScalar(plan.TypeOf(c)) && plan.BoundsOf(a.Input, c).NonNull {
			g := a.Aggs[above[i].col-len(a.Keys)]
			g.Args, g.T = append([]plan.Expr{c}, g.Args[1:]...), c.T
			found[above[i]] = plan.ColumnFor(c, len(a.Names), g.String())
			a.Aggs, a.Names = append(a.Aggs, g), append(a.Names, g.String())
		}
	}
	return &a, found
}

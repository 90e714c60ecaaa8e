package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/sqltype"
)

// The members of a struct can pass operators as columns of their own, as the leaves of a table do.
// The struct is then made only if something else needs it.

// structParts returns the members of a struct literal and their expressions, or nil.
func structParts(e Expr) ([]sqltype.Member, []Expr) {
	c, ok := withoutKind(e).(*Call)
	if !ok || c.Func != function.MakeStruct {
		return nil, nil
	}
	t, err := sqltype.DecodeType(constAt(c, 0).Str)
	if err != nil || len(t.Members()) != len(c.Args)-1 {
		return nil, nil
	}
	return t.Members(), c.Args[1:]
}

func isStructLiteral(e Expr) bool {
	members, _ := structParts(e)
	return members != nil
}

// isScalar reports whether a member of the type t is read as it was written.
func isScalar(t sqltype.Type) bool { return !t.IsNested() && t.Of != column.JSON }

// literalMember returns the member of a struct literal that is a wanted part, and its type. It
// returns nil if there is none, or if it matters how often that is computed.
func literalMember(e Expr, p part) (x Expr, t sqltype.Type) {
	path, err := jsontext.ParsePath(p.path)
	if err != nil || p.length || len(path) == 0 {
		return nil, t
	}
	for _, step := range path {
		members, parts := structParts(e)
		i := slices.IndexFunc(members, func(m sqltype.Member) bool { return m.Name == step.Key })
		if i < 0 || step.Array {
			return nil, t
		}
		e, t = parts[i], members[i].Type
	}
	if !isScalar(t) || e.Type() != t.Storage || isUnrepeatable(e) {
		return nil, t
	}
	return e, t
}

// withMembers returns n with a further column for each wanted member of its struct literals.
func (n *Project) withMembers(wanted []part) (*Project, leafColumns) {
	m, found := *n, leafColumns{}
	m.Exprs, m.Names = slices.Clip(n.Exprs), slices.Clip(n.Names)
	for _, p := range wanted {
		if x, t := literalMember(n.Exprs[p.col], p); x != nil && found[p] == nil {
			name := n.Names[p.col] + p.path[1:]
			found[p] = NewColumn(len(m.Exprs), name, t)
			m.Exprs, m.Names = append(m.Exprs, x), append(m.Names, name)
		}
	}
	return &m, found
}

// useLeaves gives n a further ARG_MAX or ARG_MIN of a leaf for each wanted part of such a result.
// These leave out NULLs, so the leaf must have none. The parts of a grouped struct may be keys.
func (n *Aggregate) useLeaves(wanted []part) (*Aggregate, leafColumns) {
	var above, below []part
	found := leafColumns{}
	for _, p := range wanted {
		if p.col < len(n.Keys) || slices.Contains(above, p) {
			continue
		}
		if key := n.keyOfPart(p); key != nil {
			found[p] = key
		}
		g := n.Aggs[p.col-len(n.Keys)]
		if g.Func != aggregate.ArgMax && g.Func != aggregate.ArgMin || !KindOf(g.Args[0]).IsNested() || slices.ContainsFunc(g.Args, isUnrepeatable) {
			continue
		}
		if col, path, ok := placeOf(g.Args[0]); ok {
			above, below = append(above, p), append(below, part{col, path + p.path[1:], p.length})
		}
	}
	m, _, leaves := overLeaves(n, slices.Clip(below))
	a := *m.(*Aggregate)
	a.Aggs, a.Names = slices.Clip(a.Aggs), slices.Clip(a.Names)
	for i, from := range below {
		if c := leaves[from]; c != nil && isScalar(TypeOf(c)) && BoundsOf(a.Input, c).NonNull {
			g := a.Aggs[above[i].col-len(a.Keys)]
			g.Args, g.T = append([]Expr{c}, g.Args[1:]...), c.T
			found[above[i]] = ColumnFor(c, len(a.Names), g.String())
			a.Aggs, a.Names = append(a.Aggs, g), append(a.Names, g.String())
		}
	}
	return &a, found
}

func isUnrepeatable(e Expr) bool { return VariesPerRow(e) || CallsUser(e) || Reporters(e) > 0 }

// scalarParts returns the parts of a list or struct literal if they are scalars and no
// constants, and else nil.
func scalarParts(e Expr) []Expr {
	members, parts := structParts(e)
	if list := CallOf(function.MakeList, e); list != nil {
		members, parts = []sqltype.Member{{Type: TypeOf(e).Elem()}}, list[1:]
	}
	if slices.ContainsFunc(members, func(m sqltype.Member) bool { return !isScalar(m.Type) }) ||
		slices.ContainsFunc(parts, func(x Expr) bool { _, constant := x.(*Const); return constant }) {
		return nil
	}
	return parts
}

// groupedByMembers is Grouped if a key has scalarParts: it groups by these, and makes the value for
// each group. It returns nil for other keys.
func groupedByMembers(a *Aggregate) Node {
	at := slices.IndexFunc(a.Keys, func(k Expr) bool { return len(scalarParts(k)) > 0 })
	if at < 0 {
		return nil
	}
	parts, literal := scalarParts(a.Keys[at]), function.MakeList
	if isStructLiteral(a.Keys[at]) {
		literal = function.MakeStruct
	}
	g := *a
	g.Keys = slices.Concat(a.Keys[:at], parts, a.Keys[at+1:])
	g.Names = slices.Concat(a.Names[:at], slices.Repeat(a.Names[at:at+1], len(parts)), a.Names[at+1:])
	columns, t := ColumnsOf(&g), TypeOf(a.Keys[at])
	whole, _ := literalOf(literal, t, columns[at:at+len(parts)])
	return &Project{Input: Grouped(&g), Exprs: slices.Concat(columns[:at], []Expr{whole}, columns[at+len(parts):]), Names: a.Names}
}

// countedByMembers returns COUNT(DISTINCT (x, y)) as a count of tuples, which needs no key of the
// whole. Tuples with a NULL do not count, so each part becomes two values that are never NULL.
func countedByMembers(g Agg) Agg {
	if g.Func != aggregate.Count || !g.Distinct || len(g.Args) != 1 {
		return g
	}
	var tuple []Expr
	for _, x := range scalarParts(g.Args[0]) {
		if isUnrepeatable(x) || !TypeOf(x).IsOnly(x.Type()) {
			return g
		}
		zero := &Const{Value: column.Value{Type: x.Type(), Valid: true}}
		tuple = append(tuple, &IsNull{X: x}, MustCall(lookup("COALESCE"), x, zero))
	}
	if tuple != nil {
		g.Args = tuple
	}
	return g
}

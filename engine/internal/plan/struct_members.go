package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The members of a struct can pass operators as columns of their own, as the leaves of a table do.
// The struct is then made only if something else needs it.

// StructParts returns the members of a struct literal and their expressions, or nil.
func StructParts(e Expr) ([]sqltype.Member, []Expr) {
	c, ok := WithoutKind(e).(*Call)
	if !ok || c.Func != function.MakeStruct {
		return nil, nil
	}
	t, err := sqltype.DecodeType(ConstAt(c, 0).Str)
	if err != nil || len(t.Members()) != len(c.Args)-1 {
		return nil, nil
	}
	return t.Members(), c.Args[1:]
}

// IsStructLiteral reports whether e makes a struct of its members.
func IsStructLiteral(e Expr) bool {
	members, _ := StructParts(e)
	return members != nil
}

// IsScalar reports whether a member of the type t is read as it was written.
func IsScalar(t sqltype.Type) bool { return !t.IsNested() && t.Of != column.JSON }

// IsUnrepeatable reports whether a second evaluation of e could be noticed.
func IsUnrepeatable(e Expr) bool { return VariesPerRow(e) || CallsUser(e) || Reporters(e) > 0 }

// scalarParts returns the parts of a list or struct literal if they are scalars and no
// constants, and else nil.
func scalarParts(e Expr) []Expr {
	members, parts := StructParts(e)
	if list := CallOf(function.MakeList, e); list != nil {
		members, parts = []sqltype.Member{{Type: TypeOf(e).Elem()}}, list[1:]
	}
	if slices.ContainsFunc(members, func(m sqltype.Member) bool { return !IsScalar(m.Type) }) ||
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
	if IsStructLiteral(a.Keys[at]) {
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
		if IsUnrepeatable(x) || !TypeOf(x).IsOnly(x.Type()) {
			return g
		}
		zero := &Const{Value: column.Value{Type: x.Type(), Valid: true}}
		tuple = append(tuple, &IsNull{X: x}, MustCall(LookupFunc("COALESCE"), x, zero))
	}
	if tuple != nil {
		g.Args = tuple
	}
	return g
}

// WithoutKind returns the operand of a cast that changes only the kind, and else e.
func WithoutKind(e Expr) Expr {
	if cast, ok := e.(*Cast); ok && cast.X.Type() == cast.To {
		return cast.X
	}
	return e
}

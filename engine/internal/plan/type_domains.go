package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A sqltype.Domain stays with the values that an expression chooses among others. Only an enum puts
// something into the plan: the keys of its order.

// InDomain returns an expression with the values of e, in the domains of k as far as they fit.
func InDomain(e Expr, k sqltype.Kind) Expr {
	was := DeclaredKind(e)
	k = sqltype.NewType(e.Type(), was.InDomainOf(k)).Kind
	if k == was {
		return e
	}
	sameOrder := !was.HasEnums() && !k.HasEnums() // Equal must tell two orders apart
	narrows := was.IsHuge() && !k.IsHuge()
	if sameOrder && !narrows || IsConst(e) {
		own := ownKind(e).InDomainOf(k)
		switch e := e.(type) {
		case *Const, *Call:
			return WithKind(e, own)
		case *Column:
			c := *e
			c.Kind = own
			return &c
		case *Cast:
			c := *e
			c.Kind = own
			return &c
		}
	}
	return &Cast{X: e, To: e.Type(), Kind: k}
}

// CheckDomains returns x, a STRING, as a value of t. One that is outside its domains is an error,
// or with try NULL.
func CheckDomains(x Expr, t sqltype.Type, try bool) Expr {
	c := TypedCall(function.InDomains, t, x, &Const{Value: column.StringValue(t.EncodeDomains()), Shown: t.Brief()}, BoolConst(try))
	c.Try = true
	return c
}

// CommonDomain returns a kind that has only the domain of a column with the values of all es. A
// plain NULL has no say, nor has a literal that the domain of the others holds.
func CommonDomain(es ...Expr) sqltype.Kind {
	types := make([]sqltype.Type, len(es))
	for i, e := range es {
		types[i] = TypeOf(e)
	}
	return commonDomain(es, types)
}

// commonDomain is CommonDomain for expressions whose types are known.
func commonDomain(es []Expr, types []sqltype.Type) sqltype.Kind {
	if !slices.ContainsFunc(types, func(t sqltype.Type) bool { return t.Domain != sqltype.NoDomain }) {
		return sqltype.Kind{}
	}
	var common sqltype.Type // a BOOL has no say
	for _, literals := range [...]bool{false, true} {
		for i, e := range es {
			c := openLiteral(e, types[i])
			switch {
			case (c != nil) != literals, types[i].Domain == sqltype.NoDomain && FitsAnyType(e):
			case c == nil || !holds(common, c.Value):
				common = sqltype.CommonDomain(common, types[i])
			case c.Type() == column.String:
				common.Length = 0
			}
		}
	}
	return sqltype.Kind{}.InDomainOf(common.Kind)
}

// openLiteral returns e, of type t, if it is a constant that may take the domain beside it, and
// else nil. A parameter with a type is in a Cast.
func openLiteral(e Expr, t sqltype.Type) *Const {
	if cast, ok := e.(*Cast); ok && cast.To == column.String {
		e = cast.X
	}
	isText := t.IsOnly(column.String) && t.Domain == sqltype.NoDomain
	if c, ok := e.(*Const); ok && (c.Adapts || isText) && c.Type() == t.Storage {
		return c
	}
	return nil
}

// holds reports whether a literal can have the type t.
func holds(t sqltype.Type, v column.Value) bool {
	if v.Type == column.Int {
		return t.Definition().Bits > 0 && t.Holds(v.Int)
	}
	return t.Storage == column.String && (!t.IsEnum() || !v.Valid || t.Rank(v.Str) >= 0)
}

// enumKinds is comparisonKinds for the order of texts. It returns nil unless they are values of one
// enum type, or literals. These must be labels.
func enumKinds(es []Expr) ([]sqltype.Kind, error) {
	at := slices.IndexFunc(es, func(e Expr) bool { return DeclaredKind(e).IsEnum() })
	if at < 0 {
		return nil, nil
	}
	enum := TypeOf(es[at])
	for _, e := range es {
		if c := openLiteral(e, TypeOf(e)); c != nil && !holds(enum, c.Value) {
			return nil, function.OutsideDomain(c.Value.Str, enum)
		}
	}
	if !CommonDomain(es...).IsEnum() {
		return nil, nil
	}
	return slices.Repeat([]sqltype.Kind{enum.Kind}, len(es)), nil
}

// OrderKeyOf returns the collation key by which the values of e are sorted.
func OrderKeyOf(e Expr) Expr {
	if k := DeclaredKind(e); k.IsEnum() {
		return key(e, k)
	}
	return KeyOf(e)
}

// ordersEnum reports whether an argument of a is an enum whose order counts.
func (a Agg) ordersEnum(arg int) bool {
	compared := arg == 1 || len(a.Args) == 1 && !a.Func.Ordered
	return a.Func.Picks() && compared && DeclaredKind(a.Args[arg]).IsEnum()
}

func (a Agg) ordersEnums() bool { return len(a.Args) > 0 && a.ordersEnum(min(1, len(a.Args)-1)) }

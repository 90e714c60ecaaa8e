package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TypeOf returns the logical type of an expression. Kinds are for the binder, which writes into the
// plan what follows from them: see type_collate.go. Rules neither keep nor need them.
func TypeOf(e Expr) sqltype.Type { return sqltype.Type{Storage: e.Type(), Kind: DeclaredKind(e)} }

// KindOf returns the collation of an expression: the kind of a STRING, by which it is compared.
func KindOf(e Expr) sqltype.Kind {
	if e.Type() != column.String {
		return sqltype.Kind{}
	}
	return DeclaredKind(e).Collation()
}

// DeclaredKind returns the whole kind of e, of which KindOf has only the collation.
func DeclaredKind(e Expr) sqltype.Kind {
	t := e.Type()
	if t == column.Bool {
		return sqltype.Kind{}
	}
	k := ownKind(e)
	if (sqltype.Type{Kind: k}).IsZero() { // the binder asks dozens of times for each comparison
		return k
	}
	return sqltype.NewType(t, k).Kind
}

func ownKind(e Expr) sqltype.Kind {
	switch e := e.(type) {
	case *Column:
		return e.Kind
	case *Const:
		return e.Kind
	case *Param:
		return e.Kind
	case *Call:
		return e.Kind
	case *Cast:
		return e.Kind
	case *Case:
		results := []Expr{e.Else}
		for _, w := range e.Whens {
			results = append(results, w.Then)
		}
		return commonKind(results).Computed()
	case *Subquery:
		if len(e.Args) == 0 { // the subquery becomes a constant
			return Kinds(e.Plan).At(0).Computed()
		}
		return Kinds(e.Plan).At(0)
	case interface{ Kind() sqltype.Kind }:
		return e.Kind()
	}
	return sqltype.Kind{}
}

// CommonKind returns the kind of a column with the values of all es.
func CommonKind(es ...Expr) (k sqltype.Kind) {
	for _, e := range es {
		k = k.With(KindOf(e))
	}
	return k
}

// CommonType is Unify with the kind: it returns the type of a column with the values of all es.
func CommonType(es ...Expr) (_ sqltype.Type, at int, ok bool) {
	storage, at, ok := Unify(es...)
	return sqltype.NewType(storage, commonKind(es)), at, ok
}

// commonKind returns the kind of a column with the values of all es. A plain NULL has no say.
func commonKind(es []Expr) sqltype.Kind {
	types := make([]sqltype.Type, len(es))
	for i, e := range es {
		types[i] = TypeOf(e)
	}
	domain := commonDomain(es, types)
	for i, t := range types {
		types[i] = t.In(sqltype.NoDomain)
	}
	return commonBase(es, types).InDomainOf(domain)
}

// commonBase is commonKind for types without domains of their own.
func commonBase(es []Expr, types []sqltype.Type) sqltype.Kind {
	var common sqltype.Type
	first := true
	if slices.ContainsFunc(types, func(t sqltype.Type) bool { return t.Of == column.Decimal }) {
		common, _ = commonDecimal(es, types)
		return common.Kind
	}
	for i, e := range es {
		switch t := types[i]; {
		case t.Of == column.NoKind && FitsAnyType(e):
		case t.Coarse().IsPlain() && t.Storage == column.String && !IsConst(e) && slices.ContainsFunc(types, func(t sqltype.Type) bool { return t.IsNested() }):
			return sqltype.Kind{} // e may have any text
		case first:
			common, first = t, false
		default:
			common = common.With(t)
		}
	}
	return common.Kind
}

// SchemaOf returns the columns of a plan that no rule has changed yet.
func SchemaOf(n Node) sqltype.Schema { return sqltype.Schema{Columns: n.Fields(), Kinds: Kinds(n)} }

// Kind returns the kind of the result.
func (a Agg) Kind() sqltype.Kind {
	if a.Func.Picks() || a.Func.KeepsWidth {
		return DeclaredKind(a.Args[0]).Computed()
	}
	if a.Func == aggregate.Histogram {
		return sqltype.MapOf(TypeOf(a.Args[0]), IntType.In(sqltype.UBigInt)).Kind
	}
	return cmp.Or(a.As, a.decimalKind())
}

// Kinds returns the kinds of the columns of a plan that no rule has changed yet.
func Kinds(n Node) (kinds sqltype.Kinds) {
	switch n := n.(type) {
	case *Scan:
		for i, c := range n.Cols {
			kinds.Set(i, n.Kinds.At(c))
			if n.HidesDigits(i) {
				kinds[i] = kinds[i].Type().Seen().Kind
			}
		}
	case *Read:
		return Kinds(n.Sample)
	case *Values:
		return n.Kinds
	case *Working:
		return n.Kinds
	case *Recursion:
		return n.Working.Kinds
	case *Window:
		kinds = slices.Clone(Kinds(n.Input))
		for i, c := range n.Calls {
			kinds.Set(WidthOf(n.Input)+i, c.Kind())
		}
	case *FlatMap:
		kinds = slices.Clone(Kinds(n.Input))
		width := WidthOf(n.Input)
		for i, p := range n.Parts {
			kinds.Set(width+i, p.Type.Kind)
		}
	case PassThrough:
		return Kinds(n.Passes())
	case *Project:
		for i, e := range n.Exprs {
			kinds.Set(i, columnKind(e))
		}
	case *Aggregate:
		for i, e := range n.Keys {
			kinds.Set(i, DeclaredKind(e))
		}
		for i, a := range n.Aggs {
			kinds.Set(len(n.Keys)+i, a.Kind())
		}
	case *Union:
		kinds = slices.Clone(Kinds(n.Ins[0]))
		for _, in := range n.Ins[1:] {
			own := Kinds(in)
			for i := range max(len(kinds), len(own)) {
				kinds.Set(i, kinds.At(i).With(own.At(i)))
			}
		}
	case *Join:
		kinds = slices.Clip(Kinds(n.Left))
		if right := Kinds(n.Right); right != nil && (n.Kind == Inner || n.Kind == Single) {
			width := WidthOf(n.Left)
			for i, k := range right {
				kinds.Set(width+i, k)
			}
		}
	}
	return kinds
}

// ColumnFor returns the column with the values of e, at an index of an operator's result.
func ColumnFor(e Expr, index int, name string) *Column { return NewColumn(index, name, TypeOf(e)) }

// NewColumn returns the column of a type at an index of an operator's result.
func NewColumn(index int, name string, t sqltype.Type) *Column {
	return &Column{Index: index, Name: name, T: t.Storage, Kind: t.Kind}
}

// WithKind returns an expression with the values of e and another kind, which must fit its type.
func WithKind(e Expr, k sqltype.Kind) Expr {
	switch e := e.(type) {
	case *Const:
		return &Const{Value: e.Value, Kind: k}
	case *Call:
		if e.IsExact() && e.Kind != k {
			break
		}
		c := *e
		c.Kind = k
		return &c
	}
	return &Cast{X: e, To: e.Type(), Kind: k}
}

// TypedCall returns a call of a function whose result has a type that the binder derives. It takes
// the overload with that storage type and the types of args, which must exist.
func TypedCall(f *function.Func, result sqltype.Type, args ...Expr) *Call {
	types := make([]column.Type, len(args))
	for i, x := range args {
		types[i] = x.Type()
	}
	for i := range f.Overloads {
		if o := &f.Overloads[i]; o.Result == result.Storage && o.Takes(types) {
			return &Call{Func: f, Overload: o, Args: args, Kind: result.Kind}
		}
	}
	panic(fmt.Sprintf("%s has no overload from %v to %s", f.Name, types, result))
}

// TypeArg returns t as an argument of a call. The kernel decodes it with function.WithType.
func TypeArg(t sqltype.Type) Expr { return TextConst(t.EncodeForParts()) }

// KnownOf returns what is known of the STRING arguments of a function.
func KnownOf(args []Expr) (known []function.Known) {
	for _, x := range args {
		if x.Type() != column.String {
			continue
		}
		k := function.Known{Kind: KindOf(x).Shown()}
		if c, ok := x.(*Const); ok {
			k.Text = c.Value.Str
		}
		known = append(known, k)
	}
	return known
}

// IsConst reports whether e is a Const.
func IsConst(e Expr) bool {
	_, ok := e.(*Const)
	return ok
}

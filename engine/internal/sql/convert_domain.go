package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Tables, literals and casts give values their sqltype.Domain, and package plan passes it on. This
// file has what depends on the dialect.

// declaredTable is a table that knows how its columns were declared.
type declaredTable interface {
	Declaration(col int) sqltype.Declaration
}

// declaredKinds returns the kinds of the columns of a table, with their domains.
func (b *binder) declaredKinds(t plan.Table) (sqltype.Kinds, error) {
	stored, ok := t.(declaredTable)
	if !ok {
		return t.Kinds(), nil
	}
	kinds := slices.Clone(t.Kinds())
	for col, f := range t.Fields() {
		if name := stored.Declaration(col).Name; name != "" {
			k, err := b.withLabelsIn(t, sqltype.Type{Storage: f.Type, Kind: kinds.At(col)}.AsDeclared(name).Kind)
			if err != nil {
				return nil, err
			}
			kinds.Set(col, k)
		}
	}
	return kinds, nil
}

// integerLiteral returns the constant for a number without a point, which has 32 bits if it fits.
func (b *binder) integerLiteral(v column.Value) *plan.Const {
	c := &plan.Const{Value: v, Adapts: b.Dialect.Rules().LiteralsAdapt}
	if narrow := intType.In(sqltype.Integer); narrow.Holds(v.Int) {
		c.Kind = narrow.Kind
	}
	return c
}

// withResultWidth returns x, which is f of args, with the width that follows from theirs.
func (b *binder) withResultWidth(x plan.Expr, f *function.Func, args ...plan.Expr) plan.Expr {
	least := b.Dialect.Rules().LeastResultBits
	isNumber := x.Type() == column.Int || isDecimal(x)
	if f.WidthOfFirst == 0 || least == 0 || !isNumber {
		return x
	}
	t := sqltype.NewType(x.Type(), plan.CommonDomain(args[:min(f.WidthOfFirst, len(args))]...))
	if bits := t.Definition().Bits; bits == 0 || t.Domain == sqltype.NoDomain {
		return x
	} else if bits < least {
		t = sqltype.IntegerOf(least, false).Type
	}
	return plan.InDomain(x, t.Kind)
}

// inCastDomain returns x, the result of a cast to the Base of t, in the domains of t. It leaves out
// those that the cast does not check, since a client could not get the other values.
func (b *binder) inCastDomain(x plan.Expr, t sqltype.Type, try bool) (plan.Expr, error) {
	rules := b.Dialect.Rules()
	narrow := t.IsNarrow()
	switch {
	case t.HasEnums():
		return b.checkedDomains(x, t, try)
	case b.isArg(x): // the plan cache must find it
		return x, nil
	case t.Domain == sqltype.OtherNumeric && isDecimal(x):
		t = t.Base()
	case t.Domain == sqltype.OtherNumeric && plan.TypeOf(x).IsHuge(): // see toDecimal
		return x, nil
	case rules.SizedCasts, t.Domain == sqltype.JSONB, t.Definition().Exact:
	case try, !b.strictCasts(), narrow && t.Definition().Postgres == "", !narrow && !rules.CatalogTypes:
		t = t.Base()
	}
	return plan.InDomain(x, t.Kind), nil
}

// checkedDomains returns x in the domains of t. A part outside is an error, or with try NULL.
func (b *binder) checkedDomains(x plan.Expr, t sqltype.Type, try bool) (plan.Expr, error) {
	checked := plan.CheckDomains(x, t, try)
	if c, ok := x.(*plan.Const); ok && c.Value.Valid {
		v, err := eval.Constant(checked)
		return &plan.Const{Value: v, Kind: t.Kind}, err
	}
	return checked, nil
}

// withoutPadding returns x for a column. A strict table cuts off blanks beyond its length.
func (b *binder) withoutPadding(x plan.Expr, col int) plan.Expr {
	if n := b.Target.Length(col); n > 0 && x.Type() == column.String {
		return plan.TypedCall(function.CutPadding, stringType, x, plan.IntConst(int64(n)))
	}
	return x
}

// valueWithoutPadding is withoutPadding for a constant.
func (b *binder) valueWithoutPadding(v column.Value, col int) column.Value {
	if strings.HasSuffix(v.Str, " ") && b.Target.Length(col) > 0 {
		v.Str = function.WithoutPadding(v.Str, int64(b.Target.Length(col)))
	}
	return v
}

package sql

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rule SizedDecimals.

// wordDigits is the greatest precision of a DECIMAL of 64 bits.
const wordDigits = 18

// digitsOfWidth returns the precision that an integer has as a DECIMAL.
func digitsOfWidth(t sqltype.Type) int {
	d := t.Definition()
	bits := cmp.Or(d.Bits, 64)
	if !d.Unsigned {
		bits--
	}
	return min(int(float64(bits)*math.Log10(2))+1, decimal.MaxDigits)
}

// sizeDecimals turns the integers among xs into DECIMALs if another of xs is one. Otherwise, a
// literal beyond INT is a HUGEINT beside them.
func (b *binder) sizeDecimals(xs []plan.Expr) {
	if !b.Dialect.Rules().SizedDecimals || !slices.ContainsFunc(xs, isDecimal) {
		return
	}
	onlyIntegers := !slices.ContainsFunc(xs, func(x plan.Expr) bool { return x.Type() > column.Int && !isLongInteger(x) })
	for i, x := range xs {
		switch {
		case onlyIntegers && isLongInteger(x):
			xs[i] = plan.Huge(x)
		case x.Type() == column.Float && plan.IsAlwaysNull(x):
		case isConstant(x) && plan.TypeOf(x).Is(floatType) && !b.isArg(x): // such as 1e0
			xs[i] = plan.Inexact(x)
		case onlyIntegers || x.Type() != column.Int:
		default:
			t := sqltype.Decimal(digitsOfWidth(plan.TypeOf(x)), 0)
			xs[i] = plan.OfDigits(x, t)
			if c, ok := plan.Convert(x, column.Float).(*plan.Const); ok {
				xs[i] = plan.WithKind(c, t.Kind)
			}
		}
	}
}

// isLongInteger reports whether x is a literal without a point that is beyond INT.
func isLongInteger(x plan.Expr) bool {
	c, ok := x.(*plan.Const)
	return ok && c.Adapts && isDecimal(c)
}

// sizedOperands returns the arguments of f after sizeDecimals, if it takes them in one type.
func (b *binder) sizedOperands(f *function.Func, args []plan.Expr) []plan.Expr {
	if !b.Dialect.Rules().SizedDecimals || f.IsUser() {
		return args
	}
	args = slices.Clone(args)
	for i, x := range args {
		if f.WidthOfFirst > 0 && x.Type() == column.String && plan.TypeOf(x).Domain == sqltype.UHugeInt {
			args[i] = plan.OfDigits(x, intType.In(sqltype.UHugeInt))
		}
	}
	if f.RoundsUp && len(args) > 0 {
		if d := plan.TypeOf(args[0]).Definition(); d.Unsigned && d.Bits <= 64 {
			args[0] = plan.InDomain(args[0], sqltype.IntegerOf(max(64, d.Bits+1), false).Kind)
		}
	}
	if f.WidthOfFirst == 2 || f.Class == "conditional" && f.Name != "NULLIF" {
		b.sizeDecimals(args[min(f.Conditions, len(args)):])
	}
	return args
}

// withPrecision returns x, which is f of args. Rounding keeps the precision, and a product keeps
// that of 64 bits.
func (b *binder) withPrecision(x plan.Expr, f *function.Func, args []plan.Expr) plan.Expr {
	ofElements := f.List.Aggregate
	if f.Name == "LIST_AGGREGATE" && !f.IsUser() && len(args) > 1 {
		ofElements = strings.ToUpper(textOfConst(args[1]))
	}
	if b.Dialect.Rules().HugeSums && ofElements == aggregate.Sum.Name && x.Type() == column.Int {
		return plan.WithKind(x, plan.HugeInt.Kind)
	}
	if ofElements == "MEDIAN" || ofElements == aggregate.Mad.Name {
		return b.inScaleOf(plan.TypeOf(args[0]).Elem(), x)
	}
	if !b.Dialect.Rules().SizedDecimals || len(args) == 0 || !isDecimal(x) {
		return x
	}
	t, first, last := plan.TypeOf(x), plan.TypeOf(args[0]), plan.TypeOf(args[len(args)-1])
	if t.AnyScale || first.Of != column.Decimal {
		return x
	}
	if syntax.KeywordIn(f.Name, "ROUND", "TRUNCATE", "FLOOR", "CEIL") {
		if c, ok := args[len(args)-1].(*plan.Const); ok && c.Value.Int < 0 && first.Scale == 0 {
			first.Precision++ // 95 becomes 100
		}
		return plan.WithKind(x, sqltype.Decimal(int(first.Precision), int(min(first.Scale, t.Scale))).Kind)
	}
	inOneWord := max(first.Precision, last.Precision) <= wordDigits && t.Scale < wordDigits
	if c, ok := x.(*plan.Call); ok && inOneWord && f.Name == "*" {
		capped := *c
		capped.Kind.Precision = min(t.Precision, wordDigits)
		return &capped
	}
	return x
}

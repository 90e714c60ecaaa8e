package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// withDecimals returns the two sides of a set operation with one type in the columns where a
// DECIMAL meets other exact numbers.
func (b *binder) withDecimals(sides ...*rel) (l, r *rel) {
	out := slices.Clone(sides)
	for i := range sides[0].cols {
		var xs []plan.Expr
		for _, side := range sides {
			x := plan.Expr(columnOf(side.cols, i))
			if p, ok := side.node.(*plan.Project); ok {
				if literal, ok := p.Exprs[i].(*plan.Const); ok {
					x = literal
				}
			}
			xs = append(xs, x)
		}
		if sides[0].cols[i].t == sides[1].cols[i].t {
			continue
		}
		xs[0], xs[1] = b.asDeclared(xs[0]), b.asDeclared(xs[1])
		b.sizeDecimals(xs)
		t, _, ok := plan.CommonType(xs...)
		for k, side := range sides {
			x := b.asDeclared(columnOf(side.cols, i))
			switch {
			case !ok || side.cols[i].t.Is(t):
				continue
			case t.Of == column.Decimal:
				x = plan.ToDecimal(plan.CodeAsNumber(x), t.Base())
			case t.Is(floatType) && x.Type() == column.Int && isConstant(xs[k]):
				x = plan.WithKind(plan.ConvertID(x, column.Float), plan.FloatType(xs[k]).Kind)
			case t.IsHuge():
				x = plan.OfDigits(x, t)
			case plan.TypeOf(x) == side.cols[i].t:
				continue
			}
			if out[k] == side {
				out[k] = &rel{node: &plan.Project{Input: side.node, Exprs: plan.ColumnsOf(side.node),
					Names: plan.NamesOf(side.node)}, cols: slices.Clone(side.cols)}
			}
			out[k].node.(*plan.Project).Exprs[i], out[k].cols[i].t = x, plan.TypeOf(x)
		}
	}
	return out[0], out[1]
}

// withAllDigits returns g with the kind of its result, if the dialect gives that more digits.
func (b *binder) withAllDigits(g plan.Agg) plan.Agg {
	if g.Func == aggregate.Quantile && b.Dialect.Rules().QuantilesKeepScale {
		g.Args = []plan.Expr{plan.ExactArgument(g.Func, g.Args[0])}
		if isDecimal(g.Args[0]) && g.Kind().Of != column.Decimal {
			g.As = sqltype.Numeric.Kind
		}
	}
	if g.Func == aggregate.Sum && b.sumIsHuge(g.Args[0]) {
		g.As = plan.HugeInt.Kind
	}
	return g
}

// sumIsHuge reports whether the dialect lets the SUM of x pass 64 bits.
func (b *binder) sumIsHuge(x plan.Expr) bool {
	if x = plan.AsNumber(x); x.Type() > column.Int || !b.Dialect.Rules().NumericSums {
		return x.Type() <= column.Int && b.Dialect.Rules().HugeSums
	}
	return !isSmall(x) && !(plan.TypeOf(x).IsNarrow() && b.isStrict())
}

// hugeLiteral returns x in the type of a huge INT among xs, if it is a whole number in quotes.
func (b *binder) hugeLiteral(x plan.Expr, xs []plan.Expr) plan.Expr {
	s, quoted := b.quoted(x)
	if !quoted {
		return x
	}
	_, small := function.ParseInt(s)
	n, exact, _ := decimal.Parse(s)
	if small || !exact || n.Scale() > 0 {
		return x
	}
	for _, other := range xs {
		if t := plan.TypeOf(other); t.IsHuge() {
			return plan.OfDigits(x, t)
		}
	}
	return x
}

// withWrittenScale returns v, the value of l for a column of the type t. A NUMERIC keeps the zeros
// that l ends with.
func withWrittenScale(v column.Value, t sqltype.Type, l *ast.Literal) column.Value {
	if t.AnyScale && v.Str != "" && l.Kind == ast.Number {
		v.Str = string(decimal.AppendPadded(nil, v.Str, decimal.DisplayScale(l.Value())))
	}
	return v
}

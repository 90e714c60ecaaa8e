package sql

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqltype"
)

func (b *binder) cast(e *ast.Cast, sc *scope) (plan.Expr, error) {
	if x, err := b.castToNamed(e, sc); x != nil || err != nil {
		return x, err
	}
	e = b.toDeclared(e)
	x, err := b.expr(e.X, sc)
	if err != nil {
		return nil, err
	}
	t, err := b.resolved(e.Type)
	if err != nil {
		return nil, err
	}
	y, err := b.castTo(x, t, e)
	if err != nil && b.inBranch && isText(x) && isConstant(x) {
		// The cast of a computed text fails only if its branch is taken.
		late, failed := b.castTo(&plan.Cast{X: x, To: column.String}, t, e)
		if failed == nil && alwaysFails(late) {
			return late, nil
		}
	}
	return y, err
}

// alwaysFails reports whether the value of a constant expression is an error.
func alwaysFails(x plan.Expr) bool {
	_, err := eval.Constant(x)
	return err != nil
}

// castTo returns x in t, which is the resolved type of e.
func (b *binder) castTo(x plan.Expr, t sqltype.Type, e *ast.Cast) (_ plan.Expr, err error) {
	try := b.trying || e.Try
	if x, err = b.castToBase(b.castArg(x, t), e, try); err != nil {
		return nil, err
	}
	x, err = b.inCastDomain(x, t, try)
	return x, b.at(start(e.X), err)
}

// castToBase returns x in the Base of the type of e.
func (b *binder) castToBase(x plan.Expr, e *ast.Cast, try bool) (plan.Expr, error) {
	if e.Type.Sub == sqltype.Float32 {
		wide, double := *e, *e.Type
		wide.Type, double.Type = &double, floatType
		x, err := b.castToBase(x, &wide, try)
		if err != nil {
			return nil, err
		}
		return toFloat32(x, try), nil
	}
	if e.Type.Unit > 0 {
		return b.castWithUnit(x, e, try)
	}
	if b.Dialect.Rules().SizedCasts {
		return b.sizedCast(x, e, try)
	}
	if b.strictCasts() && !try {
		return b.strictCast(x, e)
	}
	to, err := b.converted(x, e)
	if err == nil && try {
		to = plan.Try(to, x)
	}
	return to, err
}

// converted returns x in the type of e.
func (b *binder) converted(x plan.Expr, e *ast.Cast) (plan.Expr, error) {
	tok, c := e.At, *e.Type
	c.Type = c.Base()
	if c.IsNested() {
		to, err := plan.ConvertNested(b.inZone(x, c.Type), c.Type)
		return to, b.at(tok, err)
	}
	if _, _, _, path := plan.PathOf(x); path || !c.Is(stringType) { // json::STRING is its text
		x = plan.Unquoted(x)
	}
	if c.Of == column.Interval {
		if x = plan.AsInterval(x); plan.KindOf(x).Of == column.Interval {
			return plan.WithKind(x, c.Kind), nil
		}
	}
	if timeCasts[c.Of] != "" {
		if b.isQuoted(x) {
			x = b.now(x)
		}
		x = b.inZone(x, c.Type)
		if c.IsInstant() && plan.IsInstant(x) && b.zone.shifts() {
			return x, nil
		}
		y, err := b.apply(tok, timeCasts[c.Of], x)
		if err == nil && c.Is(zonedType) {
			y = plan.WithKind(y, zonedType.Kind)
		}
		return y, err
	}
	switch c.Sub {
	case sqltype.UUID:
		return plan.ToUUID(x, false), nil
	case sqltype.Blob:
		return toBlob(x), nil
	}
	if c.IsExact() {
		return toDecimal(x, &c), nil
	}
	if c.Storage == column.Int && plan.TypeOf(x).IsHuge() {
		x = &plan.Cast{X: x, To: column.Int}
	}
	if plan.IsAlwaysNull(x) {
		return &plan.Cast{X: plan.Convert(x, c.Storage), To: c.Storage}, nil
	}
	if try := e.Try || b.trying; try && c.Storage == column.Int && plan.TypeOf(x).Coarse().Is(floatType) {
		x = within(x, column.FloatValue(-1<<63), column.FloatValue(math.Nextafter(1<<63, 0)), true)
	}
	switch from := plan.KindOf(x).Of; {
	case c.Of == column.Amount && (x.Type() != column.String || from.IsNumber()):
		c.Point = '.'
	case from == column.Amount && c.Of.IsNumber():
		x = plan.AsNumber(x)
	}
	if x = plan.Convert(x, c.Storage); plan.KindOf(x).Of != c.Of || plan.SubtypeOf(x) != sqltype.NoSubtype {
		x = plan.WithKind(x, c.Kind)
	}
	if c.Is(floatType) {
		x = plan.Inexact(x)
	}
	switch {
	case c.Named.Unsigned && c.Named.Bits == 0:
		return b.apply(tok, "UNSIGNED", x)
	case c.Size > 0 && !b.Dialect.Rules().SizedCasts:
		return b.apply(tok, "LEFT", x, &plan.Const{Value: column.IntValue(int64(c.Size))})
	}
	return x, nil
}

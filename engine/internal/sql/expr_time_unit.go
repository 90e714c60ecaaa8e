package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqltype"
)

// castWithUnit binds a cast to a time with a precision, such as TIMESTAMP(0) or TIMESTAMP_NS.
func (b *binder) castWithUnit(x plan.Expr, e *ast.Cast, try bool) (plan.Expr, error) {
	call, micros := &ast.Call{Span: e.Span, Name: "CAST"}, e.Type.Unit/1000
	if micros == 0 && (isText(x) || plan.KindOf(x).Is(sqltype.Timestamp)) {
		return b.withNanoseconds(x, call, try)
	}
	usual, t := *e, *e.Type
	usual.Type, t.Unit = &t, 0
	x, err := b.castToBase(x, &usual, try)
	if err != nil || micros == 0 || plan.IsAlwaysNull(x) {
		return x, err
	}
	rounded := "a + TO_MICROSECONDS(b DIV 2 - (MICROSECOND(a) + b DIV 2) % b)"
	if t.Of == column.Timestamp {
		rounded = "IF(ISFINITE(a), " + rounded + ", a)"
	}
	return b.formula(rounded, call, &scope{}, x, plan.IntConst(micros))
}

// withNanoseconds binds a cast to a timestamp that keeps the text of x, and so all its digits.
func (b *binder) withNanoseconds(x plan.Expr, call *ast.Call, try bool) (plan.Expr, error) {
	invalid := "TRY_CAST(a AS TIMESTAMP) IS NULL"
	if !try {
		invalid = "`STRICT REFUSAL`(" + invalid + ", a::STRING || ' is not a timestamp')"
	}
	x = plan.WithKind(b.inZoneWith(x, sqltype.Timestamp.Type(), 0), sqltype.Timestamp)
	return b.formula("IF("+invalid+", NULL, a)", call, &scope{}, x)
}

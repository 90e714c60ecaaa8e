package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// timeCasts has the function that writes each kind of times.
var timeCasts = map[column.TextKind]string{
	column.Date: "DATE", column.Timestamp: "TIMESTAMP", column.Time: "TIME", column.Interval: "CAST AS INTERVAL",
}

// convertToTime is convert for dates, timestamps, times of day and intervals.
func (b *binder) convertToTime(x plan.Expr, to sqltype.Type, how castContext) (y plan.Expr, err error) {
	y = b.timeOperand(b.unquoted(x, how), to, how)
	if how == assignmentCast && !b.isCastForColumn(y, to) { // a column keeps the spelling
		if y, err = b.timeLiteral(y, to.Kind); err != nil {
			return nil, err
		}
		return b.inZone(y, to), nil
	}
	y, err = b.castTime(y, to, how)
	switch {
	case err != nil:
		return nil, err
	case how == assignmentCast, how == explicitCast && b.checks(how) && isText(x):
		return strictly(function.BuiltIn(timeCasts[to.Of]), y), nil
	}
	return how.silence(y, x), nil
}

// timeOperand rewrites the texts of times that only some dialects have.
func (b *binder) timeOperand(x plan.Expr, to sqltype.Type, how castContext) plan.Expr {
	s, quoted := b.quoted(x)
	switch {
	case quoted && to.Of.IsTime() && strings.EqualFold(s, "epoch"):
		if to.IsInstant() {
			return stringConst(function.EpochText + "+00")
		}
		return stringConst(function.EpochText)
	case to.Of != column.Interval, !b.Dialect.Rules().WholeIntervals:
	case quoted:
		return stringConst(b.signedParts(s))
	case how == assignmentCast, b.isArg(x): // a program may pass the text of a time.Duration
	case isText(x) && !b.isFormerTry(how):
		return plan.TypedCall(function.SignedParts, stringType, x)
	}
	return x
}

// isCastForColumn reports whether a column of the type to needs a cast of x that its writer lacks.
func (b *binder) isCastForColumn(x plan.Expr, to sqltype.Type) bool {
	switch {
	case !b.Dialect.Rules().AssignsAsCasts:
		return false
	case to.Of == column.Time:
		return plan.KindOf(x).Of == column.Date
	}
	return to.Of.IsTime() && x.Type() == column.Int && !isConstant(x)
}

// castTime returns the lenient cast of x.
func (b *binder) castTime(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	if to.Of == column.Interval {
		x = plan.AsInterval(x)
		if plan.KindOf(x).Of == column.Interval {
			return plan.WithKind(x, to.Kind), nil
		} else if how == tryCast && b.strictCasts() && x.Type() == column.String {
			return plan.TypedCall(function.ToInterval, to, x), nil // apply might choose the strict variant
		}
	}
	if b.isQuoted(x) {
		x = b.now(x)
	}
	x = b.inZone(x, to)
	if to.IsInstant() && plan.IsInstant(x) && b.zone.shifts() {
		return x, nil
	}
	y, err := b.apply(noToken, timeCasts[to.Of], x)
	if err == nil && to.IsInstant() {
		y = plan.WithKind(y, zonedType.Kind)
	}
	return y, err
}

// signedParts returns the text of an interval. Under the rule WholeIntervals, its sign is only that
// of the first part.
func (b *binder) signedParts(s string) string {
	if !b.Dialect.Rules().WholeIntervals {
		return s
	}
	return string(function.AppendSignedParts(nil, s))
}

// castWithUnit binds a cast to a time with a precision, such as TIMESTAMP(0) or TIMESTAMP_NS.
func (b *binder) castWithUnit(x plan.Expr, e *ast.Cast, how castContext) (_ plan.Expr, err error) {
	call, micros := &ast.Call{Span: e.Span, Name: "CAST"}, e.Type.Unit/1000
	if micros == 0 && (isText(x) || plan.KindOf(x).Is(sqltype.Timestamp)) {
		x, err = b.withNanoseconds(x, call, how == tryCast)
	} else if x, err = b.convert(x, e.Type.Base(), how); err != nil {
		return nil, b.castError(e, err)
	}
	if micros > 0 && !plan.IsAlwaysNull(x) {
		rounded := "a + TO_MICROSECONDS(b DIV 2 - (MICROSECOND(a) + b DIV 2) % b)"
		if e.Type.Of == column.Timestamp {
			rounded = "IF(ISFINITE(a), " + rounded + ", a)"
		}
		x, err = b.formula(rounded, call, &scope{}, x, plan.IntConst(micros))
	}
	if err != nil {
		return nil, err
	}
	return b.inCastDomain(x, e.Type.Type, how == tryCast)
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

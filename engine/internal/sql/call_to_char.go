package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// toNumber binds TO_NUMBER(s, format).
func (b *binder) toNumber(e *ast.Call, sc *scope) (plan.Expr, error) {
	f := typedFunction{kernel: "TO_NUMBER", params: takes(stringType, stringType), result: stringType}
	digits, err := f.bind(b, e, sc)
	if digits == nil {
		return nil, err
	}
	return plan.ToDecimal(digits, sqltype.Numeric), nil
}

// toChar binds TO_CHAR of numbers and intervals, and in the dialect postgres that of all times.
func (b *binder) toChar(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	x := b.now(args[0])
	switch kind := plan.KindOf(x); {
	case len(args) != 2, plan.IsAlwaysNull(x), x.Type() == column.Bool:
	case x.Type() != column.String, kind.Of == column.Amount, kind.Of == column.LongDigits:
		if args[1].Type() == column.String || plan.IsAlwaysNull(args[1]) {
			return b.numberOrDateToChar(f, e.Lo, x, plan.Convert(args[1], column.String))
		}
	case kind.Of == column.Interval, kind.Of == column.Time && b.Dialect.Rules().TextsOfServer:
		f, x = function.IntervalToChar, plan.WithKind(b.canonicalTime(x), sqltype.Kind{})
	case !b.Dialect.Rules().TextsOfServer:
	case kind.Of == column.Date || plan.IsInstant(x): // PostgreSQL takes a date as an instant
		f, x = function.InstantToChar, b.inZone(x, zonedType)
	default:
		f = function.LocalToChar
	}
	args[0] = x
	return b.applyFunc(f, e.Lo, args)
}

// dateFormat matches a format that, outside quotes, has a pattern which only dates have, or none
// for digits.
var dateFormat = match.Regexp(`(?i)^("[^"]*"|[^"])*(YY|DD|HH|MON|MM[^I])|^("[^"]*"|[^"09R])+$`)

// numberOrDateToChar is numberToChar, but an INT such as 20240115 is a date if the format asks for
// one. f is TO_CHAR of dates.
func (b *binder) numberOrDateToChar(f *function.Func, at int, x, format plan.Expr) (plan.Expr, error) {
	asNumber := numberToChar(x, format)
	known, isKnown := format.(*plan.Const)
	b.dependOnArgs(format, x)
	if plan.AsDate(x) == x || isKnown && !dateFormat().MatchString(known.Value.Str) {
		return asNumber, nil
	}
	asDate, err := b.applyFunc(f, at, []plan.Expr{x, format})
	if isKnown || err != nil {
		return asDate, err
	}
	isDate, err := plan.NewCall("REGEXP", format, stringConst(dateFormat().String()))
	return either(isDate, asDate, asNumber), err
}

// numberToChar returns the number x in a format. Only doubles and reals are rounded in binary.
func numberToChar(x, format plan.Expr) plan.Expr {
	f := function.OfPostgres("TO_CHAR")
	if plan.KindOf(x).Of == column.Amount {
		x = plan.AsNumber(x)
	}
	switch t := plan.TypeOf(x); {
	case t.Sub == sqltype.Float32, t.Definition().Postgres == "float4":
		return plan.TypedCall(f, stringType, toFloat32(x, false), format, plan.IntConst(6))
	case isDouble(x):
		return plan.TypedCall(f, stringType, x, format, plan.IntConst(15))
	case t.Storage == column.Int && !t.IsHuge():
		return plan.TypedCall(f, stringType, plan.Convert(x, column.String), format)
	}
	return plan.TypedCall(f, stringType, plan.DigitsOf(asNumeric(x)), format)
}

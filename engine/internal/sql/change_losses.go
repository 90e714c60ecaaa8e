package sql

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/times"
)

// This file warns where a column changes a value: a number that a BOOL or INT column cannot hold,
// and the time of day of a literal for a DATE. A column that a file or a query has made has its
// type only because of its first values, so there the advice is the ALTER that widens it.

// convertFor is convert for a column of the table. It warns of what the conversion loses.
func (b *binder) convertFor(x plan.Expr, col int) (plan.Expr, error) {
	y, err := b.convertToColumn(x, col)
	switch t := b.Target.Type(col); {
	case err != nil:
	case t.Of == column.LongDigits && isRoundingOf(y, x): // else the writer rounds, and warns
		y = b.withNumberCheck(x, y, col)
	case y.Type() != t.Storage: // the column refuses x
	case t.Of == column.Date:
		b.warnOfDroppedTime(x, y, col)
	case b.mayChangeNumber(x, col):
		y = b.withNumberCheck(x, y, col)
	case t.IsOnly(column.Float) && isText(x):
		y = b.withFloatCheck(x, y, col)
	}
	return y, err
}

// isRoundingOf reports whether a conversion has made y by rounding the FLOAT x to a whole one.
func isRoundingOf(y, x plan.Expr) bool {
	return y != x && plan.CallOf(function.BuiltIn("ROUND").Strict, y) != nil
}

// mayChangeNumber reports whether a column of a stored table may hold another number than x.
func (b *binder) mayChangeNumber(x plan.Expr, col int) bool {
	to := b.Target.Type(col).Storage
	switch c, isConst := x.(*plan.Const); {
	case !b.isStoredBoolOrInt(col), plan.IsAlwaysNull(x):
		return false
	case to == column.Bool:
		return isWider(x, to)
	case isConst && isText(x):
		return strings.ContainsAny(c.Value.Str, ".eE") // a fraction needs a point or an exponent
	case isText(x), plan.KindOf(x).IsAnyJSON():
		return true
	}
	exact, isExact := plan.ExactType(x)
	isWhole := isExact && exact.Scale == 0 && !exact.AnyScale
	return isWider(x, to) && !isWhole
}

// isStoredBoolOrInt reports whether a column belongs to a stored table, and has one of these types.
func (b *binder) isStoredBoolOrInt(col int) bool {
	return b.Target.Declaration != nil && b.Target.Type(col).Storage <= column.Int
}

// numberTypeOf returns the storage type of x, or of its number if it is digits or an amount.
func numberTypeOf(x plan.Expr) column.Type {
	if t := plan.TypeOf(x); t.Of.IsNumber() {
		return t.NumberType()
	}
	return x.Type()
}

// isWider reports whether x is a number of a wider storage type than to, which is BOOL or INT.
func isWider(x plan.Expr, to column.Type) bool {
	number := numberTypeOf(x)
	return to < number && number <= column.Float
}

// castAdvice names the cast that converts a number as a BOOL or integer column does.
func (b *binder) castAdvice(col int) string {
	name := "BIGINT"
	switch t := b.Target.Type(col); {
	case t.Storage == column.Bool:
		name = "BOOLEAN"
	case t.Storage == column.String && b.Target.Declaration != nil:
		name = t.AsDeclared(b.Target.Declaration(col).Name).NameIn(b.Dialect.Vocabulary())
	}
	return "CAST(… AS " + name + ") does so without a warning"
}

// withNumberCheck returns y, the value of x for a column, with a warning for the rows in which it
// is another number.
func (b *binder) withNumberCheck(x, y plan.Expr, col int) plan.Expr {
	field, value := b.Target.Columns[col], x
	if plan.Volatile(x) { // the check must see the value that is stored
		value = plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x))
		shared := plan.Rewrite(y, func(e plan.Expr) plan.Expr {
			if e == x {
				return value
			}
			return e
		})
		if plan.Volatile(shared) { // y has only a part of x, such as the INT of a DECIMAL
			return y
		}
		y = shared
	}
	number := plan.Try(plan.Convert(value, column.Float), value)
	if x.Type() == column.String { // a cast to an integer reads more texts, such as 1_000
		number = plan.MustCall(function.Coalesce, number, &plan.Const{Value: column.FloatValue(0)})
	}
	advice := cmp.Or(b.wideningFor(x, col), b.castAdvice(col))
	y = plan.TypedCall(function.SameNumber, plan.TypeOf(y), number, y, plan.TextConst(field.Name), plan.TextConst(advice))
	if value != x {
		return plan.NewLet([]plan.Expr{x}, y)
	}
	return y
}

// withFloatCheck returns y, the FLOAT of the text x for a column, with a warning where the number is
// too small, or is infinite.
func (b *binder) withFloatCheck(x, y plan.Expr, col int) plan.Expr {
	name := b.Target.Columns[col].Name
	c, isConst := x.(*plan.Const)
	if isConst && times.Infinity(c.Value.Str) != "" {
		b.losses.Sum(loss.Loss{
			Column: name, Effect: "the greatest or least FLOAT was taken for", Example: times.Quote(c.Value.Str),
			Advice: "numbers are never infinite", Rows: 1,
		})
	}
	if isConst && !function.Underflows(c.Value.Str) || plan.Volatile(x) {
		return y
	}
	return plan.TypedCall(function.SameFloat, plan.TypeOf(y), x, y, plan.TextConst(name),
		plan.TextConst("TEXT keeps such a number"))
}

// isNumberCheck reports whether x is a result of withNumberCheck or withFloatCheck.
func isNumberCheck(x plan.Expr) bool {
	return plan.CallOf(function.SameNumber, x) != nil || plan.CallOf(function.SameFloat, x) != nil
}

// wideningFor returns the ALTER that lets a column hold the values of x, or "" if it needs none or
// a user has chosen its type.
func (b *binder) wideningFor(x plan.Expr, col int) string {
	if !b.isStoredBoolOrInt(col) || !isWider(x, b.Target.Type(col).Storage) || plan.IsAlwaysNull(x) {
		return ""
	}
	isNew := b.Target.Name == "" // see BindDefault
	if isNew || !b.Target.Declaration(col).MayBeInferred(b.Target.Strict) {
		return ""
	}
	wider := "BIGINT"
	if numberTypeOf(x) == column.Float {
		wider = "DOUBLE"
	}
	return fmt.Sprintf("ALTER TABLE %s ALTER COLUMN %s TYPE %s widens the column for new values",
		names.Quote(b.Target.Name, b.Dialect.NameInAdvice), b.Dialect.NameInAdvice(b.Target.Columns[col].Name), wider)
}

// warnOfDroppedTime warns if y, the value of the literal x for a DATE column, lacks its time of
// day. The writer of the table does so for all other values.
func (b *binder) warnOfDroppedTime(x, y plan.Expr, col int) {
	written, isLiteral := b.quoted(x)
	if !isLiteral || x == y {
		return
	}
	t, _, ok := times.ParseLocal(written, 0)
	if _, isCut := y.(*plan.Const); ok && isCut && !t.IsMidnight() {
		b.losses.Sum(loss.OfTimeOfDay(b.Target.Columns[col].Name, times.Quote(written)))
	}
}

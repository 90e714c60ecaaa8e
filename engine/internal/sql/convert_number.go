package sql

import (
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// convertToNumber is convert for numbers, codes, amounts and BOOLs.
func (b *binder) convertToNumber(x plan.Expr, to sqltype.Type, how castContext) (y plan.Expr, err error) {
	if how == assignmentCast {
		return b.assignNumber(b.unquoted(x, how), to)
	}
	if to.Sub == sqltype.Float32 {
		if y, err = b.convertToNumber(x, floatType, how); err != nil {
			return nil, err
		}
		return toFloat32(y, how == tryCast), nil
	}
	rules, size := b.Dialect.Rules(), b.precisionOf(to)
	if to.AnyScale {
		to = floatType.In(sqltype.OtherNumeric)
	}
	to = b.declaredNumber(to)
	isNumeric := rules.DecimalLiterals && to.Domain == sqltype.OtherNumeric && to.IsOnly(column.Float)
	switch {
	case plan.IsAlwaysNull(x) && isNumeric:
		return &plan.Const{Value: column.Null(column.Float), Kind: sqltype.Numeric.Kind}, nil
	case plan.IsAlwaysNull(x), !b.checks(how):
		return how.silence(castNumber(x, to, size, how), x), nil
	}
	if y, err = b.numberOperand(x, to, how); err != nil {
		return nil, err
	}
	if isNumeric && (y.Type() != column.String || plan.KindOf(y).Of == column.LongDigits) {
		return how.silence(asNumeric(y), x), nil
	}
	y = how.silence(castNumber(y, to, size, how), x)
	switch isWide := isExact(to) && to.Of != column.Decimal; {
	case isWide && rules.SizedCasts && isText(x):
		y = b.orFailure(y, x, to, how)
	case to.Domain == sqltype.OtherNumeric && y.Type() == column.Int:
		y = plan.Numeric(y)
	case to.Definition().Postgres == "int8" && isSmall(y) && !b.isArg(x):
		y = &plan.Cast{X: y, To: column.Int}
	case to.Is(floatType) && !isDouble(y):
		y = asDouble(y)
	}
	if size == 0 && to.DeclaredPrecision() > 0 {
		return y, nil
	}
	return b.checkRange(y, x, to, how), nil
}

// precisionOf returns the most digits that a cast to t allows, or 0. That of wide whole DECIMALs
// needs a strict session under the rule DeclaredNumbers.
func (b *binder) precisionOf(t sqltype.Type) int {
	rules := b.Dialect.Rules()
	isOpen := t.Domain == sqltype.OtherNumeric && rules.DeclaredNumbers && !rules.SizedCasts
	if isOpen && !b.isStrict() {
		return 0
	}
	return t.DeclaredPrecision()
}

// isExact reports whether t is a DECIMAL with a scale, or an integer that may be beyond INT.
func isExact(t sqltype.Type) bool {
	isWhole := t.Domain == sqltype.OtherNumeric && t.Storage != column.Float
	return t.Of == column.Decimal || isWideInteger(t) || isWhole
}

// isWideInteger reports whether t is a type of integers that INT cannot hold.
func isWideInteger(t sqltype.Type) bool {
	return t.Domain == sqltype.UBigInt || t.Domain == sqltype.HugeInt || t.Domain == sqltype.UHugeInt
}

// numberOperand reads a text and rounds a FLOAT for the type to, where strict conversions differ
// from castNumber.
func (b *binder) numberOperand(x plan.Expr, to sqltype.Type, how castContext) (plan.Expr, error) {
	sized, isInt := b.Dialect.Rules().SizedCasts, to.Storage == column.Int && !isExact(to)
	switch {
	case x.Type() == column.Float && isInt:
		return b.roundedHalves(x), nil
	case isWideInteger(to) && sized && b.roundsToEven(x):
		return b.roundedHalves(x), nil
	case isWideInteger(to) && sized && isText(x):
		return withoutUnderscores(x), nil
	case !isText(x), to.Storage == column.String, to.Storage == column.Int && !isInt:
		return x, nil
	case b.isFormerTry(how) && !isInt:
		if b.isQuoted(x) {
			return withoutUnderscores(x), nil
		}
		return x, nil
	case to.Of == column.Decimal && sized && how != assignmentCast: // a FLOAT may not hold the digits
		return plan.TypedCall(how.choose(function.GroupedNumber, function.TryGroupedNumber), stringType, x), nil
	case isInt && sized && how != assignmentCast:
	case b.isQuoted(x):
		return b.literalAs(x, to.Storage)
	}
	return b.readText(x, to.Storage, how), nil
}

// withoutUnderscores returns the text x without the underscores between the digits of a number.
func withoutUnderscores(x plan.Expr) plan.Expr {
	c, constant := x.(*plan.Const)
	if !constant {
		return plan.MustCall(function.Coalesce, plan.Try(plan.TypedCall(function.TryGroupedNumber, stringType, x), x), x)
	}
	if s := function.WithoutUnderscores(c.Value.Str); s != c.Value.Str {
		return stringConst(s)
	}
	return x
}

// readText returns the strict cast of the text x to t, which is not STRING.
func (b *binder) readText(x plan.Expr, t column.Type, how castContext) plan.Expr {
	f := how.choose(function.FromText, function.TryFromText)
	switch sized := b.Dialect.Rules().SizedCasts; {
	case sized && t == column.Int:
		f = how.choose(function.RoundedInt, function.TryRoundedInt)
	case sized && t == column.Float:
		f = how.choose(function.GroupedNumber, function.TryGroupedNumber)
	}
	return plan.TypedCall(f, sqltype.Type{Storage: t}, x)
}

// castNumber returns the lenient cast of x, which checks no range. size is the precision, or 0.
func castNumber(x plan.Expr, to sqltype.Type, size int, how castContext) plan.Expr {
	x = plan.Unquoted(x)
	switch from := plan.TypeOf(x); {
	case isExact(to):
		return toDecimal(x, to.Base(), size)
	case how == tryCast && to.Storage == column.Int && from.IsWide():
		x = &plan.Cast{X: plan.OnlyWhere(plan.RoundsToInt(x), x), To: column.Int}
	case to.Storage == column.Int && from.IsHuge():
		x = &plan.Cast{X: x, To: column.Int}
	case plan.IsAlwaysNull(x):
		return inStorageOf(x, to)
	case how == tryCast && to.Storage == column.Int && from.Coarse().Is(floatType):
		x = within(x, column.FloatValue(-1<<63), column.FloatValue(math.Nextafter(1<<63, 0)), true)
	case to.Of == column.Amount && (x.Type() != column.String || from.Of.IsNumber()):
		to.Point = '.'
	case from.Of == column.Amount && to.Of.IsNumber():
		x = plan.AsNumber(x)
	}
	x = inStorageOf(x, to)
	if to.Is(floatType) {
		return plan.Inexact(x)
	}
	return x
}

// assignNumber is convertToNumber for a column.
func (b *binder) assignNumber(x plan.Expr, to sqltype.Type) (plan.Expr, error) {
	if b.Dialect.Rules().AssignsAsCasts {
		x = inStorageFor(x, to)
	}
	switch text := isText(x); {
	case text && to.Seen().IsWide():
		if s, ok := b.quoted(x); ok && b.Dialect.Rules().SizedCasts {
			x = stringConst(function.WithoutUnderscores(s))
		} else if b.Dialect.Rules().SizedCasts && to.StoresDigits() && !isConstant(x) {
			return plan.TypedCall(function.GroupedNumber, sqltype.WideNumbers(0, 0), x), nil
		}
		number, err := b.numberOperand(x, floatType, assignmentCast)
		return plan.AssignText(x, number, to), err
	case text && to.Storage == column.Int && isExact(to):
		return plan.TypedCall(function.RoundedInt, intType, x), nil
	case to.StoresDigits():
		return b.numberOperand(x, to.Seen(), assignmentCast)
	}
	x, err := b.numberOperand(x, to, assignmentCast)
	if err == nil && to.Storage == column.Int && x.Type() == column.Float {
		x = plan.Convert(x, column.Int)
	}
	return x, err
}

// inStorageFor casts the numbers and BOOLs that plan.Assign does not take for the type to.
func inStorageFor(x plan.Expr, to sqltype.Type) plan.Expr {
	switch from := plan.TypeOf(x); {
	case from.Storage == column.String && !from.Of.IsNumber():
	case to.Storage == column.Bool:
		return plan.Convert(x, column.Bool)
	case from.Storage == column.Bool, from.Of == column.Amount && to.Storage == column.Int:
		return plan.Convert(x, column.Int)
	}
	return x
}

// roundedHalves returns the FLOAT x so that a cast to an integer rounds it as the dialect does.
func (b *binder) roundedHalves(x plan.Expr) plan.Expr {
	if n := plan.WholeOf(x); n != nil {
		return n
	} else if b.roundsToEven(x) {
		return plan.TypedCall(function.BuiltIn("ROUND").Strict, floatType, x)
	}
	return x
}

// asInt returns the FLOAT x as an INT.
func (b *binder) asInt(x plan.Expr) plan.Expr { return plan.Convert(b.roundedHalves(x), column.Int) }

// roundsToEven reports whether the halves of x become even integers, as those of a floating-point
// number do. Those of a decimal are rounded away from zero.
func (b *binder) roundsToEven(x plan.Expr) bool {
	if b.Dialect.Rules().SizedCasts { // a / b and AVG(a) are floating-point numbers, too
		return x.Type() == column.Float && plan.TypeOf(x).Of != column.Decimal
	}
	return isDouble(x)
}

// toDecimal binds a CAST to DECIMAL(p, s), HUGEINT and the like. The type is that of such a column,
// unless a simpler one is known to hold x. size is its precision, or 0.
func toDecimal(x plan.Expr, to sqltype.Type, size int) plan.Expr {
	k, constant := x.(*plan.Const)
	short := x.Type() == column.Float || constant && len(k.Value.String()) <= 15
	switch long := plan.KindOf(x).Of == column.LongDigits; {
	case to.Of == column.Decimal:
		return plan.ToDecimal(x, to)
	case short && size > 0:
		return plan.ToDecimal(x, sqltype.Decimal(size, 0))
	case constant && x.Type() == column.String:
		if _, fits := function.ParseInt(strings.TrimSpace(k.Value.Str)); fits || short {
			return plan.Huge(plan.Convert(x, column.Int))
		}
	case x.Type() != column.String, to.Is(intType) && plan.TypeOf(x).Is(stringType):
		return plan.Huge(x)
	case to.Is(intType) && !long:
		return plan.Huge(plan.Convert(x, column.Int))
	}
	whole := wideType
	whole.Precision = uint8(max(size, decimal.MaxDigits))
	if constant && len(strings.TrimLeft(k.Value.Str, " +-0")) > decimal.MaxDigits {
		whole.Precision = max(whole.Precision, decimal.MaxDigits+1)
	}
	return plan.TypedCall(function.AsWhole, whole, plan.Convert(x, column.Float), x)
}

// hasRange reports whether a strict cast checks the range of t. Without the rule SizedCasts, it
// does so only for the types of PostgreSQL.
func (b *binder) hasRange(t sqltype.Type) bool {
	isOfPostgres := t.Of == column.Decimal || t.IsNarrow() && t.Definition().Postgres != ""
	return isOfPostgres || b.Dialect.Rules().SizedCasts && t.DeclaredPrecision() <= decimal.MaxDigits
}

// checkRange returns y, the cast of x to the type t. Outside the range of t it fails, or is NULL.
func (b *binder) checkRange(y, x plan.Expr, t sqltype.Type, how castContext) plan.Expr {
	from, try, sized := plan.TypeOf(x), how == tryCast, b.Dialect.Rules().SizedCasts
	limits, whole := t, int(t.Precision)-int(t.Scale)
	isDecimal := t.Of == column.Decimal && t.Precision > 0
	hasFewerDigits := from.Of == column.Decimal && !from.AnyScale && int(from.Precision)-int(from.Scale) < whole
	switch least, greatest, narrow := t.Definition().Range(); {
	case !b.hasRange(t), isDecimal && sized && t.Precision > decimal.MaxDigits:
		return y
	case narrow:
		return within(y, column.IntValue(least), column.IntValue(greatest), try)
	case isDecimal && !t.IsWide(), isDecimal && !sized && !try:
		limit := math.Nextafter(math.Pow10(whole), 0)
		return within(y, column.FloatValue(-limit), column.FloatValue(limit), try)
	case isDecimal && hasFewerDigits, t.Domain == sqltype.HugeInt && !isText(x) && !isDouble(x):
		return y
	case t.Domain == sqltype.HugeInt && isText(x) && !try: // calculations would round a 39th digit
		limits = sqltype.Decimal(decimal.MaxDigits, 0)
	}
	fits := plan.InRange(y, limits)
	if t.Definition().Bits == 128 && !isText(x) {
		fits = fits128Bits(y, t)
	}
	switch {
	case fits == nil:
		return y
	case try:
		return plan.OnlyWhere(fits, y)
	}
	return unless(&plan.Not{X: fits}, "a number is outside the range of "+t.NameIn(b.Dialect.Vocabulary()), y)
}

// fits128Bits is plan.InRange for a number that was no text, and so has no 39 digits to compare.
func fits128Bits(x plan.Expr, t sqltype.Type) plan.Expr {
	greatest := math.Nextafter(1<<127, 0)
	least := -greatest
	if t.Definition().Unsigned {
		least, greatest = 0, 2*greatest
	}
	above, _ := plan.ApplyNamed(">=", x, &plan.Const{Value: column.FloatValue(least)})
	below, _ := plan.ApplyNamed("<=", x, &plan.Const{Value: column.FloatValue(greatest)})
	return plan.And(above, below)
}

// within returns x, which fails outside the limits, or with try is NULL there.
func within(x plan.Expr, lo, hi column.Value, try bool) plan.Expr {
	if k, ok := x.(*plan.Const); ok && k.Value.Type == lo.Type && k.Value.Compare(lo) >= 0 && k.Value.Compare(hi) <= 0 {
		return x
	}
	least, greatest := &plan.Const{Value: lo}, &plan.Const{Value: hi}
	if !try {
		return plan.TypedCall(function.InRange, plan.TypeOf(x), x, least, greatest)
	}
	if plan.VariesPerRow(x) { // the tests must see the value that they let pass
		value := plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x))
		return plan.NewLet([]plan.Expr{x}, within(value, lo, hi, try))
	}
	above, _ := plan.NewCall(">=", plan.Inexact(x), least)
	below, _ := plan.NewCall("<=", plan.Inexact(x), greatest)
	return plan.OnlyWhere(plan.And(above, below), x)
}

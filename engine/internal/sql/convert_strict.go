package sql

import (
	"math"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/times"
)

// This file has the conversions of the dialects Postgres and DuckDB: a literal in quotes takes the
// type of its place, and a value that does not fit a type is an error.

// numberConst returns the constant of a number that is written as digits. In the dialect Postgres,
// one with a point is a DECIMAL. So is a whole number beyond INT, in all dialects.
func (b *binder) numberConst(v column.Value, digits string) *plan.Const {
	if v.Type == column.Int {
		return b.integerLiteral(v)
	}
	whole, fraction, _ := strings.Cut(strings.TrimLeft(digits, "+-0"), ".")
	n := len(whole) + len(fraction)
	isDecimal := b.Dialect.Rules().DecimalLiterals || v.Str != "" && !strings.Contains(digits, ".")
	if !isDecimal || v.Type != column.Float || n > decimal.MaxDigits || strings.ContainsAny(digits, "eE") {
		return &plan.Const{Value: v}
	}
	if exact, _, ok := decimal.Parse(digits); ok && n > 15 {
		if v.Float < 0 {
			exact = exact.Abs().Neg() // the sign may be a token of its own
		}
		v = plan.LiteralValue(exact)
	}
	sized := b.Dialect.Rules().SizedDecimals
	if sized && whole == "" && strings.Contains(digits, "0.") {
		n = min(n+1, decimal.MaxDigits)
	}
	adapts := sized && !strings.Contains(digits, ".") && math.Abs(v.Float) >= 1<<63
	return &plan.Const{Value: v, Kind: sqltype.Decimal(max(n, 1), len(fraction)).Kind, Adapts: adapts}
}

func isText(x plan.Expr) bool { return plan.TypeOf(x).Coarse().Is(stringType) && !plan.IsAlwaysNull(x) }

// quoted returns the text of x if it is a literal in quotes whose type is open.
func (b *binder) quoted(x plan.Expr) (string, bool) {
	c, ok := x.(*plan.Const)
	if !ok || !b.Dialect.Rules().UntypedLiterals || !isText(c) || c.Kind.Sub != sqltype.NoSubtype || c.Kind.IsEnum() {
		return "", false
	}
	_, parameter := b.fromArgs[c]
	return c.Value.Str, !parameter
}

func (b *binder) isQuoted(x plan.Expr) bool {
	_, ok := b.quoted(x)
	return ok
}

// literalAs returns x in the type t if it is a literal in quotes, and else as it is.
func (b *binder) literalAs(x plan.Expr, t column.Type) (plan.Expr, error) {
	s, ok := b.quoted(x)
	if !ok || t == column.String {
		return x, nil
	} else if t == column.Float && times.Infinity(s) != "" {
		b.infinite = true
		return plan.Convert(x, t), nil
	}
	v, err := eval.Constant(b.readText(x, t))
	return b.numberConst(v, strings.TrimSpace(s)), err
}

// typeLiterals gives the literals in quotes among xs the type of the others. Errors refer to token
// at.
func (b *binder) typeLiterals(at int, xs []plan.Expr) error {
	b.argsAlike(xs)
	b.sizeDecimals(xs)
	return b.typeQuoted(at, xs)
}

// typeQuoted is typeLiterals for values that need no common precision.
func (b *binder) typeQuoted(at int, xs []plan.Expr) (err error) {
	t := column.String
	if !b.Dialect.Rules().UntypedLiterals {
		return nil
	} else if err := b.arrayLiterals(at, xs); err != nil {
		return err
	} else if err := b.nestedLiterals(at, xs); err != nil {
		return err
	} else if err := b.byteaLiterals(at, xs); err != nil {
		return err
	}
	b.uuidLiterals(xs)
	b.textBesideEnums(xs)
	b.asFloat32s(xs)
	b.inCommonParts(xs)
	b.inOneZone(xs)
	for i := range xs {
		if own := xs[i].Type(); own != column.String && !plan.FitsAnyType(xs[i]) && (t == column.String || own > t) {
			t = own
		}
	}
	for i := 0; i < len(xs) && t != column.String; i++ {
		xs[i] = b.hugeLiteral(xs[i], xs)
		if xs[i], err = b.literalAs(xs[i], t); err != nil {
			return b.Wrap(at, "", err)
		}
	}
	return nil
}

// comparable is typeLiterals for the operands of a comparison. With readsTimes, also for times.
func (b *binder) comparable(at int, xs []plan.Expr, readsTimes bool) (err error) {
	b.argsCompared(xs)
	comparedAsInts(xs)
	b.decimalParams(xs)
	b.stringsAsNumbers(xs)
	b.partitionTimesAsTexts(xs)
	if !b.Dialect.Rules().UntypedLiterals {
		return nil
	}
	k := plan.CommonKind(xs...)
	for i := 0; i < len(xs) && readsTimes; i++ {
		if xs[i], err = b.timeLiteral(xs[i], k); err != nil {
			return b.Wrap(at, "", err)
		}
	}
	if b.Dialect.Rules().ShortFloats && comparesFloat32WithNumbers(xs) {
		return nil
	}
	b.besideTextParts(xs)
	return b.typeQuoted(at, xs)
}

// timeLiteral returns x as a value of the kind k if that is one of times and x a literal in quotes.
func (b *binder) timeLiteral(x plan.Expr, k sqltype.Kind) (plan.Expr, error) {
	s, ok := b.quoted(x)
	if !ok || !k.Of.IsTime() || times.OrdersOf(s) != 0 || times.Infinity(s) != "" {
		return x, nil
	}
	x = b.now(x)
	if plan.IsInstant(x) && k.Of == column.Date {
		x = b.inZone(x, k.Type())
	}
	switch t, _, ok := times.ParseLocal(textOfConst(x), 0); {
	case !ok:
		return nil, sqlstate.New(sqlstate.InvalidDatetimeFormat, times.Quote(s)+" is not a "+k.Of.String())
	case t.Clock && k.Of == column.Date:
		return &plan.Const{Value: column.StringValue(string(times.Date.Append(nil, t)))}, nil
	}
	return x, nil
}

// fromText returns the text x in the type t, which is not STRING.
func (b *binder) fromText(x plan.Expr, t column.Type) (plan.Expr, error) {
	if _, ok := b.quoted(x); ok {
		return b.literalAs(x, t)
	}
	return b.readText(x, t), nil
}

// asText returns x as the text that PostgreSQL makes of it.
func (b *binder) asText(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case b.hasHexText(x):
		return plan.TypedCall(function.ByteaText, stringType, x)
	case t.Of == column.Decimal && t.AnyScale:
		return plan.Spelled(x)
	case t.Of == column.Decimal:
		return plan.TypedCall(function.ToText, stringType, x, plan.IntConst(int64(t.Scale)))
	case t.Storage == column.Float:
		return plan.TypedCall(function.ToText, stringType, x, plan.IntConst(-1))
	case b.zone.exists() && (t.Shown() == column.Timestamp || t.HasInstants()):
		return plan.WithKind(b.zone.written(x), sqltype.Kind{})
	case t.Of == column.Timestamp && !t.Unclear():
		if y, err := plan.ApplyNamed("TIMESTAMP", x); err == nil {
			return plan.TypedCall(function.ToText, stringType, y)
		}
	}
	return plan.Convert(x, column.String)
}

// asInt returns the FLOAT x as an INT.
func (b *binder) asInt(x plan.Expr) plan.Expr {
	if n := plan.WholeOf(x); n != nil {
		return n
	} else if b.roundsToEven(x) {
		x = plan.TypedCall(function.BuiltIn("ROUND").Strict, floatType, x)
	}
	return plan.Convert(x, column.Int)
}

// roundsToEven reports whether the halves of x become even integers, as those of a floating-point
// number do. Those of a decimal are rounded away from zero.
func (b *binder) roundsToEven(x plan.Expr) bool {
	if b.Dialect.Rules().SizedCasts { // a / b and AVG(a) are floating-point numbers, too
		return x.Type() == column.Float && plan.TypeOf(x).Of != column.Decimal
	}
	return isDouble(x)
}

// strictCast is converted in the dialect Postgres.
func (b *binder) strictCast(x plan.Expr, e *ast.Cast) (_ plan.Expr, err error) {
	c, name, text := e.Type, e.Type.Named.Postgres, isText(x)
	number := strings.HasPrefix(name, "int") || strings.HasPrefix(name, "float") || name == "numeric" || name == "bool"
	switch {
	case plan.IsAlwaysNull(x) && b.IsBareNumeric(c):
		return &plan.Const{Value: column.Null(column.Float), Kind: sqltype.Numeric.Kind}, nil
	case plan.IsAlwaysNull(x):
		return b.converted(x, e)
	case c.Is(uuidType):
		return plan.ToUUID(plan.Unquoted(x), true), nil
	case c.Is(blobType):
		x, err = b.toBytea(plan.Unquoted(x))
		return x, b.at(start(e.X), err)
	case c.IsList():
		if x, err = b.arrayLiteral(x, c.Type); err != nil {
			return nil, b.Wrap(start(e.X), "", err)
		}
	case text && c.IsAnyJSON() && b.isStrict() && !b.isArg(x):
		x = checkedJSON(x)
	case text && number && c.Storage != column.String && (!c.IsExact() || c.Storage == column.Float):
		if x, err = b.fromText(x, c.Storage); err != nil {
			return nil, b.Wrap(start(e.X), "", err)
		}
	case c.Is(intType) && x.Type() == column.Float && !c.IsExact():
		x = b.asInt(x)
	case c.Is(stringType) && (x.Type() == column.Float || plan.KindOf(x).Of == column.Timestamp),
		c.Is(stringType) && b.hasHexText(x) && !b.isParam(start(e.X)): // programs pass texts as bytes
		x = b.asText(x)
	case c.Is(stringType) && b.isServerJSONB(x):
		x = normalJSONB(x)
	case c.Is(stringType):
		x = b.zone.withOffsets(x)
	}
	if b.IsBareNumeric(c) && (x.Type() != column.String || plan.KindOf(x).Of == column.LongDigits) {
		return asNumeric(x), nil
	}
	y, err := b.converted(b.serverParts(x, c.Type), e)
	switch least, most, narrow := c.Named.Range(); {
	case err != nil:
	case timeCasts[c.Of] != "" && text:
		y = strictly(function.BuiltIn(timeCasts[c.Of]), y)
	case name == "numeric" && c.IsExact() && y.Type() == column.Int:
		y = plan.Numeric(y)
	case c.Of == column.Decimal && c.Size > 0:
		limit := math.Nextafter(math.Pow10(c.Size-int(c.Scale)), 0)
		y = plan.TypedCall(function.InRange, c.Type, y, &plan.Const{Value: column.FloatValue(-limit)}, &plan.Const{Value: column.FloatValue(limit)})
	case narrow && name != "" && y.Type() == column.Int:
		y = within(y, column.IntValue(least), column.IntValue(most), false)
	case name == "int8" && isSmall(y) && !b.isParam(start(e.X)):
		y = &plan.Cast{X: y, To: column.Int}
	case c.Is(floatType) && !isDouble(y):
		y = asDouble(y)
	}
	return y, err
}

// stored returns x as the dialect converts it for a column of the type t.
func (b *binder) stored(x plan.Expr, t sqltype.Type) (plan.Expr, error) {
	x, err := b.storedInUTC(x, t)
	if err != nil {
		return nil, err
	}
	return b.inZone(x, t), nil
}

// storedInUTC is stored without regard to zones.
func (b *binder) storedInUTC(x plan.Expr, t sqltype.Type) (plan.Expr, error) {
	switch {
	case !b.strictCasts() || plan.IsAlwaysNull(x):
	case isText(x) && t.Seen().IsWide():
		number, err := b.fromText(x, column.Float)
		if err != nil {
			return nil, err
		}
		return plan.AssignText(x, number, t), nil
	case isText(x) && t.Storage != column.String:
		return b.fromText(x, t.Storage)
	case t.Is(intType) && x.Type() == column.Float:
		return b.asInt(x), nil
	case t.Is(blobType) && b.isQuoted(x):
		return b.toBytea(x)
	case t.Is(stringType) && b.Dialect.Rules().CanonicalText:
		return b.canonicalText(x), nil
	case t.Is(stringType) && b.zone.exists() && plan.IsInstant(x),
		t.Coarse().Is(stringType) && x.Type() != column.String:
		return b.asText(x), nil
	case t.IsList() && b.Dialect.Rules().NestedLiterals && hasRows(x):
		return plan.ConvertNested(x, t)
	case t.IsStruct() && plan.KindOf(x).IsStruct() && b.Dialect.Rules().NestedLiterals:
		_, err := plan.ConvertNested(x, t) // structs without a common member do not fit
		return x, err
	case t.IsList():
		return b.arrayLiteral(x, t)
	}
	return b.timeLiteral(x, t.Kind)
}

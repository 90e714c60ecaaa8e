package plan

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// InRange returns the condition that the number x is within the Range of t, or nil if t has
// none. x must have the scale of t.
func InRange(x Expr, t sqltype.Type) Expr {
	least, greatest := t.Range()
	if least == "" {
		return nil
	}
	limit := numberConst
	if len(strings.Replace(greatest, ".", "", 1)) > decimal.MaxDigits { // only a text can hold the limits
		digits := sqltype.WideNumbers(0, 0).Kind
		limit = func(s string) Expr { return WithKind(TextConst(s), digits) }
		if x.Type() != column.String {
			x = WithKind(DigitsOf(x), digits)
		}
	}
	return And(applied(">=", x, limit(least)), applied("<=", x, limit(greatest)))
}

// RoundsToInt returns the condition that a cast of the wide number x to an INT does not overflow.
func RoundsToInt(x Expr) Expr {
	return And(applied(">", x, numberConst("-9223372036854775808.5")),
		applied("<", x, numberConst("9223372036854775807.5")))
}

// numberConst returns the INT or DECIMAL with some digits.
func numberConst(digits string) Expr {
	if n, err := strconv.ParseInt(digits, 10, 64); err == nil {
		return IntConst(n)
	}
	n, _, _ := decimal.Parse(digits)
	return &Const{Value: LiteralValue(n), Kind: sqltype.Decimal(max(n.Magnitude(), 0)+n.Scale(), n.Scale()).Kind}
}

// applied is Apply for a built-in function that takes these arguments.
func applied(name string, args ...Expr) Expr {
	x, err := Apply(function.BuiltIn(name), args...)
	if err != nil {
		panic(err)
	}
	return x
}

// Misfit returns the condition that a strict table refuses x in a column of the type t, and the
// SQLSTATE for that. The condition is nil if the table takes all values.
func Misfit(x Expr, t sqltype.Type) (_ Expr, code string) {
	text := WithKind(x, sqltype.Kind{})
	isLost := func(cast Expr) Expr { return And(&IsNull{X: x, Negate: true}, &IsNull{X: Try(cast, x)}) }
	switch {
	case t.IsEnum(), t.HasDomains() && t.Domain == sqltype.NoDomain:
		checked := WithKind(CheckDomains(text, t, true), sqltype.Kind{})
		return &Not{X: applied("<=>", checked, text)}, sqlstate.InvalidTextRepresentation
	case t.IsNarrow(), t.DeclaredPrecision() > 0:
		if t.Definition().Bits >= 64 { // tables have such integers up to the digits of their column
			t = t.Base()
		}
		var beyond Expr = &Not{X: InRange(x, t)}
		if x.Type() == column.Float && t.WholeDigits() >= decimal.MaxDigits {
			// Older releases count the digits of the text, and so take any number with an exponent.
			beyond = And(beyond, applied("=", applied("INSTR", Convert(x, column.String), TextConst("e")), IntConst(0)))
		}
		return beyond, sqlstate.NumericValueOutOfRange
	case t.Length > 0 && x.Type() == column.String:
		return applied(">", applied("LENGTH", x), IntConst(int64(t.Length))), sqlstate.StringDataRightTruncation
	case t.Of == column.Interval:
		return isLost(TypedCall(function.ToInterval, t, text)), sqlstate.InvalidDatetimeFormat
	case t.Of.IsTime() || t.Of == column.Time:
		return isLost(applied(t.Of.String(), x)), sqlstate.InvalidDatetimeFormat
	case t.Sub == sqltype.UUID:
		return isLost(ToUUID(text, false)), sqlstate.InvalidTextRepresentation
	case t.IsAnyJSON():
		return &Not{X: applied("JSON_VALID", text)}, sqlstate.InvalidTextRepresentation
	}
	return nil, ""
}

package plan

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// ToDecimal returns x, a number or a string, as a value of the DECIMAL type t. It rounds half away
// from zero, as the digits are written.
func ToDecimal(x Expr, t collate.Type) Expr {
	if from := TypeOf(x); from.Of == column.Decimal && from.Scale <= t.Scale {
		return WithKind(x, t.Kind)
	}
	args := []Expr{Convert(x, column.Float), integer(int64(t.Scale))}
	if x.Type() == column.String {
		args = append(args, x)
	}
	return TypedCall(function.AsDecimal, t, args...)
}

// Inexact returns x as a plain FLOAT, which is neither a DECIMAL nor a literal.
func Inexact(x Expr) Expr {
	if _, ok := decimalOf(x); ok {
		return &Cast{X: x, To: column.Float}
	}
	return x
}

// decimalOf returns the type that e has next to a DECIMAL, if its values are exact: those of a
// DECIMAL, whole numbers, and literals of up to 15 digits.
func decimalOf(e Expr) (t collate.Type, ok bool) {
	switch t := TypeOf(e); {
	case t.Of == column.Decimal:
		return t, true
	case IsAlwaysNull(e):
		return collate.Decimal(1, 0), true
	case t.Storage == column.String:
		return t, false
	}
	if c, ok := e.(*Const); ok {
		whole, fraction, _ := strings.Cut(strings.TrimLeft(strconv.FormatFloat(c.Value.Float+float64(c.Value.Int), 'f', -1, 64), "-0"), ".")
		digits := len(whole) + len(fraction)
		return collate.Decimal(max(1, digits), len(fraction)), digits <= 15 || e.Type() != column.Float
	}
	return collate.Decimal(19, 0), e.Type() != column.Float
}

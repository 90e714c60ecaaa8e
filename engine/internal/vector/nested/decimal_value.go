package nested

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// DecimalValue returns n as a FLOAT, which has all digits in Str if it does not hold them.
func DecimalValue(n decimal.Number) column.Value {
	x, exact := n.Float64()
	v := column.FloatValue(x)
	if !exact {
		v.Str = n.String()
	}
	return v
}

// NumberValue returns n as a value of t, INT or FLOAT. An INT beyond 64 bits is a DecimalValue, so
// that nothing takes it for another one.
func NumberValue(n decimal.Number, t column.Type) column.Value {
	if small, ok := n.Int64(); ok && t == column.Int {
		return column.IntValue(small)
	}
	v := DecimalValue(n)
	if t == column.Int {
		v.Str = n.String()
	}
	return v
}

// ParseDecimal returns the DecimalValue of a text. ok is false unless the text is a number of up to
// 38 digits within the range of FLOAT.
func ParseDecimal(s string) (_ column.Value, ok bool) {
	n, exact, ok := decimal.Parse(s)
	if !ok || !exact {
		return column.Value{}, false
	}
	v := DecimalValue(n)
	return v, !math.IsInf(v.Float, 0)
}

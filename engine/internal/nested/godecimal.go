package nested

import (
	"fmt"
	"math"
	"math/big"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/decimal"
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

// exactNumber returns a Go number that column.ValueOf would refuse or round: as an INT if it is a
// big.Int that fits, and else as a DecimalValue. It returns NULL for all other values.
func exactNumber(v any) (column.Value, error) {
	var digits string
	switch v := v.(type) {
	case big.Int:
		return exactNumber(&v)
	case big.Rat:
		return exactNumber(&v)
	case *big.Int:
		if v != nil && v.IsInt64() {
			return column.IntValue(v.Int64()), nil
		} else if v != nil {
			digits = v.String()
		}
	case *big.Rat:
		if v == nil {
			break
		}
		scale, finite := v.FloatPrec()
		if !finite {
			return column.Value{}, fmt.Errorf("%.100s has no end as a decimal: round it, as FloatString does", v)
		}
		digits = v.FloatString(scale)
	case uint:
		return exactNumber(uint64(v))
	case uint64:
		if v > math.MaxInt64 {
			digits = strconv.FormatUint(v, 10)
		}
	case column.Value:
		if v.Valid && (v.Type == column.Int || v.Type == column.Float) {
			digits = v.Str
		}
	}
	if digits == "" {
		return column.Value{}, nil
	}
	if x, ok := ParseDecimal(digits); ok {
		return x, nil
	}
	return column.Value{}, fmt.Errorf("%.100s is no DECIMAL of up to %d digits: pass it as a string for LONG_DIGITS", digits, decimal.MaxDigits)
}

package sqltype

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
)

// Range returns the digits of the least and the greatest number of a type. They are "" if only
// its storage type limits it.
func (t Type) Range() (least, greatest string) {
	if lo, hi, narrow := t.Definition().Range(); narrow {
		return strconv.FormatInt(lo, 10), strconv.FormatInt(hi, 10)
	}
	switch size, scale := t.DeclaredPrecision(), int(t.Scale); {
	case t.Domain == UBigInt:
		return "0", "18446744073709551615"
	case t.Domain == UHugeInt:
		return "0", "340282366920938463463374607431768211455"
	case t.Domain == HugeInt:
		return "-170141183460469231731687303715884105728", "170141183460469231731687303715884105727"
	case size > 0:
		greatest = cmp.Or(strings.Repeat("9", max(size-scale, 0)), "0") + "." + strings.Repeat("9", scale)
		greatest = strings.TrimSuffix(greatest, ".")
		return "-" + greatest, greatest
	}
	return "", ""
}

// DeclaredPrecision returns the p of a DECIMAL(p, s) in any of its forms, or 0.
func (t Type) DeclaredPrecision() int {
	switch {
	case t.AnyScale:
		return 0
	case t.Domain == OtherNumeric:
		return int(t.Length)
	}
	return int(t.Precision)
}

// WholeDigits returns the digits that t allows before the point, or -1 if it has no precision.
func (t Type) WholeDigits() int {
	if size := t.DeclaredPrecision(); size > 0 {
		return size - int(t.Scale)
	}
	return -1
}

// IntRange is Range for the values that an INT can store.
func (t Type) IntRange() (least, greatest int64) {
	const intDigits = 18
	if n := t.WholeDigits(); n >= 0 && n <= intDigits {
		limit := int64(math.Pow10(n))
		return 1 - limit, limit - 1
	}
	least, greatest, _ = t.Definition().Range()
	return least, greatest
}

// Overflows reports whether a number, as a column stores it, is beyond the IntRange or the
// WholeDigits of t.
func (t Type) Overflows(v column.Value) bool {
	switch digits := t.WholeDigits(); {
	case v.Type == column.Int:
		least, greatest := t.IntRange()
		return v.Int < least || v.Int > greatest
	case digits < 0:
		return false
	case v.Type == column.Float:
		return math.Abs(v.Float) >= math.Pow10(digits)
	default:
		return len(WholePart(v.Str)) > digits
	}
}

// WholePart returns the significant digits before the point of a number.
func WholePart(number string) string {
	whole, _, _ := strings.Cut(number, ".")
	return strings.TrimLeft(whole, "+-0")
}

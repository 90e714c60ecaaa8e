package conform

import (
	"bytes"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// floatDigits is the number of digits that every FLOAT holds.
const floatDigits = 15

// noteDecimals notes the values that assign has rounded for a DECIMAL that stores FLOATs.
func (r *Rule) noteDecimals(stored *vector.Vec) {
	isWide := r.base.Stored().StoresDigits() // as older releases made them
	for row, x := range stored.Float {
		switch {
		case stored.IsNull(row):
		case r.given.Type == column.Float && x != r.given.Float[row]:
			r.note(row, Rounded)
		case isWide && hasManyDigits(x):
			r.note(row, MayBeRounded).Value = column.FloatValue(x)
		case r.isForFile && hasManyDigits(x): // for other rows, assign counts the loss
			r.note(row, BeyondType)
		}
	}
}

// hasManyDigits reports whether x has more digits than every FLOAT holds.
func hasManyDigits(x float64) bool {
	n := decimal.OfFloat(x)
	return n.Magnitude()+n.Scale() > floatDigits
}

// isFloat32 reports whether the column was declared with 32 bits. One that has them only from a file
// takes any FLOAT.
func (r *Rule) isFloat32() bool {
	return r.Type.Sub == sqltype.Float32 && r.Type.Domain == sqltype.Real
}

func (r *Rule) float32s(v *vector.Vec) *vector.Vec {
	r.beginOut(v, column.Float)
	for row, x := range v.Float {
		short, why := roundTo32Bits(x)
		r.out.Float[row] = short
		if why != Kept && !v.IsNull(row) {
			r.note(row, why).Value = column.FloatValue(x)
		}
	}
	return &r.out
}

// roundTo32Bits returns x as a FLOAT of 32 bits, unless it is beyond their range.
func roundTo32Bits(x float64) (float64, Reason) {
	short, ok := function.RoundFloat32(x)
	if !ok {
		return x, BeyondType
	}
	if _, fits := sqltype.ToFloat32(x); !fits && short != x {
		return short, Rounded
	}
	return short, Kept
}

// digits is admit for a column whose kind RoundsDigits. v has digits or numbers.
func (r *Rule) digits(v *vector.Vec) *vector.Vec {
	r.beginOut(v, column.String)
	for row := range v.Len() {
		if v.IsNull(row) {
			continue
		}
		start, why := len(r.text), Kept
		r.text, why = r.appendDigits(r.text, v, row)
		r.out.Str[row] = view(r.text[start:])
		if why == NoNumber {
			r.out.SetNull(row)
		}
		if why != Kept {
			r.note(row, why)
		}
	}
	return &r.out
}

// appendDigits appends what such a column stores for a row of v.
func (r *Rule) appendDigits(dst []byte, v *vector.Vec, row int) ([]byte, Reason) {
	k := &r.base.Kind
	if v.Type == column.Float {
		if digits, ok := appendShort(dst, v.Float[row], int(k.Scale)); ok {
			return digits, Kept
		}
	}
	if v.Type != column.String {
		n, exact := k.Rounded(numberAt(v, row))
		return n.Append(dst), roundedUnless(exact)
	}
	digits, exact, isNumber := k.Fit(v.Text(row))
	if !isNumber && k.StoresDigits() {
		return dst, NoNumber
	}
	isBeyond := false
	if r.greatest != "" {
		digits = unsignedDigits(digits, r.greatest)
		isBeyond = !isDigitsUpTo(digits, r.greatest)
	} else {
		isBeyond = isOtherText(k, digits)
	}
	if isBeyond {
		return append(dst, digits...), BeyondType
	}
	return append(dst, digits...), roundedUnless(exact)
}

func roundedUnless(exact bool) Reason {
	if exact {
		return Kept
	}
	return Rounded
}

// keepsDigits reports whether such a column stores a text as it is.
func (r *Rule) keepsDigits(s string) bool {
	if r.greatest != "" {
		return isDigitsUpTo(s, r.greatest)
	}
	k := &r.base.Kind
	if digits, ok := k.TrimDigits(s); ok && len(digits) == len(s) {
		return true
	}
	digits, _, ok := k.Fit(s)
	return ok && digits == s && !isOtherText(k, s)
}

// unsignedLimit returns the greatest value of a UBIGINT or UHUGEINT, and "" for other types.
func unsignedLimit(t sqltype.Type) (greatest string) {
	if t.RoundsDigits() && t.Definition().Unsigned {
		_, greatest = t.Range()
	}
	return greatest
}

// unsignedDigits returns the digits that a cast of s gives for such a type. Other columns of
// LONG_DIGITS keep their spellings.
func unsignedDigits(s, greatest string) string {
	if isDigitsUpTo(s, greatest) {
		return s
	}
	if n, exact, ok := decimal.Parse(function.WithoutUnderscores(strings.TrimSpace(s))); ok && exact {
		return n.String()
	}
	return s
}

// isDigitsUpTo reports whether s is a number up to greatest, without a sign and leading zeros.
func isDigitsUpTo(s, greatest string) bool {
	for i := range len(s) {
		if s[i]-'0' > 9 {
			return false
		}
	}
	if s == "" || s[0] == '0' {
		return s == "0"
	}
	return len(s) < len(greatest) || len(s) == len(greatest) && s <= greatest
}

// isOtherText reports whether s is no number, in a column of the kind k that keeps spellings.
func isOtherText(k *sqltype.Kind, s string) bool {
	if k.StoresDigits() {
		return false
	}
	_, _, isNumber := decimal.Parse(strings.TrimSpace(s))
	return !isNumber
}

// appendShort appends the digits of x if they are few, and at most scale of them follow the point.
// It is much faster than decimal.OfFloat.
func appendShort(dst []byte, x float64, scale int) (_ []byte, ok bool) {
	const usualScale = 6 // a larger one leaves few digits before the point
	scale = min(scale, usualScale)
	size, power := math.Abs(x), math.Pow10(scale)
	units := math.RoundToEven(size * power)
	if units >= 1e15 || units/power != size {
		return dst, false
	}
	if x < 0 {
		dst = append(dst, '-')
	}
	whole, one := int64(size), int64(power)
	dst = strconv.AppendInt(dst, whole, 10)
	if fraction := int64(units) - whole*one; fraction > 0 {
		point := len(dst)
		dst = bytes.TrimRight(strconv.AppendInt(dst, one+fraction, 10), "0")
		dst[point] = '.' // replaces the 1 that has kept the leading zeros
	}
	return dst, true
}

// AppendDigits appends the rows lo to hi of v, which has numbers, to a builder of strings.
func AppendDigits(to *column.Builder, v *vector.Vec, lo, hi int) {
	for row := lo; row < hi; row++ {
		if v.IsNull(row) {
			to.AppendNull()
		} else {
			to.AppendString(numberAt(v, row).String())
		}
	}
}

// numberAt returns a row of a vector of FLOATs or INTs.
func numberAt(v *vector.Vec, row int) decimal.Number {
	if v.Type == column.Int {
		return decimal.OfInt(v.Int[row])
	}
	return decimal.OfFloat(v.Float[row])
}

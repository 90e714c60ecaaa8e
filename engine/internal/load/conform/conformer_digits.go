package conform

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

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

// digitColumn returns a column whose kind RoundsDigits, or nil if a can stay. a has digits or
// numbers.
func (c *Conformer) digitColumn(col int, a *column.Array) (*column.Array, error) {
	k, greatest := c.Kinds[col], c.unsignedLimit(col)
	if a.Type == column.String && allFit(a, k, greatest) {
		return nil, nil
	}
	var text []byte
	var starts, ends []uint32
	return rebuild(a, k.Type(), func(v *vector.Vec, to *column.Builder) error {
		text, starts, ends = append(text[:0], 0), starts[:0], ends[:0] // NULL ends before it starts
		for row := range v.Len() {
			start, end, ok := uint32(len(text)), uint32(0), false
			if !v.IsNull(row) {
				text, ok = c.appendFitted(text, col, greatest, v, row)
			}
			if ok {
				end = uint32(len(text))
			}
			starts, ends = append(starts, start), append(ends, end)
		}
		to.ExtendStrings(text, starts, ends)
		return nil
	})
}

// appendFitted appends what a column stores for a row of v. ok is false if that is NULL.
// greatest is the unsignedLimit of the column.
func (c *Conformer) appendFitted(dst []byte, col int, greatest string, v *vector.Vec, row int) (_ []byte, ok bool) {
	k := &c.Kinds[col]
	if v.Type == column.Float {
		if digits, ok := appendShort(dst, v.Float[row], int(k.Scale)); ok {
			return digits, true
		}
	}
	if v.Type != column.String {
		n, exact := k.Rounded(numberAt(v, row))
		if !exact {
			c.noteRounded(col, v.Value(row))
		}
		return n.Append(dst), true
	}
	digits, exact, isNumber := k.Fit(v.Text(row))
	if !isNumber && k.StoresDigits() {
		c.note(col, "cannot read", "they become NULL", v.Value(row))
		return dst, false
	}
	if greatest != "" {
		digits = c.unsignedDigits(col, digits, greatest)
	} else if isOtherText(k, digits) {
		c.noteBeyondRange(col, v.Value(row))
	}
	if !exact {
		given, _ := sqltype.Numeric.AsDigits().NumberOf(v.Value(row).Str)
		c.noteRounded(col, given)
	}
	return append(dst, digits...), true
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

// noteRounded counts a value that a column has rounded.
func (c *Conformer) noteRounded(col int, v column.Value) {
	advice := fmt.Sprintf("ROUND(…, %d) does so without a warning", c.Kinds[col].Scale)
	if c.Kinds[col].AnyScale {
		advice = fmt.Sprintf("a number has up to %d digits", decimal.MaxDigits)
	}
	c.note(col, "has rounded", advice, v)
}

// floatDigits is the number of digits that every FLOAT holds.
const floatDigits = 15

// noteIfLong counts a value with more digits than every FLOAT holds. Its column is a wide DECIMAL
// that stores FLOATs, as older releases made them.
func (c *Conformer) noteIfLong(col int, v column.Value) {
	if n := decimal.OfFloat(v.Float); n.Magnitude()+n.Scale() > floatDigits {
		advice := "after ALTER TABLE … ALTER COLUMN … TYPE " + typeName(c.Type(col)) + ", new values keep all digits"
		c.note(col, "is stored as FLOAT in this table, and may have rounded", advice, v)
	}
}

// allFit reports whether a column of the kind k stores the strings of a as they are.
// greatest is its unsignedLimit.
func allFit(a *column.Array, k sqltype.Kind, greatest string) bool {
	if greatest != "" {
		return allStrings(a, func(s string) bool { return isDigitsUpTo(s, greatest) })
	}
	if a.Layout == column.Decimals && shapes.Suits(a, k) {
		return true
	}
	var v vector.Vec
	a = a.Texts()
	for lo := 0; lo < a.N; lo += vector.Size {
		vector.Load(&v, a, lo, min(a.N-lo, vector.Size), nil)
		for row, s := range v.Strings() {
			if digits, ok := k.TrimDigits(s); ok && len(digits) == len(s) || v.IsNull(row) {
				continue
			}
			if digits, _, ok := k.Fit(s); !ok || digits != s || isOtherText(&k, s) {
				return false
			}
		}
	}
	return true
}

package vector

import (
	"math"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// OfKeys returns the numbers of a vector with the keys of wide decimals as a vector of type t,
// FLOAT or INT. It has Digits if t does not hold all of them.
func OfKeys(keys *Vec, t column.Type) *Vec {
	v := Make(t, keys.Len())
	v.AddNulls(keys.Null)
	for i := range keys.Len() {
		if keys.IsNull(i) {
			continue
		}
		key, isInt := keys.Text(i), false
		if t == column.Int {
			v.Int[i], isInt = decimal.IntOfKey(key)
		}
		if !isInt {
			v.SetNumber(i, decimal.OfKey(key))
		}
	}
	return v
}

// OfWords is OfKeys for the words of whole numbers: see decimal.Split. It may return low. ok is
// false if a number has more than 38 digits.
func OfWords(low, high *Vec) (v *Vec, ok bool) {
	v = low
	for i, word := range high.Int {
		if word == 0 || low.IsNull(i) {
			continue
		}
		if v == low {
			v = low.Clone()
			v.Const = false
		}
		n, exact := decimal.Split{High: word, Low: low.Int[i]}.Number(0)
		if !exact {
			return nil, false
		}
		v.SetNumber(i, n)
	}
	return v, true
}

// SetPackedInt sets row i of wide numbers to n.
func (v *Vec) SetPackedInt(i int, n int64) {
	if cap(v.text)-len(v.text) < decimal.PackedSize {
		v.Tail()
	}
	at := len(v.text)
	v.text = v.text[:at+decimal.PackedSize]
	decimal.PackInt((*[decimal.PackedSize]byte)(v.text[at:]), n)
	v.Str[i] = unsafe.String(&v.text[at], decimal.PackedSize)
}

// SetNumber sets row i of FLOATs or INTs, with Digits if that does not hold n.
func (v *Vec) SetNumber(i int, n decimal.Number) {
	var held bool
	if v.Type == column.Float {
		v.Float[i], held = n.Float64()
	} else {
		v.Int[i], held = nearestInt(n)
	}
	if !held {
		var buf [64]byte
		v.SetDigits(i, string(n.Append(buf[:0])))
	}
}

// nearestInt returns the INT that is nearest to the whole number n, and whether it equals n.
func nearestInt(n decimal.Number) (_ int64, held bool) {
	switch x, ok := n.Int64(); {
	case ok:
		return x, true
	case n.Sign() < 0:
		return math.MinInt64, false
	}
	return math.MaxInt64, false
}

// SetDigits gives row i the digits that its FLOAT or INT does not hold.
func (v *Vec) SetDigits(i int, digits string) {
	if v.Digits == nil {
		v.Digits = make([]string, v.Len())
	}
	v.Digits[i] = digits
}

// DigitsAt returns all digits of row i if its FLOAT or INT does not hold them, and else "".
func (v *Vec) DigitsAt(i int) string {
	if v.Digits == nil {
		return ""
	}
	return v.Digits[i]
}

// FirstDigits returns DigitsAt of the first row that has some, or "".
func (v *Vec) FirstDigits() string {
	for _, digits := range v.Digits {
		if digits != "" {
			return digits
		}
	}
	return ""
}

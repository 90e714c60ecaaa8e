package sqltype

import (
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// A column whose numbers may not fit a FLOAT stores their digits as LONG_DIGITS with SeenAs. They
// are canonical: they have no exponent, no plus, and no zero that could be left out. So equal
// numbers have equal texts. Only with AnyScale do they keep the zeros of their display scale.

// DigitDictLimit is the largest dictionary of a column that StoresDigits. Queries seldom read its
// strings, so a dictionary pays only while it makes writing faster.
const DigitDictLimit = 1 << 14

// DictLimit returns the limit for the dictionary of a column of the kind k, given the usual one. A
// table stores no dictionary for nested values, either.
func (k Kind) DictLimit(usual int) int {
	if k.StoresDigits() || k.IsList() || k.IsStruct() || k.IsMap() {
		return DigitDictLimit
	}
	return usual
}

// floatDigits is the number of digits that every FLOAT holds.
const floatDigits = 15

// WideNumbers returns the type of LONG_DIGITS that were declared as DECIMAL(precision, scale).
func WideNumbers(precision, scale int) Type {
	return Kind{Of: column.LongDigits, Point: '.', Precision: uint8(precision), Scale: uint8(scale)}.Type()
}

// AsDigits returns the type of a column that stores the digits of t, a DECIMAL or an INT. It is the
// inverse of Seen.
func (t Type) AsDigits() Type {
	stored := WideNumbers(int(t.Precision), int(t.Scale))
	stored.AnyScale, stored.SeenAs = t.AnyScale, t.Storage
	if t.Storage == column.Int {
		stored = stored.inCommonDomain(t, t)
		stored.Precision = decimal.MaxDigits
	}
	return stored
}

// Stored returns the type of a new column that is declared as t.
func (t Type) Stored() Type {
	if t.Of == column.Decimal && t.IsWide() {
		return t.AsDigits()
	}
	return t
}

// StoresDigits reports whether queries see numbers in place of the strings of a column.
func (k Kind) StoresDigits() bool { return k.SeenAs != 0 }

// RoundsDigits reports whether k is that of LONG_DIGITS whose column conforms what enters it.
func (k Kind) RoundsDigits() bool {
	return k.Of == column.LongDigits && (k.Precision > 0 || k.AnyScale)
}

// Seen returns s with the types that queries and programs see.
func (s Schema) Seen() Schema {
	if !slices.ContainsFunc(s.Kinds, Kind.StoresDigits) {
		return s
	}
	var seen Schema
	for i, f := range s.Columns {
		seen.Add(f.Name, s.Type(i).Seen())
	}
	return seen
}

// TrimDigits returns the canonical digits of s, if s has at most further zeros at the end of its
// fraction, and a column of the kind k takes the number as it is. It is much faster than Fit.
func (k *Kind) TrimDigits(s string) (digits string, ok bool) {
	first := 0
	if s != "" && s[0] == '-' {
		first = 1
	}
	point, end := len(s), len(s)
	for i := first; i < len(s); i++ {
		if s[i]-'0' <= 9 {
			continue
		}
		if s[i] != '.' || point < i {
			return "", false
		}
		point = i
	}
	if point == first || s[first] == '0' && point > first+1 {
		return "", false
	}
	for end > point && (s[end-1] == '0' || s[end-1] == '.') {
		end--
	}
	if s[:end] == "-0" {
		return "", false
	}
	if k.AnyScale && point < len(s)-1 {
		end = len(s)
	}
	fraction := max(0, end-point-1)
	fits := (k.AnyScale || fraction <= int(k.Scale)) && point-first+fraction <= decimal.MaxDigits
	return s[:end], fits
}

// Fit returns what a column of a kind that RoundsDigits stores for s. exact is false if that is
// another number, and ok is false if s is none.
func (k Kind) Fit(s string) (digits string, exact, ok bool) {
	if !k.StoresDigits() {
		return k.fitSpelled(s)
	}
	if digits, ok := k.TrimDigits(s); ok {
		return digits, true, true
	}
	n, whole, ok := decimal.Parse(strings.TrimSpace(s))
	if !ok || math.IsInf(n.Nearest(), 0) {
		return s, true, false
	}
	if k.AnyScale {
		return string(decimal.Pad(n.Append(nil), 0, decimal.DisplayScale(s))), whole, true
	}
	n, exact = k.Rounded(n)
	return n.String(), exact && whole, true
}

// Rounded returns n with the scale of k, and whether that is the same number.
func (k Kind) Rounded(n decimal.Number) (_ decimal.Number, exact bool) {
	if k.AnyScale {
		return n, true
	}
	return n.Round(int(k.Scale), decimal.HalfAway)
}

// fitSpelled is Fit for LONG_DIGITS that queries see as they are. These have any number of digits,
// and keep a spelling that is within the scale.
func (k Kind) fitSpelled(s string) (digits string, exact, ok bool) {
	number := strings.TrimSpace(s)
	_, fraction, _ := strings.Cut(number, ".")
	if (k.AnyScale || len(fraction) <= int(k.Scale)) && !strings.ContainsAny(number, "eE") {
		return s, true, true
	}
	if _, _, ok := decimal.Parse(number); !ok {
		return s, true, false
	}
	given, _ := new(big.Rat).SetString(number)
	scale, _ := given.FloatPrec()
	if k.AnyScale {
		return given.FloatString(scale), true, true
	}
	digits = given.FloatString(int(k.Scale))
	if strings.Trim(digits, "-0.") == "" {
		digits = strings.TrimPrefix(digits, "-")
	}
	return digits, scale <= int(k.Scale), true
}

// digitsOf is Convert for a type that StoresDigits. It takes what the type that is seen takes.
func (t Type) digitsOf(v column.Value) (column.Value, error) {
	switch {
	case !v.Valid:
		return column.Null(column.String), nil
	case v.Type == column.Int:
		return column.StringValue(v.String()), nil
	case v.Type == column.Float && v.Str == "":
		return column.StringValue(decimal.OfFloat(v.Float).String()), nil
	}
	if _, _, ok := t.Fit(v.Str); ok {
		return column.StringValue(v.Str), nil
	}
	number, err := t.Seen().Convert(v)
	if err != nil {
		return v, err
	}
	return t.digitsOf(number)
}

// NumberOf returns the value that queries see for the digits of a column of the kind k. Unless
// the storage type of that holds them all, fits is false, and v is a FLOAT with the digits.
func (k Kind) NumberOf(digits string) (v column.Value, fits bool) {
	n, whole, ok := decimal.Parse(digits)
	if k.SeenAs == column.Int {
		if i, small := n.Int64(); ok && whole && small && n.Scale() == 0 {
			return column.IntValue(i), true
		}
	}
	x, exact := n.Float64()
	v, fits = column.FloatValue(x), ok && whole && exact && k.SeenAs == column.Float
	if !fits {
		v.Str = digits
		if ok && k.AnyScale {
			v.Str = n.String()
		}
	}
	return v, fits
}

// SeenValue returns what queries see for a value of a column of the kind k.
func (k Kind) SeenValue(v column.Value) column.Value {
	if k.StoresDigits() && v.Valid {
		v, _ = k.NumberOf(v.Str)
	}
	return v
}

// ShortFloat returns the FLOAT of canonical digits. ok is false unless they are so few that every
// FLOAT holds them. It is much faster than NumberOf.
func ShortFloat(digits string) (x float64, ok bool) {
	number, negative := strings.CutPrefix(digits, "-")
	if len(number) > floatDigits || number == "" {
		return 0, false
	}
	units, scale := int64(0), 0
	for i := range len(number) {
		if d := number[i] - '0'; d <= 9 {
			units = 10*units + int64(d)
		} else if number[i] == '.' && scale == 0 && i < len(number)-1 {
			scale = len(number) - 1 - i
		} else {
			return 0, false
		}
	}
	if negative {
		units = -units
	}
	return float64(units) / math.Pow10(scale), true
}

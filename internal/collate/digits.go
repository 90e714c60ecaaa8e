package collate

import (
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/decimal"
)

// A column whose numbers may not fit a FLOAT stores their digits as LONG_DIGITS with SeenAs. They
// are canonical: they have no exponent, no plus, and no zero that could be left out. So equal
// numbers have equal texts.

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
		stored.Precision = decimal.MaxDigits
	}
	return stored
}

// Stored returns the type of a new column that is declared as t.
func (t Type) Stored() Type {
	if t.Of == column.Decimal && (t.AnyScale || t.Precision > floatDigits) {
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
func (k Kind) TrimDigits(s string) (digits string, ok bool) {
	number := strings.TrimPrefix(s, "-")
	whole, rest := cutDigits(number)
	if whole == "" || whole[0] == '0' && len(whole) > 1 {
		return "", false
	}
	digits, fraction := s[:len(s)-len(rest)], ""
	if rest != "" && rest[0] == '.' {
		fraction, rest = cutDigits(rest[1:])
		for fraction != "" && fraction[len(fraction)-1] == '0' {
			fraction = fraction[:len(fraction)-1]
		}
	}
	if fraction != "" {
		digits = s[:len(digits)+1+len(fraction)]
	}
	fits := (k.AnyScale || len(fraction) <= int(k.Scale)) && len(whole)+len(fraction) <= decimal.MaxDigits
	return digits, fits && rest == "" && digits != "-0"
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

// NumberOf returns the value that queries see for the digits of a column of the kind k. fits is
// false unless its storage type holds them all.
func (k Kind) NumberOf(digits string) (v column.Value, fits bool) {
	n, whole, ok := decimal.Parse(digits)
	if k.SeenAs == column.Int {
		i, small := n.Int64()
		return column.IntValue(i), ok && whole && small && n.Scale() == 0
	}
	x, exact := n.Float64()
	v, fits = column.FloatValue(x), ok && whole && exact
	if !fits {
		v.Str = digits
	}
	return v, fits
}

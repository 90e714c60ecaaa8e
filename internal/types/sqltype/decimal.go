package sqltype

import (
	"bytes"
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
)

// Round rounds the FLOATs of a to the scale of k, in place. It returns how many of them have more
// than 15 digits, and so may have lost some when they were read.
func (k Kind) Round(a *column.Array) (long int64) {
	if k.AnyScale {
		return 0
	}
	p := math.Pow10(int(k.Scale))
	round := func(x float64) float64 {
		if units := math.RoundToEven(x * p); math.Abs(units) < 1e15 && units/p == x {
			return x + 0
		}
		return CutDigits(x, int64(k.Scale), true)
	}
	for i, x := range a.F64 {
		x = round(x)
		a.F64[i] = x
		if math.Abs(x)*p >= 1e15 && !a.IsNull(i) {
			if digits := 14 - math.Floor(math.Log10(math.Abs(x))); digits < 0 || CutDigits(x, int64(digits), true) != x {
				long++
			}
		}
	}
	a.Stats.Min.Float, a.Stats.Max.Float = round(a.Stats.Min.Float), round(a.Stats.Max.Float)
	return long
}

// CutDigits rounds or truncates the shortest decimal representation of x to a number of digits
// after the point.
func CutDigits(x float64, digits int64, round bool) float64 {
	if x == 0 || digits > 400 {
		return x
	}
	if digits < -400 {
		return 0
	}
	var buf [32]byte
	b := strconv.AppendFloat(buf[:0], math.Abs(x), 'e', -1, 64) // d.ddde±xx
	at := bytes.IndexByte(b, 'e')
	exp, err := strconv.Atoi(string(b[at+1:]))
	if err != nil {
		return x
	}
	digs := append(b[:1], b[min(2, at):at]...)
	keep := exp + 1 + int(digits) // number of digits that remain
	if keep >= len(digs) {
		return x
	}
	if keep < 0 {
		return 0
	}
	up := round && digs[keep] >= '5'
	digs = append([]byte{'0'}, digs[:keep]...)
	if up {
		i := len(digs) - 1
		for digs[i] == '9' {
			digs[i] = '0'
			i--
		}
		digs[i]++
	}
	r, _ := strconv.ParseFloat(string(digs)+"e"+strconv.Itoa(exp+1-keep), 64)
	if x < 0 {
		return 0 - r
	}
	return r
}

// LiteralOf returns the type of FLOATs that were written as the digits of the DECIMAL t. Their
// arithmetic is exact, and beside a DECIMAL they are one. No table and no nested value has it.
func LiteralOf(t Type) Type {
	return Type{column.Float, Kind{Domain: Literal, Length: uint32(t.Precision)<<8 | uint32(t.Scale)}}
}

// AsDecimal is the inverse of LiteralOf. It returns any other type as it is.
func (t Type) AsDecimal() Type {
	if t.Domain != Literal {
		return t
	}
	return Decimal(int(t.Length>>8), int(t.Length&0xff))
}

// WithoutLiteral returns FLOAT for the types of literals and quotients, and other types unchanged.
func (t Type) WithoutLiteral() Type {
	if t.Domain == Literal || t.Domain == Quotient {
		return t.Base()
	}
	return t
}

package decimal

import (
	"bytes"
	"math"
	"math/big"
	"strconv"
)

// MaxDigits is the largest number of digits of a coefficient.
const MaxDigits = 38

// Number is a coefficient times a power of ten. The zero Number is 0. Compare Numbers with Cmp.
type Number struct {
	coef     uint128
	exp      int32
	negative bool // never for 0
}

func signed(coef uint128, exp int32, negative bool) Number {
	return Number{coef, exp, negative && !coef.isZero()}
}

// OfInt returns n as a Number.
func OfInt(n int64) Number {
	sign := n >> 63
	return Number{coef: uint128{lo: uint64((n ^ sign) - sign)}, negative: n < 0}
}

// OfUnits returns a 128-bit integer in two's complement, divided by 10^scale. exact is false if it
// had 39 digits, and one was lost.
func OfUnits(hi int64, lo uint64, scale int) (_ Number, exact bool) {
	n := Number{uint128{uint64(hi), lo}, int32(-scale), hi < 0}
	if n.negative {
		n.coef = uint128{}.sub(n.coef)
	}
	if !n.coef.fits() {
		return ofBig(n.big(n.exp), n.exp)
	}
	return n, true
}

// OfFloat returns the shortest digits that are read as x. It returns 0 unless x is finite.
func OfFloat(x float64) Number {
	size := math.Abs(x)
	if size == 0 {
		return Number{}
	}
	// Two numbers of at most 15 digits are never the same float64.
	whole := (int(math.Float64bits(size)>>52)-1022)*1233>>12 + 1 // an upper bound on the digits before the point
	if scale := 15 - whole; uint(scale) < uint(len(floatPowers)) {
		p := floatPowers[scale]
		if units := math.RoundToEven(size * p); units/p == size {
			coef, zeros := trimWord(uint64(int64(units)))
			return Number{uint128{lo: coef}, int32(zeros - scale), x < 0}
		}
	}
	var buf [32]byte
	digits, power, _ := bytes.Cut(strconv.AppendFloat(buf[:0], x, 'e', -1, 64), []byte("e"))
	n, _ := parsePlain(string(digits))
	exp, _ := strconv.Atoi(string(power))
	n.exp += int32(exp)
	return n
}

// OfWhole returns all digits of a whole x, which must be below 10^38.
func OfWhole(x float64) Number {
	hi := math.Floor(math.Abs(x) * 0x1p-64)
	return signed(uint128{uint64(hi), uint64(math.Abs(x) - float64(hi*0x1p64))}, 0, x < 0)
}

// floatPowers has the powers of ten that a float64 holds.
var floatPowers = [...]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19, 1e20, 1e21, 1e22}

// ofBig returns coef * 10^exp with at most MaxDigits digits. It changes coef.
func ofBig(coef *big.Int, exp int32) (_ Number, exact bool) {
	negative := coef.Sign() < 0
	coef.Abs(coef)
	exact = true
	if extra := len(coef.Text(10)) - MaxDigits; extra > 0 {
		unit, rest := bigPower(extra), new(big.Int)
		coef.QuoRem(coef, unit, rest)
		exp, exact = exp+int32(extra), rest.Sign() == 0
		if rest.Lsh(rest, 1).Cmp(unit) >= 0 {
			coef.Add(coef, big.NewInt(1))
		}
	}
	var b [16]byte
	coef.FillBytes(b[:])
	return carried(uint128{bigEndian.Uint64(b[:]), bigEndian.Uint64(b[8:])}, exp, negative), exact
}

// carried returns the Number of a coefficient that rounding may have made 10^MaxDigits.
func carried(coef uint128, exp int32, negative bool) Number {
	if !coef.fits() {
		coef, exp = powers[MaxDigits-1], exp+1
	}
	return signed(coef, exp, negative)
}

// big returns n in units of 10^exp, which must not be greater than those of n.
func (n Number) big(exp int32) *big.Int {
	x := n.coef.big()
	if n.negative {
		x.Neg(x)
	}
	return x.Mul(x, bigPower(int(n.exp-exp)))
}

// trimmed returns n without zeros at the end of its coefficient.
func (n Number) trimmed() Number {
	if n.coef.isZero() {
		return Number{}
	}
	coef, zeros := n.coef.trimmed()
	return Number{coef, n.exp + int32(zeros), n.negative}
}

// Sign returns -1, 0 or 1.
func (n Number) Sign() int {
	switch {
	case n.negative:
		return -1
	case n.coef.isZero():
		return 0
	}
	return 1
}

// Scale returns the number of digits after the point, without zeros at the end.
func (n Number) Scale() int { return max(0, -int(n.trimmed().exp)) }

// Magnitude returns the least m for which |n| < 10^m, and 0 for 0.
func (n Number) Magnitude() int {
	if n.coef.isZero() {
		return 0
	}
	return n.coef.digits() + int(n.exp)
}

// ExponentWithin reports whether the power of ten of n is from -limit to limit. It is a quick test
// for a number that is neither huge nor tiny.
func (n Number) ExponentWithin(limit int) bool { return uint(int(n.exp)+limit) <= uint(2*limit) }

// Cmp returns -1, 0 or 1 if n is less than, equal to or greater than o.
func (n Number) Cmp(o Number) int {
	var a, b [KeySize]byte
	return bytes.Compare(n.AppendKey(a[:0]), o.AppendKey(b[:0]))
}

// Units returns n * 10^scale, rounded half away from zero, as a 128-bit integer in two's
// complement. ok is false if that has more than MaxDigits digits.
func (n Number) Units(scale int) (hi int64, lo uint64, ok bool) {
	n, _ = n.Round(scale, HalfAway)
	u, ok := n.coef.shifted(max(0, int(n.exp)+scale))
	if n.negative {
		u = uint128{}.sub(u)
	}
	return int64(u.hi), u.lo, ok
}

// Int64 returns n rounded half away from zero. ok is false if that is no int64.
func (n Number) Int64() (_ int64, ok bool) {
	hi, lo, ok := n.Units(0)
	return int64(lo), ok && hi == int64(lo)>>63
}

// Float64 returns the float64 that is nearest to n, which may be infinite. exact says that its
// shortest digits are those of n.
func (n Number) Float64() (x float64, exact bool) {
	if !n.isShort() {
		n = n.trimmed()
	}
	x = n.Nearest()
	if n.isShort() {
		return x, true
	}
	return x, n.coef.hi == 0 && n.coef.lo < 1e17 && !math.IsInf(x, 0) && OfFloat(x).trimmed() == n
}

// isShort reports whether the coefficient has at most 15 digits, and a float64 holds the power.
func (n Number) isShort() bool {
	return n.coef.hi == 0 && n.coef.lo < 1e15 && uint32(-n.exp) < uint32(len(floatPowers))
}

// Nearest is Float64 without the test, which takes longer than the conversion.
func (n Number) Nearest() float64 {
	if n.exp > 0 {
		if whole, ok := n.coef.shifted(int(n.exp)); ok {
			n.coef, n.exp = whole, 0
		}
	}
	var x float64
	switch {
	case n.isShort():
		x = float64(int64(n.coef.lo)) / floatPowers[-n.exp]
	case n.coef.hi < 1<<36 && uint32(-n.exp) <= wordDigits: // more digits may be too close to a tie
		// The coefficient is the sum of two floats. The remainder of the first quotient is exact.
		upper, lower := float64(float64(int64(n.coef.hi<<11|n.coef.lo>>53))*0x1p53), float64(int64(n.coef.lo&(1<<53-1)))
		sum, p := upper+lower, floatPowers[-n.exp]
		q := sum / p
		x = q + (math.FMA(-q, p, sum)+(lower-(sum-upper)))/p
	case uint32(-n.exp) <= MaxDigits:
		x = n.coef.nearest(int(-n.exp))
	default:
		var buf digitBuffer
		x, _ = strconv.ParseFloat(string(n.coef.text(&buf))+"e"+strconv.Itoa(int(n.exp)), 64)
	}
	if n.negative {
		return 0 - x
	}
	return x
}

package decimal

import (
	"math"
	"math/big"
	"math/bits"
)

// Split is an integer of 128 bits as High * 2^64 + Low. Both words have a sign, so High is 0 if an
// int64 holds the integer. Splits compare word by word, and their sums can be taken word by word.
type Split struct{ High, Low int64 }

// SplitOf returns an integer in two's complement. One of at least 2^127 - 2^63, which has more
// digits than any Number, becomes smaller by 2^64.
func SplitOf(hi int64, lo uint64) Split { return Split{max(hi, hi+int64(lo>>63)), int64(lo)} }

// Split returns n * 10^scale. ok is false unless that is whole, and has at most MaxDigits digits.
func (n Number) Split(scale int) (_ Split, ok bool) {
	if int(n.exp)+scale < 0 && n.Scale() > scale {
		return Split{}, false
	}
	hi, lo, ok := n.Units(scale)
	return SplitOf(hi, lo), ok
}

// Number is the inverse of Number.Split. For exact, see OfUnits.
func (s Split) Number(scale int) (_ Number, exact bool) {
	return OfUnits(s.High+s.Low>>63, uint64(s.Low), scale)
}

// OfSums returns the sum of some Splits divided by 10^scale, given the sums of their high and low
// words in two's complement. exact is false if it was rounded to MaxDigits digits.
func OfSums(highHi int64, highLo uint64, lowHi int64, lowLo uint64, scale int) (_ Number, exact bool) {
	middle, carry := bits.Add64(highLo, uint64(lowHi), 0)
	top := highHi + lowHi>>63 + int64(carry)
	if top == int64(middle)>>63 {
		return OfUnits(int64(middle), lowLo, scale)
	}
	sum := big.NewInt(top)
	return ofBig(sum.Lsh(sum, 128).Add(sum, uint128{middle, lowLo}.big()), int32(-scale))
}

// Clamped returns the int64 that is nearest to s.
func (s Split) Clamped() int64 {
	if s.High == 0 {
		return s.Low
	}
	return math.MaxInt64 ^ s.High>>63
}

// Below returns 1 if s is less than o, and else 0.
func (s Split) Below(o Split) int64 {
	const sign = 1 << 63
	_, borrow := bits.Sub64(uint64(s.Low)^sign, uint64(o.Low)^sign, 0)
	_, borrow = bits.Sub64(uint64(s.High)^sign, uint64(o.High)^sign, borrow)
	return int64(borrow)
}

// Plus returns s + o, modulo 2^128.
func (s Split) Plus(o Split) Split {
	low, carry := bits.Add64(uint64(s.Low), uint64(o.Low), 0)
	return Split{s.High + o.High + s.Low>>63 + o.Low>>63 + int64(carry+low>>63), int64(low)}
}

// Times returns s * m, modulo 2^128.
func (s Split) Times(m int64) Split {
	high, low := bits.Mul64(uint64(s.Low), uint64(m))
	return Split{(s.High+s.Low>>63)*m - m>>63&s.Low + int64(high+low>>63), int64(low)}
}

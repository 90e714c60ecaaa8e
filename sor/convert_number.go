package sor

import (
	"encoding/binary"
	"math/bits"
	"unsafe"

	"github.com/eau2db/eau2/internal/kernel"
)

const (
	ones  = 0x0101010101010101
	highs = 0x8080808080808080
)

// text reads numbers from a buffer, eight bytes at a time. It may read up to 16 bytes before and
// after a number, so blocks have padding on both sides.
type text struct{ p unsafe.Pointer }

func textOf(buf []byte) text { return text{unsafe.Pointer(unsafe.SliceData(buf))} }

func (t text) byte(i uint32) byte { return *(*byte)(unsafe.Add(t.p, uintptr(i))) }

// load returns the eight bytes from i on, the first in the low bits.
func (t text) load(i uint32) uint64 {
	return binary.LittleEndian.Uint64((*[8]byte)(unsafe.Add(t.p, uintptr(i)))[:])
}

// hasLetter reports whether the text between s and e may have one.
func (t text) hasLetter(s, e uint32) bool {
	var all uint64
	for ; s+8 < e; s += 8 {
		all |= t.load(s)
	}
	return (all|t.load(s)<<(64-8*(e-s)))&(0x40*ones) != 0
}

// digits returns the number in the n bytes before end. ok is false if one of them is not a digit,
// or if n is greater than 16. No digits are 0.
func (t text) digits(end, n uint32) (v uint64, ok bool) {
	switch {
	case n == 0:
		return 0, true
	case n <= 8:
		return kernel.EightDigits(t.load(end-8), uint64(n))
	case n <= 16:
		hi, ok1 := kernel.EightDigits(t.load(end-16), uint64(n-8))
		lo, ok2 := kernel.EightDigits(t.load(end-8), 8)
		return hi*1e8 + lo, ok1 && ok2
	}
	return 0, false
}

// int reads the text between s and e as an INT: an optional sign and up to 16 digits. ok is false
// for any other text.
func (t text) int(s, e uint32) (v int64, ok bool) {
	if e <= s {
		return 0, false
	}
	neg := false
	if c := t.byte(s); c == '-' || c == '+' {
		neg = c == '-'
		s++
	}
	if s == e {
		return 0, false
	}
	u, ok := t.digits(e, e-s)
	if neg {
		return -int64(u), ok
	}
	return int64(u), ok
}

// Powers of ten that are exact as float64, and as uint64.
var (
	floatPowers = [...]float64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16}
	intPowers   = [...]uint64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16}
)

// longestExact is the length above which a number seldom has digits below 2^53.
const longestExact = 18

// float reads the text between s and e as a FLOAT: an optional sign, and digits with an optional
// point within the first eight bytes. ok is false for any other text, and if all digits together
// are 2^53 or more. Below that, the digits and the power of ten to divide by are exact as float64.
// Their quotient is rounded only once, which gives the float nearest to the text (Clinger, "How to
// read floating point numbers accurately", 1990).
func (t text) float(s, e uint32) (v float64, ok bool) {
	if e <= s || e-s > longestExact {
		return 0, false
	}
	neg := false
	if c := t.byte(s); c == '-' || c == '+' {
		neg = c == '-'
		s++
	}
	x := t.load(s) ^ '.'*ones
	x = (x - ones) &^ x & highs // the lowest set bit is right; others may not be
	dot := s + uint32(bits.TrailingZeros64(x)>>3)
	frac := uint32(0)
	switch {
	case dot >= e:
		dot = e
	case t.byte(dot) != '.':
		return 0, false
	default:
		frac = e - dot - 1
	}
	whole := dot - s
	if whole+frac-1 >= 19 || frac > 16 { // no digits, or more than 64 bits can hold
		return 0, false
	}
	a, ok1 := t.digits(dot, whole)
	b, ok2 := t.digits(e, frac)
	u := a*intPowers[frac] + b
	if !ok1 || !ok2 || u >= 1<<53 {
		return 0, false
	}
	v = float64(u) / floatPowers[frac]
	if neg {
		v = -v
	}
	return v, true
}

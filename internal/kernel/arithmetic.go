package kernel

import (
	"math"
	"math/bits"

	"github.com/eau2db/eau2/internal/types/calendar"
)

// operate lets assembly compute the first values of the nth operator below. It returns the rest.
func operate[T int64 | float64](nth int, r, a, b []T) (_, _, _ []T, ok bool) {
	a, b = a[:len(r)], b[:len(r)]
	n := blocks(len(r))
	ok = n == 0 || operatorBlocks(width|nth*option, n, start(r), start(a), start(b)) == 0
	return r[n:], a[n:], b[n:], ok
}

// AddInts sets r to a + b, and reports whether no value overflowed.
func AddInts(r, a, b []int64) bool {
	r, a, b, ok := operate(0, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	var over int64
	for i := range r {
		x, y := a[i], b[i]
		s := x + y
		r[i] = s
		over |= (x ^ s) & (y ^ s)
	}
	return ok && over >= 0
}

// SubInts sets r to a - b, and reports whether no value overflowed.
func SubInts(r, a, b []int64) bool {
	r, a, b, ok := operate(1, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	var over int64
	for i := range r {
		x, y := a[i], b[i]
		d := x - y
		r[i] = d
		over |= (x ^ y) & (x ^ d)
	}
	return ok && over >= 0
}

// MulInts sets r to a * b if all factors fit in 32 bits, and reports whether they do.
func MulInts(r, a, b []int64) bool {
	r, a, b, ok := operate(2, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	var wide uint64
	for i := range r {
		x, y := a[i], b[i]
		r[i] = x * y
		wide |= uint64(x+1<<31) | uint64(y+1<<31)
	}
	return ok && wide>>32 == 0
}

// AddFloats sets r to a + b, and reports whether all values are finite.
func AddFloats(r, a, b []float64) bool {
	r, a, b, ok := operate(3, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] + b[i]
		ok = ok && math.Abs(r[i]) <= math.MaxFloat64
	}
	return ok
}

// SubFloats sets r to a - b, and reports whether all values are finite.
func SubFloats(r, a, b []float64) bool {
	r, a, b, ok := operate(4, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] - b[i]
		ok = ok && math.Abs(r[i]) <= math.MaxFloat64
	}
	return ok
}

// MulFloats sets r to a * b, and reports whether all values are finite.
func MulFloats(r, a, b []float64) bool {
	r, a, b, ok := operate(5, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] * b[i]
		ok = ok && math.Abs(r[i]) <= math.MaxFloat64
	}
	return ok
}

// DivFloats sets r to a / b, and reports whether all values are finite.
func DivFloats(r, a, b []float64) bool {
	r, a, b, ok := operate(6, r, a, b)
	a, b = a[:len(r)], b[:len(r)]
	for i := range r {
		r[i] = a[i] / b[i]
		ok = ok && math.Abs(r[i]) <= math.MaxFloat64
	}
	return ok
}

// Units sets dst to the whole numbers nearest to src * by, and reports whether none is further from
// 0 than limit, which must be below 2^51. If one is, the results have no meaning.
func Units(dst, src []float64, by, limit float64) bool {
	const rounds = 3 << 51 // a sum with it has no fraction
	n := blocks(len(dst))
	src = src[:len(dst)]
	ok := n == 0 || unitsBlocks(width, n, start(dst), start(src), math.Float64bits(by), math.Float64bits(limit)) == 0
	for i := n; i < len(dst); i++ {
		dst[i] = float64(src[i]*by) + rounds - rounds
		ok = ok && math.Abs(dst[i]) <= limit
	}
	return ok
}

// RoundHalfAway sets dst to src, rounded to multiples of 1/by, a power of ten. It rounds the
// shortest digits of a value. All src * by must be below 10^14: the half between two results then
// has at most 15 digits, so its float64 has its place among the others.
func RoundHalfAway(dst, src []float64, by float64) {
	n := blocks(len(dst))
	src = src[:len(dst)]
	if n > 0 {
		roundBlocks(width, n, start(dst), start(src), math.Float64bits(by))
	}
	for i := n; i < len(dst); i++ {
		dst[i] = RoundOne(src[i], by)
	}
}

// RoundOne is RoundHalfAway for one value.
func RoundOne(x, by float64) float64 {
	size := math.Abs(x)
	units := math.Floor(size * by)
	units += float64(int64(^math.Float64bits(size-(units+0.5)/by) >> 63))
	return math.Copysign(units/by, x) + 0
}

// DivideDown sets dst to src / by, rounded down, for the values from lo to hi. Other results have
// no meaning. by must be at least 2. It multiplies by the inverse. In floating point that is exact
// up to 2^50, if a half is added first, and in integers for 63 bits (Granlund and Montgomery,
// "Division by invariant integers using multiplication", 1994).
func DivideDown(dst, src []int64, lo, hi, by int64) {
	first, rest := calendar.Divide(lo, by)
	base := lo - rest
	dst = dst[:len(src)]
	if n := blocks(len(src)); n > 0 && uint64(hi-lo)|uint64(by) < 1<<48 {
		divideBlocks(width, n, start(dst), start(src), base, first, math.Float64bits(1/float64(by)))
		dst, src = dst[n:], src[n:]
	}
	shift := uint(bits.Len64(uint64(by-1))-1) & 63
	inverse, _ := bits.Div64(1<<shift, 0, uint64(by))
	for i, n := range src {
		q, _ := bits.Mul64(uint64(n-base), inverse+1)
		dst[i] = first + int64(q>>shift)
	}
}

package function

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// The functions in this file compute whole vectors of numbers: see loop1 and withFastPath. Adding 0
// turns a negative zero into 0.

func floors(r, a []float64) {
	for i, x := range a {
		r[i] = math.Floor(x) + 0
	}
}

func ceilings(r, a []float64) {
	for i, x := range a {
		r[i] = math.Ceil(x) + 0
	}
}

func wholeParts(r, a []float64) {
	for i, x := range a {
		r[i] = math.Trunc(x) + 0
	}
}

func nearestWholes(r, a []float64) {
	for i, x := range a {
		r[i] = Round(x) + 0
	}
}

func nearestEvens(r, a []float64) {
	for i, x := range a {
		r[i] = math.RoundToEven(x) + 0
	}
}

// Round is math.Round without branches.
func Round(x float64) float64 {
	const belowHalf = 0.5 - 0x1p-54
	return math.Trunc(float64(x) + math.Copysign(belowHalf, x)) // x may be a product, and must not fuse
}

func absFloats(r, a []float64) {
	for i, x := range a {
		r[i] = math.Abs(x)
	}
}

func negFloats(r, a []float64) {
	for i, x := range a {
		r[i] = 0 - x
	}
}

func squareRoots(r, a []float64) {
	for i, x := range a {
		r[i] = math.Sqrt(x)
	}
}

func degrees(r, a []float64) {
	for i, x := range a {
		r[i] = x * (180 / math.Pi)
	}
}

func radians(r, a []float64) {
	for i, x := range a {
		r[i] = x * (math.Pi / 180)
	}
}

func signs[T int64 | float64](r []int64, a []T) {
	for i, x := range a {
		r[i] = int64(boolByte(x > 0)) - int64(boolByte(x < 0))
	}
}

func bitCounts(r, a []int64) {
	for i, x := range a {
		r[i] = int64(bits.OnesCount64(uint64(x)))
	}
}

func notBits(r, a []int64) {
	for i, x := range a {
		r[i] = ^x
	}
}

func andBits(r, a, b []int64) {
	for i, x := range a {
		r[i] = x & b[i]
	}
}

func orBits(r, a, b []int64) {
	for i, x := range a {
		r[i] = x | b[i]
	}
}

func xorBits(r, a, b []int64) {
	for i, x := range a {
		r[i] = x ^ b[i]
	}
}

func shiftLeft(r, a, b []int64) {
	for i, x := range a {
		r[i] = x << uint64(b[i])
	}
}

func shiftRight(r, a, b []int64) {
	for i, x := range a {
		r[i] = x >> uint64(b[i])
	}
}

func sameInts(r, a []int64) { copy(r, a) }

func absInts(args []*vector.Vec, out *vector.Vec) bool {
	r, overflow := out.Int, int64(0)
	for i, x := range args[0].Int[:len(r)] {
		r[i] = max(x, -x)
		overflow |= r[i]
	}
	return overflow >= 0
}

func negInts(args []*vector.Vec, out *vector.Vec) bool {
	r, overflow := out.Int, int64(0)
	for i, x := range args[0].Int[:len(r)] {
		r[i] = -x
		overflow |= x & -x
	}
	return overflow >= 0
}

// divInts takes divisors above 0.
func divInts(args []*vector.Vec, out *vector.Vec) bool {
	r := out.Int
	a, b := args[0].Int[:len(r)], args[1].Int[:len(r)]
	if args[1].Const && b[0] > 1 {
		if lo, hi := kernel.MinMax(a); lo >= 0 {
			kernel.DivideDown(r, a, lo, hi, b[0])
			return true
		}
	}
	for i, by := range b {
		if by > 0 {
			r[i] = a[i] / by
		} else if !out.IsNull(i) {
			return false
		}
	}
	return true
}

func modInts(args []*vector.Vec, out *vector.Vec) bool {
	if !divInts(args, out) {
		return false
	}
	r := out.Int
	a, b := args[0].Int[:len(r)], args[1].Int[:len(r)]
	for i, quotient := range r {
		r[i] = a[i] - quotient*b[i]
	}
	return true
}

// randomFloats is RAND. It seeds a SplitMix64 generator for each vector, which is faster than a
// call of the global generator for each number.
func randomFloats(_ []*vector.Vec, out *vector.Vec) error {
	fillRandom(out.Float, rand.Uint64())
	return nil
}

// fillRandom sets r to the numbers that follow a state of SplitMix64.
func fillRandom(r []float64, state uint64) {
	for i := range r {
		state += randomStep
		x := (state ^ state>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		r[i] = float64(int64((x^x>>31)>>11)) * 0x1p-53
	}
}

// logarithms gives NaN for numbers that are not positive, as do those to other bases.
func logarithms(r, a []float64) {
	kernel.Log(r, a)
	for i, x := range a {
		if x == 0 {
			r[i] = math.NaN()
		}
	}
}

func decimalLogarithms(r, a []float64) {
	logarithms(r, a)
	for i := range r {
		r[i] *= 1 / math.Ln10
	}
}

// binaryLogarithms adds the exponent of a number to the logarithm of its mantissa, which is more
// exact than a quotient of two logarithms.
func binaryLogarithms(r, a []float64) {
	const mantissa, ofHalf = 1<<52 - 1, 1022
	for i, x := range a {
		r[i] = math.Float64frombits(math.Float64bits(x)&mantissa | ofHalf<<52)
	}
	kernel.Log(r, r)
	for i, x := range a {
		switch w := math.Float64bits(x); {
		case x <= 0:
			r[i] = math.NaN()
		case w&mantissa == 0 || w <= mantissa:
			r[i] = math.Log2(x)
		default:
			r[i] = r[i]*(1/math.Ln2) + float64(int(w>>52)-ofHalf) // may fuse, as in math.Log2
		}
	}
}

func logarithmsToBase(r, bases, a []float64) {
	logarithms(r, a)
	var last, divisor float64
	for i, base := range bases {
		switch {
		case base <= 0 || base == 1 || a[i] <= 0:
			r[i] = math.NaN()
		case base == 2:
			r[i] = math.Log2(a[i])
		case base == 10:
			r[i] *= 1 / math.Ln10
		default:
			if base != last {
				last, divisor = base, math.Log(base)
			}
			r[i] /= divisor
		}
	}
}

// powers computes math.Pow. It multiplies the power for the fraction of the exponent with repeated
// squares, and leaves a number to math.Pow, which gives the same, if a product may leave the range
// of FLOAT. Each step has a pass of its own, so that the processor works on several rows at a time.
func powers(r, a, exponents []float64) {
	if slices.ContainsFunc(exponents, func(y float64) bool { return y != math.Trunc(y) && math.Abs(y) != 0.5 }) {
		logarithms(r, a)
		for i, y := range exponents {
			_, fraction := splitExponent(y)
			r[i] *= fraction
		}
		kernel.Exp(r, r)
	}
	for i, x := range a {
		y := exponents[i]
		whole, fraction := splitExponent(y)
		count, magnitude := int(whole), int(math.Float64bits(x)>>52&0x7ff)-1023
		if !(whole < 1000) || math.Abs(y) == 0.5 || (count+1)*max(magnitude+1, -magnitude) >= 1020 {
			r[i] = math.Pow(x, y)
			continue
		}
		power := 1.0
		if fraction != 0 {
			power = r[i]
		}
		for n := count; n != 0; n >>= 1 {
			power *= [2]float64{1, x}[n&1]
			x *= x
		}
		if y < 0 {
			power = 1 / power
		}
		r[i] = power
	}
}

// splitExponent returns the whole number that is nearest to the magnitude of y, and the rest.
func splitExponent(y float64) (whole, fraction float64) {
	whole = math.Ceil(math.Abs(y) - 0.5)
	return whole, math.Abs(y) - whole
}

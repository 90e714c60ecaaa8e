package main

import (
	"fmt"
	"math"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
)

// logarithms writes the natural logarithm, and with option 1 the exponential. They use the
// polynomials of package math and round after the same steps, so their results are the same.
func logarithms() {
	for _, x := range append(append([]float64{ln2High, ln2Low, expLn2High, expLn2Low, math.Log2E}, logTerms...), expTerms...) {
		declare(math.Float64bits(x))
	}
	for _, x := range []float64{2, 0.0625, 0x1p52 + exponentBias, rounder} {
		declare(math.Float64bits(x))
	}
	for _, x := range []uint64{exponentBias<<52 - lowestFraction, lowestFraction, 1<<52 - 1, two52} {
		declare(x)
	}
	function("logExp", "dst, src *byte)", only, 2, func(v *variant) {
		dst, src := v.values("dst", 8), v.values("src", 8)
		v.loop(v.bytes/8, func() {
			if v.option == 0 {
				VMOVUPS(v.log(v.load(src)), dst)
			} else {
				VMOVUPS(v.exp(v.load(src)), dst)
			}
		})
	})
}

const (
	exponentBias   = 1023
	lowestFraction = 0x3fe6a09e667f3bce // the bits of the number after the root of 1/2
	// A sum with rounder is a whole number, and has a biased exponent in its lowest bits.
	// rounder is even, so that ties go to an even number.
	rounder = 0x1.8p52 + exponentBias + 1

	ln2High, ln2Low       = 6.93147180369123816490e-01, 1.90821492927058770002e-10
	expLn2High, expLn2Low = 0.69314718055966295651160180568695068359375, 0.28235290563031577122588448175013436e-12
)

// The coefficients of the polynomials, from the lowest power on.
var (
	logTerms = []float64{
		6.666666666666735130e-01, 3.999999999940941908e-01, 2.857142874366239149e-01, 2.222219843214978396e-01,
		1.818357216161805012e-01, 1.531383769920937332e-01, 1.479819860511658591e-01,
	}
	expTerms = []float64{1, 1.0 / 2, 1.0 / 6, 1.0 / 24, 1.0 / 120, 1.0 / 720, 1.0 / 5040, 1.0 / 40320}
)

// words has the constants in memory. They are too many for the registers of AVX2.
var words = map[uint64]Mem{}

func declare(x uint64) { words[x] = ConstData(fmt.Sprintf("word%x", x), U64(x)) }

func (v *variant) word(x uint64) vec   { return v.do(VBROADCASTSD, words[x]) }
func (v *variant) float(x float64) vec { return v.word(math.Float64bits(x)) }

func (v *variant) plus(a, b vec) vec  { return v.do(VADDPD, a, b) }
func (v *variant) minus(a, b vec) vec { return v.do(VSUBPD, b, a) }
func (v *variant) times(a, b vec) vec { return v.do(VMULPD, a, b) }

// log takes normal numbers above 0. It writes one as 2^k * (1 + f), with 1 + f near 1.
func (v *variant) log(x vec) vec {
	moved := v.do(VPADDQ, v.word(exponentBias<<52-lowestFraction), x)
	k := v.minus(v.do(v.or, v.word(two52), v.do(VPSRLQ, U8(52), moved)), v.float(0x1p52+exponentBias))
	f := v.minus(v.do(VPADDQ, v.word(lowestFraction), v.do(v.and, v.word(1<<52-1), moved)), v.float(1))
	s := v.do(VDIVPD, v.plus(f, v.float(2)), f)
	s2 := v.times(s, s)
	s4 := v.times(s2, s2)
	everyOther := func(last int) vec {
		sum := v.float(logTerms[last])
		for i := last - 2; i >= 0; i -= 2 {
			sum = v.plus(v.times(sum, s4), v.float(logTerms[i]))
		}
		return sum
	}
	series := v.plus(v.times(s2, everyOther(6)), v.times(s4, everyOther(5)))
	halfSquare := v.times(v.times(v.float(0.5), f), f)
	small := v.plus(v.times(s, v.plus(halfSquare, series)), v.times(k, v.float(ln2Low)))
	return v.minus(v.times(k, v.float(ln2High)), v.minus(v.minus(halfSquare, small), f))
}

// exp takes numbers whose result is normal. It writes one as k ln 2 + 16 r, computes e^r - 1, and
// squares e^r four times.
func (v *variant) exp(x vec) vec {
	rounded := v.plus(v.times(x, v.float(math.Log2E)), v.float(rounder))
	k := v.minus(rounded, v.float(rounder))
	VFNMADD231PD(v.float(expLn2High), k, x)
	VFNMADD231PD(v.float(expLn2Low), k, x)
	r, sum := v.times(x, v.float(0.0625)), v.float(expTerms[len(expTerms)-1])
	for i := len(expTerms) - 2; i >= 0; i-- {
		VFMADD213PD(v.float(expTerms[i]), r, sum)
	}
	y, two := v.times(r, sum), v.float(2)
	for range 3 {
		y = v.times(y, v.plus(y, two))
	}
	VFMADD213PD(v.float(1), v.plus(y, two), y)
	twice := v.do(VPSLLQ, U8(52), rounded) // 2^(k+1)
	return v.times(y, v.times(twice, v.float(0.5)))
}

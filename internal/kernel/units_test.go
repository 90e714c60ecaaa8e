package kernel

import (
	"math"
	"math/rand"
	"testing"
)

func TestUnitsRoundsAndNoticesLargeNumbers(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for _, n := range lengths {
		src, dst := make([]float64, n), make([]float64, n)
		for i := range src {
			src[i] = float64(r.Int63n(2e15)-1e15) / 1000 / math.Pow10(r.Intn(18))
		}
		if !Units(dst, src, 1000, 1e15) {
			t.Fatalf("%d values seem too large", n)
		}
		for i, x := range src {
			if want := math.RoundToEven(x*1000) + 0; math.Float64bits(dst[i]) != math.Float64bits(want) {
				t.Fatalf("%v has %v units, not %v", x, dst[i], want)
			}
		}
		for _, large := range []float64{1e12 + 1, -1e12 - 1, 1e300, math.Inf(-1), math.NaN()} {
			if n == 0 {
				break
			}
			at := r.Intn(n)
			src[at] = large
			if Units(dst, src, 1000, 1e15) {
				t.Errorf("%v fits, at %d of %d", large, at, n)
			}
			src[at] = 0
		}
	}
}

func TestRoundHalfAwayRoundsTheShortestDigits(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for _, n := range lengths {
		src, want, dst := make([]float64, n), make([]float64, n), make([]float64, n)
		for i := range src {
			thousandths, sign := r.Int63n(int64(math.Pow10(1+r.Intn(14)))), float64(1-2*r.Intn(2))
			src[i], want[i] = sign*float64(thousandths)/1000, sign*float64((thousandths+5)/10)/100+0
		}
		RoundHalfAway(dst, src, 100)
		for i, x := range src {
			if math.Float64bits(dst[i]) != math.Float64bits(want[i]) {
				t.Fatalf("%v is rounded to %v, not %v", x, dst[i], want[i])
			}
		}
	}
}

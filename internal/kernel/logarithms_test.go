package kernel

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestLogAndExpAreThoseOfPackageMath(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	src := []float64{0, -1, 1, 2, math.NaN(), math.Inf(1), math.Inf(-1), 5e-324, 0x1p-1022, math.MaxFloat64, 700, -700, 710, -746}
	for _, x := range []float64{math.Sqrt2, math.Sqrt2 / 2, 1, math.Ln2 / 2, 1.5 * math.Ln2, -math.Ln2 / 2} {
		src = append(src, math.Nextafter(x, -9), x, math.Nextafter(x, 9))
	}
	for range 20_001 {
		src = append(src, math.Float64frombits(r.Uint64()), 1500*r.Float64()-750, 2*r.Float64())
	}
	for name, f := range map[string]struct {
		kernel func(dst, src []float64)
		plain  func(float64) float64
	}{"Log": {Log, math.Log}, "Exp": {Exp, math.Exp}} {
		got := slices.Clone(src)
		f.kernel(got, got)
		for i, x := range src {
			if want := f.plain(x); got[i] != want && !(math.IsNaN(got[i]) && math.IsNaN(want)) {
				t.Fatalf("%s(%v) is %v, want %v", name, x, got[i], want)
			}
		}
	}
}

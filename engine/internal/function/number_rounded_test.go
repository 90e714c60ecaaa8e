package function

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestRoundedValuesAreThoseThatRoundingKeeps(t *testing.T) {
	r, kept := rand.New(rand.NewPCG(1, 2)), 0
	for range 20_000 {
		x, scale := float64(r.Int64()>>r.IntN(64)*int64(1-2*r.IntN(2)))/math.Pow10(r.IntN(17)), r.IntN(16)
		if r.IntN(4) == 0 {
			x = math.Nextafter(x, 1)
		}
		if AreRounded([]float64{0, x}, scale) {
			kept++
			if sqltype.CutDigits(x, int64(scale), true) != x {
				t.Fatalf("%v has more than %d digits after the point", x, scale)
			}
		}
	}
	if kept < 1000 {
		t.Errorf("only %d values are rounded", kept)
	}
	for _, x := range []float64{math.Copysign(0, -1), math.Inf(1), math.NaN(), 1e15} {
		if AreRounded([]float64{x}, 2) {
			t.Errorf("%v counts as rounded", x)
		}
	}
}

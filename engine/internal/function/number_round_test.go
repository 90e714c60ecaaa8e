package function

import (
	"math"
	"math/rand"
	"testing"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestRoundAgreesWithTheDigits(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for range 20000 {
		digits := r.Int63n(16)
		x := float64((r.Int63n(2e15)-1e15)>>r.Intn(50)*5) / math.Pow10(int(digits)+1) // often a half
		for _, x := range []float64{x, math.Nextafter(x, 0), math.Nextafter(x, 2*x)} {
			if got, _ := roundFloat(x, digits); got != sqltype.CutDigits(x, digits, true) || got == 0 && math.Signbit(got) {
				t.Fatalf("ROUND(%v, %d) is %v", x, digits, got)
			}
		}
	}
}

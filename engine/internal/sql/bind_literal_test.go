package sql

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
)

func TestShortNumbersAreReadAsStrconvReadsThem(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 20000 {
		digits := fmt.Sprintf("%014d", r.Int64N(1e14)>>r.IntN(50))[r.IntN(14):]
		at, sign := r.IntN(len(digits)+1), []string{"", "-"}[r.IntN(2)]
		s := digits[:at] + "." + digits[at:]
		f, _ := strconv.ParseFloat(sign+s, 64)
		if v, ok := shortNumber(s, sign != ""); !ok || math.Float64bits(v.Float) != math.Float64bits(f) {
			t.Fatalf("%s%s is read as %v, %v", sign, s, v, ok)
		}
		n, _ := strconv.ParseInt(sign+digits, 10, 64)
		if v, ok := shortNumber(digits, sign != ""); !ok || v.Any() != any(n) {
			t.Fatalf("%s%s is read as %v, %v", sign, digits, v, ok)
		}
	}
	for _, s := range []string{"1e3", "0x1f", "1_000", "1234567890123456", "0.12345678901234567"} {
		if v, ok := shortNumber(s, false); ok {
			t.Errorf("%s is read as %v", s, v)
		}
	}
}

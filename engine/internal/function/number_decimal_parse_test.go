package function

import (
	"math"
	"math/big"
	"math/rand/v2"
	"strconv"
	"testing"
)

// The hardest numbers to round are next to the middle between two FLOATs.
func TestParseFloatRoundsLongNumbersCorrectly(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50_000 {
		x := r.Float64() * math.Pow10(r.IntN(24)-2)
		middle := new(big.Rat).Add(new(big.Rat).SetFloat64(x), new(big.Rat).SetFloat64(math.Nextafter(x, 1e300)))
		text := middle.Quo(middle, big.NewRat(2, 1)).FloatString(r.IntN(21))
		want, _ := strconv.ParseFloat(text, 64)
		if got, ok := ParseFloat(text); got != want || !ok {
			t.Fatalf("%s is read as %v, not %v", text, got, want)
		}
	}
}

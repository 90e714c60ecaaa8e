package decimal

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"
)

func TestNearestRoundsCorrectlyAroundTies(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 20_000 {
		scale := r.IntN(MaxDigits + 1)
		fraction := []float64{1, 2 - 0x1p-52, 1 + r.Float64(), 1 + r.Float64()}[r.IntN(4)]
		x := math.Ldexp(fraction, r.IntN(126)-scale*10/3)
		tie := new(big.Rat).SetFloat64((math.Nextafter(x, 2*x) - x) / 2)
		tie.Add(tie, new(big.Rat).SetFloat64(x))
		units := new(big.Int).Mul(tie.Num(), bigPower(scale))
		units.Quo(units, tie.Denom())
		far := new(big.Int).Rsh(units, uint(55+r.IntN(12)))
		for _, step := range []*big.Int{big.NewInt(-1), new(big.Int), big.NewInt(1), far, new(big.Int).Neg(far)} {
			n, _ := ofBig(new(big.Int).Add(units, step), int32(-scale))
			if want, _ := rat(n).Float64(); n.Nearest() != want {
				t.Fatalf("%s with the scale %d is %v, want %v", n, scale, n.Nearest(), want)
			}
		}
	}
}

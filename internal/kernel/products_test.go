package kernel

import (
	"math/rand/v2"
	"testing"
)

// Whole numbers make all sums exact, in whatever order they are added.
func TestSumProductsEqualsAPlainLoop(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for n := range 200 {
		var want Products
		a, b := make([]float64, n), make([]float64, n)
		for i := range a {
			x, y := float64(r.IntN(2001)-1000), float64(r.IntN(2001)-1000)
			a[i], b[i], want = x, y, Products{want.AB + x*y, want.AA + x*x, want.BB + y*y, want.Distance + (x-y)*(x-y)}
		}
		if got := SumProducts(a, b); got != want {
			t.Errorf("%d values give %+v, want %+v", n, got, want)
		}
	}
}

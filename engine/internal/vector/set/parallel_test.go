package set

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestCollectAllAddsWhatCollectAdds(t *testing.T) {
	defer func(old int) { minPart = old }(minPart)
	minPart = 8
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		lo, span := r.Int64N(1<<20)-1<<19, int64(1)<<r.IntN(20)
		xs := make([]int64, r.IntN(5000))
		for i := range xs {
			xs[i] = lo + r.Int64N(span)
		}
		if seed%2 == 0 {
			slices.Sort(xs)
		}
		if seed%7 == 0 { // some numbers are beyond the bounds
			span /= 4
		}
		all, simple := NewCollector(lo, lo+span), NewCollector(lo, lo+span)
		if err := CollectAll(t.Context(), 1+r.IntN(16), all, xs); err != nil {
			t.Fatal(err)
		}
		Collect(simple, xs)
		if got, want := slices.Collect(all.Set().All()), slices.Collect(simple.Set().All()); !slices.Equal(got, want) {
			t.Fatalf("seed %d: got %d numbers, want %d", seed, len(got), len(want))
		}
	}
}

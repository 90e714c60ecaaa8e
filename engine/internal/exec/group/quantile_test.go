package group

import (
	"math/rand"
	"slices"
	"testing"
)

func TestSelectingAgreesWithSorting(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	var s selector
	for range 2000 {
		v := make([]float64, 1+r.Intn(1+r.Intn(1500)))
		kinds := 1 + r.Intn(2000)
		for i := range v {
			v[i] = float64(r.Intn(kinds))
			switch {
			case kinds%5 == 0: // ascending runs
				v[i] = float64(i % kinds)
			case kinds%7 == 0:
				v[i] = r.ExpFloat64()
			}
		}
		sorted := slices.Sorted(slices.Values(v))
		k := r.Intn(len(v))
		lo, hi := s.pair(v, k)
		if lo != sorted[k] || hi != sorted[min(k+1, len(v)-1)] {
			t.Fatalf("values %d and %d of %d: %v, %v, want %v, %v", k, k+1, len(v), lo, hi, sorted[k], sorted[min(k+1, len(v)-1)])
		}
	}
}

func TestQuantilesOfRunsAreThoseOfSortedValues(t *testing.T) {
	r := rand.New(rand.NewSource(7))
	for _, c := range []struct {
		name  string
		value func(i int) float64
	}{
		{"random", func(int) float64 { return r.NormFloat64() }},
		{"falling", func(i int) float64 { return float64(-i) }},
		{"equal", func(int) float64 { return 3 }},
		{"two", func(i int) float64 { return float64(i % 2) }},
		{"periodic", func(i int) float64 { return float64(i % 32) }},
		{"half equal", func(i int) float64 { return float64(i%2) * r.Float64() }},
		{"half equal at the end", func(i int) float64 { return float64(i%2) * -r.Float64() }},
	} {
		v := make([]float64, (1+r.Intn(4))*longFrom+2*r.Intn(500))
		for i := range v {
			v[i] = c.value(i)
		}
		before, sorted := slices.Clone(v), slices.Sorted(slices.Values(v))
		runs := slices.Collect(slices.Chunk(v, 1+r.Intn(3000)))
		var s selector
		for _, p := range []float64{0, 1e-4, .25, .5, .99, 1} {
			k, _ := rankOf(p, len(v))
			want := [2]float64{sorted[k], sorted[min(k+1, len(v)-1)]}
			lo, hi, ok, err := s.pairOfRuns(t.Context(), 1+r.Intn(4), valueRuns{runs, len(v)}, k)
			if got := [2]float64{lo, hi}; !ok || got != want {
				t.Errorf("%s, %v: %v, %v, %v, want %v", c.name, p, got, ok, err, want)
			}
		}
		if !slices.Equal(v, before) {
			t.Errorf("%s: the runs have changed", c.name)
		}
	}
}

package sorting

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestTheOrderIsThatOfPackageSlices(t *testing.T) {
	byTens := func(a, b int) int { return cmp.Compare(a/10, b/10) }
	for _, n := range []int{0, 1, 5, 500} {
		got := rand.New(rand.NewPCG(1, 2)).Perm(n)
		want := slices.SortedStableFunc(slices.Values(got), byTens)
		Stable(got, byTens)
		if !slices.Equal(got, want) {
			t.Errorf("Stable gives %v, want %v", got, want)
		}
		Sort(got, cmp.Compare[int])
		if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("Sort gives %v", got)
		}
	}
}

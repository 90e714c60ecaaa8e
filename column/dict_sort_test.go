package column

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestStringsWithLongCommonPartsAreSorted(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	parts := []string{"", "\x00", "\x00\x00\x00\x00\x00\x00\x00\x00", "a", "\xff", "https://www.", strings.Repeat("x", 130)}
	for _, n := range []int{0, 1, 13, 255, 5000} {
		strs := make([]string, n)
		for i := range strs {
			for range r.IntN(7) {
				strs[i] += parts[r.IntN(len(parts))]
			}
		}
		got := make([]string, n)
		for i, code := range sortStrings(strs) {
			got[i] = strs[code]
		}
		slices.Sort(strs)
		if !slices.Equal(got, strs) {
			t.Errorf("%d strings are in another order", n)
		}
	}
}

package column

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

func TestDictValuesAndIndexOfARange(t *testing.T) {
	r, strs := rand.New(rand.NewPCG(1, 2)), []string{""}
	for i := range 120 {
		strs = append(strs, strconv.Itoa(i))
	}
	for range 2000 {
		r.Shuffle(len(strs), func(i, j int) { strs[i], strs[j] = strs[j], strs[i] })
		n := 1 + r.IntN(len(strs))
		hi, s := r.IntN(n+1), strs[r.IntN(len(strs))]
		lo := r.IntN(hi + 1)
		want := lo + slices.Index(append(slices.Clone(strs[lo:hi]), s), s)
		for _, d := range []*Dict{NewDict(strs[:n]), newTextDict(joinStrings(strs[:n]))} {
			got := make([]string, hi-lo)
			d.Values(got, lo)
			if !slices.Equal(got, strs[lo:hi]) || d.Index(s, lo, hi) != want {
				t.Fatalf("%q from %d to %d: %q, and %q at %d", strs[:n], lo, hi, got, s, d.Index(s, lo, hi))
			}
		}
	}
}

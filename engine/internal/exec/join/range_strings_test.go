package join

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestSortedStringsAgreeWithABinarySearch(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	pieces := []string{"", "\x00", "a", "b", "\xff", "aaaaaaaa", strings.Repeat("\xff", 8)}
	random := func() (s string) {
		for range r.IntN(4) {
			s += pieces[r.IntN(len(pieces))]
		}
		return s
	}
	for size := range 300 {
		prefix, all := random(), make([]string, size%40)
		for i := range all {
			all[i] = prefix + random()
		}
		all = slices.Compact(slices.Sorted(slices.Values(all)))
		x := newSortedStrings(all)
		for range 50 {
			for _, s := range []string{random(), prefix + random()} {
				want, isThere := slices.BinarySearch(all, s)
				if got, found := x.search(s); got != want || found != isThere {
					t.Fatalf("%q in %q: got %d, %v, want %d, %v", s, all, got, found, want, isThere)
				}
			}
		}
	}
}

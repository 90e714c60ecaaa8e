package summary

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestFoldSeesEachListAsItIs(t *testing.T) {
	const chunks = 3*GroupChunks + 5
	c, r := NewCache(chunks), rand.New(rand.NewPCG(1, 1))
	concat := func(a, b []int) []int { return slices.Concat(a, b) }
	for round := range 200 {
		list := Chunks(chunks)[r.IntN(2)*r.IntN(chunks):]
		for range r.IntN(3) { // gaps, repeats and disorder
			list = slices.Clone(list)
			list[r.IntN(len(list))] = r.IntN(chunks)
		}
		if got := Fold(c, Key{}, list, slices.Clone, concat); !slices.Equal(got, list) {
			t.Fatalf("round %d: Fold has seen other chunks", round)
		}
	}
}

func TestOnlyTheLastVariantStays(t *testing.T) {
	c := NewCache(MinChunks)
	for _, v := range []string{"a", "b", "a"} {
		if got := Whole(c, Key{Variant: v}, func() string { return v }); got != v || len(c.whole.all) != 1 {
			t.Errorf("got %q for %q, among %d summaries", got, v, len(c.whole.all))
		}
	}
}

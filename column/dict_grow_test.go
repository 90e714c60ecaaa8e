package column

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestAGrowingDictionaryKeepsItsCodes(t *testing.T) {
	for seed := range testsize.Of[uint64](2, 10, 30) {
		r := rand.New(rand.NewPCG(seed, 1))
		random := func(most int) *Dict {
			strs := make([]string, r.IntN(most))
			for i := range strs {
				strs[i] = fmt.Sprint("text", r.IntN(4*most))
			}
			slices.Sort(strs)
			if strs = slices.Compact(strs); len(strs) == 0 {
				return nil
			}
			return NewDict(strs)
		}
		g := NewDictGrower(random(1 + r.IntN(3000)))
		var versions []*Dict
		for range 40 {
			more := []*Dict{random(1 + r.IntN(60)), random(1 + r.IntN(60))}
			if r.IntN(10) == 0 {
				more = append(more, random(4000))
			}
			codes := g.Add(more...)
			d := g.Dict()
			for i, old := range more {
				for c := range uint32(old.size()) {
					code := c
					if codes[i] != nil {
						code = codes[i][c]
					}
					if d.Value(code) != old.Value(c) {
						t.Fatalf("%q became %q", old.Value(c), d.Value(code))
					}
				}
			}
			versions = append(versions, d)
		}
		last := g.Dict()
		for _, d := range versions {
			for c := range uint32(d.size()) {
				if d.Value(c) != last.Value(c) {
					t.Fatalf("code %d was %q and is %q", c, d.Value(c), last.Value(c))
				}
			}
			if d != nil && !slices.Equal(d.Order(), sortStrings(d.Strings())) {
				t.Fatal("the order of the strings is wrong")
			}
		}
	}
}

// size is Len, also of no dictionary.
func (d *Dict) size() int {
	if d == nil {
		return 0
	}
	return d.Len()
}

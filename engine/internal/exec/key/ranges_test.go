package key

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestRangesFindWhatASearchFinds(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		shift := r.IntN(64)
		number := func() int64 {
			if r.IntN(20) == 0 {
				return []int64{math.MinInt64, math.MinInt64 + 1, 0, math.MaxInt64 - 1, math.MaxInt64}[r.IntN(5)]
			}
			return int64(r.Uint64()) >> shift
		}
		from := make([]int64, r.IntN(12))
		v := &vector.Vec{Type: column.Int}
		for i := range from {
			from[i] = number()
			v.Int = append(v.Int, from[i]-1, from[i], from[i]+1)
		}
		slices.Sort(from)
		v.Int = append(v.Int, number(), number(), math.MinInt64, math.MaxInt64)
		ranges := NewRanges(from)
		for i, got := range ranges.Find(nil, v) {
			x := v.Int[i]
			want := sort.Search(len(from), func(k int) bool { return from[k] > x })
			same, ok := ranges.Same(&vector.Vec{Type: column.Int, Int: []int64{x, x}})
			if int(got) != want || !ok || same != got {
				t.Fatalf("%d is in range %d and %d of %v, want %d", x, got, same, from, want)
			}
		}
	}
}

package set

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestASetInPiecesIsLikeAnyOther(t *testing.T) {
	const span = 128 << pageBits
	r := rand.New(rand.NewPCG(1, 2))
	for _, lo := range []int64{0, -span / 2, 12345, math.MinInt64, math.MaxInt64 - span} {
		xs := []int64{lo, lo + span}
		for range 20 {
			edge := lo + (1+r.Int64N(126))<<pageBits
			for range 100 {
				xs = append(xs, edge-70+r.Int64N(140))
			}
		}
		s, want := InPieces(xs), Of(xs...)
		if s == nil || s.Len() != want.Len() || !s.Equal(want) || !slices.Equal(slices.Collect(s.All()), slices.Collect(want.All())) {
			t.Fatalf("from %d: other members", lo)
		}
		var near []int64
		for _, x := range xs {
			near = append(near, x-1, x, x+r.Int64N(1<<r.IntN(20)))
		}
		for _, vals := range [][]int64{near, slices.Sorted(slices.Values(near)), near[6:200]} {
			m := make([]uint64, (len(vals)+63)/64)
			for i := range vals {
				m[i/64] |= uint64(min(i%5, 1)) << (i % 64)
			}
			LookUpPieces(s.Table(), m, vals)
			for i, x := range vals {
				has, to := want.Has(x), x+r.Int64N(1<<r.IntN(20))
				if (m[i/64]>>(i%64)&1 == 1) != (has && i%5 > 0) || s.Has(x) != has || s.Table().Has(x) != has || s.Within(x, to) != want.Within(x, to) {
					t.Fatalf("from %d: wrong about %d, or up to %d", lo, x, to)
				}
				var part Table
				part.Words, part.Base = s.Table().WordsBetween(x, to)
				if x <= to && part.Words != nil && (part.Has(x) != has || part.Has(to) != want.Has(to)) {
					t.Fatalf("from %d: the table between %d and %d is wrong", lo, x, to)
				}
			}
		}
		changed := s.Clone()
		changed.Add(lo + 1)
		changed.AndNot(s)
		if !changed.Equal(Of(lo+1)) || s.Has(lo+1) {
			t.Errorf("from %d: a change gives %v", lo, slices.Collect(changed.All()))
		}
	}
	if InPieces([]int32{1, 1 << pageBits}) != nil || InPieces([]int64{math.MinInt64, math.MaxInt64}) != nil {
		t.Error("pieces without gaps, or with too many pages")
	}
}

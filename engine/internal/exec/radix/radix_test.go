package radix

import (
	"cmp"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

func randomKey(r *rand.Rand, n int) Key {
	k := Key{Desc: r.IntN(2) == 0}
	texts, nulls, shift := r.IntN(2) == 0, r.IntN(2) == 0, r.IntN(64)
	parts := []string{"", "\x00", "\xff", "a", "1234567", "12345678", "a long common prefix"}
	for range n {
		if texts {
			k.Texts = append(k.Texts, parts[r.IntN(7)]+parts[r.IntN(7)]+parts[r.IntN(7)])
		} else {
			k.Words = append(k.Words, []uint64{0, math.MaxUint64, r.Uint64() >> shift}[r.IntN(3)])
		}
		if nulls {
			k.Null = append(k.Null, r.IntN(5) == 0)
		}
	}
	return k
}

func compare(keys []Key, a, b int32) (order int) {
	for _, k := range keys {
		switch x, y := k.Null != nil && k.Null[a], k.Null != nil && k.Null[b]; {
		case x && y:
		case x:
			order = -1
		case y:
			order = 1
		case k.Words != nil:
			order = cmp.Compare(k.Words[a], k.Words[b])
		default:
			order = cmp.Compare(k.Texts[a], k.Texts[b])
		}
		if order != 0 && k.Desc {
			return -order
		} else if order != 0 {
			return order
		}
	}
	return 0
}

func TestSortIsStableAndRanksTies(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var s Sorter
	for _, n := range append(slices.Repeat([]int{0, 1, 2, fewRows, 700}, 30), stepRows+9) {
		keys := []Key{randomKey(r, n), randomKey(r, n), randomKey(r, n)}[:1+r.IntN(3)]
		rows := Numbered(nil, n)
		if err := s.Sort(rows, keys, t.Context().Err); err != nil {
			t.Fatal(err)
		}
		for i := 1; i < n; i++ {
			a, b := rows[i-1], rows[i]
			order := compare(keys, a.Row, b.Row)
			if order > 0 || order < 0 && b.Order != uint64(i) || order == 0 && (a.Row >= b.Row || a.Order != b.Order) {
				t.Fatalf("entry %d of %d is %v after %v, which compare as %d", i, n, b, a, order)
			}
		}
	}
}

func TestSortEndsWhenStopped(t *testing.T) {
	keys := []Key{{Words: make([]uint64, checkRows)}}
	if err := new(Sorter).Sort(Numbered(nil, checkRows), keys, func() error { return io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("got %v", err)
	}
}

package bloom

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestFilterFindsAllRowsAndFewOthers(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, n := range []int{0, 1, 63, 64, 8193, 30_000} {
		for _, step := range []int64{1, 1000, 1 << 40} {
			hashOf := func(i int) uint64 { return Add(0, column.IntValue(int64(i)), step) }
			hashes := make([]uint64, n)
			for row := range hashes {
				hashes[row] = hashOf(r.IntN(4 * n))
			}
			f := New(hashes)
			for keys := range min(n, 5) {
				wanted := hashes[n-1-keys:]
				rows := f.Rows(wanted)
				for row, h := range hashes {
					if slices.Contains(wanted, h) && !slices.Contains(rows, int32(row)) {
						t.Fatalf("%d rows: row %d is not among %v", n, row, rows)
					}
				}
				if !slices.IsSorted(rows) || len(rows) > 20 {
					t.Errorf("%d rows: %d keys give %v", n, len(wanted), rows)
				}
			}
			passed := 0
			for i := range 20_000 {
				if f.MayHave(hashOf(4*n + i)) {
					passed++
				}
			}
			if passed > 100 {
				t.Errorf("%d rows, step %d: %d of 20000 absent keys pass", n, step, passed)
			}
		}
	}
}

func TestArraysHashAsTheirValues(t *testing.T) {
	for _, limit := range []int64{100, 30_000, 1 << 30, math.MaxInt64} {
		for _, valueOf := range []func(int64) column.Value{
			column.IntValue,
			func(x int64) column.Value { return column.BoolValue(x > 0) },
			func(x int64) column.Value { return column.FloatValue(float64(x)) },
			func(x int64) column.Value { return column.StringValue(strconv.FormatInt(x, 36)[1:]) },
		} {
			values := []column.Value{valueOf(-limit), valueOf(0), column.Null(valueOf(0).Type), valueOf(limit)}
			b := column.NewBuilder(values[0].Type, nil)
			for _, v := range values {
				b.Append(v)
			}
			hashes := []uint64{7, 7, 7, 7}
			AddArray(hashes, b.Finish(), 3)
			for row, v := range values {
				if v.Valid && hashes[row] != Add(7, v, 3) {
					t.Errorf("%v has another hash in an array", v)
				}
			}
		}
	}
	for _, x := range []float64{0, math.NaN()} {
		if Add(0, column.FloatValue(x), 1) != Add(0, column.FloatValue(math.Copysign(x, -1)), 1) {
			t.Errorf("the hash of %v depends on its sign", x)
		}
	}
}

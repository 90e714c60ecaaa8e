package exec

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Keys that lie far apart are ranked, and those that lie further apart are hashed.
func TestJoinsOfSpreadKeysFindWhatNestedLoopsFind(t *testing.T) {
	for seed, gap := range []int64{31, 1001, 2047, 1 << 40} {
		r := rand.New(rand.NewPCG(uint64(seed), 2))
		left, right := joinRows(r, 50, 130), joinRows(r, 40, 100)
		for i, row := range right[:len(right)*(seed%2)] {
			row[0] = column.IntValue(int64(2*i - 40)) // unique
		}
		for _, row := range slices.Concat(left, right) {
			row[0].Int *= gap
		}
		for i, on := range []plan.Expr{
			compareColumns("=", 0, 0), compareColumns("<=>", 0, 0), plan.And(compareColumns("=", 0, 0), compareColumns("=", 3, 3)),
		} {
			for _, c := range someJoinCases(seed+i, testsize.Of(15, 3, 1)) {
				n := &plan.Join{Kind: c.kind, KeepLeft: c.keepLeft, KeepRight: c.keepRight, BuildLeft: c.buildLeft, On: on,
					Left: scanAll(newTable(joinFields, left, 7)), Right: scanAll(newTable(joinFields, right, 11))}
				want, err := naiveJoin(n, left, right)
				got, gotErr := collectErr(t.Context(), n, Options{Threads: 2})
				if (err == nil) != (gotErr == nil) || err == nil && !slices.Equal(texts(got), texts(want)) {
					t.Fatalf("%v with gaps of %d: %v, %v, want %v, %v", n, gap, got, gotErr, want, err)
				}
			}
		}
	}
}

// Unique keys in their order need no table, and the rows of a key may fill several batches.
func TestJoinsOfSortedKeysFindEachPair(t *testing.T) {
	fields := []column.Field{{Name: "k", Type: column.Int}, {Name: "row", Type: column.Int}}
	for seed, c := range []struct{ gap, repeats int }{{1, 1}, {2, 1}, {100, 1}, {100, 3}, {1 << 40, 1}, {1 << 40, 5}, {1 << 40, 2500}, {1, 2500}} {
		r := rand.New(rand.NewPCG(uint64(seed), 3))
		var build, probe [][]column.Value
		rows, want := map[int64][]int64{}, [][2]int64{}
		for i := range int64(5000) {
			k := (i/int64(c.repeats) - 1) * int64(c.gap)
			build, rows[k] = append(build, []column.Value{column.IntValue(k), column.IntValue(i)}), append(rows[k], i)
		}
		for i := range int64(5000/c.repeats + 9) {
			k := column.IntValue(int64((r.IntN(5000/c.repeats+4)-3)*c.gap + r.IntN(9)/8))
			if r.IntN(50) == 0 {
				k = column.Null(column.Int)
			}
			probe = append(probe, []column.Value{k, column.IntValue(i)})
			if k.Valid {
				for _, row := range rows[k.Int] {
					want = append(want, [2]int64{i, row})
				}
			}
		}
		on, _ := plan.NewCall("=", &plan.Column{T: column.Int}, &plan.Column{Index: 2, T: column.Int})
		n := &plan.Join{KeepLeft: true, Left: scanAll(newTable(fields, probe, 3000)), Right: scanAll(newTable(fields, build, 999)), On: on}
		var got [][2]int64
		for _, row := range collect(t, n, 2) {
			if row[3].Valid {
				got = append(got, [2]int64{row[1].Int, row[3].Int})
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%+v: %d pairs, want %d others", c, len(got), len(want))
		}
	}
}

// The 10^10 pairs of these rows would outlast the test.
func TestSemiJoinsDoNotListThePairsOfAKey(t *testing.T) {
	fields := []column.Field{{Name: "k", Type: column.Int}}
	on, _ := plan.NewCall("=", &plan.Column{T: column.Int}, &plan.Column{Index: 1, T: column.Int})
	for _, gap := range []int64{1, 1 << 40} {
		side := func(keys ...int64) plan.Node {
			rows := make([][]column.Value, 150_000)
			for i := range rows {
				rows[i] = []column.Value{column.IntValue(keys[i%3] * gap)}
			}
			return scanAll(newTable(fields, rows, 60_000))
		}
		left, right := side(1, 1, 2), side(1, 3, 1)
		for kind, want := range map[plan.JoinKind]int{plan.Semi: 100_000, plan.Anti: 50_000} {
			for _, buildLeft := range []bool{false, true} {
				n := &plan.Join{Kind: kind, Left: left, Right: right, On: on, BuildLeft: buildLeft}
				if got := len(collect(t, n, 2)); got != want {
					t.Errorf("%v: %d rows, want %d", n, got, want)
				}
			}
		}
	}
}

package exec

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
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
		for _, on := range []plan.Expr{
			compareColumns("=", 0, 0), compareColumns("<=>", 0, 0), plan.And(compareColumns("=", 0, 0), compareColumns("=", 3, 3)),
		} {
			for _, c := range joinCases() {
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

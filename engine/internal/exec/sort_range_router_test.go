package exec

import (
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestRangeRouterAgreesWithComparingValues(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	domains := [][]column.Value{
		{column.Null(column.Bool), column.BoolValue(false), column.BoolValue(true)},
		{column.Null(column.Int), column.IntValue(math.MinInt64), column.IntValue(0), column.IntValue(1), column.IntValue(math.MaxInt64)},
		{column.Null(column.Float), column.FloatValue(math.Copysign(0, -1)), column.FloatValue(0), column.FloatValue(-2), column.FloatValue(0.5)},
		{column.Null(column.String), column.StringValue(""), column.StringValue("\x00"), column.StringValue("the same 1"), column.StringValue("the same 2")},
	}
	for range 300 {
		rows, parts := make([][]column.Value, 200), make([]uint8, 200)
		var keys []plan.SortKey
		var vecs []*vector.Vec
		for range 1 + r.IntN(5) {
			domain := domains[r.IntN(len(domains))]
			v := vector.Make(domain[0].Type, len(rows))
			for i := range rows {
				x := domain[r.IntN(len(domain))]
				v.Set(i, x)
				rows[i] = append(rows[i], x)
			}
			keys, vecs = append(keys, plan.SortKey{Expr: &plan.Column{T: v.Type}, Desc: r.IntN(2) == 0}), append(vecs, v)
		}
		splitters := Splitters(slices.Clone(rows), keys, 1<<r.IntN(8))
		if err := RangeRouter(keys, splitters)(vecs, parts); err != nil {
			t.Fatal(err)
		}
		for i, row := range rows {
			at, equal := sort.Find(len(splitters), func(s int) int { return compareKeys(keys, func(k int) column.Value { return row[k] }, splitters[s]) })
			if int(parts[i]/2) != at || parts[i]%2 == 1 != equal {
				t.Fatalf("%v goes to %d among %v, by %v", row, parts[i], splitters, keys)
			}
		}
	}
}

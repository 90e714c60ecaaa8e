package exec

import (
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

func TestAggregateByKeyRangesGivesTheSameGroups(t *testing.T) {
	fields := []column.Field{{Name: "k", Type: column.Int}, {Name: "x", Type: column.Int}}
	for name, c := range map[string]struct {
		odd    column.Value // the key of one row in the middle
		splits bool
	}{
		"sorted":     {column.IntValue(300 << 20), true},
		"a late row": {column.IntValue(7 << 20), true},
		"a NULL":     {column.Null(column.Int), false},
	} {
		r := rand.New(rand.NewPCG(1, 2))
		var rows [][]column.Value
		for i := range int64(1800) { // groups lie across chunks
			rows = append(rows, []column.Value{column.IntValue(i / 3 << 20), column.IntValue(r.Int64N(5))})
		}
		rows[901][0] = c.odd
		table, o := newTable(fields, rows, 20), Options{Threads: 2, Trial: Trial{RangeGroups: 1}}
		for _, text := range []string{
			"SELECT k, SUM(x), COUNT(DISTINCT x), FIRST(x), GROUP_CONCAT(x) FROM t GROUP BY k ORDER BY k",
			"SELECT x, k, COUNT(*) FROM t WHERE x <> 2 GROUP BY x, k ORDER BY 3 DESC, 1, 2 LIMIT 50",
		} {
			n, splits := optimised(t, text, table), false
			plan.Transform(n, func(n plan.Node) plan.Node {
				if a, ok := n.(*plan.Aggregate); ok {
					splits = splits || (&query{opt: o, threads: o.Threads}).byKeyRanges(a) != nil
				}
				return n
			})
			got, err := collectErr(t.Context(), n, o)
			if err != nil || splits != c.splits {
				t.Fatalf("%s: %s is split: %t, %v", name, text, splits, err)
			}
			checkRows(t, got, collect(t, n, 1))
		}
	}
}

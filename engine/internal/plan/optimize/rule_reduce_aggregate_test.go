package optimize_test

import (
	"fmt"
	"math"
	"math/rand"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

func TestReducedAggregatesGiveTheSameRowsAndErrors(t *testing.T) {
	reduced, failed := 0, 0
	for seed := range int64(300) {
		g := generator{rand.New(rand.NewSource(seed))}
		tab := g.makeTable()
		if len(tab.chunks) > 0 && seed%3 == 0 {
			tab.chunks[0][0][seed%2] = column.IntValue(math.MaxInt64 - 3)
		}
		var keys, sums []string
		for range g.Intn(4) {
			keys = append(keys, g.pick("a", "a", "b", "a - 1", "a * b + 7", "'x'", "f", "f + 1", "b + NULL"))
		}
		for range 1 + g.Intn(4) {
			sums = append(sums, fmt.Sprintf("SUM(%s)", g.pick("b", "b + 5", "9 - b", "b - 2", "b + NULL", "a + 1", "f + 1", "b + 0.5", "DISTINCT b + 1")))
		}
		query := "SELECT " + strings.Join(append(keys[:len(keys):len(keys)], sums...), ", ") + " FROM t WHERE " + g.pick("TRUE", "a > 3", "a > 99")
		if keys != nil {
			query += " GROUP BY " + "1, 2, 3"[:3*len(keys)-2]
		}
		plain := optimize.MergeProjects(optimize.SimplifyAll(bind(t, query, tab)))
		n := optimize.ReduceAggregates(plain)
		want, wantErr := run(plain)
		got, err := run(n)
		if text(got, false) != text(want, false) || (err == nil) != (wantErr == nil) || fmt.Sprint(n.Fields()) != fmt.Sprint(plain.Fields()) {
			t.Fatalf("%s\ngot %v, %v\nwant %v, %v\n%s", query, got, err, want, wantErr, plan.Format(n))
		}
		if n != plain {
			reduced++
		}
		if err != nil {
			failed++
		}
	}
	if reduced < 50 || failed < 10 {
		t.Errorf("only %d plans were reduced, and %d overflowed", reduced, failed)
	}
}

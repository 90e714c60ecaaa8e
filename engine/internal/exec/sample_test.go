package exec

import (
	"context"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

func TestSample(t *testing.T) {
	fields := []column.Field{{Name: "n", Type: column.Int}}
	var rows [][]column.Value
	for i := range int64(100_000) {
		rows = append(rows, []column.Value{column.IntValue(i)})
	}
	n := &plan.Column{Name: "n", T: column.Int}
	compare := func(x plan.Expr, name string, k int64) plan.Expr {
		e, err := plan.NewCall(name, x, &plan.Const{Value: column.IntValue(k)})
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	random, err := plan.NewCall("RAND")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		cond     plan.Expr
		from, to float64
		ok       bool
	}{
		{compare(compare(n, "%", 10), "<", 3), 0.29, 0.31, true},
		{compare(n, "<", 50_000), 0.4, 0.6, true}, // the rows come from all parts of the table
		{compare(n, "<", 0), 0, 0.0001, true},
		{compare(random, "<", 1), 0, 0, false},
	} {
		s := scanAll(newTable(fields, rows, 25_000))
		s.Filter = c.cond
		part, ok := Sample(s, func(s *plan.Scan) (rows, passed int) {
			rows, passed, err := CountSample(context.Background(), s, s.ChunkList())
			if err != nil {
				t.Error(err)
			}
			return rows, passed
		})
		if ok != c.ok || part < c.from || part > c.to {
			t.Errorf("%s: %v, %v, want %v to %v", c.cond, part, ok, c.from, c.to)
		}
	}
}

package exec

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// TestFirstGroups compares a top-k, which cuts groups off before they are materialized, with the
// first rows of a whole sort.
func TestFirstGroups(t *testing.T) {
	fields := []column.Field{{Name: "dense", Type: column.Int}, {Name: "sparse", Type: column.Int}, {Name: "v", Type: column.Int}, {Name: "big", Type: column.Int}}
	r := rand.New(rand.NewPCG(3, 3))
	var rows [][]column.Value
	for range 24_000 {
		k, v := r.Int64N(12_000), column.IntValue(r.Int64N(50))
		if r.IntN(200) == 0 {
			v = column.Null(column.Int)
		}
		rows = append(rows, []column.Value{column.IntValue(k), column.IntValue(k << 30), v, column.IntValue(0)})
	}
	for range 2 { // the sum of the last group overflows
		rows = append(rows, []column.Value{column.IntValue(12_000), column.IntValue(12_000 << 30), column.IntValue(1), column.IntValue(math.MaxInt64)})
	}
	table := newTable(fields, rows, 5000)
	grouped := func(key, summed int) plan.Node {
		a := &plan.Aggregate{
			Input: scanAll(table), Keys: []plan.Expr{columnOf(table, key)}, Names: []string{"k", "n", "sum"},
			Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}, {Func: aggregate.Sum, Args: []plan.Expr{columnOf(table, summed)}, T: column.Int}},
		}
		exprs := plan.ColumnsOf(a)
		slices.Reverse(exprs)
		return &plan.Project{Input: a, Exprs: exprs, Names: []string{"sum", "n", "k"}}
	}
	for round := range 24 {
		in := grouped(round%2, 2)
		columns := plan.ColumnsOf(in)
		keys, threads := []plan.SortKey{{Expr: columns[round/2%3], Desc: round/6%2 == 0}}, 1
		if round >= 12 { // the order is total, so threads do not change it
			keys, threads = append(keys, plan.SortKey{Expr: columns[2], Desc: true}), 2
		}
		limit := 1 + r.Int64N(200)
		want := collect(t, &plan.Limit{Input: &plan.Sort{Input: in, Keys: keys, Limit: -1}, Limit: limit}, threads)
		if got := collect(t, &plan.Sort{Input: in, Keys: keys, Limit: limit}, threads); !slices.EqualFunc(got, want, equalRows) {
			t.Fatalf("round %d: got %v, want %v", round, got, want)
		}
	}
	in := grouped(0, 3)
	n := &plan.Sort{Input: in, Keys: []plan.SortKey{{Expr: plan.ColumnsOf(in)[2]}}, Limit: 1}
	err := Each(context.Background(), n, Options{Threads: 1}, func(int, *vector.Batch) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "out of the range") {
		t.Errorf("a sum that overflows in a group beyond the limit gives the error %v", err)
	}
}

func TestDistinctKeepsEachOfManyStringsOnce(t *testing.T) {
	const distinct = 150_000
	fields, rows := []column.Field{{Name: "s", Type: column.String}}, make([][]column.Value, 2*distinct)
	for i := range rows {
		rows[i] = []column.Value{column.StringValue(strconv.Itoa(i % distinct))}
	}
	rows[len(rows)-1] = []column.Value{column.Null(column.String)}
	want := texts(append(rows[:distinct:distinct], rows[len(rows)-1]))
	n := &plan.Aggregate{Input: scanAll(newTable(fields, rows, 1<<15)), Names: []string{"s"},
		Keys: []plan.Expr{&plan.Column{Name: "s", T: column.String}}}
	if got := texts(collect(t, n, 3)); !slices.Equal(got, want) {
		t.Errorf("got %d strings, want %d", len(got), len(want))
	}
}

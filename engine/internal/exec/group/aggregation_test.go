package group

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// everyAgg returns every aggregate of every column that it takes. No test value makes one overflow.
func everyAgg(tab *fakeTable) []plan.Agg {
	var aggs []plan.Agg
	add := func(kind *aggregate.Func, t column.Type, args ...plan.Expr) *plan.Agg {
		aggs = append(aggs, plan.Agg{Func: kind, Args: args, T: t})
		return &aggs[len(aggs)-1]
	}
	add(aggregate.Count, column.Int)
	for _, f := range tab.fields {
		c := tab.col(f.Name)
		add(aggregate.Count, column.Int, c)
		add(aggregate.Count, column.Int, c).Distinct = true
		add(aggregate.Min, f.Type, c)
		add(aggregate.Max, f.Type, c)
		add(aggregate.AnyValue, f.Type, c)
		add(aggregate.Last, f.Type, c)
		add(aggregate.ArgMax, f.Type, c, tab.col("tinynull"))
		add(aggregate.ArgMin, f.Type, c, tab.col("code"))
		add(checksum, column.Int, c)
		add(checksum, column.Int, c).Distinct = true
		add(aggregate.GroupConcat, column.String, c).Separator = ", "
		a := add(aggregate.GroupConcat, column.String, c)
		a.Distinct, a.OrderBy = true, []plan.SortKey{{Expr: tab.col("code"), Desc: true}, {Expr: tab.col("f")}}
		if fewValues[f.Name] {
			add(aggregate.ApproxCountDistinct, column.Int, c)
		}
		if f.Type == column.Bool {
			add(aggregate.BoolAnd, f.Type, c)
			add(aggregate.BoolOr, f.Type, c)
			add(aggregate.Sum, column.Int, &plan.Cast{X: c, To: column.Int})
			continue
		}
		if f.Type == column.String || strings.HasPrefix(f.Name, "whole") {
			continue
		}
		add(aggregate.Sum, f.Type, c)
		add(aggregate.Sum, f.Type, c).Distinct = true
		add(aggregate.Avg, column.Float, c)
		for _, k := range []*aggregate.Func{aggregate.StddevPop, aggregate.StddevSamp, aggregate.VarPop, aggregate.VarSamp} {
			add(k, column.Float, c)
		}
		add(aggregate.Corr, column.Float, c, tab.col("tinynull"))
		add(aggregate.Corr, column.Float, tab.col("g"), c)
		add(aggregate.CovarPop, column.Float, c, tab.col("tinynull"))
		add(aggregate.CovarSamp, column.Float, tab.col("g"), c)
		add(aggregate.Corr, column.Float, tab.col("tiny"), c)
		for _, q := range []float64{0, 0.25, 0.5, 1} {
			add(aggregate.Quantile, column.Float, c).Param = q
		}
		a = add(aggregate.Quantile, column.Float, c)
		a.Param, a.Distinct = 0.5, true
	}
	add(aggregate.Count, column.Int, tab.col("tiny"), tab.col("code")).Distinct = true
	return aggs
}

// fewValues has the columns with at most 192 values, which APPROX_COUNT_DISTINCT counts exactly.
var fewValues = map[string]bool{"flag": true, "tiny": true, "tinynull": true, "wholefew": true, "code": true, "overflow": true,
	"plain": true, "allnull": true, "allnullstr": true}

// topAggs returns aggregates with several rows for a group.
func topAggs(tab *fakeTable) [][]plan.Agg {
	var all [][]plan.Agg
	for _, f := range tab.fields {
		for _, k := range []int{1, 2, 3, 20} {
			c := tab.col(f.Name)
			all = append(all, []plan.Agg{
				{Func: aggregate.Largest, K: k, T: f.Type, Args: []plan.Expr{c}},
				{Func: aggregate.Count, T: column.Int},
			}, []plan.Agg{
				{Func: aggregate.Smallest, K: k, T: f.Type, Args: []plan.Expr{c}},
				{Func: aggregate.Largest, K: 2, T: column.Int, Args: []plan.Expr{tab.col("tinynull")}, Distinct: true},
			})
		}
	}
	return all
}

var keySets = [][]string{
	{}, {"flag"}, {"tiny"}, {"tinynull"}, {"small"}, {"medium"}, {"large"}, {"whole"}, {"wholefew"}, {"f"}, {"code"}, {"codes"},
	{"overflow"}, {"plain"}, {"allnull"}, {"allnullstr"}, {"code", "tiny"}, {"flag", "tinynull", "code"}, {"codes", "medium"},
	{"f", "g"}, {"wholefew", "flag"}, {"wholefew", "whole", "plain"}, {"overflow", "plain", "large", "f"},
	{"flag", "tiny", "tinynull", "small", "medium", "large", "code", "codes"},
}

func aggregateOf(tab *fakeTable, keys []string, aggs []plan.Agg) *plan.Aggregate {
	n := &plan.Aggregate{Input: tab.scan(), Aggs: aggs}
	for _, k := range keys {
		n.Keys, n.Names = append(n.Keys, tab.col(k)), append(n.Names, k)
	}
	for i := range aggs {
		n.Names = append(n.Names, aggs[i].String())
	}
	return n
}

// check compares an aggregate with the model.
func check(t *testing.T, n *plan.Aggregate, tab *fakeTable, data [][]column.Value, f feed) {
	t.Helper()
	got, kept, err := run(t, n, tab, data, f)
	if err != nil {
		t.Fatalf("%s: %v", n, err)
	}
	compareRows(t, n, got, model(t, n, kept))
}

var feeds = []feed{
	{workers: 1, window: 2048, keep: 1},
	{workers: 3, window: 100, keep: 1},
	{workers: 2, window: 77, keep: 0.5},
	{workers: 2, window: 256, keep: 0.9, computed: true},
	{workers: 2, window: 50, keep: 0.8, table: 1},
	{workers: 2, window: 20, keep: 1, table: 300},
	{workers: 2, window: 100, keep: 0},
	{workers: 3, window: 30, keep: 0.9, shared: true},
	{workers: 4, window: 20, keep: 1, table: 40, computed: true, shared: true},
}

func TestAggregatesOverEveryKindOfKey(t *testing.T) {
	for i, f := range feeds {
		t.Run(fmt.Sprintf("%+v", f), func(t *testing.T) {
			r := rand.New(rand.NewSource(int64(i)))
			tab, data := newTable(r, 350, 90)
			all := everyAgg(tab)
			for k, keys := range keySets {
				if (k+i)%testsize.Of(len(feeds), 2, 2) != 0 {
					continue // another feed tests the others
				}
				tab.noStats = !tab.noStats
				r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
				check(t, aggregateOf(tab, keys, all[:25]), tab, data, f)
				check(t, aggregateOf(tab, keys, nil), tab, data, f)
			}
		})
	}
}

func TestEachAggregateAlone(t *testing.T) {
	tab, data := newTable(rand.New(rand.NewSource(7)), 300, 90)
	for i, keys := range [][]string{{}, {"tinynull"}, {"overflow", "f"}} {
		for k, a := range everyAgg(tab) {
			if (k+i)%testsize.Of(6, 1, 1) != 0 {
				continue
			}
			check(t, aggregateOf(tab, keys, []plan.Agg{a}), tab, data, feeds[2])
		}
	}
}

func TestLargestAndSmallestGiveRows(t *testing.T) {
	tab, data := newTable(rand.New(rand.NewSource(3)), 300, 90)
	for i, keys := range [][]string{{}, {"tinynull"}, {"overflow", "f"}} {
		for k, aggs := range topAggs(tab) {
			if (k+i)%testsize.Of(3, 1, 1) != 0 {
				continue
			}
			check(t, aggregateOf(tab, keys, aggs), tab, data, feeds[2])
		}
	}
}

// TestResultsBesideLargestAreComputedOnce checks that a result with one value for a group is
// computed once, even if the group has many rows.
func TestResultsBesideLargestAreComputedOnce(t *testing.T) {
	const rows = 3 * vector.Size
	f := column.Field{Name: "f", Type: column.Float}
	tab := &fakeTable{fields: []column.Field{f}}
	values := make([]float64, rows)
	for i := range values {
		values[i] = float64(i)
	}
	tab.chunks = append(tab.chunks, []*column.Array{column.FromFloats(values, nil)})
	x := tab.col("f")
	for _, a := range []plan.Agg{
		{Func: aggregate.Quantile, Param: 0.5, T: column.Float, Args: []plan.Expr{x}},
		{Func: aggregate.GroupConcat, T: column.String, Args: []plan.Expr{x}},
	} {
		n := aggregateOf(tab, nil, []plan.Agg{{Func: aggregate.Largest, K: rows, T: column.Float, Args: []plan.Expr{x}}, a})
		g, err := New(n, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer g.Release()
		b := &vector.Batch{}
		for lo := 0; lo < rows; lo += vector.Size {
			b.SetWindow(tab.chunks[0], lo, vector.Size)
			if err := g.Worker(0).Push(b); err != nil {
				t.Fatal(err)
			}
		}
		if err := g.Finish(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := 0
		if err := g.Read(t.Context(), 0, 0, func(b *vector.Batch) error { got += b.Len(); return nil }); err != nil || got != rows {
			t.Fatalf("%d rows, %v", got, err)
		}
		// There must be a check for several values, not one for each row.
		if looks := g.readers[0].checks; looks > rows/10 {
			t.Errorf("%s: %d runs of values were read for %d rows", a.String(), looks, rows)
		}
	}
}

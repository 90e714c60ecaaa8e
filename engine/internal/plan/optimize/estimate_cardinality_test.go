package optimize_test

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// unevenTable has chunks of different sizes, as compaction and appends leave them.
type unevenTable struct {
	sizedTable
	chunks []column.Stats
}

func (t *unevenTable) Chunks() int                      { return len(t.chunks) }
func (t *unevenTable) ChunkRows(c int) int              { return int(t.chunks[c].Rows) }
func (t *unevenTable) ChunkStats(c, _ int) column.Stats { return t.chunks[c] }

func TestOneChunkOfAnotherSizeHardlyChangesDistinct(t *testing.T) {
	for name, c := range map[string]struct {
		usual, other column.Stats
		least, most  float64
	}{
		"large with few values": {column.Stats{Rows: 4000, Distinct: 3230}, column.Stats{Rows: 8000, Distinct: 2600}, 8500, 9500},
		"small and unique":      {column.Stats{Rows: 4000, Distinct: 10}, column.Stats{Rows: 20, Distinct: 20}, 20, 30},
	} {
		table := &unevenTable{chunks: []column.Stats{c.other}}
		table.fields, table.rows = []column.Field{{Name: "s", Type: column.String}}, int(c.other.Rows)
		for range 50 {
			table.chunks = append(table.chunks, c.usual)
			table.rows += int(c.usual.Rows)
		}
		got := optimize.Distinct(&plan.Scan{Table: table, Cols: []int{0}}, &plan.Column{T: column.String})
		if got < c.least || got > c.most {
			t.Errorf("%s: %.0f values, want %.0f to %.0f", name, got, c.least, c.most)
		}
	}
}

func TestAnAggregateThatPicksAValueHasNoMoreThanItsArgument(t *testing.T) {
	table := &unevenTable{chunks: []column.Stats{{Rows: 4000, Distinct: 10}}}
	table.fields, table.rows = []column.Field{{Name: "i", Type: column.Int}}, 4000
	scan, arg := &plan.Scan{Table: table, Cols: []int{0}}, &plan.Column{T: column.Int}
	for f, picks := range map[*aggregate.Func]bool{
		aggregate.Min: true, aggregate.Max: true, aggregate.AnyValue: true, aggregate.Sum: false,
	} {
		agg := plan.Agg{Func: f, Args: []plan.Expr{arg}, T: column.Int}
		n := &plan.Aggregate{Input: scan, Keys: []plan.Expr{arg}, Aggs: []plan.Agg{agg}, Names: []string{"i", "x"}}
		got := optimize.Distinct(n, &plan.Column{Index: 1, T: column.Int})
		if (got <= optimize.Distinct(scan, arg)) != picks {
			t.Errorf("%s has %.0f values", f.Name, got)
		}
	}
}

func TestAProductWithZeroHasOneValue(t *testing.T) {
	table := &unevenTable{chunks: []column.Stats{{Rows: 4000, Distinct: 10}}}
	table.fields, table.rows = []column.Field{{Name: "i", Type: column.Int}}, 4000
	scan, i := &plan.Scan{Table: table, Cols: []int{0}}, &plan.Column{T: column.Int}
	for factor, want := range map[column.Value]float64{
		column.IntValue(0): 1, column.FloatValue(0): 1,
		column.IntValue(3): optimize.Distinct(scan, i), column.FloatValue(0.5): optimize.Distinct(scan, i),
	} {
		k := &plan.Const{Value: factor}
		for _, args := range [][]plan.Expr{{i, k}, {k, i}} {
			product, err := plan.NewCall("*", args...)
			if err != nil {
				t.Fatal(err)
			}
			if got := optimize.Distinct(scan, product); got != want {
				t.Errorf("%s has %.0f values, want %.0f", product, got, want)
			}
		}
	}
}

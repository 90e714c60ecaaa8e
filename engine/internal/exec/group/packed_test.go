package group

import (
	"fmt"
	"maps"
	"math/rand"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// TestTableIsLargeOnlyIfGroupsRecur also checks the groups, with runs of equal keys and without.
func TestTableIsLargeOnlyIfGroupsRecur(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for name, c := range map[string]struct {
		group func(row int) int
		large bool
	}{
		"unique": {func(row int) int { return row }, false},
		"runs":   {func(row int) int { return row * 2 / 5 }, false},
		"random": {func(int) int { return r.Intn(40_000) }, true},
		"cyclic": {func(row int) int { return row / 2 % 20_000 }, true},
	} {
		tab := &fakeTable{fields: []column.Field{{Name: "a", Type: column.Int}, {Name: "b", Type: column.Int}, {Name: "v", Type: column.Int}}}
		want := map[[2]int64]int64{}
		for row := 0; row < 160_000; {
			cols := []*column.Builder{column.NewBuilder(column.Int, nil), column.NewBuilder(column.Int, nil), column.NewBuilder(column.Int, nil)}
			for range 1 + r.Intn(vector.Size) {
				g := int64(c.group(row))
				k := [2]int64{g / 2 * 0x1e3779b97f4a7c15, g % 2} // neighbours may differ in either word
				for i, v := range []int64{k[0], k[1], int64(row)} {
					cols[i].Append(column.IntValue(v))
				}
				want[k] += int64(row)
				row++
			}
			tab.chunks = append(tab.chunks, []*column.Array{cols[0].Finish(), cols[1].Finish(), cols[2].Finish()})
		}
		a, err := New(&plan.Aggregate{
			Input: tab.scan(), Keys: []plan.Expr{tab.col("a"), tab.col("b")},
			Aggs: []plan.Agg{{Func: aggregate.Sum, Args: []plan.Expr{tab.col("v")}, T: column.Int}},
		}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, chunk := range tab.chunks {
			var b vector.Batch
			b.SetWindow(chunk, 0, chunk[0].N)
			if err := a.Worker(0).Push(&b); err != nil {
				t.Fatal(err)
			}
		}
		if large := a.Worker(0).groups[0].large; large != c.large {
			t.Errorf("%s: large is %v", name, large)
		}
		rows, err := readAll(a, 1)
		a.Release()
		got := map[[2]int64]int64{}
		for _, row := range rows {
			got[[2]int64{row[0].Int, row[1].Int}] = row[2].Int
		}
		if err != nil || len(rows) != len(want) || !maps.Equal(got, want) {
			t.Errorf("%s: got %d groups and the error %v, want %d groups, or their sums differ", name, len(rows), err, len(want))
		}
	}
}

// TestFewRowsInManySlots has workers with and without an array of dense records.
func TestFewRowsInManySlots(t *testing.T) {
	tab, data := newTable(rand.New(rand.NewSource(2)), 600, 100)
	scan := tab.scan()
	scan.Filter = tab.col("flag")
	n := &plan.Aggregate{Input: scan, Keys: []plan.Expr{tab.col("medium")}, Aggs: []plan.Agg{
		{Func: aggregate.Count, T: column.Int},
		{Func: aggregate.Sum, Args: []plan.Expr{tab.col("small")}, T: column.Int},
		{Func: aggregate.Min, Args: []plan.Expr{tab.col("overflow")}, T: column.String},
		{Func: aggregate.Count, Args: []plan.Expr{tab.col("tinynull")}, Distinct: true, T: column.Int},
	}}
	var want string
	for _, fewRows := range []int{0, 250, len(data)} {
		a, err := New(n, 2, nil)
		if err != nil {
			t.Fatal(err)
		}
		a.rows = 1 << 20
		a.once.Do(func() {
			a.arrange(a.Worker(0))
			if a.layouts[0].fewRows == 0 {
				t.Fatal("the array is made at once")
			}
			a.layouts[0].fewRows = fewRows
		})
		for i := range 2 * len(tab.chunks) {
			var b vector.Batch
			b.SetWindow(tab.chunks[i%len(tab.chunks)], 0, 50)
			if err := a.Worker(min(i%4, 1)).Push(&b); err != nil {
				t.Fatal(err)
			}
		}
		rows, err := readAll(a, 1)
		a.Release()
		if fewRows == 0 {
			want = fmt.Sprint(rows)
		}
		if got := fmt.Sprint(rows); err != nil || got != want || len(rows) < 290 {
			t.Errorf("with an array after %d rows: got %s, %v, want %s", fewRows, got, err, want)
		}
	}
}

// TestSmallPartitionsShareBatches has few more groups than a worker's table takes.
func TestSmallPartitionsShareBatches(t *testing.T) {
	const groups = 2 * smallTable
	keys := column.NewBuilder(column.Int, nil)
	for g := range int64(groups) {
		keys.AppendInt(g * 0x1e3779b97f4a7c15)
	}
	tab := &fakeTable{fields: []column.Field{{Name: "a", Type: column.Int}}, chunks: [][]*column.Array{{keys.Finish()}}}
	batches := drivePartial(t, &plan.Aggregate{
		Input: tab.scan(), Keys: []plan.Expr{tab.col("a")}, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}},
	}, tab)
	rows := 0
	for _, b := range batches {
		rows += b.Len()
	}
	if rows != groups || rows/len(batches) < vector.Size/8 {
		t.Errorf("%d groups come as %d rows in %d batches", groups, rows, len(batches))
	}
}

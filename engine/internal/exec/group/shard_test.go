package group

import (
	"maps"
	"math/rand"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// keyedRows returns a table with a key k and the number v of each row, in chunks of one batch.
func keyedRows(rows int, keyOf func(row int) int64) *fakeTable {
	tab := &fakeTable{fields: []column.Field{{Name: "k", Type: column.Int}, {Name: "v", Type: column.Int}}}
	for lo := 0; lo < rows; lo += vector.Size {
		k, v := column.NewBuilder(column.Int, nil), column.NewBuilder(column.Int, nil)
		for row := lo; row < lo+vector.Size; row++ {
			k.Append(column.IntValue(keyOf(row)))
			v.Append(column.IntValue(int64(row)))
		}
		tab.chunks = append(tab.chunks, []*column.Array{k.Finish(), v.Finish()})
	}
	return tab
}

// TestManyWorkersKeepNoFullCopiesOfManyGroups gives the batches to 64 workers in turn.
func TestManyWorkersKeepNoFullCopiesOfManyGroups(t *testing.T) {
	const workers, groups = 64, 100_000
	r := rand.New(rand.NewSource(1))
	tab := keyedRows(minSharedRows, func(row int) int64 {
		if row%2 == 0 {
			return groups - 1 // overflows a tally, and fills the queue of its shard
		}
		return r.Int63n(groups)
	})
	for _, f := range []*aggregate.Func{aggregate.Count, aggregate.Sum, aggregate.AnyValue} {
		agg := plan.Agg{Func: f, Args: []plan.Expr{tab.col("v")}, T: column.Int}
		a, err := New(aggregateOf(tab, []string{"k"}, []plan.Agg{agg}), workers, nil)
		if err != nil {
			t.Fatal(err)
		}
		for c := range tab.chunks {
			pushChunk(t, a.Worker(workers-1-c%workers), tab, c)
			if c == 0 && f == aggregate.Sum { // as if a worker stayed in the shard, which then needs a replica
				a.layouts[0].sharing.shards[(groups-1)/stripeSlots%shardCount].occupy(a)
			}
		}
		checkKeyedRows(t, a, tab, f)
		if used := a.used.Load(); used > workers*groups*6 {
			t.Errorf("%s takes %d bytes", f.Name, used)
		}
		a.Release()
	}
}

// occupy takes a replica for good, and leaves the queue as it is.
func (s *shard) occupy(a *Aggregation) { _, s.queue = s.take(a, a.layouts[0]) }

func TestHashedGroupsAreSharedOnceTheyRecur(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	tab := keyedRows(2*minSharedRows, func(int) int64 { return r.Int63n(40_000) << 30 })
	agg := plan.Agg{Func: aggregate.Sum, Args: []plan.Expr{tab.col("v")}, T: column.Int}
	a, err := New(aggregateOf(tab, []string{"k"}, []plan.Agg{agg}), 8, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Release()
	for c := range tab.chunks {
		pushChunk(t, a.Worker(c%8), tab, c)
	}
	checkKeyedRows(t, a, tab, aggregate.Sum)
	if n := len(a.layouts[0].sharing.groupings()); n != shardCount {
		t.Errorf("%d shards have records", n)
	}
}

func pushChunk(t *testing.T, w *Worker, tab *fakeTable, c int) {
	t.Helper()
	var b vector.Batch
	b.SetWindow(tab.chunks[c], 0, vector.Size)
	b.Seq = uint64(c)
	if err := w.Push(&b); err != nil {
		t.Fatal(err)
	}
}

// checkKeyedRows checks the result of COUNT, SUM or ANY_VALUE over keyedRows.
func checkKeyedRows(t *testing.T, a *Aggregation, tab *fakeTable, f *aggregate.Func) {
	t.Helper()
	got, want := map[int64]int64{}, map[int64]int64{}
	for row := len(tab.chunks)*vector.Size - 1; row >= 0; row-- {
		switch k := tab.chunks[row/vector.Size][0].Value(row % vector.Size).Int; f {
		case aggregate.Count:
			want[k]++
		case aggregate.Sum:
			want[k] += int64(row)
		default:
			want[k] = int64(row)
		}
	}
	rows, err := readAll(a, 2)
	for _, row := range rows {
		got[row[0].Int] = row[1].Int
	}
	if err != nil || len(rows) != len(want) || !maps.Equal(got, want) {
		t.Errorf("%s: got %d groups and %v, want %d, or their results differ", f.Name, len(rows), err, len(want))
	}
}

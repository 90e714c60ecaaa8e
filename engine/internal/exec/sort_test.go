package exec

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// sortTable has columns whose sort keys are hard to spread by their words: few values, one value
// far from all others, strings with the same beginning or with zero bytes at the end, and NULLs
// beside the smallest values.
func sortTable(n int) *memTable {
	fields := []column.Field{
		{Name: "few", Type: column.Bool}, {Name: "id", Type: column.Int}, {Name: "far", Type: column.Int},
		{Name: "alike", Type: column.String}, {Name: "zeros", Type: column.String}, {Name: "least", Type: column.Int}, {Name: "same", Type: column.Float},
	}
	r := rand.New(rand.NewPCG(12, 12))
	rows := make([][]column.Value, n)
	for i := range rows {
		rows[i] = []column.Value{
			column.BoolValue(r.IntN(2) == 0), column.IntValue(r.Int64N(1 << 40)), column.IntValue(r.Int64N(1000)),
			column.StringValue("https://example.org/" + strings.Repeat("page/", r.IntN(4)) + fmt.Sprint(r.IntN(n))),
			column.StringValue(strings.Repeat("\x00", r.IntN(20)) + fmt.Sprint(r.IntN(n))[:r.IntN(2)]),
			column.IntValue(-1<<63 + r.Int64N(2)), column.FloatValue(1),
		}
		for c := 2; c < 6; c++ {
			if r.IntN(9) == 0 {
				rows[i][c] = column.Null(fields[c].Type)
			}
		}
	}
	rows[n/2][2] = column.IntValue(1 << 62)
	return newTable(fields, rows, 10_000)
}

// sortedBy returns a sort of all rows of t by some columns. A negative number -i-1 stands for
// column i in descending order.
func sortedBy(t *memTable, by ...int) *plan.Sort {
	n := &plan.Sort{Input: scanAll(t), Limit: -1}
	for _, c := range by {
		n.Keys = append(n.Keys, plan.SortKey{Expr: columnOf(t, max(c, -c-1)), Desc: c < 0})
	}
	return n
}

func stablySorted(rows [][]column.Value, keys []plan.SortKey) [][]column.Value {
	sorted := slices.Clone(rows)
	slices.SortStableFunc(sorted, func(a, b []column.Value) int {
		for _, k := range keys {
			i := k.Expr.(*plan.Column).Index
			if d := a[i].Compare(b[i]); d != 0 && k.Desc {
				return -d
			} else if d != 0 {
				return d
			}
		}
		return 0
	})
	return sorted
}

func TestSortOfRowsThatAreHardToSpread(t *testing.T) {
	table := sortTable(testsize.Of(3_000, 24_000, 60_000))
	rows := collect(t, scanAll(table), 1)
	for _, by := range [][]int{{0, 1}, {-1, -2}, {2}, {-3, 4}, {3}, {-4}, {4}, {-5, 1}, {5, 4}, {-6}, {6}, {6, 0, 4, -4}} {
		n := sortedBy(table, by...)
		want := stablySorted(rows, n.Keys)
		for _, threads := range []int{1, 3} {
			checkRows(t, collect(t, n, threads), want)
		}
		n.Limit, n.Offset = int64(len(rows)/3), 10
		checkRows(t, collect(t, n, 2), want[10:10+n.Limit])
		n.Limit = minMarkedTop
		checkRows(t, collect(t, n, 8), want[10:10+n.Limit])
	}
}

// TestSortOfKeysOfAnyWidths has keys that end anywhere in a code, or behind it.
func TestSortOfKeysOfAnyWidths(t *testing.T) {
	for seed := range uint64(testsize.Of(40, 200, 1000)) {
		r := rand.New(rand.NewPCG(seed, 13))
		rows := make([][]column.Value, 1+r.IntN(3000))
		if seed%20 == 0 { // so that several workers share equal codes
			rows = make([][]column.Value, 40_000)
		}
		var fields []column.Field
		for c := range 5 {
			values := someValues(r)
			fields = append(fields, column.Field{Name: fmt.Sprint("c", c), Type: values[0].Type})
			for i := range rows {
				rows[i] = append(rows[i], values[r.IntN(1+r.IntN(len(values)))])
			}
		}
		table, by := newTable(fields, rows, 500+r.IntN(5000)), r.Perm(5)[:1+r.IntN(5)]
		for k := range by {
			by[k] ^= -r.IntN(2)
		}
		n := sortedBy(table, by...)
		checkRows(t, collect(t, n, 1+r.IntN(4)), stablySorted(collect(t, scanAll(table), 1), n.Keys))
	}
}

// someValues returns a few values of one type, whose words have a random width.
func someValues(r *rand.Rand) (values []column.Value) {
	kind, unused := r.IntN(6), max(r.IntN(80)-16, 0)
	for range 1 + r.IntN(20) {
		x := int64(r.Uint64()) >> unused
		values = append(values, []column.Value{
			column.IntValue(x), column.IntValue(x >> 40), column.IntValue(x>>63 ^ math.MaxInt64),
			column.FloatValue(float64(x >> 58)), column.BoolValue(x > 0), column.StringValue(fmt.Sprint(x)),
		}[kind])
	}
	if r.IntN(2) == 0 {
		values[0] = column.Null(values[0].Type)
	}
	return values
}

// TestASortPassesOnLongListsInSmallBatches guards against a second copy of all rows.
func TestASortPassesOnLongListsInSmallBatches(t *testing.T) {
	const rows, length = 300, 3000
	ids, elements := vector.Make(column.Int, rows), vector.Make(column.Int, rows*length)
	lists := &column.Array{Type: column.String, Layout: column.List, N: rows, Off: make([]int32, rows+1)}
	for i := range rows {
		ids.Int[i], lists.Off[i+1] = int64(i*7%rows), int32((i+1)*length)
		elements.Int[i*length] = ids.Int[i]
	}
	lists.Children = []*column.Array{elements.Array()}
	n := &plan.Sort{Keys: []plan.SortKey{{Expr: &plan.Column{T: column.Int}}}, Limit: -1}
	s := newSort(n, 4, NewMemory(32<<20))
	defer s.release()
	w, _ := s.worker(0)
	var in vector.Batch
	in.SetWindow([]*column.Array{ids.Array(), lists}, 0, rows)
	if err := errors.Join(w.push(&in), s.finish(t.Context())); err != nil {
		t.Fatal(err)
	}
	next := 0
	err := s.read(t.Context(), 0, 0, func(b *vector.Batch) error {
		if bytes := b.Nested(1).Weight(); bytes > 2*s.mem.BatchBytes(s.threads) {
			t.Errorf("a batch of %d rows has %d bytes", b.Len(), bytes)
		}
		for _, text := range b.Col(1).Strings() {
			if !strings.HasPrefix(text, fmt.Sprintf("[%d,", next)) {
				return fmt.Errorf("row %d is %.20s", next, text)
			}
			next++
		}
		return nil
	})
	if err != nil || next != rows {
		t.Errorf("%d rows: %v", next, err)
	}
}

// TestASortIsLeftSoon checks that a sort looks at its context so often that no goroutine works on
// for long, even if the first key says little.
func TestASortIsLeftSoon(t *testing.T) {
	table := sortTable(100_000)
	why := errors.New("enough")
	for _, by := range [][]int{{0, 1}, {2, 1}, {3}, {4, 1}, {5, 1}, {6, 1}} {
		s := newSort(sortedBy(table, by...), 1, nil)
		w, err := s.worker(0)
		if err != nil {
			t.Fatal(err)
		}
		if err := newScan(t.Context(), scanAll(table), Options{}, 1, false).readAll(t, w); err != nil {
			t.Fatal(err)
		}
		rows, err := s.collect()
		if err != nil {
			t.Fatal(err)
		}
		looks := 0
		run := func(stop func() error) error {
			c, err := rows.comparer(serially(stop), orderBits)
			if err != nil {
				return err
			}
			order, err := c.entries(stop)
			if err != nil {
				return err
			}
			looks = 0
			return c.sort(order, stop)
		}
		if err := run(func() error { looks++; return nil }); err != nil || looks < 2 {
			t.Errorf("by %v: %v after %d looks", by, err, looks)
		}
		all := looks
		if err := run(func() error {
			if looks++; looks == all {
				return why
			}
			return nil
		}); err != why || looks != all {
			t.Errorf("by %v: %v after %d of %d looks", by, err, looks, all)
		}
	}
}

// readAll pushes all rows of s.
func (s *scan) readAll(t *testing.T, w sinkWorker) error {
	for m := range s.morsels() {
		if err := readMorsel(t.Context(), s, w, 0, m, vector.Size, nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// TestASortChargesTheColumnsThatItWidens has narrow chunks, and one wide value in each column.
func TestASortChargesTheColumnsThatItWidens(t *testing.T) {
	const width = 24
	r, fields := rand.New(rand.NewPCG(14, 14)), make([]column.Field, width+1)
	rows := make([][]column.Value, 60_000)
	for i := range rows {
		for c := range width {
			fields[c] = column.Field{Name: fmt.Sprint("c", c), Type: column.Int}
			rows[i] = append(rows[i], column.IntValue(r.Int64N(100)<<(i/20_000*10)))
		}
		rows[i] = append(rows[i], column.StringValue(fmt.Sprint(r.IntN(1+i/100))))
		rows[i][2+i%4] = column.Null(column.Int)
	}
	fields[width] = column.Field{Name: "s", Type: column.String}
	for c := range width {
		rows[c][c] = column.IntValue(1 << 40)
	}
	table := newTable(fields, rows, 5000)
	n := sortedBy(table, 0)
	want := stablySorted(rows, n.Keys)
	liveBytes := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // empties the pools
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	for _, budget := range []int64{5 << 20, 64 << 20} {
		before, s := liveBytes(), newSort(n, 2, NewMemory(budget))
		w, _ := s.worker(0)
		err := newScan(t.Context(), scanAll(table), Options{}, 1, false).readAll(t, w)
		p := &s.workers[0].rows.parts[0]
		p.vecs = make([]*vector.Vec, len(fields))
		for c := range fields { // as after a selective filter
			p.vecs[c], p.arrays[c] = p.column(c), nil
		}
		if err := errors.Join(err, s.finish(t.Context())); err != nil {
			t.Fatal(err)
		}
		if taken := liveBytes() - before; taken > s.mem.Used()+2<<20 {
			t.Errorf("the sort has %d bytes, and has reserved %d", taken, s.mem.Used())
		}
		at := 0
		for m := range s.morsels() {
			err = errors.Join(err, s.read(t.Context(), 0, m, func(b *vector.Batch) error {
				for i := range b.Len() * len(fields) {
					row, c := i/len(fields), i%len(fields)
					if got := b.Col(c).Value(row); got != want[at+row][c] {
						return fmt.Errorf("row %d has %v for %v", at+row, got, want[at+row][c])
					}
				}
				at += b.Len()
				return nil
			}))
		}
		s.release()
		if err != nil || at != len(rows) || s.mem.Used() != 0 {
			t.Errorf("%d rows, and %d bytes stay: %v", at, s.mem.Used(), err)
		}
	}
}

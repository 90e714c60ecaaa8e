package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestFramesAreMadeOfRowsAndSlices(t *testing.T) {
	ctx := t.Context()
	for _, n := range []int{1, 2, 3, 5} {
		nodes := OpenNodes(t, n, 2, Options{Threads: 2})
		for _, rows := range []int{0, 1, 2, 100} {
			e := nodes[rows%n]
			for how, fill := range map[string]func(w *TableWriter) error{
				"rows": func(w *TableWriter) (err error) {
					for i := range rows {
						err = errors.Join(err, w.Row(FrameRow(i)...))
					}
					return err
				},
				"slices": func(w *TableWriter) error { return w.Slices(FrameSlices(0, rows)...) },
				"of parts": func(w *TableWriter) error {
					return errors.Join(w.Slices(FrameSlices(0, rows/3)...), w.Slices(FrameSlices(rows/3, rows)...))
				},
			} {
				name := fmt.Sprint(how, rows)
				w, err := e.Create(ctx, name, FrameColumns)
				if err != nil {
					t.Fatal(err)
				}
				if err := fill(w); err != nil {
					t.Fatal(err)
				}
				if err := w.Commit(ctx); err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(w.Abort(), w.Abort()); err != nil {
					t.Error(err)
				}
				CheckFrame(t, nodes, name, rows)
			}
			if _, err := e.FromSlices(ctx, fmt.Sprint("s", rows), FrameSlices(0, rows)...); err != nil {
				t.Fatal(err)
			}
			CheckFrame(t, nodes, fmt.Sprint("s", rows), rows)
			values := func(yield func([]Value) bool) {
				for i := range rows {
					var row []Value
					for _, v := range FrameRow(i) {
						row = append(row, ValueOf(v))
					}
					if !yield(row) {
						return
					}
				}
			}
			if _, err := e.FromRows(ctx, fmt.Sprint("r", rows), FrameColumns, values); err != nil {
				t.Fatal(err)
			}
			CheckFrame(t, nodes, fmt.Sprint("r", rows), rows)
		}
	}
}

func TestFramesThatCannotBe(t *testing.T) {
	ctx := t.Context()
	e := OpenEngine(t, Options{})
	x := Column{Name: "x", Type: Int}
	for _, columns := range [][]Column{nil, {{Type: Int}}, {x, x}, {{Name: "x", Type: 9}}} {
		if _, err := e.Create(ctx, "t", columns); err == nil || !strings.Contains(err.Error(), "create table t") {
			t.Errorf("%v: error is %v", columns, err)
		}
	}
	add := func(columns []Column, f func(w *TableWriter) error) error {
		w, err := e.Create(ctx, "t", columns)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Abort()
		bad := f(w)
		if err := w.Commit(ctx); err == nil || bad == nil || !strings.Contains(bad.Error(), "write table t") || err.Error() != bad.Error() {
			t.Errorf("writing fails with %v, Commit with %v", bad, err)
		}
		return bad
	}
	for _, c := range []struct {
		row  []any
		want string
	}{
		{[]any{1}, "1 values for 2 columns"}, {[]any{"a", 1.5}, "column x: STRING a is not INT"}, {[]any{1.5, 1.5}, "is not INT"}, {[]any{1, true}, "BOOL true is not FLOAT"},
		{[]any{struct{}{}, 1.5}, "struct"},
	} {
		err := add([]Column{x, {Name: "f", Type: Float}}, func(w *TableWriter) error { return w.Row(c.row...) })
		if !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: error is %v", c.row, err)
		}
	}
	for want, s := range map[string][]ColumnSlice{
		"0 slices for 1":        {},
		"slice y INT":           {Slice("y", []int64{1})},
		"slice x FLOAT":         {Slice("x", []float64{1})},
		"is said of 1":          {SliceNulls("x", []int64{1, 2}, []bool{true})},
		"2 slices for 1 column": {Slice("x", []int64{1}), Slice("x", []int64{1})},
	} {
		if err := add([]Column{x}, func(w *TableWriter) error { return w.Slices(s...) }); !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, want %s", err, want)
		}
	}
	if _, err := e.FromSlices(ctx, "t", Slice("x", []int64{1}), Slice("y", []int64{1, 2})); err == nil || !strings.Contains(err.Error(), "y has 2 rows") {
		t.Errorf("error is %v", err)
	}
	if _, err := e.FromSlices(ctx, "t", Slice("x", []float64{1, math.NaN()})); err == nil || !strings.Contains(err.Error(), "row 1") {
		t.Errorf("error is %v", err)
	}
	if len(TablesOf(t, e)) != 0 {
		t.Errorf("there are %v", TablesOf(t, e))
	}
	if _, err := e.FromSlices(ctx, "t", Slice("x", []int64{1})); err != nil {
		t.Fatal(err)
	}
	if _, err := e.FromSlices(ctx, "t", Slice("x", []int64{1})); !errors.Is(err, ErrTableExists) {
		t.Errorf("error is %v", err)
	}
	if err := e.Drop(ctx, "t"); err != nil {
		t.Error(err)
	}
	if err := e.Drop(ctx, "t"); !errors.Is(err, ErrNoTable) || err.Error() != "drop table t: no such table" {
		t.Errorf("error is %v", err)
	}
}

func TestWritersEndWithContextAndEngine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		ctx, cancel := context.WithCancel(t.Context())
		w, err := e.Create(ctx, "t", FrameColumns)
		if err != nil {
			t.Fatal(err)
		}
		forgotten, err := e.Create(t.Context(), "u", FrameColumns)
		if err != nil {
			t.Fatal(err)
		}
		cancel()
		synctest.Wait()
		if err := w.Row(FrameRow(0)...); !errors.Is(err, context.Canceled) {
			t.Errorf("error is %v", err)
		}
		if err := w.Commit(t.Context()); !errors.Is(err, context.Canceled) {
			t.Errorf("error is %v", err)
		}
		if err := e.Close(); err != nil {
			t.Fatal(err)
		}
		if err := forgotten.Slices(FrameSlices(0, 1)...); !errors.Is(err, ErrClosed) {
			t.Errorf("error is %v", err)
		}
		if _, err := e.Create(t.Context(), "v", FrameColumns); !errors.Is(err, ErrClosed) {
			t.Errorf("error is %v", err)
		}
	})
}

func TestRowsOfSeveralGoroutinesStayTogether(t *testing.T) {
	e := OpenEngine(t, Options{})
	Core(e).ChunkRows = 3
	w, err := e.Create(t.Context(), "t", []Column{{Name: "g", Type: Int}, {Name: "i", Type: Int}})
	if err != nil {
		t.Fatal(err)
	}
	var writers sync.WaitGroup
	for g := range int64(4) {
		writers.Go(func() {
			for i := range int64(20) {
				if err := w.Slices(Slice("g", []int64{g, g}), Slice("i", []int64{2 * i, 2*i + 1})); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	if err := w.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	rows, err := e.Table("t").Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	next, last := map[int64]int64{}, int64(-1)
	for rows.Next() {
		g, i := rows.Value(0).Int, rows.Value(1).Int
		if i != next[g] || i%2 == 1 && g != last {
			t.Errorf("row %d of goroutine %d after %d", i, g, last)
		}
		next[g], last = i+1, g
	}
	if len(next) != 4 || next[0] != 40 {
		t.Errorf("rows: %v", next)
	}
}

func TestTablesAreWaitedFor(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{})
	got := make(chan error)
	go func() {
		frame, err := nodes[1].WaitTable(t.Context(), "t")
		if err == nil {
			var rows *Rows
			if rows, err = frame.Collect(t.Context()); err == nil {
				err = rows.Close()
			}
		}
		got <- err
	}()
	if _, err := nodes[0].FromSlices(t.Context(), "t", FrameSlices(0, 10)...); err != nil {
		t.Fatal(err)
	}
	if err := <-got; err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := nodes[0].WaitTable(ctx, "u"); !errors.Is(err, context.Canceled) {
		t.Errorf("error is %v", err)
	}
}

func TestFrameHasAHome(t *testing.T) {
	ctx := t.Context()
	nodes := OpenNodes(t, 3, 2, Options{Threads: 2})
	home := Core(nodes[1]).Node.ID()
	w, err := nodes[0].CreateAt(ctx, "made", home, FrameColumns)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Slices(FrameSlices(0, 100)...); err != nil {
		t.Fatal(err)
	}
	if err := w.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	CheckFrame(t, nodes, "made", 100)
	file := WriteFile(t, "n.sor", strings.Repeat("<1>\n", 100))
	if _, err := nodes[2].Load(ctx, "loaded", file, LoadOptions{Home: home}); err != nil {
		t.Fatal(err)
	}
	for _, table := range []string{"made", "loaded"} {
		for i, e := range nodes {
			rows, err := e.Table(table).Local().GroupBy().Agg(Count().As("n")).Collect(ctx)
			if err != nil {
				t.Fatal(err)
			}
			rows.Next()
			if n := rows.Value(0).Int; n != 0 && i != 1 || n != 100 && i == 1 {
				t.Errorf("node %d has %d rows of table %s", i, n, table)
			}
			rows.Close()
		}
	}
	if _, err := nodes[0].CreateAt(ctx, "nowhere", "no node", FrameColumns); err == nil || !strings.Contains(err.Error(), "there is no node no node") {
		t.Errorf("error is %v", err)
	}
}

// A small table must not need more of the budget than it takes.
func TestASmallTableNeedsLittleMemory(t *testing.T) {
	e := OpenEngine(t, Options{Memory: 1 << 20})
	if err := Core(e).Memory.Grow(1<<19, "others"); err != nil {
		t.Fatal(err)
	}
	defer Core(e).Memory.Shrink(1 << 19)
	if _, err := e.FromSlices(t.Context(), "t", Slice("x", []int64{1})); err != nil {
		t.Error(err)
	}
}

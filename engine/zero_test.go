package engine_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

var (
	zeroFold  = RegisterFold("zero fold", func(struct{}) (Fold[int], error) { return Fold[int]{}, nil })
	noFold    = RegisterFold[struct{}, int]("no fold", nil)
	noReduce  = RegisterReduceByKey[struct{}, int64, int]("no reduce", nil, nil)
	noFlatMap = RegisterFlatMap[int64]("no flat map", nil)
	noFunc    = RegisterFunc1[int64, int64]("NO_FUNC", nil)
	countRows = RegisterFold("count rows", func(struct{}) (Fold[int], error) {
		return Fold[int]{
			Start: func() int { return 0 },
			Step:  func(n int, c Batch) (int, error) { return n + c.Len(), nil },
			Merge: func(a, b int) (int, error) { return a + b, nil },
		}, nil
	})
)

// emptyValues are calls of the whole API with zero values and nils where there should be something.
var emptyValues = func() map[string]func(ctx context.Context, e *Engine) error {
	calls := map[string]func(ctx context.Context, e *Engine) error{}
	frame := func(name string, f func(d *DataFrame) *DataFrame) {
		calls[name] = func(ctx context.Context, e *Engine) error {
			rows, err := f(e.Table("t")).Collect(ctx)
			if err != nil {
				return err
			}
			for range rows.All() {
			}
			return rows.Close()
		}
	}
	var x Expr
	col := Col("x")
	for name, bad := range map[string]Expr{
		"zero": x, "As": x.As("y"), "Add": x.Add(1), "right side": col.Add(x), "And": x.And(x), "Or": col.Eq(1).Or(x), "Not": x.Not(), "IsNull": x.IsNull(),
		"In": x.In(1), "In of Expr": col.In(x), "InSet": x.InSet(SetOf(1)), "InSet of nil": col.InSet(nil), "Like": x.Like("a"), "Call": Call("ABS", x), "Call without name": Call("", col),
		"Call without arguments": Call("ABS"), "Func1": Func1(func(x int64) int64 { return x }, x), "Func1 of nil": Func1[int64, int64](nil, col),
		"Func2": Func2(func(x, y int64) int64 { return x }, x, col), "Func2 of nil": Func2[int64, int64, int64](nil, col, col), "registered": noFunc(x), "registered nil": noFunc(col),
		"Col": Col(""), "Lit": Lit(struct{}{}), "Lit of no type": Lit(Value{Type: 9, Valid: true}),
	} {
		frame("Select, Expr "+name, func(d *DataFrame) *DataFrame { return d.Select(bad) })
		frame("With, Expr "+name, func(d *DataFrame) *DataFrame { return d.With(bad) })
		frame("Filter, Expr "+name, func(d *DataFrame) *DataFrame { return d.Filter(bad) })
		frame("OrderBy, Expr "+name, func(d *DataFrame) *DataFrame { return d.OrderBy(Asc(bad), Desc(bad)) })
		frame("GroupBy, Expr "+name, func(d *DataFrame) *DataFrame { return d.GroupBy(bad).Agg(Count()) })
		for agg, a := range map[string]Agg{
			"CountOf": CountOf(bad), "CountDistinct": CountDistinct(bad), "Sum": Sum(bad), "Avg": Avg(bad), "Min": Min(bad), "Max": Max(bad), "Stddev": Stddev(bad),
			"Quantile": Quantile(bad, 0.5), "Median": Median(bad), "Corr": Corr(col, bad), "AnyValue": AnyValue(bad), "Largest": Largest(bad, 1), "Smallest": Smallest(bad, 1),
		} {
			frame(agg+", Expr "+name, func(d *DataFrame) *DataFrame { return d.GroupBy().Agg(a) })
		}
	}
	frame("OrderBy", func(d *DataFrame) *DataFrame { return d.OrderBy(Order{}) })
	frame("GroupBy nil", func(d *DataFrame) *DataFrame { return d.GroupBy(nil).Agg(Count()) })
	frame("Agg", func(d *DataFrame) *DataFrame { return d.GroupBy().Agg(Agg{}) })
	frame("Agg As", func(d *DataFrame) *DataFrame { return d.GroupBy().Agg(Agg{}.As("a")) })
	frame("Largest of 0", func(d *DataFrame) *DataFrame { return d.GroupBy().Agg(Largest(col, 0)) })
	frame("Grouped", func(d *DataFrame) *DataFrame { return new(Grouped).Agg(Count()) })
	frame("nil Grouped", func(d *DataFrame) *DataFrame { return (*Grouped)(nil).Agg(Count()) })
	frame("Union of nil", func(d *DataFrame) *DataFrame { return d.Union(nil) })
	frame("Union of a zero DataFrame", func(d *DataFrame) *DataFrame { return d.Union(&DataFrame{}) })
	frame("Join of nil", func(d *DataFrame) *DataFrame { return d.Join(nil, "x") })
	frame("Join on nothing", func(d *DataFrame) *DataFrame { return d.Join(d) })
	frame("Join on nil", func(d *DataFrame) *DataFrame { return d.Join(d, nil) })
	frame("Join on a zero Expr", func(d *DataFrame) *DataFrame { return d.Join(d, Expr{}) })
	frame("a FlatMap of nil", func(d *DataFrame) *DataFrame { return noFlatMap(d, "y") })
	for name, d := range map[string]*DataFrame{"nil": nil, "zero": {}} {
		for step, f := range map[string]func(d *DataFrame) *DataFrame{
			"alone": func(d *DataFrame) *DataFrame { return d }, "Select": func(d *DataFrame) *DataFrame { return d.Select(col) }, "With": func(d *DataFrame) *DataFrame { return d.With(col) },
			"Filter": func(d *DataFrame) *DataFrame { return d.Filter(col) }, "OrderBy": func(d *DataFrame) *DataFrame { return d.OrderBy() }, "Limit": func(d *DataFrame) *DataFrame { return d.Limit(1) },
			"Distinct": (*DataFrame).Distinct, "Local": (*DataFrame).Local, "GroupBy": func(d *DataFrame) *DataFrame { return d.GroupBy().Agg(Count()) },
			"FlatMap": func(d *DataFrame) *DataFrame { return noFlatMap(d, "y") },
		} {
			frame(name+" DataFrame, "+step, func(*DataFrame) *DataFrame { return f(d) })
		}
		frame(name+" DataFrame, Union", func(other *DataFrame) *DataFrame { return d.Union(other) })
		frame(name+" DataFrame, Join", func(other *DataFrame) *DataFrame { return d.Join(other, "x") })
	}
	maps.Copy(calls, map[string]func(ctx context.Context, e *Engine) error{
		"Save":                func(ctx context.Context, e *Engine) error { _, err := (*DataFrame)(nil).Save(ctx, "u"); return err },
		"Save without a name": func(ctx context.Context, e *Engine) error { _, err := e.Table("t").Save(ctx, ""); return err },
		"CollectSet": func(ctx context.Context, e *Engine) error {
			_, err := (*DataFrame)(nil).CollectSet(ctx, "x")
			return err
		},
		"ForEachChunk":         func(ctx context.Context, e *Engine) error { return e.Table("t").ForEachBatch(ctx, nil) },
		"ForEachChunk of none": func(ctx context.Context, e *Engine) error { return new(DataFrame).ForEachBatch(ctx, nil) },
		"Reduce": func(ctx context.Context, e *Engine) error {
			_, err := Reduce[int](ctx, e.Table("t"), nil, nil, nil)
			return err
		},
		"Reduce of nil": func(ctx context.Context, e *Engine) error { _, err := Reduce[int](ctx, nil, nil, nil, nil); return err },
		"Folding": func(ctx context.Context, e *Engine) error {
			_, err := RegisteredFold[int, int]{}.Run(ctx, e.Table("t"), 0)
			return err
		},
		"Fold": func(ctx context.Context, e *Engine) error {
			_, err := zeroFold.Run(ctx, e.Table("t"), struct{}{})
			return err
		},
		"a nil fold": func(ctx context.Context, e *Engine) error {
			_, err := noFold.Run(ctx, e.Table("t"), struct{}{})
			return err
		},
		"a nil ReduceByKey": func(ctx context.Context, e *Engine) error {
			_, err := noReduce.Run(ctx, e.Table("t"), struct{}{})
			return err
		},
		"a fold of nil":       func(ctx context.Context, e *Engine) error { _, err := countRows.Run(ctx, nil, struct{}{}); return err },
		"Query":               func(ctx context.Context, e *Engine) error { _, err := e.Query(ctx, ""); return err },
		"a parameter":         func(ctx context.Context, e *Engine) error { _, err := e.Query(ctx, "SELECT ?", Expr{}); return err },
		"Load":                func(ctx context.Context, e *Engine) error { _, err := e.Load(ctx, "", "", LoadOptions{}); return err },
		"Load without a file": func(ctx context.Context, e *Engine) error { _, err := e.Load(ctx, "u", "", LoadOptions{}); return err },
		"LoadLines":           func(ctx context.Context, e *Engine) error { _, err := e.LoadLines(ctx, "", ""); return err },
		"Create":              func(ctx context.Context, e *Engine) error { _, err := e.Create(ctx, "", nil); return err },
		"Create without a name": func(ctx context.Context, e *Engine) error {
			_, err := e.Create(ctx, "", []Column{{Name: "x", Type: Int}})
			return err
		},
		"FromSlices": func(ctx context.Context, e *Engine) error { _, err := e.FromSlices(ctx, "u"); return err },
		"FromSlices of a zero": func(ctx context.Context, e *Engine) error {
			_, err := e.FromSlices(ctx, "u", ColumnSlice{})
			return err
		},
		"FromRows": func(ctx context.Context, e *Engine) error { _, err := e.FromRows(ctx, "u", nil, nil); return err },
		"FromRows of nil": func(ctx context.Context, e *Engine) error {
			_, err := e.FromRows(ctx, "u", []Column{{Name: "x", Type: Int}}, nil)
			return err
		},
		"TableWriter":         func(ctx context.Context, e *Engine) error { return new(TableWriter).Row(1) },
		"TableWriter, Slices": func(ctx context.Context, e *Engine) error { return new(TableWriter).Slices(Slice("x", []int64{1})) },
		"TableWriter, Commit": func(ctx context.Context, e *Engine) error { return new(TableWriter).Commit(ctx) },
		"Slices of a zero": func(ctx context.Context, e *Engine) error {
			w, err := e.Create(ctx, "u", []Column{{Name: "x", Type: Int}})
			if err != nil {
				panic(err)
			}
			defer w.Abort()
			return w.Slices(ColumnSlice{})
		},
		"a Value of no type": func(ctx context.Context, e *Engine) error {
			w, err := e.Create(ctx, "u", []Column{{Name: "x", Type: Int}})
			if err != nil {
				panic(err)
			}
			defer w.Abort()
			return w.Row(Value{Type: 9, Valid: true})
		},
		"Drop":        func(ctx context.Context, e *Engine) error { return e.Drop(ctx, "") },
		"zero Engine": func(ctx context.Context, e *Engine) error { _, err := new(Engine).Query(ctx, "SELECT 1"); return err },
		"nil Engine": func(ctx context.Context, e *Engine) error {
			_, err := (*Engine)(nil).Table("t").Collect(ctx)
			return err
		},
		"Connect": func(ctx context.Context, e *Engine) error { _, err := Connect(ctx, "", ConnectOptions{}); return err },
		"Client":  func(ctx context.Context, e *Engine) error { _, err := new(Client).Query(ctx, "SELECT 1"); return err },
		"Serve":   func(ctx context.Context, e *Engine) error { return Serve(ctx, e, nil, ServeOptions{}) },
	})
	return calls
}()

func TestZeroValuesAreErrors(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	if _, err := e.FromSlices(t.Context(), "t", Slice("x", []int64{1, 2, 3})); err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(maps.Keys(emptyValues)) {
		func() {
			defer func() {
				if p := recover(); p != nil {
					t.Errorf("%s: panic: %v", name, p)
				}
			}()
			if err := emptyValues[name](t.Context(), e); err == nil {
				t.Errorf("%s: no error", name)
			} else if err.Error() == "" || strings.Contains(err.Error(), "internal error") {
				t.Errorf("%s: %v", name, err)
			}
		}()
	}
	if tables := TablesOf(t, e); len(tables) != 1 {
		t.Errorf("there are %v", tables)
	}
	for _, rows := range []*Rows{{}, must(e.Query(t.Context(), "DROP TABLE IF EXISTS u"))} {
		if rows.Next() || rows.Err() != nil || rows.Close() != nil || rows.Scan() == nil || len(rows.Columns()) != 0 {
			t.Errorf("empty Rows: %v", rows)
		}
		for range rows.Batches() {
			t.Error("there is a chunk")
		}
	}
	ctx := WithProgress(t.Context(), nil)
	QueryAll(t, e, "SELECT 1")
	if rows, err := e.Table("t").Collect(ctx); err != nil || rows.Close() != nil {
		t.Errorf("progress that nobody gets: %v", err)
	}
}

// An engine can be closed after a panic while a statement was bound.
func TestCloseAfterAPanic(t *testing.T) {
	e := OpenEngine(t, Options{})
	broken := Broken(e)
	for name, err := range map[string]error{
		"Collect": ErrorOf(broken.Collect(t.Context())),
		"Fold":    func() error { _, err := countRows.Run(t.Context(), broken, struct{}{}); return err }(),
		"Save":    func() error { _, err := broken.Save(t.Context(), "u"); return err }(),
	} {
		if err == nil || !strings.Contains(err.Error(), "internal error") {
			t.Errorf("%s: %v", name, err)
		}
	}
	closed := make(chan error, 1)
	go func() { closed <- e.Close() }()
	select {
	case err := <-closed:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(time.Minute):
		t.Fatal("Close waits")
	}
}

func TestNothingRunsOnAClosedEngine(t *testing.T) {
	e := OpenEngine(t, Options{})
	x := Slice("x", []int64{1, 2, 3})
	frame, err := e.FromSlices(t.Context(), "t", x)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(e.Close(), e.Close()); err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	for name, f := range map[string]func() error{
		"Collect":      func() error { _, err := frame.Collect(ctx); return err },
		"Share":        func() error { _, err := frame.Share(0, 2).Collect(ctx); return err },
		"Local":        func() error { _, err := frame.Local().Collect(ctx); return err },
		"Save":         func() error { _, err := frame.Save(ctx, "u"); return err },
		"CollectSet":   func() error { _, err := frame.CollectSet(ctx, "x"); return err },
		"ForEachChunk": func() error { return frame.ForEachBatch(ctx, func(Batch) error { return nil }) },
		"Run":          func() error { _, err := countRows.Run(ctx, frame, struct{}{}); return err },
		"Query":        func() error { _, err := e.Query(ctx, "SELECT 1"); return err },
		"FromSlices":   func() error { _, err := e.FromSlices(ctx, "u", x); return err },
		"FromRows": func() error {
			_, err := e.FromRows(ctx, "u", []Column{{Name: "x"}}, slices.Values([][]Value{}))
			return err
		},
		"Load":      func() error { _, err := e.Load(ctx, "u", "t.sor", LoadOptions{}); return err },
		"LoadLines": func() error { _, err := e.LoadLines(ctx, "u", "t.txt"); return err },
		"WaitTable": func() error { _, err := e.WaitTable(ctx, "t"); return err },
		"Drop":      func() error { return e.Drop(ctx, "t") },
		"Tables":    func() error { _, err := e.Tables(ctx); return err },
	} {
		if err := f(); !errors.Is(err, ErrClosed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestFramesOfTwoEnginesDoNotMix(t *testing.T) {
	a, b := OpenEngine(t, Options{}), OpenEngine(t, Options{})
	for i, e := range []*Engine{a, b} {
		for _, name := range []string{"t", "u"} {
			if _, err := e.FromSlices(t.Context(), name, Slice("x", []int64{int64(i)})); err != nil {
				t.Fatal(err)
			}
		}
	}
	for name, d := range map[string]*DataFrame{
		"Union":       a.Table("t").Union(b.Table("u")),
		"of a filter": a.Table("t").Union(b.Table("u").Filter(Col("x").Eq(1))),
		"Local":       a.Table("t").Union(b.Table("u").Local()),
		"Join":        a.Table("t").Join(b.Table("u"), "x"),
		"twice":       a.Table("t").Union(a.Table("u").Union(b.Table("u"))),
	} {
		if rows, err := d.Collect(t.Context()); err == nil || !strings.Contains(err.Error(), "two engines") {
			t.Errorf("%s: %v", name, err)
			rows.Close()
		}
	}
	_, rows := ReadAll(t, must(a.Table("t").Union(a.Table("u")).Collect(t.Context())), nil)
	if want := [][]Value{{IntValue(0)}, {IntValue(0)}}; fmt.Sprint(rows) != fmt.Sprint(want) {
		t.Errorf("one engine: %v", rows)
	}
}

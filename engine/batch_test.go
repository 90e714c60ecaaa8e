package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The rows of a chunk one at a time give what its slices give.
func TestRowsOfAChunk(t *testing.T) {
	e := Sample(t, 3000, Options{Threads: 2})
	text := ""
	err := e.Table("t").Select(Col("row"), Col("f"), Col("s"), Col("p"), Col("none")).ForEachBatch(t.Context(), func(c Batch) error {
		k := 0
		for r := range c.Rows() {
			if r.Index() != k || r.Int(0) != c.Ints(0)[k] || r.Float(1) != c.Floats(1)[k] || r.String(2) != c.Strings(2)[k] || r.Bool(3) != c.Bools(3)[k] {
				return fmt.Errorf("row %d is another", k)
			}
			if r.Null(1) != (c.Nulls(1) != nil && c.Nulls(1)[k]) || !r.Null(4) || r.Null(0) {
				return fmt.Errorf("row %d has other NULLs", k)
			}
			k++
		}
		if k != c.Len() {
			return fmt.Errorf("%d rows of %d", k, c.Len())
		}
		for range c.Rows() {
			text += "."
			break
		}
		return nil
	})
	if err != nil || text == "" {
		t.Errorf("%v, %q", err, text)
	}
}

// sumOf adds up column 1 by slices and by rows, as each type that a number can have.
var sumOf = RegisterFold("sum of all types", func(as Type) (Fold[float64], error) {
	return Fold[float64]{
		Start: func() float64 { return 0 },
		Step:  func(sum float64, c Batch) (float64, error) { return sum + sumChunk(c, as), nil },
		Merge: func(a, b float64) (float64, error) { return a + b, nil },
	}, nil
})

func sumChunk(c Batch, as Type) (sum float64) {
	for row := range c.Rows() {
		i := row.Index()
		switch {
		case row.Null(1):
		case as == Bool:
			if c.Bools(1)[i] && row.Bool(1) {
				sum++
			}
		case as == Int:
			sum += float64(c.Ints(1)[i]+row.Int(1)) / 2
		case as == Float:
			sum += (c.Floats(1)[i] + row.Float(1)) / 2
		case as == String:
			sum += float64(len(c.Strings(1)[i]) + len(row.String(1)))
		}
	}
	return sum
}

// sumsOf adds up column 1 in all ways that there are to give a Chunk to a function.
var sumsOf = map[string]func(ctx context.Context, d *DataFrame, as Type) (float64, error){
	"Fold": func(ctx context.Context, d *DataFrame, as Type) (float64, error) { return sumOf.Run(ctx, d, as) },
	"Reduce": func(ctx context.Context, d *DataFrame, as Type) (float64, error) {
		return Reduce(ctx, d, func() float64 { return 0 }, func(sum float64, c Batch) (float64, error) { return sum + sumChunk(c, as), nil }, func(a, b float64) float64 { return a + b })
	},
	"ForEachChunk": func(ctx context.Context, d *DataFrame, as Type) (sum float64, err error) {
		err = d.ForEachBatch(ctx, func(c Batch) error { sum += sumChunk(c, as); return nil })
		return sum, err
	},
	"ReduceByKey": func(ctx context.Context, d *DataFrame, as Type) (float64, error) {
		sums, err := sumByKey.Run(ctx, d, as)
		return sums[true], err
	},
	"FlatMap": func(ctx context.Context, d *DataFrame, as Type) (sum float64, err error) {
		rows, err := sumFlat[as](d, "y").Select(Col("y")).Collect(ctx)
		if err != nil {
			return 0, err
		}
		for row := range rows.All() {
			sum += row[0].Float
		}
		return sum, rows.Close()
	},
	"Chunks": func(ctx context.Context, d *DataFrame, as Type) (sum float64, err error) {
		rows, err := d.Collect(ctx)
		if err != nil {
			return 0, err
		}
		for c := range rows.Batches() {
			sum += sumChunk(c, as)
		}
		if rows.Err() != nil && rows.Next() {
			return 0, errors.New("there are rows after the error")
		}
		return sum, rows.Close()
	},
}

var sumByKey = RegisterReduceByKey("sum by key", func(as Type, c Batch, emit func(bool, float64)) error {
	emit(true, sumChunk(c, as))
	return nil
}, func(a, b float64) float64 { return a + b })

var sumFlat = func() (fs []func(d *DataFrame, column string) *DataFrame) {
	for as := Bool; as <= String; as++ {
		fs = append(fs, RegisterFlatMap(fmt.Sprint("sum as ", as), func(c Batch, emit func(int, float64)) error {
			sum := sumChunk(c, as)
			if c.Len() > 0 {
				emit(0, sum)
			}
			return nil
		}))
	}
	return fs
}()

// A column is read as a number of its own type or a wider one; any other type is an error, and
// never a wrong sum.
func TestColumnsReadAsAnotherType(t *testing.T) {
	for _, n := range []int{1, 3} {
		e := OpenNodes(t, n, 1, Options{Threads: 2})[0]
		Core(e).ChunkRows = 700
		const rows = 5000
		var nulls, bools []bool
		var ints []int64
		var floats []float64
		var strs []string
		trues := 0.0
		for i := range rows {
			x := i % 3 / 2
			nulls = append(nulls, i%7 == 0)
			bools, ints, floats, strs = append(bools, x == 1), append(ints, int64(x)), append(floats, float64(x)), append(strs, fmt.Sprint(x))
			if !nulls[i] {
				trues += float64(x)
			}
		}
		row := Slice("row", make([]int64, rows))
		for from, column := range []ColumnSlice{SliceNulls("x", bools, nulls), SliceNulls("x", ints, nulls), SliceNulls("x", floats, nulls), SliceNulls("x", strs, nulls)} {
			frame, err := e.FromSlices(t.Context(), fmt.Sprint("t", from), row, column)
			if err != nil {
				t.Fatal(err)
			}
			for as := Bool; as < String; as++ {
				for way, sum := range sumsOf {
					got, err := sum(t.Context(), frame, as)
					switch from := Type(from); {
					case from <= as:
						if err != nil || got != trues {
							t.Errorf("%s of %s as %s on %d nodes: %v, %v, want %v", way, from, as, n, got, err, trues)
						}
					case err == nil || !strings.Contains(err.Error(), fmt.Sprintf("column x is %s, not %s", from, as)) || !errors.As(err, new(*Error)):
						t.Errorf("%s of %s as %s on %d nodes: %v, %T %v", way, from, as, n, got, err, err)
					}
				}
			}
			if _, err := sumOf.Run(t.Context(), frame, String); (err == nil) != (Type(from) == String) {
				t.Errorf("%s as STRING: %v", Type(from), err)
			}
		}
		flags := e.Table("t0")
		set, err := flags.CollectSet(t.Context(), "x")
		if err != nil || !set.Equal(SetOf(0, 1)) {
			t.Errorf("the set of a BOOL column: %v, %v", set, err)
		}
		for name, d := range map[string]*DataFrame{"InSet": flags.Filter(Col("x").InSet(SetOf(1, 5))), "Func1": flags.Filter(Func1(func(x int64) bool { return x == 1 }, Col("x")))} {
			_, all := ReadAll(t, must(d.Collect(t.Context())), nil)
			if float64(len(all)) != trues {
				t.Errorf("%s of a BOOL column: %d rows, want %v", name, len(all), trues)
			}
		}
		if _, all := QueryAll(t, e, "SELECT * FROM t0 WHERE x IN ?", SetOf(1)); float64(len(all)) != trues {
			t.Errorf("a BOOL column IN a set: %d rows, want %v", len(all), trues)
		}
	}
}

// BenchmarkRows compares a loop over rows with one over slices: over 2 million rows of an INT and a
// STRING.
func BenchmarkRows(b *testing.B) {
	e := OpenEngine(b, Options{})
	r, err := e.Query(b.Context(), "CREATE TABLE t AS SELECT 1 n, 'a' s")
	if err != nil {
		b.Fatal(err)
	}
	r.Close()
	frame := e.Table("t")
	for _, name := range []string{"u", "v", "w"} {
		for range 7 {
			frame = frame.Union(frame)
		}
		if frame, err = frame.Save(b.Context(), name); err != nil {
			b.Fatal(err)
		}
	}
	add := func(a, b int64) int64 { return a + b }
	zero := func() int64 { return 0 }
	for name, step := range map[string]func(int64, Batch) (int64, error){
		"chunks": func(sum int64, c Batch) (int64, error) {
			strs := c.Strings(1)
			for i, n := range c.Ints(0) {
				sum += n + int64(len(strs[i]))
			}
			return sum, nil
		},
		"rows": func(sum int64, c Batch) (int64, error) {
			for r := range c.Rows() {
				sum += r.Int(0) + int64(len(r.String(1)))
			}
			return sum, nil
		},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if n, err := Reduce(b.Context(), frame, zero, step, add); err != nil || n != 2<<21 {
					b.Fatal(n, err)
				}
			}
		})
	}
}

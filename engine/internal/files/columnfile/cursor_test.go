package columnfile_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Every way to read a column gives the same values, and only some of them fill the cache.
func TestCursorOfColumnFiles(t *testing.T) {
	var rows int // of each file
	e := OpenEngine(t, engine.Options{})
	value := func(col, i int) column.Value {
		return []column.Value{
			column.IntValue(int64(i)), column.StringValue(fmt.Sprint("f", i%7)), column.StringValue(fmt.Sprint("m", i%4500)),
			column.FloatValue(float64(i) / 2), column.StringValue(fmt.Sprint("p", i/rows)),
		}[col]
	}
	every := func(step int) (some []int32) {
		for i := 0; i < rows; i += step {
			some = append(some, int32(i))
		}
		return some
	}
	// Each file is one chunk. In Parquet, the strings of many do not fit a small dictionary.
	for format, n := range map[string]int{"parquet": 12000, "arrow": 600} {
		rows = n
		dir := filepath.Join(t.TempDir(), "d")
		RowsOf(t, e, fmt.Sprintf(`COPY (SELECT i, 'f' || i %% 7 AS few, 'm' || i %% 4500 AS many, i * 0.5 AS x, IF(i < %d, 'p0', 'p1') AS part
			FROM RANGE(%d) i) TO '%s' (FORMAT %s, PARTITION_BY (part))`, rows, 2*rows, dir, format))
		for _, c := range []struct {
			name   string
			once   bool
			budget int64
			reads  [][]int32
			cached bool
		}{
			{"all rows", false, 1 << 30, [][]int32{nil, every(3), nil}, true},
			{"many rows", false, 1 << 30, [][]int32{every(20)}, true},
			{"some rows, twice", false, 1 << 30, [][]int32{every(rows / 20), every(rows / 20)}, true},
			{"a last statement", true, 1 << 30, [][]int32{nil, every(20), every(rows / 20), every(rows / 20)}, false},
			{"no room", false, 100, [][]int32{nil, every(20)}, false},
		} {
			ctx, memory := t.Context(), exec.NewMemory(c.budget)
			if c.once {
				ctx = engine.Once(ctx)
			}
			f, err := columnfile.Open(ctx, input.Found(dir, nil), memory)
			if err != nil {
				t.Fatal(err)
			}
			cursor := f.Cursor(ctx)
			for col := range f.Fields() {
				for _, some := range c.reads {
					for chunk := range f.Chunks() {
						a, err := cursor.Read(ctx, chunk, col, some)
						if err != nil || a.N != len(some) && some != nil || a.N != rows && some == nil {
							t.Fatalf("%s, %s: %v, %v", format, c.name, a, err)
						}
						for i := 0; i < a.N; i += 1 + a.N/200 {
							if want := value(col, chunk*rows+i*rows/a.N); a.Value(i) != want {
								t.Fatalf("%s, %s: row %d of column %d is %v, not %v", format, c.name, i, col, a.Value(i), want)
							}
						}
					}
				}
				if f.Cached(1, col) != c.cached {
					t.Errorf("%s, %s: column %d is cached: %v", format, c.name, col, !c.cached)
				}
			}
			cursor.Close()
			if err := f.Release(); err != nil || memory.Used() != 0 {
				t.Errorf("%s, %s: %d bytes stay reserved, %v", format, c.name, memory.Used(), err)
			}
		}
	}
}

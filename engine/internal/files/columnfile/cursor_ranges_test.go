package columnfile_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// openLocal opens a file as the cache of an engine does.
func openLocal(t *testing.T, path string, memory *exec.Memory) *columnfile.File {
	from := input.Found(path, nil)
	from.Limits = buffers.NewLimits(4 << 30)
	f, err := columnfile.Open(t.Context(), from, memory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Release() })
	f.Incomplete = new(atomic.Bool)
	return f
}

func TestTheRangesOfAChunkHaveItsRows(t *testing.T) {
	const step = 1024
	dir, e := t.TempDir(), OpenEngine(t, engine.Options{})
	for i, first := range []string{"i", "i * 0.5"} { // the integers of the first file are converted whole
		RowsOf(t, e, fmt.Sprintf(`COPY (SELECT %s AS n, i %% 7 = 0 AS b, 'k' || i %% 9000 AS k, 'id' || i AS id,
			CASE WHEN i %% 3 > 0 THEN REPEAT('text', 5) || i END AS s, CAST(i AS DECIMAL(30, 2)) AS d,
			CASE WHEN i > 9000 THEN DATE '2020-01-01' + CAST(i %% 500 AS INTEGER) END AS day
			FROM RANGE(30000) i) TO '%s/%d.parquet'`, first, dir, i))
	}
	f, r := openLocal(t, filepath.Join(dir, "*.parquet"), exec.NewMemory(1<<30)), rand.New(rand.NewSource(1))
	ctx := task.Once(t.Context())
	if f.Cursor(t.Context()).(contract.RangeCursor).Seekable(0, 0) {
		t.Error("a chunk that would be cached is read in ranges")
	}
	cursor := f.Cursor(ctx).(contract.RangeCursor)
	defer cursor.Close()
	cursor.(contract.HintedCursor).PreferCodes([]int{2, 3})
	for i := range 4 * f.Chunks() * len(f.Fields()) {
		chunk, col := i%f.Chunks(), i/f.Chunks()%len(f.Fields())
		want, err := f.Column(ctx, chunk, col)
		if err != nil || !cursor.Seekable(chunk, col) {
			t.Fatalf("column %d has no ranges, %v", col, err)
		}
		for lo, n := 0, 0; lo < want.N; lo += n {
			var rows []int32
			n = min(step*(1+r.Intn(6)), want.N-lo)
			for row, picks := lo+r.Intn(9), r.Intn(3) == 0; picks && row < lo+n; row += 1 + r.Intn(50) {
				rows = append(rows, int32(row))
			}
			some := want.Slice(lo, n)
			if rows != nil {
				some = want.Gather(rows)
			}
			got, err := cursor.ReadRange(ctx, chunk, col, lo, n, rows)
			if err != nil || got.N != some.N {
				t.Fatalf("chunk %d, column %d, from row %d: %v", chunk, col, lo, err)
			}
			for row := range got.N {
				if got.Value(row) != some.Value(row) {
					t.Fatalf("chunk %d, column %d has %v for %v", chunk, col, got.Value(row), some.Value(row))
				}
			}
		}
	}
}

func TestOnlyALaterStatementFillsTheDictionaryOfAFile(t *testing.T) {
	file, memory := filepath.Join(t.TempDir(), "f.parquet"), exec.NewMemory(1<<30)
	RowsOf(t, OpenEngine(t, engine.Options{}), `COPY (SELECT 'name' || i FROM RANGE(20000) i) TO '`+file+`'`)
	f := openLocal(t, file, memory)
	f.Reuse() // as for the second name of the file in a statement
	for _, want := range []column.Layout{column.Plain, column.Code16} {
		a, err := f.Column(t.Context(), 0, 0)
		if err != nil || a.Layout != want || a.Value(7).Str != "name7" || !f.Cached(0, 0) {
			t.Fatalf("the layout is %v, not %v; %v", a.Layout, want, err)
		}
		f.Complete(t.Context())
	}
	f.Evict()
	if memory.Used() != 0 {
		t.Errorf("%d bytes stay", memory.Used())
	}
}

func TestLargeRowGroupsGiveTheSameRowsWithAnyThreads(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f.parquet")
	const rows = `SELECT i, i % 11 AS k, CASE WHEN i % 5 > 0 THEN i * 3 END AS x FROM RANGE(700000) i`
	e := OpenEngine(t, engine.Options{Threads: 1})
	RowsOf(t, e, `COPY (`+rows+`) TO '`+file+`' (ROW_GROUP_SIZE 300000)`)
	const query = `SELECT k, COUNT(x), SUM(x), FIRST(i), LAST(i) FROM %s GROUP BY k ORDER BY k`
	want := Text(t, e, fmt.Sprintf(query, "("+rows+")"), false)
	for _, threads := range []int{2, 3, 5} {
		e := OpenEngine(t, engine.Options{Threads: threads})
		if got := Text(t, e, fmt.Sprintf(query, "'"+file+"'"), false); got != want {
			t.Errorf("with %d threads:\n%s\nwant:\n%s", threads, got, want)
		}
	}
}

func TestTheNaNsOfAllRangesOfAChunkAreCountedOnce(t *testing.T) {
	const rows, step = 16 << 10, 4 << 10
	file, numbers := filepath.Join(t.TempDir(), "f.parquet"), vector.Make(column.Float, rows)
	for i := range rows {
		numbers.Float[i] = float64(i)
		if i%8 == 3 {
			numbers.Float[i] = math.NaN()
		}
	}
	var out bytes.Buffer
	w := parquet.NewWriter(&out, []parquet.Column{{Name: "x", Type: arrow.PrimitiveTypes.Float64}})
	err := errors.Join(w.Write(vector.NewBatchWith(rows, []*vector.Vec{numbers}, nil)), w.Close())
	if err := errors.Join(err, os.WriteFile(file, out.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	f := openLocal(t, file, exec.NewMemory(1<<30))
	for scans := 1; scans <= 2; scans++ {
		var lost loss.Tally
		ctx := loss.With(task.Once(t.Context()), &lost)
		for i := range scans * rows / step { // as if each range had another worker
			cursor := f.Cursor(ctx).(contract.RangeCursor)
			defer cursor.Close()
			if _, err := cursor.ReadRange(ctx, 0, 0, i*step%rows, step, nil); err != nil {
				t.Fatal(err)
			}
		}
		if got := lost.Take(); len(got) != 1 || got[0].Rows != rows/8 || got[0].AtLeast != (scans > 1) {
			t.Errorf("%d scans have lost %v", scans, got)
		}
	}
}

package load_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestParallelWriteKeepsTheRowsAndTheirOrder(t *testing.T) {
	const chunkRows = 700 // batches lie across chunks
	rows := testsize.Of(5000, 5000, 100_000)
	for _, limit := range []struct {
		memory int64
		text   int
	}{{0, 0}, {int64(testsize.Of(8, 8, 32)) << 20, 0}, {0, 30_000}} {
		e := OpenEngine(t, Options{Threads: 4, Dir: t.TempDir(), Memory: limit.memory})
		RowsOf(t, e, fmt.Sprintf(`CREATE TABLE t AS SELECT i, NULLIF('k' || i %% 9, 'k3') k, MD5('' || i)::UUID id,
			IF(i %% 7 > 0, REPEAT('x', IF(i = 2500, 40000, 3)) || i, NULL) s, [i, 1] l, DATE '2020-01-01' + i d
			FROM range(%d) r(i)`, rows))
		Core(e).ChunkRows, Core(e).ChunkText = chunkRows, limit.text
		for _, query := range []string{
			"SELECT *, s AS again, 'same' c FROM t WHERE i % 5 > 0",
			"SELECT a.s, b.* FROM t a LEFT JOIN (SELECT i, k, id, l, d FROM t) b ON b.i = 2 * a.i ORDER BY a.i DESC",
			"SELECT id, s, UNNEST(l) e FROM t WHERE i % 100 = 0 UNION ALL SELECT id, k, i FROM t",
		} {
			RowsOf(t, e, "CREATE OR REPLACE TABLE u AS "+query)
			if got, want := Text(t, e, "FROM u", false), Text(t, e, query, false); got != want {
				t.Fatalf("%v: %s makes\n%.500s\nwant\n%.500s", limit, query, got, want)
			}
			u, err := Core(e).Node.Table(t.Context(), "u")
			if err != nil {
				t.Fatal(err)
			}
			if full := int(u.Rows()+chunkRows-1) / chunkRows; limit.text == 0 && u.Chunks() != full {
				t.Errorf("%v: %s makes %d chunks, want %d", limit, query, u.Chunks(), full)
			}
			_ = u.Release()
		}
	}
}

func TestFailedParallelWriteLeavesNothing(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 4, Dir: t.TempDir()})
	Core(e).ChunkRows = 3000
	const stmt = "CREATE TABLE u AS SELECT 'x' || i s, IF(i = 39000, ERROR('at ' || i), '') f FROM range(40000) r(i)"
	if got := Text(t, e, stmt, false); !strings.Contains(got, "at 39000") {
		t.Fatal(got)
	}
	if used := MemoryUsed(e); used != 0 || len(TablesOf(t, e)) != 0 {
		t.Errorf("%d bytes and the tables %v are left", used, TablesOf(t, e))
	}
}

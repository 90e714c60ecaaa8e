package memory

import (
	"fmt"
	"runtime"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Each query keeps a few strings from all parts of a text of more than twice the budget.
func TestKeptStringsDoNotKeepTheTextAroundThem(t *testing.T) {
	scale := testsize.Of[int64](2, 1, 1)
	dir := t.TempDir()
	QueryAll(t, OpenEngine(t, Options{Dir: dir}), "CREATE TABLE t AS SELECT x AS id, x || REPEAT(' lorem', 150) AS a FROM generate_series(1, ?) g(x)", 20000/scale)
	e := OpenEngine(t, Options{Dir: dir, ReadOnly: true, Memory: 8 << 20 / scale, Threads: 1})
	for _, q := range []string{
		"SELECT FIRST(a) FROM t GROUP BY id // 400",
		"SELECT DISTINCT a FROM t WHERE id % 400 = 0",
		"SELECT LEFT(a, 3) FROM t ORDER BY id % 7",
	} {
		if mb := bytesKeptBy(t, e, q) >> 20; mb > 8/scale {
			t.Errorf("%s keeps %d MB", q, mb)
		}
	}
}

// Each query keeps a few strings from every partition of an operator that spills.
func TestKeptStringsDoNotKeepThePartitionsOfASpill(t *testing.T) {
	const budget = 4 << 20
	dir := t.TempDir()
	QueryAll(t, OpenEngine(t, Options{Dir: dir}), `CREATE TABLE t AS
		SELECT x AS id, x * 7919 % 12007 AS k, x || REPEAT(' lorem', 150) AS a FROM generate_series(1, 12000) g(x)`)
	e := OpenEngine(t, Options{Dir: dir, ReadOnly: true, Memory: budget, Threads: 1})
	for _, spills := range []string{
		"SELECT l.k, l.a, r.a AS b FROM t l FULL JOIN t r ON l.id = r.k",
		"SELECT MIN(k) AS k, a, MAX(a || '.') AS b FROM t GROUP BY a",
		"SELECT k, a, LAG(a) OVER (PARTITION BY id % 1000 ORDER BY k) AS b FROM t",
		"SELECT k, a, a || '.' AS b FROM t ORDER BY id % 1000, id LIMIT 11999",
	} {
		for _, keeps := range []string{
			"SELECT MAX(a), FIRST(b) FROM (%s) s GROUP BY k %% 100",
			"SELECT DISTINCT b FROM (%s) s WHERE (k + LENGTH(a || b)) %% 100 = 0",
			"SELECT a, b FROM (%s) s ORDER BY k + LENGTH(b) LIMIT 100",
			"SELECT k FROM (%s) s ORDER BY LEFT(a, 3), LEFT(b, 3)",
			"SELECT a, b FROM (%s) s WHERE (k + LENGTH(a || b)) %% 100 = 0 ORDER BY k",
			"SELECT a, LEAD(b) OVER (ORDER BY k) FROM (%s) s WHERE (k + LENGTH(a || b)) %% 100 = 0",
		} {
			q := fmt.Sprintf(keeps, spills)
			if kept := bytesKeptBy(t, e, q); kept > budget {
				t.Errorf("%s keeps %d MB", q, kept>>20)
			}
		}
	}
}

// bytesKeptBy returns by how much the live heap has grown when a query has its first row.
func bytesKeptBy(t *testing.T, e *Engine, query string) int64 {
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // for what was in pools
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := live()
	rows, err := e.Query(t.Context(), query)
	if err != nil || !rows.Next() {
		t.Fatal(query, err)
	}
	defer rows.Close()
	return live() - before
}

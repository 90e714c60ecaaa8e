package memory

import (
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
	live := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC() // for what was in pools
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	for _, q := range []string{
		"SELECT FIRST(a) FROM t GROUP BY id // 400",
		"SELECT DISTINCT a FROM t WHERE id % 400 = 0",
		"SELECT LEFT(a, 3) FROM t ORDER BY id % 7",
	} {
		before := live()
		rows, err := e.Query(t.Context(), q)
		if err != nil || !rows.Next() {
			t.Fatal(q, err)
		}
		if mb := (live() - before) >> 20; mb > 8/scale {
			t.Errorf("%s keeps %d MB", q, mb)
		}
		rows.Close()
	}
}

package memory

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// The chunks were written with much memory, and are read with less than one of them needs.
func TestChunksLargerThanMemoryAreReadInRanges(t *testing.T) {
	const rows = `SELECT x AS id, x || REPEAT(' lorem', 150) AS a, CASE WHEN x % 5 > 0 THEN REPEAT('ipsum ', x % 60) || x END AS b,
		'kind ' || (x * 7 % ?) AS kind, x / 4 AS price, x % 3 = 0 AS flag, '2024-01-' || (10 + x % 20) AS day FROM generate_series(?, ?) g(x)`
	const lookups = 2
	queries := []string{
		"SELECT * FROM t WHERE id = 17777",
		"SELECT * FROM t WHERE id = 30001", // the plan is cached by now
		"SELECT * FROM t WHERE b LIKE '%999' AND flag",
		"SELECT kind, COUNT(b), SUM(LENGTH(a)), MAX(b), SUM(price), MIN(day) FROM t GROUP BY kind ORDER BY kind",
		"SELECT * FROM t ORDER BY price DESC, a LIMIT 3",
		"SELECT MAX(RIGHT('0000' || id, 5) || a), MIN(a) FROM t", // each row has a greater value
		"SELECT a, b FROM t LIMIT 2 OFFSET 19999",
		"SELECT u.id, t.a FROM t JOIN t u ON t.b = u.b WHERE u.id % 9000 = 1 ORDER BY 1",
	}
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	QueryAll(t, e, "CREATE TABLE t AS "+rows, 3, 1, 20000)
	QueryAll(t, e, "INSERT INTO t "+rows, 5, 20001, testsize.Of(21000, 40000, 40000))
	want := make([]string, len(queries))
	for n, o := range []Options{{Threads: 1}, {Threads: 3, TempLimit: -1}} {
		o.Dir, o.ReadOnly, o.Memory = dir, true, 8<<20
		small := OpenEngine(t, o)
		for i, q := range queries {
			if !InShare(n+i, 4, 1) {
				continue
			}
			if want[i] == "" {
				want[i] = Text(t, e, q, false)
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if got := Text(t, small, q, false); got != want[i] {
				t.Errorf("%s:\n%.300s\ninstead of\n%.300s", q, got, want[i])
			}
			runtime.ReadMemStats(&after)
			if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; i < lookups && mb > 16 { // a chunk has 21
				t.Errorf("%s takes %d MB", q, mb)
			}
		}
	}
}

func TestAFileLargerThanMemoryObeysTheSettingsOfTemporaryFiles(t *testing.T) {
	var text strings.Builder
	text.WriteString("id,k\n")
	for i := range 150_000 {
		fmt.Fprintf(&text, "%d,%d\n", i, i*7919%1000003*1000003)
	}
	file := "'" + WriteFile(t, "large.csv", text.String()) + "'" // read twice, so it is not streamed
	query := "SELECT SUM(k) FROM " + file + " WHERE id = (SELECT MIN(id) + 1 FROM " + file + ")"
	dir := t.TempDir()
	for _, c := range []struct {
		o    Options
		want string
	}{
		{Options{TempDir: dir}, "7919023757"},
		{Options{TempLimit: -1}, "their limit of 0 MB"},
		{Options{TempLimit: 1 << 16}, "their limit"},
		{Options{TempDir: filepath.Join(dir, "missing")}, "missing"},
	} {
		c.o.Memory, c.o.Threads = 3<<20, 1
		e := OpenEngine(t, c.o)
		Core(e).ChunkRows = 10_000
		if got := Text(t, e, query, false); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s, want %s", c.o, got, c.want)
		}
		if c.o.TempDir != dir {
			continue
		}
		space := Core(e).Space
		if named, _ := os.ReadDir(dir); len(named) > 0 || space.Used() == 0 {
			t.Errorf("%d bytes are counted, and a kill would leave %v", space.Used(), named)
		}
		if err := space.Reserve(space.Limit); err != nil {
			t.Errorf("the table does not make room: %v", err)
		}
	}
}

func TestATopKLooksUpItsRowsInDictionariesThatExceedTheBudget(t *testing.T) {
	const rows = "SELECT x * 7919 % 10007 AS x, (x DIV 3 + ?) || REPEAT('a', 150) AS a FROM generate_series(1, 120000) g(x)"
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	QueryAll(t, e, "CREATE TABLE t AS "+rows, 0)
	QueryAll(t, e, "INSERT INTO t "+rows, 50000)
	const query = "SELECT * FROM t ORDER BY x LIMIT 20"
	small, want := OpenEngine(t, Options{Dir: dir, ReadOnly: true, Memory: 128 << 20, Threads: 2}), Text(t, e, query, false)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := Text(t, small, query, false)
	runtime.ReadMemStats(&after)
	if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; got != want || mb > 5 { // a dictionary has 6
		t.Errorf("%d MB give\n%.300s", mb, got)
	}
}

// A top-k drops the rows that it no longer needs before they fill a small budget.
func TestATopKOfLongStringsFitsASmallBudget(t *testing.T) {
	dir := t.TempDir()
	QueryAll(t, OpenEngine(t, Options{Dir: dir}), "CREATE TABLE t AS SELECT x, x || REPEAT('a', 5000) AS a FROM generate_series(1, 3000) g(x)")
	small := OpenEngine(t, Options{Dir: dir, ReadOnly: true, Memory: 6 << 20, Threads: 1, TempLimit: -1})
	if got := Text(t, small, "SELECT * FROM t ORDER BY x DESC, a LIMIT 1", false); !strings.Contains(got, "\n3000 | '3000a") {
		t.Errorf("%.200s", got)
	}
}

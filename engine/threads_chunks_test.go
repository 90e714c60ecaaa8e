package engine_test

import (
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestManyRowsAreDeletedAlikeWithAnyThreads(t *testing.T) {
	for _, threads := range []int{1, 4} {
		e := OpenEngine(t, engine.Options{Threads: threads})
		RowsOf(t, e, `CREATE TABLE t AS SELECT i, NULLIF(i % 7, 0) AS x FROM RANGE(600000) i`)
		RowsOf(t, e, `DELETE FROM t WHERE i * 7919 % 1009 < 300 OR i < 140000`)
		RowsOf(t, e, `DELETE FROM t WHERE i % 2 = 0`)
		want := Text(t, e, `SELECT COUNT(*), COUNT(NULLIF(i % 7, 0)) AS n, SUM(i) FROM RANGE(600000) i
			WHERE i * 7919 % 1009 >= 300 AND i >= 140000 AND i % 2 = 1`, false)
		if got := Text(t, e, `SELECT COUNT(*), COUNT(x) AS n, SUM(i) FROM t`, false); got != want {
			t.Errorf("with %d threads: %s, want %s", threads, got, want)
		}
	}
}

func TestTheLastChunksOfADirectoryGiveTheSameRowsWithAnyThreads(t *testing.T) {
	const rows = `(SELECT i, i * 7919 % 1009 AS k, NULLIF(i % 7, 0) AS x FROM RANGE(650000) i)`
	dir, simple := t.TempDir(), OpenEngine(t, engine.Options{Threads: 1})
	RowsOf(t, simple, `CREATE TABLE t AS SELECT * FROM `+rows)
	for i, threads := range []int{1, 2, 3, 8} {
		e, err := engine.Open(t.Context(), engine.Options{Dir: dir, Threads: threads})
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			RowsOf(t, e, `CREATE TABLE t AS SELECT * FROM `+rows)
		}
		for _, query := range []string{
			`SELECT i, x FROM t WHERE k = 5`,
			`SELECT x, COUNT(*), SUM(k), FIRST(i), LAST(i) FROM t GROUP BY x ORDER BY x`,
		} {
			if got, want := Text(t, e, query, false), Text(t, simple, query, false); got != want {
				t.Errorf("%s differs with %d threads", query, threads)
			}
		}
		if err := e.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

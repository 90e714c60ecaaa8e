package engine_test

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAFilterAboveRowNumbersFailsForNoRowThatAJoinDrops(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, IF(i < 5, CAST(i AS TEXT), 'x') AS s FROM RANGE(10) r(i)",
		"CREATE TABLE v AS FROM RANGE(5) r(i)")
	const query = `SELECT i
		FROM (SELECT t.*, ROW_NUMBER() OVER (ORDER BY t.i DESC) AS n FROM t JOIN v ON t.i + 1 = v.i) x
		WHERE CAST(s AS INT) > 1 ORDER BY n`
	var got int64
	if err := FirstRow(e.Query(t.Context(), query)).Scan(&got); err != nil || got != 3 {
		t.Errorf("got %d, %v; want 3", got, err)
	}
}

// A domain cannot have random values, so the query runs only if its condition is pulled up.
func TestKeepingTheOrderInASubqueryNeedsNoDomain(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, i % 3 AS k FROM RANGE(11) r(i)")
	const query = `SELECT (SELECT FIRST((SELECT MAX(u.i) FROM t u WHERE u.i = x.i))
			FROM (SELECT i FROM t WHERE k = o.zero ORDER BY i DESC) x)
		FROM (SELECT CAST(FLOOR(RANDOM()) AS INT) AS zero FROM t) o`
	var got int64
	if err := FirstRow(e.Query(t.Context(), query)).Scan(&got); err != nil || got != 9 {
		t.Errorf("got %d, %v; want 9", got, err)
	}
}

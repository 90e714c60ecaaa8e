package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// withJobs runs a test on one node and on three, with a table of 40 rows in several chunks.
func withJobs(t *testing.T, test func(t *testing.T, e *Engine)) {
	o := Options{Threads: 4}
	for name, e := range map[string]*Engine{"one": OpenEngine(t, o), "three": OpenNodes(t, 3, 1, o)[0]} {
		CreateOn(t, "CREATE TABLE jobs AS SELECT i AS id, i % 2 AS odd FROM range(40) r (i)", 6, e)
		t.Run(name, func(t *testing.T) { test(t, e) })
	}
}

func TestSideEffectsHappenOnceForEachRow(t *testing.T) {
	withJobs(t, func(t *testing.T, e *Engine) {
		for _, c := range []struct {
			calls int64
			query string // @ is the call
		}{
			{7, "SELECT 1 FROM (SELECT setval('s', 7))"},
			{40, "SELECT COUNT(*) FROM (SELECT @ FROM jobs)"},
			{40, "SELECT 1 FROM (SELECT MAX(@) FROM jobs)"},
			{40, "SELECT 1 FROM (SELECT COUNT(*) FROM (SELECT @ FROM jobs))"},
			{40, "SELECT COUNT(*) FROM (SELECT SUM(@) OVER () FROM jobs)"},
			{40, "SELECT COUNT(*) FROM (SELECT id FROM jobs ORDER BY @)"},
			{41, "SELECT COUNT(*) FROM (SELECT id, @ FROM jobs UNION ALL SELECT 1, @)"},
			{2, "SELECT 1 FROM (SELECT LIST_TRANSFORM([1, 2], x -> x + @))"},
			{40, "SELECT IF(id = 2, n, 0) FROM (SELECT id, @ AS n FROM jobs)"},
			{40, "FROM jobs WHERE @ > 0 OR id >= 0"},
			{40, "SELECT @ FROM jobs LIMIT 10%"},
			{40, "WITH x AS (SELECT id, @ FROM jobs) SELECT COUNT(*) FROM x a JOIN x b USING (id)"},
			{1, "WITH x AS (SELECT @) SELECT id FROM x, jobs WHERE id = 99"},
			{40, "SELECT id FROM jobs LEFT JOIN (SELECT odd, MAX(@) FROM jobs GROUP BY odd) x USING (odd)"},
			{40, "SELECT (SELECT COUNT(*) FROM jobs WHERE id < x.id) FROM (SELECT id, @ FROM jobs) x"},
			{3, `WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT (SELECT MIN(id) FROM jobs WHERE id > x.i)
				FROM (SELECT i, @ FROM r WHERE i < 4) x) FROM r`},
			{21, "WITH RECURSIVE r (n) AS (SELECT 0 UNION ALL SELECT @ FROM r) FROM r WHERE n > 20 LIMIT 1"},
			{1, "SELECT NULLIF(@, 0)"},
			{40, "SELECT CASE @ WHEN 0 THEN id WHEN 1 THEN odd END FROM jobs"},
			{2, "SELECT CASE @ WHEN 1 THEN odd + 1 END FROM jobs GROUP BY odd + 1"},
			{1, "SELECT CASE @ WHEN 1 THEN id + 1 WHEN 2 THEN 0 END FROM jobs WHERE id = 1 GROUP BY id + 1"},
			{40, "SELECT @ IN (id, odd, 99) FROM jobs"},
			{15, "FROM jobs WHERE @ % 3 = 0 LIMIT 3 OFFSET 2"},
			{3, "EXPLAIN ANALYZE FROM jobs WHERE @ > 2 LIMIT 1"},
			{0, "EXPLAIN SELECT 1 FROM (SELECT @)"},
		} {
			RunAll(t, e, "DROP SEQUENCE IF EXISTS s", "CREATE SEQUENCE s")
			RowsOf(t, e, strings.ReplaceAll(c.query, "@", "nextval('s')"))
			if got := RowsOf(t, e, "SELECT nextval('s') - 1")[0][0].Int; got != c.calls {
				t.Errorf("%s: %d calls, want %d", c.query, got, c.calls)
			}
		}
	})
}

func TestAWorkerLocksOnlyTheJobThatItGets(t *testing.T) {
	const try = "pg_try_advisory_xact_lock(id)"
	withJobs(t, func(t *testing.T, e *Engine) {
		other := transactionAfter(t, e, "SELECT COUNT(*) FROM (SELECT pg_advisory_xact_lock(id) FROM jobs WHERE id < 8)")
		defer Expect(t, other, "ROLLBACK")
		for _, c := range []struct {
			job   int
			query string // @ tries the lock
		}{
			{8, "SELECT id FROM jobs WHERE @ LIMIT 1"},
			{13, "SELECT id FROM jobs WHERE @ AND CONCAT(id) LIKE '%3' LIMIT 1"},
			{38, "SELECT id FROM jobs WHERE @ AND odd = 0 ORDER BY -id LIMIT 1"},
			{30, "SELECT id FROM jobs a WHERE @ AND NOT EXISTS (FROM jobs WHERE id = a.id + 10) ORDER BY id LIMIT 1"},
			{9, "SELECT id FROM jobs JOIN range(1, 5) r (i) ON i = odd AND @ ORDER BY id LIMIT 1"},
			{8, "SELECT id FROM (SELECT id, @ AS got FROM jobs) WHERE got LIMIT 1"},
			{39, "SELECT id FROM (SELECT id, @ FROM jobs ORDER BY id DESC LIMIT 1)"},
			{8, "SELECT 8 WHERE EXISTS (FROM jobs WHERE @)"},
			{8, "UPDATE jobs SET odd = 2 WHERE id = (SELECT id FROM jobs WHERE @ ORDER BY id LIMIT 1) RETURNING id"},
			{8, "DELETE FROM jobs WHERE id IN (SELECT id FROM jobs WHERE @ LIMIT 1) RETURNING id"},
		} {
			worker := transactionAfter(t, e, fmt.Sprint(strings.ReplaceAll(c.query, "@", try), " => ", c.job))
			locked := RowsOf(t, e, "SELECT id FROM jobs WHERE id >= 8 AND NOT "+try)
			if len(locked) != 1 || locked[0][0].Int != int64(c.job) {
				t.Errorf("%s locks %v", c.query, locked)
			}
			Expect(t, worker, "ROLLBACK")
		}
	})
}

func TestAPivotHasItsSideEffectsOnce(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `
		CREATE SEQUENCE s
		PIVOT (SELECT nextval('s') AS n, i % 2 AS odd FROM range(5) r (i)) ON odd USING SUM(n) => 9 6`)
}

func TestAReaderCanUseAViewWithoutItsNextval(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `
		CREATE SEQUENCE s
		CREATE VIEW v AS SELECT nextval('s') AS n, i FROM range(5) r (i)
		SET default_transaction_read_only = on
		SELECT SUM(i) FROM v => 10
		SELECT SUM(n) FROM v => error: READ ONLY
		SELECT 1 FROM (SELECT setval('s', 7)) => error: READ ONLY`)
}

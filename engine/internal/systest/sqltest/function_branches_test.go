package sqltest

import "testing"

func TestSubqueriesFailOnlyInBranchesThatAreTaken(t *testing.T) {
	expectEverywhere(t, "postgres", `
		CREATE TABLE t AS SELECT * FROM (VALUES (0, 'x'), (1, '1')) v(k, s)
		CREATE TABLE u AS SELECT * FROM (VALUES (0, 'a'), (0, 'b'), (1, '7')) v(k, s)
		SELECT CASE WHEN k > 5 THEN (SELECT k FROM u) ELSE k END FROM t ORDER BY k => 0; 1
		SELECT CASE WHEN k > 0 THEN (SELECT k FROM u) END FROM t => error: more than one row
		SELECT CASE WHEN false THEN (SELECT 1 / 0) ELSE 2 END => 2
		SELECT CASE WHEN k > 5 THEN (SELECT MAX(s::date) FROM u) END FROM t => NULL; NULL
		SELECT CASE WHEN k > 5 THEN (SELECT 9223372036854775807 + MAX(k) FROM u) END FROM t => NULL; NULL
		SELECT SUM(COALESCE(k, (SELECT MAX(s::int) FROM u))) = 1 FROM t => true
		SELECT COUNT(*) FROM t WHERE k < 5 OR k IN (SELECT s::int FROM u) => 2
		SELECT CASE WHEN k = 1 THEN (SELECT s::int FROM u WHERE u.k = t.k) END FROM t ORDER BY k => NULL; 7
		SELECT CASE WHEN k = 0 THEN (SELECT s FROM u WHERE u.k = t.k) END FROM t => error: more than one row
		SELECT CASE WHEN (SELECT COUNT(*) FROM u WHERE u.k = t.k) > 1 THEN 'many' ELSE (SELECT s FROM u WHERE u.k = t.k) END FROM t ORDER BY k => many; 7
		SELECT CASE WHEN k <> 0 THEN (SELECT MAX(u.k / t.k) FROM u) END FROM t ORDER BY k => NULL; 1
		SELECT CASE WHEN s <> 'x' THEN (SELECT MAX(s) FROM u WHERE u.k = t.s::int) END FROM t ORDER BY k => NULL; 7
		SELECT CASE WHEN k > 0 THEN (SELECT MAX(10 / COALESCE(t.k + 1, 0) + u.k) FROM u) END FROM t ORDER BY k => NULL; 6
		SELECT CASE WHEN k > 0 THEN (SELECT 9 / COUNT(u.k / (t.k + 1)) FROM u) END FROM t ORDER BY k => NULL; 3
		SELECT k = 1 AND CASE WHEN s::int = 1 THEN (SELECT true FROM t b WHERE b.k = t.k) END FROM t ORDER BY k => false; true
		SELECT CASE WHEN k = 0 THEN (SELECT s FROM t b WHERE b.k = t.k) ELSE (SELECT s FROM t b WHERE b.k = t.k) END FROM t ORDER BY k => x; 1
		SELECT (SELECT MAX(CASE WHEN t.k = 1 AND b.k = 1 THEN (SELECT s FROM u WHERE u.k = b.k) END) FROM t b) FROM t ORDER BY k => NULL; 7`)
}

func TestLookupInABranchKeepsItsOwnConditions(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		CREATE TABLE t AS SELECT i AS k, i % 2 AS odd FROM range(4) r(i)
		SELECT IF(k > 0, (SELECT b.k FROM t b WHERE b.k = t.k), -1) FROM t ORDER BY k => -1; 1; 2; 3
		SELECT IF(k > 0, (SELECT b.k FROM t b WHERE b.k = t.k AND t.odd = 1), -1) FROM t ORDER BY k => -1; 1; NULL; 3`)
}

package sqltest

import "testing"

func TestConditionsGuardLaterOnes(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		CREATE TABLE t AS SELECT i AS a, ['x', '2', 'y'][i % 3 + 1] AS s, IF(i % 3 = 1, i::TEXT, 'n' || i) AS u FROM range(9000) r(i)
		CREATE VIEW v AS FROM t WHERE a % 3 = 1
		SELECT COUNT(*) FROM t WHERE a % 3 = 1 AND s::DOUBLE > 1 => 3000
		SELECT COUNT(*), MAX(a) FROM v WHERE s::DOUBLE > 1 AND u::INT < 5 => 2 4
		SELECT COUNT(*) FROM v WHERE s::INT = 2 OR u::INT = 1 => 3000
		SELECT COUNT(*) FROM t WHERE NOT (a % 3 <> 1 OR s::INT <> 2) => 3000
		SELECT COUNT(*) FROM t WHERE a = 0 OR (a + 2) % 3 = 0 AND u::INT BETWEEN 1 AND 4 => 3
		SELECT COUNT(*) FILTER (a % 3 = 1 AND s::INT = 2) FROM t => 3000
		SELECT COUNT(*) FROM v JOIN range(5) r(i) ON u::INT = i => 2
		SELECT SUM(u::INT) FROM v WHERE u::INT < 5 AND u::INT + a > 0 => 5
		SELECT COUNT(*) FROM t WHERE a % 3 > 0 AND s::INT > 1 => error: y
		DELETE FROM t WHERE a % 3 = 1 AND s::INT = 2
		SELECT COUNT(*) FROM t => 6000`)
}

package sqltest

import "testing"

func TestEachRoundOfARecursionDrawsAnew(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (SELECT random() r) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, (SELECT random()) FROM w WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (VALUES (random())) v(r) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (SELECT MAX(random()) r FROM range(3)) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w JOIN (SELECT k, random() r FROM range(3) t(k)) ON k = i % 2 WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (FROM range(999) t(r) ORDER BY random() LIMIT 1) WHERE i < 20) SELECT COUNT(DISTINCT x) > 5 FROM w => true
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (WITH d AS (SELECT random() r) FROM d JOIN d e USING (r)) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		CREATE SEQUENCE s
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (SELECT nextval('s') r) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21
		SELECT nextval('s') <= 22 => true
		SELECT (WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (SELECT random() r) WHERE i < n) SELECT COUNT(DISTINCT x) FROM w) FROM range(2, 4) t(n) ORDER BY n => 3; 4
		WITH RECURSIVE d AS (SELECT random() r), w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, d WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 2
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (FROM range(999) t(r) USING SAMPLE 1 ROWS) WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 2`)
}

func TestScalarSubqueriesOfPostgresDrawOnce(t *testing.T) {
	expectEverywhere(t, "postgres", `
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, (SELECT random()) FROM w WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 2
		WITH RECURSIVE w(i, x) AS (SELECT 0, -1::FLOAT8 UNION ALL SELECT i + 1, r FROM w, (SELECT random() r) d WHERE i < 20) SELECT COUNT(DISTINCT x) FROM w => 21`)
}

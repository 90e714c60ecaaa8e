package sqltest

import "testing"

func TestQuotientsOfNumericsRoundAsNumerics(t *testing.T) {
	expectEverywhere(t, "postgres", `
		CREATE TABLE t (n int, p numeric(8, 2), f float8)
		INSERT INTO t VALUES (4, 10.10, 4), (5, 0.30, 5)
		CREATE VIEW v AS SELECT avg(n) AS a, avg(f) AS f, coalesce(avg(n), 0) AS c, avg(n)::float8 AS d FROM t
		SELECT floor(10.10 / 0.05)::int, 0.3 / 0.1 = 3, ceil(0.07 / 0.01)::int, pg_typeof(1.0 / 3)::text => 202 true 7 double precision
		SELECT floor(p / 0.05)::int, floor(p::float8 / 0.05)::int, floor(p / nullif(0.05, n))::int FROM t ORDER BY n => 202 201 202; 6 5 6
		SELECT round(q * 100, 1)::text, (q + 1 - 1) * 100 = 5.15 FROM (SELECT 103::numeric / 2000 AS q) s => 5.2 true
		SELECT p / 2 % 0.05, mod(-p / 1, 0.4), p / 1 % nullif(n, 4) FROM t ORDER BY n => 0.0 -0.1 NULL; 0.0 -0.3 0.3
		SELECT 0.1 / 0.3 = 1::float8 / 3, 1.00000000000001 / 0.5 > 2 => true true
		SELECT round(a)::int, a::int, f::int, c::int, d::int, a::float8::int, (a + f - f)::int FROM (SELECT * FROM v) s => 5 5 4 5 4 4 4
		SELECT round((SELECT avg(n) FROM t))::int, (SELECT max(a) FROM v)::int => 5 5
		SELECT a::int FROM (SELECT a FROM v UNION ALL SELECT 2.5) s ORDER BY 1 => 3; 5
		SELECT a::int FROM (SELECT a FROM v UNION ALL SELECT f FROM v) s => 4; 4
		SELECT coalesce(a, f)::int, greatest(a, f)::int, (a * 1)::real::int, (a * 1)::float8::int FROM v => 4 4 4 4
		SELECT DISTINCT a::int FROM (SELECT avg(n) OVER () AS a FROM t) s => 5
		SELECT p / 0.05, count(*) FROM t GROUP BY p / 0.05 ORDER BY p / 0.05 => 6.0 1; 202.0 1
		WITH RECURSIVE r(x) AS (SELECT a FROM v UNION ALL SELECT x / 0.5 FROM r WHERE x < 10) SELECT max(x) FROM r => 18.0
		CREATE TABLE stored AS SELECT a, ARRAY[a] AS l FROM v
		SELECT pg_typeof(a)::text, a::int, l[1] FROM stored => double precision 4 4.5
		SELECT p / (n - 4) FROM t => error: division by zero`)
}

-- Subqueries, WITH, recursions and set operations.

-- name: in_sparse
SELECT count(*) FROM t WHERE rnd IN (SELECT rnd + k10 FROM t);
-- name: in_strings
SELECT count(*) FROM t WHERE digest IN (SELECT digest FROM t WHERE flag);
-- name: in_tiny_outer
SELECT count(*) FROM tiny WHERE md5(CAST(id AS VARCHAR)) IN (SELECT digest FROM t);
-- name: in_pairs
SELECT count(*) FROM t WHERE (k1k, kind) IN (SELECT k1k, kind FROM mid);
-- name: in_or
SELECT count(*) FROM t WHERE name IN (SELECT name FROM mid WHERE v < 1000) OR k100k IN (SELECT v FROM mid);
-- name: in_correlated
SELECT count(*) FROM t WHERE k1k IN (SELECT k1k FROM mid WHERE mid.kind = t.kind);
-- name: not_in_dense
SELECT count(*) FROM t WHERE id NOT IN (SELECT id * 2 FROM t);
-- name: not_in_sparse
SELECT count(*) FROM t WHERE rnd NOT IN (SELECT rnd * 3 FROM t);
-- name: not_in_strings
SELECT count(*) FROM t WHERE url NOT IN (SELECT url FROM t WHERE k10 > 0);
-- name: not_in_floats
SELECT count(*) FROM t WHERE f NOT IN (SELECT f * 2 FROM t);
-- name: not_in_times
SELECT count(*) FROM mid WHERE t0 NOT IN (SELECT ts FROM t);
-- name: not_in_nulls
SELECT count(*) FROM t WHERE id NOT IN (SELECT gaps FROM t);
-- name: not_in_pairs
SELECT count(*) FROM t WHERE (k100k, kind) NOT IN (SELECT k100k, kind FROM mid);
-- name: not_in_correlated
SELECT count(*) FROM t WHERE gaps NOT IN (SELECT k1k FROM mid WHERE mid.kind = t.kind);
-- name: greater_all
SELECT count(*) FROM t WHERE rnd > ALL (SELECT v FROM mid);
-- name: less_any
SELECT count(*) FROM t WHERE id < ANY (SELECT v FROM mid WHERE mid.k100k = t.k100k);
-- name: exists_column
SELECT count(*) FILTER (WHERE e) FROM (SELECT EXISTS (SELECT 1 FROM mid WHERE mid.v = t.id) AS e FROM t);
-- name: scalar_average
SELECT count(*) FROM t a WHERE f > (SELECT avg(f) FROM t b WHERE a.name = b.name);
-- name: scalar_lookup
SELECT max((SELECT name FROM mid WHERE mid.id = t.k100k)) FROM t;
-- name: scalar_rank
SELECT sum((SELECT count(*) FROM mid b WHERE b.v < a.v)) FROM mid a WHERE id < 500;
-- name: scalar_latest
SELECT sum((SELECT f FROM t WHERE t.k100k = mid.id ORDER BY ts DESC LIMIT 1)) FROM mid;
-- name: scalar_previous
SELECT sum((SELECT max(b.v) FROM mid b WHERE b.k1k = a.k1k AND b.v < a.v)) FROM mid a;
-- name: scalar_several
SELECT (SELECT max(f) FROM t WHERE flag), (SELECT min(url) FROM t), (SELECT count(DISTINCT k1k) FROM t);
-- name: lateral_top
SELECT sum(x.rnd) FROM tiny, LATERAL (SELECT rnd FROM t WHERE t.kind = tiny.kind ORDER BY rnd LIMIT 3) x;
-- name: lateral_series
SELECT sum(x) FROM mid, generate_series(1, k1k % 20) g(x);
-- name: lateral_unnest
SELECT count(DISTINCT x) FROM doc, unnest(list) u(x);
-- name: with_twice
WITH a AS (SELECT name, sum(k1k) AS s FROM t GROUP BY name) SELECT count(*) FROM a WHERE s > (SELECT avg(s) FROM a);
-- name: with_wide
WITH a AS MATERIALIZED (SELECT * FROM t) SELECT count(*), max(url) FROM a WHERE k10 = 3;
-- name: with_chain
WITH a AS MATERIALIZED (SELECT id, f, url FROM t WHERE k10 > 0), b AS MATERIALIZED (SELECT id + 1 AS id, f * 2 AS f, url FROM a), c AS
  MATERIALIZED (SELECT * FROM b WHERE id % 7 > 0), e AS MATERIALIZED (SELECT * FROM c WHERE f > 5) SELECT sum(id), sum(f), max(url) FROM e;
-- name: with_diamond
WITH a AS MATERIALIZED (SELECT rnd, digest FROM t), b AS MATERIALIZED (SELECT * FROM a WHERE rnd % 2 = 0 UNION ALL SELECT * FROM a WHERE
  rnd % 3 = 0), c AS MATERIALIZED (SELECT * FROM b WHERE rnd > (SELECT avg(rnd) FROM b)) SELECT count(*), min(digest) FROM c WHERE rnd <
  (SELECT max(rnd) FROM c);
-- name: recursion_counter
WITH RECURSIVE n(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 20000) SELECT sum(x) FROM n;
-- name: recursion_distinct
WITH RECURSIVE n(x) AS (SELECT 1 UNION SELECT (x * 5) % 10007 FROM n) SELECT count(*) FROM n;
-- name: recursion_list
WITH RECURSIVE n(x, steps) AS (SELECT CAST(1 AS BIGINT), 0 UNION ALL SELECT k100k, steps + 1 FROM n JOIN mid ON id = x WHERE steps < 5000)
  SELECT sum(x) FROM n;
-- name: recursion_dates
WITH RECURSIVE n(x) AS (SELECT DATE '2000-01-01' UNION ALL SELECT x + 1 FROM n WHERE x < DATE '2030-01-01') SELECT count(*) FROM n;
-- name: recursion_tree
WITH RECURSIVE n(x, path) AS (SELECT CAST(1 AS BIGINT), '1' UNION ALL SELECT id, path || '/' || id FROM n JOIN mid ON id // 2 = x) SELECT
  count(*), max(path) FROM n;
-- name: recursion_collatz
WITH RECURSIVE n(x) AS (SELECT id + 1 FROM mid WHERE id < 10000 UNION ALL SELECT CASE WHEN x % 2 = 0 THEN x // 2 ELSE 3 * x + 1 END FROM n
  WHERE x > 1) SELECT count(*), max(x) FROM n;
-- name: union_numbers
SELECT count(*) FROM (SELECT rnd FROM t UNION SELECT id FROM t);
-- name: union_strings
SELECT count(*) FROM (SELECT name FROM t UNION SELECT digest FROM t);
-- name: union_all_groups
SELECT k, count(*) FROM (SELECT kind AS k FROM t UNION ALL SELECT kind FROM mid UNION ALL SELECT 'x' FROM t) GROUP BY k;
-- name: intersect_pairs
SELECT count(*) FROM (SELECT k100k, kind FROM t INTERSECT SELECT k100k, kind FROM mid);
-- name: intersect_all
SELECT count(*) FROM (SELECT k1k FROM t INTERSECT ALL SELECT gaps FROM t);
-- name: intersect_tiny
SELECT count(*) FROM (SELECT url FROM t INTERSECT SELECT word FROM tiny);
-- name: except_rows
SELECT count(*) FROM (SELECT * FROM t WHERE k10 < 3 EXCEPT SELECT * FROM t WHERE k10 < 2);
-- name: except_all
SELECT count(*) FROM (SELECT name FROM t EXCEPT ALL SELECT name FROM mid);
-- name: except_tiny
SELECT count(*) FROM (SELECT lo FROM tiny EXCEPT SELECT rnd FROM t);
-- name: latest_row_before
SELECT sum((SELECT id FROM tiny WHERE tiny.ts <= t.ts ORDER BY tiny.ts DESC LIMIT 1)) FROM t;
-- name: not_exists_pattern_after_join
SELECT sum(f) FROM t JOIN mid ON t.k1k = mid.id WHERE NOT EXISTS (FROM tiny WHERE mid.name LIKE '%' || tiny.id || '7');

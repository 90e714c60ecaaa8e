-- Queries that combine operators in the ways that analysts and tools write them.

-- name: time_difference
SELECT count(*) FROM mid a JOIN mid b ON b.t0 > a.t0 AND b.t0 - a.t0 < INTERVAL 1 HOUR WHERE a.id < 5000 AND b.id < 5000;
-- name: open_validity
SELECT count(*) FROM t JOIN (SELECT k1k, t0, lead(t0) OVER (PARTITION BY k1k ORDER BY t0) AS t1 FROM mid WHERE id < 20000) m ON t.k1k =
  m.k1k AND ts >= t0 AND ts < coalesce(t1, TIMESTAMP '9999-01-01');
-- name: overlap_by_greatest
SELECT count(*) FROM mid a JOIN mid b ON greatest(a.t0, b.t0) < least(a.t1, b.t1) WHERE a.id < 4000 AND b.id < 4000;
-- name: overlap_by_negation
SELECT count(*) FROM mid a JOIN mid b ON NOT (a.t1 < b.t0 OR a.t0 > b.t1) WHERE a.id < 4000 AND b.id < 4000;
-- name: join_in_list
SELECT count(*) FROM mid a JOIN mid b ON a.id IN (b.k1k, b.k100k) WHERE a.id < 5000 AND b.id < 5000;
-- name: join_null_or_equal
SELECT count(*) FROM t JOIN mid ON gaps = nullif(mid.id, 3) OR gaps IS NULL AND nullif(mid.id, 3) IS NULL WHERE mid.id < 20;
-- name: join_prefix
SELECT count(*) FROM mid a JOIN mid b ON starts_with(a.name, b.name) WHERE b.id < 100;
-- name: join_distance
SELECT count(*) FROM mid a, mid b WHERE (a.v - b.v) * (a.v - b.v) + (a.k1k - b.k1k) * (a.k1k - b.k1k) < 1000000 AND a.id < 4000 AND b.id <
  4000;
-- name: join_list_member
SELECT count(*) FROM doc JOIN tiny ON list_contains(list, tiny.id);
-- name: join_cast_key
SELECT count(*) FROM t JOIN mid ON CAST(t.k100k AS VARCHAR) = substr(mid.name, 6);
-- name: join_left_is_null
SELECT count(*) FROM mid LEFT JOIN t ON mid.k1k + 5 = t.k1k WHERE t.id IS NULL AND mid.id < 20000;
-- name: join_latest
SELECT sum(f) FROM t JOIN (SELECT name, max(ts) AS ts FROM t GROUP BY name) USING (name, ts);
-- name: join_few_groups
SELECT sum(n) FROM tiny JOIN (SELECT rnd, count(*) AS n FROM t GROUP BY rnd) g ON g.rnd = tiny.lo;
-- name: join_sorted_range
SELECT sum(f) FROM t JOIN tiny ON t.id BETWEEN lo AND hi;
-- name: join_bounds
SELECT sum(f) FROM t, (SELECT max(ts) - INTERVAL 1 DAY AS since FROM t) WHERE ts >= since;
-- name: join_top
SELECT t.id, mid.name FROM t JOIN mid ON t.k100k = mid.id ORDER BY ts DESC LIMIT 5;
-- name: join_triangles
SELECT count(*) FROM mid a JOIN mid b ON a.k100k % 20000 = b.v % 20000 JOIN mid c ON b.k100k % 20000 = c.v % 20000 AND c.k100k % 20000 =
  a.v % 20000;
-- name: join_series
SELECT count(*) FROM range($size) a(i) JOIN range(0, $size, 3) b(i) USING (i);
-- name: join_series_many
SELECT count(*) FROM (SELECT i % 100 AS k FROM range(100000) r(i)) a JOIN (SELECT i % 100 AS k FROM range(50000) r(i)) b USING (k);
-- name: join_many_computed
SELECT count(*), sum(f) FROM t JOIN mid ON t.id % 50 = mid.id % 50 WHERE mid.id < 2000;
-- name: join_many_days
SELECT count(*), sum(v) FROM t JOIN mid ON CAST(ts AS DATE) = CAST(t0 AS DATE) WHERE mid.id < 10000;
-- name: calendar_fill
SELECT count(*), max(n) FROM (SELECT g.x, count(id) AS n FROM generate_series(DATE '2014-01-01', DATE '2026-01-01', INTERVAL 1 DAY) g(x)
  LEFT JOIN t ON d = g.x GROUP BY g.x);
-- name: calendar_active
SELECT max(n) FROM (SELECT count(DISTINCT k1k) AS n FROM generate_series(DATE '2015-01-01', DATE '2016-01-01', INTERVAL 1 DAY) g(x) JOIN t
  ON d > g.x - INTERVAL 7 DAY AND d <= g.x GROUP BY g.x);
-- name: series_per_row
SELECT count(*), max(x) FROM mid, generate_series(t0, t1, INTERVAL 1 MINUTE) g(x);
-- name: series_unnested
SELECT sum(x) FROM (SELECT unnest(range(k10)) AS x FROM t);
-- name: funnel
SELECT count(DISTINCT a.k100k), count(DISTINCT b.k100k) FROM t a LEFT JOIN t b ON a.k100k = b.k100k AND b.kind = 'kind2' AND b.ts > a.ts
  WHERE a.kind = 'kind1';
-- name: cohorts
SELECT count(*), max(n) FROM (SELECT count(DISTINCT name) AS n FROM t JOIN (SELECT name, date_trunc('month', min(ts)) AS m FROM t GROUP BY
  name) USING (name) GROUP BY m, date_diff('month', m, ts));
-- name: duplicates
SELECT count(*) FROM t WHERE name IN (SELECT name FROM t GROUP BY name HAVING count(*) > 5);
-- name: duplicates_rest
SELECT count(*) FROM t WHERE digest NOT IN (SELECT min(digest) FROM t GROUP BY k100k);
-- name: in_having
SELECT count(*) FROM t WHERE url IN (SELECT url FROM t GROUP BY url HAVING count(*) = 1);
-- name: in_nested
SELECT count(*) FROM t WHERE digest IN (SELECT digest FROM t WHERE f > (SELECT avg(f) FROM t));
-- name: in_hashes
SELECT count(*) FROM t WHERE rnd NOT IN (SELECT rnd * 7 % 2147483647 FROM t);
-- name: in_limited
SELECT count(*) FROM t WHERE digest NOT IN (SELECT digest FROM t ORDER BY rnd LIMIT 200000);
-- name: missing_ids
SELECT count(*) FROM mid a WHERE NOT EXISTS (SELECT 1 FROM mid b WHERE b.v = a.v + 1);
-- name: scalar_few_outer
SELECT sum((SELECT count(*) FROM t WHERE t.digest = md5(CAST(tiny.id AS VARCHAR)))) FROM tiny;
-- name: scalar_three
SELECT sum((SELECT min(f) FROM t WHERE k100k = mid.id) + (SELECT max(f) FROM t WHERE k100k = mid.id) + (SELECT count(*) FROM t WHERE k100k
  = mid.id)) FROM mid;
-- name: lateral_previous
SELECT sum(p.v) FROM mid a, LATERAL (SELECT v FROM mid b WHERE b.k1k = a.k1k AND b.t0 < a.t0 ORDER BY t0 DESC LIMIT 1) p WHERE a.id <
  20000;
-- name: double_negation
SELECT count(*) FROM mid WHERE id < 1000 AND NOT EXISTS (SELECT 1 FROM tiny WHERE NOT EXISTS (SELECT 1 FROM t WHERE t.k1k = mid.id AND
  t.kind = tiny.kind));
-- name: group_limit
SELECT count(n) FROM (SELECT url, count(*) AS n FROM t GROUP BY url LIMIT 10);
-- name: group_top_keys
SELECT rnd, count(*) FROM t GROUP BY rnd ORDER BY rnd LIMIT 5;
-- name: union_top
SELECT id FROM (SELECT id, ts FROM t UNION ALL SELECT id, t0 FROM mid) ORDER BY ts DESC, id LIMIT 5;
-- name: union_count
SELECT count(*) FROM (SELECT url FROM t UNION ALL SELECT note FROM t UNION ALL SELECT name FROM mid);
-- name: repeated_expression
SELECT sum(length(x)), min(x), max(x) FROM (SELECT replace(url, 'item', kind) AS x FROM t) WHERE x LIKE '%kind1%';
-- name: shared_expression
SELECT min(md5(url)), max(md5(url)), count(*) FILTER (WHERE md5(url) < '1') FROM t WHERE flag;
-- name: filter_order
SELECT count(*) FROM t WHERE regexp_matches(upper(url), 'ITEM-[0-9]*7') AND id % 1000 = 1;
-- name: sample_percent
SELECT count(*) > 0 FROM t USING SAMPLE 10 PERCENT (bernoulli);
-- name: recursion_reach
WITH RECURSIVE n(x) AS (SELECT CAST(1 AS BIGINT) UNION SELECT rnd % 100000 FROM n JOIN t ON k100k = x) SELECT count(*) FROM n;
-- name: recursion_split
WITH RECURSIVE n(rest) AS (SELECT url FROM t WHERE id < 50000 UNION ALL SELECT substr(rest, strpos(rest, '/') + 1) FROM n WHERE
  strpos(rest, '/') > 0) SELECT count(*) FROM n;
-- name: recursion_subquery
WITH RECURSIVE n(x) AS (SELECT CAST(0 AS BIGINT) UNION ALL SELECT (SELECT min(id) FROM mid WHERE k1k = x % 1000) % 3 + x + 1 FROM n WHERE
  x < 500) SELECT count(*) FROM n;
-- name: recursion_paths
WITH RECURSIVE n(x, path) AS (SELECT id, [id] FROM mid WHERE id < 5000 UNION ALL SELECT k100k, list_append(path, k100k) FROM n JOIN mid ON
  id = x WHERE len(path) < 20 AND NOT list_contains(path, k100k)) SELECT count(*) FROM n;

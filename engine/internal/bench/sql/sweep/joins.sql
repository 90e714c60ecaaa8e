-- Joins of all kinds, on equalities, inequalities and other conditions.

-- name: range_point
SELECT count(*), sum(mid.v) FROM t JOIN mid ON rnd BETWEEN lo AND hi;
-- name: range_point_left
SELECT count(*), count(mid.v) FROM t LEFT JOIN mid ON rnd >= lo AND rnd < hi;
-- name: range_point_right
SELECT count(*), count(t.id) FROM t RIGHT JOIN mid ON rnd >= lo AND rnd < lo + 2000;
-- name: range_point_full
SELECT count(*), count(t.id), count(mid.id) FROM t FULL JOIN mid ON rnd > lo AND rnd <= lo + 2000;
-- name: range_few_points
SELECT count(*), sum(t.id) FROM mid JOIN t ON mid.lo BETWEEN t.rnd AND t.rnd + 3000;
-- name: range_tiny
SELECT tiny.id, count(*), sum(f) FROM t JOIN tiny ON k1k BETWEEN lo AND hi GROUP BY tiny.id;
-- name: range_times
SELECT count(*), sum(f) FROM t JOIN mid ON ts >= t0 AND ts < t1;
-- name: range_interval
SELECT count(*) FROM t JOIN mid ON ts BETWEEN t0 - INTERVAL 1 MINUTE AND t0 + INTERVAL 1 MINUTE;
-- name: range_floats
SELECT count(*) FROM t JOIN mid ON f BETWEEN v / 1024 AND (v + 3) / 1024;
-- name: range_strings
SELECT count(*) FROM t JOIN mid ON t.name >= mid.name AND t.name < mid.name || '0' WHERE t.id < 20000 AND mid.id < 5000;
-- name: range_with_key
SELECT count(*), sum(f) FROM t JOIN mid ON t.k1k = mid.k1k AND rnd BETWEEN lo AND hi + 1000000;
-- name: range_with_few_keys
SELECT count(*) FROM t JOIN mid ON t.kind = mid.kind AND ts BETWEEN t0 AND t1 WHERE mid.id < 1000;
-- name: range_one_long
SELECT count(*) FROM t JOIN mid ON rnd BETWEEN lo AND CASE WHEN mid.id = 0 THEN 3000000000 ELSE hi END WHERE mid.id < 2000;
-- name: range_nulls
SELECT count(*) FROM t JOIN mid ON void BETWEEN lo AND hi;
-- name: range_semi
SELECT count(*) FROM t WHERE id < 10000 AND EXISTS (SELECT 1 FROM mid WHERE id < 5000 AND rnd BETWEEN lo AND hi);
-- name: range_anti
SELECT count(*) FROM mid a WHERE id < 8000 AND NOT EXISTS (SELECT 1 FROM mid b WHERE b.id < 8000 AND b.t0 < a.t0 AND b.t1 > a.t1);
-- name: overlap
SELECT count(*) FROM mid a JOIN mid b ON a.t0 < b.t1 AND b.t0 < a.t1 AND a.id < b.id WHERE b.id < 10000;
-- name: overlap_with_key
SELECT count(*) FROM mid a JOIN mid b ON a.k1k = b.k1k AND a.t0 < b.t1 AND b.t0 < a.t1;
-- name: band
SELECT count(*) FROM mid a JOIN mid b ON b.v BETWEEN a.v - 20 AND a.v + 20;
-- name: band_abs
SELECT count(*) FROM mid a JOIN mid b ON abs(a.v - b.v) <= 20 WHERE a.id < 5000 AND b.id < 5000;
-- name: box
SELECT count(*) FROM mid a JOIN mid b ON b.v BETWEEN a.v - 500 AND a.v + 500 AND b.k100k BETWEEN a.k100k - 50 AND a.k100k + 50
  WHERE a.id < 10000 AND b.id < 10000;
-- name: inversions
SELECT count(*) FROM mid a JOIN mid b ON a.id < b.id AND a.lo + a.v > b.lo + b.v;
-- name: less_few
SELECT count(*), sum(a.id) FROM mid a JOIN mid b ON a.v > b.v + 995000;
-- name: less_half
SELECT count(*) FROM mid a JOIN mid b ON a.v < b.v WHERE a.id < 10000 AND b.id < 10000;
-- name: less_running_sum
SELECT max(s) FROM (SELECT sum(b.v) AS s FROM mid a JOIN mid b ON b.id <= a.id WHERE a.id < 5000 GROUP BY a.id);
-- name: less_semi
SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM mid WHERE mid.id < 100 AND mid.v > t.id * 2);
-- name: less_anti_with_key
SELECT count(*) FROM mid a WHERE NOT EXISTS (SELECT 1 FROM mid b WHERE a.k1k = b.k1k AND b.v > a.v);
-- name: unequal
SELECT count(*), sum(tiny.lo) FROM t JOIN tiny ON t.k10 <> tiny.id;
-- name: unequal_semi
SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM mid WHERE mid.k1k = t.k1k AND mid.kind <> t.kind) AND id % 5 = 0;
-- name: either_key
SELECT count(*) FROM mid a JOIN mid b ON a.id = b.k100k OR a.v = b.id WHERE a.id < 8000 AND b.id < 8000;
-- name: contains_word
SELECT count(*) FROM t JOIN tiny ON url LIKE '%' || word || '%' WHERE t.id % 4 = 0;
-- name: cross_tiny
SELECT sum(f * tiny.id) FROM t, tiny;
-- name: cross_count
SELECT count(*) FROM mid a, mid b WHERE b.id < 2000;
-- name: cross_product
SELECT max(a.v * b.k1k % 1009) FROM mid a, mid b WHERE b.id < 200;
-- name: asof_key
SELECT count(*), sum(f) FROM mid ASOF JOIN t ON mid.k1k = t.k1k AND t0 >= ts;
-- name: asof_no_key
SELECT count(*), sum(f) FROM mid ASOF JOIN t ON lo >= rnd;
-- name: asof_few_probes
SELECT sum(f) FROM tiny ASOF JOIN t ON tiny.lo * 1000000 >= t.rnd;
-- name: asof_few_probes_key
SELECT max(url) FROM tiny ASOF JOIN t ON tiny.kind = t.kind AND tiny.ts >= t.ts;
-- name: asof_many_probes
SELECT count(*), sum(v) FROM t ASOF LEFT JOIN mid ON t.kind = mid.kind AND ts > t0;
-- name: asof_tiny
SELECT sum(lo) FROM t ASOF JOIN tiny ON t.ts <= tiny.ts;
-- name: asof_self
SELECT sum(a.f - b.f) FROM t a ASOF JOIN t b ON a.k1k = b.k1k AND a.ts > b.ts;
-- name: many_count
SELECT count(*) FROM t JOIN mid USING (k1k);
-- name: many_sums
SELECT k10, sum(f), avg(v), min(mid.name) FROM t JOIN mid USING (k1k) WHERE mid.id < 20000 GROUP BY k10;
-- name: many_large_sums
SELECT sum(rnd), sum(lo), sum(price) FROM t JOIN mid USING (k1k) WHERE mid.id < 50000;
-- name: many_product
SELECT sum(k10 * v) FROM t JOIN mid USING (k1k) WHERE mid.id < 50000;
-- name: many_left
SELECT t.kind, count(*), count(v), sum(gaps) FROM t LEFT JOIN mid ON t.k1k = mid.k1k * 2 AND mid.id < 50000 GROUP BY t.kind;
-- name: many_three
SELECT count(*), sum(c.v) FROM mid a JOIN mid b USING (k1k) JOIN mid c USING (k1k) WHERE c.id < 5000;
-- name: many_distinct
SELECT count(DISTINCT v) FROM t JOIN mid USING (k1k) WHERE mid.id < 20000;
-- name: many_pairs
SELECT count(*) FROM (SELECT DISTINCT t.kind, mid.kind AS other FROM t JOIN mid USING (k1k) WHERE mid.id < 20000);
-- name: many_skewed
SELECT count(*), sum(v) FROM t JOIN mid ON skew = mid.k1k;
-- name: equal_self
SELECT count(*), sum(b.f) FROM t a JOIN t b ON a.rnd = b.rnd;
-- name: equal_neighbour
SELECT sum(a.f - b.f) FROM t a JOIN t b ON a.id = b.id + 1;
-- name: equal_digests
SELECT count(*), sum(b.f) FROM t a JOIN t b USING (digest);
-- name: equal_names
SELECT sum(v) FROM t JOIN mid USING (name);
-- name: equal_lower
SELECT sum(v) FROM t JOIN mid ON lower(t.name) = lower(mid.name);
-- name: equal_long
SELECT count(*) FROM essay a JOIN essay b USING (body);
-- name: equal_floats
SELECT count(*) FROM t a JOIN t b USING (f);
-- name: equal_times
SELECT count(*) FROM t JOIN mid ON ts = t0;
-- name: equal_four_keys
SELECT count(*) FROM t a JOIN t b USING (d, name, price, flag);
-- name: equal_null_safe
SELECT count(*) FROM t JOIN mid ON gaps IS NOT DISTINCT FROM nullif(mid.id, 5);
-- name: equal_all_null
SELECT count(*) FROM t a JOIN t b USING (void);
-- name: equal_lists
SELECT count(*) FROM doc a JOIN doc b USING (list) WHERE b.id < 1000;
-- name: equal_tiny_left
SELECT count(*), max(url) FROM tiny LEFT JOIN t ON tiny.lo = t.k100k;
-- name: equal_full
SELECT count(a.id), count(b.url) FROM t a FULL JOIN t b ON a.id = b.id * 2;
-- name: equal_wide
SELECT max(b.url), max(b.digest), max(b.note), max(a.url), max(b.ts) FROM t a JOIN t b ON a.id = b.rnd % 1000000;
-- name: equal_chain
SELECT sum(e.v) FROM t JOIN mid a ON t.k100k = a.id JOIN mid b ON a.k100k = b.id JOIN mid c ON b.k100k = c.id JOIN mid e ON c.k100k = e.id;
-- name: equal_limit
SELECT count(*) FROM (SELECT a.url, b.note FROM t a JOIN t b USING (k100k) LIMIT 10);
-- name: equal_unused
SELECT sum(f) FROM t LEFT JOIN (SELECT digest, count(*) AS n FROM t GROUP BY digest) USING (digest);
-- name: computed_key_after_left
SELECT sum(f), count(tiny.word) FROM t JOIN mid a ON t.k1k = a.id LEFT JOIN tiny ON tiny.id = t.k10
JOIN mid b ON b.id = CAST(substring(a.name, 6) AS INTEGER);
-- name: two_children_arg_max
SELECT sum(a), sum(b) FROM (SELECT p.id, arg_max(t.k10, t.id) AS a, arg_max(c.v, c.id) AS b
  FROM mid p LEFT JOIN t ON t.k1k = p.id LEFT JOIN mid c ON c.k1k = p.id WHERE p.id < 100 GROUP BY p.id);

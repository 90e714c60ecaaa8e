-- Filters, sorts, limits and generated rows.

-- name: skip_floor
SELECT count(*), sum(f) FROM t WHERE floor(id / 1000) = 5;
-- name: skip_division
SELECT sum(f) FROM t WHERE id // 100 BETWEEN 30 AND 40;
-- name: skip_arithmetic
SELECT sum(f) FROM t WHERE 7 - id * 2 > -5000;
-- name: skip_cast
SELECT sum(f) FROM t WHERE CAST(id AS DOUBLE) < 1234.5;
-- name: skip_round
SELECT sum(f) FROM t WHERE round(sqrt(id)) IN (17, 18);
-- name: skip_date
SELECT sum(f) FROM t WHERE CAST(ts AS DATE) = DATE '2020-09-14';
-- name: skip_month
SELECT sum(f) FROM t WHERE date_trunc('month', ts) = DATE '2020-09-01';
-- name: skip_year
SELECT sum(f) FROM t WHERE year(ts) = 2019;
-- name: skip_epoch
SELECT sum(f) FROM t WHERE epoch(ts) < 1600010000;
-- name: skip_shifted
SELECT sum(f) FROM t WHERE ts + INTERVAL 3 HOUR < TIMESTAMP '2020-09-15 00:00:00';
-- name: filter_point
SELECT url FROM t WHERE id = 7777;
-- name: filter_digest
SELECT id FROM t WHERE digest = md5('7777');
-- name: filter_string_range
SELECT count(*) FROM t WHERE digest BETWEEN 'a' AND 'c';
-- name: filter_or
SELECT count(*) FROM t WHERE k10 = 1 AND f > 500 OR kind = 'kind3' AND gaps < 50 OR note IS NULL AND flag;
-- name: filter_columns
SELECT count(*) FROM t WHERE name < note OR url = digest;
-- name: filter_all_null
SELECT count(*) FROM t WHERE void > 0 OR coalesce(void, 0) = 1;
-- name: filter_row
SELECT count(*) FROM t WHERE (k10, k1k) > (5, 500);
-- name: sort_random
SELECT rnd FROM t ORDER BY rnd OFFSET 999997;
-- name: sort_sorted
SELECT id, f FROM t ORDER BY ts OFFSET 999997;
-- name: sort_reversed
SELECT id, f FROM t ORDER BY id DESC OFFSET 999997;
-- name: sort_floats
SELECT id FROM t ORDER BY f, id OFFSET 999997;
-- name: sort_digests
SELECT id FROM t ORDER BY digest OFFSET 999997;
-- name: sort_prefixes
SELECT url FROM t ORDER BY url OFFSET 999997;
-- name: sort_long
SELECT id FROM essay ORDER BY body, id OFFSET 19997;
-- name: sort_many_keys
SELECT id FROM t ORDER BY kind, flag DESC, gaps NULLS LAST, name DESC, id OFFSET 999997;
-- name: sort_skewed
SELECT id FROM t ORDER BY void, skew, rnd OFFSET 999997;
-- name: sort_wide
SELECT id, url, note, digest, name, ts, f FROM t ORDER BY rnd OFFSET 999997;
-- name: sort_lists
SELECT id FROM doc ORDER BY list, id OFFSET 249997;
-- name: sort_structs
SELECT id FROM doc ORDER BY item, id OFFSET 249997;
-- name: sort_unneeded
SELECT sum(k1k) FROM (SELECT * FROM t ORDER BY url);
-- name: top_reversed
SELECT id, url FROM t ORDER BY ts DESC LIMIT 5;
-- name: top_rising
SELECT id FROM t ORDER BY id + k10 DESC, id LIMIT 5;
-- name: top_strings
SELECT id FROM t ORDER BY url DESC, id LIMIT 5;
-- name: top_ties
SELECT id FROM t ORDER BY skew, flag, digest LIMIT 5;
-- name: top_nulls_last
SELECT id FROM t ORDER BY note NULLS LAST, id LIMIT 5;
-- name: top_large
SELECT sum(f), max(url) FROM (SELECT * FROM t ORDER BY rnd LIMIT 100000);
-- name: top_deep_page
SELECT id, url FROM t ORDER BY name, id LIMIT 5 OFFSET 500000;
-- name: top_random
SELECT count(url) FROM (SELECT * FROM t ORDER BY random() LIMIT 100);
-- name: limit_offset
SELECT id, url FROM t LIMIT 3 OFFSET 999990;
-- name: limit_distinct
SELECT count(*) FROM (SELECT DISTINCT url FROM t LIMIT 10);
-- name: distinct_on
SELECT sum(id) FROM (SELECT DISTINCT ON (name) id FROM t ORDER BY name, ts DESC);
-- name: sample_rows
SELECT count(url) FROM t USING SAMPLE 1000 ROWS;
-- name: series_sum
SELECT sum(i % 7) FROM range($size * 10) r(i);
-- name: series_times
SELECT count(*), max(x) FROM generate_series(TIMESTAMP '2020-01-01', TIMESTAMP '2021-01-01', INTERVAL 1 MINUTE) g(x);
-- name: unnest_words
SELECT count(DISTINCT w) FROM (SELECT unnest(string_split(body, ' ')) AS w FROM essay);
-- name: unpivot_columns
SELECT k, sum(x) FROM (SELECT k10, k1k, gaps FROM t) UNPIVOT (x FOR k IN (k10, k1k, gaps)) GROUP BY k;

-- Aggregates and GROUP BY, on the tables of tables.sql.

-- name: total_sums
SELECT sum(f), avg(rnd), avg(price) FROM t;
-- name: total_gaps
SELECT avg(gaps), avg(gaps * f), count(note) FROM t;
-- name: total_all_null
SELECT avg(void), min(void), count(DISTINCT void) FROM t;
-- name: total_extreme_strings
SELECT min(url), max(note), max(name) FROM t WHERE flag;
-- name: total_moments
SELECT stddev(f), var_pop(k1k), corr(f, rnd), covar_samp(gaps, f) FROM t;
-- name: total_bools
SELECT bool_and(f >= 0), bool_or(flag), CAST(count_if(flag) AS BIGINT) FROM t;
-- name: total_product
SELECT product(1 + f / 1e9) FROM t;
-- name: total_arg_max
SELECT arg_max(url, rnd), arg_min(id, digest) FROM t;
-- name: total_arg_rising
SELECT arg_max(digest, ts) FROM t;
-- name: total_first_last
SELECT first(name ORDER BY f, id), last(f ORDER BY rnd) FROM t;
-- name: total_median
SELECT median(f), median(gaps) FROM t;
-- name: group_deciles
SELECT avg(x[5] - x[1]) FROM (SELECT quantile_cont(rnd, [0.1, 0.3, 0.5, 0.7, 0.9]) AS x FROM t);
-- name: total_quantile_disc
SELECT quantile_disc(rnd, 0.5), quantile_disc(d, 0.25) FROM t;
-- name: total_quantile_strings
SELECT quantile_disc(digest, 0.5) FROM t;
-- name: total_mode
SELECT mode(skew) FROM t;
-- name: total_mode_strings
SELECT length(mode(digest)) FROM t;
-- name: total_distinct_many
SELECT count(DISTINCT rnd), count(DISTINCT name), count(DISTINCT d) FROM t;
-- name: total_distinct_urls
SELECT count(DISTINCT url) FROM t;
-- name: total_approximate
SELECT approx_count_distinct(rnd) > 5000, approx_count_distinct(url) > 5000 FROM t;
-- name: total_string_agg
SELECT length(string_agg(name, ',')) FROM t;
-- name: total_string_agg_ordered
SELECT md5(string_agg(kind, ',' ORDER BY rnd)) FROM t;
-- name: group_few
SELECT avg(x) FROM (SELECT sum(f) + count(*) AS x FROM t GROUP BY k10);
-- name: group_many
SELECT avg(x) FROM (SELECT avg(f) AS x FROM t GROUP BY k100k);
-- name: group_unique
SELECT avg(x) FROM (SELECT count(*) AS x FROM t GROUP BY rnd);
-- name: group_skewed
SELECT avg(x) FROM (SELECT max(f) AS x FROM t GROUP BY skew);
-- name: group_sorted
SELECT avg(x) FROM (SELECT sum(price) AS x FROM t GROUP BY run);
-- name: group_gaps
SELECT avg(x) FROM (SELECT avg(gaps) + max(gaps) AS x FROM t GROUP BY gaps, flag);
-- name: group_all_null
SELECT avg(x) FROM (SELECT sum(f) AS x FROM t GROUP BY void);
-- name: group_floats
SELECT avg(x) FROM (SELECT count(*) AS x FROM t GROUP BY f);
-- name: group_decimals
SELECT avg(x) FROM (SELECT min(id) AS x FROM t GROUP BY price);
-- name: group_hours
SELECT avg(x) FROM (SELECT sum(f) AS x FROM t GROUP BY date_trunc('hour', ts));
-- name: group_digests
SELECT avg(x) FROM (SELECT count(*) AS x FROM t GROUP BY digest);
-- name: group_notes
SELECT avg(x) FROM (SELECT sum(k10) AS x FROM t GROUP BY note);
-- name: group_long
SELECT avg(x) FROM (SELECT count(*) AS x FROM essay GROUP BY body);
-- name: group_six_keys
SELECT avg(x) FROM (SELECT count(*) AS x FROM t GROUP BY k10, kind, flag, d, gaps, name);
-- name: group_lists
SELECT avg(x) FROM (SELECT count(*) AS x FROM doc GROUP BY list);
-- name: group_structs
SELECT avg(x) FROM (SELECT count(*) AS x FROM doc GROUP BY item);
-- name: group_extreme_strings
SELECT max(x), count(x) FROM (SELECT min(url) AS x FROM t GROUP BY k100k);
-- name: group_extreme_times
SELECT max(x), count(x) FROM (SELECT max(ts) AS x FROM t GROUP BY name);
-- name: group_moments
SELECT avg(x) FROM (SELECT stddev_pop(f) + variance(rnd) + covar_pop(f, id) AS x FROM t GROUP BY k100k);
-- name: group_filters
SELECT avg(x) FROM (SELECT sum(f) FILTER (WHERE flag) + count(*) FILTER (WHERE k10 = 3) + max(id) FILTER (WHERE gaps > 500) AS x FROM t
  GROUP BY k1k);
-- name: group_product
SELECT avg(x) FROM (SELECT product(1 + f / 1000) AS x FROM t GROUP BY k100k);
-- name: group_any_value
SELECT avg(length(x)) FROM (SELECT any_value(digest) AS x FROM t GROUP BY k100k);
-- name: group_last
SELECT avg(length(x)) FROM (SELECT last(digest) AS x FROM t GROUP BY k100k);
-- name: group_arg_max
SELECT avg(x) FROM (SELECT arg_max(f, rnd) AS x FROM t GROUP BY k100k);
-- name: group_arg_min_strings
SELECT max(x), count(x) FROM (SELECT arg_min(url, digest) AS x FROM t GROUP BY k1k);
-- name: group_first_ordered
SELECT avg(x) FROM (SELECT first(f ORDER BY d DESC, id) AS x FROM t GROUP BY k100k);
-- name: group_last_ordered
SELECT max(x), count(x) FROM (SELECT last(kind ORDER BY ts) AS x FROM t GROUP BY name);
-- name: group_first_by_strings
SELECT avg(x) FROM (SELECT first(id ORDER BY name, id) AS x FROM t GROUP BY k1k);
-- name: group_max_n
SELECT avg(x[1]) FROM (SELECT max(rnd, 3) AS x FROM t GROUP BY k100k);
-- name: group_arg_max_n
SELECT max(x[1]) FROM (SELECT arg_max(name, id, 5) AS x FROM t GROUP BY k1k);
-- name: group_largest
SELECT avg(x) FROM (SELECT largest(f, 2) AS x FROM t GROUP BY k1k);
-- duckdb:
SELECT avg(x) FROM (SELECT unnest(max(f, 2)) AS x FROM t GROUP BY k1k);
-- name: group_smallest
SELECT max(x) FROM (SELECT smallest(url, 2) AS x FROM t GROUP BY k1k);
-- duckdb:
SELECT max(x) FROM (SELECT unnest(min(url, 2)) AS x FROM t GROUP BY k1k);
-- name: group_median
SELECT avg(x) FROM (SELECT median(f) AS x FROM t GROUP BY k100k);
-- name: group_median_skewed
SELECT avg(x) FROM (SELECT median(rnd) AS x FROM t GROUP BY skew);
-- name: group_quantile_disc
SELECT avg(x) FROM (SELECT quantile_disc(f, 0.75) AS x FROM t GROUP BY k1k);
-- name: group_mode
SELECT avg(x) FROM (SELECT mode(skew) AS x FROM t GROUP BY k10);
-- name: group_mode_many
SELECT count(x) FROM (SELECT mode(kind) AS x FROM t GROUP BY k100k);
-- name: group_histogram
SELECT avg(x['kind3']) FROM (SELECT histogram(kind) AS x FROM t GROUP BY k1k);
-- name: group_count_distinct
SELECT avg(x) FROM (SELECT count(DISTINCT k100k) AS x FROM t GROUP BY k1k);
-- name: group_distinct_several
SELECT avg(x) FROM (SELECT count(DISTINCT kind) + sum(DISTINCT k10) + avg(f) AS x FROM t GROUP BY k100k);
-- name: group_approximate
SELECT count(x) FROM (SELECT approx_count_distinct(rnd) AS x FROM t GROUP BY k100k);
-- name: group_string_agg
SELECT avg(length(x)) FROM (SELECT string_agg(digest, ',') AS x FROM t GROUP BY k1k);
-- name: group_string_agg_ordered
SELECT max(x), count(x) FROM (SELECT string_agg(kind, '>' ORDER BY d, id) AS x FROM t GROUP BY k1k);
-- name: group_string_agg_distinct
SELECT max(x), count(x) FROM (SELECT string_agg(DISTINCT kind, ',' ORDER BY kind) AS x FROM t GROUP BY k1k);
-- name: group_list
SELECT avg(len(x)) FROM (SELECT list(rnd) AS x FROM t GROUP BY k100k);
-- name: group_list_ordered
SELECT avg(x[1]) FROM (SELECT list(f ORDER BY rnd DESC) AS x FROM t GROUP BY k1k);
-- name: group_list_distinct
SELECT avg(len(x)) FROM (SELECT list(DISTINCT k10) AS x FROM t GROUP BY run);
-- name: group_list_structs
SELECT avg(len(x)) FROM (SELECT list({'id': id, 'name': name}) AS x FROM mid GROUP BY k1k);
-- name: group_json_object
SELECT count(x) FROM (SELECT json_group_object(name, v) AS x FROM mid GROUP BY k1k);
-- name: group_rollup
SELECT avg(x) FROM (SELECT sum(f) AS x FROM t GROUP BY ROLLUP (kind, k10, k1k));
-- name: group_cube
SELECT avg(x) FROM (SELECT count(DISTINCT k1k) AS x FROM t GROUP BY CUBE (kind, flag, k10));
-- name: group_sets
SELECT avg(x) FROM (SELECT median(f) AS x FROM t GROUP BY GROUPING SETS ((kind), (d), ()));
-- name: group_pivot
SELECT avg(kind0), avg(kind11) FROM (PIVOT t ON kind USING sum(f) GROUP BY k1k);
-- name: group_having
SELECT count(*) FROM (SELECT name FROM t GROUP BY name HAVING count(*) > 1 AND min(d) < max(d));

-- Window functions, on the tables of tables.sql.

-- name: window_number
SELECT avg(x) FROM (SELECT row_number() OVER () AS x FROM t);
-- name: window_number_limit
SELECT row_number() OVER (), digest FROM t LIMIT 5;
-- name: window_number_filtered
SELECT avg(x) FROM (SELECT row_number() OVER () + k1k AS x FROM t WHERE flag);
-- name: window_lag
SELECT avg(x) FROM (SELECT rnd - lag(rnd) OVER () AS x FROM t);
-- name: window_lead
SELECT avg(x) FROM (SELECT lead(f, 3, 0) OVER () AS x FROM t);
-- name: window_lag_strings
SELECT max(x), count(x) FROM (SELECT lag(digest) OVER () AS x FROM t);
-- name: window_first_unordered
SELECT avg(x) FROM (SELECT first_value(rnd) OVER () - id AS x FROM t);
-- name: window_running_unordered
SELECT avg(x) FROM (SELECT sum(k1k) OVER (ROWS UNBOUNDED PRECEDING) AS x FROM t);
-- name: window_number_sorted
SELECT avg(x) FROM (SELECT row_number() OVER (ORDER BY id) AS x FROM t);
-- name: window_number_random
SELECT avg(x) FROM (SELECT k10 * row_number() OVER (ORDER BY rnd) AS x FROM t);
-- name: window_number_digests
SELECT avg(x) FROM (SELECT k10 * row_number() OVER (ORDER BY digest) AS x FROM t);
-- name: window_number_duplicates
SELECT avg(x) FROM (SELECT row_number() OVER (PARTITION BY url) AS x FROM t);
-- name: window_number_long
SELECT avg(x) FROM (SELECT row_number() OVER (PARTITION BY body ORDER BY id) AS x FROM essay);
-- name: window_rank
SELECT avg(x) FROM (SELECT rank() OVER (PARTITION BY k1k ORDER BY f DESC) AS x FROM t);
-- name: window_dense_rank
SELECT avg(x) FROM (SELECT dense_rank() OVER (PARTITION BY kind ORDER BY name) AS x FROM t);
-- name: window_percent_rank
SELECT avg(x) FROM (SELECT percent_rank() OVER (ORDER BY price) + cume_dist() OVER (ORDER BY price) AS x FROM t);
-- name: window_ntile
SELECT avg(x) FROM (SELECT ntile(100) OVER (PARTITION BY skew ORDER BY rnd) AS x FROM t);
-- name: window_all_null
SELECT avg(x) FROM (SELECT rank() OVER (PARTITION BY void ORDER BY void) AS x FROM t);
-- name: window_latest
SELECT avg(f) FROM (SELECT f FROM t QUALIFY row_number() OVER (PARTITION BY name ORDER BY ts DESC) = 1);
-- name: window_top
SELECT max(url) FROM (SELECT url FROM t QUALIFY row_number() OVER (PARTITION BY k10 ORDER BY rnd) <= 3);
-- name: window_lag_times
SELECT avg(x) FROM (SELECT epoch(ts) - epoch(lag(ts) OVER (PARTITION BY k100k ORDER BY ts)) AS x FROM t);
-- name: window_lead_sorted
SELECT avg(x) FROM (SELECT lead(k1k, k10) OVER (PARTITION BY run ORDER BY id) AS x FROM t);
-- name: window_fill_gaps
SELECT avg(x) FROM (SELECT last_value(gaps IGNORE NULLS) OVER (ORDER BY id) AS x FROM t);
-- name: window_nth
SELECT max(x), count(x) FROM (SELECT nth_value(note, 3) OVER (PARTITION BY k1k ORDER BY id) AS x FROM t);
-- name: window_own_order
SELECT avg(x) FROM (SELECT first_value(id ORDER BY rnd) OVER (ORDER BY id ROWS BETWEEN 20 PRECEDING AND CURRENT ROW) AS x FROM t WHERE k10 <
  3);
-- name: window_share
SELECT avg(x) FROM (SELECT f / sum(f) OVER (PARTITION BY k1k) AS x FROM t);
-- name: window_running_sum
SELECT avg(x) FROM (SELECT sum(price) OVER (PARTITION BY kind ORDER BY d) AS x FROM t);
-- name: window_running_max
SELECT avg(x) FROM (SELECT max(f) OVER (ORDER BY ts) AS x FROM t);
-- name: window_remaining
SELECT avg(x) FROM (SELECT count(gaps) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) AS x FROM t);
-- name: window_average
SELECT avg(x) FROM (SELECT avg(f) OVER (ORDER BY id ROWS BETWEEN 6 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_min_strings
SELECT max(x), count(x) FROM (SELECT min(digest) OVER (ORDER BY id ROWS BETWEEN 50 PRECEDING AND 50 FOLLOWING) AS x FROM t);
-- name: window_range
SELECT avg(x) FROM (SELECT count(*) OVER (ORDER BY v RANGE BETWEEN 100 PRECEDING AND 100 FOLLOWING) AS x FROM mid);
-- name: window_range_times
SELECT avg(x) FROM (SELECT sum(k1k) OVER (PARTITION BY k10 ORDER BY ts RANGE BETWEEN INTERVAL 1 HOUR PRECEDING AND CURRENT ROW) AS x FROM
  t);
-- name: window_groups
SELECT avg(x) FROM (SELECT sum(k10) OVER (ORDER BY run GROUPS BETWEEN 2 PRECEDING AND 1 FOLLOWING EXCLUDE TIES) AS x FROM t);
-- name: window_filter
SELECT avg(x) FROM (SELECT sum(gaps) FILTER (WHERE flag) OVER (PARTITION BY k1k ORDER BY id) AS x FROM t);
-- name: window_deviation
SELECT avg(x) FROM (SELECT stddev(f) OVER (ORDER BY id ROWS BETWEEN 20 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_covariance
SELECT avg(x) FROM (SELECT covar_pop(f, k1k) OVER (PARTITION BY k10 ORDER BY id ROWS BETWEEN 100 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_bool
SELECT count(*) FILTER (WHERE x) FROM (SELECT bool_or(flag) OVER (ORDER BY id ROWS BETWEEN 3 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_arg_max
SELECT avg(x) FROM (SELECT arg_max(id, rnd) OVER (ORDER BY id ROWS BETWEEN 30 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_product
SELECT avg(x) FROM (SELECT product(1 + f / 10000) OVER (PARTITION BY run ORDER BY id) AS x FROM t);
-- name: window_median_narrow
SELECT avg(x) FROM (SELECT median(f) OVER (ORDER BY id ROWS BETWEEN 2 PRECEDING AND 2 FOLLOWING) AS x FROM t);
-- name: window_median_wide
SELECT avg(x) FROM (SELECT median(v) OVER (ORDER BY id ROWS BETWEEN 5000 PRECEDING AND CURRENT ROW) AS x FROM mid);
-- name: window_quartiles
SELECT avg(x[3] - x[1]) FROM (SELECT quantile_cont(v, [0.25, 0.5, 0.75]) OVER (ORDER BY id ROWS BETWEEN 100 PRECEDING AND CURRENT ROW) AS x
  FROM mid);
-- name: window_quantile_disc
SELECT avg(x) FROM (SELECT quantile_disc(v, 0.5) OVER (ORDER BY id ROWS BETWEEN 1000 PRECEDING AND CURRENT ROW) AS x FROM mid);
-- name: window_mode
SELECT avg(x) FROM (SELECT mode(skew) OVER (ORDER BY id ROWS BETWEEN 100 PRECEDING AND 100 FOLLOWING) AS x FROM t);
-- name: window_mode_strings
SELECT max(x), count(x) FROM (SELECT mode(kind) OVER (PARTITION BY k1k ORDER BY id) AS x FROM t);
-- name: window_count_distinct
SELECT avg(x) FROM (SELECT count(DISTINCT k1k) OVER (ORDER BY id ROWS BETWEEN 500 PRECEDING AND CURRENT ROW) AS x FROM t);
-- name: window_sum_distinct
SELECT avg(x) FROM (SELECT sum(DISTINCT k1k) OVER (ORDER BY id ROWS BETWEEN 500 PRECEDING AND CURRENT ROW) AS x FROM mid);
-- name: window_string_agg
SELECT avg(length(x)) FROM (SELECT string_agg(kind, '>') OVER (PARTITION BY k1k ORDER BY id ROWS BETWEEN 3 PRECEDING AND CURRENT ROW) AS x
  FROM t);
-- name: window_list
SELECT avg(len(x)) FROM (SELECT list(v) OVER (ORDER BY id ROWS BETWEEN 9 PRECEDING AND CURRENT ROW) AS x FROM mid);
-- name: window_three_orders
SELECT avg(x) FROM (SELECT rank() OVER (ORDER BY f) + rank() OVER (ORDER BY d) + rank() OVER (PARTITION BY flag ORDER BY k1k) AS x FROM t);

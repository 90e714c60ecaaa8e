-- Everyday queries that calculate with dates, timestamps, times of day, intervals and decimals.

-- name: ts_filter_month
SELECT DATE_TRUNC('month', ordered)::DATE AS m, COUNT(*)
FROM shipments WHERE ordered >= TIMESTAMP '2023-01-01' GROUP BY m ORDER BY m;

-- name: ts_diff_avg
SELECT region, ROUND(EPOCH(AVG(shipped - ordered))) FROM shipments GROUP BY region ORDER BY region;

-- name: ts_diff_filter
SELECT COUNT(*) FROM shipments WHERE shipped - ordered > INTERVAL 3 DAY;

-- name: ts_trunc_join
SELECT temperature, COUNT(*) FROM shipments JOIN hours ON DATE_TRUNC('hour', ordered) = hour
GROUP BY temperature ORDER BY temperature;

-- name: ts_plus_month
SELECT COUNT(*) FROM shipments WHERE ordered + INTERVAL 1 MONTH > TIMESTAMP '2024-01-01';

-- name: ts_plus_column_days
SELECT COUNT(*) FROM shipments WHERE shipped > ordered + INTERVAL (wait) DAY;

-- name: date_plus_column
SELECT MAX(day + wait::INT) FROM shipments;

-- name: ts_coalesce
SELECT COALESCE(shipped, ordered)::DATE AS d, COUNT(*) AS n FROM shipments GROUP BY d ORDER BY n DESC, d LIMIT 5;

-- name: date_coalesce
SELECT region, SUM(COALESCE(due, DATE '2025-06-30') - day) FROM shipments GROUP BY region ORDER BY region;

-- name: ts_case
SELECT region, MAX(CASE WHEN quantity > 5 THEN shipped ELSE ordered END) FROM shipments GROUP BY region ORDER BY region;

-- name: ts_greatest
SELECT SUM(DATE_DIFF('hour', ordered, LEAST(shipped, TIMESTAMP '2024-06-30'))) FROM shipments WHERE shipped IS NOT NULL;

-- name: ts_from_epoch
SELECT DATE_TRUNC('month', MAKE_TIMESTAMP(ordered_us))::DATE AS m, COUNT(*) FROM shipments GROUP BY m ORDER BY m;

-- name: ts_zone_day
SELECT (ordered AT TIME ZONE 'UTC' AT TIME ZONE 'Europe/Berlin')::DATE AS d, COUNT(*) AS n
FROM shipments GROUP BY d ORDER BY n DESC, d LIMIT 5;

-- name: ts_week_strftime
SELECT STRFTIME(ordered, '%Y-%m-%d %H') AS h, WEEK(ordered) AS w, COUNT(*) AS n
FROM shipments GROUP BY h, w ORDER BY n DESC, h LIMIT 5;

-- name: ts_sessions
SELECT COUNT(*) FROM (SELECT ordered - LAG(ordered) OVER (PARTITION BY customer ORDER BY ordered) AS gap FROM shipments)
WHERE gap > INTERVAL 30 DAY;

-- name: ts_range_window
SELECT SUM(n) FROM (SELECT COUNT(*) OVER (PARTITION BY customer ORDER BY ordered
	RANGE BETWEEN INTERVAL 30 DAY PRECEDING AND CURRENT ROW) AS n FROM shipments);

-- name: ts_range_month_window
SELECT SUM(n) FROM (SELECT COUNT(*) OVER (PARTITION BY customer ORDER BY ordered
	RANGE BETWEEN INTERVAL 1 MONTH PRECEDING AND CURRENT ROW) AS n FROM shipments);

-- name: ts_union_events
SELECT DATE_TRUNC('month', t)::DATE AS m, COUNT(*)
FROM (SELECT ordered AS t FROM shipments UNION ALL SELECT shipped FROM shipments WHERE shipped IS NOT NULL) GROUP BY m ORDER BY m;

-- name: ts_cohorts
WITH o AS (SELECT customer, ordered FROM shipments WHERE quantity > 1),
	f AS (SELECT customer, MIN(ordered) AS t0 FROM o GROUP BY customer)
SELECT DATE_DIFF('month', t0, ordered) AS age, COUNT(*) FROM o JOIN f USING (customer) GROUP BY age ORDER BY age;

-- name: ts_spelled_us
SELECT DATE_TRUNC('month', ordered)::DATE AS m, COUNT(*)
FROM american WHERE ordered >= TIMESTAMP '2023-01-01' GROUP BY m ORDER BY m;

-- name: time_filter
SELECT COUNT(*) FROM shipments WHERE clock BETWEEN TIME '09:00' AND TIME '17:00';

-- name: interval_sum
SELECT region, FLOOR(EPOCH(SUM(took))), FLOOR(EPOCH(MAX(took))) FROM shipments GROUP BY region ORDER BY region;
-- duckdb:
SELECT region, (SUM(EPOCH_US(took)) // 1000000)::DOUBLE, FLOOR(EPOCH(MAX(took)))
FROM shipments GROUP BY region ORDER BY region;

-- name: interval_add
SELECT MAX(ordered + took) FROM shipments;

-- name: dec_sum_product
SELECT region, SUM(price * quantity * (1 - discount)), AVG(price) FROM shipments GROUP BY region ORDER BY region;

-- name: dec_round_convert
SELECT region, SUM(ROUND(price * rate, 2)) FROM shipments GROUP BY region ORDER BY region;

-- name: dec_sum_wide
SELECT SUM(price * quantity * (1 - discount) * rate)::VARCHAR FROM shipments;

-- name: dec_group_by
SELECT price, COUNT(*) AS n FROM shipments GROUP BY price ORDER BY n DESC, price LIMIT 5;

-- name: dec_running
SELECT MAX(s) FROM (SELECT SUM(price) OVER (PARTITION BY customer ORDER BY id) AS s FROM shipments);

-- name: uuid_distinct
SELECT COUNT(DISTINCT uid) FROM shipments;

-- name: out_times_parquet
COPY (SELECT id, ordered, shipped, day, price FROM shipments) TO '$dir/out.parquet' WITH (typed);
SELECT * FROM '$dir/out.parquet';
-- duckdb:
COPY (SELECT id, ordered, shipped, day, price FROM shipments) TO '$dir/out.parquet';

-- name: out_times_csv
COPY (SELECT id, ordered, shipped, day, price FROM shipments) TO '$dir/out.csv';
SELECT * FROM '$dir/out.csv';

-- name: offsets_group
SELECT COUNT(*), MAX(n) FROM (SELECT ordered, COUNT(*) AS n FROM offsets GROUP BY ordered);

-- name: offsets_months
SELECT DATE_TRUNC('month', ordered)::DATE AS m, COUNT(*) FROM offsets GROUP BY m ORDER BY m;

-- name: offsets_min
SELECT region, EPOCH_MS(MIN(ordered)) FROM offsets GROUP BY region ORDER BY region;

-- name: offsets_lag
SELECT COUNT(*) FROM (SELECT ordered, LAG(ordered) OVER (PARTITION BY customer ORDER BY ordered) AS previous FROM offsets)
WHERE DATE_DIFF('day', previous, ordered) > 30;

-- name: placeholder_group
SELECT COUNT(*), MAX(n) FROM (SELECT ordered, COUNT(*) AS n FROM placeholder GROUP BY ordered);

-- name: placeholder_months
SELECT DATE_TRUNC('month', ordered)::DATE AS m, COUNT(*) FROM placeholder GROUP BY m ORDER BY m;

-- name: placeholder_min
SELECT region, EPOCH_MS(MIN(ordered)) FROM placeholder GROUP BY region ORDER BY region;

-- name: placeholder_lag
SELECT COUNT(*) FROM (SELECT ordered, LAG(ordered) OVER (PARTITION BY customer ORDER BY ordered) AS previous FROM placeholder)
WHERE DATE_DIFF('day', previous, ordered) > 30;

-- Further steps of a warehouse, on the tables of pipeline.sql.

-- name: copy_table
CREATE OR REPLACE TABLE result AS FROM trips;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: computed_text
CREATE OR REPLACE TABLE result AS SELECT note || '.' AS note FROM trips;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: sort_by_uuid
CREATE OR REPLACE TABLE result AS SELECT id, credits FROM trips ORDER BY id;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: window_beside_nested
CREATE OR REPLACE TABLE result AS SELECT id, stops, credits - lag(credits) OVER (PARTITION BY rider ORDER BY began) AS step FROM trips;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: update_third
-- before: CREATE OR REPLACE TABLE result AS FROM trips
UPDATE result SET fare = fare + 1 WHERE n % 3 = 0;
SELECT 0, n, fare::TEXT FROM result;

-- name: update_from
-- before: CREATE OR REPLACE TABLE result AS FROM trips
UPDATE result SET fare = f.fare FROM (SELECT n, fare + 1 AS fare FROM trips WHERE n % 4 = 0) f WHERE f.n = result.n;
SELECT 0, n, fare::TEXT FROM result;

-- name: to_csv
COPY (SELECT n, id, began, fare, note FROM trips) TO '$dir/trips.csv';
SELECT count(*), sum(n), max(began), sum(length(note)) FROM '$dir/trips.csv';

-- name: to_partitions
COPY (SELECT n, id, began, fare, note, car.year AS year FROM trips) TO '$dir/by_year' (FORMAT parquet, PARTITION_BY (year), OVERWRITE_OR_IGNORE);
SELECT year::BIGINT, count(*), sum(n), sum(fare)::TEXT FROM '$dir/by_year/*/*.parquet' GROUP BY 1 ORDER BY 1;

-- name: json_column
CREATE OR REPLACE TABLE result AS SELECT n, extra::JSON AS extra FROM trips;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: text_to_list
SELECT sum(list_sum(('[' || n || ', ' || n % 77 || ', 3]')::INT[])) FROM trips;

-- name: moving_list
SELECT sum(list_sum(l)) FROM (SELECT list(n % 9001) OVER (ORDER BY n ROWS 9 PRECEDING) AS l FROM trips);

-- name: moving_mad
SELECT round(sum(m)) FROM (SELECT mad((n * 104729 % 9001)::DOUBLE) OVER (ORDER BY n ROWS 100 PRECEDING) AS m FROM trips WHERE n < 200000);

-- name: ordered_lists
CREATE OR REPLACE TABLE result AS SELECT n % 9001 AS k, list({began: began, n: n} ORDER BY n DESC) AS l FROM trips GROUP BY k;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: lists_of_wide_decimals
CREATE OR REPLACE TABLE result AS SELECT n // 4 AS k, list({began: began, credits: credits} ORDER BY began) AS l FROM trips GROUP BY k;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: products_in_lists
SELECT sum(list_sum([s.toll * s.toll FOR s IN stops]))::TEXT FROM trips;

-- name: unnest_words
SELECT count(*), max(w) FROM (SELECT unnest(string_split(note, ' ')) AS w FROM trips);

-- name: many_last_notes
SELECT MIN(m) FROM (SELECT MAX(note) AS m FROM trips GROUP BY rider);

-- name: distinct_notes
SELECT COUNT(DISTINCT note) FROM trips;

-- name: large_top
SELECT SUM(n) FROM (SELECT n FROM trips ORDER BY n * 104729 % 1000003 LIMIT 10000);

-- name: rounds_with_subqueries
WITH RECURSIVE vm AS (SELECT 0 AS n, 0::BIGINT AS a
  UNION ALL SELECT n + 1, (SELECT (a * 3 + x + y) % 1009 FROM cells WHERE x = n % 200 AND y = a % 200)
  FROM vm WHERE n < (SELECT $size // 500 + min(a) % 2 FROM vm)) SELECT sum(a) FROM vm;

-- name: pivot_two_years
SELECT count(*), sum(COLUMNS(*))
FROM (PIVOT (SELECT y % 20 AS g, DATE '2024-01-01' + ((x * 201 + y) % 730)::INT AS day, x FROM cells) ON day USING max(x));

-- name: near_cells
SELECT count(*) FROM cells a, cells b WHERE a.y < 10 AND abs(a.x - b.x) + abs(a.y - b.y) <= 3;

-- name: function_before_join
SELECT max(md5(x || ',' || y) || n % 2) FROM trips JOIN cells ON n % 5000 = y * 200 + x;

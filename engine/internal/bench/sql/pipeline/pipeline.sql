-- The steps of a warehouse, which write tables of all types, and recursive programs.

-- name: copy_uuid
CREATE OR REPLACE TABLE result AS SELECT id, rider FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: copy_money
CREATE OR REPLACE TABLE result AS SELECT fare FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: copy_wide_decimal
CREATE OR REPLACE TABLE result AS SELECT credits FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: copy_bytes
CREATE OR REPLACE TABLE result AS SELECT mark FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: copy_nested
CREATE OR REPLACE TABLE result AS SELECT car, stops FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: copy_text
CREATE OR REPLACE TABLE result AS SELECT note, extra FROM trips WHERE n % 5 > 0;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: sort_nested
CREATE OR REPLACE TABLE result AS SELECT n, car, stops FROM trips ORDER BY fare, n;
SELECT n * 104729 % 900001 AS position, COLUMNS(*)::TEXT FROM result;

-- name: sort_all
CREATE OR REPLACE TABLE result AS FROM trips ORDER BY rider, began;
SELECT rider::TEXT AS position, COLUMNS(*)::TEXT FROM result;

-- name: unnest_with_parent
CREATE OR REPLACE TABLE result AS SELECT id, began, s.zone, s.toll * 2 AS toll FROM trips, unnest(stops) t(s);
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: running_credits
CREATE OR REPLACE TABLE result AS SELECT n, sum(credits) OVER (PARTITION BY rider ORDER BY began) AS total FROM trips;
SELECT 0 AS position, COLUMNS(*)::TEXT FROM result;

-- name: to_parquet
COPY trips TO '$dir/trips.parquet';
SELECT n AS position, COLUMNS(*)::TEXT FROM '$dir/trips.parquet';

-- name: from_parquet
-- before: COPY trips TO '$dir/trips.parquet'
CREATE OR REPLACE TABLE result AS FROM '$dir/trips.parquet';
SELECT n AS position, COLUMNS(*)::TEXT FROM result;

-- name: filter_wide_decimal
SELECT count(*) FROM trips WHERE credits < 3.5;

-- name: group_by_struct
SELECT count(*) FROM (SELECT DISTINCT car FROM trips);

-- name: json_to_list
SELECT count(*) FROM trips WHERE list_contains((extra -> 'flags')::VARCHAR[], 'f3');

-- name: words
SELECT sum(len(string_split(note, ' '))) FROM trips;

-- name: long_lists
SELECT max(len(l)) FROM (SELECT list(began) AS l FROM trips GROUP BY n % 3);

-- name: first_of_few_groups
SELECT DISTINCT ON (n % 20) n, fare FROM trips ORDER BY n % 20, fare DESC, n;

-- name: key_from_two_tables
SELECT count(*) FROM cells a, moves, cells b WHERE b.x = a.x + dx AND b.y = a.y + dy AND a.crop = b.crop;

-- name: key_from_two_tables_in_recursion
WITH RECURSIVE reach AS (SELECT x, y, crop, x * 200 + y AS origin FROM cells WHERE x % 8 = 0 AND y % 8 = 0
  UNION SELECT c.x, c.y, c.crop, origin FROM reach r, moves, cells c WHERE c.x = r.x + dx AND c.y = r.y + dy AND c.crop = r.crop) SELECT count(*) FROM reach;

-- name: many_rounds
WITH RECURSIVE walk AS (SELECT 0 AS step, x, y FROM cells WHERE y < 2
  UNION ALL SELECT step + 1, (x + 3) % side, (y + 7) % side FROM walk, (SELECT max(x) AS side FROM cells) WHERE step < $size // 125) SELECT count(*), sum(x) FROM walk;

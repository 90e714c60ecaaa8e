-- Values that do not fit a FLOAT or one count of microseconds.

-- name: decimal18_sum
SELECT account, SUM(amount)::DOUBLE FROM ledger GROUP BY account ORDER BY account;

-- name: decimal18_filter
SELECT COUNT(*) FROM ledger WHERE amount > 50000000000000.0001;

-- name: decimal18_top
SELECT id FROM ledger ORDER BY amount DESC, id LIMIT 10;

-- name: decimal38_sum
SELECT account, SUM(tokens)::DOUBLE FROM ledger GROUP BY account ORDER BY account;

-- name: decimal38_filter
SELECT COUNT(*) FROM ledger WHERE tokens > 500000000000.000000000000000001;

-- name: decimal38_top
SELECT id FROM ledger ORDER BY tokens DESC, id LIMIT 10;

-- name: decimal38_double
SELECT COUNT(*) FROM ledger WHERE (tokens * 100000)::DOUBLE > 5e16;

-- name: trunc_infinity
SELECT COUNT(DISTINCT DATE_TRUNC('day', expires)) FROM ledger;

-- name: trunc_column_unit
SELECT COUNT(DISTINCT DATE_TRUNC(unit, booked)) FROM ledger;

-- name: plus_months
SELECT MAX(booked + term) FROM ledger;

-- name: ts_unnest
SELECT MAX(t) FROM (SELECT UNNEST([booked, settled]) AS t FROM ledger);

-- name: ts_list
SELECT MIN(LIST_MAX(l)) FROM (SELECT LIST(booked) AS l FROM ledger GROUP BY account);

-- name: time_filter
SELECT COUNT(*) FROM ledger WHERE clock BETWEEN TIME '09:00:00' AND TIME '17:00:00';

-- name: uuid_filter
SELECT id FROM ledger WHERE uid = 'c4ca4238-a0b9-2382-0dcc-509a6f75849b';

-- name: uuid_join
SELECT COUNT(*) FROM ledger a JOIN ledger b ON a.parent = b.uid;

-- name: uuid_distinct
SELECT COUNT(DISTINCT parent) FROM ledger;

-- name: uuid_min
SELECT account, MIN(uid)::TEXT FROM ledger GROUP BY account ORDER BY account;

-- name: uuid_copy
CREATE OR REPLACE TABLE copied AS SELECT uid, parent FROM ledger;
SELECT COUNT(DISTINCT parent), MIN(uid)::TEXT FROM copied;
-- duckdb:
CREATE OR REPLACE TEMP TABLE copied AS SELECT uid, parent FROM ledger;

-- name: uuid_out
COPY (SELECT uid, parent FROM ledger) TO '$dir/out.parquet' WITH (typed);
SELECT COUNT(DISTINCT parent), MIN(uid)::TEXT FROM '$dir/out.parquet';
-- duckdb:
COPY (SELECT uid, parent FROM ledger) TO '$dir/out.parquet';

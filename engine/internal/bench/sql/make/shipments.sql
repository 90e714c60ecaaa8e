-- Shipments of three years in the order of time, with each type of time, decimals and a UUID.
CREATE TABLE numbers AS
SELECT i AS id, below(i, 1, $size // 20) AS customer, 'r' || below(i, 2, 20) AS region,
	1640995200000000 + i * (94608000000000 // $size) + below(i, 3, 40000000) AS ordered_us,
	seldom(i, 4, 0.1, NULL, below(i, 5, 864000000) * 1000) AS took_us
FROM range($size) r(i);
COPY (
SELECT id, customer, region, 1 + below(id, 6, 9) AS quantity, below(id, 7, 30) AS wait, ordered_us,
	make_timestamp(ordered_us) AS ordered, make_timestamp(ordered_us + took_us) AS shipped,
	ordered::DATE AS day, seldom(id, 8, 0.33, NULL, day + wait::INT) AS due,
	date_trunc('second', ordered)::TIME AS clock, to_microseconds(took_us % 86400000000) AS took,
	((100 + below(id, 9, 99900)) * 0.01)::DECIMAL(12, 2) AS price, (below(id, 10, 11) * 0.01)::DECIMAL(4, 2) AS discount,
	((500000 + below(id, 11, 1000000)) * 0.000001)::DECIMAL(10, 6) AS rate, md5(id::VARCHAR)::UUID AS uid
FROM numbers ORDER BY id) TO '$dir/shipments.parquet';
COPY (SELECT hour, below(epoch(hour), 12, 30) AS temperature
FROM range(TIMESTAMP '2022-01-01', TIMESTAMP '2025-02-01', INTERVAL 1 HOUR) r(hour)) TO '$dir/hours.parquet';

-- The times of the orders as text: as in the United States, with an offset that changes in summer,
-- and with a single n/a. DuckDB gets the same instants in Parquet.
CREATE TABLE seconds AS
SELECT id, customer, region, date_trunc('second', make_timestamp(ordered_us)) AS ordered FROM numbers ORDER BY id;
CREATE MACRO hours_east(t) AS if(month(t) BETWEEN 4 AND 10, 2, 1);
COPY seconds TO '$dir/seconds.parquet';
COPY (SELECT * REPLACE (strftime(ordered, '%m/%d/%Y %I:%M:%S %p') AS ordered) FROM seconds) TO '$dir/american.csv';
COPY (SELECT * REPLACE (strftime(ordered + to_hours(hours_east(ordered)), '%Y-%m-%dT%H:%M:%S+0') || hours_east(ordered) || ':00' AS ordered)
FROM seconds) TO '$dir/offsets.csv';
CREATE VIEW gap AS SELECT * REPLACE (if(id = $size // 2, NULL, ordered) AS ordered) FROM seconds;
COPY gap TO '$dir/placeholder.parquet';
COPY gap TO '$dir/placeholder.csv' (NULLSTR 'n/a');

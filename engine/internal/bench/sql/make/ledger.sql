-- Decimals that use all their digits, timestamps with one infinity, intervals with months, and UUIDs.
CREATE MACRO digits(i, salt, n) AS right(lpad(h(i, salt)::VARCHAR, 19, '0'), n);
COPY (
SELECT id, below(id, 1, 1000) AS account,
	(digits(id, 2, 14) || '.' || digits(id, 3, 4))::DECIMAL(18, 4) AS amount,
	(digits(id, 4, 12) || '.' || digits(id, 5, 18))::DECIMAL(38, 18) AS tokens,
	make_timestamp(1640995200000000 + below(id, 6, 94608000000000)) AS booked,
	booked + to_seconds(below(id, 7, 864000)) AS settled,
	if(id = $size // 2, 'infinity'::TIMESTAMP, settled) AS expires,
	pick(id, 8, ['day', 'month', 'hour', 'year']) AS unit,
	to_months(below(id, 9, 24)::INT) + to_days(below(id, 10, 28)::INT) + to_seconds(below(id, 11, 86400)) AS term,
	booked::TIME AS clock, md5(id::VARCHAR)::UUID AS uid, md5(below(id, 12, $size)::VARCHAR)::UUID AS parent
FROM range($size) r(id) ORDER BY id) TO '$dir/ledger.parquet';

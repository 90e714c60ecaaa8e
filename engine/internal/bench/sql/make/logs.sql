-- Log lines of 30 days in the order of time, no two at the same instant. A trace has five lines of
-- one tenant and user, among those of 99 other traces. logs.go writes the files, and computes the same names
-- and ids for its queries.
CREATE MACRO log_lines(lo, hi) AS TABLE
SELECT make_timestamp(1735689600000000 + i * (2592000000000 // $size) + below(i, 1, 2592000000000 // $size)) AS ts,
	concat('tenant-', zipf(trace, 2, 5000) * 7919 % 5000) AS tenant, md5(trace::VARCHAR) AS trace_id,
	below(trace, 14, 2000000)::INTEGER AS user_id,
	pick(i, 3, ['gateway', 'auth', 'catalog', 'search', 'cart', 'orders', 'billing', 'shipping', 'mail', 'export']) AS service,
	CASE WHEN outcome < 2 THEN 'error' WHEN outcome < 8 THEN 'warn' WHEN outcome < 80 THEN 'info' ELSE 'debug' END AS level,
	(CASE WHEN outcome < 2 THEN pick(i, 4, [500, 503, 504]) WHEN outcome < 8 THEN pick(i, 4, [404, 401, 429])
		ELSE pick(i, 4, [200, 200, 200, 201, 304]) END)::INTEGER AS status,
	(below(i, 5, 40) + zipf(i, 6, 300) * zipf(i, 7, 100))::INTEGER AS duration,
	concat(pick(i, 8, ['GET', 'POST', 'PUT', 'DELETE']), ' /', pick(i, 9, ['items', 'users', 'orders', 'carts', 'invoices']),
		'/', zipf(trace, 10, 1000000), ' ',
		if(outcome < 2, pick(i, 11, ['failed: upstream timeout', 'failed: connection reset', 'failed: deadlock']),
			pick(i, 11, ['completed', 'served from cache', 'completed after a retry']))) AS message
FROM (SELECT i, i // 500 * 100 + i % 100 AS trace, below(i, 12, 100) AS outcome FROM range(lo, hi) r(i))
ORDER BY ts;
COPY (SELECT (i // 10)::INTEGER AS incident, md5(below(i, 13, 1 + $size // 5)::VARCHAR) AS trace_id FROM range(10000) r(i))
TO '$dir/incidents.parquet';

-- Orders of 200 days in the order of time, with a URL and a free text that needs quotes.
CREATE TABLE orders AS
SELECT i + 1 AS order_id, 1 + floor(pow(uniform(i, 1), 1.5) * ($size // 6))::BIGINT AS customer_id,
	TIMESTAMP '2025-01-01' + to_seconds((i * 200 * 86400 + below(i, 2, 200 * 86400)) // $size) AS ordered_at,
	pick(i, 3, ['delivered', 'shipped', 'paid', 'returned', 'cancelled']) AS status, 1 + zipf(i, 4, 20) AS quantity,
	(100 + zipf(i, 5, 90000)) / 100 AS amount,
	address(below(page, 6, 40), page) AS url,
	concat(word(i, 10), ' ', word(i, 11), ', ', seldom(i, 12, 0.05, '"' || word(i, 13) || '" ', ''), word(i, 14),
		seldom(i, 15, 0.3, ' ' || words(i, 16), '')) AS note
FROM (SELECT i, if(below(i, 7, 10) = 0, $size + i, zipf(i, 8, $size // 3)) AS page FROM range($size) r(i));
COPY orders TO '$dir/orders.csv';
COPY (FROM orders WHERE order_id <= $size // 3) TO '$dir/orders_part.csv.gz';
COPY orders TO '$dir/orders.parquet';
COPY (SELECT *, ordered_at::DATE AS day FROM orders) TO '$dir/daily' (FORMAT parquet, PARTITION_BY day);
COPY (SELECT i + 1 AS customer_id, word(i, 1) || ' ' || word(i, 2) AS name, word(i, 1) || i || '@' || host(zipf(i, 3, 500)) AS email,
	pick(i, 4, ['US', 'DE', 'GB', 'FR', 'IN', 'BR', 'JP', 'CA', 'ES', 'IT', 'PL', 'NL', 'SE', 'MX', 'TR', 'AU']) AS country,
	pick(i, 5, ['consumer', 'business', 'education', 'government']) AS segment, DATE '2018-01-01' + below(i, 6, 2500)::INT AS joined_on
FROM range($size // 6) r(i)) TO '$dir/customers.csv';

-- Baskets with a struct, and a list of one to five structs.
COPY (
SELECT i AS id, {number: zipf(i, 1, $size // 5), address: {city: host(zipf(i, 2, 900)), country: pick(i, 3, ['DE', 'US', 'JP', 'BR', 'IN'])}} AS customer,
	[{sku: 'sku-' || zipf(5 * i + k, 4, 5000), qty: 1 + below(5 * i + k, 5, 9), note: md5((5 * i + k)::VARCHAR)} FOR k IN range((1 + below(i, 6, 5))::BIGINT)] AS items
FROM range($size) r(i)) TO '$dir/baskets.parquet';

-- Questions about the structs and lists of a Parquet file.

-- name: path
SELECT customer.address.country AS country, COUNT(*) AS n FROM baskets GROUP BY 1 ORDER BY 1;

-- name: unnest
SELECT item.sku AS sku, SUM(item.qty) AS qty FROM baskets, UNNEST(items) AS t(item) GROUP BY 1 ORDER BY 1;

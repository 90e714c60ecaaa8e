-- What people ask of files, once. The names of tables stand for the files that suites.go lists.

-- name: count
SELECT COUNT(*) FROM orders_csv;

-- name: by_status
SELECT status, COUNT(*) AS n, SUM(amount) AS total FROM orders_csv GROUP BY status ORDER BY status;

-- name: by_day
SELECT CAST(ordered_at AS DATE) AS day, COUNT(*) AS n, SUM(amount) AS total FROM orders_csv GROUP BY day ORDER BY day;

-- name: by_url ties 2
SELECT url, COUNT(*) AS n FROM orders_csv GROUP BY url ORDER BY n DESC LIMIT 10;

-- name: top
SELECT * FROM orders_csv ORDER BY amount DESC, order_id LIMIT 10;

-- name: join
SELECT c.country, c.segment, COUNT(*) AS n, SUM(o.amount) AS total
FROM orders_csv AS o JOIN customers_csv AS c ON o.customer_id = c.customer_id GROUP BY c.country, c.segment
ORDER BY c.country, c.segment;

-- name: gzip
SELECT status, COUNT(*) AS n, SUM(amount) AS total FROM orders_gzip GROUP BY status ORDER BY status;

-- name: nulls_last
SELECT order_id, amount, url FROM orders_parquet ORDER BY amount NULLS LAST, order_id LIMIT 5;

-- name: files
SELECT status, COUNT(*) AS n, SUM(amount) AS total, COUNT(DISTINCT customer_id) AS customers FROM daily_parquet GROUP BY status
ORDER BY status;

-- name: to_parquet
COPY (SELECT * FROM orders_csv) TO '$dir/out.parquet';
SELECT COUNT(*), SUM(order_id), MAX(ordered_at), SUM(amount), SUM(LENGTH(url)), SUM(LENGTH(note)) FROM '$dir/out.parquet';

-- name: to_csv
COPY (SELECT * FROM orders_parquet) TO '$dir/out.csv';
SELECT COUNT(*), SUM(order_id), MAX(ordered_at), SUM(amount), SUM(LENGTH(url)), SUM(LENGTH(note)) FROM '$dir/out.csv';

-- The tables of the generated queries, in the dialect duckdb. schema_test.go describes them to the
-- generator. Define shrink() first: it divides the rows of the large tables.

-- Which order of joins is best depends on the proportions. Some pairs of small tables have fewer
-- combinations than sale has rows, and others have more.

-- spread gives the numbers below n about equally often. skewed prefers the low ones: the lowest
-- hundredth comes in a tenth of the rows. Each salt gives another sequence.
CREATE MACRO spread(i, salt, n) AS ((i + salt) * (i + 7 * salt) % 1000003 * 7919 + i) % 1000003 % n;
CREATE MACRO skewed(i, salt, n) AS spread(i, salt, 9973) * spread(i, salt, 9973) * n // (9973 * 9973);
CREATE MACRO some_day(n) AS DATE '2024-01-01' + n::INTEGER;

CREATE TABLE region AS SELECT i AS id, 'zone ' || i % 3 AS zone FROM range(12) r (i);

CREATE TABLE town AS SELECT 1000 + i AS zip, 'state ' || i % 8 AS state, 'R' || nullif(skewed(i, 1, 12), 5) AS region,
    spread(i, 2, 100) AS size
FROM range(100) r (i);

CREATE TABLE store AS SELECT i AS id, 'S' || i AS code, CASE WHEN i % 50 <> 9 THEN (1000 + skewed(i, 3, 103))::VARCHAR END AS zip,
    'format ' || skewed(i, 4, 5) AS format, spread(i, 5, 100) AS size, some_day(spread(i, 6, 400)) AS opened
FROM range(500) r (i);

CREATE TABLE promo AS SELECT i AS id, 'offer ' || i % 4 AS offer, i * 5 AS discount FROM range(20) r (i);

CREATE TABLE customer AS SELECT i AS id, 'User' || i AS login, nullif(1000 + skewed(i, 7, 100), 1003) AS zip,
    CASE WHEN i % 11 <> 0 THEN 'segment ' || skewed(i, 8, 6) END AS segment, spread(i, 9, 100) AS age,
    some_day(spread(i, 10, 400)) AS since
FROM range(3000) r (i);

CREATE TABLE product AS SELECT i AS id, '/sec' || i % 220 || '/item' || i AS path, 'brand ' || skewed(i, 11, 60) AS brand,
    nullif(spread(i, 12, 100), 13) AS price
FROM range(2000) r (i);

CREATE TABLE brand AS SELECT i AS id, 'Brand ' || i AS name, 'origin ' || skewed(i, 33, 7) AS origin FROM range(58) r (i);

CREATE TABLE section AS SELECT i AS id, '/sec' || i || '/%' AS pattern, 'team ' || i % 9 AS team FROM range(200) r (i);

CREATE TABLE band AS SELECT i AS id, i * 10 AS low, i * 10 + 9 AS high, 'grade ' || i % 4 AS grade FROM range(9) r (i);

-- A currency has at most one rate a day, so the latest one is never in doubt.
CREATE TABLE rate AS SELECT i AS id, 'currency ' || i % 4 AS currency, some_day(i // 4) AS day, spread(i, 13, 100) AS percent
FROM range(1600) r (i) WHERE i % 7 = 3;

CREATE TABLE sale AS SELECT i AS id, skewed(i, 14, 505) AS store, skewed(i, 15, 2000) AS product,
    CASE WHEN i % 13 <> 0 THEN skewed(i, 16, 2900) END AS customer, CASE WHEN i % 3 = 0 THEN skewed(i, 17, 20) END AS promo,
    spread(i, 18, 100) AS amount, 'currency ' || skewed(i, 19, 4) AS currency, some_day(i * shrink() // 750) AS day
FROM range(300000 // shrink()) r (i);

CREATE TABLE visit AS SELECT i AS id, skewed(i, 20, 3050) AS customer, 's' || spread(i, 21, 500) AS store,
    CASE WHEN i % 5 <> 0 THEN spread(i, 22, 2000) END AS product, nullif(skewed(i, 23, 100), 1) AS seconds,
    'device ' || skewed(i, 24, 3) AS device, some_day(spread(i, 25, 400)) AS day
FROM range(30000 // shrink()) r (i);

CREATE TABLE review AS SELECT i AS id, 'user' || spread(i, 26, 2500) AS login, skewed(i, 27, 2000)::VARCHAR AS product,
    spread(i, 28, 100) AS score, CASE WHEN i % 7 <> 0 THEN 'mood ' || skewed(i, 29, 5) END AS mood, some_day(spread(i, 30, 400)) AS day
FROM range(12000 // shrink()) r (i);

-- The answers to the fields of the kind 'text' are no numbers.
CREATE TABLE field AS SELECT i AS id, CASE WHEN i % 10 = 7 THEN 'text' ELSE 'number' END AS kind FROM range(20) r (i);

CREATE TABLE answer AS SELECT i AS id, spread(i, 31, 3000) AS customer, i % 20 AS field,
    CASE WHEN i % 10 = 7 THEN 'blue' ELSE skewed(i, 32, 500)::VARCHAR END AS value
FROM range(9000 // shrink()) r (i);

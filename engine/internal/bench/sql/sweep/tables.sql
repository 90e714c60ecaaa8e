-- The tables of the sweep. Both systems run these statements.
CREATE TABLE t AS SELECT i AS id, i * 48271 % 2147483647 * 16807 % 2147483647 AS rnd, h % 10 AS k10, h // 10 % 1000 AS k1k,
  h // 7 % 100000 AS k100k, CASE WHEN h % 11 < 9 THEN 0 ELSE h // 11 % 50000 END AS skew, i // 100 AS run,
  CASE WHEN h % 7 > 0 THEN h // 13 % 1000 END AS gaps, CASE WHEN i < 0 THEN i END AS void, h % 3 = 0 AS flag,
  CAST(h % 1000003 AS DOUBLE) / 1024 AS f, CAST(h // 3 % 100000 / 100 AS DECIMAL(12, 2)) AS price,
  DATE '2015-01-01' + CAST(h // 5 % 3650 AS INTEGER) AS d, make_timestamp(1600000000000000 + (i * 30 + h % 29) * 1000000) AS ts,
  'kind' || h // 17 % 12 AS kind, 'Name ' || h // 19 % 100000 AS name, md5(CAST(i AS VARCHAR)) AS digest,
  'https://www.site' || h % 997 || '.example/Shop/item-' || h // 997 || '?page=' || i % 50 AS url,
  CASE WHEN h % 7 > 1 THEN 'Größe ' || h % 53 || ', café no ' || i END AS note
FROM (SELECT i, (i * i + 12345) % 2147483647 * 48271 % 2147483647 AS h FROM range($size) AS r(i));
CREATE TABLE mid AS SELECT i AS id, i * 31 % 1000 AS k1k, i * 7919 % 100000 AS k100k, i * 104729 % 1000003 AS v, 'Name ' || i AS name,
  'kind' || i % 12 AS kind, i * 21474 AS lo, i * 21474 + 15000 AS hi,
  make_timestamp(1600000000000000 + i * 15485863 % 30000000 * 1000000) AS t0,
  make_timestamp(1600000000000000 + (i * 15485863 % 30000000 + 60 + i % 900) * 1000000) AS t1
FROM range($size // 10) AS r(i);
CREATE TABLE tiny AS SELECT i AS id, 'kind' || i AS kind, i * 100 AS lo, i * 100 + 99 AS hi, 'site' || i * 7 || '.' AS word,
  make_timestamp(1600000000000000 + i * 2900000000000) AS ts
FROM range(10) AS r(i);
CREATE TABLE essay AS SELECT i AS id, repeat('Lorem ipsum dolor sit amet ', 20 + i % 30) || md5(CAST(i % 15000 AS VARCHAR)) AS body
FROM range($size // 50) AS r(i);
CREATE TABLE doc AS SELECT i AS id,
  printf('{"id":%d,"shop":{"name":"s%d","place":{"town":"t%d","floor":%d}},"items":[%d,%d,7],"paid":%d.5}',
    i, i % 5003, i % 211, i % 9, i % 100, i % 13, i % 500) AS j,
  [i % 100, i % 13, i * 7 % 1000, 7] AS list, {'a': i % 100, 'b': 'b' || i % 1000} AS item
FROM range($size // 4) AS r(i);
CREATE TABLE spelled AS SELECT CAST(rnd AS VARCHAR) AS whole, CAST(f AS VARCHAR) AS fraction, digest, note,
  strftime(ts, '[%Y-%m-%d %H:%M:%S]') AS logged, strftime(ts, 'on %d %B %Y at %I:%M %p') AS worded
FROM t WHERE id % 4 = 0;

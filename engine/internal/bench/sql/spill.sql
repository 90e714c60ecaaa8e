-- Queries on TPC-H in which one operator keeps much memory.

-- name: unique_groups
SELECT l_orderkey, l_partkey, SUM(l_quantity) AS q FROM lineitem GROUP BY ALL ORDER BY q DESC, 1, 2 LIMIT 10;
-- name: repeated_groups
SELECT l_partkey, l_suppkey, SUM(l_extendedprice) AS s, COUNT(*) FROM lineitem GROUP BY ALL ORDER BY s DESC LIMIT 10;
-- name: text_groups
SELECT l_comment, COUNT(*) AS n FROM lineitem GROUP BY ALL ORDER BY n DESC, 1 LIMIT 10;
-- name: url_groups
SELECT 'https://shop.example.com/catalogue/parts/' || l_partkey || '?supplier=' || l_suppkey AS url, COUNT(*) AS n
FROM lineitem GROUP BY ALL ORDER BY n DESC, 1 LIMIT 10;
-- name: groups_of_join
SELECT o_custkey, l_shipdate, SUM(l_quantity) AS q FROM lineitem JOIN orders ON l_orderkey = o_orderkey
GROUP BY ALL ORDER BY q DESC, 1, 2 LIMIT 10;
-- name: count_distinct
SELECT l_shipmode, COUNT(DISTINCT l_extendedprice * l_partkey) FROM lineitem GROUP BY ALL;
-- name: join_numbers
SELECT SUM(l_quantity * ps_supplycost), SUM(ps_availqty + l_linenumber) FROM lineitem JOIN partsupp ON l_partkey = ps_partkey AND l_suppkey = ps_suppkey;
-- name: join_texts
SELECT COUNT(*) FROM lineitem JOIN orders ON l_orderkey = o_orderkey WHERE o_comment < l_comment;
-- name: self_join
SELECT COUNT(*), SUM(a.l_quantity - b.l_tax) FROM lineitem a JOIN lineitem b
ON a.l_orderkey = b.l_orderkey AND a.l_partkey = b.l_partkey AND a.l_discount >= b.l_tax;
-- name: sort
SELECT COUNT(l_partkey), SUM(l_quantity) FROM (SELECT l_partkey, l_quantity FROM lineitem ORDER BY l_extendedprice OFFSET 10);
-- name: rank
SELECT AVG(r) FROM (SELECT RANK() OVER (PARTITION BY l_partkey ORDER BY l_extendedprice) AS r FROM lineitem);

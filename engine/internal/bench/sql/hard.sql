-- Statements on the tables of TPC-H with many different strings, or with a large sort.

-- name: string_join
SELECT COUNT(*) AS pairs FROM orders a JOIN orders b ON a.o_comment = b.o_comment AND a.o_custkey <= b.o_custkey;

-- name: distinct_strings
SELECT COUNT(DISTINCT l_comment) AS comments FROM lineitem;

-- name: sort_to_parquet
COPY (SELECT l_orderkey, l_partkey, l_extendedprice FROM lineitem ORDER BY l_extendedprice, l_partkey) TO '$dir/sorted.parquet';
SELECT l_extendedprice::DOUBLE, l_partkey, l_orderkey FROM '$dir/sorted.parquet';

-- Small tables with the columns of TPC-H. They have few distinct values, so that each query finds rows.
CREATE MACRO below(n, i, salt) AS (i * 7919 + salt * 104729) * (i + salt * 31) % 2147483647 * 48271 % 2147483647 % n;
CREATE MACRO pick(words, i, salt) AS words[1 + below(LEN(words), i, salt)];
CREATE MACRO cents(n, i, salt) AS (below(n, i, salt) / 100)::DECIMAL(15, 2);

CREATE TABLE region AS FROM (VALUES (0, 'AMERICA'), (1, 'ASIA'), (2, 'EUROPE'), (3, 'MIDDLE EAST')) v(r_regionkey, r_name);

CREATE TABLE nation AS
FROM (VALUES (0, 'BRAZIL', 0), (1, 'CANADA', 0), (2, 'CHINA', 1), (3, 'JAPAN', 1), (4, 'FRANCE', 2), (5, 'GERMANY', 2), (6, 'SAUDI ARABIA', 3))
	v(n_nationkey, n_name, n_regionkey);

CREATE TABLE supplier AS
SELECT i AS s_suppkey, 'Supplier ' || i AS s_name, 'Street ' || i AS s_address, i % 7 AS s_nationkey, '10-' || i AS s_phone,
	cents(900000, i, 1) AS s_acctbal, pick(['fine', 'quick', 'Customer has Complaints'], i, 2) AS s_comment
FROM RANGE(60) r(i);

CREATE TABLE customer AS
SELECT i AS c_custkey, 'Customer ' || i AS c_name, 'Road ' || i AS c_address, below(7, i, 3) AS c_nationkey,
	(10 + below(25, i, 4)) || '-' || i AS c_phone, cents(900000, i, 5) - 1000 AS c_acctbal,
	pick(['BUILDING', 'MACHINERY'], i, 6) AS c_mktsegment, 'note ' || i AS c_comment
FROM RANGE(150) r(i);

CREATE TABLE part AS
SELECT i AS p_partkey, pick(['forest green', 'dark green', 'red', 'blue'], i, 7) AS p_name, 'Maker ' || i % 5 AS p_mfgr,
	pick(['Brand#12', 'Brand#23', 'Brand#34', 'Brand#45'], i, 8) AS p_brand,
	pick(['ECONOMY ANODIZED STEEL', 'PROMO PLATED BRASS', 'MEDIUM POLISHED TIN'], i, 9) AS p_type,
	pick([3, 9, 15, 20], i, 10) AS p_size, pick(['SM BOX', 'MED BOX', 'LG PKG'], i, 11) AS p_container
FROM RANGE(150) r(i);

CREATE TABLE partsupp AS
SELECT i // 4 AS ps_partkey, (i // 4 + i % 4 * 15) % 60 AS ps_suppkey, below(40, i, 12) AS ps_availqty, cents(90000, i, 13) AS ps_supplycost
FROM RANGE(600) r(i);

CREATE TABLE orders AS
SELECT i AS o_orderkey, below(100, i, 14) AS o_custkey, pick(['F', 'O'], i, 15) AS o_orderstatus, cents(9000000, i, 16) AS o_totalprice,
	DATE '1993-01-01' + below(2100, i, 17) AS o_orderdate, pick(['1-URGENT', '2-HIGH', '5-LOW'], i, 18) AS o_orderpriority,
	0 AS o_shippriority, pick(['plain', 'special late requests', 'requests'], i, 19) AS o_comment
FROM RANGE(1000) r(i);

CREATE TABLE lineitem AS
SELECT o_orderkey AS l_orderkey, below(150, i, 20) AS l_partkey, (l_partkey + below(4, i, 21) * 15) % 60 AS l_suppkey,
	(1 + below(50, i, 22))::DECIMAL(15, 2) AS l_quantity, cents(9000000, i, 23) AS l_extendedprice,
	cents(11, i, 24) AS l_discount, cents(9, i, 25) AS l_tax, pick(['A', 'N', 'R'], i, 26) AS l_returnflag, o_orderstatus AS l_linestatus,
	o_orderdate + below(120, i, 27) AS l_shipdate, o_orderdate + 30 + below(60, i, 28) AS l_commitdate,
	l_shipdate + below(30, i, 29) AS l_receiptdate, pick(['DELIVER IN PERSON', 'NONE'], i, 30) AS l_shipinstruct,
	pick(['AIR', 'MAIL', 'SHIP'], i, 31) AS l_shipmode
FROM RANGE(5000) r(i) JOIN orders ON o_orderkey = below(1000, i, 32);

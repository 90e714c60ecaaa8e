package tpch

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine"
)

// Query is one of the queries.
type Query struct {
	Name  string
	SQL   string
	Frame func(engine.Querier) *engine.DataFrame // has the same answer
}

// Queries returns the 22 queries. random returns a number below n, and chooses their parameters; if
// it is nil, they are those for which the specification has the answers.
//
// Their text is that of the specification, except that no column is named as a table, and that
// tpch15 rounds its sums to the four decimals that they have: it finds the greatest by comparing
// two runs of the same sum.
func Queries(scale float64, random func(n int) int) (queries []Query) {
	p := parameters{random}
	// add gives a query its values, which are called $a, $b and so on.
	add := func(sql string, values ...string) {
		for i, v := range values {
			sql = strings.ReplaceAll(sql, "$"+string(rune('a'+i)), v)
		}
		build := frames[len(queries)]
		frame := func(q engine.Querier) *engine.DataFrame { return build(tablesOf(q), values) }
		queries = append(queries, Query{fmt.Sprintf("tpch%d", len(queries)+1), sql, frame})
	}
	brand := func(m, n int) string { return "Brand#" + p.number(m, 1, 5) + p.number(n, 1, 5) }

	add(`SELECT l_returnflag, l_linestatus, SUM(l_quantity) AS sum_qty, SUM(l_extendedprice) AS sum_base_price,
	SUM(l_extendedprice * (1 - l_discount)) AS sum_disc_price, SUM(l_extendedprice * (1 - l_discount) * (1 + l_tax)) AS sum_charge,
	AVG(l_quantity) AS avg_qty, AVG(l_extendedprice) AS avg_price, AVG(l_discount) AS avg_disc, COUNT(*) AS count_order
FROM lineitem WHERE l_shipdate <= DATE '$a'
GROUP BY l_returnflag, l_linestatus ORDER BY l_returnflag, l_linestatus`,
		day(1998, 12, 1-p.between(90, 60, 120)))

	add(`SELECT s_acctbal, s_name, n_name, p_partkey, p_mfgr, s_address, s_phone, s_comment
FROM part, supplier, partsupp, nation, region
WHERE p_partkey = ps_partkey AND s_suppkey = ps_suppkey AND p_size = $a AND p_type LIKE '%$b'
	AND s_nationkey = n_nationkey AND n_regionkey = r_regionkey AND r_name = '$c'
	AND ps_supplycost = (SELECT MIN(ps_supplycost) FROM partsupp, supplier, nation, region
		WHERE p_partkey = ps_partkey AND s_suppkey = ps_suppkey
			AND s_nationkey = n_nationkey AND n_regionkey = r_regionkey AND r_name = '$c')
ORDER BY s_acctbal DESC, n_name, s_name, p_partkey LIMIT 100`,
		p.number(15, 1, 50), p.of("BRASS", metals), p.of("EUROPE", regions))

	add(`SELECT l_orderkey, SUM(l_extendedprice * (1 - l_discount)) AS revenue, o_orderdate, o_shippriority
FROM customer, orders, lineitem
WHERE c_mktsegment = '$a' AND c_custkey = o_custkey AND l_orderkey = o_orderkey AND o_orderdate < DATE '$b' AND l_shipdate > DATE '$b'
GROUP BY l_orderkey, o_orderdate, o_shippriority ORDER BY revenue DESC, o_orderdate LIMIT 10`,
		p.of("BUILDING", segments), day(1995, 3, p.between(15, 1, 31)))

	from, to := p.month(6, 57, 1, 3)
	add(`SELECT o_orderpriority, COUNT(*) AS order_count FROM orders
WHERE o_orderdate >= DATE '$a' AND o_orderdate < DATE '$b'
	AND EXISTS (SELECT * FROM lineitem WHERE l_orderkey = o_orderkey AND l_commitdate < l_receiptdate)
GROUP BY o_orderpriority ORDER BY o_orderpriority`, from, to)

	from, to = p.month(12, 48, 12, 12)
	add(`SELECT n_name, SUM(l_extendedprice * (1 - l_discount)) AS revenue
FROM customer, orders, lineitem, supplier, nation, region
WHERE c_custkey = o_custkey AND l_orderkey = o_orderkey AND l_suppkey = s_suppkey AND c_nationkey = s_nationkey
	AND s_nationkey = n_nationkey AND n_regionkey = r_regionkey AND r_name = '$a' AND o_orderdate >= DATE '$b' AND o_orderdate < DATE '$c'
GROUP BY n_name ORDER BY revenue DESC`, p.of("ASIA", regions), from, to)

	from, to = p.month(12, 48, 12, 12)
	discount := p.between(6, 2, 9)
	add(`SELECT SUM(l_extendedprice * l_discount) AS revenue FROM lineitem
WHERE l_shipdate >= DATE '$a' AND l_shipdate < DATE '$b' AND l_discount BETWEEN $c AND $d AND l_quantity < $e`,
		from, to, fmt.Sprintf("0.%02d", discount-1), fmt.Sprintf("0.%02d", discount+1), p.number(24, 24, 25))

	first, _ := p.nation("FRANCE")
	second, _ := p.nation("GERMANY")
	for first == second {
		second, _ = p.nation("GERMANY")
	}
	add(`SELECT supp_nation, cust_nation, l_year, SUM(volume) AS revenue
FROM (SELECT n1.n_name AS supp_nation, n2.n_name AS cust_nation, EXTRACT(YEAR FROM l_shipdate) AS l_year,
		l_extendedprice * (1 - l_discount) AS volume
	FROM supplier, lineitem, orders, customer, nation n1, nation n2
	WHERE s_suppkey = l_suppkey AND o_orderkey = l_orderkey AND c_custkey = o_custkey
		AND s_nationkey = n1.n_nationkey AND c_nationkey = n2.n_nationkey
		AND ((n1.n_name = '$a' AND n2.n_name = '$b') OR (n1.n_name = '$b' AND n2.n_name = '$a'))
		AND l_shipdate BETWEEN DATE '1995-01-01' AND DATE '1996-12-31') AS shipping
GROUP BY supp_nation, cust_nation, l_year ORDER BY supp_nation, cust_nation, l_year`, first, second)

	nation, region := p.nation("BRAZIL")
	add(`SELECT o_year, SUM(CASE WHEN nation_name = '$a' THEN volume ELSE 0 END) / SUM(volume) AS mkt_share
FROM (SELECT EXTRACT(YEAR FROM o_orderdate) AS o_year, l_extendedprice * (1 - l_discount) AS volume, n2.n_name AS nation_name
	FROM part, supplier, lineitem, orders, customer, nation n1, nation n2, region
	WHERE p_partkey = l_partkey AND s_suppkey = l_suppkey AND l_orderkey = o_orderkey AND o_custkey = c_custkey
		AND c_nationkey = n1.n_nationkey AND n1.n_regionkey = r_regionkey AND r_name = '$b' AND s_nationkey = n2.n_nationkey
		AND o_orderdate BETWEEN DATE '1995-01-01' AND DATE '1996-12-31' AND p_type = '$c $d $e') AS all_nations
GROUP BY o_year ORDER BY o_year`,
		nation, region, p.of("ECONOMY", sizeWords), p.of("ANODIZED", finishes), p.of("STEEL", metals))

	add(`SELECT nation_name, o_year, SUM(amount) AS sum_profit
FROM (SELECT n_name AS nation_name, EXTRACT(YEAR FROM o_orderdate) AS o_year,
		l_extendedprice * (1 - l_discount) - ps_supplycost * l_quantity AS amount
	FROM part, supplier, lineitem, partsupp, orders, nation
	WHERE s_suppkey = l_suppkey AND ps_suppkey = l_suppkey AND ps_partkey = l_partkey AND p_partkey = l_partkey
		AND o_orderkey = l_orderkey AND s_nationkey = n_nationkey AND p_name LIKE '%$a%') AS profit
GROUP BY nation_name, o_year ORDER BY nation_name, o_year DESC`, p.of("green", colors))

	from, to = p.month(9, 24, 1, 3)
	add(`SELECT c_custkey, c_name, SUM(l_extendedprice * (1 - l_discount)) AS revenue, c_acctbal, n_name, c_address, c_phone, c_comment
FROM customer, orders, lineitem, nation
WHERE c_custkey = o_custkey AND l_orderkey = o_orderkey AND o_orderdate >= DATE '$a' AND o_orderdate < DATE '$b'
	AND l_returnflag = 'R' AND c_nationkey = n_nationkey
GROUP BY c_custkey, c_name, c_acctbal, c_phone, n_name, c_address, c_comment ORDER BY revenue DESC LIMIT 20`, from, to)

	nation, _ = p.nation("GERMANY")
	add(`SELECT ps_partkey, SUM(ps_supplycost * ps_availqty) AS value FROM partsupp, supplier, nation
WHERE ps_suppkey = s_suppkey AND s_nationkey = n_nationkey AND n_name = '$a'
GROUP BY ps_partkey
HAVING SUM(ps_supplycost * ps_availqty) > (SELECT SUM(ps_supplycost * ps_availqty) * $b FROM partsupp, supplier, nation
	WHERE ps_suppkey = s_suppkey AND s_nationkey = n_nationkey AND n_name = '$a')
ORDER BY value DESC`, nation, fmt.Sprintf("%.9f", 0.0001/scale))

	from, to = p.month(12, 48, 12, 12)
	add(`SELECT l_shipmode,
	SUM(CASE WHEN o_orderpriority = '1-URGENT' OR o_orderpriority = '2-HIGH' THEN 1 ELSE 0 END) AS high_line_count,
	SUM(CASE WHEN o_orderpriority <> '1-URGENT' AND o_orderpriority <> '2-HIGH' THEN 1 ELSE 0 END) AS low_line_count
FROM orders, lineitem
WHERE o_orderkey = l_orderkey AND l_shipmode IN ('$a', '$b') AND l_commitdate < l_receiptdate AND l_shipdate < l_commitdate
	AND l_receiptdate >= DATE '$c' AND l_receiptdate < DATE '$d'
GROUP BY l_shipmode ORDER BY l_shipmode`, p.of("MAIL", modes), p.of("SHIP", modes), from, to)

	add(`SELECT c_count, COUNT(*) AS custdist
FROM (SELECT c_custkey, COUNT(o_orderkey) AS c_count
	FROM customer LEFT OUTER JOIN orders ON c_custkey = o_custkey AND o_comment NOT LIKE '%$a%$b%'
	GROUP BY c_custkey) AS c_orders
GROUP BY c_count ORDER BY custdist DESC, c_count DESC`,
		p.of("special", "special,pending,unusual,express"), p.of("requests", "packages,requests,accounts,deposits"))

	from, to = p.month(32, 59, 1, 1)
	add(`SELECT 100.00 * SUM(CASE WHEN p_type LIKE 'PROMO%' THEN l_extendedprice * (1 - l_discount) ELSE 0 END)
	/ SUM(l_extendedprice * (1 - l_discount)) AS promo_revenue
FROM lineitem, part WHERE l_partkey = p_partkey AND l_shipdate >= DATE '$a' AND l_shipdate < DATE '$b'`, from, to)

	from, to = p.month(36, 57, 1, 3)
	add(`WITH revenue AS (SELECT l_suppkey AS supplier_no, ROUND(SUM(l_extendedprice * (1 - l_discount)), 4) AS total_revenue
	FROM lineitem WHERE l_shipdate >= DATE '$a' AND l_shipdate < DATE '$b' GROUP BY l_suppkey)
SELECT s_suppkey, s_name, s_address, s_phone, total_revenue FROM supplier, revenue
WHERE s_suppkey = supplier_no AND total_revenue = (SELECT MAX(total_revenue) FROM revenue) ORDER BY s_suppkey`, from, to)

	add(`SELECT p_brand, p_type, p_size, COUNT(DISTINCT ps_suppkey) AS supplier_cnt FROM partsupp, part
WHERE p_partkey = ps_partkey AND p_brand <> '$a' AND p_type NOT LIKE '$b $c%' AND p_size IN ($d)
	AND ps_suppkey NOT IN (SELECT s_suppkey FROM supplier WHERE s_comment LIKE '%Customer%Complaints%')
GROUP BY p_brand, p_type, p_size ORDER BY supplier_cnt DESC, p_brand, p_type, p_size`,
		brand(4, 5), p.of("MEDIUM", sizeWords), p.of("POLISHED", finishes), p.some("49, 14, 23, 45, 19, 3, 36, 9", 1, 50))

	add(`SELECT SUM(l_extendedprice) / 7.0 AS avg_yearly FROM lineitem, part
WHERE p_partkey = l_partkey AND p_brand = '$a' AND p_container = '$b'
	AND l_quantity < (SELECT 0.2 * AVG(l_quantity) FROM lineitem WHERE l_partkey = p_partkey)`,
		brand(2, 3), p.of("MED BOX", containers))

	add(`SELECT c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, SUM(l_quantity) AS quantity FROM customer, orders, lineitem
WHERE o_orderkey IN (SELECT l_orderkey FROM lineitem GROUP BY l_orderkey HAVING SUM(l_quantity) > $a)
	AND c_custkey = o_custkey AND o_orderkey = l_orderkey
GROUP BY c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice ORDER BY o_totalprice DESC, o_orderdate LIMIT 100`,
		p.number(300, 312, 315))

	q1, q2, q3 := p.between(1, 1, 10), p.between(10, 10, 20), p.between(20, 20, 30)
	add(`SELECT SUM(l_extendedprice * (1 - l_discount)) AS revenue FROM lineitem, part
WHERE (p_partkey = l_partkey AND p_brand = '$a' AND p_container IN ('SM CASE', 'SM BOX', 'SM PACK', 'SM PKG')
		AND l_quantity >= $d AND l_quantity <= $e AND p_size BETWEEN 1 AND 5
		AND l_shipmode IN ('AIR', 'AIR REG') AND l_shipinstruct = 'DELIVER IN PERSON')
	OR (p_partkey = l_partkey AND p_brand = '$b' AND p_container IN ('MED BAG', 'MED BOX', 'MED PKG', 'MED PACK')
		AND l_quantity >= $f AND l_quantity <= $g AND p_size BETWEEN 1 AND 10
		AND l_shipmode IN ('AIR', 'AIR REG') AND l_shipinstruct = 'DELIVER IN PERSON')
	OR (p_partkey = l_partkey AND p_brand = '$c' AND p_container IN ('LG CASE', 'LG BOX', 'LG PACK', 'LG PKG')
		AND l_quantity >= $h AND l_quantity <= $i AND p_size BETWEEN 1 AND 15
		AND l_shipmode IN ('AIR', 'AIR REG') AND l_shipinstruct = 'DELIVER IN PERSON')`,
		brand(1, 2), brand(2, 3), brand(3, 4),
		fmt.Sprint(q1), fmt.Sprint(q1+10), fmt.Sprint(q2), fmt.Sprint(q2+10), fmt.Sprint(q3), fmt.Sprint(q3+10))

	from, to = p.month(12, 48, 12, 12)
	nation, _ = p.nation("CANADA")
	add(`SELECT s_name, s_address FROM supplier, nation
WHERE s_suppkey IN (SELECT ps_suppkey FROM partsupp
		WHERE ps_partkey IN (SELECT p_partkey FROM part WHERE p_name LIKE '$a%')
			AND ps_availqty > (SELECT 0.5 * SUM(l_quantity) FROM lineitem
				WHERE l_partkey = ps_partkey AND l_suppkey = ps_suppkey AND l_shipdate >= DATE '$b' AND l_shipdate < DATE '$c'))
	AND s_nationkey = n_nationkey AND n_name = '$d'
ORDER BY s_name`, p.of("forest", colors), from, to, nation)

	nation, _ = p.nation("SAUDI ARABIA")
	add(`SELECT s_name, COUNT(*) AS numwait FROM supplier, lineitem l1, orders, nation
WHERE s_suppkey = l1.l_suppkey AND o_orderkey = l1.l_orderkey AND o_orderstatus = 'F' AND l1.l_receiptdate > l1.l_commitdate
	AND EXISTS (SELECT * FROM lineitem l2 WHERE l2.l_orderkey = l1.l_orderkey AND l2.l_suppkey <> l1.l_suppkey)
	AND NOT EXISTS (SELECT * FROM lineitem l3 WHERE l3.l_orderkey = l1.l_orderkey AND l3.l_suppkey <> l1.l_suppkey
		AND l3.l_receiptdate > l3.l_commitdate)
	AND s_nationkey = n_nationkey AND n_name = '$a'
GROUP BY s_name ORDER BY numwait DESC, s_name LIMIT 100`, nation)

	add(`SELECT cntrycode, COUNT(*) AS numcust, SUM(c_acctbal) AS totacctbal
FROM (SELECT SUBSTRING(c_phone, 1, 2) AS cntrycode, c_acctbal FROM customer
	WHERE SUBSTRING(c_phone, 1, 2) IN ($a)
		AND c_acctbal > (SELECT AVG(c_acctbal) FROM customer WHERE c_acctbal > 0.00 AND SUBSTRING(c_phone, 1, 2) IN ($a))
		AND NOT EXISTS (SELECT * FROM orders WHERE o_custkey = c_custkey)) AS custsale
GROUP BY cntrycode ORDER BY cntrycode`, p.some("'13', '31', '23', '29', '30', '18', '17'", 10, 34))
	return queries
}

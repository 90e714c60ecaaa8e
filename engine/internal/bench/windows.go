package main

import (
	"context"
	"fmt"
)

// windows ask for the table of h2o. Their answers do not depend on the order of equal rows.
var windows = []query{
	{Name: "window_rank", SQL: "SELECT id6, RANK() OVER (PARTITION BY id6 ORDER BY v3) AS r FROM x"},
	{Name: "window_rank_all", SQL: "SELECT RANK() OVER (ORDER BY v3) AS r FROM x"},
	{Name: "window_running_sum", SQL: "SELECT id4, SUM(v1) OVER (PARTITION BY id4 ORDER BY v3) AS s FROM x"},
	{Name: "window_moving_avg", SQL: "SELECT id4, AVG(v3) OVER (PARTITION BY id4 ORDER BY v3 ROWS 99 PRECEDING) AS a FROM x"},
	{Name: "window_lag", SQL: "SELECT id3, v3 - LAG(v3) OVER (PARTITION BY id3 ORDER BY v3) AS d FROM x"},
	{Name: "window_first_3", SQL: "SELECT id6, v3 FROM x QUALIFY ROW_NUMBER() OVER (PARTITION BY id6 ORDER BY v3 DESC) <= 3",
		DuckDB: "SELECT id6, unnest(max(v3, 3)) AS v3 FROM x GROUP BY id6"},
	{Name: "window_share", SQL: "SELECT id4, v3 / SUM(v3) OVER (PARTITION BY id4) AS s FROM x"},
}

// recursions ask for the table of graphTables.
var recursions = []query{
	{Name: "recursion_levels", SQL: "WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < 10000) SELECT COUNT(*), SUM(n) FROM c"},
	{Name: "recursion_chain", SQL: `WITH RECURSIVE c(node, n) AS (SELECT 0, 1 UNION ALL
		SELECT b, n + 1 FROM c JOIN edges ON a = node WHERE nth = 0 AND n < 10000) SELECT COUNT(*), SUM(node) FROM c`},
	{Name: "recursion_reach", SQL: "WITH RECURSIVE c(node) AS (SELECT 0 UNION SELECT b FROM c JOIN edges ON a = node) SELECT COUNT(*) FROM c"},
	{Name: "recursion_paths", SQL: `WITH RECURSIVE c(node, steps) AS (SELECT 0, 0 UNION
		SELECT b, steps + 1 FROM c JOIN edges ON a = node WHERE steps < 14) SELECT node, MIN(steps) FROM c GROUP BY node`},
}

// graphTables makes a random graph with n/10 edges, five from each node.
func graphTables(_ context.Context, o options) ([]dataset, error) {
	d := dataset{Table: "edges", Rows: max(o.rows/10, 5), Columns: []field{{"a", "INTEGER"}, {"nth", "INTEGER"}, {"b", "INTEGER"}}}
	err := d.generate(o.data, "edges", 11, func(row int, r *random) rowWriter {
		return func(b []byte) []byte {
			row++
			return fmt.Appendf(b, "%d,%d,%d", (row-1)/5, (row-1)%5, r.below(d.Rows/5))
		}
	})
	return []dataset{d}, err
}

// reports ask for the tables of TPC-H in the ways that TPC-DS has, and TPC-H lacks.
var reports = []query{
	{Name: "report_rollup", SQL: `SELECT p_mfgr, p_brand, p_type, SUM(l_extendedprice), AVG(l_quantity)
		FROM lineitem JOIN part ON p_partkey = l_partkey GROUP BY ROLLUP (p_mfgr, p_brand, p_type)`},
	{Name: "report_shared", SQL: `WITH sold AS (SELECT o_custkey AS c, l_shipmode AS mode, SUM(l_quantity) AS q
		FROM lineitem JOIN orders ON o_orderkey = l_orderkey GROUP BY o_custkey, l_shipmode)
		SELECT COUNT(*) FROM sold a JOIN sold b USING (c) WHERE a.mode = 'AIR' AND b.mode = 'SHIP' AND a.q > b.q`},
	{Name: "report_ranks", SQL: `SELECT p_brand, p_size, SUM(l_quantity) AS q FROM lineitem JOIN part ON p_partkey = l_partkey
		GROUP BY p_brand, p_size QUALIFY RANK() OVER (PARTITION BY p_brand ORDER BY SUM(l_quantity) DESC) <= 3`},
}

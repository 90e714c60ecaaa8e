package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
)

// A nodeSuite is a section of the report on many nodes.
type nodeSuite struct {
	name, title string
	source      source
	queries     []query
	measure     func(*nodesReport, context.Context) error
	above       time.Duration // queries that take one node less than this are left out
}

// heavy returns the time on one node above which a query is heavy: 0.5 s at scale 10.
func (o options) heavy() time.Duration { return time.Duration(o.scale * float64(time.Second) / 20) }

// nodeSuites returns the suites in the order of the report.
func (o options) nodeSuites(ctx context.Context) ([]nodeSuite, error) {
	var (
		small     = math.Round(o.scale*3e5) / 1e6
		decisions = o.tpchQueries(o.scale)
		x         = source{name: fmt.Sprint("h2o_", o.rows), tables: h2oTables}
		xFromCSV  = source{tables: h2oFromCSV}
		beyond    = computed("beyond", cmp.Or(o.beyondRows, 2*o.rows), 0, beyondTables...)
		ceilings  = (*nodesReport).ceilings
		scale     = func(title string, scale float64) string { return fmt.Sprintf("%s at scale %g", title, scale) }
		rows      = func(title string) string { return fmt.Sprintf("%s, %d rows", title, o.rows) }
		big       = source{name: fmt.Sprint("big_", o.bigRows()), tables: bigTables}
		bigRows   = func(title string) string { return fmt.Sprintf("%s, %d rows of SoR", title, o.bigRows()) }
		chunks    = source{name: fmt.Sprint("chunks_", o.tinyChunks()), tables: tinyChunkTables}
	)
	tpcds, err := tpcdsQueries(ctx)
	return []nodeSuite{
		{"tpch", scale("TPC-H", o.scale), o.tpch(), decisions, ceilings, 0},
		{"crowded", scale("One node beside the busy cluster, TPC-H", o.scale), o.tpch(), decisions, (*nodesReport).crowded, 0},
		{"shuffled", scale("TPC-H", small) + " with rows in random order", inParquet("shuffled", small, tpchTables),
			o.tpchQueries(small), ceilings, o.heavy() * 3 / 10},
		{"tpcds", scale("TPC-DS", small), inParquet("dsdgen", small, tpcdsTables), tpcds, ceilings, o.heavy()},
		{"simple", bigRows("Simple queries"), big, simpleQueries, ceilings, 0},
		{"large", bigRows("Large writes"), big, largeWrites, (*nodesReport).largeWrites, 0},
		{"groups", rows("Large groupings"), x, largeGroupings, ceilings, 0},
		{"windows", rows("Partitioned windows"), x, partitionedWindows, ceilings, 0},
		{"hot", rows("Hot keys"), x, hotKeys, ceilings, 0},
		{"writes", rows("CREATE TABLE AS"), x, writes, ceilings, 0},
		{"parquet", scale("Parquet files of TPC-H in place", o.scale), source{tables: o.tpch().tables}, parquetScans, ceilings, 0},
		{"csv", rows("A CSV file in place"), xFromCSV, csvScans, ceilings, 0},
		{"load", rows("LOAD of a CSV file by all nodes"), xFromCSV, sharedLoads, ceilings, 0},
		{"points", scale("Point queries of TPC-H", o.scale), o.tpch(), points, ceilings, 0},
		{"changes", rows("Changes on three nodes"), source{}, changesOnNodes(), (*nodesReport).changes, 0},
		{"clock", scale("Two nodes on a core each, TPC-H", o.scale), o.tpch(), decisions, (*nodesReport).clock, o.heavy()},
		{"memory", "A join beyond the memory of one node", beyond, beyondQueries[1:2], (*nodesReport).spilling, 0},
		{"killed", "A node killed during a query", x, largeGroupings[:1], (*nodesReport).killed, 0},
		{"slow", "A node that runs a tenth of the time", big, longScan, (*nodesReport).slow, 0},
		{"frozen", "A frozen node", big, simpleQueries[:1], (*nodesReport).frozen, 0},
		{"latency", "1 ms between the nodes", source{}, shortStatements, (*nodesReport).latency, 0},
		{"gigabit_load", bigRows("LOAD over links of 1 Gbit/s"), big, largeWrites[:1], (*nodesReport).overLinks, 0},
		{"gigabit_tpch", scale("TPC-H", o.scale) + " over links of 1 Gbit/s", o.tpch(), decisions, (*nodesReport).overLinks, 0},
		{"chunks", fmt.Sprint(o.tinyChunks(), " chunks on four nodes"), chunks, smallJoins, (*nodesReport).manyChunks, 0},
	}, err
}

const tpcdsTables = `call_center catalog_page catalog_returns catalog_sales customer customer_address customer_demographics
	date_dim household_demographics income_band inventory item promotion reason ship_mode store store_returns store_sales
	time_dim warehouse web_page web_returns web_sales web_site`

// tpcdsQueries returns the queries of TPC-DS, which DuckDB has.
func tpcdsQueries(ctx context.Context) (all []query, err error) {
	d, err := openDuck(ctx, setup{Side: duckMemory})
	if err != nil {
		return nil, err
	}
	err = d.Rows(ctx, "SELECT query_nr, query FROM tpcds_queries()", func(row []any) error {
		all = append(all, query{Name: fmt.Sprint("tpcds", row[0]), SQL: strings.TrimRight(fmt.Sprint(row[1]), "; \n")})
		return nil
	})
	return all, errors.Join(err, d.Close())
}

// All queries return few rows, because one node delivers them to the client. In a suite whose
// source has no name, nothing is loaded, and $table is the path of a table's file.
var (
	largeGroupings = []query{
		{Name: "six_keys", SQL: "SELECT COUNT(*), SUM(n * n), MAX(v) FROM (SELECT COUNT(*) n, SUM(v3) v FROM x GROUP BY id1, id2, id3, id4, id5, id6)"},
		{Name: "int_keys", SQL: "SELECT COUNT(*), SUM(n * n), MAX(v) FROM (SELECT COUNT(*) n, SUM(v3) v FROM x GROUP BY id6, id4)"},
		{Name: "string_key", SQL: "SELECT id3, v2, SUM(v3) v FROM x GROUP BY id3, v2 ORDER BY v DESC, id3, v2 LIMIT 10"},
		{Name: "medians", SQL: "SELECT COUNT(*), SUM(m) FROM (SELECT MEDIAN(v3) m FROM x GROUP BY id6, v2)"},
		{Name: "distinct", SQL: "SELECT COUNT(DISTINCT v3) FROM x"},
	}
	partitionedWindows = []query{
		{Name: "rank", SQL: "SELECT SUM(r * v1) FROM (SELECT v1, RANK() OVER (PARTITION BY id6 ORDER BY v3) r FROM x)"},
		{Name: "running_sum", SQL: "SELECT SUM(s) FROM (SELECT SUM(v1) OVER (PARTITION BY id4 ORDER BY v3) s FROM x)"},
		{Name: "lag", SQL: "SELECT SUM(d * d) FROM (SELECT v3 - LAG(v3) OVER (PARTITION BY id3 ORDER BY v3) d FROM x)"},
		{Name: "first_3", SQL: "SELECT COUNT(*), SUM(v3) FROM (SELECT v3 FROM x QUALIFY ROW_NUMBER() OVER (PARTITION BY id6 ORDER BY v3 DESC) <= 3)"},
	}
	hotKeys = []query{ // four in five rows have the same key
		{Name: "median", SQL: "SELECT COUNT(*), SUM(m) FROM (SELECT MEDIAN(v3) m FROM x GROUP BY IF(v1 > 1, 0, id6))"},
		{Name: "rank", SQL: "SELECT SUM(r * v1) FROM (SELECT v1, RANK() OVER (PARTITION BY IF(v1 > 1, 0, id6) ORDER BY v3) r FROM x)"},
		{Name: "lag", SQL: "SELECT SUM(d * d) FROM (SELECT v3 - LAG(v3) OVER (PARTITION BY v1 > 1 ORDER BY v3) d FROM x)"},
	}
	writes = []query{
		{Name: "filtered", SQL: "CREATE TABLE made AS SELECT * FROM x WHERE v1 < 4", Check: sumsOfMade},
		{Name: "grouped", SQL: "CREATE TABLE made AS SELECT id3, id4, SUM(v3) v3 FROM x GROUP BY id3, id4", Check: sumsOfMade},
		{Name: "sorted", SQL: "CREATE TABLE made AS SELECT id3, id6, v3 FROM x ORDER BY v3", Check: "SELECT v3, id6 FROM made"},
	}
	parquetScans = []query{
		{Name: "groups", SQL: `SELECT l_returnflag, l_linestatus, SUM(l_quantity), SUM(l_extendedprice * (1 - l_discount))
			FROM read_parquet('$lineitem', from_node=true) GROUP BY 1, 2`},
		{Name: "filter", SQL: "SELECT SUM(l_extendedprice) FROM read_parquet('$lineitem', from_node=true) WHERE " +
			"l_shipdate < DATE '1993-01-01' AND l_quantity < 24"},
		{Name: "like", SQL: "SELECT COUNT(*) FROM read_parquet('$orders', from_node=true) WHERE o_comment LIKE '%special%requests%'"},
	}
	csvScans = []query{
		{Name: "groups", SQL: "SELECT id1, SUM(v1), AVG(v3) FROM read_csv('$x', from_node=true) GROUP BY id1"},
		{Name: "like", SQL: "SELECT COUNT(*) FROM read_csv('$x', from_node=true) WHERE id3 LIKE '%99%'"},
	}
	sharedLoads = []query{{Name: "h2o", SQL: "LOAD '$x' INTO made WITH (from_all=true)", Check: sumsOfMade}}
	points      = []query{
		{Name: "row", SQL: "SELECT * FROM orders WHERE o_orderkey = 10016"},
		{Name: "sum", SQL: "SELECT SUM(l_quantity) FROM lineitem WHERE l_orderkey = 10016"},
		{Name: "join", SQL: "SELECT c_name, o_totalprice FROM orders JOIN customer ON c_custkey = o_custkey WHERE o_orderkey = 10016"},
		{Name: "limit", SQL: "SELECT * FROM lineitem LIMIT 10"},
	}
)

const sumsOfMade = "SELECT COUNT(*), MAX(id3), SUM(id4 * v3) FROM made"

package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
)

// A side is eau2 or DuckDB, with its tables in memory or on disk.
type side struct {
	Name         string
	Duck, Stored bool
	Threads      int // eau2's threads; 0 is one for each core
}

var (
	eau2Memory = side{Name: "eau2"}
	eau2Dir    = side{Name: "eau2 dir", Stored: true}
	duckMemory = side{Name: "DuckDB mem", Duck: true}
	duckFile   = side{Name: "DuckDB file", Duck: true, Stored: true}
)

// A mode is the state in which the sides get a query.
type mode struct {
	name, title string
	sides       []side // eau2 is the first. Its answers are compared with those of the last.
	cold        bool   // each run has a new process
	inPlace     bool   // queries read files, not tables
	writes      bool   // statements change the stored tables

	// With passes, one process runs all queries in turn, so often. Those to warm up do not count.
	passes, warmUp int
	uncached       bool // each query begins with its tables out of the page cache
}

var (
	hot       = mode{name: "hot", title: "hot", sides: []side{eau2Memory, duckMemory, duckFile}}
	hotStored = mode{name: "hot", title: "hot", sides: []side{eau2Dir, duckMemory, duckFile}}
	stored    = mode{name: "disk", title: "a new engine on a directory", sides: []side{eau2Dir, duckFile}, cold: true}
	inMemory  = mode{name: "memory", title: "a new engine in memory", sides: []side{eau2Memory, duckMemory}, cold: true}
	fromFiles = mode{name: "file", title: "from files", sides: inMemory.sides, cold: true, inPlace: true}
	writing   = mode{name: "write", title: "hot on a directory", sides: stored.sides, writes: true}
	again     = mode{name: "again", title: "from files, read again", sides: inMemory.sides, inPlace: true}
)

// A source is a group of tables.
type source struct {
	name    string // differs for each size
	tables  func(context.Context, options) ([]dataset, error)
	memory  int    // the limit of both systems in bytes, or 0 for their defaults
	dialect string // applies only to eau2
}

// A suite is a group of queries in one mode, and a line of the summary.
type suite struct {
	name, title string
	mode        mode
	source      source // none if the queries are loads
	queries     []query
}

// suites returns all suites. Loads come first, because the others use what those have stored.
func (o options) suites() []suite {
	sized := func(name string, size any, tables func(context.Context, options) ([]dataset, error)) source {
		return source{name: fmt.Sprint(name, "_", size), tables: tables}
	}
	var (
		history   = sized("commits", o.rows, commitTables)
		x         = sized("h2o", o.rows, h2oTables)
		xFromCSV  = sized("h2o", o.rows, h2oFromCSV)
		nulls     = sized("nulls", o.rows, nullTables)
		joined    = sized("join", o.rows, joinTables)
		trips     = sized("trips", o.rows, timeTables)
		graph     = sized("edges", o.rows, graphTables)
		shop      = computed("shop", o.rows, 0, shopTable)
		tpch      = o.tpch()
		pageViews = o.pageViews()
		events    = generated("events", o.rows/10, "events=events.jsonl")
		baskets   = generated("baskets", o.rows/10, "baskets=baskets.parquet")
		orders    = generated("orders", o.rows*3/10, "orders_csv=orders.csv", "orders_gzip=orders_part.csv.gz",
			"customers_csv=customers.csv", "orders_parquet=orders.parquet", "daily_parquet=daily/*/*.parquet")
		shipments = generated("shipments", o.rows/5, "shipments=shipments.parquet", "hours=hours.parquet",
			"american=american.csv,seconds.parquet", "offsets=offsets.csv,seconds.parquet", "placeholder=placeholder.csv,placeholder.parquet")
		documents = generated("documents", o.rows/5, "documents=documents.parquet", "embeddings=embeddings.parquet")
		ledger    = generated("ledger", o.rows/10, "ledger=ledger.parquet")
		many      = cmp.Or(o.beyondRows, 4*o.rows)
		beyond    = computed("beyond", many, max(10*many, 400e6), beyondTables...)

		views, nested = queriesIn("pageviews", o.rows*3/10), queriesIn("events", 0)
		swept, small  = sweep(max(o.rows/10, 10_000))
		decisions     = o.tpchQueries(o.scale)
		warehouse     = tablesIn("pipeline", o.rows/10)
	)
	warehouse.dialect = "duckdb"
	usual := []suite{
		{"load", "Loads", inMemory, source{}, []query{
			{Name: "commits", Load: &history}, {Name: "h2o", Load: &x}, {Name: "h2o_csv", Load: &xFromCSV}}},
		{"load", "Loads", stored, source{}, []query{
			{Name: "commits", Load: &history}, {Name: "h2o", Load: &x}, {Name: "tpch", Load: &tpch}, {Name: "shop", Load: &shop}}},
		{"pageviews_load", "Load of the page views", stored, source{}, []query{{Name: "pageviews", Load: &pageViews}}},
		{"events_load", "Load of the nested events", stored, source{}, []query{{Name: "events", Load: &events}}},
		{"nested_load", "Load of lists, structs and maps", stored, source{}, []query{{Name: "documents", Load: &documents}}},
		{"pageviews", "Page views", hotStored, pageViews, views},
		{"pageviews", "Page views", stored, pageViews, views},
		{"pageviews", "Page views", fromFiles, pageViews, views},
		{"tpch", "TPC-H", hot, tpch, decisions},
		{"tpch", "TPC-H", fromFiles, tpch, decisions},
		{"reports", "Reports from the tables of TPC-H", hot, tpch, reports},
		{"oneshot", "One-shots", fromFiles, orders, queriesIn("oneshot", 0)},
		{"events", "Nested events", hot, events, nested},
		{"events", "Nested events", stored, events, nested},
		{"events", "Nested events", fromFiles, events, nested},
		{"baskets", "Structs and lists in Parquet", fromFiles, baskets, queriesIn("baskets", 0)},
		{"grouping", "Grouping", hot, x, groupings},
		{"grouping", "Grouping", fromFiles, x, groupings[:5]},
		{"grouping", "Grouping", again, x, groupings[:5]},
		{"scans", "Scans", hot, x, slices.Concat(scans, selfJoins)},
		{"windows", "Windows", hot, x, windows},
		{"nulls", "Grouping and scans with NULLs", hot, nulls, nullQueries()},
		{"joins", "Joins", hot, joined, joins},
		{"times", "Times", hot, trips, timeQueries},
		{"times", "Times", fromFiles, trips, timeQueries},
		{"times", "Times", again, trips, timeQueries},
		{"values", "Calculations with times and decimals", hot, shipments, queriesIn("shipments", 0)},
		{"types", "Wide decimals, times and UUIDs", hot, ledger, queriesIn("ledger", 0)},
		{"types", "Wide decimals, times and UUIDs", fromFiles, ledger, queriesIn("ledger", 0)},
		{"types_load", "Load of wide decimals, times and UUIDs", stored, source{}, []query{
			{Name: "ledger", Load: &ledger}}},
		{"nested", "Lists, structs and maps", hot, documents, queriesIn("documents", 0)},
		{"nested", "Lists, structs and maps", fromFiles, documents, queriesIn("documents", 0)[:2]},
		{"recursion", "Recursion", hot, graph, recursions},
		{"pipeline", "Writes and long programs", writing, warehouse, queriesIn("pipeline/pipeline", o.rows/10)},
		{"steps", "Single steps of pipelines", writing, warehouse, queriesIn("pipeline/steps", o.rows/10)},
		{"sweep", "Small queries of all operators and functions", hot, swept, small},
		{"beyond", fmt.Sprintf("%d rows with %d MB", many, beyond.memory/1e6), stored, beyond, beyondQueries},
	}
	manyViews := generated("pageviews_tenfold", o.rows*3/10, "pageviews=*.parquet").after(pageViews)
	return slices.Concat(usual, o.marketSuites(), o.hardSuites(),
		largeSuites("tpch", "TPC-H", inParquet("dbgen", 10*o.scale, tpchTables), o.tpchQueries(10*o.scale)),
		largeSuites("pageviews", "Page views", manyViews, views))
}

// tpch returns the tables of TPC-H as DuckDB generates them, with DATE and DECIMAL.
func (o options) tpch() source { return inParquet("dbgen", o.scale, tpchTables) }

func (o options) pageViews() source {
	return generated("pageviews", o.rows*3/10, "pageviews=pageviews.parquet")
}

const tpchTables = "region nation supplier customer part partsupp orders lineitem"

// inParquet returns the tables that a script writes, each to a Parquet file of its name.
func inParquet(script string, size any, names string) source {
	var tables []string
	for _, t := range strings.Fields(names) {
		tables = append(tables, t+"="+t+".parquet")
	}
	return generated(script, size, tables...)
}

// chosen returns the queries whose full names -only matches. prefix is "suite/mode" or "suite".
func (o options) chosen(prefix string, all []query) []query {
	return slices.DeleteFunc(slices.Clone(all), func(q query) bool { return !o.only.MatchString(prefix + "/" + q.Name) })
}

package main

import (
	"context"
	"strings"
)

const marketTables = "countries cities customers sellers categories brands products campaigns carriers warehouses " +
	"orders order_items payments shipments reviews refunds tickets sessions"

// marketKeyed are the tables that have a primary key. The ids of the others are unique too, but no
// constraint says so, as is usual in a warehouse.
const marketKeyed = "countries customers sellers categories products carriers"

// marketSuites returns the reports on a marketplace, and the selective ones.
func (o options) marketSuites() []suite {
	return append(o.marketModes("market", "Reports on a marketplace"),
		o.marketModes("market_short", "Selective reports on a marketplace")...)
}

// marketModes returns the reports of a script: on tables, on tables with UUIDs as keys, and on
// files.
func (o options) marketModes(name, title string) []suite {
	files := inParquet("market", o.rows/5, marketTables)
	uuids := inParquet("market_uuid", o.rows/5, marketTables).after(files)
	files.dialect, uuids.dialect = "duckdb", "duckdb"
	return []suite{
		{name, title, hotStored, files.withKeys(marketKeyed), marketQueries(name, "0")},
		{name, title, fromFiles, files, marketQueries(name, "0")},
		{name + "_uuid", title + " with UUIDs", hotStored, uuids.withKeys(marketKeyed),
			marketQueries(name, "'00000000-0000-0000-0000-000000000000'")},
	}
}

// marketQueries returns the reports of a script. unknown is the literal of the key that stands for
// no value.
func marketQueries(name, unknown string) []query {
	queries := queriesIn(name, 0)
	for i := range queries {
		queries[i].SQL = strings.ReplaceAll(queries[i].SQL, "$unknown", unknown)
	}
	return queries
}

// withKeys returns s with the column id as the primary key of the named tables. The result cannot
// be read in place.
func (s source) withKeys(names string) source {
	own := s.tables
	s.tables = func(ctx context.Context, o options) ([]dataset, error) {
		all, err := own(ctx, o)
		for _, table := range strings.Fields(names) {
			all = append(all, dataset{Create: "ALTER TABLE " + table + " ADD PRIMARY KEY (id)"})
		}
		return all, err
	}
	return s
}

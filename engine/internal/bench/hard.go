package main

import (
	"context"
	"strconv"
)

// hardSuites returns jobs that the means of the other suites would hide: those with many different
// strings, and those with few large units of work.
func (o options) hardSuites() []suite {
	const title = "Many strings and large units"
	names := source{name: "names_" + strconv.Itoa(o.rows), tables: nameTables}
	rowGroups := inParquet("row_groups", o.scale, "lineitem").after(o.tpch())
	return []suite{
		{"hard", title, hot, o.tpch(), queriesIn("hard", 0)},
		{"hard", title, inMemory, source{}, []query{{Name: "load_names", Load: &names}}},
		{"hard", title, fromFiles, rowGroups, []query{{Name: "three_row_groups", SQL: `SELECT l_shipmode, COUNT(*),
			SUM(l_extendedprice * l_discount), MAX(l_shipdate), SUM(LENGTH(l_comment)) FROM lineitem GROUP BY 1 ORDER BY 1`}}},
	}
}

// nameTables makes 0.4 n commits, with the names of 0.01 n projects and of 0.04 n authors.
func nameTables(_ context.Context, o options) ([]dataset, error) {
	d := dataset{Table: "commits", Rows: o.rows * 2 / 5, Columns: []field{
		{"project", "VARCHAR"}, {"author", "VARCHAR"}, {"lines", "INTEGER"},
	}}
	projects, authors := max(o.rows/100, 1), max(o.rows/25, 1)
	err := d.generate(o.data, "names", 118, func(_ int, r *random) rowWriter {
		return func(b []byte) []byte {
			b = strconv.AppendInt(append(b, "org/project-"...), int64(r.below(projects)), 10)
			b = strconv.AppendInt(append(b, ",dev"...), int64(r.below(authors)), 10)
			return strconv.AppendInt(append(b, "@example.org,"...), int64(r.below(977)), 10)
		}
	})
	return []dataset{d}, err
}

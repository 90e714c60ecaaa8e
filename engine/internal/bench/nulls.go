package main

import (
	"bytes"
	"context"
	"slices"
	"strings"
)

// selfJoins join the table of h2o with a part of itself, so that they can run with NULLs, too.
var selfJoins = []query{
	{Name: "self_small", SQL: "SELECT s.k, SUM(v3) FROM x JOIN (SELECT id4, id4 % 10 AS k FROM x GROUP BY id4) s USING (id4) GROUP BY s.k"},
	{Name: "self_large", SQL: "SELECT s.k, SUM(v3) FROM x JOIN (SELECT id6, id6 % 10 AS k FROM x GROUP BY id6) s USING (id6) GROUP BY s.k"},
}

// nullQueries returns the queries of that table again, for nullTables. Those that order rows are
// left out, because the two systems put NULLs at different ends.
func nullQueries() (queries []query) {
	for _, q := range slices.Concat(groupings, scans, selfJoins) {
		if !strings.Contains(q.SQL, "ORDER BY") && !strings.Contains(q.SQL, "LARGEST") {
			q.Name = "null_" + q.Name
			queries = append(queries, q)
		}
	}
	return queries
}

// nullTables makes the table of h2o with NULL for one value in seven, at random, in every column.
func nullTables(_ context.Context, o options) ([]dataset, error) {
	d, err := h2o(o.data, o.rows)
	if err != nil {
		return nil, err
	}
	err = d.generate(o.data, "nulls", 109, func(first int, r *random) rowWriter {
		full := h2oRows(o.rows)(first, r)
		var row []byte
		return func(b []byte) []byte {
			row = full(row[:0])
			for value := range bytes.SplitSeq(row, []byte{','}) {
				if r.below(7) > 0 {
					b = append(b, value...)
				}
				b = append(b, ',')
			}
			return b[:len(b)-1]
		}
	})
	return []dataset{d}, err
}

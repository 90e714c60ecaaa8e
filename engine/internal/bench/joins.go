package main

import (
	"context"
	"math/rand/v2"
	"slices"
	"strconv"
)

// joins are the five join queries of the h2o.ai database benchmark, and the same joins below a
// GROUP BY.
var joins = []query{
	{Name: "j1", SQL: "SELECT x.*, small.id4 AS small_id4, v2 FROM x JOIN small USING (id1)"},
	{Name: "j2", SQL: "SELECT x.*, medium.id1 AS medium_id1, medium.id4 AS medium_id4, medium.id5 AS medium_id5, v2 FROM x JOIN medium USING (id2)"},
	{Name: "j3", SQL: "SELECT x.*, medium.id1 AS medium_id1, medium.id4 AS medium_id4, medium.id5 AS medium_id5, v2 FROM x LEFT JOIN medium USING (id2)"},
	{Name: "j4", SQL: "SELECT x.*, medium.id1 AS medium_id1, medium.id2 AS medium_id2, medium.id4 AS medium_id4, v2 FROM x JOIN medium USING (id5)"},
	{Name: "j5", SQL: "SELECT x.*, big.id1 AS big_id1, big.id2 AS big_id2, big.id4 AS big_id4, big.id5 AS big_id5, " +
		"big.id6 AS big_id6, v2 FROM x JOIN big USING (id3)"},
	{Name: "j1_group", SQL: "SELECT small.id4, SUM(v1) AS v1, SUM(v2) AS v2 FROM x JOIN small USING (id1) GROUP BY small.id4"},
	{Name: "j2_group", SQL: "SELECT medium.id4, SUM(v1) AS v1, SUM(v2) AS v2 FROM x JOIN medium USING (id2) GROUP BY medium.id4"},
	{Name: "j3_group", SQL: "SELECT medium.id4, SUM(v1) AS v1, SUM(v2) AS v2 FROM x LEFT JOIN medium USING (id2) GROUP BY medium.id4"},
	{Name: "j4_group", SQL: "SELECT medium.id4, SUM(v1) AS v1, SUM(v2) AS v2 FROM x JOIN medium USING (id5) GROUP BY medium.id4"},
	{Name: "j5_group", SQL: "SELECT big.id4, SUM(v1) AS v1, SUM(v2) AS v2 FROM x JOIN big USING (id3) GROUP BY big.id4"},
}

// joinTables makes the tables of the join queries: x and big with n rows, medium with n/1000, and
// small with n/1000000. id1 is the key of small, id2 that of medium, and id3 that of big and of x;
// id4, id5 and id6 are the same as strings. Nine tenths of the keys of each table are in x, too.
func joinTables(_ context.Context, o options) (all []dataset, err error) {
	sizes := []int{max(o.rows/1_000_000, 10), max(o.rows/1000, 10), max(o.rows, 10)}
	var left, right [3][]int
	for i, size := range sizes {
		left[i], right[i] = splitKeys(rand.New(new(random(size))), size)
	}
	for _, t := range []struct {
		table, value string
		rows         int
		keys         [][]int // the values of id1, id2 and id3
	}{
		{"small", "v2", sizes[0], right[:1]},
		{"medium", "v2", sizes[1], right[:2]},
		{"big", "v2", sizes[2], right[:]},
		{"x", "v1", sizes[2], left[:]},
	} {
		d := dataset{Table: t.table, Rows: t.rows}
		for i, kind := range []string{"INTEGER", "VARCHAR"} {
			for j := range t.keys {
				d.Columns = append(d.Columns, field{"id" + strconv.Itoa(1+3*i+j), kind})
			}
		}
		d.Columns = append(d.Columns, field{t.value, "DOUBLE"})
		err = d.generate(o.data, "join_"+t.table, uint64(len(all)), func(first int, r *random) rowWriter {
			row := first
			ids := make([]int, len(t.keys))
			return func(b []byte) []byte {
				for i, keys := range t.keys {
					if len(keys) == t.rows {
						ids[i] = keys[row] // each key once
					} else {
						ids[i] = keys[r.below(len(keys))]
					}
				}
				row++
				for _, id := range ids {
					b = append(strconv.AppendInt(b, int64(id), 10), ',')
				}
				for _, id := range ids {
					b = append(strconv.AppendInt(append(b, "id"...), int64(id), 10), ',')
				}
				return appendValue(b, r)
			}
		})
		if err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, nil
}

// splitKeys returns n random keys for each side of a join. Nine tenths are the same.
func splitKeys(r *rand.Rand, n int) (left, right []int) {
	keys := r.Perm(n + n/10)
	left = keys[:n]
	right = slices.Concat(keys[:n-n/10], keys[n:])
	r.Shuffle(n, func(i, j int) { right[i], right[j] = right[j], right[i] })
	return left, right
}

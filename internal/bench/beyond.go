package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
)

// beyondTables make tables like those of h2o with $n rows. Each id is once in x, and nine in ten
// are in big.
var beyondTables = []string{
	`CREATE TABLE x AS SELECT i * 48271 % $n AS id, 'id' || h % 100 AS id1, 'id' || h // 100 % 100 AS id2, 'id' || h // 7 % 100000 AS id3,
		h // 11 % 100 AS id4, h // 13 % 100 AS id5, h * 31 % 2147483647 % ($n // 100) AS id6, h % 100000000 / 1e6 AS v3
		FROM (SELECT i, i * i % 2147483647 * 48271 % 2147483647 AS h FROM RANGE($n) t(i))`,
	"CREATE TABLE big AS SELECT i * 69621 % $n + $n // 10 AS id, 'id' || i % 100 AS id4, i % 1000003 / 1e4 AS v2 FROM RANGE($n) t(i)",
}

// beyondQueries keep all rows, but return few, because DuckDB would keep its result in memory.
var beyondQueries = []query{
	{Name: "beyond_groups", SQL: "SELECT COUNT(*), SUM(v), MAX(n) FROM (SELECT SUM(v3) AS v, COUNT(*) AS n FROM x GROUP BY id1, id2, id3, id4, id5, id6)"},
	{Name: "beyond_join", SQL: "SELECT big.id4, SUM(v3), SUM(v2) FROM x JOIN big USING (id) GROUP BY big.id4"},
	{Name: "beyond_sort", SQL: "SELECT COUNT(id6), SUM(v3) FROM (SELECT id6, v3 FROM x ORDER BY v3 OFFSET 10)"},
	{Name: "beyond_rank", SQL: "SELECT AVG(r) FROM (SELECT RANK() OVER (PARTITION BY id6 ORDER BY v3) AS r FROM x)"},
}

// beyond measures queries whose rows do not fit in memory, from a directory and from a file.
func (o options) beyond(ctx context.Context, r report) error {
	if len(o.chosen(beyondQueries)) == 0 {
		return nil
	}
	rows := cmp.Or(o.beyondRows, 4*o.rows)
	memory, dir := max(10*rows, 400e6), filepath.Join(o.data, "beyond")
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o777)); err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	e, err := engine.Open(ctx, engine.Options{Dir: filepath.Join(dir, "eau2"), Memory: int64(memory)})
	if err != nil {
		return err
	}
	defer e.Close()
	if r.systems = []system{&eau2{name: eau2Memory, engine: e}}; strings.Contains(o.systems, "duckdb") {
		d, err := openDuck(ctx, duckFile, filepath.Join(dir, "duck.db"))
		if err != nil {
			return err
		}
		defer d.Close()
		if err := limitDuck(ctx, d, memory); err != nil {
			return err
		}
		r.systems = append(r.systems, d)
	}
	for _, s := range r.systems {
		for _, create := range beyondTables {
			if err := s.Run(ctx, strings.ReplaceAll(create, "$n", strconv.Itoa(rows))); err != nil {
				return err
			}
		}
	}
	var notes string
	err = r.queries(fmt.Sprintf("Beyond memory: %d rows with %d MB, one run", rows, memory/1e6), o.chosen(beyondQueries), func(q query) (result, error) {
		res, raised, err := runWithin(ctx, r.systems, q, memory)
		if raised {
			notes += fmt.Sprintf("\nDuckDB ran out of memory in %s, and got twice as much for it.\n", q.Name)
		}
		return res, err
	})
	fmt.Fprint(r.out, notes)
	return err
}

// runWithin measures a query once. DuckDB, the last of the systems, now and then runs out of its
// memory. Then it gets more, and raised is true.
func runWithin(ctx context.Context, systems []system, q query, memory int) (res result, raised bool, err error) {
	if res, err = run(ctx, 1, systems, q); err == nil || !strings.Contains(err.Error(), "Out of Memory Error") {
		return res, false, err
	}
	duck := systems[len(systems)-1]
	if err = limitDuck(ctx, duck, 2*memory); err == nil {
		res, err = run(ctx, 1, systems, q)
	}
	return res, true, errors.Join(err, limitDuck(ctx, duck, memory))
}

func limitDuck(ctx context.Context, duck system, bytes int) error {
	return duck.Run(ctx, fmt.Sprintf("SET memory_limit = '%dB'", bytes))
}

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/eau2db/eau2/engine"
)

func (o options) bigRows() int { return o.rows * 4 / 5 }

// bigTables makes the table big. id ascends, and the integers u, g and m have 600,000, 50,000 and a
// million values. The strings c and s have 20 and 50,000, and f is a float.
func bigTables(_ context.Context, o options) ([]dataset, error) {
	d := dataset{Table: "big", Rows: o.bigRows(), Columns: []field{
		{"id", "BIGINT"}, {"u", "BIGINT"}, {"g", "BIGINT"}, {"m", "BIGINT"},
		{"c", "VARCHAR"}, {"s", "VARCHAR"}, {"f", "DOUBLE"},
	}}
	err := d.generate(o.data, "big", 8, func(id int, r *random) rowWriter {
		return func(b []byte) []byte {
			id++
			return fmt.Appendf(b, "%d,%d,%d,%d,kind%d,name%d,%d.%02d", id, r.below(600_000), r.below(50_000),
				r.below(1_000_000), r.below(20), r.below(50_000), r.below(1000), r.below(100))
		}
	})
	return []dataset{d}, err
}

var simpleQueries = []query{
	{Name: "map", SQL: "SELECT SUM((u * 3 + g) % 7), MAX(SQRT(f) + m) FROM big"},
	{Name: "filter", SQL: "SELECT COUNT(*), SUM(m) FROM big WHERE f < 100 AND g % 3 = 1"},
	{Name: "top_k", SQL: "SELECT id, f FROM big ORDER BY f * g DESC, id LIMIT 10"},
	{Name: "groups_20", SQL: "SELECT c, COUNT(*), SUM(u), MAX(f) FROM big GROUP BY c"},
	{Name: "groups_50k", SQL: "SELECT g, COUNT(*) n, SUM(u) FROM big GROUP BY g ORDER BY n DESC, g LIMIT 10"},
	{Name: "strings_50k", SQL: "SELECT s, COUNT(*) n, AVG(f) FROM big GROUP BY s ORDER BY n DESC, s LIMIT 10"},
	{Name: "groups_1m", SQL: "SELECT m, COUNT(*) n, SUM(g) FROM big GROUP BY m ORDER BY n DESC, m LIMIT 10"},
	{Name: "distinct", SQL: "SELECT COUNT(DISTINCT u) FROM big"},
	{Name: "distinct_by", SQL: "SELECT c, COUNT(DISTINCT g) FROM big GROUP BY c"},
	{Name: "like", SQL: "SELECT COUNT(*), SUM(u) FROM big WHERE s LIKE '%99%'"},
}

const (
	copyBig   = "CREATE TABLE made AS SELECT * FROM big"
	insertBig = "INSERT INTO made SELECT * FROM big"
	emptyBig  = `SET constraints = true; CREATE TABLE made
		(id BIGINT %s, u BIGINT, g BIGINT, m BIGINT, c TEXT, s TEXT, f DOUBLE)`
	deleteTenth = "DELETE FROM made WHERE g % 10 = 0"
)

// bigSums returns a query whose answer depends on all values of a table like big, and on a key that
// says which row has them. DuckDB runs it, too.
func bigSums(key, table string) string {
	return `SELECT c, COUNT(*), SUM(f * w), CAST(SUM(w * (id + 3 * u + 5 * g + 7 * m)) AS BIGINT),
		CAST(SUM(w * (ASCII(s) + CAST(SUBSTR(s, 5) AS BIGINT))) AS BIGINT)
		FROM (SELECT *, 1 + ` + key + ` % 1009 AS w FROM ` + table + `) GROUP BY c`
}

const position = "ROW_NUMBER() OVER ()"

var (
	madeInOrder = bigSums(position, "made")
	madeByID    = bigSums("id", "made") // an UPDATE may move rows

	// largeWrites make the table made, or a file in the folder $dir. $big is the SoR file.
	largeWrites = []query{
		{Name: "load", SQL: "LOAD '$big' INTO made (id, u, g, m, c, s, f)", Check: madeInOrder},
		{Name: "create", SQL: copyBig, Check: madeInOrder},
		{Name: "transaction", SQL: "BEGIN; " + copyBig + "; COMMIT", Check: madeInOrder},
		{Name: "insert", Before: fmt.Sprintf(emptyBig, ""), SQL: insertBig, Check: madeInOrder},
		{Name: "insert_key", Before: fmt.Sprintf(emptyBig, "PRIMARY KEY"), SQL: insertBig, Check: madeInOrder},
		{Name: "update_one", Before: copyBig, SQL: "UPDATE made SET u = u + 1", Check: madeByID},
		{Name: "update_all", Before: copyBig, Check: madeByID,
			SQL: "UPDATE made SET id = id + 1, u = u + 1, g = g + 1, m = m + 1, c = UPPER(c), s = UPPER(s), f = f + 1"},
		{Name: "delete", Before: copyBig, SQL: deleteTenth, Check: madeInOrder},
		{Name: "vacuum", Before: copyBig + "; " + deleteTenth, SQL: "VACUUM made", Check: madeInOrder},
		{Name: "copy_csv", SQL: "COPY big TO '$dir/made.csv'", Check: bigSums(position, "'$dir/made.csv'")},
		{Name: "copy_parquet", SQL: "COPY big TO '$dir/made.parquet'", Check: bigSums(position, "'$dir/made.parquet'")},
	}
)

// largeWrites reports how the work of each write is spread over the nodes.
func (r *nodesReport) largeWrites(ctx context.Context) error {
	tables, err := r.source.tables(ctx, r.options)
	if err != nil {
		return err
	}
	if err := r.startWithBaseline(ctx, r.options.nodes, 1); err != nil {
		return err
	}
	if err := r.many.awaitVoters(ctx); err != nil {
		return err
	}
	t := r.comparisonTable("client of one", "client of many")
	var results []string
	for _, q := range r.queries {
		q.SQL = strings.ReplaceAll(q.SQL, "$big", tables[0].SoR)
		best, err := r.options.writeInTurns(ctx, q, r.groups()...)
		if err == nil {
			err = r.checkAnswers(best)
		}
		if err != nil {
			r.failures = append(r.failures, q.Name+": "+err.Error())
			continue
		}
		c := comparisonOf(best)
		t.row(c.cells(q.Name, milliseconds(c.one.client), milliseconds(c.many.client))...)
		text := fmt.Sprintf("%s: ceiling **%.2f**", q.Name, c.ceiling())
		if r.baseline != nil {
			text += fmt.Sprintf(", gain **%.2f**", c.gain())
		}
		results = append(results, text)
	}
	fmt.Fprintln(r.out)
	for _, text := range results {
		r.result("%s", text)
	}
	return nil
}

// writeInTurns is measureInTurns for a large write.
func (o options) writeInTurns(ctx context.Context, q query, groups ...*nodes) (best []usage, err error) {
	for run := range o.runs {
		for i, n := range groups {
			u, err := n.write(ctx, o, q, run == 0)
			if err != nil {
				return nil, err
			}
			if run == 0 {
				best = append(best, u)
			}
			best[i] = best[i].least(u)
		}
	}
	return best, nil
}

// write measures one run of a large write, and removes what it has made.
func (n *nodes) write(ctx context.Context, o options, q query, checks bool) (u usage, err error) {
	dir, err := os.MkdirTemp(o.data, "nodes_files")
	if err != nil {
		return u, err
	}
	const undo = "DROP TABLE IF EXISTS made; VACUUM" // else a later run would pay for removing the files
	inDir := strings.NewReplacer("$dir", dir).Replace
	defer func() { err = errors.Join(err, n.runScript(ctx, undo), os.RemoveAll(dir)) }()
	measure := func(script string) (usage, error) {
		return n.useUntilIdle(ctx, o.patience, func() error { return n.runScript(ctx, inDir(script)) })
	}
	if _, err := measure(undo + "; " + q.Before); err != nil { // an interrupt may have left the table
		return u, err
	}
	if u, err = measure(q.SQL); err != nil || !checks {
		return u, err
	}
	var reader system = n
	if strings.Contains(q.Check, "$dir") {
		if reader, err = openDuck(ctx, setup{Side: duckMemory}); err != nil {
			return u, err
		}
		defer reader.Close()
	}
	u.answer, err = read(ctx, reader, inDir(q.Check), false)
	return u, err
}

// runScript runs statements in a new session.
func (n *nodes) runScript(ctx context.Context, script string) (err error) {
	session := engine.NewConn(n.client)
	for text := range strings.SplitSeq(script, "; ") {
		if text != "" && err == nil {
			err = runOn(ctx, n.name, session, text)
		}
	}
	return errors.Join(err, session.Close())
}

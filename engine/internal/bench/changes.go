package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

const (
	changesName   = "changes/disk"
	changedTable  = "CREATE TABLE t (id BIGINT, day DATE, kind VARCHAR, name VARCHAR, amount INTEGER, price DECIMAL(10, 2)%s)"
	changedGroups = "SELECT kind, COUNT(*), SUM(amount), SUM(price) FROM t GROUP BY kind"
	// changedSums reads all columns, and notices a value that is in the wrong row.
	changedSums = `SELECT kind, COUNT(*), SUM(id), SUM(amount * (1 + id % 7)), SUM(price), SUM(LENGTH(name) * (1 + id % 5)),
		SUM((day - DATE '2024-01-01') * (1 + id % 3)) FROM t GROUP BY kind`
)

// insertRange returns an INSERT of the ids from first up to end, a step apart. The ids of a fresh
// table span 1,000 days. Another seed gives other values.
func (o options) insertRange(first, end, step, seed int) string {
	return fmt.Sprintf(`INSERT INTO t SELECT i, DATE '2024-01-01' + CAST(i * 1000 // %d AS INTEGER), 'kind ' || h %% 8,
		'name ' || h // 8 %% 100000, h // 11 %% 1000, h // 13 %% 100000 / 100
		FROM (SELECT i, (i * i + %d) %% 2147483647 * 48271 %% 2147483647 AS h FROM RANGE(%d, %d, %d) r(i))`, o.rows, seed, first, end, step)
}

func insertRow(id int) string {
	return fmt.Sprintf("INSERT INTO t VALUES (%d, DATE '2026-09-27', 'kind %d', 'name %d', %d, %d.25)", id, id%8, id%100000, id%1000, id%997)
}

// A change is a line of the table of changes.
type change struct {
	name, title string
	sql         []string // is timed
	each        bool     // the figures are those of one statement
	key         tableKey // the table's primary key
	warmUp      []string // runs first, and is not timed
	before      []string // makes the change if sql is a query
	check       string   // the query whose answers are compared, if not changedSums
}

func (o options) changeCases() []change {
	many := func(n int, text func(i int) string) (all []string) {
		for i := range min(n, max(o.rows/1000, 1)) {
			all = append(all, text(i))
		}
		return all
	}
	byID := func(text string) []string {
		return many(100, func(i int) string { return fmt.Sprint(text, " WHERE id = ", (i+1)*7_654_321%o.rows) })
	}
	upsert := func(n int) []string { // half of the rows are there, spread over the whole table
		return []string{o.insertRange(0, 2*o.rows, max(2*o.rows/n, 1), 1) +
			" ON CONFLICT (id) DO UPDATE SET amount = excluded.amount, price = excluded.price"}
	}
	inserts := many(1000, func(i int) string { return insertRow(o.rows + i) })
	few, groups := []string{"DELETE FROM t WHERE amount < 10"}, []string{changedGroups}
	cases := []change{
		{name: "delete_row", title: "delete 1 row", sql: byID("DELETE FROM t"), each: true},
		{name: "update_row", title: "update 1 row", sql: byID("UPDATE t SET amount = amount + 1"), each: true},
		{name: "delete_few", title: "delete 1 %", sql: few},
		{name: "delete_half", title: "delete 50 %", sql: []string{"DELETE FROM t WHERE amount < 500"}},
		{name: "delete_oldest", title: "delete the oldest 10 % by date", sql: []string{"DELETE FROM t WHERE day < DATE '2024-04-10'"}},
		{name: "update_tenth", title: "update one column in 10 %", sql: []string{"UPDATE t SET price = price + 1 WHERE amount < 100"}},
		{name: "upsert_few", title: "upsert 1000 rows", sql: upsert(1000), key: idKey},
		{name: "upsert_many", title: fmt.Sprintf("upsert %d rows", o.rows/10), sql: upsert(max(o.rows/10, 1)), key: idKey},
		{name: "transaction", title: fmt.Sprintf("%d INSERTs in a transaction", len(inserts)),
			sql: slices.Concat([]string{"BEGIN"}, inserts, []string{"COMMIT"})},
		{name: "add_column", title: "ADD COLUMN", sql: []string{"ALTER TABLE t ADD COLUMN stock INTEGER DEFAULT 7"},
			check: "SELECT kind, SUM(stock) FROM t GROUP BY kind"},
		{name: "group_first", title: "GROUP BY after deleting 1 %", before: few, sql: groups, check: changedGroups},
		{name: "group_again", title: "the same again", before: slices.Concat(few, groups, groups), sql: groups, check: changedGroups},
	}
	for _, key := range randomKeys {
		cases = append(cases, o.randomKeyCases(key)...)
	}
	return cases
}

// changes measures the statements that change a table, and a simulated day.
func (o options) changes(ctx context.Context, out io.Writer) error {
	o.cpu, o.data = true, filepath.Join(o.data, "changes")
	defer os.RemoveAll(o.data)
	chosen := func(name string) bool { return o.only.MatchString(changesName + "/" + name) }
	cases := slices.DeleteFunc(o.changeCases(), func(c change) bool { return !chosen(c.name) })
	days := slices.DeleteFunc([]string{"uniform", "skewed"}, func(name string) bool { return !chosen("day_" + name) })
	if len(cases)+len(days) == 0 {
		return nil
	}
	duck, err := duckVersion(ctx)
	if err := errors.Join(err, os.RemoveAll(o.data)); err != nil {
		return err
	}
	fmt.Fprintf(out, "\n## Changes to a table of %d rows (%s)\n\n%s, eau2 %s, DuckDB %s. Processor time with %d threads, with compaction or a checkpoint.\n",
		o.rows, changesName, time.Now().Format(time.DateOnly), version(), duck, runtime.GOMAXPROCS(0))
	fmt.Fprint(out, "The ratio is DuckDB's time divided by eau2's. The clock leaves out eau2's compaction.\n\n")
	sides, head := o.sides(stored), []string{"ms"}
	for _, side := range sides {
		head = append(head, side.Name, "by the clock")
	}
	if len(sides) == 2 {
		head = append(head, "times faster")
	}
	t := newTable(out, 31, head...)
	for _, c := range cases {
		row, failure := o.changeRow(ctx, sides, c)
		if failure != nil {
			row, err = []string{c.title, "failed"}, errors.Join(err, fmt.Errorf("%s/%s: %w", changesName, c.name, failure))
		}
		t.row(row...)
	}
	for _, name := range days {
		if failure := o.day(ctx, out, sides, name); failure != nil {
			err = errors.Join(err, fmt.Errorf("%s/day_%s: %w", changesName, name, failure))
		}
	}
	return err
}

// changeRow measures a change on each side, and compares the tables that it leaves.
func (o options) changeRow(ctx context.Context, sides []side, c change) ([]string, error) {
	row, best, n := []string{c.title}, make([]sample, len(sides)), time.Duration(1)
	if c.each {
		n = time.Duration(len(c.sql))
	}
	for i, side := range sides {
		for round := range o.runs {
			var s sample
			err := o.onFreshTable(ctx, side, c.key, func(w *worker) (err error) {
				if c.warmUp != nil {
					if _, err := w.run(ctx, job{SQL: c.warmUp}); err != nil {
						return err
					}
				}
				if c.before == nil {
					s, err = w.run(ctx, o.completely(side, c.sql))
				} else if _, err = w.run(ctx, o.completely(side, c.before)); err == nil {
					s, err = w.run(ctx, job{SQL: c.sql})
				}
				if err == nil {
					s.Answer, err = answerOn(ctx, w, cmp.Or(c.check, changedSums))
				}
				return err
			})
			if err != nil {
				return nil, err
			}
			if round == 0 || s.CPU < best[i].CPU {
				best[i] = s
			}
		}
		row = append(row, milliseconds(best[i].CPU/n), milliseconds(best[i].Took/n))
	}
	if len(sides) == 1 {
		return row, nil
	}
	return append(row, ratioText(float64(best[1].CPU), float64(best[0].CPU))), best[0].Answer.differs(best[1].Answer, 0)
}

// ratioText divides the figure that is compared with by the one that is measured. So in all
// sections of the report, more is better.
func ratioText(reference, measured float64) string {
	return fmt.Sprintf("%.2f", reference/measured)
}

func answerOn(ctx context.Context, w *worker, text string) (*answer, error) {
	s, err := w.run(ctx, job{SQL: []string{text}, Answer: true})
	return s.Answer, err
}

// completely returns a job of statements, and of all the work that they leave for later.
func (o options) completely(side side, statements []string) job {
	if side.Duck {
		return job{SQL: append(slices.Clone(statements), "CHECKPOINT")}
	}
	return job{SQL: statements, Idle: o.patience}
}

// inFolder returns a worker that can change the database in a folder.
func (o options) inFolder(side side, folder string) *worker {
	return &worker{here: o.oneProcess,
		setup: setup{Side: side, Path: filepath.Join(folder, "db"), Writes: true, Driver: true, Temp: filepath.Join(o.data, "temp")}}
}

// makeTable makes a folder with the table t, unless it exists.
func (o options) makeTable(ctx context.Context, side side, folder string, key tableKey, insert string) error {
	statements := []string{fmt.Sprintf(changedTable, key.definition), insert}
	if key.definition != "" && !side.Duck {
		statements = slices.Insert(statements, 0, "SET constraints = true")
	}
	return makeOnce(folder, func(folder string) error {
		w, err := o.inFolder(side, folder), os.MkdirAll(folder, 0o777)
		if err == nil {
			_, err = w.run(ctx, o.completely(side, statements))
		}
		return errors.Join(err, w.Close())
	})
}

// onFreshTable calls f with a worker that has a copy of the fresh table, and has read it once.
func (o options) onFreshTable(ctx context.Context, side side, key tableKey, f func(*worker) error) (err error) {
	fresh, folder := filepath.Join(o.data, strings.TrimSpace("fresh "+side.Name+" "+key.name)), filepath.Join(o.data, "copy")
	if err := o.makeTable(ctx, side, fresh, key, key.added(o.insertRange(0, o.rows, 1, 0))); err != nil {
		return err
	}
	w := o.inFolder(side, folder)
	defer func() { err = errors.Join(err, w.Close(), os.RemoveAll(folder)) }()
	if err := copyDurably(folder, fresh); err != nil {
		return err
	}
	if _, err := w.run(ctx, o.completely(side, []string{changedSums})); err != nil {
		return err
	}
	return f(w)
}

// copyDurably copies a folder and syncs the copy, so that no measured sync has to write it.
func copyDurably(to, from string) error {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		return err
	}
	return filepath.WalkDir(to, func(path string, _ fs.DirEntry, err error) error {
		f, errOpen := os.Open(path)
		return errors.Join(err, errOpen, f.Sync(), f.Close())
	})
}

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	_ "github.com/eau2db/eau2/engine/iceberg"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

const (
	lakehouseName = "lakehouse/file"
	lakeFiles     = 4 // data files in the table with deleted rows
	// lakeRows has the ids in a range. Those with an amount below 10 are deleted.
	lakeRows = `SELECT i AS id, DATE '2024-01-01' + i // 10000 AS day, 'kind ' || h %% 8 AS kind, 'name ' || h // 8 %% 100000 AS name,
		h // 11 %% 1000 AS amount, h // 13 %% 100000 / 100 AS price FROM (SELECT i, i * i %% 2147483647 * 48271 %% 2147483647 AS h FROM RANGE(%d, %d) r(i))`
)

var lakeColumns = []string{"id long", "day date", "kind string", "name string", "amount long", "price double"}

// lakeQueries have # for the table. The first value of each is compared.
var lakeQueries = []query{
	{Name: "one column", SQL: "SELECT SUM(amount) FROM #"},
	{Name: "filter", SQL: "SELECT SUM(id), SUM(price) FROM # WHERE amount < 50"},
	{Name: "groups", SQL: "SELECT SUM(amount), AVG(price) FROM # GROUP BY kind ORDER BY kind"},
	{Name: "all columns", SQL: "SELECT SUM(id + amount + LENGTH(name)), MAX(day), SUM(price) FROM # GROUP BY kind ORDER BY kind"},
}

// lakehouse measures eau2 alone on Iceberg and Delta tables.
func (o options) lakehouse(ctx context.Context, out io.Writer) (err error) {
	point, deleted := o.only.MatchString(lakehouseName+"/point"), o.only.MatchString(lakehouseName+"/deleted")
	if !point && !deleted || !strings.Contains(o.systems, "eau2") {
		return nil
	}
	dir := filepath.Join(o.data, "lakehouse")
	defer os.RemoveAll(dir)
	fmt.Fprintf(out, "\n## Iceberg and Delta (%s)\n\nProcessor time of eau2, with a new engine for each run.\n\n", lakehouseName)
	if point {
		err = o.lakePoint(ctx, out, dir+"/point")
	}
	if deleted && err == nil {
		err = o.lakeDeleted(ctx, out, dir+"/deleted")
	}
	return err
}

// once runs a statement in a new engine, and returns its first column and its processor time.
func once(ctx context.Context, sql string) (values []uint64, took time.Duration, err error) {
	e, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		return nil, 0, err
	}
	defer e.Close()
	runtime.GC()
	start := cpuOf(os.Getpid())
	rows, err := e.Query(engine.Once(ctx), sql)
	if err != nil {
		return nil, 0, err
	}
	defer rows.Close()
	for rows.Next() {
		values = append(values, uint64(rows.Value(0).Int))
	}
	return values, cpuOf(os.Getpid()) - start, rows.Err()
}

// writeData writes the rows of a query to a file of a table.
func writeData(ctx context.Context, t *icebergtest.Table, name, query string) error {
	err := t.Write("data/"+name, nil)
	if err == nil {
		_, _, err = once(ctx, "COPY ("+query+") TO '"+t.Dir+"/data/"+name+"' (TYPED true)")
	}
	return err
}

// writeDeltaLog makes the directory of t a Delta table, too.
func writeDeltaLog(t *icebergtest.Table, adds []string) error {
	var fields []string
	for _, f := range t.Fields {
		fields = append(fields, fmt.Sprintf(`{"name": %q, "type": %q}`, f["name"], f["type"]))
	}
	return t.Write("_delta_log/00000000000000000000.json", fmt.Appendf(nil,
		`{"protocol": {"minReaderVersion": 3, "readerFeatures": ["deletionVectors"]}} {"metaData": {"schemaString": %q}}%s`,
		`{"fields": [`+strings.Join(fields, ",")+`]}`, strings.Join(adds, "\n")))
}

// fastest returns the least time of a query with each of some tables, which take turns. All but the
// first few must give the wanted values.
func (o options) fastest(ctx context.Context, sql string, tables []string, unchecked int, want []uint64) ([]time.Duration, error) {
	best := make([]time.Duration, len(tables))
	for range 3 * o.runs {
		for i, table := range tables {
			got, took, err := once(ctx, strings.Replace(sql, "#", table, 1))
			if err != nil || i >= unchecked && !slices.Equal(got, want) {
				return nil, fmt.Errorf("%s: %s: %w", lakehouseName, table, cmp.Or(err, errors.New("the answer is wrong")))
			}
			best[i] = min(cmp.Or(best[i], took), took)
		}
	}
	return best, nil
}

// lakePoint looks for a row in 10,000 files. Only the file with that row exists, so the query fails
// if it opens another.
func (o options) lakePoint(ctx context.Context, out io.Writer, dir string) error {
	const files, perManifest, rows, wanted = 10_000, 500, 1000, 7777
	t := &icebergtest.Table{Dir: dir, Fields: icebergtest.Fields(lakeColumns...)}
	err := writeData(ctx, t, fmt.Sprint(wanted, ".parquet"), fmt.Sprintf(lakeRows, wanted*rows, (wanted+1)*rows))
	var all []icebergtest.File
	var adds []string
	for i := range files {
		f := icebergtest.File{Name: fmt.Sprint(i, ".parquet"), Bounds: []int{i * rows, (i+1)*rows - 1}}
		stats := fmt.Sprintf(`{"minValues": {"id": %d}, "maxValues": {"id": %d}}`, f.Bounds[0], f.Bounds[1])
		all, adds = append(all, f), append(adds, fmt.Sprintf(`{"add": {"path": "data/%s", "stats": %q}}`, f.Name, stats))
	}
	for some := range slices.Chunk(all, perManifest) {
		err = cmp.Or(err, t.Commit(some...))
	}
	if err := errors.Join(err, writeDeltaLog(t, adds)); err != nil {
		return err
	}
	took, err := o.fastest(ctx, fmt.Sprint("FROM # WHERE id = ", wanted*rows+5),
		[]string{"iceberg_scan('" + dir + "')", "delta_scan('" + dir + "')"}, 0, []uint64{wanted*rows + 5})
	if err == nil {
		fmt.Fprintf(out, "A point query in %d files opens one: %s ms in Iceberg, and %s ms in Delta.\n\n", files, milliseconds(took[0]), milliseconds(took[1]))
	}
	return err
}

// lakeDeleted compares plain files with tables of them in which a random 1 % of the rows is
// deleted.
func (o options) lakeDeleted(ctx context.Context, out io.Writer, dir string) error {
	if err := o.writeDeleted(ctx, dir); err != nil {
		return err
	}
	plain, iceberg := "'"+dir+"/data/rows*.parquet'", "iceberg_scan('"+dir+"')"
	tables := []string{plain, "delta_scan('" + dir + "')", iceberg + " AT (VERSION => 3)", iceberg + " AT (VERSION => 2)", iceberg}
	t := newTable(out, 0, fmt.Sprintf("1 %% of %d rows deleted", o.rows), "Parquet, ms", "Delta", "Iceberg: vectors", "positions", "equality")
	for _, q := range lakeQueries {
		want, _, err := once(ctx, strings.Replace(q.SQL, "#", "(FROM "+plain+" WHERE amount >= 10)", 1))
		if err != nil {
			return err
		}
		took, err := o.fastest(ctx, q.SQL, tables, 1, want)
		if err != nil {
			return err
		}
		row := []string{q.Name, milliseconds(took[0])}
		for _, d := range took[1:] {
			row = append(row, fmt.Sprintf("%.2f ×", float64(d)/float64(took[0])))
		}
		t.row(row...)
	}
	return nil
}

// writeDeleted writes a table whose snapshots 2 to 4 delete the same rows: by positions, by
// vectors, which replace these, and also by their ids.
func (o options) writeDeleted(ctx context.Context, dir string) error {
	t := &icebergtest.Table{Dir: dir, Fields: icebergtest.Fields(lakeColumns...)}
	var data, positions, vectors []icebergtest.File
	var adds []string
	for i := range lakeFiles {
		name, first := fmt.Sprint("rows", i, ".parquet"), i*o.rows/lakeFiles
		deleted := fmt.Sprintf("SELECT id - %d AS pos, '%s' AS file_path FROM '%s/data/%s' WHERE amount < 10", first, icebergtest.Path(name), dir, name)
		if err := errors.Join(writeData(ctx, t, name, fmt.Sprintf(lakeRows, first, (i+1)*o.rows/lakeFiles)),
			writeData(ctx, t, "deleted_"+name, deleted)); err != nil {
			return err
		}
		rows, _, err := once(ctx, deleted)
		if err != nil {
			return err
		}
		v, err := t.WriteVector(name, rows...)
		if err != nil {
			return err
		}
		data, vectors = append(data, icebergtest.File{Name: name}), append(vectors, v)
		positions = append(positions,
			icebergtest.File{Name: "deleted_" + name, Content: 1, More: icebergtest.Object{"referenced_data_file": icebergtest.Path(name)}})
		adds = append(adds, fmt.Sprintf(`{"add": {"path": "data/%s", "deletionVector": {"storageType": "p", `+
			`"pathOrInlineDv": "data/%s", "offset": %d, "sizeInBytes": %d, "cardinality": %d}}}`,
			name, v.Name, v.More["content_offset"], v.More["content_size_in_bytes"].(int)-8, len(rows)))
	}
	ids := icebergtest.File{Name: "ids.parquet", Content: 2, More: icebergtest.Object{"equality_ids": []int{1}}}
	return errors.Join(writeData(ctx, t, ids.Name, "SELECT id FROM '"+dir+"/data/rows*.parquet' WHERE amount < 10"),
		t.Commit(data...), t.Commit(positions...), t.Commit(vectors...), t.Commit(ids), writeDeltaLog(t, adds))
}

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

const (
	smallFiles       = 100
	icebergFiles     = 200
	filesPerManifest = 20
	pyarrowScript    = "import sys, pyarrow.parquet as p; p.write_table(p.read_table(sys.argv[1]), sys.argv[2])"
)

var orderColumns = []string{"o_orderkey long", "o_custkey long", "o_orderstatus string", "o_totalprice decimal(15,2)",
	"o_orderdate date", "o_orderpriority string", "o_clerk string", "o_shippriority int", "o_comment string"}

// remoteFiles makes the files that are missing. It returns their folder, and the name of the
// lineitem with large row groups: pyarrow writes that if python has it, and otherwise DuckDB.
func (o options) remoteFiles(ctx context.Context, python string) (dir, large string, err error) {
	files, err := generated("remote", o.scale, "all=.").after(o.tpch()).tables(ctx, o)
	if err != nil {
		return "", "", err
	}
	dir, large = files[0].File, "pyarrow.parquet"
	lineitem, orders := dir+"/small_groups.parquet", fmt.Sprint(dir, "/../", o.tpch().name, "/orders.parquet")
	writeLarge := func(to string) error {
		return exec.CommandContext(ctx, python, "-c", pyarrowScript, lineitem, to).Run()
	}
	if python == "" || exec.CommandContext(ctx, python, "-c", "import pyarrow").Run() != nil {
		large = "large_groups.parquet"
		writeLarge = func(to string) error {
			return o.inDuck(ctx, "COPY (FROM '"+lineitem+"') TO '"+to+"' (FORMAT parquet, ROW_GROUP_SIZE 1048576)")
		}
	}
	return dir, large, errors.Join(
		makeOnce(filepath.Join(dir, large), writeLarge),
		makeOnce(dir+"/orders.sor", func(to string) error {
			_, _, err := once(ctx, "COPY (FROM '"+dir+"/orders.csv') TO '"+to+"' (FORMAT sor)")
			return err
		}),
		makeOnce(dir+"/small", func(to string) error { return o.split(ctx, orders, to, smallFiles) }),
		makeOnce(dir+"/iceberg", func(to string) error { return o.writeIceberg(ctx, orders, to) }))
}

func pieceName(i int) string { return fmt.Sprintf("%03d.parquet", i) }

// split writes the orders to n files in a new folder, in the order of their keys.
func (o options) split(ctx context.Context, orders, dir string, n int) error {
	const numbered = `CREATE TABLE t AS SELECT *, ntile(%d) OVER (ORDER BY o_orderkey) - 1 AS piece
		FROM '%s' ORDER BY o_orderkey`
	text := []string{fmt.Sprintf(numbered, n, orders)}
	for i := range n {
		text = append(text, fmt.Sprintf("COPY (SELECT * EXCLUDE piece FROM t WHERE piece = %d) TO '%s/%s'", i, dir, pieceName(i)))
	}
	return errors.Join(os.MkdirAll(dir, 0o777), o.inDuck(ctx, strings.Join(text, ";")))
}

func (o options) writeIceberg(ctx context.Context, orders, dir string) error {
	if err := o.split(ctx, orders, dir+"/data", icebergFiles); err != nil {
		return err
	}
	var files []icebergtest.File
	for i := range icebergFiles {
		path := dir + "/data/" + pieceName(i)
		info, errSize := os.Stat(path)
		rows, _, errRows := once(ctx, "SELECT COUNT(*) FROM '"+path+"'")
		if err := errors.Join(errSize, errRows); err != nil {
			return err
		}
		more := icebergtest.Object{"file_size_in_bytes": info.Size(), "record_count": int64(rows[0])}
		files = append(files, icebergtest.File{Name: pieceName(i), More: more})
	}
	t := &icebergtest.Table{Dir: dir, Fields: icebergtest.Fields(orderColumns...)}
	for some := range slices.Chunk(files, filesPerManifest) {
		if err := t.Commit(some...); err != nil {
			return err
		}
	}
	return nil
}

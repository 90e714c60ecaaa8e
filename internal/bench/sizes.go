package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
)

// shopTable makes a table with prices, dates and names. DuckDB has its own types for them.
const shopTable = `CREATE TABLE sales AS SELECT i AS id, CAST(h % 100000 / 100 AS DECIMAL(9, 2)) AS price, CAST(DATE '2020-01-01' + INTERVAL (h // 7 % 1800) DAY AS DATE) AS day,
	'customer ' || h // 11 % 50000 AS name FROM (SELECT i, i * i % 2147483647 * 48271 % 2147483647 AS h FROM RANGE($n) t(i))`

// sizes measures directories and files.
func (o options) sizes(ctx context.Context, r *report) error {
	if !o.only.MatchString("sizes") || !strings.Contains(o.systems, "duckdb") {
		return nil
	}
	tpch, err := tpchTables(ctx, o)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "\n## On disk\n\n")
	t := newTable(r.out, 24, "MB", eau2Dir, duckFile)
	for _, c := range []struct {
		title string
		fill  func(system) error
	}{
		{"TPC-H", func(s system) (err error) {
			for i := 0; i < len(tpch) && err == nil; i++ {
				err = s.Load(ctx, tpch[i])
			}
			return err
		}},
		{"prices, dates and names", func(s system) error { return s.Run(ctx, strings.ReplaceAll(shopTable, "$n", fmt.Sprint(o.rows))) }},
	} {
		row, err := o.sizesOf(ctx, c.fill)
		if err != nil {
			return err
		}
		t.row(append([]string{c.title}, row...)...)
	}
	return nil
}

// sizesOf returns the megabytes of a new directory and a new file after fill.
func (o options) sizesOf(ctx context.Context, fill func(system) error) (row []string, err error) {
	e, err := openEau2(ctx, eau2Dir, filepath.Join(o.data, "sizes"))
	if err != nil {
		return nil, err
	}
	defer e.Close()
	d, err := openDuck(ctx, duckFile, filepath.Join(o.data, "sizes.db"))
	if err != nil {
		return nil, err
	}
	defer d.Close()
	for _, s := range []system{e, d} {
		if err := fill(s); err != nil {
			return nil, err
		}
		if err := d.checkpoint(ctx); err != nil {
			return nil, err
		}
		size, err := s.Size(ctx)
		if err != nil {
			return nil, err
		}
		row = append(row, fmt.Sprintf("%.1f", float64(size)/1e6))
	}
	return row, nil
}

package main

import (
	"context"
	"fmt"
	"io"

	"github.com/eau2db/eau2/engine"
)

// month is a function for SQL and for DataFrames.
var month = engine.RegisterFunc("month_of", func(day string) (string, error) { return day[:7], nil })

// sold adds up the units of each product. Column 0 has the product, and column 1 the units.
var sold = engine.RegisterReduceByKey("sold", func(least int64, rows engine.Batch, emit func(string, int64)) error {
	for row := range rows.Rows() {
		if !row.Null(0) && row.Int(1) >= least {
			emit(row.String(0), row.Int(1))
		}
	}
	return nil
}, func(a, b int64) int64 { return a + b })

// multiplied is an aggregate for SQL and for DataFrames.
var multiplied = engine.RegisterAggregate("multiplied", engine.Aggregate[float64, float64, float64]{
	Start:  func() float64 { return 1 },
	Add:    func(p, x float64) float64 { return p * x },
	Merge:  func(a, b float64) float64 { return a * b },
	Result: func(p float64) float64 { return p },
})

// functions runs all of them next to the data.
func functions(ctx context.Context, out io.Writer, eng *engine.Engine) error {
	february := engine.FromTable(eng, "sales").Filter(month(engine.Col("day")).Eq("2024-02"))
	units, err := sold.Run(ctx, february.Select(engine.Col("product"), engine.Col("units")), 5)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, units)

	prices := engine.FromTable(eng, "sales").GroupBy("product").Agg(multiplied(engine.Col("price")).As("all"))
	all, err := engine.Collect[float64](prices.OrderBy(engine.Desc(engine.Col("all"))).Select(engine.Col("all")).Collect(ctx))
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "%.3f\n", all)

	rows, err := eng.Query(ctx, "SELECT MONTH_OF(day) m, COUNT(*) FROM sales GROUP BY m ORDER BY m LIMIT 1")
	if err != nil {
		return err
	}
	defer rows.Close()
	for row := range rows.All() {
		fmt.Fprintln(out, row)
	}
	return rows.Err()
}

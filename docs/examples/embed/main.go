// Command embed queries a SoR file from Go.
//
//	go run ./docs/examples/embed docs/examples/sales.sor
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"

	"github.com/eau2db/eau2/engine"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: embed sales.sor")
	}
	if err := run(context.Background(), os.Stdout, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

// run loads the file and runs some queries.
func run(ctx context.Context, out io.Writer, file string) error {
	// The engine is in memory. Options{Dir: "tables"} would keep the tables in a directory.
	eng, err := engine.Open(ctx, engine.Options{Dialect: "duckdb"})
	if err != nil {
		return err
	}
	defer eng.Close()

	if err := load(ctx, out, eng, file); err != nil {
		return err
	}
	for _, ask := range []func(context.Context, io.Writer, *engine.Engine) error{incomes, prices, batches, managers, functions} {
		if err := ask(ctx, out, eng); err != nil {
			return err
		}
	}
	return regions(ctx, out, file)
}

// load loads a file into table sales, and prints what happened to its rows.
func load(ctx context.Context, out io.Writer, eng *engine.Engine, file string) error {
	done, err := eng.Exec(ctx, "LOAD ? INTO sales (day, region, product, units, price, returned)", file)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, done.Message)
	for _, warning := range done.Warnings {
		fmt.Fprintln(out, "warning:", warning)
	}
	return nil
}

// incomes scans rows into Go variables. The arguments replace the question marks, in order.
func incomes(ctx context.Context, out io.Writer, eng *engine.Engine) error {
	rows, err := eng.Query(ctx, `
		SELECT product, SUM(units * price) AS income
		FROM sales
		WHERE day >= ?
		GROUP BY product
		ORDER BY income DESC`, "2024-02-01")
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		var product string
		var income float64
		if err := rows.Scan(&product, &income); err != nil {
			return err
		}
		fmt.Fprintf(out, "%s %.2f\n", product, income)
	}
	return rows.Err()
}

// sale is a row of the query of prices. Its fields have the names of the columns.
type sale struct {
	Day   string
	Price *float64 // nil for NULL
}

// prices reads a result into a slice of structs.
func prices(ctx context.Context, out io.Writer, eng *engine.Engine) error {
	sales, err := engine.Collect[sale](eng.Query(ctx, "SELECT day, price FROM sales WHERE product = 'pear'"))
	if err != nil {
		return err
	}
	for _, s := range sales {
		if s.Price == nil {
			fmt.Fprintln(out, s.Day, "unknown")
		} else {
			fmt.Fprintln(out, s.Day, *s.Price)
		}
	}
	var days int
	if err := eng.QueryRow(ctx, "SELECT COUNT(DISTINCT day) FROM sales").Scan(&days); err != nil {
		return err
	}
	fmt.Fprintln(out, days, "days")
	return nil
}

// batches reads a result as Arrow record batches, column by column.
func batches(ctx context.Context, out io.Writer, eng *engine.Engine) error {
	rows, err := eng.Query(ctx, "SELECT * FROM sales")
	if err != nil {
		return err
	}
	defer rows.Close()
	reader, err := rows.Arrow()
	if err != nil {
		return err
	}
	defer reader.Release()
	for reader.Next() {
		batch := reader.RecordBatch()
		fmt.Fprintf(out, "%d rows of %d columns\n", batch.NumRows(), batch.NumCols())
	}
	return reader.Err()
}

// managers joins two tables in a pipeline of Go calls.
func managers(ctx context.Context, out io.Writer, eng *engine.Engine) error {
	type manager struct {
		Region string `db:"region"`
		Name   string `db:"name"`
	}
	managers := engine.FromStructs(eng, []manager{{"north", "Ann"}, {"south", "Bob"}})
	units := engine.FromTable(eng, "sales").
		Filter(engine.Col("day").Ge("2024-02-01")).
		Join(managers, "region").
		GroupBy("name").Agg(engine.Sum(engine.Col("units")).As("units")).
		OrderBy(engine.Asc(engine.Col("name")))
	rows, err := units.Collect(ctx)
	if err != nil {
		return err
	}
	defer rows.Close()
	for row := range rows.All() {
		fmt.Fprintln(out, row)
	}
	return rows.Err()
}

// Command totals is the program of the README: it adds up the units of each product in a SoR file.
//
//	go run ./docs/examples/totals docs/examples/sales.sor
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/eau2db/eau2/engine"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: totals FILE")
	}
	if err := run(context.Background(), os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, file string) error {
	eng, err := engine.Open(ctx, engine.Options{Dialect: "duckdb"}) // in memory, on all cores
	if err != nil {
		return err
	}
	defer eng.Close()
	sold := engine.FromFile(eng, file, "day", "region", "product", "units").
		GroupBy("product").Agg(engine.Sum(engine.Col("units")).As("sold")).
		OrderBy(engine.Desc(engine.Col("sold")))
	type total struct {
		Product string
		Sold    int
	}
	totals, err := engine.Collect[total](sold.Collect(ctx))
	if err != nil {
		return err
	}
	for _, t := range totals {
		fmt.Println(t.Product, t.Sold)
	}
	return nil
}

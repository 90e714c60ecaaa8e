package main

import (
	"context"
	"database/sql"
	"fmt"
	"io"

	_ "github.com/eau2db/eau2/engine/driver"
)

// regions asks through database/sql.
func regions(ctx context.Context, out io.Writer, file string) error {
	db, err := sql.Open("eau2", "dialect=duckdb&typed=true") // in memory; add "&dir=tables" to keep the tables
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.ExecContext(ctx, "LOAD ? INTO sales (day, region, product, units)", file); err != nil {
		return err
	}
	var units int
	err = db.QueryRowContext(ctx, "SELECT SUM(units) FROM sales WHERE region = ?", "north").Scan(&units)
	if err != nil {
		return err
	}
	fmt.Fprintln(out, "north", units)
	return nil
}

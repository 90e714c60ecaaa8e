package driver_test

import (
	"context"
	"database/sql"
	"fmt"
	"log"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/driver"
)

func Example() {
	db, err := sql.Open("eau2", ":memory:")
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec("CREATE TABLE fruit (name TEXT, units INT)"); err != nil {
		log.Fatal(err)
	}
	if _, err := db.Exec("INSERT INTO fruit VALUES (?, ?), (?, ?)", "apple", 3, "plum", 12); err != nil {
		log.Fatal(err)
	}
	var units int
	if err := db.QueryRow("SELECT SUM(units) FROM fruit").Scan(&units); err != nil {
		log.Fatal(err)
	}
	fmt.Println(units)
	// Output: 15
}

func ExampleOpenConnector() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()
	connector, err := driver.OpenConnector(eng, "sessions=true&dialect=postgres")
	if err != nil {
		log.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()

	var inSession, inEngine float64
	if err := db.QueryRow("SELECT 7 / 2").Scan(&inSession); err != nil {
		log.Fatal(err)
	}
	if err := eng.QueryRow(ctx, "SELECT 7 / 2").Scan(&inEngine); err != nil {
		log.Fatal(err)
	}
	fmt.Println(inSession, inEngine)
	// Output: 3 3.5
}

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/eau2db/eau2/engine"
)

func ExampleConn() {
	ctx := context.Background()
	eng, _ := openSales()
	defer eng.Close()

	session, err := engine.NewSession(ctx, eng)
	if err != nil {
		log.Fatal(err)
	}
	defer session.Close() // drops the table north
	_, err = session.Exec(ctx, "CREATE TEMP TABLE north AS SELECT * FROM sales WHERE region = 'north'")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(engine.Collect[string](session.Query(ctx, "SELECT product FROM north")))

	_, err = eng.Exec(ctx, "SELECT product FROM north")
	fmt.Println("hidden from others:", errors.Is(err, engine.ErrNoTable))
	// Output:
	// [apple pear] <nil>
	// hidden from others: true
}

func ExampleTx() {
	ctx := context.Background()
	eng, _ := openSales()
	defer eng.Close()

	moveApples := func(n int) error {
		tx, err := eng.Begin(ctx)
		if err != nil {
			return err
		}
		defer tx.Rollback() // does nothing after Commit
		const add = "UPDATE sales SET units = units + ? WHERE product = 'apple' AND region = ?"
		if _, err := tx.Exec(ctx, add, -n, "south"); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, add, n, "north"); err != nil {
			return err
		}
		return tx.Commit()
	}
	err := moveApples(4)
	for errors.Is(err, engine.ErrConflict) {
		err = moveApples(4)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(engine.Collect[int](eng.Query(ctx, "SELECT units FROM sales WHERE product = 'apple'")))
	// Output: [16 16] <nil>
}

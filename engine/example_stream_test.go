package engine_test

import (
	"context"
	"fmt"
	"log"

	"github.com/eau2db/eau2/engine"
)

func ExampleStream() {
	ctx := context.Background()
	eng, _ := openSales()
	defer eng.Close()
	type total struct {
		Product   string
		BestPrice float64
		Regions   []string
	}
	const query = `SELECT product, MIN(price) AS best_price, LIST(region ORDER BY region) AS regions
		FROM sales GROUP BY product ORDER BY product`
	for t, err := range engine.Stream[total](eng.Query(ctx, query)) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(t.Product, t.BestPrice, t.Regions)
	}
	// Output:
	// apple 1.25 [north south]
	// pear 3 [north]
	// plum 2.25 [south]
}

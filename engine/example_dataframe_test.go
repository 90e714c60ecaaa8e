package engine_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/eau2db/eau2/engine"
)

func ExampleFromFile() {
	ctx, path := context.Background(), "../docs/examples/sales.sor"
	eng, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()

	type total struct {
		Product string
		Income  float64
	}
	best := engine.FromFile(eng, path, "day", "region", "product", "units", "price", "returned").
		Filter(engine.Col("returned").Not()).
		GroupBy("product").
		Agg(engine.Sum(engine.Col("units").Mul(engine.Col("price"))).As("income")).
		OrderBy(engine.Desc(engine.Col("income")))
	for t, err := range engine.Stream[total](best.Collect(ctx)) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s %.2f\n", t.Product, t.Income)
	}
	// Output:
	// pear 16.10
	// apple 10.95
	// plum 8.40
}

func ExampleFromStructs() {
	eng, sales := openSales()
	defer eng.Close()

	type manager struct {
		Name    string   `db:"name"`
		Regions []string `db:"region"`
	}
	managers := engine.FromStructs(eng, []manager{{"Ann", []string{"north", "east"}}, {"Bob", []string{"south"}}})
	units := sales.Join(managers.Explode("region"), "region").
		GroupBy("name").Agg(engine.Sum(engine.Col("units")))
	show(units.OrderBy(engine.Asc(engine.Col("name"))).Collect(context.Background()))
	// Output:
	// [Ann 12]
	// [Bob 27]
}

func ExampleFromSQL() {
	eng, sales := openSales()
	defer eng.Close()

	north := sales.Filter(engine.Col("region").Eq("north"))
	others := engine.FromSQL(eng, "SELECT product FROM ? EXCEPT SELECT product FROM ?", sales, north)
	show(others.Collect(context.Background()))
	// Output:
	// [plum]
}

func ExampleExpr() {
	eng, sales := openSales()
	defer eng.Close()

	units, price := engine.Col("units"), engine.Col("price")
	cheap := sales.Filter(price.Lt(sales.GroupBy().Agg(engine.Avg(price)))).Select(
		engine.Call("UPPER", engine.Col("region")).As("region"),
		engine.When(units.Gt(15), "many", "few").As("amount"),
		units.Mul(price).Cast("DECIMAL(8, 2)").As("income"),
		engine.SQLExpr("DATE '2024-01-01' + INTERVAL (?) DAY", units).As("sold out"))
	show(cheap.Collect(context.Background()))
	// Output:
	// [NORTH few 18.0 2024-01-13]
	// [SOUTH many 25.0 2024-01-21]
}

func ExampleGrouped_Pivot() {
	ctx := context.Background()
	eng, sales := openSales()
	defer eng.Close()

	byRegion := sales.GroupBy("product").Pivot("region", engine.Sum(engine.Col("units")))
	if err := byRegion.OrderBy(engine.Asc(engine.Col("product"))).Show(ctx, os.Stdout, 10); err != nil {
		log.Fatal(err)
	}
	// Output:
	// product  north  south
	// STRING     INT    INT
	// -------  -----  -----
	// apple       12     20
	// pear      NULL   NULL
	// plum      NULL      7
}

func ExampleWindow() {
	eng, sales := openSales()
	defer eng.Close()

	byPrice := engine.PartitionBy("region").OrderBy(engine.Desc(engine.Col("price")))
	dearest := sales.Over(byPrice, engine.Rank()).Filter(engine.Col("rank").Eq(1)).Drop("rank")
	show(dearest.Collect(context.Background()))
	// Unordered output:
	// [plum south 7 2.25]
	// [pear north NULL 3.0]
}

func ExampleDataFrame_Schema() {
	eng, sales := openSales()
	defer eng.Close()

	fmt.Println(sales.GroupBy("region").Agg(engine.CallAgg("LIST", engine.Col("units"))).Schema(context.Background()))
	// Output:
	// [{region STRING} {list INT[]}] <nil>
}

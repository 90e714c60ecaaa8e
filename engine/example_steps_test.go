package engine_test

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/eau2db/eau2/engine"
)

func ExampleAgg_Expr() {
	eng, sales := openSales()
	defer eng.Close()

	units, price := engine.Col("units"), engine.Col("price")
	perUnit := engine.Sum(units.Mul(price)).Expr().Div(engine.Sum(units))
	regions := sales.GroupBy("region").Agg(engine.Call("ROUND", perUnit, engine.Lit(2)).Agg().As("price"))
	dear := sales.Filter(price.Gt(engine.Avg(price).Over(engine.PartitionBy("region"))))
	show(regions.Collect(context.Background()))
	show(dear.Collect(context.Background()))
	// Unordered output:
	// [north 1.5]
	// [south 1.51]
	// [plum south 7 2.25]
	// [pear north NULL 3.0]
}

func ExampleCols() {
	eng, sales := openSales()
	defer eng.Close()

	numbers := engine.Cols("", "INT", "FLOAT")
	filled := sales.With(engine.Call("COALESCE", numbers, engine.Lit(0)))
	least := filled.GroupBy().Agg(engine.Min(numbers)) // units_min and price_min
	if err := least.Show(context.Background(), os.Stdout, 1); err != nil {
		log.Fatal(err)
	}
	// Output:
	// units_min  price_min
	//       INT      FLOAT
	// ---------  ---------
	//         0       1.25
}

func ExampleDataFrame_DistinctOn() {
	eng, sales := openSales()
	defer eng.Close()

	fewest := sales.OrderBy(engine.Asc(engine.Col("units")).NullsLast()).DistinctOn("region")
	show(fewest.Collect(context.Background()))
	// Output:
	// [plum south 7 2.25]
	// [apple north 12 1.5]
}

func ExampleDataFrame_Unpivot() {
	eng, sales := openSales()
	defer eng.Close()

	show(sales.Limit(1).Unpivot("measure", "value", "units", "price").Collect(context.Background()))
	// Unordered output:
	// [apple north units 12.0]
	// [apple north price 1.5]
}

func ExampleWindow_Span() {
	eng, _ := openSales()
	defer eng.Close()
	noon := time.Date(2024, 1, 5, 12, 0, 0, 0, time.UTC)
	clicks := engine.FromStructs(eng, []time.Time{noon, noon.Add(50 * time.Minute), noon.Add(70 * time.Minute)})
	at := engine.Col("value")

	lastHour := engine.PartitionBy().OrderBy(engine.Asc(at)).Span(-time.Hour, 0)
	rolling := clicks.Over(lastHour, engine.Count())
	hourly := clicks.GroupBy(engine.Call("TIME_BUCKET", engine.Lit(time.Hour), at)).Agg(engine.Count())
	show(rolling.Collect(context.Background()))
	show(hourly.Collect(context.Background()))
	// Unordered output:
	// [2024-01-05 12:00:00 1]
	// [2024-01-05 12:50:00 2]
	// [2024-01-05 13:10:00 2]
	// [2024-01-05 12:00:00 2]
	// [2024-01-05 13:00:00 1]
}

package engine_test

import (
	"context"
	"log"
	"strings"
	"testing/fstest"

	"github.com/eau2db/eau2/engine"
)

func ExampleFromReader() {
	eng, sales := openSales()
	defer eng.Close()

	body := strings.NewReader("product,colour\napple,green\nplum,blue\n")
	colours := engine.FromReader(eng, body, "colours.csv")
	show(colours.SemiJoin(sales.Filter(engine.Col("units").Eq(7)), "product").Collect(context.Background()))
	// Output:
	// [plum blue]
}

func ExampleFromFS() {
	eng, _ := openSales()
	defer eng.Close()

	files := fstest.MapFS{ // or an embed.FS, a zip.Reader, …
		"visits/year=2023/a.csv": {Data: []byte("page,n\nhome,5\n")},
		"visits/year=2024/a.csv": {Data: []byte("page,n\nhome,8\n")},
	}
	show(engine.FromFS(eng, files, "visits").Collect(context.Background()))
	// Output:
	// [home 5 2023]
	// [home 8 2024]
}

func ExampleDataFrame_InsertInto() {
	ctx := context.Background()
	eng, sales := openSales()
	defer eng.Close()

	product, units := engine.Col("product"), engine.Col("units")
	report, err := sales.Filter(units.Gt(15)).Select(product, units).ReplaceTable(ctx, "report")
	if err != nil {
		log.Fatal(err)
	}
	if _, err := sales.Filter(units.Lt(10)).Select(units, product).InsertInto(ctx, "report"); err != nil {
		log.Fatal(err)
	}
	show(report.Collect(ctx))
	// Output:
	// [apple 20]
	// [plum 7]
}

func ExampleDataFrame_SQL() {
	ctx := context.Background()
	eng, sales := openSales()
	defer eng.Close()

	text, err := sales.Filter(engine.Col("product").Eq("plum")).Select(engine.Col("units")).SQL(ctx)
	if err != nil {
		log.Fatal(err)
	}
	show(eng.Query(ctx, text))
	// Output:
	// [7]
}

// Command store hands the rows of a file from node 0 to the others, through the key-value store.
//
//	go run ./docs/examples/store --local 2 docs/examples/sales.sor
package main

import (
	"context"
	"flag"
	"os"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

func main() {
	app.Main(app.ApplicationFunc(func(ctx context.Context, node *app.Node) error {
		key := app.Key{Name: "sales"}.ForRun()
		if node.Index() == 0 {
			return app.Put(ctx, node.Store(), key, engine.FromFile(node.Engine(), flag.Arg(0)))
		}
		sales, err := app.GetAndWait[*engine.DataFrame](ctx, node.Store(), key)
		if err != nil {
			return err
		}
		return sales.Filter(engine.Col("c3").Gt(15)).Show(ctx, os.Stdout, 10)
	}))
}

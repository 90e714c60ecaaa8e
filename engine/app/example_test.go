package app_test

import (
	"context"
	"fmt"
	"log"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

// Each of three nodes puts a number, and the first one adds them up.
func ExampleRunLocal() {
	sum := app.ApplicationFunc(func(ctx context.Context, node *app.Node) error {
		err := app.Put(ctx, node.Store(), node.Key("part"), 10*(node.Index()+1))
		if err != nil || node.Index() > 0 {
			return err
		}
		total := 0
		for i := range node.Size() {
			part, err := app.GetAndWait[int](ctx, node.Store(), node.KeyAt(i, "part"))
			if err != nil {
				return err
			}
			total += part
		}
		fmt.Println(total)
		return nil
	})
	if err := app.RunLocal(context.Background(), 3, sum, engine.Options{}); err != nil {
		log.Fatal(err)
	}
	// Output: 60
}

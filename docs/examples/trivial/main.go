// Command trivial adds a million numbers and subtracts them again, on all nodes of a cluster. The
// result must be 0.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

func main() {
	n := flag.Int("n", 1_000_000, "`numbers` to sum")
	app.Main(&trivial{n: n, out: os.Stdout})
}

type trivial struct {
	n   *int
	out io.Writer
}

// Run puts a DataFrame of the numbers under a key on node 0, and sums them on all nodes.
func (t *trivial) Run(ctx context.Context, node *app.Node) error {
	key := app.Key{Name: "triv"}.ForRun()
	if node.Index() == 0 {
		numbers := make([]float64, *t.n)
		for i := range numbers {
			numbers[i] = float64(i)
		}
		if err := app.Put(ctx, node.Store(), key, engine.FromStructs(node.Engine(), numbers)); err != nil {
			return err
		}
	}
	frame, err := app.GetAndWait[*engine.DataFrame](ctx, node.Store(), key)
	if err != nil {
		return err
	}
	sum := 0.0
	if err := frame.ForEachBatch(ctx, func(c engine.Batch) error {
		for _, x := range c.Floats(0) {
			sum += x
		}
		return nil
	}); err != nil {
		return err
	}
	for i := range *t.n { // subtract them again
		sum -= float64(i)
	}
	if sum != 0 {
		return fmt.Errorf("the sum is off by %v", sum)
	}
	if err := node.Barrier(ctx, "summed"); err != nil {
		return err
	}
	if node.Index() != 0 {
		return nil
	}
	_, err = fmt.Fprintf(t.out, "%v on all %d nodes\n", sum, node.Size())
	return err
}

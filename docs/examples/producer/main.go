// Command producer has three parts, which run on different nodes if there are enough. One makes
// arrays of numbers, one counts the numbers, and one checks the counts. They exchange values
// through the store.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/engine/app"
)

func main() {
	rounds := flag.Int("rounds", 10, "`arrays` to produce")
	app.Main(&producer{rounds: rounds, out: os.Stdout})
}

type producer struct {
	rounds *int
	out    io.Writer
}

// totals is what the counter tells the checker.
type totals struct {
	count int
	sum   float64
}

// Run runs the parts that belong to this node, all at the same time.
func (p *producer) Run(ctx context.Context, node *app.Node) error {
	parts, ctx := errgroup.WithContext(ctx)
	for i, part := range []func(context.Context, *app.Node) error{p.produce, p.count, p.check} {
		if i%node.Size() == node.Index() {
			parts.Go(func() error { return part(ctx, node) })
		}
	}
	return parts.Wait()
}

// produce puts arrays into the store. Each has a thousand numbers more than the one before. Their
// keys outlive the run, which is no obstacle to the next: it puts equal values.
func (p *producer) produce(ctx context.Context, node *app.Node) error {
	for round := range *p.rounds {
		numbers := make([]float64, 1000*(round+1))
		for i := range numbers {
			numbers[i] = float64(i % 10)
		}
		if err := app.Put(ctx, node.Store(), node.Key(fmt.Sprint("numbers/", round)), numbers); err != nil {
			return err
		}
	}
	return nil
}

// count waits for the arrays, and puts the number of all numbers and their sum into the store.
func (p *producer) count(ctx context.Context, node *app.Node) error {
	var t totals
	for round := range *p.rounds {
		numbers, err := app.GetAndWait[[]float64](ctx, node.Store(), node.KeyAt(0, fmt.Sprint("numbers/", round)))
		if err != nil {
			return err
		}
		t.count += len(numbers)
		for _, x := range numbers {
			t.sum += x
		}
	}
	return app.Put(ctx, node.Store(), app.Key{Name: "totals"}.ForRun(), t)
}

// check waits for the counts, and returns an error if they are wrong.
func (p *producer) check(ctx context.Context, node *app.Node) error {
	t, err := app.GetAndWait[totals](ctx, node.Store(), app.Key{Name: "totals"}.ForRun())
	if err != nil {
		return err
	}
	n := *p.rounds
	if want := 1000 * n * (n + 1) / 2; t.count != want || t.sum != 4.5*float64(want) {
		return fmt.Errorf("%d numbers with the sum %v, not %d with %v", t.count, t.sum, want, 4.5*float64(want))
	}
	_, err = fmt.Fprintf(p.out, "%d numbers, sum %v: right\n", t.count, t.sum)
	return err
}

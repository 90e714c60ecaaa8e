// Command kmeans clusters the points of a SoR file, which has a column for each dimension.
//
//	kmeans [-k N] [-rounds N] [-v] FILE
//
// It prints a line for each cluster: the number of its points, and its centroid.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

func main() {
	a := &kmeans{out: os.Stdout, notes: os.Stderr}
	a.addFlags(flag.CommandLine)
	app.Main(a)
}

type kmeans struct {
	out, notes io.Writer
	flags      *flag.FlagSet
	k, rounds  int
	verbose    bool
}

func (a *kmeans) addFlags(f *flag.FlagSet) {
	a.flags = f
	f.IntVar(&a.k, "k", 3, "number of clusters")
	f.IntVar(&a.rounds, "rounds", 10, "how often the centroids move")
	f.BoolVar(&a.verbose, "v", false, "print on standard error what each node does")
}

// Run runs on every node. All nodes add up the same sums in the same order, so they have the same
// centroids after each round, and none needs to lead.
func (a *kmeans) Run(ctx context.Context, node *app.Node) error {
	if a.flags.NArg() != 1 || a.k < 1 || a.rounds < 1 {
		return errors.New("one FILE is needed, and -k and -rounds must be positive")
	}
	w := worker{a, node, engine.FromFile(node.Engine(), a.flags.Arg(0)), map[int]points{}}
	first, err := readPoints(ctx, w.file.Limit(int64(a.k)))
	if err != nil {
		return err
	}
	centroids := slices.Concat(first.blocks...)
	if n := len(centroids) / first.dims; n < a.k {
		return fmt.Errorf("%d points are too few for %d clusters", n, a.k)
	}
	var total sums
	for round := 1; round <= a.rounds; round++ {
		w.note("round %d", round)
		if total, err = w.sumAll(ctx, fmt.Sprint("sums/", round), centroids); err != nil {
			return err
		}
		total.move(centroids)
	}
	return w.print(ctx, total.counts, centroids)
}

// Recover lets the run go on when a node dies. sumAll and print do the rest.
func (a *kmeans) Recover(context.Context, *app.Node, []int) error { return nil }

// worker is the program on one node.
type worker struct {
	*kmeans
	node   *app.Node
	file   *engine.DataFrame
	shares map[int]points // those that this node has read
}

// sumAll publishes the sums of this node's share under a name, and returns those of all shares. If
// a node has died, each of the others sums its share.
func (w worker) sumAll(ctx context.Context, name string, centroids []float64) (total sums, err error) {
	own, err := w.sum(ctx, w.node.Index(), centroids)
	if err != nil {
		return total, err
	}
	if err := app.Put(ctx, w.node.Store(), w.node.Key(name).ForRun(), own); err != nil {
		return total, err
	}
	total = newSums(w.k, len(centroids)/w.k)
	for i := range w.node.Size() {
		part, err := app.GetAndWait[sums](ctx, w.node.Store(), w.node.KeyAt(i, name).ForRun())
		if errors.Is(err, app.ErrNodeGone) {
			part, err = w.sum(ctx, i, centroids)
		}
		if err != nil {
			return total, err
		}
		total.add(part)
	}
	return total, nil
}

// sum returns the sums of a share of the file, which it reads the first time.
func (w worker) sum(ctx context.Context, index int, centroids []float64) (_ sums, err error) {
	share, ok := w.shares[index]
	if !ok {
		w.note("reading share %d", index)
		if share, err = readPoints(ctx, w.file.Share(index, w.node.Size())); err != nil {
			return sums{}, err
		}
		w.shares[index] = share
	}
	return share.sum(centroids), nil
}

// print prints the clusters, unless a node with a lower index does so.
func (w worker) print(ctx context.Context, counts []int, centroids []float64) error {
	for i := range w.node.Index() {
		_, err := app.GetAndWait[bool](ctx, w.node.Store(), w.node.KeyAt(i, "printed").ForRun())
		if !errors.Is(err, app.ErrNodeGone) {
			return err
		}
	}
	dims := len(centroids) / w.k
	for c, n := range counts {
		if _, err := fmt.Fprintf(w.out, "%d\t%.6g\n", n, centroids[c*dims:][:dims]); err != nil {
			return err
		}
	}
	return app.Put(ctx, w.node.Store(), w.node.Key("printed").ForRun(), true)
}

func (w worker) note(format string, n int) {
	if w.verbose {
		fmt.Fprintf(w.notes, "node %d: "+format+"\n", w.node.Index(), n)
	}
}

// Command wordcount counts the words of text files, on one node or several.
//
//	wordcount [-top N] [-sor] [-timing] FILE…
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

// words counts the words in all columns of a table, which must be STRINGs. Its argument is the
// number of columns.
var words = engine.RegisterFold("words", func(columns int) (engine.Fold[*counts], error) {
	return engine.Fold[*counts]{
		Start: newCounts,
		Step: func(c *counts, rows engine.Batch) (*counts, error) {
			for i := range columns {
				for _, text := range rows.Strings(i) { // "" if it is NULL
					c.addText(text)
				}
			}
			c.flush()
			return c, nil
		},
		Merge: func(a, b *counts) (*counts, error) {
			a.merge(b)
			return a, nil
		},
	}, nil
})

func main() {
	a := &counter{out: os.Stdout, notes: os.Stderr}
	flag.IntVar(&a.top, "top", 0, "number of words to print, the most frequent first; 0 prints all")
	flag.BoolVar(&a.sor, "sor", false, "the files are SoR: count the words of their STRING columns")
	flag.BoolVar(&a.timing, "timing", false, "print on standard error how long counting and merging took")
	app.Main(a)
}

// counter counts when it runs.
type counter struct {
	out, notes  io.Writer
	top         int
	sor, timing bool
	files       []string // if nil, the files in the command line
}

// Run runs on every node. Each counts the words in its share of the files. Node 0 adds up the
// counts, and prints.
func (a *counter) Run(ctx context.Context, node *app.Node) error {
	start := time.Now()
	total, err := a.countShare(ctx, node)
	if err != nil {
		return err
	}
	if node.Index() != 0 {
		b, _ := total.MarshalBinary() // it has no errors
		return app.Put(ctx, node.Store(), node.Key("counts").ForRun(), b)
	}
	counting := time.Since(start)
	for i := 1; i < node.Size(); i++ {
		b, err := app.GetAndWait[[]byte](ctx, node.Store(), node.KeyAt(i, "counts").ForRun())
		if err != nil {
			return err
		}
		if err := total.addBinary(b); err != nil {
			return err
		}
	}
	if a.timing {
		fmt.Fprintf(a.notes, "%v, of which %v to count the share of node 0\n",
			time.Since(start).Round(time.Millisecond), counting.Round(time.Millisecond))
	}
	b := bufio.NewWriter(a.out)
	for _, w := range total.top(a.top) {
		fmt.Fprintf(b, "%d\t%s\n", w.count, w.text)
	}
	return b.Flush()
}

// countShare counts the words in this node's share of each file.
func (a *counter) countShare(ctx context.Context, node *app.Node) (*counts, error) {
	files := a.files
	if files == nil {
		files = flag.Args()
	}
	if len(files) == 0 {
		return nil, errors.New("which FILE is to be counted?")
	}
	share := textShare
	if a.sor {
		share = sorShare
	}
	total := newCounts()
	for _, file := range files {
		texts, columns, err := share(ctx, node, file)
		if err != nil {
			return nil, err
		}
		if columns == 0 {
			continue
		}
		c, err := words.Run(ctx, texts, columns)
		if err != nil {
			return nil, err
		}
		total.merge(c)
	}
	return total, nil
}

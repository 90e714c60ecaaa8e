//go:build unix

package cuts

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

// way is one way to read a file.
type way struct {
	threads   int
	memory    int64
	chunkRows int    // 0 is the usual number
	nodes     int    // 1 or 3
	arrival   string // plain, gzip or pipe
	use       string // load, stream or cache
}

// plainWay reads a small file as one chunk.
var plainWay = way{threads: 1, nodes: 1, arrival: "plain", use: "load"}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

func randomWay(r *rand.Rand) way {
	return way{
		threads: oneOf(r, 1, 2, 7), memory: oneOf[int64](r, 0, 24<<20), chunkRows: oneOf(r, 0, 1000, 1000),
		nodes: oneOf(r, 1, 1, 1, 3), arrival: oneOf(r, "plain", "plain", "gzip", "pipe"),
		use: oneOf(r, "load", "stream", "cache"),
	}
}

func (w way) open(t *testing.T) *Engine {
	o := Options{Threads: w.threads, Memory: w.memory}
	var nodes []*Engine
	if w.nodes == 1 {
		nodes = append(nodes, OpenEngine(t, o))
	} else {
		nodes = OpenNodes(t, w.nodes, 1, Options{Threads: w.threads})
	}
	for _, e := range nodes {
		c := Core(e)
		c.ChunkRows, c.RangeBytes = w.chunkRows, 32<<10
		if w.nodes > 1 {
			c.ShareFilesAlways()
		}
	}
	RunAll(t, nodes[0], "SET dialect = 'duckdb'", "SET TIME ZONE 'America/New_York'")
	return nodes[0]
}

// write returns the path from which a text can be read once.
func (w way) write(t *testing.T, name string, text []byte) string {
	switch w.arrival {
	case "gzip":
		var packed bytes.Buffer
		z, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
		_, _ = z.Write(text)                                 // a bytes.Buffer has no errors
		_ = z.Close()
		return WriteFile(t, name+".gz", packed.String())
	case "pipe":
		path, written := filepath.Join(t.TempDir(), name), make(chan struct{})
		if err := unix.Mkfifo(path, 0o600); err != nil {
			t.Fatal(err)
		}
		go func() {
			defer close(written)
			_ = os.WriteFile(path, text, 0) // a read that fails does not take all
		}()
		t.Cleanup(func() { <-written })
		return path
	}
	return WriteFile(t, name, string(text))
}

// outcome is what the statements of a way have found.
type outcome struct {
	types, rows string
	warnings    []string
}

// filePath matches the paths of the files, which differ from way to way.
var filePath = regexp.MustCompile(`/\S*/f\.\w+(\.gz)?`)

// advice matches the place for options that a warning names, which depends on the statement.
var advice = regexp.MustCompile(`read_\w+\(…, |LOAD … WITH \(`)

// run adds the result of a statement.
func (o *outcome) run(ctx context.Context, e *Engine, sql string) {
	rows, err := e.Query(ctx, sql)
	if err == nil {
		defer rows.Close()
		var all strings.Builder
		for row := range rows.All() {
			fmt.Fprintln(&all, Cells(row))
		}
		o.rows, o.types, err = all.String(), "", rows.Err()
		for i := range rows.Columns() {
			o.types += fmt.Sprintln(statement.Inside.Result(rows).Type(i).FullName())
		}
		for _, w := range rows.Warnings() {
			o.warnings = append(o.warnings, advice.ReplaceAllString(filePath.ReplaceAllString(w, "f"), "("))
		}
	}
	if err != nil {
		o.warnings = append(o.warnings, filePath.ReplaceAllString(ErrorText(err), "f"))
	}
	slices.Sort(o.warnings)
}

// read runs a query on a text, which it calls FILE. With columns, it first copies the text to a
// table that has them.
func (w way) read(t *testing.T, name string, text []byte, columns, query string) (o outcome) {
	e, ctx := w.open(t), t.Context()
	from := "'" + w.write(t, name, text) + "'"
	switch {
	case columns != "":
		RunAll(t, e, "CREATE TABLE t ("+columns+")")
		o.run(ctx, e, "COPY t FROM "+from)
		from = "t"
	case w.use == "load":
		o.run(ctx, e, "LOAD "+from+" INTO t")
		from = "t"
	case w.use == "stream":
		ctx = task.Once(ctx)
	}
	o.run(ctx, e, strings.ReplaceAll(query, "FILE", from))
	return o
}

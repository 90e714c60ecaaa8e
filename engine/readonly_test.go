package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestReadOnlyEngineReadsAndRefusesToWrite(t *testing.T) {
	dir := t.TempDir()
	writer := OpenEngine(t, Options{Dir: dir})
	QueryAll(t, writer, "CREATE TABLE t AS SELECT 1 x")
	reader := OpenEngine(t, Options{Dir: dir, ReadOnly: true})
	client := ServeTo(t, reader, remote.ServeOptions{})
	file := WriteFile(t, "f.sor", "<7>\n")
	for _, q := range []Querier{reader, client} {
		for _, stmt := range []string{
			"CREATE TABLE u AS SELECT 2 x", "LOAD '" + file + "' INTO u", "DROP TABLE t", "ALTER TABLE t RENAME TO u",
			"DELETE FROM t", "DELETE FROM t WHERE x = 1", "UPDATE t SET x = 2", "TRUNCATE t", "INSERT INTO t VALUES (2) RETURNING x",
		} {
			_, err := q.Query(t.Context(), stmt)
			if !errors.Is(err, ErrReadOnly) || !strings.Contains(err.Error(), "opened with ReadOnly") {
				t.Errorf("%s: %v", stmt, err)
			}
		}
		if got := RowsOf(t, q, "SELECT x FROM t"); len(got) != 1 || got[0][0].Int != 1 {
			t.Errorf("t is %v", got)
		}
	}
	if _, err := reader.FromSlices(t.Context(), "u", Slice("x", []int64{1})); !errors.Is(err, ErrReadOnly) {
		t.Errorf("a writer of rows: %v", err)
	}
	if err := reader.Drop(t.Context(), "t"); !errors.Is(err, ErrReadOnly) {
		t.Errorf("drop: %v", err)
	}
	if _, got := QueryAll(t, reader, "SELECT c0 FROM '"+file+"'"); got[0][0].Int != 7 {
		t.Errorf("the file has %v", got)
	}
	if temp := Core(reader).Dir; temp != "" { // a pipe that must be read twice is kept in a file there
		t.Errorf("the text of pipes is written to %s", temp)
	}

	frame := reader.Table("t")
	QueryAll(t, writer, "ALTER TABLE t RENAME TO old")
	QueryAll(t, writer, "CREATE TABLE t AS SELECT 2 x")
	rows, err := frame.Collect(t.Context())
	if _, got := ReadAll(t, rows, err); got[0][0].Int != 2 {
		t.Errorf("the new t is %v", got)
	}
	QueryAll(t, writer, "DROP TABLE old")
	for _, list := range []func(context.Context) ([]TableInfo, error){client.Tables, reader.Tables} {
		if tables, err := list(t.Context()); err != nil || len(tables) != 1 || tables[0].Name != "t" || tables[0].Rows != 1 {
			t.Errorf("tables: %v, %v", tables, err)
		}
	}
}

// Every table adds up to the same, so a reader can tell a whole one from anything else.
func TestReadersWhileAnEngineLoadsAndDrops(t *testing.T) {
	dir := t.TempDir()
	writer := OpenEngine(t, Options{Dir: dir, Threads: 2})
	Core(writer).ChunkRows = 100
	var text strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&text, "<%d><\"word %d\">\n", i, i%10)
	}
	file := WriteFile(t, "t.sor", text.String())
	QueryAll(t, writer, "LOAD '"+file+"' INTO t (n, word)")
	done := make(chan struct{})
	g, reading := errgroup.WithContext(t.Context())
	var finders atomic.Int64 // readers that have found the table
	for range 2 {
		reader := OpenEngine(t, Options{Dir: dir, ReadOnly: true, Threads: 2})
		g.Go(func() error {
			for found := 0; ; {
				rows, err := reader.Query(t.Context(), "SELECT COUNT(*), SUM(n), COUNT(DISTINCT word) FROM t")
				if err == nil {
					var n, sum, words int64
					rows.Next()
					err = errors.Join(rows.Scan(&n, &sum, &words), rows.Close())
					if err == nil && (n != 1000 || sum != 499500 || words != 10) {
						err = fmt.Errorf("%d rows, %d in all, %d words", n, sum, words)
					}
					found++
					if found == 1 {
						finders.Add(1)
					}
				}
				if err != nil && !errors.Is(err, ErrNoTable) {
					return err
				}
				select {
				case <-done:
					return nil
				default:
				}
			}
		})
	}
	for round := 0; reading.Err() == nil && (round < testsize.Of(5, 20, 20) || finders.Load() < 2); round++ {
		if round == 2000 {
			t.Error("a reader never found the table")
			break
		}
		QueryAll(t, writer, "DROP TABLE t")
		QueryAll(t, writer, "LOAD '"+file+"' INTO t (n, word)")
	}
	close(done)
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
}

func TestHarmlessIsStillReadOnly(t *testing.T) {
	if _, err := OpenEngine(t, Options{}).Exec(Harmless(t.Context()), "CREATE TABLE t (n INT)"); err == nil {
		t.Error("a table was created")
	}
}

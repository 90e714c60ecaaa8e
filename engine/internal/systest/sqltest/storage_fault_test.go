//go:build unix

package sqltest

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// wide makes a table whose strings fill many pages. Its parameter is the number of rows.
const wide = "CREATE TABLE t AS SELECT n, n % 1000 AS k, REPEAT('x', 20) || n AS text, 'kind ' || n % 50 AS kind FROM RANGE(?) AS n"

// cutShort cuts all packs in a directory to a part of their length.
func cutShort(t *testing.T, dir string, part float64) {
	t.Helper()
	packs, err := filepath.Glob(filepath.Join(dir, "*.pack"))
	if err != nil || len(packs) == 0 {
		t.Fatal(packs, err)
	}
	for _, p := range packs {
		info, err := os.Stat(p)
		if err == nil {
			err = os.Truncate(p, int64(part*float64(info.Size())))
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) { // that of a dropped table may go at any time
			t.Fatal(err)
		}
	}
}

var faultyQueries = []string{
	"SELECT SUM(n), MAX(text), COUNT(DISTINCT kind) FROM t",
	"SELECT text FROM t",
	"SELECT kind FROM t",
	"SELECT n, text, kind FROM t ORDER BY text DESC",
	"SELECT kind, COUNT(*) FROM t GROUP BY kind ORDER BY kind",
	"SELECT a.text FROM t a JOIN t b ON a.text = b.text",
	"SELECT COUNT(*) FROM t WHERE text LIKE '%77%' AND k > 3",
	"SELECT (SELECT SUM(LENGTH(text)) FROM t)",
	"SUMMARIZE t",
	"CREATE TABLE u AS SELECT * FROM t",
}

// openWide opens an engine with the table wide. In small chunks its values are read where they are
// mapped, and in large ones they are unpacked.
func openWide(t *testing.T, rows int, small bool) (_ *Engine, dir string) {
	dir = t.TempDir()
	e := OpenEngine(t, Options{Dir: dir, Threads: 2})
	if small {
		Core(e).ChunkRows = 100
	}
	RowsOf(t, e, wide, rows)
	return e, dir
}

func TestFilesThatAreCutShortAreDamage(t *testing.T) {
	for i, part := range []float64{0, 0.5, 0.9, 0} {
		if !InShare(i+1, 2, 1) {
			continue
		}
		e, dir := openWide(t, testsize.Of(17_000, 17_000, 30_000), i == 3)
		for _, q := range faultyQueries[:len(faultyQueries)-1] {
			RowsOf(t, e, q) // everything is mapped and checked
		}
		cutShort(t, dir, part)
		Uncache(e)
		failed := 0
		for _, q := range faultyQueries {
			_, err := e.Exec(t.Context(), q)
			if err == nil && part > 0 {
				continue // it needs only what is left
			}
			failed++
			if !errors.Is(err, cluster.ErrCorrupt) || !strings.Contains(err.Error(), "table t") || !strings.Contains(err.Error(), ".pack") {
				t.Errorf("%v: %s: %v", part, q, err)
			}
		}
		if failed == 0 {
			t.Errorf("%v: no query has noticed", part)
		}
	}
}

// The page in which a file now ends reads as zeros, without a fault. Here they are offsets of
// strings.
func TestZerosAfterTheEndOfAFileAreDamage(t *testing.T) {
	e, dir := openWide(t, 3000, false)
	RowsOf(t, e, "SELECT * FROM t") // everything is mapped and checked
	cutShort(t, dir, 0.9)
	Uncache(e)
	_, err := e.Exec(t.Context(), "CREATE TABLE u AS SELECT * FROM t")
	if !errors.Is(err, cluster.ErrCorrupt) || !strings.Contains(err.Error(), ".pack") {
		t.Error(err)
	}
}

// Whoever reads the rows gets the error, in whichever way.
func TestRowsOfAFileThatIsCutShort(t *testing.T) {
	for name, read := range map[string]func(*Rows) error{
		"Scan": func(r *Rows) error {
			var s string
			for r.Next() {
				if err := r.Scan(&s); err != nil {
					return err
				}
			}
			return nil
		},
		"All": func(r *Rows) error {
			for range r.All() {
			}
			return nil
		},
		"Batches": func(r *Rows) error {
			for b := range r.Batches() {
				for _, s := range b.Strings(0) {
					_ = strings.Count(s, "x")
				}
			}
			return nil
		},
		"Arrow": func(r *Rows) error {
			a, err := r.Arrow()
			if err != nil {
				return err
			}
			defer a.Release()
			for a.Next() {
			}
			return a.Err()
		},
		"Write": func(r *Rows) error { _, err := r.Write(io.Discard, WriteOptions{}); return err },
		"JSON":  func(r *Rows) error { _, err := r.Write(io.Discard, WriteOptions{Format: "json"}); return err },
	} {
		for _, query := range []string{"SELECT text FROM t", "SELECT kind FROM t"} { // kind has a dictionary
			e, dir := openWide(t, testsize.Of(5000, 5000, 30_000), true)
			rows, err := e.Query(t.Context(), query)
			if err != nil || !rows.More() { // the first rows are there, but not their strings
				t.Fatal(err)
			}
			cutShort(t, dir, 0)
			err = errors.Join(read(rows), rows.Close())
			if !errors.Is(err, cluster.ErrCorrupt) || !strings.Contains(err.Error(), ".pack") {
				t.Errorf("%s of %s: %v", name, query, err)
			}
		}
	}
}

func TestOtherNodesHaveWhatAFileHasLost(t *testing.T) {
	dirs := []string{t.TempDir(), t.TempDir()}
	mesh := cluster.NewMesh()
	var nodes []*Engine
	for _, dir := range dirs {
		e := OpenEngine(t, Options{Dir: dir, Threads: 2})
		JoinMesh(t, e, 2, mesh.Join(filepath.Base(dir)))
		nodes = append(nodes, e)
	}
	for _, q := range faultyQueries[:len(faultyQueries)-1] {
		RowsOf(t, nodes[0], strings.Replace(wide, " t ", " v ", 1), testsize.Of(1500, 6000, 30_000))
		v := func(q string) string {
			return strings.NewReplacer("FROM t", "FROM v", "JOIN t", "JOIN v", "SUMMARIZE t", "SUMMARIZE v").Replace(q)
		}
		want := Text(t, nodes[0], v(q), true)
		Text(t, nodes[1], v(q), true)
		cutShort(t, dirs[0], 0)
		for i, e := range nodes {
			if got := Text(t, e, v(q), true); got != want {
				t.Errorf("node %d: %s: %.200s", i, q, got)
			}
		}
		RowsOf(t, nodes[0], "DROP TABLE v")
	}
}

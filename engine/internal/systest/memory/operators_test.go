package memory

import (
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// countRows returns the number of rows of a query, and keeps none.
func countRows(t *testing.T, e *Engine, query string) (n int) {
	t.Helper()
	rows, err := e.Query(t.Context(), query)
	if err == nil {
		for rows.Next() {
			n++
		}
		err = rows.Close()
	}
	if err != nil {
		t.Errorf("%s: %v", query, err)
	}
	return n
}

// countedFile counts the writes to a temporary file.
type countedFile struct {
	*os.File
	writes *atomic.Int64
}

func (f countedFile) WriteAt(b []byte, at int64) (int, error) {
	f.writes.Add(1)
	return f.File.WriteAt(b, at)
}

// Buffers that are divided among too many workers make tiny blocks.
func TestManyThreadsSpillInAsFewWritesAsTwo(t *testing.T) {
	const rows = 300_000
	writesWith := func(threads int) int64 {
		var writes atomic.Int64
		e, dir := OpenEngine(t, Options{Threads: threads, Memory: 12 << 20}), t.TempDir()
		Core(e).ChunkRows = rows / 64
		RowsOf(t, e, "CREATE TABLE t AS SELECT i, i * 7919 % 1000003 k, 'name ' || (i * 31) s FROM range(?) r(i)", rows)
		Core(e).Space.Create = func() (spool.Storage, error) {
			f, err := os.CreateTemp(dir, "")
			return countedFile{f, &writes}, err
		}
		for _, query := range []string{
			"SELECT s, SUM(i) FROM t GROUP BY s",
			"SELECT s FROM t EXCEPT SELECT s || 'x' FROM t",
			"SELECT i, s FROM t ORDER BY k",
			"SELECT a.s, b.s FROM t a JOIN t b USING (k)",
			"SELECT s, SUM(i) OVER (PARTITION BY i % 100 ORDER BY k) FROM t",
		} {
			if n := countRows(t, e, query); n != rows {
				t.Errorf("%s with %d threads: %d rows", query, threads, n)
			}
		}
		return writes.Load()
	}
	if few, many := writesWith(2), writesWith(64); few == 0 || many > 3*few {
		t.Errorf("%d writes with 2 threads, and %d with 64", few, many)
	}
}

// Each batch refers to some 200 MB of text.
func TestRepeatedLongTextsAreCopiedInParts(t *testing.T) {
	const budget, rows = 16 << 20, 2000
	const repeated = "(SELECT s, UNNEST(RANGE(1000)) j FROM t WHERE i < 2)"
	for _, threads := range []int{2, 64} {
		e := OpenEngine(t, Options{Threads: threads, Memory: budget})
		RowsOf(t, e, "CREATE TABLE t AS SELECT i, REPEAT(MD5(i::TEXT), 3000) s FROM range(40) r(i)")
		for _, query := range []string{
			"SELECT s, j FROM " + repeated,
			"SELECT s, ROW_NUMBER() OVER () FROM " + repeated,
		} {
			n := 0
			if held := heldWhile(func() { n = countRows(t, e, query) }); held > 4*budget || n != rows {
				t.Errorf("%s with %d threads: %d rows in %d MB", query, threads, n, held>>20)
			}
		}
	}
}

func TestSortSpillsKeysWithALongCommonPrefix(t *testing.T) {
	const rows = 600
	e := OpenEngine(t, Options{Threads: 2, Memory: 8 << 20})
	for _, keys := range []int{2, rows} {
		query := fmt.Sprintf("SELECT REPEAT('x', 30000) || (i %% %d) s FROM range(%d) r(i) ORDER BY s", keys, rows)
		if n := countRows(t, e, query); n != rows {
			t.Errorf("%d keys: %d rows", keys, n)
		}
	}
}

func TestLongTextsOfOtherNodesWaitOnDisk(t *testing.T) {
	const budget, rows = 16 << 20, 1200
	nodes := OpenNodes(t, 2, 1, Options{Threads: 16, Memory: budget})
	CreateOn(t, fmt.Sprintf("CREATE TABLE t AS SELECT i FROM range(%d) r(i)", rows), rows/4, nodes[0])
	ForcePlans(nodes)
	for _, query := range []string{
		"SELECT REPEAT(MD5(i::TEXT), 3000) FROM t",
		"SELECT DISTINCT REPEAT(MD5(i::TEXT), 1000) FROM t",
	} {
		if n := countRows(t, nodes[0], query); n != rows {
			t.Errorf("%s: %d rows", query, n)
		}
	}
}

// The workers would together need twice the budget, and can no longer start again.
func TestManyThreadsStreamRowsThatAreTooLargeForAll(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 64, Memory: 64 << 20})
	CreateOn(t, "CREATE TABLE t AS SELECT i FROM range(4000) r(i)", 100, e)
	query := "SELECT REPEAT(MD5(i::TEXT), IF(i < 2000, 1, 250000)) FROM t WHERE i % 100 = 0"
	if n := countRows(t, e, query); n != 40 {
		t.Errorf("%d rows", n)
	}
}

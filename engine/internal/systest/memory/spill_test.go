package memory

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// tooLarge returns queries that keep all rows of table w.
func tooLarge(rows int) []string {
	return []string{
		"SELECT COUNT(*), SUM(m), SUM(LENGTH(g)), SUM(a) FROM (SELECT MEDIAN(f) m, GROUP_CONCAT(s) g, FIRST(id) a FROM w GROUP BY id % 100003, s || i)",
		"SELECT k, COUNT(DISTINCT id || ' of the rows'), SUM(i) FROM w GROUP BY k ORDER BY k",
		largeSort(rows),
		fmt.Sprint("SELECT id FROM (FROM w UNION FROM w) ORDER BY f DESC, id LIMIT 5 OFFSET ", rows*5/6),
		"SELECT COUNT(*), SUM(a.f * b.i), MAX(a.s || b.s) FROM w a FULL JOIN w b ON a.id * 1000 = b.id * 2000 AND a.k = b.k",
		"SELECT SUM(id * n), SUM(l) FROM (SELECT id, ROW_NUMBER() OVER v n, LAG(i) OVER v l FROM w WINDOW v AS (PARTITION BY f ORDER BY k))",
		"WITH r AS (SELECT id, RAND() x, RAND() y, RAND() z FROM w) SELECT COUNT(*) FROM r JOIN r o USING (id, x, y, z)",
	}
}

func largeSort(rows int) string {
	return fmt.Sprint("SELECT * FROM w ORDER BY k DESC, s || i OFFSET ", rows-10)
}

// littleMemory is too little for the queries of tooLarge(spilledRows).
const littleMemory, spilledRows = 12 << 20, 300_000

// withWindowTable opens an engine with a directory and table w.
func withWindowTable(t *testing.T, rows int, o Options) *Engine {
	o.Dir = t.TempDir()
	o.Threads = 2
	e := OpenEngine(t, o)
	if rows < spilledRows {
		Core(e).ChunkRows = rows / 10
	}
	MakeWindowTable(t, e, rows)
	return e
}

func checkNothingLeft(t *testing.T, e *Engine, memory int64) {
	t.Helper()
	left, _ := filepath.Glob(filepath.Join(Core(e).Space.Dir, "eau2-spool-*"))
	if now, disk := MemoryUsed(e), Core(e).Space.Used(); now != memory || disk != 0 || left != nil {
		t.Errorf("%d bytes of memory, %d of disk and files %v are left", now-memory, disk, left)
	}
}

// Only in a long run are the rows beyond the budget. In the others, all operators are told to
// spill.
func TestRowsBeyondMemoryGiveTheSameAnswers(t *testing.T) {
	t.Parallel()
	rows := testsize.Of(300, 3000, spilledRows)
	forced := testsize.Of(1, 1, 0)
	large := withWindowTable(t, rows, Options{Memory: 1 << 30})
	small := withWindowTable(t, rows, Options{Memory: littleMemory})
	shared := withWindowTable(t, rows, Options{Memory: 4 * littleMemory})
	nodes := OpenNodes(t, 2, 1, Options{Memory: 2 * littleMemory, Threads: 2})
	Core(nodes[0]).ChunkRows = rows / 30
	MakeWindowTable(t, nodes[0], rows)
	for _, e := range []*Engine{small, shared, nodes[0], nodes[1]} {
		Core(e).Trial.Spill = forced
	}
	want := map[string]string{}
	check := func(name string, e *Engine, q string) {
		if got := Text(t, e, q, false); got != want[q] || strings.Contains(got, "error") {
			t.Errorf("%s: %s\n%.200s\nwant %.200s", name, q, got, want[q])
		}
	}
	for _, q := range tooLarge(rows) {
		want[q] = Text(t, large, q, false)
		if !strings.Contains(q, "OVER") { // on several nodes peers have no order
			check("2 nodes", nodes[0], q)
		}
	}
	t.Run("alone", func(t *testing.T) {
		before := MemoryUsed(small)
		for _, q := range tooLarge(rows) {
			check("alone", small, q)
			plan := Text(t, small, "EXPLAIN ANALYZE "+q, false)
			if !strings.Contains(plan, "MB to disk") && !strings.Contains(plan, " passes") {
				t.Errorf("%s needed neither the disk nor several passes:\n%s", q, plan)
			}
		}
		checkNothingLeft(t, small, before)
	})
	var all sync.WaitGroup
	for _, q := range tooLarge(rows) {
		all.Go(func() { check("all at once", shared, q) })
	}
	all.Wait()
}

func TestASortBeyondItsBudgetSpills(t *testing.T) {
	t.Parallel()
	const rows = spilledRows / 6
	e := withWindowTable(t, rows, Options{Memory: littleMemory / 6})
	spills := CountSpills(t, e)
	SameAnswer(t, e, withWindowTable(t, rows, Options{}), largeSort(rows))
	if spills.Load() == 0 {
		t.Error("the sort did not use the disk")
	}
}

// failingDisk calls fault after each write to a file.
type failingDisk struct {
	*os.File
	fault func(f *os.File, at int64) error
}

func (d failingDisk) WriteAt(b []byte, at int64) (int, error) {
	n, err := d.File.WriteAt(b, at)
	return n, cmp.Or(err, d.fault(d.File, at+int64(n/2)))
}

func TestTroubleWithTheDiskLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	scale := testsize.Of(6, 6, 1)
	tableRows := spilledRows / scale
	e := withWindowTable(t, tableRows, Options{Memory: littleMemory / int64(scale), TempLimit: 1 << 20})
	space, before, dir := Core(e).Space, MemoryUsed(e), t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	fails := func(want string) {
		t.Helper()
		rows, err := e.Query(ctx, largeSort(tableRows))
		if err == nil {
			rows.Next()
			err = rows.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
		checkNothingLeft(t, e, before)
	}
	with := func(fault func(*os.File, int64) error) {
		space.Create = func() (spool.Storage, error) {
			f, err := os.CreateTemp(dir, "")
			return failingDisk{f, fault}, err
		}
	}
	fails("their limit of 1 MB")
	space.Limit, space.Dir = 1<<30, filepath.Join(dir, "missing")
	fails("missing")
	with(func(*os.File, int64) error { return syscall.ENOSPC })
	fails("no space left")
	with(func(f *os.File, at int64) error { _, err := f.WriteAt([]byte("damage"), at); return err })
	fails("checksum")
	with(func(*os.File, int64) error { cancel(); return nil })
	fails("cancel")
}

func TestAQueryThatEndsEarlyReadsTheBeginningOfAFile(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	path := WriteFile(t, "long.csv", "id\n"+strings.Repeat("1000000\n", 100_000)+"7\n"+strings.Repeat("1000000\n", 2_100_000)+"8\n")
	for _, id := range []string{"7", "8"} {
		time.Sleep(60 * time.Millisecond) // a file that has just changed is not kept
		got := Text(t, e, "FROM '"+path+"' WHERE id = "+id+" LIMIT 1", false)
		if whole := Core(e).HasCached(path); !strings.Contains(got, "\n"+id) || whole != (id == "8") {
			t.Errorf("row %s: %q; the whole file was read: %v", id, got, whole)
		}
	}
}

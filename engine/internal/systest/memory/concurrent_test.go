package memory

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// These keep most of sharedMemory. The list of the first cannot spill.
const (
	sharedMemory = 24 << 20
	longList     = "SELECT LENGTH(GROUP_CONCAT('the row with the number ' || i)) FROM RANGE(130000) r(i)"
	manyGroups   = "SELECT COUNT(*), SUM(n) FROM (SELECT 'row ' || i, COUNT(*) n FROM RANGE(120000) r(i) GROUP BY 1)"
	sortedRows   = "SELECT i, 'the row with the number ' || i FROM RANGE(90000) r(i) ORDER BY i * 7919 % 90001"
)

func TestQueriesThatFitAloneNeitherFailNorSpillTogether(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
	spills := CountSpills(t, e)
	queries := []string{longList, manyGroups}
	want := []string{Text(t, e, queries[0], false), Text(t, e, queries[1], false)}
	if strings.Contains(fmt.Sprint(want), "error") || spills.Load() > 0 {
		t.Fatal(want, spills.Load())
	}
	var clients sync.WaitGroup
	for i := range testsize.Of(6, 24, 200) {
		clients.Go(func() {
			if got := Text(t, e, queries[i%2], false); got != want[i%2] {
				t.Errorf("%s: %s", queries[i%2], got)
			}
		})
	}
	clients.Wait()
	if w := e.Waits(); w.MemoryTime == 0 || w.ForMemory+w.ForThread != 0 || MemoryUsed(e) != 0 {
		t.Errorf("%+v, and %d bytes are left", w, MemoryUsed(e))
	}
}

func TestOpenCursorsHoldUpNobody(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
	readCursors(t, openCursors(t, e, sortedRows, testsize.Of(2, 20, 60)), 90000)
	checkNothingLeft(t, e, 0)
}

func TestOpenCursorsWaitBetweenTheirPartitions(t *testing.T) {
	const spills = "SELECT i, 'the row with the number ' || i FROM RANGE(400000) r(i) ORDER BY i * 7919 % 400001"
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
	cursors := openCursors(t, e, spills, testsize.Of(4, 4, 20))
	// Nobody may have lacked the memory of the last one.
	fewAreLarge := fmt.Sprintf("SELECT COUNT(*) <= 1 FROM (SHOW QUERIES) WHERE memory > %d", sharedMemory/8)
	WaitFor(t, func() bool { return strings.HasSuffix(strings.TrimSpace(Text(t, e, fewAreLarge, false)), "true") })
	readCursors(t, cursors, 400000)
	checkNothingLeft(t, e, 0)
}

// openCursors reads the first row of a query count times, and runs longList after each.
func openCursors(t *testing.T, e *Engine, query string, count int) (cursors []*Rows) {
	want := Text(t, e, longList, false)
	for range count {
		rows, err := e.Query(t.Context(), query)
		if err != nil || !rows.Next() {
			t.Fatal(err, rows.Err())
		}
		cursors = append(cursors, rows)
		if got := Text(t, e, longList, false); got != want {
			t.Fatalf("beside %d cursors: %s", len(cursors), got)
		}
	}
	return cursors
}

// readCursors checks the other rows of queries that sort count rows as sortedRows does.
func readCursors(t *testing.T, cursors []*Rows, count int64) {
	for _, rows := range cursors {
		n := int64(1)
		for ; rows.Next(); n++ {
			if key := rows.Value(0).Int * 7919 % (count + 1); key < n || key > n+1 {
				t.Fatalf("row %d has the key %d", n, key)
			}
		}
		if err := rows.Close(); err != nil || n != count {
			t.Errorf("%d rows, %v", n, err)
		}
	}
}

func TestSleepersHoldUpNobody(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 1})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = ErrorOf(e.Query(ctx, "SELECT PG_SLEEP(3600 + i) FROM ("+sortedRows+" OFFSET 1)")) })
	// It keeps a fifth while it sleeps. The sort takes more, but too briefly to wait for that.
	WaitFor(t, func() bool { used, _ := e.MemoryUsed(); return used > sharedMemory/8 })
	RunAll(t, e, longList)
}

// hog is a statement that computes without end, and keeps at least some bytes.
type hog struct {
	query string
	bytes int64
}

var (
	smallHog = hog{"SELECT COUNT(*) FROM RANGE(1000000000000) a(i) " +
		"JOIN (SELECT i * 1000003 k FROM RANGE(200000) r(i)) b ON a.i * 3 + 1 = b.k", 9 << 20}
	// Beside this one, longList does not fit even with the overdraft.
	largeHog = hog{"SELECT COUNT(*), GROUP_CONCAT(CASE WHEN i < 260000 THEN 'the row with the number ' || i END) " +
		"FROM RANGE(1000000000000) r(i)", 19 << 20}
)

// start returns when h has its memory. It runs until stop is called.
func (h hog) start(t *testing.T, e *Engine) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = ErrorOf(e.Query(ctx, h.query)) })
	WaitFor(t, func() bool { used, _ := e.MemoryUsed(); return used >= h.bytes })
	return func() {
		cancel()
		running.Wait()
	}
}

func TestAWaitForMemoryIsVisibleAndCanBeEnded(t *testing.T) {
	e := OpenEngine(t, Options{Memory: sharedMemory, Threads: 2})
	stop := largeHog.start(t, e)
	defer stop()
	waiting := func() (id string) {
		WaitFor(t, func() bool {
			rows := RowsOf(t, e, "SHOW QUERIES")
			i := slices.IndexFunc(rows, func(row []Value) bool { return row[6].Str == "memory" })
			if i >= 0 {
				id = rows[i][0].Str
			}
			return i >= 0
		})
		return id
	}
	var reported atomic.Bool
	ctx := WithProgress(t.Context(), func(p Progress) { reported.CompareAndSwap(false, p.Waiting == "memory") })
	ended := make(chan error)
	go func() { ended <- ErrorOf(e.Query(ctx, "CREATE TABLE t AS "+longList)) }()
	id := waiting()
	WaitFor(t, reported.Load)
	RunAll(t, e, "KILL "+id)
	if err := <-ended; !errors.Is(err, ErrKilled) {
		t.Errorf("after KILL: %v", err)
	}

	RunAll(t, e, "SET statement_timeout = '50ms'")
	if err := ErrorOf(e.Query(t.Context(), longList)); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("after the time-out: %v", err)
	}
	RunAll(t, e, "RESET statement_timeout")

	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	client, summary := ServeTo(t, e, remote.ServeOptions{QueryLog: log}), ""
	go func() {
		r, err := client.Exec(t.Context(), "EXPLAIN ANALYZE "+longList)
		summary = r.Message
		ended <- err
	}()
	waiting()
	stop()
	if err := <-ended; err != nil || !strings.Contains(summary, " ms for memory") {
		t.Errorf("%s, %v", summary, err)
	}
	WaitFor(t, func() bool {
		lines, _ := os.ReadFile(log.Name())
		return strings.Contains(string(lines), `"memory_wait":`)
	})
}

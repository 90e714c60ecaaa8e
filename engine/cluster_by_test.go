package engine_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withSmallRuns runs f on one node and on three, whose runs have from 64 to 1,536 rows.
func withSmallRuns(t *testing.T, f func(t *testing.T, nodes []*Engine)) {
	run := func(t *testing.T, nodes ...*Engine) {
		for _, e := range nodes {
			Core(e).ChunkRows = 64
		}
		f(t, nodes)
	}
	t.Run("memory", func(t *testing.T) { run(t, OpenEngine(t, Options{})) })
	t.Run("directory", func(t *testing.T) { run(t, OpenEngine(t, Options{Dir: t.TempDir()})) })
	t.Run("3 nodes", func(t *testing.T) { run(t, OpenNodes(t, 3, 2, Options{Threads: 2})...) })
}

var prunedScan = regexp.MustCompile(`(\d+) of (\d+) chunks`)

// shareOfChunks returns the part of the chunks of the table t that a filter reads.
func shareOfChunks(t *testing.T, e *Engine, filter string) float64 {
	found := prunedScan.FindStringSubmatch(Text(t, e, "EXPLAIN SELECT * FROM t WHERE "+filter, false))
	if found == nil {
		return 1
	}
	read, _ := strconv.ParseFloat(found[1], 64)
	all, _ := strconv.ParseFloat(found[2], 64)
	return read / all
}

const createSorted = "CREATE TABLE t (k BIGINT, i BIGINT) CLUSTER BY (k)"

// appendScattered adds rows to the table of createSorted.
func appendScattered(t *testing.T, e *Engine, lo, hi int) {
	RunAll(t, e, fmt.Sprintf("INSERT INTO t SELECT i * 37 %% 101, i FROM range(%d, %d) r(i)", lo, hi))
}

func awaitSort(t *testing.T, e *Engine) {
	t.Helper()
	WaitFor(t, func() bool { return shareOfChunks(t, e, "k = 50") < 0.2 })
}

func TestClusterBySkipsChunksForKeysAndTimes(t *testing.T) {
	withSmallRuns(t, func(t *testing.T, nodes []*Engine) {
		e := nodes[0]
		for typ, key := range map[string]string{"BIGINT": "%s", "TEXT": "'tenant-' || (%s)"} {
			RunAll(t, e, "CREATE TABLE t (k "+typ+", ts TIMESTAMP) CLUSTER BY (k, ts)")
			for i := range 60 {
				const insert = "INSERT INTO t SELECT %s, TIMESTAMP '2024-01-01' + i * INTERVAL 1 MINUTE FROM range(%d, %d) r(i)"
				RunAll(t, nodes[i%len(nodes)], fmt.Sprintf(insert, fmt.Sprintf(key, "i * 37 % 1009"), 128*i, 128*i+128))
			}
			skips := func() bool {
				return shareOfChunks(t, e, "k = "+fmt.Sprintf(key, "500")) <= 0.1 &&
					shareOfChunks(t, e, "ts < TIMESTAMP '2024-01-01 02:00:00'") < 0.4
			}
			WaitFor(t, skips)
			RunAll(t, e, "VACUUM t")
			if !skips() {
				t.Errorf("VACUUM has spoilt the runs of a %s", typ)
			}
			Expect(t, e, "SELECT COUNT(*), COUNT(DISTINCT ts) FROM t => 7680 7680\nDROP TABLE t")
		}
	})
}

func TestClusterByChangesNoAnswer(t *testing.T) {
	const columns = "(i BIGINT, k TEXT, ts TIMESTAMP, d DECIMAL(30, 2), l BIGINT[])"
	const insert = "INSERT INTO @ SELECT i, 'k' || NULLIF(i * 7 % 31, 0), TIMESTAMP '2024-01-01' + i * INTERVAL 1 SECOND, " +
		"i % 17 - 8.25, [i, NULL] FROM range("
	withSmallRuns(t, func(t *testing.T, nodes []*Engine) {
		r, rows := NewRand(1), 0
		RunAll(t, nodes[0], "CREATE TABLE twin "+columns, "CREATE TABLE t "+columns+" CLUSTER BY (k, ts)",
			"CREATE TABLE h "+columns+" WITH (history = '1 day') CLUSTER BY (d)")
		for range testsize.Of(15, 30, 150) {
			e, more := nodes[r.IntN(len(nodes))], 1+r.IntN(300)
			change := fmt.Sprintf("%s%d, %d) r(i)", insert, rows, rows+more)
			switch r.IntN(12) {
			case 0:
				change = fmt.Sprint("DELETE FROM @ WHERE i % 7 = ", r.IntN(7))
			case 1:
				change = fmt.Sprint("DELETE FROM @ WHERE i < ", rows/4)
			case 2:
				change = fmt.Sprint("UPDATE @ SET k = 'moved', d = 1.5 WHERE i % 5 = ", r.IntN(5))
			case 3:
				change = "VACUUM @"
			case 4:
				RunAll(t, e, "ALTER TABLE t CLUSTER BY "+[]string{"NONE", "(d, k)", "(ts)", "(k)"}[r.IntN(4)])
			}
			rows += more
			var want string
			for _, table := range []string{"twin", "t", "h"} {
				RunAll(t, e, strings.Replace(change, "@", table, 1))
				got := fmt.Sprint(RowsOf(t, e, "SELECT * FROM "+table+" ORDER BY i"),
					RowsOf(t, e, "SELECT COUNT(*), SUM(d) FROM "+table+" WHERE k = 'k7' OR d = 0.75"))
				if table == "twin" {
					want = got
				} else if got != want {
					t.Fatalf("after %s, %s has\n%s\nand not\n%s", change, table, Head(got), Head(want))
				}
			}
		}
	})
}

// duringFirstSort gives e small runs, and makes its first sort call f. It counts the sorts.
func duringFirstSort(e *Engine, f func()) *atomic.Int64 {
	c, sorts := Core(e), new(atomic.Int64)
	c.ChunkRows = 64
	c.Node.SetRewriter(func(ctx context.Context, w *cluster.Writer, from *cluster.Table, lo, hi int, key []int) (*cluster.Table, error) {
		if sorts.Add(1) == 1 {
			f()
		}
		return c.Rewrite(ctx, w, from, lo, hi, key)
	}, c.FullChunkRows)
	return sorts
}

func TestClusterByLetsMergesGoOnDuringASort(t *testing.T) {
	e := OpenEngine(t, Options{})
	sorts := duringFirstSort(e, func() { <-t.Context().Done() })
	RunAll(t, e, createSorted)
	appendScattered(t, e, 0, 500)
	WaitFor(t, func() bool { return sorts.Load() == 1 })
	before := Core(e).Node.Vitals(t.Context()).Compactions
	for i := 500; i < 540; i++ {
		appendScattered(t, e, i, i+1)
	}
	WaitFor(t, func() bool { return Core(e).Node.Vitals(t.Context()).Compactions > before })
}

func TestClusterBySortsAgainAfterADeletion(t *testing.T) {
	e := OpenEngine(t, Options{})
	sorts := duringFirstSort(e, func() { Expect(t, e, "DELETE FROM t WHERE i < 10") })
	RunAll(t, e, createSorted)
	appendScattered(t, e, 0, 1000)
	awaitSort(t, e)
	Expect(t, e, "SELECT COUNT(*), MIN(i) FROM t => 990 10")
	if n := sorts.Load(); n != 2 {
		t.Errorf("the rows were sorted %d times", n)
	}
}

func TestClusterByLeavesTransactionsTheirSnapshots(t *testing.T) {
	withSmallRuns(t, func(t *testing.T, nodes []*Engine) {
		e := nodes[len(nodes)-1]
		RunAll(t, e, createSorted, "CREATE TABLE counts (n BIGINT)")
		reading := func(rows string) *Tx {
			tx, err := e.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { tx.Rollback() })
			Expect(t, tx, "SELECT COUNT(*) FROM t => "+rows)
			return tx
		}
		appendScattered(t, e, 0, 50)
		copies, deletes := reading("50"), reading("50")
		appendScattered(t, e, 50, 1000)
		current := reading("1000")
		awaitSort(t, e)

		RunAll(t, copies, "INSERT INTO counts SELECT COUNT(DISTINCT i) FROM t")
		if err := copies.Commit(); err != nil {
			t.Error(err)
		}
		if err := ErrorOf(deletes.Query(t.Context(), "DELETE FROM t")); !errors.Is(err, cluster.ErrConflict) {
			t.Errorf("a transaction that has not seen all sorted rows deletes with %v", err)
		}
		deletes.Rollback()
		appendScattered(t, e, 1000, 1010)
		RunAll(t, current, "DELETE FROM t WHERE i >= 500")
		if err := current.Commit(); err != nil {
			t.Error(err)
		}
		Expect(t, e, "SELECT n FROM counts => 50\nSELECT COUNT(*), COUNT(DISTINCT i) FROM t => 510 510")
	})
}

func TestClusterBySortsBeforeTheDirectoryCloses(t *testing.T) {
	o := Options{Dir: t.TempDir(), Memory: 32 << 20}
	e := OpenEngine(t, o)
	RunAll(t, e, createSorted)
	appendScattered(t, e, 0, 400_000)
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	if share := shareOfChunks(t, OpenEngine(t, o), "k = 20"); share > 0.1 {
		t.Errorf("one key reads %.2f of the chunks", share)
	}
}

func TestClusterBySortsALargeTableOnAllNodes(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{Threads: 2})
	for _, e := range nodes {
		Core(e).ChunkRows = 0
	}
	RunAll(t, nodes[0], "CREATE TABLE t CLUSTER BY (k) AS SELECT i * 37 % 101 AS k, i FROM range(300000) r(i)")
	awaitSort(t, nodes[0])
	Expect(t, nodes[0], "SELECT COUNT(DISTINCT i) FROM t WHERE k = i * 37 % 101 => 300000")
}

func TestClusterByFollowsItsTable(t *testing.T) {
	onEachDB(t, func(t *testing.T, db DB) {
		paths := strings.NewReplacer("$file", WriteFile(t, "a.sor", "<7><2>\n<5><3>\n<6><4>\n"),
			"$place", filepath.Join(t.TempDir(), "backups"))
		Expect(t, db, paths.Replace(`
			LOAD '$file' INTO t (a, b) CLUSTER BY (c) => error: t has no column c
			LOAD '$file' INTO t (a, b) CLUSTER BY (A, b)
			LOAD '$file' INTO t WITH (append = true) CLUSTER BY (a) => error: has no CLUSTER BY
			SELECT a FROM t => 5; 6; 7
			INSERT INTO t VALUES (4, 9)
			VACUUM t
			SELECT a FROM t => 4; 5; 6; 7
			DELETE FROM t WHERE a = 4
			CREATE TABLE IF NOT EXISTS t CLUSTER BY (b) AS SELECT 1 AS b
			ALTER TABLE t RENAME a TO cluster
			CREATE TABLE cluster (LIKE t INCLUDING ALL)
			SHOW CREATE TABLE cluster => cluster CREATE TABLE cluster (cluster INT, b INT) CLUSTER BY (cluster, b)
			CREATE OR REPLACE TABLE cluster CLUSTER BY (b) AS SELECT cluster, b FROM t cluster
			SELECT cluster FROM cluster => 7; 5; 6
			ALTER TABLE t DROP cluster => warning: no longer clustered by cluster
			BACKUP INTO '$place'
			RESTORE TABLE t AS u FROM '$place'
			SHOW CREATE TABLE u => u CREATE TABLE u (b INT) CLUSTER BY (b)
			ALTER TABLE t CLUSTER BY NONE
			SHOW CREATE TABLE t => t CREATE TABLE t (b INT)
			ALTER TABLE t CLUSTER BY (b, B) => error: twice
			ALTER TABLE t CLUSTER BY () => error: the name of a column
			ALTER TABLE t CLUSTER BY (b DESC) => error: expected , or )
			CREATE TABLE v (l INT[]) CLUSTER BY (l) => error: nested column l
			CREATE TABLE v (d DATE) CLUSTER BY (d) WITH (retain = '1 day', retain_by = d)
			SHOW CREATE TABLE v => v CREATE TABLE v (d DATE) CLUSTER BY (d) WITH (retain = '1 day', retain_by = d)`))
	})
}

func TestClusterBySortsACommitWithoutTheLock(t *testing.T) {
	file := WriteFile(t, "a.sor", strings.Repeat("<7><2>\n<5><3>\n", 150))
	for _, options := range []string{"append", "append, once"} {
		e := OpenEngine(t, Options{})
		duringFirstSort(e, func() { Expect(t, e, "INSERT INTO t VALUES (9, 9)") })
		RunAll(t, e, createSorted+" WITH (history = '1 day')", "LOAD '"+file+"' INTO t WITH ("+options+")")
		Expect(t, e, "SELECT COUNT(*) FROM t => 301\nSELECT k FROM t LIMIT 3 => 9; 5; 5")
	}
}

func TestClusterByCommitsNothingIfItsSortIsCancelled(t *testing.T) {
	e := OpenEngine(t, Options{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	duringFirstSort(e, cancel)
	if ErrorOf(e.Query(ctx, "CREATE TABLE t CLUSTER BY (k) AS SELECT 1 AS k")) == nil {
		t.Error("the statement has succeeded")
	}
	Expect(t, e, "SELECT k FROM t => error: unknown table")
}

func TestClusterByChecksItsKeyBeforeTheRows(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `
		CREATE TABLE t CLUSTER BY (c) AS SELECT 9223372036854775800 + i AS a FROM range(99) r(i) => error: no column c
		LOAD '`+WriteFile(t, "a.sor", "<7\n")+`' INTO t (a) CLUSTER BY (c) => error: no column c`)
}

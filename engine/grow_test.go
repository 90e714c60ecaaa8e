package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestAppendFromGo(t *testing.T) {
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, {OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		if _, err := nodes[0].Append(t.Context(), "t"); !errors.Is(err, ErrNoTable) {
			t.Errorf("append to no table: %v", err)
		}
		if _, err := nodes[0].FromSlices(t.Context(), "t", FrameSlices(0, 10)...); err != nil {
			t.Fatal(err)
		}
		for i := 10; i < 40; i += 10 {
			w, err := nodes[i%len(nodes)].Append(t.Context(), "t")
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(w.Row(FrameRow(i)...), w.Slices(FrameSlices(i+1, i+10)...)); err != nil {
				t.Fatal(err)
			}
			CheckFrame(t, nodes, "t", i)
			if err := w.Commit(t.Context()); err != nil {
				t.Fatal(err)
			}
			CheckFrame(t, nodes, "t", i+10)
		}
		w, err := nodes[0].Append(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Row(1); err == nil {
			t.Error("a row with too few values was appended")
		}
		if err := w.Abort(); err != nil {
			t.Error(err)
		}
		CheckFrame(t, nodes, "t", 40)
	}
}

func TestInsertIntoATableThatIsReplacedMeanwhile(t *testing.T) {
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 2, 2, Options{})} {
		for change, want := range map[string]string{
			"DROP TABLE t": "table t was dropped or replaced meanwhile",
			"CREATE OR REPLACE TABLE t AS SELECT 5 m": "table t was dropped or replaced meanwhile",
			"CREATE OR REPLACE TABLE t AS SELECT 5 n": "", // it has the same columns
			"ALTER TABLE t RENAME TO u":               "",
		} {
			RowsOf(t, nodes[0], "CREATE TABLE t AS SELECT 1 n")
			var changing sync.WaitGroup
			testDuring = func() {
				changing.Go(func() { Expect(t, nodes[len(nodes)-1], change) })
				if !strings.HasPrefix(change, "ALTER") { // that waits for the insert
					changing.Wait()
				}
			}
			_, err := nodes[0].Exec(t.Context(), "INSERT INTO t SELECT TEST_DURING(2)")
			changing.Wait()
			if (err != nil) != (want != "") || err != nil && (!strings.Contains(err.Error(), want) || !errors.Is(err, ErrNoTable)) {
				t.Errorf("%s: %v", change, err)
			}
			RowsOf(t, nodes[0], "DROP TABLE IF EXISTS t")
		}
		if got := RowsOf(t, nodes[0], "SELECT COUNT(*) FROM u")[0][0].Int; got != 2 {
			t.Errorf("the table with another name has %d rows", got)
		}
	}
}

// TestQueriesWhileATableGrows checks that a query sees whole appends only, and never fewer than
// those before it.
func TestQueriesWhileATableGrows(t *testing.T) {
	t.Parallel()
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, {OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		RowsOf(t, nodes[0], "CREATE TABLE t (node INT, s STRING)")
		appends := testsize.Of(10, 40, 40)
		var all sync.WaitGroup
		for i, e := range nodes {
			all.Go(func() {
				for k := range appends {
					if _, err := e.Exec(t.Context(), "INSERT INTO t VALUES (?, ?), (?, ?)", i, fmt.Sprint(k%7), i, "x"); err != nil {
						t.Error(err)
						return
					}
					rows := RowsOf(t, e, "SELECT COUNT(*), SUM(CASE WHEN s = 'x' THEN 1 ELSE 0 END), SUM(CASE WHEN node = ? THEN 1 ELSE 0 END) FROM t", i)[0]
					if rows[0].Int != 2*rows[1].Int || rows[2].Int != int64(2*k+2) {
						t.Errorf("after append %d: %v", k, rows)
					}
				}
			})
		}
		all.Wait()
		for _, e := range nodes {
			got := Text(t, e, "SELECT s, COUNT(*) n FROM t GROUP BY s HAVING n = "+fmt.Sprint(appends*len(nodes)), false)
			if !strings.Contains(got, "'x'") {
				t.Error(got)
			}
		}
	}
}

// TestQueriesWhileATableIsReplaced checks that a name always stands for the old or the new table.
func TestQueriesWhileATableIsReplaced(t *testing.T) {
	t.Parallel()
	replacements := testsize.Of(8, 30, 30)
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, {OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		RowsOf(t, nodes[0], "CREATE TABLE t AS SELECT 0 n, 'a' s")
		RowsOf(t, nodes[0], "CREATE VIEW v AS SELECT MAX(n) last, COUNT(*) n FROM t")
		done := make(chan struct{})
		var reading sync.WaitGroup
		for _, e := range nodes {
			reading.Go(func() {
				for last := int64(0); ; {
					select {
					case <-done:
						return
					default:
					}
					row := RowsOf(t, e, "SELECT last, n FROM v")[0]
					if row[0].Int < last || row[1].Int != row[0].Int+1 {
						t.Errorf("after %d come %v", last, row)
					}
					last = row[0].Int
				}
			})
		}
		for i := range replacements {
			RowsOf(t, nodes[i%len(nodes)], "CREATE OR REPLACE TABLE t AS SELECT n, s FROM t UNION ALL SELECT MAX(n) + 1, 'b' FROM t")
		}
		close(done)
		reading.Wait()
		if got := RowsOf(t, nodes[0], "SELECT COUNT(*), MAX(n) FROM t")[0]; got[0].Int != int64(replacements+1) || got[1].Int != int64(replacements) {
			t.Error(got)
		}
	}
}

package sqltest

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// gates has a channel for each argument of the SQL function AT_GATE, which waits until that is
// closed.
var (
	gates    sync.Map
	lastGate atomic.Int64
	_        = RegisterFunc("at_gate", func(gate int64) (int64, error) {
		open, _ := gates.Load(gate)
		<-open.(chan struct{})
		return 1, nil
	})
)

// newSQLGate returns an argument for AT_GATE, and the function that lets it return.
func newSQLGate() (gate int64, open func()) {
	gate, c := lastGate.Add(1), make(chan struct{})
	gates.Store(gate, c)
	return gate, func() { close(c) }
}

// startStatement runs a statement until it ends or waits. The channel gets its error.
func startStatement(t *testing.T, db Querier, text string) chan error {
	done := make(chan error, 1)
	go func() {
		_, err := Finish(db.Query(t.Context(), text))
		done <- err
	}()
	synctest.Wait()
	return done
}

func TestARunningInsertSurvivesChangesOfItsTable(t *testing.T) {
	for change, want := range map[string]string{
		"VACUUM t":                            "1 10 100",
		"UPDATE t SET x = 5":                  "1 10 100",
		"TRUNCATE t":                          "1 10 100",
		"CREATE OR REPLACE TABLE t AS FROM t": "1 10 100",
		"CREATE OR REPLACE TABLE t AS SELECT *, x + y AS z FROM t": "1 10 100 110",
		"ALTER TABLE t ADD z INT DEFAULT 7":                        "1 10 100 7",
		"ALTER TABLE t DROP x, ADD z INT":                          "1 100 NULL",
		"ALTER TABLE t RENAME x TO w":                              "1 10 100",
		"ALTER TABLE t ALTER x TYPE INT USING x + 1":               "1 11 100",
	} {
		for _, count := range []int{1, 3} {
			t.Run(fmt.Sprint(change, " on ", count), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					nodes := OpenNodes(t, count, 2, Options{})
					RowsOf(t, nodes[0], "CREATE TABLE t (id INT, x INT, y INT)")
					RowsOf(t, nodes[0], "INSERT INTO t VALUES (-1, 0, 0), (-2, 0, 0)")
					RowsOf(t, nodes[0], "DELETE FROM t WHERE id = -2")
					gate, open := newSQLGate()
					insert := startStatement(t, nodes[0], fmt.Sprintf("INSERT INTO t SELECT AT_GATE(i), 10, 100 FROM RANGE(%d, %[1]d + 1) r(i)", gate))
					changed := startStatement(t, nodes[count-1], change)
					RowsOf(t, nodes[0], "INSERT INTO t (id) VALUES (-3)") // it waits for neither
					open()
					if err := errors.Join(<-insert, <-changed); err != nil {
						t.Fatal(err)
					}
					rows := RowsOf(t, nodes[count-1], "FROM t WHERE id = 1")
					if len(rows) != 1 || fmt.Sprint(Cells(rows[0])) != "["+want+"]" {
						t.Errorf("the new rows are %v, want %s", rows, want)
					}
				})
			})
		}
	}
}

// A TableWriter may stay open for any time, so ALTER TABLE does not wait for it. Its rows must not
// join the group commit of INSERTs with the new columns.
func TestAWriterFromBeforeAnAlterCommitsWithNoInsert(t *testing.T) {
	e, ctx := OpenEngine(t, Options{Dir: t.TempDir()}), t.Context()
	RowsOf(t, e, "CREATE TABLE t (id INT, x INT, y INT)")
	var writers []*TableWriter
	for range 40 {
		w, err := e.Append(ctx, "t")
		if err == nil {
			err = w.Row(1, 10, 100)
		}
		if err != nil {
			t.Fatal(err)
		}
		writers = append(writers, w)
	}
	RowsOf(t, e, "ALTER TABLE t DROP x, ADD z INT")
	var all sync.WaitGroup
	for _, w := range writers {
		all.Go(func() {
			if _, err := e.Exec(ctx, "INSERT INTO t (id) VALUES (0)"); err != nil {
				t.Error(err)
			}
		})
		all.Go(func() {
			if err := w.Commit(ctx); !errors.Is(err, ErrNoTable) {
				t.Errorf("the commit: %v", err)
			}
		})
	}
	all.Wait()
	if got := RowsOf(t, e, "SELECT COUNT(*), COUNT(y) FROM t")[0]; got[0].Int != 40 || got[1].Int != 0 {
		t.Errorf("rows and values of y: %v", got)
	}
}

// A retry locks each table that it reads. If it read a and then waited for b, an INSERT into a
// would hold its snapshot back, and each change of b would make it fail again.
func TestARetryLocksItsTablesBeforeItReadsThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		gate, open := newSQLGate()
		RowsOf(t, e, fmt.Sprint("CREATE TABLE a AS SELECT 0 AS n, ", gate, " AS gate"))
		RowsOf(t, e, "CREATE TABLE b AS SELECT 0 AS n")
		update := startStatement(t, e, "UPDATE a SET n = AT_GATE(gate) + (SELECT MAX(n) FROM b)")
		RowsOf(t, e, "UPDATE b SET n = 10")
		holder, next := NewConn(e), NewConn(e) // they take turns with the lock of b
		defer holder.Close()
		defer next.Close()
		RowsOf(t, holder, "BEGIN")
		RowsOf(t, holder, "UPDATE b SET n = 10")
		open()
		for round := 0; len(update) == 0; round++ {
			if round == 5 {
				t.Error("the UPDATE starves")
				break
			}
			synctest.Wait()
			RowsOf(t, next, "BEGIN")
			locked := startStatement(t, next, "UPDATE b SET n = 10")
			RowsOf(t, e, fmt.Sprint("INSERT INTO a VALUES (0, ", gate, ")"))
			RowsOf(t, holder, "COMMIT")
			if err := <-locked; err != nil {
				t.Fatal(err)
			}
			holder, next = next, holder
			synctest.Wait()
		}
		RowsOf(t, holder, "ROLLBACK")
		if err := <-update; err != nil {
			t.Fatal(err)
		}
		if got := RowsOf(t, e, "SELECT MAX(n) FROM a")[0][0]; got.Int != 11 {
			t.Errorf("n is %v", got)
		}
	})
}

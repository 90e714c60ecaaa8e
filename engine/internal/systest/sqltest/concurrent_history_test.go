package sqltest

import (
	"fmt"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// insertBehind runs a statement ten times at once, while a transaction holds the lock of a table t
// with a history. That then ends with some statements.
func insertBehind(t *testing.T, insert string, end ...string) *Engine {
	e := OpenEngine(t, Options{})
	holder := NewConn(e)
	RunAll(t, holder, "CREATE TABLE t (n INT) WITH (history = '1 day')", "BEGIN", "FROM t FOR UPDATE")
	var all sync.WaitGroup
	for range 10 {
		all.Go(func() {
			if _, err := e.Exec(t.Context(), insert); err != nil {
				t.Error(err)
			}
		})
	}
	synctest.Wait()
	RunAll(t, holder, end...)
	all.Wait()
	return e
}

// holdCommits makes the commits to table t wait until release, as retention does.
func holdCommits(t *testing.T, e *Engine) (release func()) {
	tx := Core(e).Node.Begin()
	if err := tx.LockForMaintenance(t.Context(), "t"); err != nil {
		t.Fatal(err)
	}
	return tx.Rollback
}

func TestWaitingInsertsShareAVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		RunAll(t, e, "CREATE TABLE t (n INT) WITH (history = '1 day')")
		release := holdCommits(t, e)
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { Expect(t, e, "INSERT INTO t VALUES (1)") })
		}
		synctest.Wait()
		release()
		all.Wait()
		versions, rows := len(RowsOf(t, e, "SHOW HISTORY t")), answer(t, e, "SELECT COUNT(*) FROM t")
		if versions > 3 || rows != "10" {
			t.Errorf("%s rows in %d versions", rows, versions)
		}
	})
}

func TestWaitingInsertsOutliveAnAlter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := insertBehind(t, "INSERT INTO t (n) VALUES (1)", "ALTER TABLE t ADD m INT DEFAULT 2", "COMMIT")
		if sum := answer(t, e, "SELECT SUM(n + m) FROM t"); sum != "30" {
			t.Errorf("the sum is %s", sum)
		}
	})
}

func TestWaitingInsertsThatReadTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := insertBehind(t, "INSERT INTO t SELECT COUNT(*) FROM t", "COMMIT")
		if different := answer(t, e, "SELECT COUNT(DISTINCT n) FROM t"); different != "10" {
			t.Errorf("%s different numbers", different)
		}
	})
}

func TestAReadAfterAnInsertDoesNotConflictWithOtherInserts(t *testing.T) {
	for _, option := range []string{"", " WITH (history = '1 day')"} {
		synctest.Test(t, func(t *testing.T) {
			e := OpenEngine(t, Options{})
			a, b := NewConn(e), NewConn(e)
			RunAll(t, a, "CREATE TABLE t (n INT)"+option, "BEGIN", "INSERT INTO t VALUES (1)")
			RunAll(t, b, "BEGIN", "INSERT INTO t VALUES (2)", "COMMIT")
			if rows := RowsOf(t, a, "FROM t"); len(rows) != 2 {
				t.Errorf("the transaction reads %v", rows)
			}
			RunAll(t, a, "COMMIT")
		})
	}
}

func TestTwoTransactionsThatBeginWithInsertsBothCommit(t *testing.T) {
	for _, option := range []string{"", " WITH (history = '1 day')"} {
		for _, next := range []string{
			"FROM t", "SHOW TABLES", "UPDATE t SET n = n", "LOCK TABLE t", "ALTER TABLE t ADD COLUMN IF NOT EXISTS m INT",
		} {
			synctest.Test(t, func(t *testing.T) {
				e := OpenEngine(t, Options{})
				a, b := NewConn(e), NewConn(e)
				RunAll(t, a, "CREATE TABLE t (n INT)"+option, "BEGIN", "INSERT INTO t VALUES (1)")
				RunAll(t, b, "BEGIN", "INSERT INTO t VALUES (2)")
				var both sync.WaitGroup
				for _, c := range []*Conn{a, b} {
					both.Go(func() {
						RunAll(t, c, next)
						time.Sleep(20 * time.Second)
						RunAll(t, c, "COMMIT")
					})
					time.Sleep(10 * time.Second) // longer than a wait that may be a deadlock
				}
				both.Wait()
				if sum := answer(t, e, "SELECT SUM(n) FROM t"); sum != "3" {
					t.Errorf("with %s, the sum is %s", next, sum)
				}
			})
		}
	}
}

func TestWaitingInsertsThatReadOutliveAnAlter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := insertBehind(t, "INSERT INTO t (n) SELECT COUNT(*) FROM t", "ALTER TABLE t ADD m INT DEFAULT 2", "COMMIT")
		if sum := answer(t, e, "SELECT SUM(n + m) FROM t"); sum != "65" {
			t.Errorf("the sum is %s", sum)
		}
	})
}

// BenchmarkAfterManyCommits times a commit, a query and a start after N and 10 N commits. Its
// DELETE stands for retention, which would run only once a minute.
func BenchmarkAfterManyCommits(b *testing.B) {
	o, n, commits := Options{Dir: b.TempDir()}, testsize.Of(100, 100, 10_000), 0
	e := OpenEngine(b, o)
	RunAll(b, e, "CREATE TABLE t (n INT, host TEXT) WITH (history = '7 days')")
	commit := func() {
		commits++
		RunAll(b, e, fmt.Sprintf("INSERT INTO t VALUES (%d, 'host %d')", commits, commits%7))
		if commits%(n/20) == 0 {
			RunAll(b, e, fmt.Sprint("DELETE FROM t WHERE n < ", commits-n/2))
		}
	}
	query := func() { RowsOf(b, e, "SELECT host, SUM(n) FROM t GROUP BY host") }
	restart := func() {
		e.Close()
		e = OpenEngine(b, o)
		query()
	}
	for _, total := range []int{n, 10 * n} {
		report := func(name string, times int, f func()) {
			began := time.Now()
			for range times {
				f()
			}
			b.ReportMetric(1e3*time.Since(began).Seconds()/float64(times), fmt.Sprintf("ms/%s@%d", name, total))
		}
		for commits < total-n/10 {
			commit()
		}
		report("commit", n/10, commit)
		report("query", 200, query)
		report("start", 20, restart)
		files, err := os.ReadDir(o.Dir)
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(len(files)), fmt.Sprint("files@", total))
	}
}

func TestASharedVersionNamesAllItsUsers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{History: "1 day"})
		RunAll(t, e, "CREATE TABLE t (n INT)", "CREATE ROLE ann", "CREATE ROLE bo", "GRANT INSERT ON t TO ann, bo")
		release := holdCommits(t, e)
		var all sync.WaitGroup
		for _, role := range []string{"ann", "bo", "ann", "bo"} {
			conn, err := NewSession(t.Context(), e)
			if err != nil {
				t.Fatal(err)
			}
			all.Go(func() {
				defer conn.Close()
				Expect(t, conn, "SET ROLE "+role+"\nINSERT INTO t VALUES (1)")
			})
			synctest.Wait()
		}
		release()
		all.Wait()
		Expect(t, e, "SELECT h.user FROM (SHOW HISTORY) h => eau2 as ann, eau2 as bo")
	})
}

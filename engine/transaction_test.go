package engine_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"golang.org/x/sync/errgroup"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// converse runs lines of the form "statement => what its answer contains". Without an arrow, the
// statement must succeed. Rows are separated by slashes.
func converse(t *testing.T, q Querier, lines ...string) {
	t.Helper()
	for _, line := range lines {
		text, want, _ := strings.Cut(line, " => ")
		got := strings.ReplaceAll(Text(t, q, text, false), "\n", "/")
		if !strings.Contains(got, want) || strings.HasPrefix(got, "error") != strings.HasPrefix(want, "error") {
			t.Fatalf("%s gives %s, want %s", text, got, want)
		}
	}
}

// hereAndThere runs f on an engine, and on a client of another.
func hereAndThere(t *testing.T, f func(t *testing.T, db DB)) {
	t.Run("embedded", func(t *testing.T) { f(t, OpenEngine(t, Options{})) })
	t.Run("remote", func(t *testing.T) { f(t, ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})) })
}

// inTx runs statements in one transaction, again after each conflict.
func inTx(ctx context.Context, e *Engine, texts ...string) error {
	for {
		tx, err := e.Begin(ctx)
		if err != nil {
			return err
		}
		for _, text := range texts {
			if err == nil {
				_, err = tx.Exec(ctx, text)
			}
		}
		if err == nil {
			err = tx.Commit()
		}
		tx.Rollback()
		if !errors.Is(err, ErrConflict) {
			return err
		}
	}
}

func TestOnlyATransactionSeesItsChanges(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		const sum = "SELECT SUM(x) FROM t"
		c := NewConn(db)
		converse(t, c, "CREATE TABLE t AS SELECT 1 AS x", sum+" => /1/", sum, "BEGIN", "INSERT INTO t VALUES (2)", sum+" => /3/",
			"CREATE TABLE u AS FROM t", "CREATE TABLE IF NOT EXISTS U (y INT) => exists already", "CREATE VIEW v AS FROM U",
			"CREATE MACRO twice(x) AS 2 * x", "SELECT SUM(twice(x)) FROM v => /6/", "SHOW TABLES => /'u' |",
			"LOAD '"+WriteFile(t, "l.csv", "a,b\n5,6\n")+"' INTO l", "SELECT a FROM l => /5/")
		dir := filepath.Join(t.TempDir(), "backup")
		converse(t, c, "BACKUP TO '"+dir+"' => 3 tables")
		converse(t, OpenEngine(t, Options{Dir: dir}), sum+" => /3/")
		if tables, err := c.Tables(t.Context()); len(tables) != 4 || err != nil || !c.InTransaction() {
			t.Errorf("tables %v, %v", tables, err)
		}
		converse(t, db, sum+" => /1/", "FROM u => error", "FROM l => error", "BEGIN => error: line 1, column 1: BEGIN is not possible")
		converse(t, c, "ROLLBACK", sum+" => /1/", "FROM v => error", "BEGIN", "ALTER TABLE t RENAME TO w", "INSERT INTO w VALUES (5)", "COMMIT")
		converse(t, db, "SELECT SUM(x) FROM w => /6/")
	})
}

func TestTheStatementsOfTransactions(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		const all = "SELECT x FROM t ORDER BY x => x INT/"
		converse(t, NewConn(db), "CREATE TABLE t (x INT)",
			"COMMIT => warning: no transaction", "ROLLBACK => warning: no transaction", "SAVEPOINT a => error: line 1, column 1: SAVEPOINT needs",
			"START TRANSACTION ISOLATION LEVEL READ COMMITTED, READ WRITE", "BEGIN => warning: a transaction is open",
			"INSERT INTO t VALUES (1)", "INSERT INTO t SELECT i * 4611686018427387904 FROM range(3) r(i) => error", "SELEC => error",
			"SAVEPOINT a", "INSERT INTO t VALUES (2)", "SAVEPOINT b", "SAVEPOINT A", "INSERT INTO t VALUES (3)",
			"ROLLBACK TO a", all+"1/2/", "RELEASE a", "ROLLBACK WORK TO SAVEPOINT a", "RELEASE SAVEPOINT b => error: line 1, column 19: unknown savepoint",
			"DROP TABLE t", "ROLLBACK TO a", "INSERT INTO t VALUES (4)", "END TRANSACTION", all+"1/4/",
			"BEGIN IMMEDIATE", "SELECT x FROM t WHERE x > 1 LIMIT 1 FOR UPDATE OF t SKIP LOCKED => /4/", "FROM t FOR SHARE", "DROP TABLE t", "ABORT",
			"BEGIN READ ONLY", "INSERT INTO t VALUES (5) => error: INSERT is not allowed in a READ ONLY", "FROM t FOR UPDATE => error",
			"SET TRANSACTION READ WRITE => error", "SET dialect = 'standard'", all+"1/4/", "COMMIT AND NO CHAIN",
			"BEGIN", "SET TRANSACTION READ ONLY", "DROP TABLE t => error", "COMMIT", "BEGIN SOON => error", "INSERT INTO t VALUES (5)")
	})
}

func TestSavepointsAreLimited(t *testing.T) {
	c := NewConn(OpenEngine(t, Options{}))
	converse(t, c, "BEGIN")
	for range 10_000 {
		converse(t, c, "SAVEPOINT a")
	}
	converse(t, c, "SAVEPOINT a => error: a transaction can have 10,000", "RELEASE a", "SAVEPOINT a")
}

func TestATxEndsOnce(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		begin := func(ctx context.Context) *Tx {
			tx, err := db.(interface {
				Begin(context.Context) (*Tx, error)
			}).Begin(ctx)
			if err != nil {
				t.Fatal(err)
			}
			converse(t, tx, "INSERT INTO t VALUES (1)")
			return tx
		}
		converse(t, db, "CREATE TABLE t (x INT)")
		ctx, cancel := context.WithCancel(t.Context())
		cancelled := begin(ctx)
		cancel()
		tx := begin(ReadOnly(t.Context())) // waits for the lock of the first
		if _, err := tx.Exec(ReadOnly(t.Context()), "COMMIT"); err == nil {
			t.Error("untrusted SQL has committed")
		}
		if err := cmp.Or(tx.Commit(), tx.Rollback()); err != nil || cancelled.Commit() == nil {
			t.Errorf("commit: %v, or that of a cancelled transaction succeeds", err)
		}
		for _, text := range []string{"INSERT INTO t VALUES (2)", "BEGIN", "COMMIT"} {
			if _, err := tx.Exec(t.Context(), text); !errors.Is(err, ErrTxDone) {
				t.Errorf("%s after the end: %v", text, err)
			}
		}
		converse(t, db, "SELECT COUNT(*) FROM t => /1/")
	})
}

func TestCloseRollsBack(t *testing.T) {
	dir := t.TempDir()
	e := OpenEngine(t, Options{Dir: dir})
	c := NewConn(e)
	converse(t, c, "CREATE TABLE t (x INT)", "BEGIN", "INSERT INTO t SELECT * FROM range(200000)")
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Exec(t.Context(), "COMMIT"); !errors.Is(err, ErrClosed) {
		t.Errorf("COMMIT after Close: %v", err)
	}
	converse(t, OpenEngine(t, Options{Dir: dir}), "SELECT COUNT(*) FROM t => /0/")
}

func TestAfterAConflictOnlyRollbackWorks(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		c := NewConn(db)
		converse(t, c, "CREATE TABLE t AS SELECT 1 AS x", "CREATE TABLE u (x INT)", "BEGIN", "INSERT INTO u VALUES (1)", "FROM t")
		converse(t, db, "UPDATE t SET x = 2")
		for _, text := range []string{"UPDATE t SET x = 3", "INSERT INTO u VALUES (2)", "BEGIN", "COMMIT"} {
			var e *Error
			if _, err := c.Exec(t.Context(), text); !errors.Is(err, ErrConflict) || !errors.As(err, &e) || text != "COMMIT" && !strings.Contains(e.Hint, "ROLLBACK") {
				t.Errorf("%s: %v", text, err)
			}
		}
		converse(t, c, "SELECT x, (SELECT COUNT(*) FROM u) FROM t => /2 | 0/")
	})
}

func TestADeadlockEndsWithAConflict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		one, two := NewConn(e), NewConn(e)
		converse(t, e, "CREATE TABLE a AS SELECT 0 AS x", "CREATE TABLE b AS FROM a")
		converse(t, one, "BEGIN", "UPDATE a SET x = 1")
		converse(t, two, "BEGIN", "FROM b FOR UPDATE")
		errs := make(chan error)
		for c, text := range map[*Conn]string{one: "UPDATE b SET x = 1", two: "UPDATE a SET x = 2"} {
			go func() {
				_, err := c.Exec(t.Context(), text)
				c.Close()
				errs <- err
			}()
		}
		if err := errors.Join(<-errs, <-errs); !errors.Is(err, ErrConflict) {
			t.Errorf("the statements end with %v", err)
		}
		converse(t, e, "UPDATE a SET x = x + 10 => 1 row", "FROM a, b => /10 | 0/")
	})
}

func TestForUpdateWaitsAndReadsTheLatestRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		one, two := NewConn(e), NewConn(e)
		const read = "SELECT x + y FROM a, v FOR UPDATE"
		converse(t, e, "CREATE TABLE a AS SELECT 0 AS x", "CREATE TABLE b AS SELECT 0 AS y", "CREATE VIEW v AS FROM b", read)
		converse(t, one, "BEGIN", "UPDATE b SET y = 1")
		converse(t, two, "BEGIN")
		got := make(chan string)
		go func() { got <- Text(t, two, read, false) }()
		synctest.Wait()
		converse(t, one, "COMMIT")
		if text := <-got; !strings.HasSuffix(text, "\n1\n") {
			t.Errorf("it reads %s", text)
		}
		converse(t, two, "UPDATE b SET y = 2", "COMMIT")
	})
}

func TestTransfersKeepTheSum(t *testing.T) {
	for _, other := range []string{"a", "b"} {
		e := OpenEngine(t, Options{Dir: t.TempDir()})
		converse(t, e, "CREATE TABLE a AS SELECT i AS id, 100 AS money FROM range(10) r(i)", "CREATE TABLE b AS FROM a")
		writers, ctx := errgroup.WithContext(t.Context())
		for w := range 3 {
			writers.Go(func() (err error) {
				for r, i := NewRand(uint64(w)), 0; i < 8 && err == nil; i++ {
					n := r.IntN(41) - 20
					err = inTx(ctx, e, "SELECT SUM(money) FROM "+other,
						fmt.Sprintf("UPDATE a SET money = money - (%d) WHERE id = %d", n, r.IntN(10)),
						fmt.Sprintf("UPDATE %s SET money = money + (%d) WHERE id = %d", other, n, r.IntN(10)))
				}
				return err
			})
		}
		var err error
		ended := make(chan struct{})
		go func() { err = writers.Wait(); close(ended) }()
		for c := NewConn(e); ctx.Err() == nil; {
			converse(t, c, "SELECT SUM(money), COUNT(*) FROM (FROM a UNION ALL FROM b) => /2000 | 20/", "BEGIN")
			a, b := RowsOf(t, c, "SELECT SUM(money) FROM a"), RowsOf(t, c, "SELECT SUM(money) FROM b")
			converse(t, c, "COMMIT")
			if a[0][0].Int+b[0][0].Int != 2000 {
				t.Errorf("a transaction reads %v and %v", a, b)
			}
		}
		<-ended
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestArchivingBesideInsertsLosesNoRow(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir()})
	converse(t, e, "CREATE TABLE t (x INT)", "CREATE TABLE archive (x INT)")
	writers, ctx := errgroup.WithContext(t.Context())
	for w := range 2 {
		writers.Go(func() (err error) {
			for i := 0; i < 50 && err == nil; i++ {
				_, err = e.Exec(ctx, "INSERT INTO t VALUES (?)", 50*w+i)
			}
			return err
		})
	}
	ended := make(chan error)
	go func() { ended <- writers.Wait() }()
	for ctx.Err() == nil {
		if err := inTx(t.Context(), e, "INSERT INTO archive SELECT * FROM t", "DELETE FROM t"); err != nil {
			t.Error(err)
		}
	}
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	converse(t, e, "SELECT COUNT(*), COUNT(DISTINCT x) FROM (FROM t UNION ALL FROM archive) => /100 | 100/")
}

// The INSERT comes between the copy and the DELETE, whose lock moves the snapshot.
func TestADeleteLeavesRowsThatItsTransactionHasNotSeen(t *testing.T) {
	for _, erase := range []string{"DELETE FROM t", "DELETE FROM t WHERE x > 0", "TRUNCATE t"} {
		e := OpenEngine(t, Options{})
		c := NewConn(e)
		converse(t, c, "CREATE TABLE t AS SELECT 1 AS x", "CREATE TABLE archive (x INT)", "BEGIN", "INSERT INTO archive FROM t")
		converse(t, e, "INSERT INTO t VALUES (2)")
		converse(t, c, erase, "COMMIT", "FROM archive, t => /1 | 2/")
	}
}

func TestTwoDeletesOfOneChunk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := OpenEngine(t, Options{})
		c := NewConn(e)
		converse(t, c, "CREATE TABLE t AS SELECT i FROM range(60) r(i)", "BEGIN", "DELETE FROM t WHERE i % 2 = 0 => 30 rows")
		got := make(chan string)
		go func() { got <- Text(t, e, "DELETE FROM t WHERE i % 3 = 0", false) }()
		synctest.Wait()
		converse(t, c, "COMMIT")
		if text := <-got; text != "t: 10 rows deleted\n" {
			t.Errorf("the second says %s", text)
		}
		converse(t, e, "SELECT COUNT(*), SUM(i) FROM t => /20 | 600/")
	})
}

package sqltest

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// writers are two sessions in the dialect postgres, on different nodes if there are several.
type writers struct {
	*testing.T
	a, b    *Conn
	options string // of CREATE TABLE
}

// withWriters runs a test on one node and on three, for tables with and without a history. Its time
// is simulated.
func withWriters(t *testing.T, test func(w writers)) {
	for _, nodes := range []int{0, 1, 3} {
		for _, options := range []string{"", " WITH (history = '1 day')"} {
			t.Run(fmt.Sprint(nodes, " members", options), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					var all []*Engine
					if nodes == 0 {
						all = append(all, OpenEngine(t, Options{}))
					} else {
						all = OpenNodes(t, nodes, 2, Options{})
					}
					w := writers{t, NewConn(all[len(all)/2]), NewConn(all[len(all)-1]), options}
					for _, c := range []*Conn{w.a, w.b} {
						defer c.Close()
						RunAll(t, c, "SET dialect = postgres", "SET strict = true")
					}
					w.create("t (n INT, v INT)")
					w.create("u (n INT)")
					RunAll(t, w.a, "INSERT INTO t VALUES (1, NULL)", "INSERT INTO u VALUES (7)")
					test(w)
				})
			})
		}
	}
}

func (w writers) create(table string) { RunAll(w, w.a, "CREATE OR REPLACE TABLE "+table+w.options) }

// start runs some statements in the background, and reports whether they wait. finish waits for
// their end.
func (w writers) start(c *Conn, script string) (waits bool, finish func()) {
	done := make(chan error, 1)
	go func() {
		var err error
		for statement := range strings.SplitSeq(script, ";") {
			if _, err = c.Exec(w.Context(), statement); err != nil {
				break
			}
		}
		done <- err
	}()
	synctest.Wait()
	for range 8 { // longer than a deadlock may last
		if len(done) == 0 {
			time.Sleep(time.Second)
		}
	}
	return len(done) == 0, func() {
		w.Helper()
		if err := <-done; err != nil {
			w.Fatalf("%s: %v", script, err)
		}
	}
}

// run runs statements that must not wait.
func (w writers) run(c *Conn, script string) {
	w.Helper()
	waits, finish := w.start(c, script)
	if waits {
		w.Fatalf("%s waits", script)
	}
	finish()
}

func (w writers) loadOnce(rows string) string {
	return "LOAD '" + WriteFile(w, "new.sor", rows) + "' INTO t WITH (append, once)"
}

func TestWritersWaitAsTheManualSays(t *testing.T) {
	const query, appends, change, definition = 0, 1, 2, 3
	type statement struct {
		kind int
		text string
	}
	withWriters(t, func(w writers) {
		arrivals := []statement{{appends, "INSERT INTO t (n) SELECT n FROM u"}}
		for _, s := range []statement{
			{query, "SELECT * FROM t"}, {appends, "INSERT INTO t (n) VALUES (2)"}, {appends, w.loadOnce("<3><3>\n")},
			{change, "DELETE FROM t WHERE n = 2"}, {change, "INSERT INTO t (n) SELECT MAX(n) FROM t"},
			{definition, "ALTER TABLE t ADD x INT"}, {definition, "ALTER TABLE t RENAME TO old; DROP TABLE old"},
			{definition, "DROP TABLE t"}, {definition, "CREATE OR REPLACE TABLE t AS SELECT 1 AS n"},
		} {
			arrivals = append(arrivals, s, statement{s.kind, "BEGIN;" + s.text + "; COMMIT"})
		}
		for _, open := range []statement{
			{appends, "INSERT INTO t VALUES (4, 4)"}, {appends, w.loadOnce("<5><5>\n")},
			{change, "UPDATE t SET v = 0"}, {change, "SELECT * FROM t FOR UPDATE"},
			{definition, "ALTER TABLE t ALTER v SET DEFAULT 1"}, {definition, "LOCK TABLE t"},
		} {
			for _, arriving := range arrivals {
				w.create("t (n INT, v INT)")
				w.run(w.a, "INSERT INTO t VALUES (1, 1); BEGIN;"+open.text)
				want := [][]bool{
					query:      {false, false, false},
					appends:    {false, false, true},
					change:     {false, true, true},
					definition: {true, true, true},
				}[arriving.kind][open.kind-appends]
				waits, finish := w.start(w.b, arriving.text)
				if waits != want {
					w.Errorf("%s beside %s: waits is %v", arriving.text, open.text, waits)
				}
				w.run(w.a, "COMMIT")
				finish()
			}
		}
	})
}

func TestRotationSendsWaitingRowsToTheNewTable(t *testing.T) {
	withWriters(t, func(w writers) {
		for _, insert := range []string{
			"INSERT INTO t VALUES (7, 0)", "BEGIN; INSERT INTO t VALUES (7, 0); COMMIT",
			"INSERT INTO t SELECT n, 0 FROM u", w.loadOnce("<7><0>\n"),
		} {
			w.run(w.a, "BEGIN; ALTER TABLE t RENAME TO old; CREATE TABLE t (n BIGINT, v INT)"+w.options)
			_, finish := w.start(w.b, insert)
			w.run(w.a, "COMMIT")
			finish()
			Expect(w, w.a, "SELECT COUNT(*) FROM old => 1\nDROP TABLE old\nSELECT n FROM t => 7")
		}
	})
}

func TestARenameWaitsForARunningInsert(t *testing.T) {
	withWriters(t, func(w writers) {
		w.run(w.a, "SET strict = false")
		w.create("t (n INT)")
		_, inserted := w.start(w.b, "INSERT INTO t SELECT 2 FROM (SELECT pg_sleep(30)) s")
		waits, renamed := w.start(w.a, "ALTER TABLE t RENAME TO old")
		inserted()
		renamed()
		if !waits {
			w.Error("it has not waited")
		}
		Expect(w, w.a, "SELECT n FROM old => 2")
	})
}

func TestAMigrationWaitsForOpenAppendsAndChecksTheirRows(t *testing.T) {
	withWriters(t, func(w writers) {
		w.run(w.b, "BEGIN; INSERT INTO t VALUES (2, 5)")
		w.run(w.a, "BEGIN; UPDATE t SET v = 0")
		waits, finish := w.start(w.a, "ALTER TABLE t ALTER v SET NOT NULL, ADD x INT DEFAULT 3; COMMIT")
		if !waits {
			w.Error("ALTER has not waited")
		}
		w.run(w.b, "COMMIT")
		finish()
		Expect(w, w.b, "SELECT MIN(v), MAX(v), COUNT(x) FROM t => 0 5 2")

		for alter, problem := range map[string]string{
			"ALTER x SET NOT NULL": "NOT NULL", "ADD CHECK (v < 9)": "does not hold", "ADD UNIQUE (n)": "twice",
			"DROP x\nCOMMIT": "would be lost", "ALTER v TYPE TEXT\nCOMMIT": "would be lost",
		} {
			w.run(w.a, "DELETE FROM t WHERE v = 9; BEGIN; UPDATE t SET v = 0")
			w.run(w.b, "INSERT INTO t VALUES (1, 9, NULL)")
			Expect(w, w.a, "ALTER TABLE t "+alter+" => error: "+problem+"\nROLLBACK\nSELECT COUNT(*) FROM t => 3")
		}
	})
}

func TestDroppingATableWithUnseenRowsConflicts(t *testing.T) {
	withWriters(t, func(w writers) {
		for _, drop := range []string{
			"DROP TABLE t", "CREATE OR REPLACE TABLE t AS FROM t", "ALTER TABLE t RENAME TO old; DROP TABLE old",
		} {
			w.run(w.a, "BEGIN; INSERT INTO u SELECT n FROM t")
			w.run(w.b, "INSERT INTO t VALUES (2, 2)")
			w.run(w.a, drop)
			Expect(w, w.a, "COMMIT => error: LOCK TABLE")
		}
		Expect(w, w.a, "SELECT COUNT(*) FROM t => 4")
	})
}

func TestAnInsertOfAQueryHasNoWriteSkew(t *testing.T) {
	withWriters(t, func(w writers) {
		w.run(w.a, "BEGIN; UPDATE u SET n = (SELECT SUM(n) FROM t)")
		w.run(w.b, "INSERT INTO t SELECT n, 0 FROM u")
		Expect(w, w.a, "COMMIT => error: has read a table which the transaction writes")

		w.run(w.a, "BEGIN; CREATE TABLE report AS SELECT COUNT(*) AS total FROM t")
		w.run(w.b, "INSERT INTO t SELECT n, 0 FROM u;"+w.loadOnce("<1><1>\n"))
		Expect(w, w.a, "COMMIT\nSELECT total FROM report => 2")

	})
}

func TestAQueryBetweenCopyAndDeleteWarns(t *testing.T) {
	withWriters(t, func(w writers) {
		for _, between := range []string{"SELECT 1", "SELECT COUNT(*) FROM t"} {
			w.run(w.a, "BEGIN ISOLATION LEVEL READ COMMITTED; SELECT * FROM t FOR UPDATE")
			w.run(w.b, "INSERT INTO t VALUES (2, 2)")
			w.run(w.a, "INSERT INTO u SELECT n FROM t")
			w.run(w.b, "INSERT INTO t VALUES (3, 3)")
			w.run(w.a, between)
			r, err := w.a.Exec(w.Context(), "DELETE FROM t")
			spares := between == "SELECT 1"
			if err != nil || strings.Contains(fmt.Sprint(r.Warnings), "LOCK TABLE") == spares {
				w.Fatalf("after %s: %v, %v", between, r, err)
			}
			Expect(w, w.a, fmt.Sprint("COMMIT\nSELECT COUNT(*) = 1 FROM t => ", spares))
		}
	})
}

func TestAnErrorFreesTheLocksThatNoSavepointNeeds(t *testing.T) {
	withWriters(t, func(w writers) {
		Expect(w, w.a, "BEGIN\nLOCK TABLE t\nSELECT nothing => error: nothing")
		w.run(w.b, "UPDATE t SET v = 1")
		Expect(w, w.a, "SELECT 1 => error: aborted\nROLLBACK")

		Expect(w, w.a, `BEGIN ISOLATION LEVEL READ COMMITTED
			UPDATE t SET v = v + 1
			SAVEPOINT s
			UPDATE u SET n = 0
			SELECT nothing => error: nothing`)
		w.run(w.b, "UPDATE u SET n = n + 1")
		waits, finish := w.start(w.b, "UPDATE t SET v = v * 10")
		if !waits {
			w.Error("the savepoint has lost its lock")
		}
		w.run(w.a, "ROLLBACK TO s; UPDATE u SET n = n + 1; COMMIT")
		finish()
		Expect(w, w.a, "SELECT v, u.n FROM t, u => 20 9")
	})
}

func TestALockDelaysOnlyTheRetentionOfItsTable(t *testing.T) {
	withWriters(t, func(w writers) {
		for _, name := range []string{"held", "free"} {
			w.run(w.a, "CREATE TABLE "+name+" (day DATE) WITH (retain = '1 day', retain_by = day)")
		}
		w.run(w.a, "BEGIN; LOCK TABLE held")
		for range 2 {
			w.run(w.b, "INSERT INTO free VALUES ('1990-01-01')")
			time.Sleep(70 * time.Second)
			Expect(w, w.b, "SELECT COUNT(*) FROM free => 0")
		}
		w.run(w.a, "COMMIT")
	})
}

func TestAnOldSnapshotCannotReferToADeletedParent(t *testing.T) {
	withWriters(t, func(w writers) {
		w.create("parent (id INT PRIMARY KEY)")
		w.create("child (id INT REFERENCES parent)")
		w.run(w.a, "INSERT INTO parent VALUES (1); BEGIN; SELECT * FROM t")
		w.run(w.b, "INSERT INTO t VALUES (2, 2); DELETE FROM parent")
		Expect(w, w.a, "INSERT INTO child VALUES (1) => error: foreign key\nROLLBACK")
	})
}

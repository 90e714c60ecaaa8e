package sqltest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tables/names"
)

func oneInt(t *testing.T, db interface {
	QueryRow(context.Context, string, ...any) *Row
}, query string) (n int64) {
	t.Helper()
	if err := db.QueryRow(t.Context(), query).Scan(&n); err != nil {
		t.Errorf("%s: %v", query, err)
	}
	return n
}

func TestStrictTablesAndSequencesStayInADirectory(t *testing.T) {
	dir, crashed, backup := t.TempDir(), filepath.Join(t.TempDir(), "crashed"), filepath.Join(t.TempDir(), "backup")
	e := OpenEngine(t, Options{Dir: dir, Strict: true})
	RunAll(t, e, "CREATE SCHEMA s", "CREATE TYPE s.mood AS ENUM ('sad')", "CREATE SEQUENCE s.ids",
		"CREATE TABLE s.p (id INTEGER PRIMARY KEY)", "CREATE TABLE s.k (p INTEGER REFERENCES s.p, m s.mood, n INT CHECK (n > 0))",
		"INSERT INTO s.p VALUES (NEXTVAL('s.ids')), (NEXTVAL('s.ids')), (NEXTVAL('s.ids')), (NEXTVAL('s.ids'))", "INSERT INTO s.k VALUES (4, 'sad', 1)",
		"CREATE TEMP TABLE scratch AS SELECT 1 AS x", "BACKUP TO '"+backup+"'")
	if err := errors.Join(os.CopyFS(crashed, os.DirFS(dir)), e.Close()); err != nil {
		t.Fatal(err)
	}
	for _, from := range []string{dir, crashed, backup} {
		e := OpenEngine(t, Options{Dir: from})
		if next := oneInt(t, e, "SELECT NEXTVAL('s.ids')"); next <= 4 || from == dir && next != 5 {
			t.Errorf("%s goes on with %d", from, next)
		}
		for _, st := range []string{"INSERT INTO s.k (p) VALUES (9)", "INSERT INTO s.k (m) VALUES ('x')", "INSERT INTO s.k (n) VALUES (0)", "DELETE FROM s.p"} {
			if _, err := e.Exec(t.Context(), st); err == nil {
				t.Errorf("%s accepts %s", from, st)
			}
		}
		var stored []string
		for _, table := range statement.Inside.Core(e).Stored(t.Context(), names.Table.Has) {
			stored = append(stored, table.Name)
		}
		if want := []string{Name("s", "k"), Name("s", "p")}; !slices.Equal(stored, want) {
			t.Errorf("%s has the tables %q", from, stored)
		}
	}
}

func TestLoadsAndFilesAreStrictToo(t *testing.T) {
	e, out := OpenEngine(t, Options{Strict: true}), filepath.Join(t.TempDir(), "out.parquet")
	RunAll(t, e, "CREATE TABLE t (n SMALLINT, d DATE)", "INSERT INTO t VALUES (1, '2024-01-05')")
	for _, row := range []string{"40000,2024-01-05", "1,2024-13-05"} {
		if _, err := e.Exec(t.Context(), "LOAD '"+WriteFile(t, "in.csv", "n,d\n"+row+"\n")+"' INTO t WITH (append)"); err == nil || !strings.Contains(err.Error(), "does not fit") {
			t.Errorf("%s: %v", row, err)
		}
	}
	RunAll(t, e, "COPY t TO '"+out+"'")
	if n := oneInt(t, e, "SELECT COUNT(*) FROM parquet_metadata('"+out+"') WHERE path_in_schema = 'd' AND type = 'INT32'"); n != 1 {
		t.Error("the date is text in the file")
	}
}

func TestDeferredForeignKeysWaitForCommit(t *testing.T) {
	c := NewConn(OpenEngine(t, Options{Strict: true}))
	RunAll(t, c, "CREATE TABLE p (id INT PRIMARY KEY)", "CREATE TABLE k (p INT REFERENCES p ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED)",
		"INSERT INTO p VALUES (7)", "BEGIN", "INSERT INTO k VALUES (1), (7)", "DELETE FROM p WHERE id = 7", "INSERT INTO p VALUES (1)", "COMMIT")
	for _, end := range []string{"SET CONSTRAINTS ALL IMMEDIATE", "ALTER TABLE k RENAME TO other", "COMMIT"} {
		RunAll(t, c, "ROLLBACK", "BEGIN", "INSERT INTO k VALUES (2)")
		if _, err := c.Exec(t.Context(), end); !errors.Is(err, ErrConstraint) {
			t.Errorf("%s: %v", end, err)
		}
	}
	if n := oneInt(t, c, "SELECT SUM(p) FROM k"); n != 1 {
		t.Errorf("the rows add up to %d", n)
	}
}

func TestSequencesInTransactions(t *testing.T) {
	e := OpenEngine(t, Options{})
	c := NewConn(e)
	RunAll(t, c, "BEGIN", "CREATE SEQUENCE s", "SELECT NEXTVAL('s') FROM range(2)", "COMMIT", "BEGIN", "SELECT NEXTVAL('s')")
	if n := oneInt(t, e, "SELECT NEXTVAL('s')"); n != 4 {
		t.Errorf("beside an open transaction: %d", n)
	}
	RunAll(t, c, "ROLLBACK")
	if _, err := e.Exec(ReadOnly(t.Context()), "SELECT SETVAL('s', 1)"); err == nil {
		t.Error("untrusted SQL has changed a sequence")
	}
	if n := oneInt(t, e, "SELECT NEXTVAL('s')"); n != 5 {
		t.Errorf("after a rollback: %d", n)
	}
}

// Some goroutines add children while others delete their parents. In a cluster each has its own
// node.
func TestConcurrentWritersLeaveNoOrphanAndNoValueTwice(t *testing.T) {
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, OpenNodes(t, 3, 2, Options{})} {
		db := nodes[0]
		RunAll(t, db, "CREATE SEQUENCE s", "CREATE TABLE p (id INT PRIMARY KEY) WITH (strict = true)", "INSERT INTO p FROM range(12)",
			"CREATE TABLE k (id INT DEFAULT NEXTVAL('s'), p INT REFERENCES p) WITH (strict = true)")
		var writers sync.WaitGroup
		for i, st := range []string{"INSERT INTO k (p) VALUES (%d)", "DELETE FROM p WHERE id = %d", "INSERT INTO k (p) VALUES (11 - %d), (NULL)"} {
			writers.Go(func() {
				for id := range 12 {
					if _, err := nodes[i%len(nodes)].Exec(t.Context(), fmt.Sprintf(st, id)); err != nil && !errors.Is(err, ErrConstraint) {
						t.Error(err)
					}
				}
			})
		}
		writers.Wait()
		const query = "SELECT COUNT(*) - COUNT(DISTINCT id) AS twice, COUNT(*) FILTER (WHERE p NOT IN (FROM p)) AS orphans FROM k"
		if got := Text(t, db, query, false); !strings.HasSuffix(got, "0 | 0\n") {
			t.Errorf("%d nodes: %s", len(nodes), got)
		}
	}
}

package sqlite_test

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ncruces/go-sqlite3"
	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	_ "github.com/eau2db/eau2/engine/sqlite"
	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// attached runs a script in a new file, and returns an engine that has it as lite.
func attached(t testing.TB, script string) (_ *engine.Engine, path string) {
	path = filepath.Join(t.TempDir(), "lite.a #%41.db")
	conn, err := sqlite3.Open(path)
	if err == nil {
		err = cmp.Or(conn.Exec("PRAGMA synchronous = off; "+script), conn.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.Expect(t, e, "INSTALL sqlite\nLOAD sqlite\nATTACH '"+path+"'")
	return e, path
}

func TestTypes(t *testing.T) {
	e, path := attached(t, `CREATE TABLE t (i INT, f REAL, ok BOOLEAN, b BLOB, at DATETIME, epoch DATETIME, n NUMERIC, anything, "a""b" TEXT);
		INSERT INTO t VALUES (1, 0.5, 1, x'00ff', '2024-01-02T03:04:05Z', 1700000000, 9007199254740993, 0.1 + 0.2, 'a' || char(0) || 'b'),
			('n/a', 1e999, 'f', x'', '2024-01-02 04:00', NULL, 0.5, 'x', '');
		CREATE VIEW v AS SELECT count(*) AS n FROM t; CREATE VIEW broken AS SELECT * FROM gone;
		CREATE TABLE k (a TEXT PRIMARY KEY) WITHOUT ROWID`)
	enginetest.Expect(t, e, `
		SELECT i, f, ok, hour(at), epoch + 1, length("a""b"), hex(b) || '.' FROM lite.t ORDER BY at => 1 0.5 true 3 1700000001 3 00FF.; NULL NULL false 4 NULL 0 .
		SELECT i FROM lite.t => warning: i: NULL was taken for
		SUMMARIZE lite.t => warning: i: NULL was taken for
		SELECT f FROM lite.t => warning: f: NULL was taken for
		SELECT n FROM lite.t => warning: the nearest double
		SELECT anything FROM lite.main.T => 0.30000000000000004; x
		SELECT anything FROM lite.t => warning: text was taken
		DESCRIBE lite.v => n INT NULL NULL NULL NULL
		SELECT COUNT(*), (SELECT COUNT(*) FROM lite.t) FROM lite.k => 0 2
		FROM lite.broken => error: no such table
		FROM information_schema.columns => warning: the columns of lite.broken
		ATTACH '`+path+`' AS texts (TYPE sqlite, ALL_VARCHAR)
		SELECT i FROM texts.t => 1; n/a`)
}

func TestACompoundViewKeepsTheNumbersOfAllItsSelects(t *testing.T) {
	e, _ := attached(t, `CREATE TABLE t (i INT, f REAL, ok BOOL); INSERT INTO t VALUES (4, 0.25, 1);
		CREATE VIEW mixed AS SELECT f a, i b, i c, ok d, i / 8.0 g FROM t UNION SELECT i, f, ok, ok, i FROM t;
		CREATE VIEW above AS SELECT * FROM mixed;
		CREATE VIEW appended AS SELECT f FROM t UNION ALL SELECT i FROM t`)
	enginetest.Expect(t, e, `
		FROM lite.above WHERE a < 1 => 0.25 4.0 4 true 0.5
		SELECT SUM(a), SUM(b), SUM(c), SUM(g) FROM lite.mixed => 4.25 4.25 5 4.5
		FROM lite.appended => 0.25; 4.0`)
}

func TestAComputedColumnWithoutValuesFitsAnyType(t *testing.T) {
	e, _ := attached(t, "CREATE TABLE a (k INT, x REAL); CREATE VIEW v AS SELECT k, SUM(x) AS total FROM a GROUP BY k")
	enginetest.Expect(t, e, "SELECT COUNT(*) FROM lite.v WHERE total > 1.5 => 0\nSELECT COUNT(*) FROM lite.v WHERE total = 'x' => 0")
}

func TestPushdownChangesNoAnswer(t *testing.T) {
	const numbers, words = "0|1|-1|10|0.1|1.5|9007199254740992|9007199254740993|1e300", `''|'a'|'A'|'a '|'é'|'ā'|'🙂'|'it''s'|'1'|'10'|'1.5'|'%'`
	const moments = "'2024-01-01'|'2024-01-01T00:00:00Z'|'2024-01-01 01:00:00+02:00'"
	const anything = numbers + "|" + words + "|x'61'|x''|1e999|char(97, 0)"
	types := []struct{ declared, stored, compared string }{
		{"INT", anything, numbers}, {"REAL", anything, numbers}, {"DECIMAL(9, 2)", anything, numbers}, {"", numbers, numbers},
		{"TEXT", anything, words}, {"TEXT COLLATE NOCASE", anything, words}, {"TEXT COLLATE RTRIM", words, words},
		{"STRING", numbers + "|" + words, words}, {"BOOL", "0|1|2|'t'", "true|false"}, {"DATETIME", moments, moments},
	}
	var columns []enginetest.Constants
	script, r := "CREATE TABLE t (id INT);", enginetest.NewRand(1)
	for i, c := range types {
		script += fmt.Sprintf("ALTER TABLE t ADD c%d %s; CREATE INDEX i%[1]d ON t (c%[1]d);", i, c.declared)
		columns = append(columns, enginetest.Constants{Column: fmt.Sprint("c", i), Literals: strings.Split(c.compared, "|")})
	}
	for id := range 100 {
		script += fmt.Sprint("INSERT INTO t VALUES (", id)
		for _, c := range types {
			values := strings.Split(c.stored+"|NULL", "|")
			script += ", " + values[r.IntN(len(values))]
		}
		script += ");"
	}
	script += "CREATE VIEW v AS SELECT * FROM t UNION ALL SELECT id + 100, c1, c0, c4, c3, c0, c6, c5, c7, c8, c9 FROM t WHERE id < 50 UNION ALL SELECT * FROM t WHERE 0"
	for _, c := range [][2]string{{"UTF-8", "t"}, {"UTF-8", "v"}, {"UTF-16le", "t"}} {
		e, _ := attached(t, "PRAGMA encoding = '"+c[0]+"'; "+script)
		enginetest.CheckPushdown(t, e, "lite."+c[1], testsize.Of(40, 120, 2000), columns)
	}
}

// writer returns a function that runs a script in the program sqlite3.
func writer(t *testing.T, path string) func(script string) {
	if _, err := exec.LookPath("sqlite3"); err != nil {
		t.Skip("the program sqlite3 is not installed")
	}
	c := proctest.Command(t, "sqlite3", "-bail", "-init", os.DevNull, path)
	in, errIn := c.StdinPipe()
	out, errOut := c.StdoutPipe()
	if err := cmp.Or(errIn, errOut, c.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		in.Close()
		c.Wait()
	})
	lines := bufio.NewScanner(out)
	return func(script string) {
		fmt.Fprintln(in, script+"; SELECT 'done';")
		for lines.Scan() {
			if lines.Text() == "done" {
				return
			}
		}
		t.Fatalf("sqlite3 failed at %s", script)
	}
}

const endless = "CREATE VIEW endless AS WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r) SELECT x FROM r CROSS JOIN t;"

func TestBesideAWriter(t *testing.T) {
	e, path := attached(t, "CREATE TABLE t (x INT); INSERT INTO t VALUES (1);"+endless)
	write := writer(t, path)
	enginetest.Expect(t, e, "ATTACH '"+path+"' AS hasty (BUSY_TIMEOUT 0)")
	write("BEGIN EXCLUSIVE; UPDATE t SET x = 2")
	enginetest.Expect(t, e, "FROM hasty.t => error: locked")
	write("COMMIT")
	enginetest.Expect(t, e, "FROM lite.t => 2")
	write("PRAGMA journal_mode = wal; UPDATE t SET x = 3; BEGIN; UPDATE t SET x = 4")
	enginetest.Expect(t, e, "FROM lite.t => 3")
	rows, err := e.Query(t.Context(), "(FROM lite.endless LIMIT 200000) UNION ALL FROM lite.t")
	write("COMMIT; PRAGMA wal_checkpoint; ALTER TABLE t ADD y INT DEFAULT 5")
	if _, all := enginetest.ReadAll(t, rows, err); len(all) != 200001 || all[200000][0].Int != 3 {
		t.Error("a running query sees a later commit")
	}
	enginetest.Expect(t, e, "FROM lite.t => 4 5")
}

func TestEndlessViewsEnd(t *testing.T) {
	e, _ := attached(t, "CREATE TABLE t (x INT); INSERT INTO t VALUES (1); CREATE VIEW huge AS SELECT randomblob(9e8);"+endless)
	enginetest.Expect(t, e, "FROM lite.endless WHERE x % 2 = 1 LIMIT 2 => 1; 1\nFROM lite.huge => error: out of memory")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	rows, err := e.Query(ctx, "FROM lite.endless")
	if err != nil {
		t.Fatal(err)
	}
	for range rows.All() {
		cancel()
	}
	if !errors.Is(rows.Err(), context.Canceled) {
		t.Error(rows.Err())
	}
}

func TestOnANodeOfACluster(t *testing.T) {
	_, path := attached(t, "CREATE TABLE t (id INT); INSERT INTO t VALUES (1), (2), (3)")
	nodes := enginetest.OpenNodes(t, 3, 1, engine.Options{})
	enginetest.QueryAll(t, nodes[0], "ATTACH ? AS lite", path)
	enginetest.CheckJoinsOnNodes(t, nodes, "lite.t")
}

func TestDamagedFilesAreErrorsAndStayAsTheyAre(t *testing.T) {
	e, path := attached(t, "PRAGMA page_size = 512; CREATE TABLE t (a INT, b); INSERT INTO t VALUES (1, 'x'), (2, zeroblob(900))")
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	r, failed := enginetest.NewRand(1), 0
	for range testsize.Of(30, 100, 3000) {
		damaged := bytes.Clone(whole)
		for range 10 {
			damaged[r.IntN(len(damaged))] = byte(r.Int())
		}
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := e.QueryRow(t.Context(), "SELECT COUNT(a) + COUNT(b) FROM lite.t").Scan(new(int)); err != nil {
			failed++
		}
		if after, _ := os.ReadFile(path); !bytes.Equal(after, damaged) {
			t.Fatal("the file has changed")
		}
	}
	if failed == 0 {
		t.Error("no damage was noticed")
	}
}

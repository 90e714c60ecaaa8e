package sqltest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/remote"
)

// undoScripts run with a default history. AT has no blanks around its arrow, as that ends a line's
// statement.
var undoScripts = map[string]string{
	"each writer makes a version": `
		LOAD '@file' INTO t
		INSERT INTO t VALUES (3, 30)
		COPY t FROM '@file'
		UPDATE t SET b = 0 WHERE a = 1
		MERGE INTO t USING (SELECT 2 AS a) s ON s.a = t.a WHEN MATCHED THEN DELETE
		ALTER TABLE t ALTER b TYPE STRING
		ALTER TABLE t DROP COLUMN b
		TRUNCATE t
		FROM t AT (VERSION=>1) => 1 10; 2 20
		SELECT SUM(x.b) FROM t x AT (VERSION=>1 + 2) => 90
		FROM t AT (VERSION=>2) EXCEPT FROM t AT (VERSION=>4) => 1 10
		SELECT MAX(LENGTH(b)), COUNT(*) FROM t AT (VERSION=>6) => 2 3
		FROM t AT (VERSION=>7) ORDER BY a => 1; 1; 3
		SELECT COUNT(*) FROM t AT (TIMESTAMP=>NOW()) => 0
		RESTORE TABLE t AT (VERSION=>2)
		ALTER TABLE t ADD COLUMN c INT
		FROM t => 1 10 NULL; 2 20 NULL; 3 30 NULL
		SELECT COUNT(*) FROM t AT (VERSION=>8) => 0
		FROM t AT (VERSION=>99) => error: version 10 is the present one
		FROM t AT (TIMESTAMP=>'1999-01-01') => error: version 1 began at
		FROM t AT (TIMESTAMP=>'soon') => error: needs a time
		FROM t AT (VERSION=>NULL) => error: NULL
		FROM t AT (VERSION=>RAND()) => error: a constant
		FROM pg_catalog.pg_class AT (VERSION=>1) => error: unknown table
		VACUUM t => warning: keeps deleted values
		FROM t AT (VERSION=>1) => 1 10; 2 20
		VACUUM (HISTORY) t
		FROM t AT (VERSION=>9) => error: version 10 began at
		ALTER TABLE t RESET (history) => warning: erased
		FROM t AT (VERSION=>10) => error: has no history`,
	"a name outlives its tables": `
		CREATE TABLE t AS SELECT 1 AS a
		SET history = off
		CREATE OR REPLACE TABLE t AS SELECT a + 1 AS b FROM t
		CREATE TABLE t_new AS SELECT 3 AS c
		BEGIN
		ALTER TABLE t RENAME TO t_old
		ALTER TABLE t_new RENAME TO t
		COMMIT
		RESTORE TABLE t AT (VERSION=>2) => error: now called t_old
		DROP TABLE t_old CASCADE
		FROM t AT (VERSION=>1) x, t AT (VERSION=>2) y, t AT (VERSION=>3) z => 1 2 3
		RESTORE TABLE t AT (VERSION=>2)
		SELECT b FROM t => 2
		UNDROP TABLE t => error: exists already
		UNDROP TABLE T AS u
		SELECT c FROM u => 3
		BEGIN
		DROP TABLE t
		UNDROP TABLE t => error: this transaction has dropped
		COMMIT
		BEGIN
		UNDROP TABLE t
		DROP TABLE t
		COMMIT
		SELECT table_name FROM information_schema.tables => u
		RESTORE TABLE t AT (VERSION=>2)
		CREATE OR REPLACE TABLE t WITH (history = off) AS SELECT 4 AS d
		RESTORE TABLE t AT (VERSION=>1) => error: no history that would keep it
		VACUUM (HISTORY) t
		UNDROP TABLE t AS v => error: no dropped table`,
	"a type comes back in its own schema": `
		SET strict = true
		CREATE SCHEMA s
		CREATE TYPE s.e AS ENUM ('a')
		CREATE TYPE e AS ENUM ('b')
		CREATE TABLE t (x s.e, y e)
		DROP TABLE t
		DROP TYPE e
		DROP SCHEMA s CASCADE
		UNDROP TABLE t
		INSERT INTO t VALUES ('a'::s.e, 'b'::e) RETURNING x => a`,
	"sequences and types come back": `
		SET strict = true
		CREATE SCHEMA s
		CREATE TYPE s.mood AS ENUM ('sad', 'glad')
		CREATE SEQUENCE s.q
		CREATE TABLE s.t (id SERIAL PRIMARY KEY, n INT UNIQUE DEFAULT nextval('s.q'), m s.mood)
		ALTER SEQUENCE s.q OWNED BY s.t.n
		INSERT INTO s.t (m) VALUES ('glad'), ('sad')
		TRUNCATE s.t RESTART IDENTITY
		RESTORE TABLE s.t AT (VERSION=>2)
		INSERT INTO s.t (m) VALUES ('sad')
		DROP SCHEMA s CASCADE
		SHOW SCHEMAS => main
		SELECT m FROM s.t AT (VERSION=>2) => glad; sad
		UNDROP TABLE s.t
		DROP SCHEMA s CASCADE
		UNDROP TABLE s.t AS u => warning: is restored as
		INSERT INTO u (m) VALUES ('glad')
		SELECT id FROM u ORDER BY m, n => 2; 3; 1; 4
		RESTORE TABLE u AT (VERSION=>2)
		INSERT INTO u (m) VALUES ('glad') RETURNING id => 5
		DROP TABLE u
		CREATE SEQUENCE q
		UNDROP TABLE u => warning: restored as q1
		INSERT INTO u (m) VALUES ('glad')
		SELECT nextval('q') => 1
		CREATE TEMP TABLE tmp (a INT)
		FROM tmp AT (VERSION=>1) => error: has no history
		ALTER TABLE tmp SET (history = '1 day') => error: temporary`,
	"an empty schema gets its tables back": `
		CREATE TYPE mood AS ENUM ('sad')
		CREATE TABLE a AS SELECT 1 AS n
		CREATE TABLE b (m mood)
		DROP SCHEMA public CASCADE
		UNDROP SCHEMA public => warning: views
		INSERT INTO b VALUES ('sad')
		FROM a, b => 1 sad
		UNDROP SCHEMA main => error: is not empty
		CREATE SCHEMA s
		ALTER TABLE a SET SCHEMA s
		DROP SCHEMA s CASCADE
		CREATE SCHEMA s
		UNDROP SCHEMA s => warning: views
		FROM s.a => 1`,
	"dependents are checked": `
		SET strict = true
		CREATE TABLE p (id INT)
		ALTER TABLE p ADD PRIMARY KEY (id)
		INSERT INTO p VALUES (1)
		CREATE TABLE c (id INT PRIMARY KEY, p INT REFERENCES p ON DELETE CASCADE, up INT REFERENCES c)
		INSERT INTO c VALUES (1, 1, 1)
		RESTORE TABLE p AT (VERSION=>1) => error: needs a key
		RESTORE TABLE p AT (VERSION=>2) => error: would refer to
		DELETE FROM p
		RESTORE TABLE c AT (VERSION=>2) => error: would refer to
		RESTORE TABLE p AT (VERSION=>3)
		RESTORE TABLE c AT (VERSION=>2)
		ALTER TABLE p ADD COLUMN x INT
		CREATE VIEW v AS SELECT x FROM p
		RESTORE TABLE p AT (VERSION=>3) => error: view v depends
		DROP TABLE p, c CASCADE
		UNDROP TABLE c => error: needs p
		UNDROP TABLE p
		UNDROP TABLE c AS d
		INSERT INTO d VALUES (2, 1, 7) => error: which d would not have
		DELETE FROM p
		SELECT COUNT(*) FROM d => 0`,
	"a foreign key follows its parent": `
		SET strict = true
		CREATE TABLE p (id INT PRIMARY KEY)
		INSERT INTO p VALUES (1)
		CREATE TABLE c (p INT REFERENCES p)
		INSERT INTO c VALUES (1)
		ALTER TABLE p RENAME id TO x
		RESTORE TABLE c, p AT (VERSION=>2)
		DELETE FROM c
		ALTER TABLE p RENAME id TO n
		ALTER TABLE p RENAME TO q
		RESTORE TABLE c AT (VERSION=>2)
		DELETE FROM q => error: would refer to
		DROP TABLE c
		ALTER TABLE q RENAME n TO m
		UNDROP TABLE c
		DELETE FROM q => error: would refer to`,
	"versions name their users": `
		CREATE TABLE t (a INT)
		CREATE ROLE bo
		GRANT ALL ON t TO bo
		SET ROLE bo
		INSERT INTO t VALUES (1)
		BEGIN
		DELETE FROM t
		COMMIT
		RESET ROLE
		ALTER TABLE t RENAME TO u
		SELECT h.user FROM (SHOW HISTORY u) h ORDER BY version => eau2; eau2; eau2 as bo; eau2 as bo; eau2`,
	"a replaced table outlives the option": `
		CREATE TABLE t AS SELECT 1 AS a
		CREATE OR REPLACE TABLE t AS SELECT 2 AS a
		ALTER TABLE t RESET (history) => warning: VACUUM (HISTORY)
		FROM t AT (VERSION=>1) => 1
		VACUUM (HISTORY) t
		FROM t AT (VERSION=>1) => error: has no history`,
	"tables that refer to each other": `
		CREATE SCHEMA s
		CREATE TABLE s.earlier (id INT)
		DROP TABLE s.earlier
		SET strict = true
		CREATE TABLE s.a (id INT PRIMARY KEY, b INT)
		CREATE TABLE s.b (id INT PRIMARY KEY, a INT REFERENCES s.a)
		INSERT INTO s.a VALUES (1, 2)
		INSERT INTO s.b VALUES (2, 1)
		ALTER TABLE s.a ADD FOREIGN KEY (b) REFERENCES s.b
		SET strict = false
		SET VARIABLE before = NOW()
		TRUNCATE s.a, s.b
		DROP TABLE s.a, s.b
		UNDROP TABLE s.a, s.b
		DROP SCHEMA s CASCADE
		UNDROP SCHEMA s => warning: views
		SELECT table_name FROM information_schema.tables ORDER BY 1 => a; b
		ALTER SCHEMA s RENAME TO r
		RESTORE TABLE r.a AT (TIMESTAMP=>getvariable('before')) => error: would refer to
		RESTORE TABLE r.a, r.b AT (TIMESTAMP=>getvariable('before'))
		FROM r.a, r.b => 1 2 2 1
		DELETE FROM r.b => error: would refer to`,
}

func TestUndo(t *testing.T) { runUndoScripts(t, undoScripts) }

func runUndoScripts(t *testing.T, scripts map[string]string) {
	o := engine.Options{History: "7 days"}
	file := enginetest.WriteFile(t, "t.csv", "a,b\n1,10\n2,20\n")
	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			nodes := enginetest.OpenNodes(t, 3, 2, o)
			enginetest.ForcePlans(nodes)
			client := enginetest.ServeTo(t, enginetest.OpenEngine(t, o), remote.ServeOptions{})
			for _, conn := range []*engine.Conn{engine.NewConn(nodes[1]), engine.NewConn(client)} {
				enginetest.Expect(t, conn, strings.ReplaceAll(script, "@file", file))
				conn.Close()
			}
		})
	}
}

func TestWritersOfGoMakeVersions(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	client := enginetest.ServeTo(t, e, remote.ServeOptions{})
	enginetest.Expect(t, client, "SET history = '1 day'")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(w *engine.TableWriter, err error) {
		check(err)
		check(w.Row(int64(1)))
		check(w.Commit(t.Context()))
	}
	write(client.Create(t.Context(), "t", []engine.Column{{Name: "a", Type: engine.Int}}))
	write(e.Append(t.Context(), "t"))
	between := time.Now()
	type row struct{ A int64 }
	a, err := engine.NewAppender[row](t.Context(), client, "t")
	check(err)
	check(a.Append(row{3}))
	_, err = a.Commit(t.Context())
	check(err)
	check(e.Drop(t.Context(), "t"))
	for version, want := range []string{"[[1]]", "[[2]]", "[[5]]"} {
		got := enginetest.RowsOf(t, e, "SELECT SUM(a) FROM t AT (VERSION => ?)", version+1)
		if fmt.Sprint(got) != want {
			t.Errorf("version %d: got %v, want %s", version+1, got, want)
		}
	}
	_, err = client.Exec(t.Context(), "RESTORE TABLE t AT (TIMESTAMP => ?)", between)
	check(err)
	enginetest.Expect(t, e, "FROM t => 1; 1\nSELECT DISTINCT h.user FROM (SHOW HISTORY t) h => eau2")
}

func TestIngestionAndRestoredBackupsCanBeUndone(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
	session, columns := enginetest.Core(e).Session(), []engine.Column{{Name: "a", Type: engine.Int}}
	noRows := func(context.Context) (*vector.Batch, error) { return nil, io.EOF }
	for _, replace := range []bool{false, true} {
		st, text, err := session.ParseAppend(statement.AppendColumns{Table: "t", Columns: columns}, noRows)
		if err != nil {
			t.Fatal(err)
		}
		st.Create, st.Append, st.Replace, st.New.Columns = true, false, replace, columns
		if _, err := session.Run(t.Context(), st, text, nil); err != nil {
			t.Fatal(err)
		}
		enginetest.Expect(t, e, "INSERT INTO t VALUES (1)")
	}
	enginetest.Expect(t, e, strings.ReplaceAll(`
		FROM t AT (VERSION=>2) => 1
		BACKUP TO '@/copy'
		BACKUP INTO '@/backups'
		UPDATE t SET a = 5
		RESTORE TABLE t FROM '@/backups' REPLACE
		RESTORE TABLE t AT (VERSION=>5)
		FROM t, t AT (VERSION=>6) AS restored => 5 1`, "@", t.TempDir()))
}

func TestShownTimesFindTheirVersions(t *testing.T) {
	for _, dialect := range []string{"standard", "mysql", "postgres", "duckdb"} {
		e := enginetest.OpenEngine(t, engine.Options{Dialect: dialect, History: "1 day"})
		enginetest.Expect(t, e, "SET TimeZone = 'Asia/Tokyo'\nCREATE TABLE t (a INT)\nINSERT INTO t VALUES (1)")
		now := enginetest.RowsOf(t, e, "SELECT NOW()")[0][0]
		enginetest.Expect(t, e, "DELETE FROM t")
		for _, shown := range []engine.Value{now, enginetest.RowsOf(t, e, "SHOW HISTORY t")[1][2]} {
			enginetest.Expect(t, e, "SELECT a FROM t AT (TIMESTAMP=>'"+shown.String()+"') => 1")
		}
	}
}

func TestAJoiningNodeBringsItsHistory(t *testing.T) {
	mesh := cluster.NewMesh()
	var nodes []*engine.Engine
	for _, name := range []string{"a", "b"} {
		e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
		enginetest.Expect(t, e, strings.ReplaceAll("CREATE TABLE @ AS SELECT '@' AS x\nDROP TABLE @", "@", name))
		enginetest.JoinMesh(t, e, 2, mesh.Join(name))
		nodes = append(nodes, e)
	}
	enginetest.Expect(t, nodes[1], "UNDROP TABLE a\nUNDROP TABLE b\nFROM a, b => a b")
}

func TestExpiredVersionsLeaveNoValuesInFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		hasMarker := func() (found bool) {
			files, _ := filepath.Glob(filepath.Join(dir, "*"))
			for _, file := range files {
				b, _ := os.ReadFile(file)
				found = found || bytes.Contains(b, []byte("marker"))
			}
			return found
		}
		e := enginetest.OpenEngine(t, engine.Options{Dir: dir, History: "10 minutes"})
		enginetest.Expect(t, e, `
			CREATE TABLE t (s STRING, ts DATE) WITH (retain = '1 day', retain_by = ts)
			INSERT INTO t VALUES ('marker', '1990-01-01'), ('kept', '2000-01-01')
			CREATE TABLE u AS FROM t
			DROP TABLE u`)
		time.Sleep(5 * time.Minute) // of the bubble's clock, which begins with the year 2000
		enginetest.Expect(t, e, `
			VACUUM => warning: keeps deleted values
			SELECT s FROM t => kept
			FROM t AT (TIMESTAMP=>'2000-01-01') => warning: changed later in that second
			SET dialect = postgres
			SET TimeZone = 'Europe/Berlin'
			SELECT s FROM t AT (TIMESTAMP=>'2000-01-01 01:00:05') => marker; kept
			SELECT s FROM t AT (TIMESTAMP=>NOW() - INTERVAL '295 seconds') => marker; kept
			RESET ALL`)
		before := hasMarker()
		time.Sleep(7 * time.Minute)
		enginetest.Expect(t, e, "SHOW HISTORY => t 3 2000-01-01 00:00:10 NULL 1 1 false NULL")
		if !before || hasMarker() {
			t.Errorf("a file has the deleted value: %t within the period, %t after it", before, hasMarker())
		}
		enginetest.Expect(t, e, "INSERT INTO t (s) VALUES ('marker'), ('kept')\nDELETE FROM t WHERE s > 'l'")
		time.Sleep(12 * time.Minute)
		enginetest.Expect(t, e, "VACUUM")
		if hasMarker() {
			t.Error("a file has the deleted value after its period and a later VACUUM")
		}
	})
}

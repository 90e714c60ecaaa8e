package sqltest

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// openOther returns a running engine and its directory.
func openOther(t *testing.T) (*engine.Engine, string) {
	dir := t.TempDir()
	other := enginetest.OpenEngine(t, engine.Options{Dir: dir})
	enginetest.Expect(t, other, `
		CREATE TABLE t AS SELECT i AS id, 'other' || i AS s FROM generate_series(1, 3) g(i)
		CREATE SCHEMA s
		CREATE TABLE s.t AS SELECT 2 AS id, {a: 5} AS st
		CREATE MACRO twice(x) AS 2 * x
		CREATE VIEW v AS SELECT twice(SUM(id)) AS n FROM t`)
	return other, dir
}

// attached returns an engine with a table t, and the other one as o.
func attached(t *testing.T) (e, other *engine.Engine) {
	other, dir := openOther(t)
	e = enginetest.OpenEngine(t, engine.Options{})
	enginetest.QueryAll(t, e, "ATTACH ? AS o (READ_ONLY)", dir)
	enginetest.Expect(t, e, "CREATE TABLE t AS SELECT 2 AS id, 'own' AS s")
	return e, other
}

func TestNamesOfAttachedTables(t *testing.T) {
	e, _ := attached(t)
	enginetest.Expect(t, e, `
		SELECT o.t.s, main.t.s FROM o.t JOIN t ON o.t.id = main.t.id => other2 own
		SELECT o.main.t.s FROM t JOIN O.main.T USING (id) => other2
		SELECT o.s.t.id, st.a FROM o.s.t => 2 5
		SELECT id FROM "o.s".t => 2
		SELECT s FROM any_other.public.t => own
		SELECT * FROM o.vv => error: unknown table o.vv
		SHOW DATABASES => main; o
		SHOW TABLES FROM o.s => o.s.t NULL 2 NULL NULL
		SHOW CHUNKS FROM o.t => error: o is attached
		SELECT table_schema, table_name FROM information_schema.tables ORDER BY ALL => main t; o t; o v; o.s t
		SELECT MIN(s) FROM t => own
		SELECT MIN(s) FROM t => own
		USE o
		SELECT MIN(s) FROM t => other1
		DROP TABLE t => error: o is attached
		CREATE TABLE main.u AS FROM t
		SELECT COUNT(*) FROM u => 3
		USE o.s
		SELECT st.a FROM t => 5
		USE main
		SET dialect = 'postgres'
		SELECT column_name, data_type FROM information_schema.columns WHERE table_schema = 'o' AND table_name = 't' => id bigint; s text`)
}

func TestNoChangeReachesATableOfTheSameName(t *testing.T) {
	e, _ := attached(t)
	for _, change := range []string{
		"DROP TABLE @", "DROP TABLE IF EXISTS @", "DELETE FROM @", "UPDATE @ SET id = 1", "INSERT INTO @ VALUES (1, 'x')", "TRUNCATE @",
		"ALTER TABLE @ DROP COLUMN s", "ALTER TABLE @ RENAME TO u", "ALTER TABLE t RENAME TO @2", "CREATE OR REPLACE TABLE @ AS SELECT 1",
		"CREATE TABLE @2 (a INT)", "CREATE VIEW @2 AS SELECT 1", "COMMENT ON COLUMN @.s IS 'x'", "DROP INDEX @", "DROP SCHEMA @",
		"CREATE SCHEMA @", "CREATE SEQUENCE @2", "MERGE INTO @ x USING t y ON TRUE WHEN MATCHED THEN DELETE",
		"DROP MACRO @", "DROP INDEX i ON @", "ALTER INDEX @ RENAME TO i",
	} {
		for _, name := range []string{"o.t", "o.public.t"} {
			enginetest.Expect(t, e, strings.ReplaceAll(change, "@", name)+" => error: o is attached")
		}
	}
	enginetest.Expect(t, e, "FROM t => 2 own")
}

func TestATableComesBeforeAFileOfItsName(t *testing.T) {
	e, other := attached(t)
	file := enginetest.WriteFile(t, "a.csv", "s\nfile\n")
	expect := func(e *engine.Engine, script string) {
		t.Helper()
		enginetest.Expect(t, e, strings.ReplaceAll(script, "@", `"`+file+`"`))
	}
	expect(e, `
		FROM o.@ => error: unknown table
		FROM main.@ => error: unknown table
		USE o
		SELECT COUNT(*) > 0 FROM @ => true`)
	expect(other, `
		CREATE TABLE @ AS SELECT 'table' AS s
		CREATE VIEW dotted AS FROM @`)
	expect(e, `
		FROM @ => table
		USE main
		FROM o.@ => table
		FROM o.main.@ => table
		FROM o.dotted => table`)
}

func TestViewsKeepTheirDatabase(t *testing.T) {
	e, other := attached(t)
	enginetest.Expect(t, other, "CREATE VIEW f AS FROM '"+enginetest.WriteFile(t, "f.csv", "a\n1\n")+"'")
	enginetest.Expect(t, e, `
		CREATE MACRO twice(x) AS 0
		SELECT n, twice(1), s FROM t, o.v => 12 0 own
		FROM o.f => error: files cannot be read here
		CREATE VIEW w AS SELECT MIN(o.public.t.s) FROM o.public.t
		FROM w => other1
		DETACH o
		FROM w => error: unknown table o.public.t
		DETACH o => error: o is not attached
		DETACH DATABASE IF EXISTS o`)
}

func TestEnumsKeepTheOrderOfTheirDatabase(t *testing.T) {
	e, other := attached(t)
	enginetest.Expect(t, other, `
		SET strict = true
		CREATE TYPE mood AS ENUM ('sad', 'happy')
		CREATE TABLE m (x mood)
		INSERT INTO m VALUES ('happy'), ('sad')`)
	enginetest.Expect(t, e, `
		CREATE TYPE mood AS ENUM ('happy', 'sad')
		SELECT x FROM o.m ORDER BY x => sad; happy`)
}

func TestEachStatementSeesTheLatestCommit(t *testing.T) {
	e, other := attached(t)
	enginetest.Expect(t, e, "SELECT SUM(id) FROM o.t => 6\nSELECT SUM(id) FROM o.t => 6")
	enginetest.Expect(t, other, "DELETE FROM t WHERE id = 1\nINSERT INTO t VALUES (10, 'x')")
	enginetest.Expect(t, e, "SELECT SUM(id) FROM o.t => 15")
	rows, err := e.Query(t.Context(), "FROM o.t")
	enginetest.Expect(t, e, "DETACH o")
	if _, all := enginetest.ReadAll(t, rows, err); len(all) != 3 {
		t.Errorf("after DETACH, a running query has %d rows", len(all))
	}
}

func TestOnlyTheOperatorAttaches(t *testing.T) {
	e, _ := attached(t)
	attach := "ATTACH '" + t.TempDir() + "' AS p"
	enginetest.Expect(t, enginetest.ServeTo(t, e, remote.ServeOptions{}), attach+` => error: only the operator
		DETACH o => error: only the operator
		SELECT COUNT(*) FROM o.t => 3
		USE o.s => error: over a connection
		USE "o.s"
		SELECT st.a FROM t => 5`)
	for _, text := range []string{attach, "DETACH o"} {
		if _, err := e.Query(engine.ReadOnly(t.Context()), text); err == nil || !strings.Contains(err.Error(), "not allowed") {
			t.Errorf("%s under ReadOnly: %v", text, err)
		}
	}
}

func TestAttachRefuses(t *testing.T) {
	_, dir := openOther(t)
	paths := strings.NewReplacer("DIR", dir, "CSV", enginetest.WriteFile(t, "f.csv", "species\nDUCK\nGOOSE\n"),
		"OTHER", enginetest.WriteFile(t, "f.db", "12345678DUCK@\x00\x00\x00"))
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{}), paths.Replace(`
		ATTACH 'DIR' AS o
		ATTACH 'DIR' AS O => error: attached already
		ATTACH IF NOT EXISTS 'DIR/none' AS o
		ATTACH OR REPLACE DATABASE 'DIR' AS o
		CREATE SCHEMA o => error: belongs to an attached database
		CREATE SCHEMA s
		ATTACH 'DIR' AS s => error: is a schema
		ATTACH 'DIR' AS main => error: reserved
		ATTACH 'DIR/none' AS p => error: no such file
		ATTACH 'OTHER' => error: files of DuckDB
		ATTACH 'CSV' => error: no SQLite database
		ATTACH 'DIR' AS p (READ_ONLY false) => error: can only be read
		ATTACH 'DIR' AS p (TYPE mysql) => error: TYPE mysql is not supported
		ATTACH 'DIR' AS p (BLOCK_SIZE 1) => error: option BLOCK_SIZE is not supported
		ATTACH 'sqlite:DIR' AS p => error: must import`))
}

func TestAttachedTablesJoinThoseOfACluster(t *testing.T) {
	_, dir := openOther(t)
	nodes := enginetest.OpenNodes(t, 3, 1, engine.Options{})
	enginetest.QueryAll(t, nodes[0], "ATTACH ? AS o", dir)
	enginetest.CheckJoinsOnNodes(t, nodes, "o.t")
}

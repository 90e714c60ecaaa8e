package sqltest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// inThreePlaces runs a test with an engine, with a client of a strict one, and in a cluster.
func inThreePlaces(t *testing.T, test func(*testing.T, DB)) {
	t.Run("embedded", func(t *testing.T) { test(t, OpenEngine(t, Options{})) })
	t.Run("client", func(t *testing.T) {
		test(t, ServeTo(t, OpenEngine(t, Options{Strict: true}), remote.ServeOptions{}))
	})
	t.Run("nodes", func(t *testing.T) { test(t, OpenNodes(t, 3, 2, Options{})[1]) })
}

func TestAMaterializedViewKeepsItsRowsUntilItIsRefreshed(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		Expect(t, db, `
			SET constraints = true
			CREATE TABLE t AS SELECT 1 AS a
			CREATE MATERIALIZED VIEW m (b) AS SELECT a FROM t
			CREATE MATERIALIZED VIEW m AS SELECT 2 => error: exists already
			CREATE MATERIALIZED VIEW IF NOT EXISTS m AS SELECT 2
			INSERT INTO t VALUES (2)
			SELECT SUM(b) FROM m => 1
			REFRESH MATERIALIZED VIEW CONCURRENTLY m => error: needs a unique index
			CREATE UNIQUE INDEX i ON m (b)
			REFRESH MATERIALIZED VIEW CONCURRENTLY m
			SELECT SUM(b) FROM m => 3
			INSERT INTO t VALUES (2)
			REFRESH MATERIALIZED VIEW m => error: twice
			VACUUM
			SELECT SUM(b) FROM m => 3
			DROP INDEX i
			REFRESH MATERIALIZED VIEW m WITH NO DATA
			SELECT SUM(b) FROM m => error: has not been populated
			CREATE VIEW v AS FROM m
			FROM v => error: has not been populated
			CREATE MATERIALIZED VIEW n AS FROM v => error: has not been populated
			CREATE MATERIALIZED VIEW n AS SELECT b FROM v WITH NO DATA
			SHOW CREATE MATERIALIZED VIEW n => n CREATE MATERIALIZED VIEW n AS SELECT b FROM v WITH NO DATA
			DESCRIBE n => b INT 0 NULL NULL NULL
			REFRESH MATERIALIZED VIEW m
			REFRESH MATERIALIZED VIEW n
			SELECT SUM(b) FROM n => 5
			REFRESH MATERIALIZED VIEW t => error: not a materialized view
			REFRESH MATERIALIZED VIEW u => error: unknown table u`)
	})
}

func TestAMaterializedViewFollowsItsSources(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		Expect(t, db, `
			CREATE SCHEMA s
			CREATE TABLE t AS SELECT 1 AS a, 2 AS b
			CREATE MATERIALIZED VIEW m AS SELECT * FROM t
			CREATE MATERIALIZED VIEW n AS SELECT a FROM m
			DROP TABLE t => error: materialized view m depends on t
			ALTER TABLE t DROP b => error: materialized view m depends on column b
			ALTER TABLE t RENAME a TO c
			ALTER TABLE t ADD d INT
			ALTER TABLE t RENAME TO u
			ALTER MATERIALIZED VIEW u RENAME TO w => error: u is a table
			ALTER MATERIALIZED VIEW m RENAME a TO e
			ALTER MATERIALIZED VIEW m SET SCHEMA s
			CREATE OR REPLACE TABLE u AS SELECT 'x' AS c, 2.5 AS b
			REFRESH MATERIALIZED VIEW s.m
			REFRESH MATERIALIZED VIEW n
			SELECT e, a, m.* FROM s.m, n => x x x 2.5
			CREATE MATERIALIZED VIEW p AS PIVOT u ON c USING SUM(b)
			INSERT INTO u VALUES ('y', 1.5)
			REFRESH MATERIALIZED VIEW p => warning: other columns now
			SELECT y FROM p => 1.5
			CREATE OR REPLACE TABLE u (z INT)
			REFRESH MATERIALIZED VIEW s.m => error: materialized view s.m: unknown column
			DROP TABLE u CASCADE => warning: materialized view n was dropped with s.m
			FROM n => error: unknown table`)
	})
}

func TestOnlyARefreshChangesAMaterializedView(t *testing.T) {
	file := WriteFile(t, "m.csv", "a\n2\n")
	inThreePlaces(t, func(t *testing.T, db DB) {
		RowsOf(t, db, "CREATE MATERIALIZED VIEW m AS SELECT 1 AS a")
		for _, text := range []string{
			"INSERT INTO m VALUES (2)", "UPDATE m SET a = 2", "DELETE FROM m WHERE a = 1", "TRUNCATE m",
			"MERGE INTO m USING (SELECT 1 AS a) AS s ON s.a = m.a WHEN MATCHED THEN DELETE",
			"LOAD '" + file + "' INTO m WITH (append)", "ALTER TABLE m ADD b INT", "ALTER TABLE m SET (strict = true)",
			"CREATE OR REPLACE TABLE m (a INT)", "CREATE OR REPLACE TABLE m AS SELECT 2",
			"CREATE OR REPLACE VIEW m AS SELECT 2", "DROP TABLE m", "DROP VIEW m",
		} {
			Expect(t, db, text+" => error: m is a materialized view")
		}
		_, err := NewAppender[struct{ A int }](t.Context(), db, "m")
		if !strings.Contains(fmt.Sprint(err), "m is a materialized view") {
			t.Errorf("an appender gets %v", err)
		}
		Expect(t, db, "FROM m => 1\nDROP MATERIALIZED VIEW m")
	})
}

func TestAMaterializedViewHasTheTypesOfItsQuery(t *testing.T) {
	e := OpenEngine(t, Options{Strict: true})
	Expect(t, e, `
		CREATE TYPE size AS ENUM ('small', 'large')
		CREATE TABLE t (s size, n DECIMAL(30, 2), d DATE, u UUID, l SMALLINT[], r STRUCT(a DATE), x TEXT)
		CREATE MATERIALIZED VIEW m AS FROM t
		INSERT INTO t VALUES ('large', '12345678901234567890.12', '2024-01-02', UUID(), [1], {a: '2024-01-03'}, '2024-01-04')
		INSERT INTO t (s) VALUES ('small')
		SET strict = false
		REFRESH MATERIALIZED VIEW m
		SET strict = true`)
	const query = "SELECT *, TYPEOF(COLUMNS(*)) FROM %s AS q ORDER BY 1"
	got, want := Text(t, e, fmt.Sprintf(query, "m"), false), Text(t, e, fmt.Sprintf(query, "t"), false)
	if got != want || !strings.Contains(got, "7890.12") {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	Expect(t, e, "DROP TYPE size CASCADE => warning: materialized view m was dropped")
}

// The copy of the directory is what a kill before the commit would leave.
func TestAMaterializedViewOutlivesAKillAndABackup(t *testing.T) {
	dir, killed, backup := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup")
	e := OpenEngine(t, Options{Dir: dir})
	Expect(t, e, `
		CREATE TABLE t AS SELECT 3 AS n
		CREATE MATERIALIZED VIEW m AS SELECT UNNEST(RANGE(n)) AS i FROM t
		CREATE MATERIALIZED VIEW later AS FROM t WITH NO DATA
		INSERT INTO t VALUES (100000)
		BACKUP TO '`+backup+`'`)
	tx, err := e.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	Expect(t, tx, "REFRESH MATERIALIZED VIEW m\nSELECT COUNT(*) FROM m => 100003")
	if err := os.CopyFS(killed, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	Expect(t, e, `
		SELECT COUNT(*) FROM m => 3
		ATTACH '`+backup+`' AS b
		FROM b.later => error: has not been populated
		DETACH b`)
	restored := OpenEngine(t, Options{})
	Expect(t, restored, fmt.Sprintf("RESTORE ALL FROM '%s'\nRESTORE TABLE m FROM '%[1]s' REPLACE", backup))
	for _, e := range []*Engine{OpenEngine(t, Options{Dir: killed}), OpenEngine(t, Options{Dir: backup}), restored} {
		Expect(t, e, `
			SELECT COUNT(*) FROM m => 3
			FROM later => error: has not been populated
			REFRESH MATERIALIZED VIEW m
			SELECT COUNT(*) FROM m => 100003`)
	}
}

func TestRefreshesUnderWritesShowWholeResults(t *testing.T) {
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		Expect(t, nodes[0], `
			CREATE TABLE t AS SELECT i AS k, 0 AS n FROM RANGE(6) AS i
			CREATE MATERIALIZED VIEW m AS SELECT k, SUM(n) AS n FROM t GROUP BY k`)
		running, stop := context.WithCancel(t.Context())
		var others sync.WaitGroup
		for i, script := range []string{
			"UPDATE t SET n = n + 2 * k - 5",
			"INSERT INTO t VALUES (0, 7), (5, -7)\nDELETE FROM t WHERE k IN (0, 5)\nINSERT INTO t VALUES (0, 0), (5, 0)",
			"SELECT COUNT(*) IN (4, 6), SUM(n) FROM m => true 0",
		} {
			others.Go(func() {
				for running.Err() == nil && !t.Failed() {
					Expect(t, nodes[i%len(nodes)], script)
				}
			})
		}
		for i := range testsize.Of(6, 6, 100) {
			Expect(t, nodes[i%len(nodes)], "REFRESH MATERIALIZED VIEW m")
		}
		stop()
		others.Wait()
	}
}

func TestAMaterializedViewChangesOnlyWithAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, mesh := OpenMesh(t, 3, 3, Options{})
		Expect(t, nodes[0], "CREATE MATERIALIZED VIEW m AS SELECT 1 AS a WITH NO DATA")
		mesh.Kill(Core(nodes[2]).Node.ID())
		Expect(t, nodes[0], "REFRESH MATERIALIZED VIEW m")
		mesh.Kill(Core(nodes[1]).Node.ID())
		Expect(t, nodes[0], `
			REFRESH MATERIALIZED VIEW m => error: no majority
			CREATE MATERIALIZED VIEW n AS SELECT 1 => error: no majority
			ALTER MATERIALIZED VIEW m RENAME TO n => error: no majority
			DROP MATERIALIZED VIEW m => error: no majority
			FROM m => 1`)
	})
}

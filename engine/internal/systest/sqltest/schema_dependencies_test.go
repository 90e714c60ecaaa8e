package sqltest

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Package engine/postgres compares the dependents that PostgreSQL has, too, with its server.

func TestStrictViewsKeepTheirResults(t *testing.T) {
	for _, query := range []string{
		"FROM t", "SELECT*FROM t", "SELECT * EXCLUDE (b) FROM t", "SELECT * REPLACE (a + 1 AS b) FROM t",
		"SELECT COLUMNS('a|c') FROM t", "SELECT A + 1, SUM(b)FROM t GROUP BY ALL", "SELECT t FROM t",
		"SELECT s.a, t.s.b FROM t", "SELECT s.* FROM t", `SELECT "a" FROM t`, "SELECT twice(a) FROM t",
		"SELECT a + 1 AS c, c * 2 AS d FROM t", "SELECT LIST_TRANSFORM([5], z -> z + a) FROM t",
		"PIVOT t ON a IN (1) USING SUM(b)", "UNPIVOT t ON a, b", "SELECT {a: b}, STRUCT_PACK(a) FROM t",
		"SELECT a FROM t UNION BY NAME SELECT b FROM t", "SELECT c FROM t, (SELECT 4 AS c)",
		"WITH RECURSIVE r AS (SELECT a FROM t UNION SELECT r.a + 1 FROM r, t WHERE r.a < b) SELECT * FROM r",
		"SELECT a, k FROM t, '" + WriteFile(t, "k.csv", "k\n7\n") + "'",
	} {
		e := OpenEngine(t, Options{Strict: true})
		RunAll(t, e, "CREATE TABLE t AS SELECT 1 AS a, 2 AS b, {a: 3, b: 4} AS s", "CREATE MACRO twice(b) AS 2 * b",
			"CREATE VIEW v AS "+query, "COMMENT ON VIEW v IS 'kept'")
		result := func() string { return fmt.Sprint(QueryAll(t, e, "FROM v ORDER BY 1")) }
		want := result()
		for _, change := range []string{
			"RENAME a TO z", "RENAME b TO a", "ADD c INT", "RENAME s TO b", "DROP c", "RENAME TO u",
		} {
			RunAll(t, e, "ALTER TABLE t "+change)
			stored := Text(t, e, "SHOW CREATE TABLE v", false)
			if got := result(); got != want || !strings.Contains(stored, "kept") {
				t.Errorf("%s after %s: got %s, want %s\n%s", query, change, got, want, stored)
			}
		}
	}
}

func TestOtherViewsLookUpColumnsAtEachUse(t *testing.T) {
	for _, setting := range []string{"strict = false", "dialect = duckdb"} {
		Expect(t, OpenEngine(t, Options{}), "SET "+setting+`
			CREATE TABLE t AS SELECT 1 AS a
			CREATE VIEW late AS SELECT * FROM t
			ALTER TABLE t ADD b INT DEFAULT 2
			FROM late => 1 2
			ALTER TABLE t DROP a
			FROM late => 2`)
	}
}

func TestAStrictViewKeepsItsColumnsInOtherSessions(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Strict: true}), `CREATE TABLE t AS SELECT 1 AS a
		CREATE VIEW v AS SELECT * FROM t
		SET strict = false
		ALTER TABLE t ADD b INT
		FROM v => 1
		CREATE OR REPLACE TABLE t AS SELECT 2 AS c, 3 AS a
		FROM v => 3`)
}

func TestDefaultsOfLenientTablesFollowTheirSequence(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `CREATE SEQUENCE q
		CREATE TABLE t (id INT DEFAULT NEXTVAL('Q'), note STRING DEFAULT 'nextval(''q'')')
		ALTER SEQUENCE q RENAME TO r
		INSERT INTO t DEFAULT VALUES RETURNING * => 1 nextval('q')
		SET strict = true
		DROP SEQUENCE r => error: the default of column id of t depends on r
		SET strict = false
		DROP SEQUENCE r`)
}

// rivals are pairs of statements of which only one may commit, if neither has seen the other.
var rivals = []struct{ dependent, change string }{
	{"CREATE VIEW d AS SELECT b FROM t", "DROP TABLE t"},
	{"CREATE VIEW d AS SELECT b FROM t", "ALTER TABLE t DROP b"},
	{"CREATE VIEW d AS SELECT b FROM t", "ALTER TABLE t RENAME b TO c"},
	{"CREATE VIEW d AS SELECT b FROM t", "ALTER TABLE t RENAME TO u"},
	{"CREATE VIEW d AS SELECT * FROM v", "DROP VIEW v"},
	{"CREATE OR REPLACE VIEW v AS SELECT b FROM t", "DROP TABLE t"},
	{"CREATE VIEW d AS SELECT NEXTVAL('q')", "DROP SEQUENCE q"},
	{"CREATE TABLE d (n INT DEFAULT NEXTVAL('q'))", "DROP SEQUENCE q"},
	{"ALTER TABLE t ALTER b SET DEFAULT NEXTVAL('q')", "ALTER SEQUENCE q RENAME TO r"},
	{"CREATE TABLE d (m e)", "DROP TYPE e"},
	{"ALTER TABLE t ADD m e", "DROP TYPE e"},
	{"CREATE SEQUENCE d OWNED BY t.b", "ALTER TABLE t RENAME TO u"},
}

// twoSessions returns sessions on the first and the last node, with new objects for rivals.
func twoSessions(t *testing.T, nodes []*Engine, dialect string) (a, b *Conn) {
	a, b = NewConn(nodes[0]), NewConn(nodes[len(nodes)-1])
	for _, c := range []*Conn{a, b} {
		RunAll(t, c, "SET dialect = "+dialect, "SET search_path = s")
	}
	catchUp := func() {
		for _, e := range nodes {
			if err := Core(e).Node.CatchUp(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	catchUp()
	RunAll(t, a, "DROP SCHEMA IF EXISTS s CASCADE", "CREATE SCHEMA s", "CREATE TABLE t (a INT PRIMARY KEY, b INT)",
		"CREATE VIEW v AS SELECT 1 AS b", "CREATE SEQUENCE q", "CREATE TYPE e AS ENUM ('x')")
	catchUp()
	return a, b
}

func TestDependentsAreCheckedAtCommit(t *testing.T) {
	o := Options{Strict: true}
	for _, nodes := range [][]*Engine{{OpenEngine(t, o)}, OpenNodes(t, 3, 2, o)} {
		for _, dialect := range []string{"standard", "postgres"} { // their levels of isolation differ
			for _, r := range rivals {
				for _, order := range [][2]string{{r.dependent, r.change}, {r.change, r.dependent}} {
					a, b := twoSessions(t, nodes, dialect)
					RunAll(t, a, "BEGIN", order[0])
					RunAll(t, b, order[1])
					if _, err := a.Exec(t.Context(), "COMMIT"); !errors.Is(err, ErrConflict) {
						t.Errorf("%q in %s on %d nodes: %v", order, dialect, len(nodes), err)
					}
				}
			}
		}
	}
}

func TestEitherADropOrANewDependentSucceeds(t *testing.T) {
	o := Options{Strict: true}
	for _, nodes := range [][]*Engine{{OpenEngine(t, o)}, OpenNodes(t, 3, 2, o)} {
		for i := range 3 * len(rivals) {
			r := rivals[i%len(rivals)]
			if !strings.Contains(r.change, "DROP") {
				continue
			}
			a, b := twoSessions(t, nodes, "standard")
			var made, dropped error
			var both sync.WaitGroup
			both.Go(func() { _, made = a.Exec(t.Context(), r.dependent) })
			both.Go(func() { _, dropped = b.Exec(t.Context(), r.change) })
			both.Wait()
			if (made == nil) == (dropped == nil) {
				t.Errorf("%q on %d nodes: %v, and %v", r, len(nodes), made, dropped)
			}
		}
	}
}

func TestAChangeThatHasWaitedSeesTheNewForeignKey(t *testing.T) {
	for change, refused := range map[string]bool{
		"DROP TABLE t": true, "CREATE OR REPLACE TABLE t (x INT)": true,
		"DROP TABLE t CASCADE": false, "ALTER TABLE t RENAME TO u": false,
	} {
		for _, before := range []string{"SELECT 1", "BEGIN"} {
			synctest.Test(t, func(t *testing.T) {
				a, b := twoSessions(t, []*Engine{OpenEngine(t, Options{Strict: true})}, "standard")
				RunAll(t, a, "INSERT INTO t VALUES (1, 1)", "BEGIN", "CREATE TABLE d (a INT REFERENCES t)")
				RunAll(t, b, before)
				var err error
				var waiting sync.WaitGroup
				waiting.Go(func() { _, err = b.Exec(t.Context(), change) })
				synctest.Wait()
				RunAll(t, a, "COMMIT")
				waiting.Wait()
				if (err != nil) != refused || refused && sqlstate.Of(err) != sqlstate.DependentObjectsStillExist {
					t.Errorf("%s after %s: %v", change, before, err)
				}
				RunAll(t, b, "COMMIT", "INSERT INTO d VALUES (1)")
			})
		}
	}
}

func TestAMigrationDoesNotConflictWithItself(t *testing.T) {
	a, b := twoSessions(t, []*Engine{OpenEngine(t, Options{Strict: true})}, "postgres")
	RunAll(t, a, "CREATE VIEW d AS SELECT b FROM t", "BEGIN", "CREATE TABLE k (m e, n INT DEFAULT NEXTVAL('q'))")
	RunAll(t, b, "SELECT NEXTVAL('q')", "ALTER TYPE e ADD VALUE 'y'")
	RunAll(t, a, "CREATE VIEW dd AS SELECT * FROM d", "ALTER TABLE t RENAME b TO c", "DROP VIEW d CASCADE",
		"DROP TABLE t", "CREATE TABLE t (x INT)", "CREATE VIEW d AS SELECT x FROM t", "ALTER TABLE t RENAME TO u",
		"COMMIT", "SELECT x FROM d")
}

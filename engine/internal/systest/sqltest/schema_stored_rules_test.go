package sqltest

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

func openWithOneRow(t *testing.T, dialect string) *engine.Engine {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: dialect, Strict: true})
	enginetest.Expect(t, e, `
		CREATE TABLE t (id INT, s TEXT, l INT[], j JSON, w DECIMAL(20, 0))
		INSERT INTO t VALUES (2, 'ab', ARRAY[10, 20], '{"a":"b"}', 25)`)
	return e
}

// storeWithoutVersion stores a view or macro as earlier releases did.
func storeWithoutVersion(t *testing.T, e *engine.Engine, name, text string, result column.Type) {
	fields := []column.Field{{Name: "v", Type: result}}
	if err := enginetest.Core(e).Node.CreateView(t.Context(), name, "postgres "+text, fields, true); err != nil {
		t.Fatal(err)
	}
}

func expectWarnings(t *testing.T, e *engine.Engine, query string, want int) {
	t.Helper()
	rows, err := e.Query(t.Context(), query)
	enginetest.ReadAll(t, rows, err)
	if got := rows.Warnings(); len(got) != want {
		t.Errorf("%s has the warnings %q, want %d", query, got, want)
	}
}

func TestViewWithoutVersionKeepsItsReading(t *testing.T) {
	for _, c := range []struct {
		query    string
		result   column.Type
		want     string
		warnings int
	}{
		{"s ~ '^' || 'a' AS v FROM t", column.Bool, "true", 0},
		{"s ~ '^' || 'a' AS v FROM t", column.String, "truea", 0},
		{"id AS v FROM t WHERE s ~ '^' || (SELECT s FROM t)", column.Int, "2", 0},
		{"id AS v FROM t WHERE id = 2 && s = 'ab'", column.Int, "2", 0},
		{"s ~ j #>> '{a}' AS v FROM t", column.Bool, "true", 0},
		{"s || j ->> 'a' AS v FROM t", column.String, "abb", 0},
		{"j ->> 'a'::text AS v FROM t", column.String, "b", 0},
		{"j ->> 'a'::text AS v FROM t WHERE id IN (SELECT id FROM t)", column.String, "b", 0},
		{"(SELECT id | 3 & 1) AS v FROM t", column.Int, "1", 1},
		{"id | 3 & 1 AS v FROM t", column.Int, "1", 1},
		{"id | 3 & 1 # 0 AS v FROM t", column.Int, "1", 0},
		{"(s ~ '^' || 'a')::text AS v FROM t", column.String, "true", 1},
	} {
		t.Run(c.query, func(t *testing.T) {
			e := openWithOneRow(t, "postgres")
			storeWithoutVersion(t, e, "old", "SELECT "+c.query, c.result)
			for _, change := range []string{
				"SELECT 1", "COMMENT ON VIEW old IS 'x'", "ALTER TABLE t RENAME s TO z", "ALTER TABLE t RENAME TO u",
			} {
				enginetest.Expect(t, e, change+"\nFROM old => "+c.want)
				expectWarnings(t, e, "FROM old", c.warnings)
			}
		})
	}
}

func TestAmbiguousTextsAreNotBoundTwiceAtEachLevel(t *testing.T) {
	e := openWithOneRow(t, "postgres")
	storeWithoutVersion(t, e, names.Macro.Of("m"), "CREATE MACRO m(x) AS x ~ '^' || 'a'", column.Bool)
	storeWithoutVersion(t, e, "v0", "SELECT id AS v FROM t WHERE m(s)", column.Int)
	for i := range 40 {
		storeWithoutVersion(t, e, fmt.Sprint("v", i+1), fmt.Sprint("SELECT v | 3 & 1 AS v FROM v", i), column.Int)
	}
	expectWarnings(t, e, "FROM v40", 41)
	enginetest.Expect(t, e, "DROP MACRO m\nFROM v40 => error: unknown function")
}

func TestEachOverloadOfAMacroHasItsOwnReading(t *testing.T) {
	e := openWithOneRow(t, "duckdb")
	const text = "duckdb CREATE MACRO m(x) AS x + 1, (x, y) AS x > 1 && y"
	fields := []column.Field{{Name: "v", Type: column.Bool}}
	if err := enginetest.Core(e).Node.CreateView(t.Context(), names.Macro.Of("m"), text, fields, true); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, e, "SELECT m(1), m(5, false) => 2 false")
}

func TestStoredSQLKeepsAndHidesItsVersion(t *testing.T) {
	e := openWithOneRow(t, "postgres")
	enginetest.Expect(t, e, `
		CREATE SEQUENCE q
		CREATE TABLE c (a INT CHECK (a | 3 & 1 = 1), b INT DEFAULT nextval('q'))
		CREATE UNIQUE INDEX i ON c ((a | 3 & 1)) WHERE a > 0
		CREATE MACRO m(x) AS x | 3 & 1
		CREATE VIEW v AS SELECT a | 3 & 1 AS x, m(a) FROM c
		CREATE MATERIALIZED VIEW mv AS SELECT a FROM c
		COMMENT ON VIEW v IS 'x'
		ALTER TABLE c RENAME a TO z
		ALTER TABLE c RENAME TO d
		ALTER SEQUENCE q RENAME TO r
		CREATE TABLE copied (LIKE d INCLUDING ALL)`)
	expectWarnings(t, e, "INSERT INTO d (z) VALUES (2)", 0)
	expectWarnings(t, e, "FROM v", 0)
	now := enginetest.Core(e).Node.Snapshot()
	s := now.LoggedSchema("copied")
	for _, stored := range []string{
		s.Checks[0].Condition, s.Columns[1].Default, s.Indexes[0].Keys[0], now.LoggedSchema("mv").Materialized.Query,
	} {
		if _, marker := sqltext.CutMarker(stored); marker.Version != sqltext.CurrentVersion {
			t.Errorf("%s has version %d", stored, marker.Version)
		}
	}
	shown := fmt.Sprint(enginetest.TablesOf(t, e))
	for _, query := range []string{
		"SHOW CREATE TABLE copied", "SHOW CREATE TABLE v", "SHOW CREATE TABLE mv", "SHOW FUNCTIONS", "DESCRIBE d",
		"FROM pg_views", "FROM pg_matviews", "FROM pg_indexes", "FROM information_schema.columns",
		"SELECT pg_get_constraintdef(oid) FROM pg_constraint",
	} {
		shown += enginetest.Text(t, e, query, false)
	}
	if before, _, found := strings.Cut(shown, "/* rules"); found {
		t.Errorf("a version is shown after %s", before[max(len(before)-100, 0):])
	}
}

func TestQueriesForFormerRulesStillRun(t *testing.T) {
	enginetest.Expect(t, openWithOneRow(t, "duckdb"), `
		SELECT l[floor(id)], typeof(floor(id)) FROM t => 20 DOUBLE
		SELECT l[x - 1] FROM (SELECT l, ceil(id) AS x FROM t) => 10
		SELECT left('abc', floor(id)) FROM t GROUP BY floor(id) => ab
		SELECT ntile(floor(2)) OVER (), coalesce(s, w) || 'c' FROM t => 1 abc
		SELECT format(2.5, floor(id)) FROM t => 2.50
		SELECT bit_or(floor(id)) FROM t => 2
		SELECT l[floor(id / 2)] FROM t => error: an index is an INT
		SELECT w LIKE '2%', w // 2 FROM t => true 12.5
		SELECT CASE WHEN json_valid('bad') THEN 'bad'::JSON END IS NULL => true
		SELECT CASE WHEN id = 2 THEN 'bad'::JSON END FROM t => error: is not JSON`)
	enginetest.Expect(t, openWithOneRow(t, "postgres"), `
		SELECT s ~ '^' || 'a' FROM t => truea
		SELECT id FROM t WHERE s ~ '^' || 'a' => 2
		SELECT id FROM t WHERE s ~ '^' || 'a' => warning: Add parentheses
		SELECT CASE WHEN id < 0 THEN 'bad'::DECIMAL(20, 0) END IS NULL FROM t => true
		SELECT CASE WHEN id > 0 THEN 'bad'::INT END FROM t => error: 'bad'
		ALTER TABLE t ADD CHECK (s ~ '^a' || '.*')
		UPDATE t SET s = 'ac' WHERE s ~ 'a' || 'b'
		INSERT INTO t (s) VALUES ('b') => error: CHECK (s ~ '^a' || '.*') of t
		SELECT s FROM t => ac`)
}

func TestCheckWithoutVersionStaysInUTC(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	enginetest.Expect(t, e, "CREATE TABLE t (made TIMESTAMPTZ CHECK (hour(made) = 1))")
	node := enginetest.Core(e).Node
	table, err := node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	schema, tx := table.Schema(), node.Begin()
	schema.Checks[0].Condition = sqltext.Unmarked(schema.Checks[0].Condition)
	if err := errors.Join(tx.Alter(t.Context(), "t", schema), tx.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	enginetest.Expect(t, e, `
		SET TimeZone = 'Asia/Tokyo'
		INSERT INTO t VALUES ('2024-01-01 10:00:00')
		INSERT INTO t VALUES ('2024-01-01 01:00:00') => error: does not hold`)
}

package sqltest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestRestoreWarnsOfSharedNumbers(t *testing.T) {
	t.Parallel()
	e, place := OpenEngine(t, engine.Options{Dialect: "duckdb", History: "1 day"}), "'"+t.TempDir()+"'"
	Expect(t, e, `
		CREATE SEQUENCE ids
		CREATE TABLE a (id INT DEFAULT nextval('ids'), x INT)
		CREATE TABLE b (id INT DEFAULT nextval('ids'), x INT)
		BACKUP INTO `+place+`
		RESTORE TABLE a AS copy FROM `+place+` => warning: their keys can repeat
		INSERT INTO a (x) VALUES (1)
		INSERT INTO b (x) VALUES (2)`)
	Expect(t, e, "RESTORE TABLE a, b AT (VERSION=>1) => warning: each table numbers its own versions")
}

func TestEachSumOfAFileHasItsOwnWidth(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, engine.Options{})
	for _, q := range []engine.Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		file := "'" + filepath.Join(t.TempDir(), "o.parquet") + "'"
		Expect(t, q, `
			SET dialect = duckdb
			COPY (SELECT sum(range) AS small, sum(9000000000000000000 + range) AS large FROM range(3)) TO `+file+`
			FROM `+file+` => 3 27000000000000000003
			SELECT type FROM parquet_schema(`+file+`) WHERE name = 'small' => INT64`)
	}
}

func TestSQLWithoutAVersionKeepsItsMeaning(t *testing.T) {
	t.Parallel()
	file := WriteFile(t, "homes.csv", "# made today\nid,address\n1,Elm Road #4\n")
	query := "SELECT address FROM read_csv('" + file + "', comment = '#')"
	Expect(t, OpenEngine(t, engine.Options{Dialect: "duckdb"}), `
		CREATE VIEW old AS `+query+` /* rules 0 */
		CREATE VIEW new AS `+query+`
		FROM old => Elm Road #4
		SELECT trim(address) FROM new => Elm Road
		CREATE TABLE prices (p TEXT CHECK (TRY_CAST(p AS DOUBLE) IS NOT NULL)) /* rules 0 */
		INSERT INTO prices VALUES ('1,200.50')
		SELECT count(*) FROM (SHOW CREATE ALL OBJECTS) WHERE statement LIKE '%rules 0 */' => 2`)
}

func TestAHistogramKeepsAllBytes(t *testing.T) {
	t.Parallel()
	Expect(t, OpenEngine(t, engine.Options{Dialect: "duckdb"}), `
		CREATE TABLE t AS SELECT unhex(h) AS b FROM (VALUES ('AA02'), ('5C'), ('AA02'), (NULL)) v(h)
		SELECT hex(map_keys(h)[2]), map_values(h)[2], cardinality(h) FROM (SELECT histogram(b) h FROM t) => AA02 2 2
		SELECT histogram(b) FROM t WHERE b IS NULL => NULL
		SELECT max(cardinality(h)) FROM (SELECT histogram(b) OVER () h FROM t) => 2`)
}

func TestMisspeltClausesGetASuggestion(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, engine.Options{})
	for text, want := range map[string]string{
		"SELECT * form t": "FROM", "SELECT 1 FROM t wher a > 1": "WHERE", "SELECT a FROM t grup BY a": "GROUP",
	} {
		if got := ErrorText(ErrorOf(e.Query(t.Context(), text))); !strings.Contains(got, "did you mean `"+want+"`") {
			t.Errorf("%s: %s", text, got)
		}
	}
}

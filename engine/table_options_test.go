package engine_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestAllWaysToMakeATableTakeItsOptions(t *testing.T) {
	path := "'" + WriteFile(t, "a.csv", "n,ts\n2,2999-01-01 10:00:00\n1,2999-01-02 10:00:00\n") + "'"
	o := Options{Dialect: "duckdb"}
	for _, db := range []DB{OpenEngine(t, o), ServeTo(t, OpenNodes(t, 3, 2, o)[1], remote.ServeOptions{})} {
		RunAll(t, db, "SET dialect = 'duckdb'", "SET strict = false", "SET TimeZone = 'America/Lima'")
		for _, clauses := range []string{
			"WITH (history = '2 days')", "WITH (strict)", "WITH (retain = '3 days', retain_by = ts)",
			"WITH (strict, constraints, history = '2 days', retain = '3 days', retain_by = ts) CLUSTER BY (n)",
		} {
			RunAll(t, db, "CREATE TABLE t (n BIGINT, ts TIMESTAMP) "+clauses)
			want := fmt.Sprint(RowsOf(t, db, "SHOW CREATE TABLE t"))
			for _, text := range []string{
				"CREATE OR REPLACE TABLE t " + clauses + " AS FROM " + path,
				"CREATE TABLE t " + clauses + " AS FROM " + path,
				"LOAD " + path + " INTO t " + clauses,
			} {
				r, err := db.Exec(t.Context(), text)
				if err != nil || r.Rows != 2 || len(r.Warnings) > 0 {
					t.Fatalf("%s: %+v, %v", text, r, err)
				}
				if got := fmt.Sprint(RowsOf(t, db, "SHOW CREATE TABLE t")); got != want {
					t.Errorf("%s:\n got %s\nwant %s", text, got, want)
				}
				RunAll(t, db, "DROP TABLE t")
			}
		}
		Expect(t, db, strings.ReplaceAll(`
			LOAD @ INTO t WITH (retain = '1 day', retain_by = n) => error: needs a DATE
			CREATE TABLE t WITH (retain = '1 day') AS FROM @ => error: needs both options
			LOAD @ INTO pg_temp.t WITH (history = '1 day') => error: temporary table
			LOAD @ INTO t (n TINYINT, ts) WITH (strict, retain = '1 day', retain_by = ts)
			INSERT INTO t (n) VALUES (300) => error: 300
			LOAD @ INTO t WITH (append, strict) => error: has no option strict
			CREATE TABLE IF NOT EXISTS t WITH (strict = false) AS FROM @
			INSERT INTO t (n) VALUES (300) => error: 300
			CREATE OR REPLACE TABLE t AS FROM @ => warning: loses its retention`, "@", path))
	}
}

func TestALoadThatAppendsTakesAListOfColumns(t *testing.T) {
	dir := t.TempDir()
	succeed(t, os.Mkdir(filepath.Join(dir, "k=5"), 0o777))
	for _, format := range []string{"csv", "json", "parquet"} {
		paths := strings.NewReplacer("@@", "'"+dir+"/*/f."+format+"'", "@", "'"+dir+"/k=5/f."+format+"'")
		Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), paths.Replace(`
			COPY (SELECT 'x' AS s, 2 AS n) TO @
			CREATE TABLE t (id INT GENERATED ALWAYS AS IDENTITY, n INT, s TEXT, k INT DEFAULT 9)
			LOAD @ INTO t (s, N) WITH (append)
			LOAD @ INTO t (s TEXT, n INT) WITH (append)
			LOAD @ INTO t (s, n) WITH (append, once)
			LOAD @@ INTO t (s, n, k) WITH (append)
			FROM t => 1 2 x 9; 2 2 x 9; 3 2 x 9; 4 2 x 5
			LOAD @ INTO t (s, other) WITH (append) => error: other
			LOAD @ INTO missing (s) WITH (append) => error: unknown table
			CREATE TABLE whole (s TEXT, n INT GENERATED ALWAYS AS IDENTITY)
			LOAD @ INTO whole (s, n) WITH (append)
			FROM whole => x 2`))
	}
}

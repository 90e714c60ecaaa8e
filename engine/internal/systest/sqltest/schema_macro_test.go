package sqltest

import (
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestMacrosAreInBackupsAndAreNoTables(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE MACRO twice(x) AS 2 * x")
	for name, db := range map[string]DB{"embedded": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		dir := filepath.Join(t.TempDir(), "copy")
		RowsOf(t, db, "BACKUP TO ?", dir)
		if got := flat(t, OpenEngine(t, Options{Dir: dir}), "SELECT twice(4)"); got != "8" {
			t.Errorf("%s: the backup gives %s", name, got)
		}
		if tables, err := db.Tables(t.Context()); err != nil || len(tables) > 0 {
			t.Errorf("%s: the tables are %v, %v", name, tables, err)
		}
	}
}

func TestCachedPlansFollowMacrosAndVariables(t *testing.T) {
	e := OpenEngine(t, Options{})
	client := ServeTo(t, e, remote.ServeOptions{})
	for _, n := range []string{"1", "2", "3"} {
		QueryAll(t, e, "CREATE OR REPLACE MACRO m(k := "+n+") AS TABLE FROM RANGE(10) LIMIT k")
		QueryAll(t, e, "SET VARIABLE v = "+n)
		RowsOf(t, client, "SET VARIABLE v = ?::INT + 10", n)
		for range 3 {
			got := []string{flat(t, e, "SELECT COUNT(*) FROM m()"), flat(t, e, "SELECT COUNT(*) FROM m(?)", int(n[0]-'0')),
				flat(t, e, "SELECT GETVARIABLE('v')"), flat(t, client, "SELECT GETVARIABLE('v') - 10")}
			if strings.Join(got, "") != strings.Repeat(n, 4) {
				t.Errorf("got %v, want %s", got, n)
			}
		}
	}
}

func TestMacrosAndReadTextGiveNoRights(t *testing.T) {
	e, file := OpenEngine(t, Options{}), WriteFile(t, "t.csv", "a\n1\n")
	QueryAll(t, e, "CREATE MACRO rows_of(path) AS TABLE FROM read_csv(path)")
	client := ServeTo(t, e, remote.ServeOptions{})
	for _, q := range []string{"FROM rows_of(?)", "FROM READ_TEXT(?)", "FROM GLOB(?)"} {
		QueryAll(t, e, q, file)
		if _, err := e.Query(ReadOnly(t.Context()), q, file); err == nil || !strings.Contains(err.Error(), "no files") {
			t.Errorf("%s, read-only: %v", q, err)
		}
		q = strings.Replace(q, "READ_TEXT(?)", "READ_TEXT((SELECT ?))", 1) // a client sends no file that a query names
		if _, err := client.Query(t.Context(), q, file); err == nil {
			t.Errorf("%s: a client reads a file of the node", q)
		}
	}
	for _, q := range []string{"CREATE MACRO one() AS 1", "DROP MACRO rows_of", "SET VARIABLE v = 1"} {
		if _, err := e.Query(ReadOnly(t.Context()), q); err == nil {
			t.Errorf("%s runs read-only", q)
		}
	}
}

func TestVariablesKeepTheirTypes(t *testing.T) {
	e := OpenEngine(t, Options{})
	for name, db := range map[string]DB{"embedded": e, "client": ServeTo(t, e, remote.ServeOptions{})} {
		RowsOf(t, db, "SET VARIABLE day = DATE '2024-01-31' + 1")
		RowsOf(t, db, "SET VARIABLE List TO (SELECT [4, 5])")
		const q = "SELECT GETVARIABLE('day') = '1 Feb 2024', GETVARIABLE('list')[2] + 1"
		before := flat(t, db, q)
		RowsOf(t, db, "RESET VARIABLE day")
		if after := flat(t, db, q); before != "true 6" || after != "NULL 6" {
			t.Errorf("%s: got %s, and then %s", name, before, after)
		}
	}
}

func TestMacroTakesThePlaceOfReadSor(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE MACRO read_sor(a, b := 2) AS TABLE SELECT a, b")
	for args, want := range map[string]string{"'x.sor'": "x.sor 2", "1, b := 3": "1 3", "LOWER('A'), 4": "a 4"} {
		if got := flat(t, e, "FROM read_sor("+args+")"); got != want {
			t.Errorf("read_sor(%s) gives %s, want %s", args, got, want)
		}
	}
}

func TestSliceUpToANameIsNoParameterWithoutItsValue(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE MACRO head(l, n) AS l[:n]")
	QueryAll(t, e, "CREATE VIEW v AS SELECT [4, 5, 6] AS l, 2 AS n, l[:n] AS front")
	const query = "SELECT l[:n], head(l, 1), front FROM v"
	for range 3 {
		if got := flat(t, e, query); got != "[4,5] [4] [4,5]" {
			t.Errorf("without a value: %s", got)
		}
		if got := flat(t, e, query, sql.Named("n", 3)); got != "6 [4] [4,5]" {
			t.Errorf("with a value: %s", got)
		}
	}
}

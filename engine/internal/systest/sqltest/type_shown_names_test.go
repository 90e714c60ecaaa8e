package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestShowCreateTableMakesTheSameColumnsInEachDialect(t *testing.T) {
	types := strings.Fields(`INT FLOAT UTINYINT USMALLINT UINTEGER UHUGEINT DECIMAL(17,0) DECIMAL(50,2) DECFLOAT
		CHAR(3) BPCHAR VARCHAR DIGITS LONG_DIGITS AMOUNT OID NAME`)
	for _, sample := range sampleTypes {
		types = append(types, sample.name)
	}
	var columns []string
	for i, name := range types {
		columns = append(columns, fmt.Sprintf(`c%d %s, l%[1]d %[2]s[], s%[1]d STRUCT("a b" MAP(INT, %[2]s))`, i, name))
	}
	e := OpenEngine(t, Options{Strict: true})
	RunAll(t, e, "CREATE TYPE level AS ENUM ('low', 'mid', 'high')")
	dialects := []string{"standard", "postgres", "duckdb"}
	for _, maker := range dialects {
		RunAll(t, e, "SET dialect = "+maker, "CREATE TABLE t ("+strings.Join(columns, ", ")+")")
		for _, shower := range dialects {
			RunAll(t, e, "SET dialect = "+shower)
			shown := RowsOf(t, e, "SHOW CREATE TABLE t")[0][1].Str
			RunAll(t, e, strings.Replace(shown, "TABLE t", "TABLE u", 1), "SET dialect = duckdb")
			const lost = "FROM (DESCRIBE t) EXCEPT FROM (DESCRIBE u)"
			if rows := RowsOf(t, e, lost); len(rows) > 0 {
				t.Errorf("made in %s, shown in %s, these columns change:\n%s", maker, shower, ShowRows(rows))
			}
			RunAll(t, e, "DROP TABLE u")
		}
		RunAll(t, e, "DROP TABLE t")
	}
}

func TestShowCreateTableOfALenientTable(t *testing.T) {
	Expect(t, OpenEngine(t, Options{}), `
		CREATE TABLE t (Id INT, x FLOAT, n SMALLINT, l HUGEINT[])
		SHOW CREATE TABLE t => t CREATE TABLE t (Id INT, x FLOAT, n INT, l HUGEINT[])
		SET dialect = postgres
		SHOW CREATE TABLE t => t CREATE TABLE t ("Id" BIGINT, x DOUBLE PRECISION, n SMALLINT, l HUGEINT[])
		SET dialect = duckdb
		DESCRIBE SELECT x FROM t => x FLOAT NULL`)
}

func TestResultsNameTheirTypesInTheDialect(t *testing.T) {
	for _, db := range []DB{OpenEngine(t, Options{}), ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})} {
		RunAll(t, db, "CREATE TABLE t (a INT, b INTEGER, c FLOAT[], d STRING, e DATE)")
		for dialect, want := range map[string]string{
			"standard": "INT,INT,FLOAT[],STRING,DATE",
			"duckdb":   "BIGINT,INTEGER,DOUBLE[],VARCHAR,DATE",
			"postgres": "BIGINT,INTEGER,DOUBLE PRECISION[],TEXT,DATE",
		} {
			RunAll(t, db, "SET dialect = "+dialect)
			for _, text := range []string{"FROM t", "DESCRIBE t", "DESCRIBE FROM t", "SUMMARIZE t"} {
				rows, err := db.Query(t.Context(), text)
				columns, _ := ReadAll(t, rows, err)
				naming := sqltype.NamingOf(rows)
				shown := naming.Described
				for i := 0; naming.Described == nil && i < len(columns); i++ {
					shown = append(shown, naming.Name(i, sqltype.TypeOfColumn(rows, i)))
				}
				if got := strings.Join(shown, ","); got != want {
					t.Errorf("%T, %s, %s: got %s, want %s", db, dialect, text, got, want)
				}
			}
		}
	}
}

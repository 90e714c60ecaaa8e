package sqltest

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// aroundOdd returns a text with an odd row after 1,500 usual ones, and another one later.
func aroundOdd(top, usual, odd, end string) string {
	return top + strings.Repeat(strings.Repeat(usual, 1500)+odd, 2) + end
}

func TestALoadThatFailsOnNotNullNamesTheRow(t *testing.T) {
	const csv, object = "1,5,x\n", `{"id":1,"n":5,"s":"x"}`
	cases := []struct{ name, text, options, place, column string }{
		{"f.csv", aroundOdd("id,n,s\n", csv, "2,,x\n", ""), "", "f.csv:1502", "n"},
		{"f.csv", aroundOdd("id,n,s\n", csv, "2,7 pcs,x\n", ""), "", "f.csv:1502", "n"},
		{"f.csv", aroundOdd("id,n,s\n", csv, "2,5\n3,,x\n", ""), "", "f.csv:1502", "s"},
		{"f.csv", aroundOdd("id,n,s\n", csv, "x,,x\n2,NA,x\n", ""), "(on_mismatch 'skip')", "f.csv:1503", "n"},
		{"f.sor", aroundOdd("", "<1><5><x>\n", "<2><5>\n", ""), "", "f.sor:1501", "s"},
		{"f.json", aroundOdd("", object+"\n", `{"id":2,"s":"x"}`+"\n", ""), "", "f.json:1501", "n"},
		{"f.json", aroundOdd("[\n", object+"\n,\n", `{"n":5,"s":null},`, object+"]"), "", "f.json:3002", "s"},
	}
	for name, q := range loadersOf(t, "duckdb") {
		RunAll(t, q, "CREATE TABLE t (id INT, n INT NOT NULL, s TEXT NOT NULL)")
		check := func(statement, place, column string) {
			err := ErrorOf(q.Query(t.Context(), statement))
			want := fmt.Sprintf("%s: %v: column %s of t is NOT NULL", place, ErrConstraint, column)
			isViolation := errors.Is(err, ErrConstraint) && sqlstate.Of(err) == sqlstate.NotNullViolation
			if !isViolation || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %s\n got %v\nwant %s", name, statement, err, want)
			}
		}
		for _, c := range cases {
			check("COPY t FROM '"+WriteFile(t, c.name, c.text)+"' "+c.options, c.place, c.column)
		}
		for _, format := range []string{"csv", "json", "parquet", "arrow"} {
			dir := t.TempDir()
			for file, value := range map[string]string{"a": "i", "b": "nullif(i, 1234)"} {
				RunAll(t, q, fmt.Sprintf("COPY (SELECT i AS id, %s AS n, 'x' AS s FROM range(1, 3000) r(i) ORDER BY i) TO '%s'",
					value, filepath.Join(dir, file+"."+format)))
			}
			place := "b." + format + map[string]string{"csv": ":1235", "json": ":1234"}[format]
			if !strings.Contains(place, ":") {
				place += ": row 1234"
			}
			check("COPY t FROM '"+filepath.Join(dir, "b."+format)+"'", place, "n")
			if name != "client" { // it sends one file at a time
				check("COPY t (id, n, s) FROM '"+filepath.Join(dir, "*."+format)+"'", place, "n")
			}
		}
	}
}

func TestFaultsOfJSONArraysHaveTheirLines(t *testing.T) {
	cut := WriteFile(t, "f.json", aroundOdd("[\n", "{\n\"n\": 1\n},\n", "{\"n\": \"many\"},\n", ""))
	for _, q := range loadersOf(t, "duckdb") {
		Expect(t, q, strings.ReplaceAll(`
			CREATE TABLE t (n INT)
			COPY t FROM @ => warning: line 9003: the file ends without its closing bracket
			COPY t FROM @ => warning: f.json:4502: column n: values that are not
			COPY t FROM @ (on_mismatch 'fail') => error: line 4502 (byte 18002), column n
			COPY t FROM @ (on_error 'fail') => error: closing bracket
			COPY t FROM @ (store_rejects)
			SELECT line FROM reject_errors ORDER BY line => 4502; 9003
			SELECT count(*) FROM t => 9004`, "@", "'"+cut+"'"))
	}
}

func TestTheEmptyKeyOfJSONFillsItsColumn(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{"f.json": `{"a":1,"":2}`, "both.json": `{"c1":3,"":4}`}), `
		LOAD 'f.json' INTO t
		COPY t FROM 'f.json'
		COPY t FROM 'both.json'
		SELECT c1 FROM t ORDER BY c1 => 2; 2; 3
		LOAD 'f.json' INTO u (c1)
		SELECT c1 + 1 FROM u => 3`)
}

func TestStrictModeDropsNoFieldOfSoR(t *testing.T) {
	long := WriteFile(t, "f.sor", aroundOdd("", "<1><>\n", "<2><5><7>\n", ""))
	short := WriteFile(t, "f.sor", aroundOdd("", "<1><>\n", "<2>\n", ""))
	for _, q := range loadersOf(t, "duckdb") {
		Expect(t, q, strings.NewReplacer("LONG", "'"+long+"'", "SHORT", "'"+short+"'").Replace(`
			CREATE TABLE t (a INT, b INT)
			COPY t FROM LONG (strict_mode) => error: line 1501 (byte 9000): 3 fields instead of 2
			COPY t FROM LONG (strict_mode, null_padding) => error: 3 fields instead of 2
			FROM read_sor(LONG, strict_mode = true, sample = 500) => error: line 1501 (byte 9000): 3 fields
			LOAD LONG INTO u WITH (strict_mode, sample 500) => error: line 1501 (byte 9000): 3 fields instead of 2
			LOAD LONG INTO u WITH (strict_mode)
			SELECT sum(c2) FROM u => 14
			COPY t FROM LONG (strict_mode, ignore_errors) => warning: f.sor:1501: 3 fields instead of 2
			SELECT count(*) FROM t => 3000
			COPY t FROM LONG (ignore_errors) => warning: f.sor:1501: 3 fields, but the table has 2
			COPY t FROM LONG (null_padding false) => warning: f.sor:1501: 3 fields, but the table has 2
			COPY t FROM SHORT (strict_mode, null_padding false)
			COPY t FROM SHORT (store_rejects)
			SELECT count(*) FROM t WHERE a = 2 => 8
			CREATE TABLE narrow (a INT)
			COPY narrow FROM LONG (strict_mode, ignore_errors) => error: fits the columns`))
	}
}

func TestANumberThatBecomesZeroGetsAWarning(t *testing.T) {
	e := amongFiles(t, map[string]string{
		"f.csv":     "x\n0.5\n-3e-412\n0." + strings.Repeat("0", 400) + "1\n",
		"f.json":    "{\"x\":0.5}\n{\"x\":0e5}\n{\"x\":-3e-412}\n{\"x\":1e-999}\n",
		"f.sor":     "<0.5>\n<0>\n<-3e-412>\n<1e-999>\n",
		"zeros.csv": "x\n0.5\n0e-999\n-0.000000000000000000000000000000\n5e-324\n1e-60\n",
	})
	const ofTwo = `f.…:3: column x: 2 values such as "-3e-412" read as 0…`
	RunAll(t, e, "CREATE TABLE t (x DOUBLE)")
	for _, statement := range []string{
		"FROM 'f.csv'", "FROM 'f.json'", "FROM read_csv('f.csv', types = {'x': 'DOUBLE'})", "LOAD 'f.json' INTO u",
		"COPY t FROM 'f.csv'", "COPY t FROM 'f.json'", "COPY t FROM 'f.sor'",
	} {
		matchWarnings(t.Context(), t, e, statement, ofTwo)
	}
	matchWarnings(t.Context(), t, e, "COPY t FROM 'zeros.csv'")
	matchWarnings(t.Context(), t, e, "FROM read_csv('zeros.csv', types = {'x': 'FLOAT'})", `…:5: …2 values…read as 0…`)
}

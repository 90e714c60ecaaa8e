package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// writeWithOddLine writes a CSV with the columns id and v, in which only line 1502 differs.
func writeWithOddLine(t *testing.T, usual, odd string) string {
	rows := strings.Repeat("1,"+usual+"\n", 1500)
	return WriteFile(t, "f.csv", "id,v\n"+rows+"2,"+odd+"\n"+rows)
}

func TestAValueThatItsTableChangesHasItsLine(t *testing.T) {
	const noon = "2024-01-05 12:00:00"
	for name, q := range loadersOf(t, "duckdb") {
		RunAll(t, q, "SET TIME ZONE 'Asia/Tokyo'")
		for _, c := range []struct{ typ, usual, odd, effect, want string }{
			{"DECIMAL(6, 2)", "1.25", "1.005", "rounded", "1.01"},
			{"DECIMAL(30, 2)", "1.25", "12345678901234567890.125", "rounded", "12345678901234567890.13"},
			{"DATE", "2024-01-05", noon, "time of day", "2024-01-05"},
			{"DATE", "2024-01-04 00:00:00", noon, "time of day", "2024-01-05"},
			{"DATE", "31/12/2023", "05/01/2024 12:00", "time of day", "2024-01-05"},
			{"TIMESTAMP", noon + "Z", noon + "+02:00", "offset", noon},
			{"TIMESTAMP", noon + ".25", noon + ".123456789", "microseconds", noon + ".123456"},
			{"TIMESTAMPTZ", noon, noon + ".123456789", "microseconds", noon + ".123456+09"},
		} {
			RunAll(t, q, "CREATE OR REPLACE TABLE t (id INT, v "+c.typ+")", "CREATE OR REPLACE TABLE lenient AS FROM t")
			file := writeWithOddLine(t, c.usual, c.odd)
			for _, table := range []string{"t", "lenient"} {
				t.Run(fmt.Sprint(name, c, table), func(t *testing.T) {
					if table == "lenient" && c.effect == "microseconds" {
						matchWarnings(t.Context(), t, q, "COPY lenient FROM '"+file+"'")
						Expect(t, q, "SELECT count(*) FROM lenient WHERE v::TEXT LIKE '%.123456789%' => 1")
						return
					}
					matchWarnings(t.Context(), t, q, "COPY "+table+" FROM '"+file+"'",
						`…f.csv:1502: column v: 1 value such as "`+c.odd+`" …`+c.effect+"…")
					Expect(t, q, "SELECT v::TEXT FROM "+table+" WHERE id = 2 => "+c.want)
				})
			}
		}
	}
}

func TestAWarningShowsANumberAsTheFileHasIt(t *testing.T) {
	e := OpenEngine(t, Options{})
	// A row that is dropped makes the reader take the rows around it one by one.
	const badRow, drop = "\n3,x", " (on_mismatch 'skip')"
	for _, c := range []struct{ odd, nextRow, options, effect string }{
		{"1.0050", "", "", "rounded"},
		{"1005e-3", "", "", "rounded"},
		{"1.0050", badRow, drop, "rounded"},
		{"12345678901234567890.125", "", "", "kept with the digits of a DOUBLE"},
	} {
		RunAll(t, e, "CREATE OR REPLACE TABLE t (id INT, v DECIMAL(6, 2))")
		file := writeWithOddLine(t, "1.25", c.odd+c.nextRow)
		Expect(t, e, "COPY t FROM '"+file+"'"+c.options+` => warning: such as "`+c.odd+`" `+c.effect)
	}
}

func TestMidnightKeepsTheOrderThatOtherTimesShow(t *testing.T) {
	text := "v\n" + strings.Repeat("2024-01-05\n", 5) + "31/12/2023 10:00\n01/02/2024 00:00\n"
	Expect(t, amongFiles(t, map[string]string{"f.csv": text}), `
		CREATE TABLE t (v DATE)
		COPY t FROM 'f.csv'
		SELECT min(v), max(v) FROM t => 2023-12-31 2024-02-01`)
}

func TestADateOfUnknownOrderHasItsLine(t *testing.T) {
	file := writeWithOddLine(t, "2024-01-05", "01/02/2024")
	for _, q := range loadersOf(t, "duckdb") {
		Expect(t, q, `
			CREATE TABLE t (id INT, v DATE)
			CREATE TABLE lenient AS SELECT 0 AS id, DATE '2020-01-01' AS v
			COPY t FROM '`+file+`' => error: f.csv: line 1502`)
		matchWarnings(t.Context(), t, q, "COPY lenient FROM '"+file+"'", `…f.csv:1502: column v: …"01/02/2024"…dates='dmy'…`)
		matchWarnings(t.Context(), t, q, "COPY lenient FROM '"+file+"' (dates 'dmy')")
	}
}

func TestABadValueOfAnInsertedFileHasItsLine(t *testing.T) {
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		e := OpenEngine(t, Options{Dialect: dialect, Strict: true})
		for _, c := range []struct{ typ, usual, odd string }{
			{"INTEGER", "5", "many"},
			{"SMALLINT", "5", "70000"},
			{"DECIMAL(20, 18)", "1.5", "123.5"},
			{"VARCHAR(3)", "abc", "abcd"},
			{"DATE", "2024-01-05", "soon"},
			{"DATE", "2024-01-05", "01/02/2024"},
			{"UUID", strings.Repeat("a", 32), "a1"},
		} {
			Expect(t, e, `
				CREATE OR REPLACE TABLE t (id INT, w `+c.typ+`)
				INSERT INTO t SELECT * FROM '`+writeWithOddLine(t, c.usual, c.odd)+`' => error: f.csv:1502: column w`)
		}
	}
	Expect(t, OpenEngine(t, Options{}), `
		CREATE TABLE t (id INT, v DATE)
		INSERT INTO t FROM '`+writeWithOddLine(t, "2024-01-05", "soon")+`' => warning: f.csv:1502: column v`)
}

func TestATypedValueOfParquetHasItsRow(t *testing.T) {
	for _, c := range []struct{ typ, usual, odd, option, want string }{
		{"DECIMAL(5, 2)", "1.5::DOUBLE", "2.345", "", `warning: f.parquet:150001: column w: 1 value such as "2.345" rounded`},
		{"INTEGER", "1::DOUBLE", "2.5", "", "warning: f.parquet:150001: column w: 1 value"},
		{"DATE", "TIMESTAMP '2024-01-05'", "'2024-01-05 10:00'", "", "warning: f.parquet:150001: column w: 1 value"},
		{"DATE", "TIMESTAMP '2024-01-05'", "'2024-01-05 10:00'", "(on_mismatch 'skip')", "warning: f.parquet:150001: column w"},
		{"TINYINT", "1", "300", "", "error: f.parquet: row 150001: column w of t: 300"},
		{"DECIMAL(5, 2)", "1.5::DOUBLE", "1000.5", "", "error: f.parquet: row 150001: column w of t: 1000.5"},
		{"DECIMAL(5, 2)", "1", "1000", "", "error: f.parquet: row 150001: column w of t: 1000"},
		{"DECIMAL(20, 18)", "1.5::DECIMAL(30, 2)", "100", "", "error: f.parquet: row 150001: column w of t: 100"},
	} {
		file, id := filepath.Join(t.TempDir(), "f.parquet"), "range"
		if c.option != "" {
			id = "if(range = 150000 - 5, 1e12, range)::BIGINT"
		}
		Expect(t, OpenEngine(t, Options{Dialect: "duckdb", Strict: true}), `
			COPY (SELECT `+id+` AS n, if(range = 150000, `+c.odd+`, `+c.usual+`) AS w FROM range(150010)) TO '`+file+`'
			CREATE TABLE t (n INTEGER, w `+c.typ+`)
			COPY t FROM '`+file+`' `+c.option+` => `+c.want)
	}
}

func TestANullOfAnInsertedFileHasItsLine(t *testing.T) {
	for _, c := range []struct{ typ, usual string }{{"INT", "5"}, {"DATE", "2024-01-05"}, {"TEXT", "abc"}} {
		Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
			CREATE TABLE t (n INT, w `+c.typ+` NOT NULL)
			INSERT INTO t FROM '`+writeWithOddLine(t, c.usual, "")+`' => error: f.csv:1502: column w`)
	}
}

func TestAnInsertWarnsOfAnIntegerThatItReadsAsADouble(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Dialect: "postgres"}), `
		CREATE TABLE t (id INT, v BIGINT)
		INSERT INTO t SELECT * FROM '`+writeWithOddLine(t, "5.0", "9007199254740993.0")+`' => warning: f.csv:1502: column v`)
}

func TestUnreadColumnsUseUpNoLinesOfWarnings(t *testing.T) {
	text := "a,b\n" + strings.Repeat("x,1\n", 50) + strings.Repeat("1,1\n", 20_000) + "1,y\n1,z\n\"1\n"
	e := amongFiles(t, map[string]string{"f.csv": text})
	const from = " FROM read_csv('f.csv', columns = 'a INT, b INT')"
	for range 2 {
		done, err := Finish(e.Query(t.Context(), "SELECT sum(a), sum(b)"+from))
		if lines := strings.Count(strings.Join(done.Warnings, "\n"), "NULL instead"); err != nil || lines != 20 {
			t.Errorf("%d lines name a value: %v", lines, err)
		}
		expectWarning(t, e, "SELECT sum(b)"+from, `f.csv:20053: column b: "z"`)
		expectWarning(t, e, "SELECT count(*)"+from, "f.csv:20054: ")
	}
}

func TestWordsAmongNumbersAreAdvisedText(t *testing.T) {
	for text, typ := range map[string]string{"1\n7\n": "BIGINT", "true\n7\n": "TEXT", "7\nYes\n": "TEXT", "NA\n7\n": "BIGINT"} {
		Expect(t, amongFiles(t, map[string]string{"f.csv": "b\n" + text}), `
			CREATE TABLE t (b BOOLEAN)
			COPY t FROM 'f.csv' => warning: ALTER COLUMN b TYPE `+typ)
	}
}

func TestAStrictTableChecksTheColumnsThatNoReaderHas(t *testing.T) {
	t.Chdir(t.TempDir())
	writeWarningFile(t, "f.csv", "n\n1\n")
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE t (n INT, filename VARCHAR(3))
		COPY t FROM 'f.csv' (by_name, filename) => error: does not fit
		CREATE TABLE u (n VARCHAR(3), s VARCHAR(3) DEFAULT repeat('x', 4 + (random() > 2)::INT))
		COPY u (n) FROM 'f.csv' (header) => error: does not fit
		COPY (SELECT 1 AS n, 'long' AS p) TO 'parts' (FORMAT csv, PARTITION_BY (p))
		CREATE TABLE v (n INT, p VARCHAR(3))
		COPY v FROM 'parts/*/*.csv' => error: does not fit`)
}

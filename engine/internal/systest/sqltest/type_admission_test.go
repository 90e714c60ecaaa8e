package sqltest

import (
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestTheTextOfADeclaredTimeHasTheUsualForm(t *testing.T) {
	days := WriteFile(t, "days.csv", "day,at\n20240105,9:30 PM\n5 Jan 2024,21:30:00\n")
	for _, dialect := range []string{"duckdb", "postgres"} {
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), `
			CREATE TABLE t (day DATE, at TIME)
			COPY t FROM '`+days+`'
			SELECT DISTINCT day::TEXT, at::TEXT FROM t => 2024-01-05 21:30:00
			SELECT left(day::TEXT, 7) || COUNT(*) FROM t GROUP BY day::TEXT => 2024-012
			SELECT MIN(day)::TEXT FROM t => 2024-01-05
			WITH u AS (SELECT day AS d FROM t UNION ALL SELECT day FROM t) SELECT DISTINCT d::TEXT FROM u => 2024-01-05
			SELECT DISTINCT COALESCE(day, DATE '2000-01-01')::TEXT FROM t => 2024-01-05`)
	}
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}),
		"SELECT day::TEXT FROM '"+WriteFile(t, "named.csv", "day\n5 Jan 2024\n")+"' => 5 Jan 2024")
}

func TestAColumnWarnsOfWhatItRoundsWithinANestedValue(t *testing.T) {
	marks := WriteFile(t, "marks.jsonl", "{\"marks\": [1, 2]}\n{\"marks\": [1.6, 2.4]}\n")
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), `
			CREATE TABLE t (marks INTEGER[], prices DECIMAL(4, 1)[], days DATE[])
			COPY t (marks) FROM '`+marks+`' => warning: marks.jsonl:2: column marks: 1 value such as "[1.6, 2.4]"
			LOAD '`+marks+`' INTO u (marks INTEGER[]) => warning: marks.jsonl:2: column marks: 1 value
			INSERT INTO t (marks) VALUES (ARRAY[1.6, 2.4]) => warning: has rounded or cut a part of 1 value
			INSERT INTO t (marks) SELECT ARRAY[range / 2.0] FROM range(10) => warning: a part of 5 values
			INSERT INTO t (prices) SELECT ARRAY[range + 0.25] FROM range(3) => warning: a part of 3 values
			UPDATE t SET days = ARRAY[TIMESTAMP '2024-01-05 10:00:00'] => warning: has rounded or cut a part`)
	}
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE pairs (xy INT[2]) => warning: column xy takes lists of any length`)
}

func TestTheFirstDatesOfATableWarnIfNothingShowsTheirOrder(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE TABLE t (day DATE)
		INSERT INTO t VALUES ('01/02/2024') => warning: does not know the order of day and month
		CREATE TABLE u (day DATE)`)
	if got := warningsOfLoad(t, e, "INSERT INTO u VALUES ('01/02/2024'), ('31/12/2023')"); got != "" {
		t.Errorf("dates that show their order: %s", got)
	}
}

// An argument loses the same digits when it is stored and when it is compared, also in a cached plan.
func TestATextWithNanosecondsFindsItsRow(t *testing.T) {
	const find = "SELECT id FROM t WHERE at = $1"
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		e := OpenEngine(t, Options{Dialect: dialect})
		RunAll(t, e, "CREATE TABLE t (id INT, at TIMESTAMP)")
		texts := []string{"2024-01-05 10:00:00.5", "2024-01-05 11:00:00.123456789", "2024-01-05 12:00:00.987654321"}
		for id, text := range texts {
			RowsOf(t, e, "INSERT INTO t VALUES ($1, $2)", id, text)
		}
		for id, text := range texts {
			if rows := RowsOf(t, e, find, text); len(rows) != 1 || rows[0][0].Int != int64(id) {
				t.Errorf("%s: %s finds %v", dialect, text, rows)
			}
		}
	}
}

func TestADateOfAFileIsTheDayThatIsWritten(t *testing.T) {
	days := WriteFile(t, "days.csv", "day\n2024-01-05\n2024-01-05T00:00:00+08:00\n")
	for _, dialect := range []string{"duckdb", "postgres"} {
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), `
			CREATE TABLE t (day DATE)
			COPY t FROM '`+days+`'
			INSERT INTO t SELECT * FROM '`+days+`'
			SELECT COUNT(*) FROM t WHERE day = DATE '2024-01-05' => 4`)
	}
}

func TestAValueOfAFileGetsOneWarning(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "SET strict = false")
	for _, c := range []struct{ typ, usual, odd string }{
		{"UBIGINT", "1", "-1"},
		{"FLOAT", "0.5", "1e39"},
		{"JSON", "{}", "abc"},
		{"TIME", "10:00:00", "2024-03-04"},
		{"TIME", "10:00:00", "noon"},
		{"UUID", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "a0ee"},
	} {
		file := WriteFile(t, "odd.csv", "id,x\n1,"+c.usual+"\n2,"+c.odd+"\n")
		RunAll(t, e, "CREATE OR REPLACE TABLE t (id INT, x "+c.typ+")")
		for _, statement := range []string{"COPY t", "INSERT INTO t"} {
			got := warningsOfLoad(t, e, statement+" FROM '"+file+"'")
			if !strings.Contains(got, "odd.csv:3: column x") || strings.Contains(got, "\n") {
				t.Errorf("%s: %s in %s: %q", statement, c.odd, c.typ, got)
			}
		}
	}
}

func TestALoadWarnsOfADecimalWithMoreDigitsThanAFloat(t *testing.T) {
	prices := WriteFile(t, "prices.csv", "price\n1.5\n12345678901234567\n")
	Expect(t, OpenEngine(t, Options{}), `
		CREATE TABLE t (price DECIMAL(10, 2))
		COPY t FROM '`+prices+`' => warning: prices.csv:3: column price`)
}

func TestTheZoneAppliesToAllTimesOfParquet(t *testing.T) {
	file := filepath.Join(t.TempDir(), "times.parquet")
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		SET TimeZone = 'Asia/Tokyo'
		CREATE TABLE s (a TIMESTAMPTZ, b TIMESTAMP[], c TIMESTAMPTZ[])
		INSERT INTO s VALUES ('2024-01-05 03:00:00', ['2024-01-05 03:00:00'], ['2024-01-05 03:00:00'])
		COPY s TO '`+file+`'
		CREATE TABLE t (a TIME, b TIMESTAMPTZ[], c TIMESTAMP[])
		COPY t FROM '`+file+`' => warning: times.parquet:1: column a: 1 value
		SELECT hour(a), hour(b[1]), hour(c[1]) FROM t => 3 3 3`)
}

func TestTheZoneAppliesToEachSpellingOfAList(t *testing.T) {
	for _, dialect := range []string{"duckdb", "postgres"} {
		for _, text := range []string{`{"2024-01-08 10:00:00"}`, `[2024-01-08 10:00:00]`} {
			e := OpenEngine(t, Options{Dialect: dialect})
			file := WriteFile(t, "times.csv", "id;times\n4;"+text+"\n")
			RunAll(t, e, "SET TimeZone = 'Asia/Tokyo'", "CREATE TABLE t (id INT, times TIMESTAMPTZ[])")
			RowsOf(t, e, "INSERT INTO t VALUES (1, $1), (2, NULL)", text)
			RowsOf(t, e, "UPDATE t SET times = $1 WHERE id = 2", text)
			Expect(t, e, `
				INSERT INTO t SELECT 3, x || '' FROM (VALUES ('`+text+`')) AS v (x)
				COPY t FROM '`+file+`' (header true, delim ';', quote '')
				SELECT hour(times[1]), COUNT(*) FROM t GROUP BY 1 => 10 4`)
		}
	}
}

package sqltest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// loadersOf returns an engine, a client and a cluster, which read a few thousand rows in many
// parts.
func loadersOf(t *testing.T, dialect string) map[string]Querier {
	o := Options{Dialect: dialect}
	all := append(OpenNodes(t, 3, 1, o), OpenEngine(t, o), OpenEngine(t, o))
	for _, e := range all {
		Core(e).Loader.ChunkRows, Core(e).Loader.RangeBytes = 1024, 1024
	}
	client := ServeTo(t, all[4], ServeOptions{})
	RunAll(t, client, "SET dialect = '"+dialect+"'")
	return map[string]Querier{"nodes": all[0], "engine": all[3], "client": client}
}

// warningsOfLoad runs a statement, and returns its warnings.
func warningsOfLoad(t *testing.T, q Querier, statement string) string {
	t.Helper()
	done, err := Finish(q.Query(t.Context(), statement))
	if err != nil {
		t.Errorf("%s: %v", statement, err)
	}
	return strings.Join(done.Warnings, "\n")
}

func TestOneValueDecidesForItsWholeFile(t *testing.T) {
	const rows = 4000
	loaders := loadersOf(t, "duckdb")
	padding := strings.Repeat("x", 40)
	for _, c := range []struct{ typ, usual, telling, want string }{
		{"DECIMAL(12, 2)", "2.500", "0,50", "2500"},
		{"DECIMAL(30, 2)", "2.500", "1.250,50 €", "2500"},
		{"DECIMAL(30, 0)", "2.500", "1.250.000", "2500"},
		{"DECIMAL(5, 3)", "2,500", "0,5", "2.5"},
		{"DOUBLE", "2,500", "0,5", "2.5"},
		{"DOUBLE", "2,500", "0.5", "2500"},
		{"DOUBLE", "2.500", "0.5", "2.5"},
		{"INTEGER", "2.500", "1.250.000", "2500"},
		{"INTEGER", "2,500", "7", "2500"},
		{"AMOUNT", "2.500", "0,50", "2500"},
		{"DATE", "01/02/2024", "31/12/2023", "DATE '2024-02-01'"},
		{"DATE", "01/02/2024", "12/31/2023", "DATE '2024-01-02'"},
		{"TIMESTAMPTZ", "01/02/2024 10:00", "31/12/2023 10:00", "TIMESTAMPTZ '2024-02-01 01:00:00+00'"},
	} {
		usual, telling := strings.Repeat(padding+";"+c.usual+"\n", rows), "y;"+c.telling+"\n"
		first, last := WriteFile(t, "first.csv", "s;v\n"+telling+usual), WriteFile(t, "last.csv", "s;v\n"+usual+telling)
		for name, q := range loaders {
			check := func(load string, copies int) {
				t.Helper()
				warnings := warningsOfLoad(t, q, load)
				got := RowsOf(t, q, "SELECT COUNT(*) FROM t WHERE v = "+c.want)[0][0].Int
				if got != int64(copies*rows) || warnings != "" {
					t.Errorf("%s, %v: %s gives %d right values of %d\n%s", name, c, load, got, copies*rows, warnings)
				}
			}
			RunAll(t, q, "SET TIME ZONE 'Asia/Tokyo'")
			for _, file := range []string{first, last} {
				RunAll(t, q, "DROP TABLE IF EXISTS t")
				check(fmt.Sprintf("LOAD '%s' INTO t (s TEXT, v %s)", file, c.typ), 1)
				check("COPY t FROM '"+file+"'", 2)
				RunAll(t, q, "CREATE OR REPLACE TABLE t (s TEXT, v "+c.typ+")", "INSERT INTO t VALUES ('', "+c.want+")",
					"DELETE FROM t")
				check("COPY t FROM '"+file+"'", 1)
			}
			RunAll(t, q, "CREATE OR REPLACE TABLE t (id INT GENERATED ALWAYS AS IDENTITY, s TEXT, v "+c.typ+")")
			check("COPY t (s, v) FROM '"+last+"'", 1)
			if most := RowsOf(t, q, "SELECT MAX(id) FROM t")[0][0].Int; most != rows+1 {
				t.Errorf("%s, %v: the last identity is %d", name, c, most)
			}
		}
	}
}

func TestASeparatorInDoubtGetsAWarning(t *testing.T) {
	for _, c := range []struct{ rows, sum, warning string }{
		{"1;2.500\n", "2.5", "decimal = ','"},
		{"1;2,500\n", "2500.0", `f.csv:2: column b: 1 value such as "2,500" read with the point`},
		{"1;1.125\n1;3,5\n1;2.5\n", "7.125", `f.csv:3: column b: 1 value such as "3,5" written with another`},
		{"0,5;2.500\n", "2500.0", ""},
		{"0.5;2,500\n", "2500.0", ""},
		{"1;$1.50\n1;2,50 €\n", "4.0", `f.csv:3: column b: 1 value such as "2,50 €" written with another`},
	} {
		e := OpenEngine(t, Options{})
		RunAll(t, e, "CREATE TABLE t (a DOUBLE, b DOUBLE)")
		warnings := warningsOfLoad(t, e, "COPY t FROM '"+WriteFile(t, "f.csv", "a;b\n"+c.rows)+"'")
		sum := RowsOf(t, e, "SELECT SUM(b) FROM t")[0][0].String()
		if sum != c.sum || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
			t.Errorf("%q: the sum is %s, with the warnings %q", c, sum, warnings)
		}
	}
}

func TestABadValueHasItsPlace(t *testing.T) {
	for name, q := range loadersOf(t, "duckdb") {
		RunAll(t, q, "CREATE TYPE mood AS ENUM ('glad')")
		for _, c := range []struct {
			typ, good, bad, code string
			isUnreadable         bool
		}{
			{"TIMESTAMPTZ", "2024-01-05T10:00:00Z", "soon", "22007", true},
			{"DATE", "2024-01-05", "2024-13-45", "22007", true},
			{"DATE", "31/12/2023", "31/02/2023", "22007", true},
			{"TIME", "10:00:00", "25:99:00", "22007", true},
			{"INTERVAL", "1 day", "1 while", "22007", true},
			{"UUID", strings.Repeat("a", 32), strings.Repeat("z", 32), "22P02", true},
			{"JSON", "[1]", "[1", "22P02", true},
			{"mood", "glad", "sad", "22P02", false},
			{"VARCHAR(3)", "abc", "abcd", "22001", false},
			{"TINYINT", "1", "300", "22003", false},
			{"DECIMAL(4, 1)", "999.9", "1234.5", "22003", false},
			{"DECIMAL(20, 18)", "1.5", "123.5", "22003", false},
		} {
			file := WriteFile(t, "f.csv", "id,v\n"+strings.Repeat("1,"+c.good+"\n", 1500)+"2,"+c.bad+"\n")
			RunAll(t, q, "CREATE OR REPLACE TABLE t (id INT, v "+c.typ+")", "CREATE OR REPLACE TABLE lenient AS FROM t")
			err := ErrorOf(q.Query(t.Context(), "COPY t FROM '"+file+"'"))
			for _, part := range []string{"f.csv", "line 1502", "column v", c.bad} {
				if err == nil || !strings.Contains(err.Error(), part) || sqlstate.Of(err) != c.code {
					t.Errorf("%s, %v: the error lacks %q or its code: %s %v", name, c, part, sqlstate.Of(err), err)
					break
				}
			}
			warnings := warningsOfLoad(t, q, "COPY lenient FROM '"+file+"'")
			if strings.Contains(warnings, "f.csv:1502: column v") != c.isUnreadable || strings.Contains(warnings, "\n") {
				t.Errorf("%s, %v: the warnings are %q", name, c, warnings)
			}
		}
	}
}

func TestAnInferredTypeLosesNothingSilently(t *testing.T) {
	for _, c := range []struct{ first, later string }{
		{"1", "7"}, {"1", "0.5"}, {"5", "2.5"}, {"5", "02134"}, {"0.5", "9007199254740993"},
	} {
		first, later := WriteFile(t, "1.sor", "<"+c.first+">\n"), WriteFile(t, "2.sor", "<"+c.later+">\n")
		writes := []string{`COPY "a b" FROM '` + later + "'"}
		if len(c.later) <= len("2.5") {
			writes = append(writes, `INSERT INTO "a b" FROM '`+later+"'", `INSERT INTO "a b" VALUES (`+c.later+")",
				`UPDATE "a b" SET c0 = `+c.later, `UPDATE "a b" SET c0 = `+c.later+" + (RANDOM() > 2)::INT")
		}
		for _, create := range []string{`LOAD '%s' INTO "a b"`, `CREATE TABLE "a b" AS FROM '%s'`} {
			for _, write := range writes {
				e := OpenEngine(t, Options{Dialect: "duckdb"})
				RunAll(t, e, fmt.Sprintf(create, first))
				warnings := warningsOfLoad(t, e, write)
				alter := regexp.MustCompile(`ALTER TABLE .* TYPE \w+`).FindString(warnings)
				if alter == "" {
					t.Errorf("%v, %s: %s names no ALTER: %q", c, create, write, warnings)
					continue
				}
				RunAll(t, e, alter)
				warnings = warningsOfLoad(t, e, write)
				if rows := RowsOf(t, e, `FROM "a b" WHERE c0::TEXT = ?`, c.later); len(rows) == 0 || warnings != "" {
					t.Errorf("%v: after %s, %s still loses the value: %q", c, alter, write, warnings)
				}
			}
		}
	}
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE t (b BOOLEAN, n BIGINT)")
	warnings := warningsOfLoad(t, e, "INSERT INTO t VALUES (7, 2.5)")
	if strings.Count(warnings, "CAST(") != 2 || strings.Contains(warnings, "ALTER") {
		t.Errorf("declared types must advise a cast, not: %s", warnings)
	}
}

func TestAnAppendDoesNotDependOnTheTablesPast(t *testing.T) {
	first := WriteFile(t, "1.jsonl", `{"id": 1, "at": "2024-03-01T00:00:00Z", "item": {"n": 1, "s": "fig"}}`)
	later := WriteFile(t, "2.csv", "id,at,item\n2,2024-03-02 09:00:00.000000001,\"{'n': 5, 's': pear}\"\n")
	for _, create := range []string{"LOAD '%s' INTO t", "LOAD '%s' INTO t CLUSTER BY (id)", "CREATE TABLE t AS FROM '%s'"} {
		for _, change := range []string{"SELECT 1", "UPDATE t SET id = 0", "DELETE FROM t", "VACUUM t"} {
			e := OpenEngine(t, Options{Dialect: "duckdb"})
			RunAll(t, e, "SET TIME ZONE 'Asia/Tokyo'", fmt.Sprintf(create, first), change)
			warnings := warningsOfLoad(t, e, "COPY t FROM '"+later+"'")
			got := fmt.Sprint(Cells(RowsOf(t, e, `SELECT "at"::TEXT, item.n, item.s FROM t WHERE id = 2`)[0]))
			if got != "['2024-03-02 09:00:00.000000001+09' 5 'pear']" || warnings != "" {
				t.Errorf("%s; %s: got %s %s", create, change, got, warnings)
			}
		}
	}
}

func TestAnErrorNamesTheFileOfItsRow(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, extension := range []string{".csv", ".csv.gz"} {
		writeWarningFile(t, "a"+extension, "n\n1\n2\n")
		writeWarningFile(t, "b"+extension, "n\n3\n300\n")
		for name, q := range loadersOf(t, "duckdb") {
			RunAll(t, q, "CREATE TABLE t (n TINYINT)")
			for _, options := range []string{"", " (on_mismatch 'fail')"} {
				err := ErrorOf(q.Query(t.Context(), "COPY t FROM '*"+extension+"'"+options))
				if err == nil || !strings.Contains(err.Error(), "b"+extension+": line 3 ") {
					t.Errorf("%s%s: %v", name, options, err)
				}
			}
		}
	}
}

func TestEachFileOfAPatternHasItsSpelling(t *testing.T) {
	for _, extension := range []string{".csv", ".csv.gz"} {
		t.Chdir(t.TempDir())
		const rows = 1500
		writeWarningFile(t, "de"+extension, "x;day\n"+strings.Repeat("2.500;01/02/2024\n", rows)+"0,5;31/12/2023\n")
		writeWarningFile(t, "plain"+extension, "x,day\n1.125,2024-03-01\n")
		writeWarningFile(t, "us"+extension, "x,day\n"+strings.Repeat("\"2,500\",02/01/2024\n", rows)+"0.5,12/31/2023\n")
		for name, q := range loadersOf(t, "duckdb") {
			for _, start := range []string{"SELECT 1", "INSERT INTO t VALUES (NULL, '2020-01-01')"} {
				RunAll(t, q, "CREATE OR REPLACE TABLE t (x DOUBLE, day DATE)", start, "COPY t FROM '*"+extension+"'")
				got := fmt.Sprint(RowsOf(t, q, "SELECT x, day::TEXT, COUNT(*) FROM t WHERE x > 0 GROUP BY ALL ORDER BY ALL"))
				if got != "[[0.5 2023-12-31 2] [1.125 2024-03-01 1] [2500.0 2024-02-01 3000]]" {
					t.Errorf("%s, %s, %s: got %s", name, extension, start, got)
				}
			}
		}
	}
}

func TestATableDoesNotOverruleAPlainLayout(t *testing.T) {
	for _, c := range []struct{ columns, text, want string }{
		{"a TEXT, b INT, c INT", "country,2023,2024\nDE,5,6\nFR,7,8\n", "[[DE 5 6] [FR 7 8]]"},
		{"a TEXT, b BOOLEAN", "Name,Y\nAnn,true\nBob,false\n", "[[Ann true] [Bob false]]"},
		{"a TEXT, b INT, c INT", "Sales report,2024,\nVerk,Stk,Wrt\nAnn,1,2\nBob,3,4\n", "[[Ann 1 2] [Bob 3 4]]"},
		{"e TEXT", "e\nAnn,\nBob,\n", "[[Ann] [Bob]]"},
		{"e TEXT", "Ann,1\nBob,2,x\nCy,3\n", "[[Ann] [Bob] [Cy]]"},
	} {
		e := OpenEngine(t, Options{Dialect: "duckdb"})
		RunAll(t, e, "CREATE TABLE t ("+c.columns+")", "COPY t FROM '"+WriteFile(t, "f.csv", c.text)+"'")
		if got := fmt.Sprint(RowsOf(t, e, "FROM t")); got != c.want {
			t.Errorf("%q: got %s", c.text, got)
		}
	}
}

func TestAdviceOnSeparatorsSuitsTheFormat(t *testing.T) {
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t (x DOUBLE)")
	warnings := warningsOfLoad(t, e, "COPY t FROM '"+WriteFile(t, "f.sor", "<2,500>\n")+"'")
	if !strings.Contains(warnings, "PARSE_NUMBER") || strings.Contains(warnings, "decimal=") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestAnAppendTakesAnyFormatOfDates(t *testing.T) {
	const formats = " (dateformat '%Y|%d|%m', timestampformat '%d/%m/%y %Hh%M %z', delimiter ',')"
	file := WriteFile(t, "f.csv", "d,ts\n"+strings.Repeat("2024|01|02,01/02/24 10h30 +0200\n", 3000)+"2024-01-13,\n")
	local := WriteFile(t, "local.csv", "d,ts\n,20240201-1730\n")
	for _, q := range loadersOf(t, "duckdb") {
		RunAll(t, q, "SET TIME ZONE 'Asia/Tokyo'", "CREATE TABLE t (d DATE, ts TIMESTAMPTZ)")
		matchWarnings(t.Context(), t, q, "COPY t FROM '"+file+"'"+formats,
			`…f.csv:3002: column d: "2024-01-13" is not DATE: NULL instead`, "…became NULL in 1 row…")
		matchWarnings(t.Context(), t, q, "COPY t FROM '"+local+"' (timestampformat '%Y%m%d-%H%M')")
		Expect(t, q, `
			SELECT d::TEXT, count(*) FROM t WHERE d IS NOT NULL GROUP BY d => 2024-02-01 3000
			SELECT count(*) FROM t WHERE ts = TIMESTAMPTZ '2024-02-01 08:30:00+00' => 3001`)
	}
}

func TestInsertAndCopyTakeTheSameValues(t *testing.T) {
	for _, c := range []struct{ format, text, typ, want string }{
		{"csv", "1.10\n1e3", "TEXT", "1.10; 1e3"},
		{"csv", "TRUE\nfalse", "VARCHAR(50)", "TRUE; false"},
		{"csv", "13/02/2024\n01/02/2024", "TEXT", "13/02/2024; 01/02/2024"},
		{"csv", "7\nNA", "TEXT", "7; NA"},
		{"csv", "yes\nNo", "BOOLEAN", "true; false"},
		{"csv", "1\n0", "BOOLEAN", "true; false"},
		{"csv", "5.0\n1e+02", "INTEGER", "5; 100"},
		{"sor", "1\n0", "TEXT", "1; 0"},
		{"sor", "1\n0", "INTEGER", "1; 0"},
		{"sor", "1\n0", "DOUBLE", "1.0; 0.0"},
		{"jsonl", "1.10\n2", "TEXT", "1.10; 2"},
		{"jsonl", "\"5\"\n\"6\"", "INTEGER", "5; 6"},
	} {
		row := map[string]string{"csv": "x,$0", "sor": "<x><$0>", "jsonl": `{"s": "x", "v": $0}`}[c.format]
		text := regexp.MustCompile(".+").ReplaceAllString(c.text, row)
		if c.format == "csv" {
			text = "s,v\n" + text
		}
		file := WriteFile(t, "f."+c.format, text)
		for _, dialect := range []string{"standard", "duckdb", "postgres"} {
			if dialect == "postgres" && strings.HasPrefix(c.text, "5.0") {
				continue // its cast refuses that
			}
			e := OpenEngine(t, Options{Dialect: dialect})
			for _, load := range []string{"COPY t", "INSERT INTO t SELECT *"} {
				RunAll(t, e, "CREATE OR REPLACE TABLE t (s TEXT, v "+c.typ+")")
				warnings := warningsOfLoad(t, e, load+" FROM '"+file+"'")
				var got []string
				for _, row := range RowsOf(t, e, "SELECT v FROM t") {
					got = append(got, row[0].String())
				}
				if strings.Join(got, "; ") != c.want || warnings != "" {
					t.Errorf("%s, %v: %s gives %q %s", dialect, c, load, got, warnings)
				}
			}
		}
	}
}

func TestInsertRefusesOnlyTheBadValuesOfAFile(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"seven.csv": "ok,n\n1,2.0\n7,3\n", "half.csv": "ok,n\n1,2.0\n0,2.5\n", "word.csv": "ok,n\nyes,2\nmaybe,3\n",
	}), `
		SET dialect = standard
		CREATE TABLE t (ok BOOLEAN, n INT)
		INSERT INTO t FROM 'seven.csv' => error: 7 does not fit the BOOL column ok; ALTER TABLE t ALTER COLUMN ok TYPE BIGINT
		INSERT INTO t FROM 'seven.csv' => error: seven.csv:3: column ok
		INSERT INTO t FROM 'half.csv' => error: 2.5 does not fit the INT column n; ALTER TABLE t ALTER COLUMN n TYPE DOUBLE
		INSERT INTO t FROM 'word.csv' => error: word.csv:3: column ok
		INSERT INTO t SELECT ok, n FROM 'half.csv' => error: the query returns INT for it
		SELECT count(*) FROM t => 0
		CREATE TABLE texts (a TEXT, b TEXT)
		SET dialect = postgres
		INSERT INTO texts SELECT * FROM 'half.csv' UNION ALL SELECT 1, 1.5
		SELECT count(*) FROM texts => 3`)
}

func TestAdviceRespectsTheConstraintsOfTheTable(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{"f.csv": "N\n1\nsome\n"}), `
		CREATE TABLE parent (n INT PRIMARY KEY)
		INSERT INTO parent VALUES (1)
		CREATE TABLE checked (n INT CHECK (n > 0))
		CREATE TABLE child (n INT REFERENCES parent)
		CREATE TABLE free (n INT, m INT CHECK (m > 0))
		COPY checked FROM 'f.csv' => warning: WITH (store_rejects) drops their rows instead
		COPY child FROM 'f.csv' => warning: WITH (store_rejects) drops their rows instead
		COPY child FROM 'f.csv' WITH (store_rejects)
		SELECT csv_line FROM reject_errors => some
		COPY free FROM 'f.csv' WITH (by_name) => warning: ALTER TABLE free ALTER COLUMN n TYPE TEXT`)
}

func TestInsertKeepsSpellingsOnlyWhereThatRefusesNothing(t *testing.T) {
	for _, dialect := range []string{"duckdb", "postgres"} {
		Expect(t, amongFiles(t, map[string]string{
			"ab.csv": "a,b\n1,1.500\n2,2.10\n", "ba.csv": "b,a\n3.10,3\n", "short.csv": "a,b\n1,1.5\n", "true.csv": "a,b\n1,TRUE\n",
		}), `
			SET dialect = `+dialect+`
			CREATE TABLE t (a INT PRIMARY KEY CHECK (abs(a) < 9), b TEXT)
			INSERT INTO t SELECT * FROM read_csv(['ab.csv', 'ba.csv'])
			SELECT b FROM t ORDER BY a => 1.500; 2.10; 3.10
			DELETE FROM t
			INSERT INTO t SELECT * FROM read_csv(['ab.csv', 'ba' || '.csv'])
			SELECT b FROM t ORDER BY a => 1.500; 2.10; 3.10
			DELETE FROM t
			INSERT INTO t SELECT * FROM 'ab.csv' EXCEPT SELECT * FROM 'short.csv'
			INSERT INTO t SELECT * FROM 'short.csv' UNION ALL BY NAME SELECT * FROM 'ba.csv'
			SELECT a FROM t ORDER BY a => 1; 2; 3
			CREATE TYPE answer AS ENUM ('true', 'false')
			CREATE TABLE labels (a INT, b answer)
			CREATE TABLE checked (a INT, b TEXT CHECK (B IN ('true', 'false')))
			CREATE TABLE narrow (a INT, b VARCHAR(3))
			INSERT INTO labels SELECT * FROM 'true.csv'
			INSERT INTO checked SELECT * FROM 'true.csv'
			INSERT INTO narrow SELECT * FROM 'ab.csv'`)
	}
}

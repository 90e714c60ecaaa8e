package sqltest

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// spelledTypes has types with texts that a file may have for them.
var spelledTypes = []struct {
	name  string
	texts []string
}{
	{"BOOLEAN", []string{"true", "FALSE", "t", "yes", "1", "0"}},
	{"SMALLINT", []string{"7", "-300", "007", "+5", "NA"}},
	{"BIGINT", []string{"9007199254740993", "-1", "1,250", "12"}},
	{"HUGEINT", []string{"170141183460469231731687303715884105", "5", "-9007199254740993"}},
	{"FLOAT", []string{"0.1", "16777216", "1e10"}},
	{"DOUBLE", []string{"0.1", "1e-7", "$1,250.50", "inf", "7"}},
	{"DECIMAL(6, 2)", []string{"1.005", "12.5", "7", "-0.10"}},
	{"DECIMAL(18, 2)", []string{"1234567890123456.78", "1.005", "7"}},
	{"DECIMAL(18, 2)", []string{"12.5", "-0.10", "7", "999999999999.99"}},
	{"DECIMAL(38, 18)", []string{"0.1", "123456789.12345", "-3"}},
	{"DECIMAL(38, 18)", []string{"0.123456789012345678", "1234.000000000000000001", "1e-3", "2"}},
	{"TEXT", []string{"1.10", "7", "007", "TRUE", "NA", "1e3"}},
	{"VARCHAR(30)", []string{"2024-01-05T10:00:00Z", "2024-01-05T10:00:00.50+02:00"}},
	{"BLOB", []string{`\x00ff`, "abc", "12"}},
	{"UUID", []string{"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", strings.Repeat("12", 16), "NA"}},
	{"DATE", []string{"2024-01-05", "5 Jan 2024", "2024-01-05 23:30:00-08:00", "20240105"}},
	{"DATE", []string{"31/12/2023 10:00", "30/12/2023", "01/02/2024"}},
	{"TIMESTAMP", []string{"2024-01-05T23:30:00-08:00", "2024-01-05 10:00:00.123456789", "2024-01-05", "NA"}},
	{"TIMESTAMP", []string{"2024-01-05T23:30:00Z", "2024-07-05T01:00:00Z"}},
	{"TIMESTAMPTZ", []string{"2024-01-05T23:30:00-08:00", "2024-07-05 10:00:00", "2024-01-05"}},
	{"TIME", []string{"9:00", "23:59:59.5", "9:30 PM"}},
	{"INTERVAL", []string{"1 day 02:30", "90 minutes", "10:00:00"}},
	{"DIGITS", []string{"02134", "7"}},
	{"AMOUNT", []string{"$9.50", "1,250.00", "3"}},
	{"JSON", []string{`{"a": 1.10}`, "[1, 2]", "1.50"}},
	{"INT[]", []string{"[1, 2]", "[]", "[null]"}},
	{"STRUCT(a DECIMAL(30, 20), at TIMESTAMPTZ)", []string{`{"a": 0.12345678901234567891, "at": "2024-01-05"}`}},
}

// writeSpelled writes a file with the columns id and v, and returns its name.
func writeSpelled(t *testing.T, q Querier, format string, texts []string) string {
	isNumber := regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?(e-?\d+)?$`).MatchString
	var b strings.Builder
	if format == "csv" || format == "parquet" {
		b.WriteString("id,v\n")
	}
	for i, s := range texts {
		switch isBare := isNumber(s); {
		case format == "jsonl" && (isBare || strings.ContainsAny(s[:1], "{[")):
			fmt.Fprintf(&b, "{\"id\": %d, \"v\": %s}\n", i, s)
		case format == "jsonl":
			fmt.Fprintf(&b, "{\"id\": %d, \"v\": %s}\n", i, strconv.Quote(s))
		case format == "sor" && isBare:
			fmt.Fprintf(&b, "<%d><%s>\n", i, s)
		case format == "sor":
			fmt.Fprintf(&b, "<%d><\"%s\">\n", i, s)
		case strings.ContainsAny(s, `,"`):
			fmt.Fprintf(&b, "%d,\"%s\"\n", i, strings.ReplaceAll(s, `"`, `""`))
		default:
			fmt.Fprintf(&b, "%d,%s\n", i, s)
		}
	}
	if format != "parquet" {
		return WriteFile(t, "f."+format, b.String())
	}
	csv := WriteFile(t, "f.csv", b.String())
	file := strings.TrimSuffix(csv, "csv") + format
	RunAll(t, q, "COPY (FROM read_csv('"+csv+"', types = {'v': 'VARCHAR'})) TO '"+file+"'")
	return file
}

// insertWordings stand for COPY t FROM '@'.
var insertWordings = []string{
	"INSERT INTO t FROM '@'",
	"INSERT INTO t (id, v) SELECT * FROM '@' LIMIT 100",
	"INSERT INTO t FROM read_#(['@'])",
	"INSERT INTO t SELECT * FROM (FROM read_#(['@' || ''])) AS f RETURNING id, v",
	"INSERT INTO t FROM '@*' ON CONFLICT (id) DO UPDATE SET v = excluded.v",
	"INSERT INTO t BY NAME FROM '@'",
}

// storedBy returns the rows that a statement stores in an empty table, and its warnings without
// their advice.
func storedBy(t *testing.T, q Querier, create, statement string) (rows string, warnings []string, err error) {
	RunAll(t, q, "DROP TABLE IF EXISTS t", create)
	done, err := Finish(q.Query(t.Context(), statement))
	if err != nil {
		return "", nil, err
	}
	for _, w := range done.Warnings {
		w, _, _ = strings.Cut(strings.ReplaceAll(w, "*:", ":"), ";")
		warnings = append(warnings, w)
	}
	shown := "v"
	if strings.Contains(create, "v DATE") { // the standard dialect may show its spelling
		shown = "strftime(v, '%Y-%m-%d')"
	}
	return ShowRows(RowsOf(t, q, "SELECT id, "+shown+" FROM t ORDER BY id")), warnings, nil
}

func compareWithCopy(t *testing.T, q Querier, r *rand.Rand, format, typ string, texts []string) {
	texts = slices.Clone(texts)
	r.Shuffle(len(texts), func(i, j int) { texts[i], texts[j] = texts[j], texts[i] })
	if format == "parquet" { // an INSERT casts its strings, which COPY reads more leniently
		texts = slices.DeleteFunc(texts, func(s string) bool {
			isHuge := typ == "HUGEINT" && len(s) > 19
			return s == "NA" || strings.HasSuffix(s, ".123456789") || isHuge
		})
	}
	file := writeSpelled(t, q, format, texts)
	const form = "CREATE TABLE t (id INT PRIMARY KEY, v %s) WITH (constraints = true, strict = %t)"
	create := fmt.Sprintf(form, typ, r.IntN(3) > 0)
	want, warned, err := storedBy(t, q, create, "COPY t FROM '"+file+"'")
	if err != nil || strings.Contains(strings.Join(warned, ""), "NULL instead") {
		return // a value that does not fit is left to the INSERT
	}
	wordings := insertWordings
	if format == "sor" { // it has no names
		wordings = wordings[:len(wordings)-1]
	}
	wording := wordings[r.IntN(len(wordings))]
	insert := strings.NewReplacer("@", file, "#", strings.TrimSuffix(format, "l")).Replace(wording)
	got, warnings, err := storedBy(t, q, create, insert)
	warnsAlike := slices.Equal(warnings, warned)
	if strings.Contains(insert, "DO UPDATE") && len(warned) > 0 { // the writer checks its values again
		warnsAlike = slices.Equal(warnings[:min(len(warnings), len(warned))], warned)
	}
	if format == "parquet" { // a query reads it in place, so no row has a number
		warnsAlike = (warnings == nil) == (warned == nil)
	}
	if err != nil || got != want || !warnsAlike {
		t.Errorf("%s, %q\n%s: %v\n got %s %q\nwant %s %q", create, texts, insert, err, got, warnings, want, warned)
	}
}

func TestInsertFromAFileStoresAndWarnsAsCopyDoes(t *testing.T) {
	r, n := NewRand(114), 0
	for _, dialect := range []string{"standard", "duckdb", "postgres"} {
		for name, q := range loadersOf(t, dialect) {
			t.Run(dialect+"/"+name, func(t *testing.T) {
				if dialect != "standard" && name != "engine" {
					RunAll(t, q, "SET TIME ZONE 'Asia/Tokyo'")
				}
				for _, format := range []string{"csv", "jsonl", "sor", "parquet"} {
					for _, c := range spelledTypes {
						if n++; InShare(n, 23, 11) {
							compareWithCopy(t, q, r, format, c.name, c.texts)
						}
					}
				}
			})
		}
	}
}

func TestInsertReadsEachFileOfAListOrPatternForItsTable(t *testing.T) {
	e := amongFiles(t, map[string]string{
		"ab.csv": "a,b\n1,0.123456789012345678\n", "ba.csv": "b,a\n2.000000000000000001,2.0\n",
		"de.txt": "day\n01/02/2024\n31/12/2023\n", "us.txt": "day\n02/01/2024\n12/31/2023\n",
		"late.jsonl": strings.Repeat(`{"x": 1}`+"\n", 20_000) + `{"x": 2, "y": 0.123456789012345678}`,
	})
	session, err := NewSession(t.Context(), e)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	Expect(t, session, `
		CREATE TABLE t (n INT, d DECIMAL(38, 18))
		BEGIN
		INSERT INTO t FROM read_csv(['ab.csv', 'ba.csv'])
		COMMIT
		SELECT n, d::TEXT FROM t ORDER BY n => 1 0.123456789012345678; 2 2.000000000000000001
		DELETE FROM t
		INSERT INTO t FROM 'late.jsonl'
		SELECT max(d)::TEXT FROM t => 0.123456789012345678
		CREATE TABLE days (day DATE)
		INSERT INTO days FROM '*.txt'
		SELECT day, count(*) FROM days GROUP BY day ORDER BY day => 2023-12-31 2; 2024-02-01 2`)
}

func TestInsertKeepsTheDigitsOfAFileThatAllNodesRead(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Dialect: "duckdb"})
	for _, n := range nodes {
		Core(n).ShareFilesAlways()
		Core(n).Loader.ChunkRows = 8192
	}
	file := WriteFile(t, "f.csv", "s,d\n"+strings.Repeat("1.10,0.5\n", 30_000)+"1.10,0.123456789012345678\n")
	for query, text := range map[string]string{"FROM": "1.10", "SELECT s, d FROM": "1.1"} {
		RunAll(t, nodes[0], "CREATE OR REPLACE TABLE t (s TEXT, d DECIMAL(38, 18))", "INSERT INTO t "+query+" '"+file+"'")
		Expect(t, nodes[0], "SELECT count(*), max(s), min(d)::TEXT FROM t => 30001 "+text+" 0.123456789012345678")
	}
}

func TestInsertDecidesOnAValueThatCopyWouldNotTake(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"f.csv":   "n,d\n" + strings.Repeat("1,0.123456789012345678\n", 20_000) + "300,1\n",
		"dst.csv": "at\n2024-11-03T01:30:00-04:00\n2024-11-03T01:30:00-05:00\n",
	}), `
		CREATE TABLE t (n TINYINT, d DECIMAL(38, 18))
		INSERT INTO t FROM 'f.csv' => error: f.csv:20002: column n: "300"
		INSERT INTO t FROM 'f.csv' LIMIT 20000
		SELECT count(*), min(d)::TEXT FROM t => 20000 0.123456789012345678
		CREATE TABLE flags (n BOOLEAN, d DECIMAL(38, 18))
		INSERT INTO flags FROM 'f.csv' => warning: 300
		SELECT count_if(n), min(d)::TEXT FROM flags => 20001 0.123456789012345678
		CREATE TABLE keyed (at TIMESTAMP PRIMARY KEY)
		INSERT INTO keyed FROM 'dst.csv' => warning: dst.csv:2: column at: 2 values such as
		SELECT hour(at) FROM keyed ORDER BY at => 5; 6`)
}

func TestInsertWarnsOnlyIfTheTypeOfAFileChangesAValue(t *testing.T) {
	const digits, named = "0.123456789012345678", "SELECT id, v FROM @"
	for _, dialect := range []string{"duckdb", "postgres"} {
		e := OpenEngine(t, Options{Dialect: dialect, Strict: true})
		for _, c := range []struct{ typ, usual, odd, query, want, warning string }{
			{"TEXT", "1.5", "1.10", named, "1.1", "spelling"},
			{"TEXT", "1.5", "1.25", "SELECT id, v FROM @ WHERE v > 1", "1.25", ""},
			{"TEXT", "5", "+7", "SELECT f.id, f.v FROM @ f JOIN range(3) r(id) USING (id)", "7", "spelling"},
			{"TEXT", "5", "-7", named, "-7", ""},
			{"TEXT", "true", "TRUE", "WITH f AS (FROM @) SELECT id, v FROM f", "true", "spelling"},
			{"TEXT", "a", "1.10", named, "1.10", ""},
			{"TEXT", "12 Main St", "2024/1/5", named, "2024/1/5", ""},
			{"TEXT", "2024-01-05", "2024-01-06", named, "2024-01-06", ""},
			{"TEXT", "2024-01-05 10:00:00", "2024-01-05T11:00:00", "FROM @ ORDER BY id", "2024-01-05 11:00:00", "spelling"},
			{"TEXT", "1.5", "1.10", "SELECT id, v + 0 FROM @", "1.1", ""},
			{"VARCHAR(3)", "1.5", "1.500", "FROM @", "1.5", "spelling"},
			{"TEXT CHECK (v <> '1.50')", "2.5", "1.50", "FROM @", "1.5", "spelling"},
			{"DECIMAL(38, 18)", "1.5", digits, "SELECT id, v FROM @ WHERE id > 0", digits, ""},
			{"DECIMAL(38, 18)", "1", digits, "SELECT * FROM @ WHERE id > 0", digits, ""},
			{"DECIMAL(38, 18)", "1.5", digits, "SELECT id, v AS x FROM @ WHERE v > 0", "0.123456789012345680", "digits"},
			{"DECIMAL(18, 2)", "1.5", "0.2500000000000000001", "SELECT DISTINCT id, v::DOUBLE FROM @", "0.25", ""},
			{"TIMESTAMP", "2024-01-05T10:00:00Z", "2024-01-05T23:30:00-08:00", named, "2024-01-06 07:30:00", "time zone"},
			{"TIMESTAMP", "2024-01-05T10:00:00Z", "2024-01-05T11:00:00+00", named, "2024-01-05 11:00:00", ""},
		} {
			insert := "INSERT INTO t " + strings.Replace(c.query, "@", "'"+writeWithOddLine(t, c.usual, c.odd)+"'", 1)
			RunAll(t, e, "CREATE OR REPLACE TABLE t (id INT, v "+c.typ+")")
			got := warningsOfLoad(t, e, insert)
			hasPlace := strings.Contains(got, "f.csv:1502: column v: 1 value")
			if hasPlace != (got != "") || hasPlace != (c.warning != "") || !strings.Contains(got, c.warning) {
				t.Errorf("%s, %v: warns %q", dialect, c, got)
			}
			Expect(t, e, "SELECT v::TEXT FROM t WHERE id = 2 /* "+c.query+" */ => "+c.want)
		}
	}
}

func TestInsertKeepsTheNanosecondsOfATimeThatItRewrites(t *testing.T) {
	file := writeWithOddLine(t, "30/12/2023 10:00:00", "31/12/2023 10:00:00.1234567")
	Expect(t, OpenEngine(t, Options{}), `
		CREATE TABLE t (id INT, v TIMESTAMP)
		INSERT INTO t VALUES (0, '2024-01-01 10:00:00')
		INSERT INTO t FROM '`+file+`'
		SELECT v FROM t WHERE id = 2 => 2023-12-31 10:00:00.1234567`)
}

func TestTheTypesOfOneInsertDoNotStayWithStandardInput(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer func(f *os.File) { os.Stdin = f }(os.Stdin)
	os.Stdin = r
	fmt.Fprint(w, "ok,x\n7,1.250\n")
	w.Close()
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		CREATE TABLE rough (ok BOOLEAN, x DECIMAL(3, 1))
		CREATE TABLE texts (ok TEXT, x TEXT)
		INSERT INTO rough FROM '-' => warning: "1.250" rounded
		INSERT INTO texts FROM '-'
		FROM texts => 7 1.250
		FROM '-' => 7 1.25`)
}

func TestInsertReadsAPipeThatCannotBeCopied(t *testing.T) {
	const rows = 600_000 // more than a copy keeps in memory
	for _, o := range []Options{{TempDir: filepath.Join(t.TempDir(), "none")}, {TempLimit: 1 << 20}} {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		defer func(f *os.File) { os.Stdin = f }(os.Stdin)
		os.Stdin = r
		go func() {
			defer w.Close()
			fmt.Fprint(w, "id,v\n", strings.Repeat("1,123456\n", rows))
		}()
		Expect(t, OpenEngine(t, o), `
			CREATE TABLE t (id INT, v INT)
			INSERT INTO t FROM '-' => warning: could not be copied
			SELECT sum(id), min(v), max(v) FROM t => 600000 123456 123456
			SELECT sum(id) FROM '-' => 600000`)
	}
}

func TestInsertAdvisesTheTypeThatHasReadAValue(t *testing.T) {
	file := filepath.Join(t.TempDir(), "f.sor")
	if err := os.WriteFile(file, []byte("<2><007>\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	e := OpenEngine(t, Options{Dialect: "postgres"})
	Expect(t, e, `
		CREATE TABLE t (id INT, v DECIMAL(38, 18))
		INSERT INTO t SELECT c0, c1 + 1 FROM '`+file+`' => warning: read_sor(…, types='c1 DIGITS')`)
	if got := warningsOfLoad(t, e, "INSERT INTO t SELECT * FROM '"+file+"'"); got != "" {
		t.Errorf("warns %q, although COPY does not", got)
	}
}

package sqltest

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	_ "github.com/eau2db/eau2/engine/xlsx"
)

// expectWarning runs a statement. With "" for a part of its warnings, it must have none.
func expectWarning(t *testing.T, q Querier, statement, part string) {
	t.Helper()
	rows, err := q.Query(t.Context(), statement)
	if err != nil {
		t.Errorf("%s: %v", statement, err)
		return
	}
	ReadAll(t, rows, err)
	if got := strings.Join(rows.Warnings(), "\n"); !strings.Contains(got, part) || part == "" && got != "" {
		t.Errorf("%s: warnings %q, want %q", statement, got, part)
	}
}

func packedText(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

func TestTheTableDecidesHeaderAndDelimiter(t *testing.T) {
	const visits, paid, codes = "who TEXT, n INT", "who TEXT, ok BOOLEAN", "iso TEXT, land TEXT"
	for _, c := range []struct{ name, columns, text, rows, warning string }{
		{"empty field", visits, "Eva,\nIda,5\n", "Eva NULL; Ida 5", "header=true"},
		{"only empty fields", visits, "Eva,\nIda,\n", "Eva NULL; Ida NULL", "header=true"},
		{"a common word", visits, "State,\nIda,5\n", "State NULL; Ida 5", "header=true"},
		{"index", "n INT, who TEXT", ",name\n0,Ida\n", "0 Ida", "header=false"},
		{"title above a guess", codes + ", s TEXT", "SE,,\nNO,Norway,x\nFI,Finland,y\n", "FI Finland y", "as a title"},
		{"one row", paid, "Eva,no", "Eva false", "header=true"},
		{"placeholder", visits, "Eva,n/a\nIda,5\n", "Eva NULL; Ida 5", "header=true"},
		{"enum", "who TEXT, m mood", "Eva,glad\nIda,sad\n", "Eva glad; Ida sad", "header=true"},
		{"word above codes", "k TEXT, ok BOOLEAN", "x,t\n12,f\n", "x true; 12 false", "header=true"},
		{"row of NULLs", visits, ",\nIda,5\n", "NULL NULL; Ida 5", ""},
		{"like a title", paid + ", s TEXT", "Eva Lund,,\nIda,yes,a\nUte,no,b\n",
			"Eva Lund NULL NULL; Ida true a; Ute false b", "header=true"},
		{"a name as a value", visits, "who,1\nIda,5\n", "who 1; Ida 5", ""},
		{"names", paid, "Who,OK?\nEva,yes\n", "Eva true", ""},
		{"only names", paid, "who,ok\n", "", ""},
		{"names that recur", codes, "iso,land\nx,land\n", "x land", ""},
		{"names that fit", "who TEXT, t BOOLEAN", "who,t\nEva,f\n", "Eva false", ""},
		{"years", "y2023 INT, y2024 INT", "2023,2024\n2021,2022\n", "2021 2022", ""},
		{"common names", visits, "name,count\nEva,1\n", "Eva 1", ""},
		{"title and names", codes, "Report,\niso,land\nse,Sweden\n", "se Sweden", ""},
		{"title alone", paid, "All guests\nEva,yes\nIda,no\n", "Eva true; Ida false", "as a title"},
		{"bad value", visits, "Eva,many\nIda,5\n", "Ida 5", "header=false"},
		{"only text", codes, "SE,Sweden\nNO,Norway\n", "NO Norway", "header=false"},
		{"decimal comma", "k TEXT, x DECIMAL(5, 1)", "a;1,5\n", "a 1.5", ""},
		{"semicolon in text", visits, "a;b,5\nc;d,6\n", "a;b 5; c;d 6", "delimiter=';'"},
		{"bar in text", visits + ", m INT", "a|b,5,6\n", "a|b 5 6", ""},
		{"one text", "who TEXT", "who\nLund, Eva\nBerg,Ida\n", "Lund, Eva; Berg,Ida", ""},
		{"one amount", "x DOUBLE", "$1,250.50\n$2.25\n", "1250.5; 2.25", "delimiter=','"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := amongFiles(t, map[string]string{"f.csv": c.text})
			RunAll(t, e, "CREATE TYPE mood AS ENUM ('sad', 'glad')", "FROM 'f.csv'")
			for _, load := range []string{
				"COPY t FROM 'f.csv'", "LOAD '*.csv' INTO t WITH (append, once)", "INSERT INTO t FROM 'f.csv'",
				"INSERT INTO t SELECT * FROM read_csv('f.csv', sample = 10)",
				"INSERT INTO t FROM read_csv(['f.csv'])", "INSERT INTO t FROM read_csv(['f' || '.csv'])",
				"CREATE OR REPLACE TABLE t AS FROM read_csv('f.csv', columns = '" + c.columns + "')",
			} {
				RunAll(t, e, "CREATE OR REPLACE TABLE t ("+c.columns+")")
				expectWarning(t, e, load, c.warning)
				if c.rows == "" {
					Expect(t, e, "SELECT count(*) FROM t => 0")
				} else {
					Expect(t, e, "FROM t /* "+load+" */ => "+c.rows)
				}
			}
		})
	}
}

func TestEachFileOfAPatternMayHaveAHeader(t *testing.T) {
	rows := strings.Repeat("Ida,no\n", 20000)
	e := amongFiles(t, map[string]string{
		"a1.csv": "Eva,yes\n" + rows, "a2.csv": "who,ok\nUte,yes\n", "a3.csv": "Pia,yes\n" + rows,
		"b1.csv": "who,ok\nEva,yes\n", "b2.csv": "Ute;yes\n", "b3.csv": "ok,who\nyes,Pia\n",
		"c1.csv": "Eva,yes\n", "c2.csv": "Ute,perhaps\nPia,yes\n", "c3.csv": "ok,who\nyes,Pia\n",
		"d1.csv": "iso,land\nSE,Sweden\n", "d2.csv": "NO,Norway\nFI,Finland\n",
		"e1.csv": "who\nEva\n", "e2.csv": "who\nLund, Eva\n",
		"a1.sor": "hi\n<who><n>\n" + strings.Repeat("<Ida><1>\n", 20000), "a2.sor": "ho\n<who><n>\n<Eva><2>\n",
	})
	dir, _ := os.Getwd()
	nodes := OpenNodes(t, 3, 1, Options{Dialect: "duckdb"})
	for _, n := range nodes {
		Core(n).RangeBytes, Core(n).ChunkRows, Core(n).Folders = 1, 8000, []string{dir}
		Core(n).ShareFilesAlways()
	}
	Expect(t, ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}), `
		SET dialect = duckdb
		CREATE TABLE t (who TEXT, ok BOOLEAN)
		COPY t FROM 'a1.csv'
		LOAD 'a?.csv' INTO t WITH (append, once)
		INSERT INTO t FROM 'a?.csv'
		SELECT count(*), count_if(ok) FROM t => 100007 7
		LOAD 'a1.sor' INTO s WITH (skip = 1, header = true, null = 'Ida')
		SELECT count(who), count(n) FROM s => 0 20000`)
	for _, q := range []Querier{e, nodes[0]} {
		for _, load := range []string{"COPY t FROM", "COPY t (who, ok) FROM", "INSERT INTO t (who, ok) FROM"} {
			Expect(t, q, strings.NewReplacer("@", load, "~", dir).Replace(`
				SET dialect = duckdb
				CREATE OR REPLACE TABLE t (who TEXT, ok BOOLEAN)
				@ '~/a?.csv'
				@ '~/a1.csv'
				SELECT count(*), count_if(ok) FROM t => 60004 4
				DELETE FROM t
				@ '~/b?.csv'
				FROM t => Eva true; Ute true; Pia true
				@ '~/c?.csv' => warning: c2.csv: took "Ute,perhaps" as the header
				SELECT count_if(ok) FROM t => 6`))
		}
		Expect(t, q, strings.ReplaceAll(`
			CREATE TABLE lands (iso TEXT, land TEXT)
			COPY lands FROM '~/d?.csv' => warning: d2.csv: read its first line as a row
			SELECT iso FROM lands => SE; NO; FI
			CREATE TABLE one (who TEXT)
			COPY one FROM '~/e?.csv'
			FROM one => Eva; Lund, Eva
			SELECT count(who), sum(n) FROM read_sor('~/a?.sor', skip = 1, header = true) => 20001 20002
			SELECT count(who), sum(n) FROM read_sor('~/a1.sor', skip = 1, header = true) => 20000 20000
			LOAD '~/a?.sor' INTO s WITH (skip = 1, header = true, null = 'Ida')
			COPY s FROM '~/a1.sor' (skip 2)
			SELECT count(who), sum(n) FROM s => 20001 40002
			LOAD '~/a1.csv' INTO listed WITH (types = ['TEXT', 'BOOLEAN'])
			SELECT count(c1), count_if(c1) FROM listed => 20001 1`, "~", dir))
	}
}

func TestDeclaredColumnsDecideTheHeader(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"f.csv": "Eva,yes\nIda,no\n", "g.csv": "zip,price,day\n1,2.555,2024-01-05\n",
		"bad.csv": "Eva,many,yes,no\nIda,1,no,no\n",
	}), `
		SELECT count(*) FROM read_csv('f.csv', types = ['TEXT', 'BOOLEAN']) => 2
		SELECT count(*) FROM read_csv('f.csv', types = {'c1': 'BOOLEAN'}) => 2
		SELECT count(*) FROM read_csv('f.csv', names = ['a', 'b'], types = {'b': 'BOOLEAN'}) => 2
		LOAD 'f.csv' INTO t (who, ok BOOLEAN)
		INSERT INTO t FROM read_csv('f.csv', types = {'yes': 'BOOLEAN'})
		INSERT INTO t FROM 'f.csv' WHERE Eva = 'Ida'
		COPY t FROM 'f.csv' (header)
		SELECT who FROM t => Eva; Ida; Ida; Ida; Ida
		LOAD 'bad.csv' INTO bad (who TEXT, n INT, a BOOLEAN, b BOOLEAN) => warning: bad.csv:1
		LOAD 'g.csv' INTO g WITH (types = ['TEXT', 'DECIMAL(4, 1)', 'TIMESTAMP'])
		COPY g FROM 'g.csv' (types ['TEXT'])
		SELECT DISTINCT typeof(zip), price, typeof(day), count(*) OVER () FROM g => VARCHAR 2.6 TIMESTAMP 2
		LOAD 'f.csv' INTO h WITH (types = ['TEXT', 'TEXT', 'INT']) => error: 3 types for 2 columns`)
}

func TestTheTableDecidesTheHeaderOfASheet(t *testing.T) {
	Expect(t, amongFiles(t, nil), `
		COPY (SELECT 'Ida' AS Eva, 'no' AS yes) TO '1.xlsx'
		COPY (SELECT 'Ute' AS who, 'no' AS ok) TO '2.xlsx'
		CREATE TABLE t (who TEXT, ok BOOLEAN)
		COPY t FROM '?.xlsx'
		INSERT INTO t FROM '1.xlsx'
		FROM t => Eva true; Ida false; Ute false; Eva true; Ida false
		CREATE TABLE texts (a TEXT, b TEXT)
		COPY texts FROM '1.xlsx' => warning: header = false`)
}

func TestTooFewColumnsGiveAWarning(t *testing.T) {
	e := amongFiles(t, map[string]string{
		"f.csv": "a,b\n1,2\n", "1.sor": "<1><2><3>\n<4>\n", "2.sor": "<1><2>\n", "f.json": `{"a":1,"b":2}`,
		"null.csv": "1,2,\n",
	})
	RunAll(t, e, "CREATE TABLE t (a INT, b INT, c INT)")
	for statement, warning := range map[string]string{
		"COPY t FROM 'f.csv'":                     "2 of 3, which leaves c NULL",
		"COPY t FROM '2.sor'":                     "too few columns",
		"COPY t FROM '?.sor'":                     "2.sor: too few columns",
		"COPY t FROM 'f.json'":                    "column c",
		"COPY t FROM '1.sor'":                     "",
		"COPY t FROM 'null.csv'":                  "",
		"COPY t (a, b) FROM 'f.csv'":              "",
		"COPY t FROM 'f.csv' (by_name)":           "",
		"COPY t FROM '2.sor' (by_name)":           "",
		"COPY t FROM 'f.csv' (null_padding true)": "",
		"COPY t FROM '2.sor' (null_padding true)": "",
	} {
		expectWarning(t, e, statement, warning)
	}
}

func TestSoRObeysHeaderSkipAndNull(t *testing.T) {
	const text = "made today\n\n<who><\"n of\">\n<NA><30>\n<\"NA\">< not known >\n<Eva><NA><7>\n"
	e := amongFiles(t, map[string]string{
		"f.sor": text, "f.sor.gz": packedText(text), "f.txt": text, "r.sor": strings.ReplaceAll(text, "\n", "\r"),
		"p0.sor": "x\n", "p1.sor": "x\n<a><b>\n<2><3>", "p2.sor": "x\n<a><b>\n<4><5>\n<6\n", "q.sor": "x\n<b><a>\n<7><8>\n",
		"long.sor": strings.Repeat("title\n", 20000) + "<5>\n<6\n", "blank.sor": "\n<5>\n<6\n", "only.sor": "<a><b>",
	})
	for _, name := range []string{"f.sor", "f.sor.gz", "f.txt", "r.sor"} {
		Expect(t, e, fmt.Sprintf(`
			LOAD '%s' INTO t WITH (skip = 1, header = true, null = ['NA', 'not known'])
			SELECT who, "n of" + 1, c2 FROM t => NULL 31 NULL; NA NULL NULL; Eva NULL 7
			DROP TABLE t`, name))
	}
	Expect(t, e, `
		SELECT count(c0) FROM read_sor('f.sor', skip = 3, nullstr = ['NA', 'not known']) => 1
		FROM read_sor('f.sor', skip = 3, null = 'NA') => warning: f.sor:5:
		FROM read_sor('f.sor', header = true) => warning: line 1 is no header
		FROM read_sor('f.sor', comment = '#') => error: for separated values
		FROM read_sor('long.sor', skip = 20000) => warning: long.sor:20002:
		FROM read_sor('blank.sor', skip = 1) => warning: blank.sor:3:
		SELECT count(b) FROM read_sor('only.sor', header = true) => 0
		SELECT a, b FROM read_sor('p?.sor', skip = 1, header = true) => 2 3; 4 5
		FROM read_sor('p?.sor', skip = 1, header = true, null = '4') => warning: p2.sor:4:
		FROM read_sor('[pq]*.sor', skip = 1, header = true) => error: q.sor has other names
		CREATE TABLE t (a INT, b INT)
		COPY t FROM 'q.sor' (skip 1, header) => error: number 2 in the file
		COPY t FROM 'q.sor' (skip 1, header, by_name)
		COPY t TO 'out.sor' (header)
		COPY t FROM 'out.sor' (header) => warning: despite header=true
		FROM t => 8 7; 8 7`)
}

func TestEmptyInputHasNoRowsIfItsColumnsAreNamed(t *testing.T) {
	for name, text := range map[string]string{
		"f.sor": "", "f.csv": "", "f.json": "", "f": "", "blank.csv": "\n\n", "array.json": "[]", "f.csv.gz": packedText(""),
	} {
		Expect(t, amongFiles(t, map[string]string{name: text}), strings.ReplaceAll(`
			SELECT count(*), sum(b) FROM read_csv('@', names = ['a', 'b']) WHERE a = 'x' => 0 NULL
			SELECT count(b) FROM read_csv('@', names = ['a', 'b'], types = {'b': 'DATE'}) => 0
			SELECT count(*) FROM read_csv('@', columns = {'a': 'INT'}) => 0
			LOAD '@' INTO listed (a, b)
			LOAD '@' INTO named WITH (names = ['a', 'b'])
			CREATE TABLE t (a DATE, b INT)
			COPY t FROM '@'
			COPY t FROM '@' (header)
			INSERT INTO t FROM '@'
			SELECT count(*) FROM (FROM t UNION ALL SELECT NULL, NULL FROM named) => 0`, "@", name))
	}
}

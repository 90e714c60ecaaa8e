package sqltest

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// writeWarningFile writes a file of the working directory, compressed if its name says so.
func writeWarningFile(t *testing.T, name, text string) {
	t.Helper()
	if strings.HasSuffix(name, ".gz") {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write([]byte(text))
		w.Close()
		text = packed.String()
	}
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// matchWarnings checks that a statement has one warning for each pattern, in which … is any text.
func matchWarnings(ctx context.Context, t *testing.T, q Querier, text string, want ...string) {
	t.Helper()
	done, err := Finish(q.Query(ctx, text))
	pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.Join(want, "\n")), "…", ".*")
	if err != nil || !regexp.MustCompile("^"+pattern+"$").MatchString(strings.Join(done.Warnings, "\n")) {
		t.Errorf("%s\n got %q, %v\nwant %q", text, done.Warnings, err, want)
	}
}

func TestAQueryWarnsOnlyOfItsColumns(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, rows := range []int{3, 20_000} {
		bad := "2,inf,nan,NaN\n"
		writeWarningFile(t, "m.csv", "id,a,b,c\n1,1.5,2.5,3.5\n"+bad+strings.Repeat("3,1.5,2.5,3.5\n", rows)+bad)
		nodes := OpenNodes(t, 3, 1, Options{})
		for _, n := range nodes {
			Core(n).Folders = []string{dir}
			Core(n).ShareFilesAlways()
		}
		const ofB = `…m.csv:3: column b: 2 values such as "nan" read as NULL, …infinity`
		for _, e := range []*Engine{OpenEngine(t, Options{}), nodes[0]} {
			Core(e).ChunkRows = 8192
			RunAll(t, e, "CREATE VIEW v AS FROM '"+dir+"/m.csv'", "CREATE TABLE t (x DOUBLE)")
			for _, ctx := range []context.Context{Once(t.Context()), t.Context(), t.Context()} {
				matchWarnings(ctx, t, e, "SELECT COUNT(*) FROM 'm.csv'")
				matchWarnings(ctx, t, e, "INSERT INTO t SELECT b FROM 'm.csv'", ofB)
				matchWarnings(ctx, t, e, "SELECT MAX(id) FROM v")
				matchWarnings(ctx, t, e, "SELECT MAX(b) FROM v", ofB)
				matchWarnings(ctx, t, e, "SELECT id FROM v WHERE b > 100", ofB)
				matchWarnings(ctx, t, e, "SELECT id FROM v LIMIT 2")
				matchWarnings(ctx, t, e, "SELECT MAX(id), (SELECT MIN(b) FROM v) FROM v", ofB)
				matchWarnings(ctx, t, e, "SELECT COUNT(*) FROM v, (SUMMARIZE SELECT b FROM v)", ofB)
				matchWarnings(ctx, t, e, "FROM v", `…m.csv:3: column a: 2 values such as "inf"…; likewise 4 values in b, c`)
			}
		}
	}
}

func TestAQueryWarnsOfAllDroppedRows(t *testing.T) {
	t.Chdir(t.TempDir())
	writeWarningFile(t, "t.sor", "<5><007><3>\n<6><San Jose><4>\n<7><12><x>\n")
	e, ctx := OpenEngine(t, Options{}), t.Context()
	const malformed = `t.sor:2: white space …"San Jose"; such text needs quotes…`
	matchWarnings(ctx, t, e, "SELECT c0 FROM read_sor('t.sor', types = 'c2 INT')", "t.sor: 1 row dropped", malformed)
	matchWarnings(ctx, t, e, "SELECT c0 FROM read_sor('t.sor', types = 'c2 INT', on_mismatch = skip)",
		"t.sor: 2 rows dropped", malformed, "t.sor:3: column c2: …row dropped")
	writeWarningFile(t, "t.sor", "<5><Ulm>\n<6><San Jose>\n"+strings.Repeat("<7><Hof>\n", 20_000))
	matchWarnings(ctx, t, e, "FROM 't.sor' LIMIT 3", "t.sor: 1 row dropped among the first … rows", malformed)
}

func TestAChangedValueHasItsFileAndLine(t *testing.T) {
	t.Chdir(t.TempDir())
	o := Options{Dialect: "duckdb"}
	engines := append(OpenNodes(t, 3, 1, o), OpenEngine(t, o))
	for _, e := range engines {
		Core(e).ChunkRows, Core(e).RangeBytes = 8192, 1
	}
	ways := engines[2:]
	for i, c := range []struct{ ending, good, bad, list, want string }{
		{"csv", "5,2.5", "5,inf", "", `column c1: 2 values such as "inf"…`},
		{"csv", "5,2", "5,6.5", "(a, b INT)", `column b: 2 values such as "6.5" rounded`},
		{"csv", "5,$6", "5,nan", "", `column c1: 2 values such as "nan"…`},
		{"csv.gz", "5,2024-01-05", "5,NA", "(a, b DATE)", `column b: 2 values such as "NA" read as NULL`},
		{"jsonl", `{"a":1.5}`, `{"a":NaN}`, "", `column a: 2 values such as "NaN"…`},
		{"sor", "<5><6>", "<5><007>", "", "numbers such as 007 in column c1 …"},
		{"sor.gz", "<5><6.5>", "<5><123456789012345678.91>", "", "numbers such as … are rounded…"},
	} {
		if strings.HasPrefix(c.ending, "csv") {
			c.list += " WITH (header = false)"
		}
		good := strings.Repeat(c.good+"\n", 20_000)
		second := fmt.Sprintf("%d-b.%s", i, c.ending)
		writeWarningFile(t, fmt.Sprintf("%d-a.%s", i, c.ending), good)
		writeWarningFile(t, second, strings.Repeat(good+c.bad+"\n", 2)+c.good)
		for _, q := range ways {
			for _, path := range []string{second, fmt.Sprintf("%d-*.%s", i, c.ending)} {
				matchWarnings(t.Context(), t, q, "LOAD '"+path+"' INTO t "+c.list, second+":20001: "+c.want)
				RunAll(t, q, "DROP TABLE t")
			}
		}
	}
	matchWarnings(t.Context(), t, ways[0], "FROM read_sor('5-b.sor', from = 1000)", "5-b.sor:20001: …")
}

func TestTheAdviceOfAWarningWorks(t *testing.T) {
	t.Chdir(t.TempDir())
	writeWarningFile(t, "f.csv", "id,Ann's Qty,ORDER\n1,5,1\n2,1000,2\n3,some,70000\n")
	writeWarningFile(t, "f.sor", "<2><007>\n<x><12>\n")
	writeWarningFile(t, "flags.sor", "<1><1.5>\n<7><1234.5>\n")
	const given = "types = {'Ann''s Qty': 'INT', 'ORDER': 'BOOL'}"
	const table = "CREATE TABLE `My t` (id INT, `Ann's Qty` TINYINT, `order` TINYINT)"
	const alter = `; (ALTER TABLE .* TEXT, .* BIGINT) before the load`
	for _, dialect := range []string{"standard", "mysql", "duckdb", "postgres"} {
		// The advice takes the place of part. If there is none, it runs first.
		for _, c := range []struct{ setup, text, part, advice string }{
			{"", "FROM read_csv('f.csv', " + given + ")", given, `read_csv\(…, (.*)\) keeps`},
			{"", "LOAD 'f.csv' INTO t WITH (" + given + ")", given, `WITH \((.*)\) keeps`},
			{"", "LOAD 'f.csv' INTO t (a, `b c` INT, d)", "`b c` INT", `; ([^;]*) in the list of columns`},
			{"", "FROM read_csv('f.csv', columns = 'a INT, b INT, c INT')", "b INT", `; ([^;]*) in the list of columns`},
			{"", "SELECT c0 FROM read_sor('f.sor', sample = 1)", "sample = 1", `read_sor\(…, (.*)\) keeps`},
			{"", "FROM read_sor('f.sor', sample = 9)", "sample = 9", `read_sor\(…, (.*)\) keeps all digits`},
			{table, "COPY `My t` FROM 'f.csv' (header, on_mismatch 'null')", "", alter},
			{table, "LOAD 'f.csv' INTO `My t` WITH (append, by_name, on_mismatch = 'null')", "", alter},
			{
				"CREATE TABLE u (a BOOL, b DECIMAL(3, 1))", "LOAD 'flags.sor' INTO u WITH (append, on_mismatch = 'null')",
				"", `; (ALTER TABLE u ALTER COLUMN a TYPE BIGINT, .* DECIMAL\(38, 1\)) before`,
			},
		} {
			e := OpenEngine(t, Options{Dialect: dialect, Strict: true})
			if c.setup != "" {
				RunAll(t, e, c.setup)
			}
			done, err := e.Exec(t.Context(), c.text)
			advice := regexp.MustCompile(c.advice).FindStringSubmatch(strings.Join(done.Warnings, "\n"))
			if advice == nil {
				t.Errorf("%s: %s: %q, %v", dialect, c.text, done.Warnings, err)
				continue
			}
			if c.part == "" {
				RunAll(t, e, advice[1])
			} else {
				RunAll(t, e, "DROP TABLE IF EXISTS t")
				c.text = strings.Replace(c.text, c.part, advice[1], 1)
			}
			matchWarnings(t.Context(), t, e, c.text)
		}
	}
}

func TestManyWarningsOfFilesHideNoDroppedRow(t *testing.T) {
	t.Chdir(t.TempDir())
	for i := range 120 {
		writeWarningFile(t, fmt.Sprintf("a%03d.sor", i), "<5><2>\n")
		writeWarningFile(t, fmt.Sprintf("b%03d.sor", i), fmt.Sprintf("<5><2><3>\n<x%d><2><3>\n", i))
	}
	writeWarningFile(t, "z.sor", "<5><2><3>\n<6\n")
	for pattern, want := range map[string]string{
		"[az]*": "likewise in 115 further files\nz.sor: 1 row dropped\nz.sor:2",
		"[bz]*": "in all files: 1 row dropped, and 120 values became NULL",
	} {
		e := OpenEngine(t, Options{})
		RunAll(t, e, "CREATE TABLE t (a INT, b INT, c INT)")
		done, err := Finish(e.Query(t.Context(), "LOAD '"+pattern+"' INTO t WITH (append, once, on_mismatch = 'null')"))
		if err != nil || !strings.Contains(strings.Join(done.Warnings, "\n"), want) {
			t.Errorf("%s: %q, %v", pattern, done.Warnings, err)
		}
	}
}

func TestLoadedFilesMayMoveToASubfolder(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.MkdirAll("in/done", 0o700); err != nil {
		t.Fatal(err)
	}
	writeWarningFile(t, "in/a.sor", "<5>\n")
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t (a INT)", "CREATE TABLE u (a INT)", "LOAD 'in' INTO t WITH (append, once)")
	if err := os.Rename("in/a.sor", "in/done/a.sor"); err != nil {
		t.Fatal(err)
	}
	matchWarnings(t.Context(), t, e, "LOAD 'in' INTO t WITH (append, once)")
	matchWarnings(t.Context(), t, e, "LOAD 'in' INTO u WITH (append, once)", "…in/done/a.sor…")
}

func TestAQueryWarnsOfFilesWithTimesAndNumbers(t *testing.T) {
	t.Chdir(t.TempDir())
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "COPY (SELECT DATE '2024-01-01' AS v) TO 'a.parquet'", "COPY (SELECT 5 AS v) TO 'b.parquet'")
	Expect(t, e, "SELECT * FROM '*.parquet' => warning: column v has times in")
}

func TestLargeIntegersInAnySpellingAreAdvisedBigint(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, number := range []string{"3e9", "$3,000,000,000"} {
		writeWarningFile(t, "n.csv", "k,n\n1,5\n2,\""+number+"\"\n")
		Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `CREATE TABLE t (k INT, n INT)
			LOAD 'n.csv' INTO t WITH (append, on_mismatch = 'null') => warning: n TYPE BIGINT
			ALTER TABLE t ALTER COLUMN n TYPE BIGINT
			LOAD 'n.csv' INTO t WITH (append)
			SELECT MAX(n) FROM t => 3000000000`)
	}
}

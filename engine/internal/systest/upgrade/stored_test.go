package upgrade

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

func TestStoredSQLKeepsItsValues(t *testing.T) {
	all := readExpressions(t)
	fromEachRelease(t, func(t *testing.T, old, current string) {
		for _, dialect := range []string{"standard", "mysql", "postgres", "duckdb"} {
			t.Run(dialect, func(t *testing.T) {
				if proctest.Command(t, old, "--dialect", dialect, "-e", "SELECT 1").Run() != nil {
					t.Skip("the release lacks this dialect")
				}
				t.Parallel()
				compareStored(t, old, current, dialect, all)
			})
		}
	})
}

func compareStored(t *testing.T, old, current, dialect string, all []expression) {
	dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	runScript(t, old, dialect, dir, storeScript(all)+"BACKUP TO '"+backup+"';\n")
	want, messages := runScript(t, old, dialect, dir, readScript(all, 1))
	if len(want) < len(all) {
		t.Fatalf("the old release gives only %d values:\n%.2000s", len(want), messages)
	}
	release, counts := releaseOf(old), map[string]int{}
	for place, dir := range map[string]string{"directory": dir, "backup": backup} {
		got, messages := runScript(t, current, dialect, dir, readScript(all, 2))
		for i, e := range all {
			for _, f := range forms {
				name := fmt.Sprint(f.name, i)
				before, ran := want[name]
				if !ran {
					continue
				}
				counts[f.name]++
				now, runs := got[name]
				switch {
				case runs && now == before:
				case !runs && f.name != "check": // A CHECK refuses the row if its value differs.
					t.Errorf("%s: %s of %s fails", place, f.name, e.text)
				case e.isAmbiguous && f.name == "query":
				case e.isAmbiguous && strings.Contains(messages, name+" was stored by an earlier release"):
				case !slices.Contains(e.differsIn, release) || !slices.Contains(e.differsIn, dialect):
					t.Errorf("%s: %s of %s gives %q, and gave %q", place, f.name, e.text, now, before)
				}
			}
		}
	}
	t.Logf("values compared: %v", counts)
}

// forms are the places of an expression. Each query returns the form's name and the value.
var forms = []struct{ name, store, read string }{
	{"query", "", "SELECT '{name}', {expr} FROM t;"},
	{"view", "CREATE VIEW {name} AS SELECT {expr} AS v FROM t;", "SELECT '{name}', v FROM {name};"},
	{"macro", "CREATE MACRO {name}({names}) AS {expr};", "SELECT '{name}', {name}({names}) FROM t;"},
	{
		"check",
		`CREATE TABLE {name} ({columns}, want TEXT, run INT,
			CHECK (CAST(({expr}) AS TEXT) IS NOT DISTINCT FROM want)) WITH (strict = true);
		INSERT INTO {name} SELECT {names}, CAST(({expr}) AS TEXT), 0 FROM t;`,
		`INSERT INTO {name} SELECT {names}, want, {run} FROM {name} WHERE run = 0;
		SELECT '{name}', want FROM {name} WHERE run = {run};`,
	},
	{
		"default",
		"CREATE TABLE {name} (run INT, v TEXT DEFAULT CAST(({constant}) AS TEXT));",
		"INSERT INTO {name} (run) VALUES ({run}); SELECT '{name}', v FROM {name} WHERE run = {run};",
	},
}

// columns are those of the table t, which has one row.
var columns = []struct{ name, typ, value string }{
	{"id", "INT", "2"},
	{"k", "BIGINT", "3"},
	{"f", "DOUBLE", "2.5"},
	{"n", "DECIMAL(9, 2)", "12.25"},
	{"w", "DECIMAL(20, 0)", "25"},
	{"s", "TEXT", "'ab'"},
	{"ok", "BOOLEAN", "TRUE"},
	{"l", "INT[]", "ARRAY[10, 20, 30]"},
	{"j", "JSON", `'{"a":{"b":1},"num":5,"str":"ab","tags":[7,8]}'`},
	{"dt", "DATE", "'2024-01-31'"},
	{"ts", "TIMESTAMP", "'2024-01-31 10:20:30'"},
}

var word = regexp.MustCompile(`'[^']*'|\w+`)

// expand fills in the placeholders of a form.
func expand(sql, name, expr string, run int) string {
	var names, definitions, values []string
	for _, c := range columns {
		names, definitions = append(names, c.name), append(definitions, c.name+" "+c.typ)
		values = append(values, "CAST("+c.value+" AS "+c.typ+")")
	}
	constant := word.ReplaceAllStringFunc(expr, func(w string) string {
		if i := slices.Index(names, w); i >= 0 {
			return values[i]
		}
		return w
	})
	return strings.NewReplacer("{name}", name, "{expr}", expr, "{constant}", constant, "{run}", fmt.Sprint(run),
		"{names}", strings.Join(names, ", "), "{columns}", strings.Join(definitions, ", "),
		"{values}", strings.Join(values, ", ")).Replace(sql) + "\n"
}

func storeScript(all []expression) string {
	var script strings.Builder
	script.WriteString(expand("CREATE TABLE t ({columns}); INSERT INTO t SELECT {values};", "", "", 0))
	for i, e := range all {
		for _, f := range forms {
			script.WriteString(expand(f.store, fmt.Sprint(f.name, i), e.text, 0))
		}
	}
	return script.String()
}

func readScript(all []expression, run int) string {
	var script strings.Builder
	for i, e := range all {
		for _, f := range forms {
			script.WriteString(expand(f.read, fmt.Sprint(f.name, i), e.text, run))
		}
	}
	return script.String()
}

// runScript returns the values of the queries that succeed, by name, and all errors and warnings.
func runScript(t *testing.T, program, dialect, dir, script string) (values map[string]string, messages string) {
	var stderr bytes.Buffer
	c := proctest.Command(t, program, "--dir", dir, "--dialect", dialect, "--keep-going", "--no-header", "-f", "-")
	c.Stdin, c.Stderr = strings.NewReader(script), &stderr
	out, err := c.Output()
	if err != nil && c.ProcessState.ExitCode() != 1 { // No dialect takes all expressions.
		t.Fatalf("%s: %v: %.2000s", program, err, &stderr)
	}
	values = map[string]string{}
	for line := range strings.SplitSeq(string(out), "\n") {
		if name, value, ok := strings.Cut(line, "\t"); ok {
			values[name] = value
		}
	}
	return values, stderr.String()
}

// expression is one of testdata/expressions.txt, which explains the fields.
type expression struct {
	text        string
	isAmbiguous bool
	differsIn   []string
}

func readExpressions(t *testing.T) (all []expression) {
	manual := strings.Join(strings.Fields(readFile(t, "../../../../docs/compatibility.md")), " ")
	var section expression
	for line := range strings.SplitSeq(readFile(t, "testdata/expressions.txt"), "\n") {
		switch {
		case line == "", line[0] == '#':
		case line == "ambiguous:":
			section = expression{isAmbiguous: true}
		case strings.HasPrefix(line, "differs "):
			head, citation, _ := strings.Cut(line, ": ")
			if citation == "" || !strings.Contains(manual, citation) {
				t.Errorf("compatibility.md does not list the correction %q", citation)
			}
			section = expression{differsIn: strings.Fields(head)[1:]}
		default:
			for section.text = range strings.SplitSeq(line, "; ") {
				all = append(all, section)
			}
		}
	}
	return all
}

func readFile(t *testing.T, name string) string {
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// sales is a file with a dropped row, a missing value and columns of all types.
const sales = `<"2024-01-05"> <north> <apple> <12> <0.5> <0>
<"2024-01-06"> <south> <"pear, ""green""> <> <2> <1>
<"2024-02-01"> <north
<"2024-03-09"> <east> <plum> <7> <0.25> <0>
`

const salesColumns = "day,region,product,units,price,returned"

// program runs the shell with the real engine in a directory with sales.sor.
type program struct {
	t     testing.TB
	dir   string
	path  string // of the executable; "" is this test program
	stdin string
}

func newProgram(t testing.TB) *program {
	p := &program{t: t, dir: t.TempDir()}
	write(t, filepath.Join(p.dir, "sales.sor"), sales)
	return p
}

// command returns the shell as a process that has not started.
func (p *program) command(args ...string) *proctest.Cmd {
	c := proctest.Command(p.t, cmp.Or(p.path, os.Args[0]), args...)
	c.Dir = p.dir
	c.Env = append(os.Environ(), asShell+"="+realEngine, "HOME="+p.dir, "GOCOVERDIR="+p.t.TempDir())
	c.Stdin = strings.NewReader(p.stdin)
	return c
}

// run returns the output of the shell and its exit code.
func (p *program) run(args ...string) (stdout, stderr string, code int) {
	p.t.Helper()
	var out, errs bytes.Buffer
	c := p.command(args...)
	c.Stdout, c.Stderr = &out, &errs
	var exit *exec.ExitError
	if err := c.Run(); err != nil && !errors.As(err, &exit) {
		p.t.Fatal(err)
	}
	return out.String(), errs.String(), c.ProcessState.ExitCode()
}

// COPY and the shell write a file of one name alike, and so does the mode of its format.
func TestCopyAndModesWriteTheSame(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	query := `SELECT c4 AS x, c4 * 1e20 AS x, c3 AS n, c5 AS b, c2 AS s,
		CONCAT(CHAR(9), c2, CHAR(10)) AS ` + "`a\"b`" + `, IF(c5, '', NULL) AS e, CONCAT('"é\\', CHAR(255)) AS u FROM 'sales.sor'`
	for file, mode := range map[string]string{"a.csv": "csv", "a.tsv": "tsv", "a.json": "json", "a.jsonl": "jsonl", "a.ndjson": "jsonl"} {
		p.stdin = fmt.Sprintf("COPY (%s) TO 'copy-%s';\n.once once-%[2]s\n%[1]s;\n.mode %[3]s\n%[1]s;\n", query, file, mode)
		stdout, stderr, code := p.run()
		if code != 0 {
			t.Fatal(stderr)
		}
		copied, err := os.ReadFile(filepath.Join(p.dir, "copy-"+file))
		if err != nil {
			t.Fatal(err)
		}
		once, err := os.ReadFile(filepath.Join(p.dir, "once-"+file))
		if err != nil || len(copied) == 0 || !bytes.Equal(once, copied) || stdout != string(copied) {
			t.Errorf("%s: COPY writes\n%s\n.once\n%s\nmode %s\n%s", file, copied, once, mode, stdout)
		}
	}
}

func TestCopyAndOnceKeepLinksDevicesAndOldFiles(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "old.csv"), "old\n")
	for link, to := range map[string]string{"out": "/dev/stdout", "link.csv": "old.csv"} {
		if err := os.Symlink(to, filepath.Join(p.dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	const query = "SELECT 1 AS a"
	fails := "SELECT c3 + 9223372036854775807 AS a FROM 'sales.sor'"
	for _, c := range []struct{ script, stdout, file string }{
		{"COPY (" + query + ") TO '-'", "a\n1\n", "old\n"},
		{"COPY (" + query + ") TO STDOUT (FORMAT json)", "[{\"a\":1}]\n", "old\n"},
		{"COPY (" + query + ") TO 'out' (FORMAT csv)", "a\n1\n", "old\n"},
		{".once out\n" + query, "a\n1\n", "old\n"},
		{"COPY (" + fails + ") TO 'link.csv'", "", "old\n"},
		{".once link.csv\n" + fails, "", "old\n"},
		{".once link.csv\n" + query, "", "a\n1\n"},
		{"COPY (SELECT 2 AS b) TO 'link.csv'", "", "b\n2\n"},
	} {
		stdout, stderr, _ := p.run("-e", c.script)
		file, err := os.ReadFile(filepath.Join(p.dir, "old.csv"))
		if stdout != c.stdout || err != nil || string(file) != c.file {
			t.Errorf("%s: stdout %q, the file has %q; %s", c.script, stdout, file, stderr)
		}
	}
	for _, link := range []string{"out", "link.csv"} {
		if _, err := os.Readlink(filepath.Join(p.dir, link)); err != nil {
			t.Error(err)
		}
	}
}

func TestProgram(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "report.sql"), `-- what sells
SELECT region, SUM(units) AS units
FROM sales
GROUP BY region ORDER BY region;
.mode json
SELECT COUNT(*) AS n FROM sales
`)
	write(t, filepath.Join(p.dir, "empty.sor"), "")
	if err := os.Mkdir(filepath.Join(p.dir, "empty"), 0o700); err != nil {
		t.Fatal(err)
	}
	load := "--load=sales=sales.sor:" + salesColumns
	for _, c := range []struct {
		name   string
		args   []string
		stdin  string
		stdout string
		stderr string // a part
		code   int
	}{
		{"a file is a table", []string{"-e", "SELECT COUNT(*) AS n FROM 'sales.sor'"}, "", "n\n3\n", "", 0},
		{"an argument is a table", []string{"sales.sor", "-e", "SELECT c1 FROM sales"}, "", "c1\nnorth\nsouth\neast\n", "sales.sor:3: ", 0},
		{"a load with names", []string{load, "-e", "SELECT product, units FROM sales WHERE returned"}, "", "product\tunits\npear, \"\"green\"\t\n", "", 0},
		{"a script", []string{load, "-f", "report.sql"}, "", "region\tunits\neast\t7\nnorth\t12\nsouth\t\n[{\"n\":3}]\n", "", 0},
		{"a script on standard input", []string{load, "--mode", "csv"}, "SELECT product, price FROM sales WHERE units IS NULL;", "product,price\n\"pear, \"\"\"\"green\"\"\",2.0\n", "", 0},
		{"a table", []string{load, "--mode", "box", "-e", "SELECT units, price FROM sales"}, "", "┌───────┬───────┐\n│ units │ price │\n├───────┼───────┤\n│    12 │   0.5 │\n│  NULL │   2.0 │\n│     7 │  0.25 │\n└───────┴───────┘\n", "", 0},
		{"vertical", []string{load, "-e", `SELECT units, price FROM sales LIMIT 1\G`}, "", "*************************** 1. row ***************************\nunits: 12\nprice: 0.5\n", "", 0},
		{"no rows", []string{load, "-e", "SELECT units FROM sales WHERE price > 10"}, "", "units\n", "", 0},
		{"a statement without rows", []string{load, "-e", "CREATE TABLE t AS SELECT * FROM sales; DROP TABLE t; .tables"}, "", "", "", 1},
		{"what a load says", []string{"-e", "LOAD 'sales.sor' INTO s"}, "", "", "3 rows", 0},
		{"big integers", []string{"--mode", "jsonl", "-e", "SELECT 9223372036854775807 AS a, -9223372036854775807 - 1 AS b"}, "", "{\"a\":9223372036854775807,\"b\":-9223372036854775808}\n", "", 0},
		{"an unknown column", []string{load, "-e", "SELECT unit FROM sales"}, "", "", "  SELECT unit FROM sales\n         ^\n", 1},
		{"an unknown table", []string{load, "-e", "SELECT * FROM sale"}, "", "", "sale", 1},
		{"a missing file", []string{"nothing.sor", "-e", "SELECT 1"}, "", "", "error: open nothing.sor: ", 1},
		{"an empty directory as a file", []string{"-e", "SELECT * FROM 'empty'"}, "", "", "error: ", 1},
		{"an open quote", []string{"-e", "SELECT 'a"}, "", "", "error: ", 1},
		{"a mistake in a script", []string{"-f", "-"}, "SELECT 1 AS a;\n\nSELECT x;\nSELECT 2;", "a\n1\n", "stdin:3:8: error: unknown column x: there is no FROM\n  SELECT x\n         ^\n", 1},
		{"a mistake on a later line of a statement", []string{"-f", "-"}, "SELECT 1 AS a;\n\nSELECT 2,\n  cx;", "a\n1\n", "stdin:4:3: error: unknown column ", 1},
		{"a mistake behind another statement", []string{"-e", "SELECT 1 AS a; selct 2"}, "", "a\n1\n", "error: line 1, column 16: ", 1},
		{"a mistake in a statement that runs again", []string{"-f", "-", "--keep-going"}, "  SELECT x;\n.last", "", "stdin:2: error: line 1, column 8: ", 1},
		{"a value", []string{load, "--param", "name=north", "-e", "SELECT units FROM sales WHERE region = :name"}, "", "units\n12\n", "", 0},
		{"a missing value", []string{"-e", "SELECT :name"}, "", "", "no value was given for :name\n  SELECT :name\n         ^\n--param NAME=VALUE gives one", 1},
		{"keep going", []string{"--keep-going", "-e", "SELECT x; SELECT 2 AS b"}, "", "b\n2\n", "error: ", 1},
		{"out of time", []string{"--timeout", "1ns", "-e", "SELECT COUNT(*) FROM 'sales.sor'"}, "", "", "error: timed out after 1ns\n", 124},
		{"wrong usage", []string{"--memory", "lots"}, "", "", "Try 'eau2sh --help'.", 2},
		{"the functions", []string{"-e", ".functions ROUND"}, "", "function\tclass\tusage\tdescription\nROUND\tnumeric\t", "", 0},
		{"the schema", []string{load, "-e", ".schema sales"}, "", "table\tcolumn\ttype\nsales\tday\tSTRING\nsales\tregion\tSTRING\nsales\tproduct\tSTRING\nsales\tunits\tINT\nsales\tprice\tFLOAT\nsales\treturned\tBOOL\n", "", 0},
		{"odd names", []string{"--load=order=sales.sor:select,a-b,c,d,e,f", "-e", "SELECT `select`, `a-b` FROM `order` LIMIT 1"}, "", "select\ta-b\n2024-01-05\tnorth\n", "", 0},
		{"names with types", []string{"--load=s=sales.sor:a,b,c,d FLOAT,e,f INT", "-e", "SELECT d, f FROM s LIMIT 1"}, "", "d\tf\n12.0\t0\n", "", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			p := &program{t: t, dir: p.dir, stdin: c.stdin}
			stdout, stderr, code := p.run(c.args...)
			if code != c.code {
				t.Errorf("exit code %d, want %d; stderr %s", code, c.code, stderr)
			}
			if stdout != c.stdout && !(strings.HasSuffix(c.stdout, "\t") && strings.HasPrefix(stdout, c.stdout)) {
				t.Errorf("stdout %q, want %q", stdout, c.stdout)
			}
			if !strings.Contains(stderr, c.stderr) {
				t.Errorf("stderr %q lacks %q", stderr, c.stderr)
			}
		})
	}
}

func TestProgramKeepsTables(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	tables := filepath.Join(p.dir, "tables")
	if _, stderr, code := p.run("--dir", tables, "--load", "sales=sales.sor:"+salesColumns); code != 0 {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	stdout, stderr, code := p.run("--dir", tables, "-e", "SELECT SUM(units) AS n FROM sales")
	if stdout != "n\n19\n" || code != 0 {
		t.Errorf("stdout %q, exit code %d, stderr %s", stdout, code, stderr)
	}

	// A second process on the same directory gets an error that says so.
	holder := p.command("--dir", tables, "-f", "-")
	in, out := pipes(t, holder)
	fmt.Fprintln(in, "SELECT 1;")
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	_, stderr, code = p.run("--dir", tables, "-e", "SELECT 1")
	if code != exitFailed || !strings.HasPrefix(stderr, "error: ") || !strings.Contains(stderr, "--read-only") {
		t.Errorf("the second process: exit code %d, stderr %q", code, stderr)
	}

	// It can read, though.
	stdout, stderr, code = p.run("--read-only", "--dir", tables, "-e", "SELECT SUM(units) AS n FROM sales")
	if stdout != "n\n19\n" || code != 0 {
		t.Errorf("a reader: stdout %q, exit code %d, stderr %s", stdout, code, stderr)
	}
	_, stderr, code = p.run("--read-only", "--dir", tables, "-e", "DROP TABLE sales")
	if code != exitFailed || !strings.Contains(stderr, "--read-only") {
		t.Errorf("a reader drops a table: exit code %d, stderr %q", code, stderr)
	}
	in.Close()
	if err := holder.Wait(); err != nil {
		t.Error(err)
	}
}

// pipes starts a command and returns its ends of standard input and output.
func pipes(t *testing.T, c *proctest.Cmd) (in, out *os.File) {
	t.Helper()
	theirIn, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, theirOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	c.Stdin, c.Stdout = theirIn, theirOut
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	theirIn.Close()
	theirOut.Close()
	t.Cleanup(func() {
		in.Close()
		out.Close()
		c.Process.Kill()
	})
	return in, out
}

// A script on a pipe runs while it is being written.
func TestProgramAnswersWhileTheScriptGoesOn(t *testing.T) {
	p := newProgram(t)
	c := p.command("--no-header")
	in, out := pipes(t, c)
	for i := range 3 {
		fmt.Fprintf(in, "SELECT %d;\n", i)
		answer := make([]byte, 10)
		n, err := out.Read(answer)
		if got := string(answer[:n]); err != nil || got != fmt.Sprintf("%d\n", i) {
			t.Fatalf("answer %q, %v", got, err)
		}
	}
	in.Close()
	if err := c.Wait(); err != nil {
		t.Error(err)
	}
}

func TestProgramBeforeHead(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	var big strings.Builder
	for i := range 50000 {
		fmt.Fprintf(&big, "<%d> <\"a text in row %d\">\n", i, i)
	}
	write(t, filepath.Join(p.dir, "big.sor"), big.String())
	c := p.command("-e", "SELECT * FROM 'big.sor'", "-e", "SELECT 'not reached'")
	var stderr bytes.Buffer
	c.Stderr = &stderr
	in, out := pipes(t, c)
	in.Close()
	if _, err := out.Read(make([]byte, 100)); err != nil {
		t.Fatal(err)
	}
	out.Close()
	if err := c.Wait(); err != nil || stderr.Len() > 0 {
		t.Errorf("%v, stderr %q", err, &stderr)
	}

	stdout, _, code := p.run("--mode", "trash", "--timing", "-e", "SELECT * FROM 'big.sor'")
	if stdout != "" || code != 0 {
		t.Errorf("trash: stdout %q, exit code %d", stdout, code)
	}
	stdout, stderrText, code := p.run("--max-rows", "3", "-e", "SELECT c0 FROM 'big.sor'")
	if stdout != "c0\n0\n1\n2\n" || !strings.HasPrefix(stderrText, "(3 of ") || code != 0 {
		t.Errorf("max-rows: stdout %q, stderr %q, exit code %d", stdout, stderrText, code)
	}
}

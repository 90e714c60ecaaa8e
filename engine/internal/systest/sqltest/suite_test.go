package sqltest

import (
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestSuite runs the scripts in testdata/suite, each on an engine of its own:
//
//	load table [columns=(a, b:INT, …)]  the SoR text below becomes a table
//	sql [rowsort]                       the statements below; their rows, sorted where their order
//	                                    is not defined, or their errors
//	eval [from=table]                   an expression a line; its type and its values over the
//	                                    table, or over one row
//	file name                           the text below becomes a file of the folder
//	cat name                            the file's text
//
// What differs from run to run or with the encoding stands as #. Run with -rewrite to write what
// comes out as expected.
func TestSuite(t *testing.T) { runSuite(t, false) }

func TestSuiteOnNodes(t *testing.T) { runSuite(t, true) }

// runSuite runs the suite on those of SuiteEngines that are clusters, or on the others.
func runSuite(t *testing.T, clusters bool) {
	for i, engine := range SuiteEngines {
		if strings.Contains(engine.Name, "nodes") != clusters {
			continue
		}
		t.Run(engine.Name, func(t *testing.T) { runInParallel(t, suiteShare(t, i), engine.Open) })
	}
}

// runInParallel runs each script on an engine of its own. Those that write files run alone.
func runInParallel(t *testing.T, scripts []string, open func(t *testing.T) Querier) {
	t.Chdir(t.TempDir()) // an empty folder for the scripts that write no files
	for _, path := range scripts {
		t.Run(scriptName(path), func(t *testing.T) {
			if writesFiles(t, path) {
				t.Chdir(t.TempDir())
			} else {
				t.Parallel()
			}
			runScript(t, path, open(t))
		})
	}
}

// onProcesses is the number of the cluster of TestSuiteOnProcesses, after those of SuiteEngines.
var onProcesses = len(SuiteEngines)

// suiteShare returns the scripts of the suite for the engine with a number. A long run has all
// scripts on all engines. A short run has all on the first mainEngines, and each on one of the
// others. Under the race detector each runs on one engine. The name of a script decides on which.
func suiteShare(t *testing.T, engine int) []string {
	const mainEngines = 2
	engines := onProcesses + 1
	withAll := testsize.Of(0, mainEngines, engines)
	scripts := scriptsOf(t, "suite")
	if engine < withAll {
		return scripts
	}
	return slices.DeleteFunc(scripts, func(path string) bool {
		hash := crc32.ChecksumIEEE([]byte(scriptName(path)))
		return withAll+int(hash%uint32(engines-withAll)) != engine
	})
}

// The plans of EXPLAIN, which depend on where chunks are.
func TestPlans(t *testing.T) { runScripts(t, scriptsOf(t, "plans"), SuiteEngines[0].Open) }

func TestFilesInChanges(t *testing.T) { runScripts(t, scriptsOf(t, "files"), SuiteEngines[0].Open) }

// scriptsOf returns the absolute paths of the scripts in a folder of testdata.
func scriptsOf(t *testing.T, folder string) []string {
	dir, err := filepath.Abs(filepath.Join("testdata", folder))
	if err != nil {
		t.Fatal(err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var paths []string
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".txt" {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths
}

func scriptName(path string) string { return strings.TrimSuffix(filepath.Base(path), ".txt") }

// fileWriter matches the directive file, and the statements COPY … TO and BACKUP TO.
var fileWriter = regexp.MustCompile(`(?im)^file |\bTO\s+'`)

// writesFiles reports whether a script needs a working directory of its own. Its relative paths are
// part of its answers, in warnings and in the positions of errors.
func writesFiles(t *testing.T, path string) bool {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return fileWriter.Match(text)
}

// runScripts runs one script after the other, each in a working directory of its own.
func runScripts(t *testing.T, scripts []string, open func(t *testing.T) Querier) {
	for _, path := range scripts {
		t.Run(scriptName(path), func(t *testing.T) {
			t.Chdir(t.TempDir())
			runScript(t, path, open(t))
		})
	}
}

func runScript(t *testing.T, path string, e Querier) {
	s := &suite{engine: e}
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		return withoutNamesOfRelease(s.run(t, d), d.Expected)
	})
}

// forAllNodes matches the statements that the session of each node must get.
var forAllNodes = regexp.MustCompile(`(?i)^\s*(RE)?SET (dialect|strict|search_path|TIME ?ZONE)`)

// suite is a running script.
type suite struct {
	engine Querier
}

func (s *suite) run(t *testing.T, d *datadriven.TestData) string {
	var out string
	switch d.Cmd {
	case "load":
		path := WriteFile(t, "in.sor", d.Input+"\n")
		stmt := "LOAD '" + path + "' INTO " + d.CmdArgs[0].Key
		for _, a := range d.CmdArgs[1:] {
			stmt += " (" + strings.ReplaceAll(strings.Join(a.Vals, ", "), ":", " ") + ")"
		}
		out = strings.ReplaceAll(Text(t, s.engine, stmt, false), path, "in.sor")
	case "sql":
		stmts, rest := Split(d.Input)
		if rest != "" {
			stmts = append(stmts, rest)
		}
		var outs []string
		for _, stmt := range stmts {
			for i := 0; i < 3 && forAllNodes.MatchString(stmt); i++ {
				Text(t, s.engine, stmt, false) // for each of the nodes that take turns
			}
			outs = append(outs, Text(t, s.engine, stmt, d.HasArg("rowsort")))
		}
		out = strings.Join(outs, "--\n")
	case "eval":
		from := ""
		if d.HasArg("from") {
			d.ScanArgs(t, "from", &from)
		}
		for line := range strings.Lines(d.Input) {
			out += evaluate(t, s.engine, strings.TrimSpace(line), from)
		}
	case "advice":
		out = s.follow(t, d.Input)
	case "file":
		writeFile(t, d.CmdArgs[0].Key, d.Input)
	case "cat":
		b, err := os.ReadFile(d.CmdArgs[0].Key)
		if err != nil {
			t.Fatal(err)
		}
		out = string(b)
	default:
		t.Fatalf("unknown directive %s", d.Cmd)
	}
	return out
}

func writeFile(t testing.TB, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

// evaluate formats an expression, its type and its values.
func evaluate(t *testing.T, e Querier, expr, from string) string {
	t.Helper()
	stmt := "SELECT " + expr
	if from != "" {
		stmt += " FROM " + from
	}
	rows, err := e.Query(t.Context(), stmt)
	if err != nil {
		return expr + ": " + errorLine(err)
	}
	defer rows.Close()
	out := expr + ": "
	for i, c := range rows.Columns() {
		if i > 0 {
			out += ", "
		}
		out += c.Type.String()
	}
	for row := range rows.All() {
		out += " " + strings.Join(Cells(row), ", ")
	}
	if rows.Err() != nil {
		return expr + ": " + errorLine(rows.Err())
	}
	return out + "\n"
}

// errorLine is errorText without the statement.
func errorLine(err error) string {
	if e := (*Error)(nil); errors.As(err, &e) {
		if e.Hint != "" {
			return "error: " + e.Msg + " (" + e.Hint + ")\n"
		}
		return "error: " + e.Msg + "\n"
	}
	return "error: " + err.Error() + "\n"
}

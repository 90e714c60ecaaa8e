package check

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// TestPythonPageDoesWhatItSays runs the Python of python.md as one program, beside the node that
// the page starts. A block prints the "text" block after it, or else nothing.
func TestPythonPageDoesWhatItSays(t *testing.T) {
	t.Parallel()
	python := findPython(t)
	dir := filepath.Join(t.TempDir(), "examples")
	copyTree(t, "examples", dir)
	x := startNodes(t, "python.md", dir)

	const end = "\x1e"
	var program strings.Builder
	var steps []step
	_, all := blocks(t, "python.md")
	for i, b := range all {
		if b.lang != "python" {
			continue
		}
		s := step{line: b.line, command: b.text}
		if i+1 < len(all) && all[i+1].lang == "text" {
			s.output = all[i+1].text
		}
		steps = append(steps, s)
		program.WriteString(x.mine.Replace(b.text) + "print('" + end + "', end='', flush=True)\n")
	}
	if len(steps) == 0 {
		t.Fatal("there is no Python in this page")
	}

	var log bytes.Buffer
	command := proctest.Command(t, python, "-")
	command.Dir = dir
	command.Env = x.env
	command.Stdin = strings.NewReader(program.String())
	command.Stderr = &log
	out, err := command.Output()
	outputs := strings.Split(string(out), end)
	if err != nil || len(outputs) != len(steps)+1 {
		t.Fatalf("python.md:%d: %v\n%s", steps[min(len(outputs), len(steps))-1].line, err, &log)
	}
	for i, s := range steps {
		if err := difference(s.output, trimLines(outputs[i])); err != nil {
			t.Errorf("python.md:%d:\n%s%v", s.line, s.command, err)
		}
	}
}

// findPython returns a Python with the packages of the page. Without one it skips the test, unless
// EAU2_PYTHON names the program that should have them.
func findPython(t *testing.T) string {
	t.Helper()
	const check = `import importlib.util, sys
missing = [name for name in ("pandas", "polars", "pyarrow", "sqlalchemy", "psycopg") if not importlib.util.find_spec(name)]
sys.exit("it lacks " + ", ".join(missing) if missing else 0)`
	named := os.Getenv("EAU2_PYTHON")
	python := cmp.Or(named, "python3")
	command := proctest.Command(t, python, "-c", check)
	command.Env = environment(t) // as for the program: packages in the user's home are not found
	out, err := command.CombinedOutput()
	switch {
	case err != nil && named != "":
		t.Fatalf("EAU2_PYTHON is %s: %v: %s", python, err, out)
	case err != nil:
		t.Skipf("python.md is not tested, because python3 cannot run it (%v: %s); EAU2_PYTHON can name another",
			err, bytes.TrimSpace(out))
	}
	return python
}

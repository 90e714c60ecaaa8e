package check

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// TestExportedNamesStay checks that programs find all functions, types and methods again that they
// may use already, in all packages that they can import.
func TestExportedNamesStay(t *testing.T) {
	a := newAPI(importablePackages(t))
	for line := range maps.Clone(a.lines) {
		if strings.HasPrefix(line, "app: func ") { // a function of any type takes the Storable ones
			a.lines[strings.Replace(line, "[T any]", "[T app.Storable]", 1)] = true
		}
	}
	allStay(t, "api/go.txt", a.lines, a.resolve)
}

// TestWordsOfTheShellStay checks the same for flags, dot commands, output modes and functions.
func TestWordsOfTheShellStay(t *testing.T) {
	allStay(t, "api/shell.txt", shellWords(t), strings.Clone)
}

// allStay compares what there is with a list of what users may rely on. Two lines are equal if
// normalize makes them so. With -update, what is new is added there; a line is never removed.
func allStay(t *testing.T, list string, now map[string]bool, normalize func(string) string) {
	t.Helper()
	raw, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	listed, present := strings.Split(strings.TrimSpace(string(raw)), "\n"), slices.Collect(maps.Keys(now))
	for _, line := range without(listed, present, normalize) {
		t.Errorf("users may rely on this, and it is gone: %s", line)
	}
	if *update && !t.Failed() {
		listed = append(listed, without(present, listed, normalize)...)
		slices.Sort(listed)
		if err := os.WriteFile(list, []byte(strings.Join(listed, "\n")+"\n"), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// without returns the lines that are not among others.
func without(lines, others []string, normalize func(string) string) []string {
	has := map[string]bool{}
	for _, line := range others {
		has[normalize(line)] = true
	}
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return has[normalize(line)] })
}

// shellWords returns a line for each word that eau2sh lists in its help.
func shellWords(t *testing.T) map[string]bool {
	t.Helper()
	program := buildShell(t, t.TempDir())
	words := map[string]bool{}
	list := func(kind, pattern string, args ...string) {
		t.Helper()
		out, err := proctest.Command(t, program, args...).Output()
		found := regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(out), -1)
		if err != nil || len(found) == 0 {
			t.Fatalf("eau2sh %s lists no %s: %v", strings.Join(args, " "), kind, err)
		}
		for _, f := range found {
			words[kind+strings.Join(f[1:], "")] = true
		}
	}
	for _, command := range []string{"", "keygen", "leave", "mcp", "serve", "status", "version"} {
		list(strings.TrimSpace("eau2sh "+command)+" ", `^ +(-\w, )?(--[\w-]+)`, strings.Fields(command+" --help")...)
	}
	list("command ", `^(\.\w+)`, "--no-init", "-e", ".help")
	list("mode ", `^(\w+)  `, "--no-init", "-e", ".mode")
	list("function ", `^(\w+)\t(?:\w+)\t`, "--no-init", "--no-header", "-e", "SHOW FUNCTIONS")
	return words
}

// goList returns the lines that `go list` prints.
func goList(t *testing.T, format string, args ...string) []string {
	t.Helper()
	out, err := proctest.Command(t, "go", append([]string{"list", "-f", format}, args...)...).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

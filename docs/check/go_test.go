package check

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// TestMain runs the tests in the folder of the pages.
func TestMain(m *testing.M) {
	flag.Parse()
	proctest.DisableCaching() // the cache would look for the pages in the folder of this package
	if err := os.Chdir(".."); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		os.RemoveAll(shellFolder)
		os.Exit(code)
	}))
}

// TestGoBlocksAreFromPrograms finds each piece of Go of a page in a program that is compiled and
// run.
func TestGoBlocksAreFromPrograms(t *testing.T) {
	programs := ""
	files, err := filepath.Glob("examples/*/*.go")
	if err != nil || len(files) == 0 {
		t.Fatal("no programs:", err)
	}
	examples, _ := filepath.Glob("../engine/example_*_test.go") // the pattern is valid
	files = append(files, examples...)
	for _, path := range append(files, "../engine/internal/systest/clients/trace_test.go") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		programs += unindent(string(text))
	}
	for _, page := range []string{"../README.md", "embedding.md", "dataframes.md", "go-functions.md", "applications.md"} {
		_, all := blocks(t, page)
		found := 0
		for _, b := range all {
			if b.lang != "go" || strings.HasPrefix(b.text, "package main\n") {
				continue
			}
			found++
			if !strings.Contains(programs, unindent(b.text)) {
				t.Errorf("%s:%d: no program of docs/examples has these lines:\n%s", page, b.line, b.text)
			}
		}
		if found == 0 {
			t.Errorf("%s has no Go", page)
		}
	}
}

// unindent removes the blanks before each line.
func unindent(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(strings.TrimLeft(line, "\t "))
	}
	return b.String()
}

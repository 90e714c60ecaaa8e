package proctest

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
)

// Build builds the program of an import path in a directory, with further flags of go build, and
// returns its file. In a test, it calls DisableCaching.
func Build(dir, importPath string, flags ...string) (string, error) {
	DisableCaching()
	program := filepath.Join(dir, filepath.Base(importPath))
	args := slices.Concat([]string{"build"}, flags, []string{"-o", program, importPath})
	out, err := exec.Command("go", args...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", importPath, err, out)
	}
	return program, nil
}

var disableCaching sync.Once

// DisableCaching keeps `go test` from caching the result of this run. Its cache knows only the
// files that the test process opens, so it would miss a change of those that a child process reads.
// TestMain must call flag.Parse before.
func DisableCaching() {
	disableCaching.Do(func() {
		// The go command caches no result without this log of the opened files.
		log := flag.Lookup("test.testlogfile")
		if log == nil {
			return
		}
		_ = os.Remove(log.Value.String()) // it is missing before the first test
		_ = log.Value.Set("")             // any text is valid
	})
}

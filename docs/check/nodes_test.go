package check

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestNodesOfTheReadme types the commands of the README that start and ask a cluster.
func TestNodesOfTheReadme(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	copyTree(t, "examples", filepath.Join(dir, "docs", "examples"))
	startNodes(t, "../README.md", dir)
}

// startNodes types the blocks of a page that begin by starting a node. The nodes run in dir until
// the test ends.
func startNodes(t *testing.T, name, dir string) *terminal {
	t.Helper()
	x := newTerminal(t, dir)
	page, all := blocks(t, name)
	for _, b := range all {
		if b.lang == "sh" && startsNode.MatchString(b.text) {
			b.text = strings.ReplaceAll(b.text, " --postgres ", " --postgres=127.0.0.1:5432 ")
			x.steps = append(x.steps, commands(b)...)
		}
	}
	if len(x.steps) == 0 {
		t.Fatalf("%s starts no node", name)
	}
	const defaults = "127.0.0.1:3282 127.0.0.1:3283 127.0.0.1:5432 "
	x.replaceAddresses(defaults + page)
	x.typeIn()
	return x
}

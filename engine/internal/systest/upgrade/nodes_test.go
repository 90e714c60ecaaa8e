package upgrade

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// node is a server of the cluster.
type node struct{ *proctest.Node }

// newNode returns a node that joins the one that gossips at seed, unless that is "".
func newNode(t *testing.T, name, seed string) *node {
	n := &node{proctest.NewNode(t, name)}
	if seed != "" {
		n.Flags = []string{"--join", seed}
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of node %s:\n%s", name, strings.Join(n.Logged(""), "\n"))
		}
	})
	return n
}

// wantRefusal checks that a program ends with some advice, because its protocol does not fit.
func (n *node) wantRefusal(t *testing.T, program, advice string) {
	if n.TryServe(t, program) {
		t.Fatalf("node %s starts with %s", n.Name, program)
	}
	n.wantAdvice(t, advice)
}

// wantAdvice waits for the end of a node whose protocol does not fit, and checks its error.
func (n *node) wantAdvice(t *testing.T, advice string) {
	proctest.Await(t, "the end of "+n.Name, n.HasEnded)
	lines := n.Logged("do not work together")
	told := func(line string) bool { return strings.HasPrefix(line, "error: ") && strings.Contains(line, advice) }
	if !slices.ContainsFunc(lines, told) {
		t.Fatalf("node %s with %s is not told %q", n.Name, n.Args[0], advice)
	}
}

// format returns that of the directory.
func (n *node) format(t *testing.T) (format int) {
	b, err := os.ReadFile(filepath.Join(n.Dir, "eau2.node"))
	if err == nil {
		_, err = fmt.Sscanf(string(b), "eau2 store\nformat %d", &format)
	}
	if err != nil {
		t.Fatal(err)
	}
	return format
}

// try runs statements with a shell, and returns their output as CSV, without its first line.
func (n *node) try(t *testing.T, shell, sql string) (string, error) {
	var messages bytes.Buffer
	c := proctest.Command(t, shell, "--connect", n.Addr, "--mode", "csv", "-e", sql)
	c.Stderr = &messages
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s at node %s: %s: %w: %s", filepath.Base(shell), n.Name, sql, err, &messages)
	}
	_, rows, _ := strings.Cut(string(out), "\n")
	return strings.TrimSpace(rows), nil
}

// run is try with the shell of the node's own release, for statements that must succeed.
func (n *node) run(t *testing.T, sql string) string {
	t.Helper()
	rows, err := n.try(t, n.Args[0], sql)
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

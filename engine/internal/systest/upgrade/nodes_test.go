package upgrade

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

const patience = 2 * time.Minute // for whatever must happen; the machine may be busy

// node is a server whose directory and addresses outlast its programs.
type node struct {
	proctest.Server
	name, dir    string
	addr, gossip string
	seed         string // the gossip of the node that it joins, or ""
}

const anyPort = "127.0.0.1:0"

func newNode(t *testing.T, name, seed string) *node {
	dir := t.TempDir()
	n := &node{name: name, dir: filepath.Join(dir, "data"), addr: anyPort, gossip: anyPort, seed: seed}
	n.Log = filepath.Join(dir, "log")
	t.Cleanup(func() {
		if n.Started() {
			n.Signal(syscall.SIGKILL)
		}
		if panics := n.Panics(); panics != nil {
			t.Errorf("node %s: %q", name, panics)
		}
		if t.Failed() {
			t.Logf("the log of node %s:\n%s", name, strings.Join(n.Logged(""), "\n"))
		}
	})
	return n
}

// tryStart starts a program, and reports whether it comes to accept clients.
func (n *node) tryStart(t *testing.T, program string) bool {
	const listening, joinable = "listening on ", "to join: --join "
	n.Args = []string{program, "serve", "--dir", n.dir, "--name", n.name, "--listen", n.addr, "--bind", n.gossip}
	if n.seed != "" {
		n.Args = append(n.Args, "--join", n.seed)
	}
	starts := len(n.Logged(joinable))
	n.Start(t)
	await(t, "the start of "+n.name, func() bool { return n.HasEnded() || len(n.Logged(joinable)) > starts })
	if n.HasEnded() {
		return false
	}
	if starts == 0 {
		n.addr = strings.TrimPrefix(n.Logged(listening)[0], listening)
		n.gossip = strings.TrimPrefix(n.Logged(joinable)[0], joinable)
	}
	return true
}

func (n *node) start(t *testing.T, program string) {
	if !n.tryStart(t, program) {
		t.Fatalf("node %s does not start with %s", n.name, program)
	}
}

// wantRefusal checks that a program ends with some advice, because its protocol does not fit.
func (n *node) wantRefusal(t *testing.T, program, advice string) {
	if n.tryStart(t, program) || !strings.Contains(strings.Join(n.Logged("do not work together"), "\n"), advice) {
		t.Fatalf("node %s with %s is not told %q", n.name, program, advice)
	}
}

func (n *node) stop(t *testing.T) {
	n.Signal(syscall.SIGTERM)
	await(t, "the end of "+n.name, n.HasEnded)
}

// format returns that of the directory.
func (n *node) format(t *testing.T) (format int) {
	b, err := os.ReadFile(filepath.Join(n.dir, "eau2.node"))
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
	c := proctest.Command(t, shell, "--connect", n.addr, "--mode", "csv", "-e", sql)
	c.Stderr = &messages
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("%s at node %s: %s: %w: %s", filepath.Base(shell), n.name, sql, err, &messages)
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

// await polls a condition that other processes bring about.
func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	tick, deadline := time.Tick(50*time.Millisecond), time.After(patience)
	for !done() {
		select {
		case <-tick:
		case <-deadline:
			t.Fatalf("waited %v for %s", patience, what)
		}
	}
}

package proctest

import (
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Node is a Server that runs eau2sh serve on loopback. Its directory and addresses outlast its
// programs, which may be of different releases.
type Node struct {
	Server
	Name, Dir    string
	Addr, Gossip string   // known after the first start
	Flags        []string // further flags of eau2sh serve
}

const anyPort = "127.0.0.1:0"

// NewNode returns a node that has not started. It is killed at the end of the test, which fails if
// the node has panicked.
func NewNode(t testing.TB, name string, flags ...string) *Node {
	dir := t.TempDir()
	n := &Node{Name: name, Dir: filepath.Join(dir, "data"), Addr: anyPort, Gossip: anyPort, Flags: flags}
	n.Log = filepath.Join(dir, "log")
	t.Cleanup(func() {
		if n.Started() {
			n.Signal(syscall.SIGKILL)
		}
		if panics := n.Panics(); panics != nil {
			t.Errorf("node %s: %q\n%s", name, panics, strings.Join(n.Logged(""), "\n"))
		}
	})
	return n
}

// TryServe starts a program, and reports whether it comes to accept clients.
func (n *Node) TryServe(t testing.TB, program string) bool {
	const listening, joinable = "listening on ", "to join: --join "
	n.Args = []string{program, "serve", "--dir", n.Dir, "--name", n.Name, "--listen", n.Addr, "--bind", n.Gossip}
	n.Args = append(n.Args, n.Flags...)
	starts := len(n.Logged(joinable))
	n.Start(t)
	Await(t, "the start of "+n.Name, func() bool { return n.HasEnded() || len(n.Logged(joinable)) > starts })
	if n.HasEnded() {
		return false
	}
	if starts == 0 {
		n.Addr = strings.TrimPrefix(n.Logged(listening)[0], listening)
		n.Gossip = strings.TrimPrefix(n.Logged(joinable)[0], joinable)
	}
	return true
}

// Serve is TryServe for a program that must start.
func (n *Node) Serve(t testing.TB, program string) {
	t.Helper()
	if !n.TryServe(t, program) {
		t.Fatalf("node %s does not start with %s:\n%s", n.Name, program, strings.Join(n.Logged(""), "\n"))
	}
}

// Stop ends the program in good order.
func (n *Node) Stop(t testing.TB) {
	n.Signal(syscall.SIGTERM)
	Await(t, "the end of "+n.Name, n.HasEnded)
}

const patience = 2 * time.Minute // for whatever must happen; the machine may be busy

// Await polls a condition that other processes bring about.
func Await(t testing.TB, what string, done func() bool) {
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

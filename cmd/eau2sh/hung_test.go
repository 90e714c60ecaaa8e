//go:build unix

package main

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A node hangs, as if its disk or machine did. The others work without it: queries still give the
// right results, and the node is part of the cluster again when it continues.
func TestNodesDoWithoutOneThatHangs(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	const rows = 280_000
	write(t, filepath.Join(p.dir, "t.sor"), numbers(rows))
	a := p.serve("--dir", "a", "--name", "a")
	b := p.serve("--dir", "b", "--name", "b", "--join", a.join)
	c := p.serve("--dir", "c", "--name", "c", "--join", a.join)
	if _, stderr, code := p.run("--connect", a.addr, "--load", "t=t.sor:i,d,w"); code != 0 {
		t.Fatalf("LOAD: %s", stderr)
	}
	if err := b.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	for query, want := range sums(rows) {
		if stdout, stderr, code := p.run("--connect", a.addr, "--timeout", "60s", "-e", query); code != 0 || stdout != want {
			t.Errorf("%s gives %q, %q, want %q", query, stdout, stderr, want)
		}
	}
	t.Logf("queries took %v", time.Since(start))
	for deadline := time.Now().Add(time.Minute); ; { // the queries have not waited for gossip
		stdout, stderr, _ := p.run("--connect", a.addr, "--timeout", "60s", "-e", "SHOW NODES")
		if strings.Contains(stdout, "dead since") {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the node that hangs is not dead: %q, %q", stdout, stderr)
		}
	}
	if err := b.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(time.Minute); ; {
		stdout, stderr, code := p.run("--connect", b.addr, "-e", "SELECT COUNT(*) n FROM t", "-e", "SHOW NODES")
		if code == 0 && strings.HasPrefix(stdout, fmt.Sprintf("n\n%d\n", rows)) && strings.Count(stdout, "127.0.0.1") == 3 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("the node that hung gives %q, %q", stdout, stderr)
		}
	}
	stopAll(t, a, b, c)
}

// Ctrl-S stops the terminal of a node, and so whoever writes there. Nothing else may wait for it.
func TestNodesGoOnWhileTheirTerminalStandsStill(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	a := p.serve("--name", "a")
	full, errs, err := os.Pipe() // nobody reads it
	if err != nil {
		t.Fatal(err)
	}
	defer full.Close()
	defer errs.Close()
	if err := errs.SetWriteDeadline(time.Now().Add(100 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	for _, n := range []int{1 << 20, 1} {
		if _, err := errs.Write(make([]byte, n)); err == nil {
			t.Fatal("the pipe is not full")
		}
	}
	b := p.command("serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--name", "b", "--join", a.join)
	b.Stderr = errs
	if testing.Short() {
		b.Env = append(b.Env, quickFlush+"=1")
	}
	out, err := b.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Start(); err != nil {
		t.Fatal(err)
	}
	defer b.Process.Kill()
	s := &server{Cmd: b, out: bufio.NewReader(out), errs: a.errs}
	s.wait(t)
	for range 2 { // members change
		c := p.serve("--name", "c", "--join", s.join)
		if stdout, stderr, code := p.run("--connect", s.addr, "--timeout", "60s", "-e", "CREATE OR REPLACE TABLE t AS SELECT 1 AS a", "-e", "SHOW NODES"); code != 0 || strings.Count(stdout, "127.0.0.1") != 3 {
			t.Errorf("the node gives %q, %q", stdout, stderr)
		}
		c.stop(t)
	}
	if err := b.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := b.Wait(); err != nil {
		t.Error(err)
	}
}

// If no copy is left, a query fails soon and says what is missing.
func TestNodesSaySoonWhatIsLost(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "t.sor"), numbers(280_000))
	a := p.serve("--dir", "a", "--name", "a", "--replicas", "1")
	b := p.serve("--dir", "b", "--name", "b", "--replicas", "1", "--join", a.join)
	if _, stderr, code := p.run("--connect", a.addr, "--load", "t=t.sor:i,d,w"); code != 0 {
		t.Fatalf("LOAD: %s", stderr)
	}
	b.Process.Kill()
	b.Wait()
	start := time.Now()
	_, stderr, code := p.run("--connect", a.addr, "--timeout", "60s", "-e", "SELECT d, SUM(i) FROM t GROUP BY d")
	if code == 0 || !strings.Contains(stderr, "table t") || !strings.Contains(stderr, "no live node has chunk") {
		t.Errorf("the query gives %q", stderr)
	}
	t.Logf("the error took %v", time.Since(start))
}

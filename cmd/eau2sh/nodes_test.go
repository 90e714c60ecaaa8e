package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/nodetest"
)

// numbers returns SoR text with the numbers below n, and their last digits.
func numbers(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "<%d><%d><\"word %d\">\n", i, i%10, i%7)
	}
	return b.String()
}

// sums returns queries of numbers(n), and their results.
func sums(n int) map[string]string {
	var perDigit strings.Builder
	perDigit.WriteString("d\tn\n")
	for d := range 10 {
		fmt.Fprintf(&perDigit, "%d\t%d\n", d, (n-d+9)/10)
	}
	return map[string]string{
		"SELECT SUM(i) s, COUNT(*) n FROM t":                                   fmt.Sprintf("s\tn\n%d\t%d\n", n*(n-1)/2, n),
		"SELECT d, COUNT(*) n FROM t GROUP BY d ORDER BY d":                    perDigit.String(),
		"SELECT i FROM t WHERE i % 10 = 3 ORDER BY i DESC LIMIT 1":             fmt.Sprintf("i\n%d\n", (n-4)/10*10+3),
		"SELECT COUNT(DISTINCT w) n FROM t":                                    "n\n7\n",
		"SELECT COUNT(*) n FROM (SELECT i FROM t WHERE i >= 10) d":             fmt.Sprintf("n\n%d\n", n-10),
		"SELECT MEDIAN(i) m FROM t WHERE d = 0 AND i <= 1000":                  "m\n500.0\n",
		"SELECT i FROM t LIMIT 3 OFFSET 5":                                     "i\n5\n6\n7\n",
		"SELECT w, MAX(i) m FROM t WHERE i < 14 GROUP BY w ORDER BY w LIMIT 1": "w\tm\nword 0\t7\n",
	}
}

func TestNodesActAsOne(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	const rows = 280_000 // several chunks
	write(t, filepath.Join(p.dir, "t.sor"), numbers(rows))
	a := p.serve("--dir", "a", "--name", "a")
	b := p.serve("--dir", "b", "--name", "b", "--join", a.join)
	c := p.serve("--dir", "c", "--name", "c", "--join", a.join+","+b.join)
	nodes := []*server{a, b, c}
	if _, stderr, code := p.run("--connect", b.addr, "--load", "t=t.sor:i,d,w"); code != 0 {
		t.Fatalf("LOAD: %s", stderr)
	}
	var wanted string
	var queries []string
	for query, want := range sums(rows) {
		queries, wanted = append(queries, "-e", query), wanted+want
	}
	for i, n := range nodes {
		if stdout, stderr, code := p.run(append([]string{"--connect", n.addr}, queries...)...); stdout != wanted || code != 0 {
			t.Errorf("node %d gives %q, %q, want %q", i, stdout, stderr, wanted)
		}
	}
	stdout, _, _ := p.run("--connect", a.addr, "-e", "SHOW CHUNKS FROM t")
	for _, name := range []string{"a", "b", "c"} {
		if !strings.Contains(stdout, name) {
			t.Errorf("node %s has no chunk:\n%s", name, stdout)
		}
	}
	if _, stderr, code := p.run("--connect", c.addr, "-e", "DROP TABLE t"); code != 0 {
		t.Errorf("DROP: %s", stderr)
	}
	if _, stderr, _ := p.run("--connect", a.addr, "-e", "SELECT 1 FROM t"); !strings.Contains(stderr, "unknown table t") {
		t.Errorf("after DROP: %q", stderr)
	}
	for _, n := range nodes {
		n.stop(t)
	}
}

// Nodes that start at the same time, with the same list of some of them, become one cluster.
func TestNodesStartTogether(t *testing.T) { startTogether(t, 4) }

func TestNodesStartTogetherWithOneSeed(t *testing.T) { startTogether(t, 1) }

// startTogether starts four nodes, and gives each the addresses of the last ones as its seeds.
func startTogether(t *testing.T, seedCount int) {
	t.Parallel()
	var binds []string
	for range 4 {
		binds = append(binds, nodetest.FreeAddress(t))
	}
	seeds := strings.Join(binds[len(binds)-seedCount:], ",")
	p := newProgram(t)
	var nodes []*server
	for _, bind := range binds {
		nodes = append(nodes, p.start("--name", "n"+bind, "--bind", bind, "--join", seeds))
	}
	for _, n := range nodes {
		n.wait(t)
	}
	for _, n := range nodes {
		if stdout, stderr, code := p.run("--connect", n.addr, "--no-header", "-e", "SHOW NODES"); strings.Count(stdout, "\n") != len(nodes) {
			t.Errorf("a node sees %q, %q, exit code %d", stdout, stderr, code)
		}
	}
	stopAll(t, nodes...)
}

// Strangers cannot join nodes that have a secret.
func TestNodesKeepStrangersOut(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	for _, name := range []string{"token", "other", "key"} {
		text, _, _ := p.run("keygen")
		write(t, filepath.Join(p.dir, name), text)
	}
	token, key := p.serve("--token-file", "token"), p.serve("--token-file", "token", "--gossip-key-file", "key")
	friends := []*server{
		p.serve("--join", token.join, "--token-file", "token"),
		p.serve("--join", key.join, "--token-file", "other", "--gossip-key-file", "key"),
	}
	for i, n := range []*server{token, key} {
		stdout, stderr, code := p.run("--connect", n.addr, "--token-file", "token", "--no-header", "-e", "CREATE TABLE t AS SELECT 1 AS one", "-e", "SHOW CHUNKS FROM t")
		if code != exitOK {
			t.Errorf("pair %d: %q, %q", i, stdout, stderr)
		}
	}
	var strangers sync.WaitGroup // each tries for a second or two
	for _, c := range []struct {
		name   string
		args   []string
		stderr string
	}{
		{"without the token", []string{"--join", token.join}, "wrong gossip key"},
		{"with another token", []string{"--join", token.join, "--token-file", "other"}, "wrong gossip key"},
		{"with a token in place of the key", []string{"--join", key.join, "--token-file", "token"}, "wrong gossip key"},
	} {
		stranger := p.command(append([]string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, c.args...)...)
		strangers.Go(func() {
			if out, err := stranger.CombinedOutput(); err == nil || !strings.Contains(string(out), c.stderr) {
				t.Errorf("%s: %v, %s", c.name, err, out)
			}
		})
	}
	strangers.Wait()
	stopAll(t, append(friends, token, key)...)
}

// Only the version of the protocol decides which nodes work together, so that nodes can be upgraded
// one by one.
func TestNodesOfAnotherBuildWorkTogether(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	program, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	rebuilt := newProgram(t)
	rebuilt.path = filepath.Join(t.TempDir(), "rebuilt")
	if err := os.WriteFile(rebuilt.path, append(program, 0), 0o700); err != nil {
		t.Fatal(err)
	}
	a := p.serve("--replicas", "1")
	b := rebuilt.serve("--replicas", "1", "--join", a.join)
	const rows = 280_000
	write(t, filepath.Join(p.dir, "t.sor"), numbers(rows))
	if _, stderr, code := p.run("--connect", a.addr, "--load", "t=t.sor:i,d,w"); code != 0 {
		t.Fatalf("LOAD: %s", stderr)
	}
	for query, want := range sums(rows) {
		for _, n := range []*server{a, b} {
			if stdout, stderr, _ := p.run("--connect", n.addr, "-e", query); stdout != want {
				t.Errorf("%s gives %q, %s, want %q", query, stdout, stderr, want)
			}
		}
	}
	a.stop(t)
	b.stop(t)
}

// All nodes read a file that the client does not see.
func TestNodesLoadAFileTogether(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	const rows = 280_000
	write(t, filepath.Join(p.dir, "t.sor"), numbers(rows)+"<malformed\n")
	a := p.serve("--dir", "a", "--name", "a", "--files", ".")
	b := p.serve("--dir", "b", "--name", "b", "--files", ".", "--join", a.join)
	c := p.serve("--dir", "c", "--name", "c", "--files", p.dir, "--join", a.join)
	client := &program{t: t, dir: t.TempDir()}
	load := "LOAD 't.sor' INTO t (i, d, w) WITH (from_all=true)"
	if _, stderr, code := client.run("--connect", b.addr, "-e", load); code != 0 || !strings.Contains(stderr, "t: 280,000 rows loaded") ||
		!strings.Contains(stderr, fmt.Sprintf("t.sor:%d: ", rows+1)) {
		t.Fatalf("LOAD: exit code %d, %s", code, stderr)
	}
	check := func(want map[string]string, nodes ...*server) {
		t.Helper()
		for query, want := range want {
			for i, n := range nodes {
				if stdout, stderr, _ := client.run("--connect", n.addr, "-e", query); stdout != want {
					t.Errorf("node %d gives %q, %q for %s, want %q", i, stdout, stderr, query, want)
				}
			}
		}
	}
	check(sums(rows), c)
	if _, stderr, code := client.run("--connect", a.addr, "-e", "DROP TABLE t"); code != 0 {
		t.Fatal(stderr)
	}

	// A load that is interrupted ends on all nodes. The files of a dropped table stay for a while.
	dropped := packs(p.dir)
	for _, timeout := range []string{"30ms", "100ms", "200ms"} {
		_, stderr, code := client.run("--connect", b.addr, "--timeout", timeout, "-e", load)
		t.Logf("after %s: exit code %d, %s", timeout, code, stderr)
		if code != 0 && code != exitTimeout {
			t.Errorf("exit code %d, %s", code, stderr)
		}
		// The table may be there even if the time was over.
		if _, _, code := client.run("--connect", b.addr, "-e", "DROP TABLE t"); code == 0 {
			dropped = packs(p.dir)
		}
		waitForPacks(t, p.dir, dropped)
	}
	if !testing.Short() {
		waitForPacks(t, p.dir, nil)
	}

	if _, stderr, code := client.run("--connect", b.addr, "-e", "LOAD 'sales.sor' INTO s WITH (from_node=true)"); code != 0 || !strings.Contains(stderr, "sales.sor:3: ") {
		t.Errorf("LOAD of a file of the node: exit code %d, %s", code, stderr)
	}

	// A node is killed while it reads. The table exists completely or not at all, and the next load
	// makes it.
	type ended struct {
		stderr string
		code   int
	}
	done := make(chan ended, 1)
	go func() {
		_, stderr, code := client.run("--connect", a.addr, "--timeout", "60s", "-e", load)
		done <- ended{stderr, code}
	}()
	var end *ended
	for end == nil {
		select {
		case e := <-done:
			end = &e
		default:
		}
		if scratch, _ := filepath.Glob(filepath.Join(p.dir, "c", "*.tmp")); len(scratch) > 0 || end != nil {
			c.Process.Kill()
			c.Wait()
			break
		}
		time.Sleep(time.Millisecond)
	}
	if end == nil {
		e := <-done
		end = &e
	}
	t.Logf("exit code %d, %s", end.code, end.stderr)
	if end.code != 0 {
		for _, n := range []*server{a, b} {
			if _, stderr, _ := client.run("--connect", n.addr, "-e", "SELECT 1 FROM t"); !strings.Contains(stderr, "unknown table t") {
				t.Errorf("after a load that failed: %s", stderr)
			}
		}
		c = p.serve("--dir", "c", "--name", "c", "--files", p.dir, "--join", a.join)
		if _, stderr, code := client.run("--connect", a.addr, "-e", load); code != 0 {
			t.Fatalf("LOAD after a failed one: %s", stderr)
		}
		check(map[string]string{"SELECT COUNT(DISTINCT w) n FROM t": "n\n7\n"}, a, b, c)
		if left, _ := filepath.Glob(filepath.Join(p.dir, "?", "*.tmp")); len(left) > 0 {
			t.Errorf("%v are left", left)
		}
	}
}

// Of two processes with copies of a directory only one stays in the cluster, and the other one ends
// and names it.
func TestOfTwoCopiesOneStays(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	a := p.serve("--dir", "a", "--name", "a")
	b := p.serve("--dir", "b", "--name", "b", "--join", a.join)
	for known := ""; !strings.Contains(known, b.addr); time.Sleep(10 * time.Millisecond) { // it stores that soon
		bytes, _ := os.ReadFile(filepath.Join(p.dir, "b", "eau2.members"))
		known = string(bytes)
	}
	if err := os.CopyFS(filepath.Join(p.dir, "copy"), os.DirFS(filepath.Join(p.dir, "b"))); err != nil {
		t.Fatal(err)
	}
	args := []string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--dir", "copy"}
	if _, stderr, code := p.run(args...); code == 0 || !strings.Contains(stderr, "another process runs with a copy of this node's directory, at "+b.addr) {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	// An older copy does not know where the node runs.
	if err := os.Remove(filepath.Join(p.dir, "copy", "eau2.members")); err != nil {
		t.Fatal(err)
	}
	c := p.serve("--dir", "copy", "--name", "c", "--join", a.join)
	if err := b.Wait(); err == nil || !strings.Contains(b.log(t), "another process runs with a copy of this node's directory, at "+c.addr) {
		t.Errorf("%v, %s", err, b.log(t))
	}
	a.stop(t)
	c.stop(t)
}

// A node whose directory belongs to one cluster does not start if it is told to join another one.
func TestNodesStayInTheirCluster(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	a, other := p.serve("--dir", "a", "--name", "a"), p.serve("--name", "other")
	p.serve("--dir", "b", "--name", "b", "--join", a.join).stop(t)
	_, stderr, code := p.run("serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--dir", "b", "--join", other.join)
	if code == 0 || !strings.Contains(stderr, other.join+" belongs to another cluster") || !strings.Contains(stderr, "(of a at "+a.join+"); without seeds") || !strings.Contains(stderr, "leave out --join") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	a.stop(t)
	p.serve("--dir", "b", "--join", a.join).stop(t) // which is down
	other.stop(t)
}

func TestNodesRefuseWhatCannotWork(t *testing.T) {
	p := newProgram(t)
	for _, c := range []struct {
		name string
		args []string
		want string
	}{
		{"nobody to join", []string{"--join", "127.0.0.1:1", "--join-timeout", "1ms"}, "127.0.0.1:1"},
		{"no such host", []string{"--join", "no.such.host.invalid:3283", "--join-timeout", "1ms"}, "no.such.host.invalid"},
		{"gossip with strangers", []string{"--bind", "0.0.0.0:0"}, "--gossip-key-file"},
		{"clients that are strangers", []string{"--listen", "0.0.0.0:0"}, "insecure"},
		{"an address nobody reaches", []string{"--listen", "0.0.0.0:0", "--insecure"}, "advertise"},
		{"not a key", []string{"--gossip-key-file", "sales.sor"}, "gossip key"},
	} {
		args := append([]string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, c.args...)
		stdout, stderr, code := p.run(args...)
		if code == 0 || !strings.Contains(stderr, c.want) || stdout != "" {
			t.Errorf("%s: exit code %d, %q, %q", c.name, code, stdout, stderr)
		}
	}
}

// packs returns the files with rows of the nodes whose directories are in dir.
func packs(dir string) []string {
	paths, _ := filepath.Glob(filepath.Join(dir, "?", "*.pack*")) // the pattern is valid
	return paths
}

// waitForPacks waits until the nodes have removed all packs but the allowed ones. They are told to,
// but nobody waits for them.
func waitForPacks(t *testing.T, dir string, allowed []string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		left := slices.DeleteFunc(packs(dir), func(path string) bool { return slices.Contains(allowed, path) })
		if len(left) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%v are left", left)
		}
	}
}

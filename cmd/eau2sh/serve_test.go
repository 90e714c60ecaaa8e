package main

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// server is a node that runs as a process.
type server struct {
	*proctest.Cmd
	addr string
	join string // address for gossip
	web  string // address of --http
	out  *bufio.Reader
	errs string // file with its standard error
}

var webAddr = regexp.MustCompile(`msg=http address=(\S+)`)

// serve starts a node on a free port and returns when it accepts clients.
func (p *program) serve(args ...string) *server {
	p.t.Helper()
	s := p.start(args...)
	s.wait(p.t)
	return s
}

// start starts a node on a free port.
func (p *program) start(args ...string) *server {
	p.t.Helper()
	s := &server{Cmd: p.command(append([]string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, args...)...), errs: filepath.Join(p.t.TempDir(), "log")}
	out, err := s.StdoutPipe()
	if err != nil {
		p.t.Fatal(err)
	}
	errs, err := os.Create(s.errs)
	if err != nil {
		p.t.Fatal(err)
	}
	defer errs.Close()
	s.Stderr = errs
	if err := s.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		s.Process.Kill()
		s.Wait()
	})
	s.out = bufio.NewReader(out)
	return s
}

// wait returns when the node accepts clients.
func (s *server) wait(t testing.TB) {
	t.Helper()
	s.addr = s.line(t, "listening on ")
	s.join = s.line(t, "to join: --join ")
	if m := webAddr.FindStringSubmatch(s.log(t)); m != nil {
		s.web = "http://" + m[1]
	}
}

// line returns the rest of a line of the node's output that begins with prefix.
func (s *server) line(t testing.TB, prefix string) string {
	t.Helper()
	line, err := s.out.ReadString('\n')
	if err != nil {
		s.Wait()
		t.Fatalf("the node ended: %s", s.log(t))
	}
	return strings.TrimSpace(strings.TrimPrefix(line, prefix))
}

// log returns what the node has written to standard error.
func (s *server) log(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile(s.errs)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// stop ends the node as a service manager does, and checks that it ends in good order.
func (s *server) stop(t testing.TB) {
	t.Helper()
	stopAll(t, s)
}

// stopAll is stop for several nodes at the same time.
func stopAll(t testing.TB, nodes ...*server) {
	t.Helper()
	for _, s := range nodes {
		if err := s.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range nodes {
		if err := s.Wait(); err != nil {
			t.Errorf("the node: %v; %s", err, s.log(t))
		}
		if !strings.Contains(s.log(t), "msg=closed") {
			t.Errorf("the node did not end in good order: %s", s.log(t))
		}
	}
}

func TestServedTablesAreThoseOfAllClients(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	tables := filepath.Join(p.dir, "tables")
	s := p.serve("--dir", tables)
	connect := "--connect=" + s.addr
	stdout, stderr, code := p.run(connect, "--load", "sales=sales.sor:"+salesColumns, "-e", "SELECT region, SUM(units) n FROM sales GROUP BY region ORDER BY region")
	if stdout != "region\tn\neast\t7\nnorth\t12\nsouth\tNULL\n" && stdout != "region\tn\neast\t7\nnorth\t12\nsouth\t\n" || code != 0 {
		t.Errorf("stdout %q, stderr %q, exit code %d", stdout, stderr, code)
	}
	if !strings.Contains(stderr, "1 row dropped") {
		t.Errorf("the warning is missing: %q", stderr)
	}
	for _, c := range []struct {
		name   string
		args   []string
		stdin  string
		stdout string
		stderr string
		code   int
	}{
		{"another client", []string{"-e", "SELECT COUNT(*) n FROM sales"}, "", "n\n3\n", "", 0},
		{"a file of the command line", []string{"sales.sor", "-e", "SELECT 1"}, "", "", "table sales exists already", 1},
		{"a script", nil, "SELECT 1 a;\n.mode csv\nSELECT 2 b", "a\n1\nb\n2\n", "", 0},
		{"an error", []string{"-e", "SELECT\n unit FROM sales"}, "", "", "\n   unit FROM sales\n   ^\ndid you mean `units`?\n", 1},
		{"no file", []string{"-e", "LOAD 'none.sor' INTO n"}, "", "", "there is no such file", 1},
		{"standard input", []string{"-e", "LOAD '-' INTO i", "-e", "SELECT * FROM i"}, "<1>\n<2>\n", "c0\n1\n2\n", "i: 2 rows loaded", 0},
		{"a file as a table", []string{"-e", "SELECT COUNT(*) n FROM 'sales.sor'"}, "", "n\n3\n", "", 0},
		{"a file in a view", []string{"-e", "CREATE VIEW v AS FROM 'sales.sor'"}, "", "", "LOAD 'file.sor' INTO t", 1},
		{"a file of the node", []string{"-e", "LOAD 'sales.sor' INTO n WITH (from_node=true)"}, "", "", "--files DIR", 1},
		{"a copy", []string{"-e", "COPY sales TO 'out.csv'"}, "", "", "3 rows written to out.csv", 0},
		{"a timeout", []string{"--timeout", "1ns", "-e", "SELECT 1"}, "", "", "timed out", 124},
		{"dot commands", []string{"-f", "-"}, ".tables sales", "", "", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := &program{t: t, dir: p.dir, stdin: c.stdin}
			stdout, stderr, code := p.run(append([]string{connect}, c.args...)...)
			if code != c.code || !strings.HasPrefix(stdout, c.stdout) || !strings.Contains(stderr, c.stderr) {
				t.Errorf("stdout %q, stderr %q, exit code %d", stdout, stderr, code)
			}
		})
	}
	if text, err := os.ReadFile(filepath.Join(p.dir, "out.csv")); err != nil || strings.Count(string(text), "\n") != 4 {
		t.Errorf("the copy: %q, %v", text, err)
	}
	stdout, _, code = p.run("status", "--connect", "127.0.0.1:1,"+s.addr)
	if !strings.Contains(stdout, "sales") || code != 0 {
		t.Errorf("status: %q, exit code %d", stdout, code)
	}
	s.stop(t)
	if stdout, stderr, code := p.run("--dir", tables, "-e", "SELECT COUNT(*) n FROM sales"); stdout != "n\n3\n" || code != 0 {
		t.Errorf("after the node ended: %q, %q, exit code %d", stdout, stderr, code)
	}
	if _, stderr, code := p.run(connect, "-e", "SELECT 1"); code != exitFailed || !strings.Contains(stderr, s.addr) || !strings.Contains(stderr, "connection refused") {
		t.Errorf("without a node: %q, exit code %d", stderr, code)
	}
}

func TestServeAsksForTheToken(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	key, _, code := p.run("keygen")
	if b, err := base64.StdEncoding.DecodeString(strings.TrimSpace(key)); err != nil || len(b) != 32 || code != 0 {
		t.Fatalf("keygen: %q, exit code %d", key, code)
	}
	write(t, filepath.Join(p.dir, "token"), key)
	write(t, filepath.Join(p.dir, "other"), strings.Repeat("x", 20))
	s := p.serve("--token-file", "token")
	for file, want := range map[string]int{"token": exitOK, "other": exitFailed} {
		if _, stderr, code := p.run("--connect", s.addr, "--token-file", file, "-e", "SELECT 1"); code != want {
			t.Errorf("%s: exit code %d, %q", file, code, stderr)
		}
	}
	_, stderr, code := p.run("--connect", s.addr, "-e", "SELECT 1")
	if code != exitFailed || !strings.Contains(stderr, "a token is needed") {
		t.Errorf("without: exit code %d, %q", code, stderr)
	}
	s.stop(t)
	if strings.Contains(s.log(t), strings.TrimSpace(key)) {
		t.Error("the token is in the log")
	}
}

// The test checks what each token allows, and that files of tokens are read again.
func TestTokensSayWhoMayDoWhat(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	const reader, writer = "of-those-who-read", "of-those-who-write"
	write(t, filepath.Join(p.dir, "reader"), reader)
	write(t, filepath.Join(p.dir, "writer"), writer)
	write(t, filepath.Join(p.dir, "tokens"), "# of the shop\nread "+reader+"\nwrite "+writer+"\n")
	s := p.serve("--token-file", "tokens", "--files", ".")
	as := func(who, statement string) (stderr string, code int) {
		t.Helper()
		_, stderr, code = p.run("--connect", s.addr, "--token-file", who, "-e", statement)
		return stderr, code
	}
	for _, c := range []struct {
		statement string
		reads     bool
	}{
		{"LOAD 'sales.sor' INTO sales", false},
		{"SELECT * FROM sales", true},
		{"SHOW TABLES", true},
		{"SHOW FUNCTIONS", true},
		{"SHOW NODES", true},
		{"SHOW QUERIES", true},
		{"SHOW REPLICAS", true},
		{"SHOW CHUNKS FROM sales", true},
		{"DESCRIBE sales", true},
		{"EXPLAIN SELECT * FROM sales", true},
		{"EXPLAIN ANALYZE SELECT * FROM sales", true},
		{"COPY sales TO 'mine.csv'", true},
		{"CREATE TABLE copy AS SELECT * FROM sales", false},
		{"LOAD 'sales.sor' INTO again WITH (from_node=true)", false},
		{"LOAD 'sales.sor' INTO all_of_it WITH (from_all=true)", false},
		{"ALTER TABLE copy RENAME TO other", false},
		{"DROP TABLE sales", false},
	} {
		stderr, code := as("reader", c.statement)
		if c.reads != (code == exitOK) || !c.reads && !strings.Contains(stderr, "token that may write") {
			t.Errorf("%s with a token to read: exit code %d, %s", c.statement, code, stderr)
		}
		if stderr, code := as("writer", c.statement); code != exitOK {
			t.Errorf("%s with a token to write: exit code %d, %s", c.statement, code, stderr)
		}
	}
	for who, want := range map[string]string{"reader": "KILL needs a token that may write", "writer": "no statement 9999 is running"} {
		if stderr, code := as(who, "KILL 9999"); code != exitFailed || !strings.Contains(stderr, want) {
			t.Errorf("KILL of the %s: exit code %d, %s", who, code, stderr)
		}
	}
	write(t, filepath.Join(p.dir, "tokens"), writer)
	if stderr, code := as("reader", "SELECT 1"); code != exitFailed || !strings.Contains(stderr, "wrong token") {
		t.Errorf("with a token that was revoked: exit code %d, %s", code, stderr)
	}
	if stderr, code := as("writer", "SELECT 1"); code != exitOK {
		t.Errorf("with the one that is left: exit code %d, %s", code, stderr)
	}
	s.stop(t)
}

func TestInterruptEndsAStatementOnANode(t *testing.T) {
	p := newProgram(t)
	s := p.serve("--http", "127.0.0.1:0", "--pprof")
	c := p.command("--connect", s.addr, "--no-header", "-e", "SELECT 1", "-f", "-")
	in, out := pipes(t, c)
	if _, err := out.Read(make([]byte, 10)); err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(in, "LOAD '-' INTO never;") // waits for a file that never comes
	if err := c.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	var exit *exec.ExitError
	if err := c.Wait(); !errors.As(err, &exit) || exit.ExitCode() != exitInterrupted {
		t.Errorf("the client ends with %v", err)
	}
	for path, want := range map[string]string{"/healthz": "ok", "/readyz": "ready", "/replicatedz": "replicated", "/metrics": "eau2_chunks_under_replicated 0", "/debug/pprof/": "goroutine"} {
		if text := get(t, s.web+path); !strings.Contains(text, want) {
			t.Errorf("%s: %.200q", path, text)
		}
	}
	s.stop(t)
}

// A web page whose name has the loopback address gets nothing.
func TestWatchersAskForTheNodeItself(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	s := p.serve("--http", "127.0.0.1:0")
	defer http.DefaultClient.CloseIdleConnections()
	for _, c := range []struct {
		host, path string
		status     int
	}{
		{"", "/metrics", http.StatusOK},
		{"localhost:80", "/metrics", http.StatusOK},
		{"localhost", "/metrics", http.StatusOK},
		{"[::1]:80", "/healthz", http.StatusOK},
		{"[::1]", "/healthz", http.StatusOK},
		{"page.example", "/metrics", http.StatusMisdirectedRequest},
		{"localhost.page.example:80", "/healthz", http.StatusMisdirectedRequest},
		{"", "/debug/pprof/", http.StatusNotFound},
	} {
		r, err := http.NewRequest(http.MethodGet, s.web+c.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		if answer.StatusCode != c.status {
			t.Errorf("%s of host %q: %s, want %d", c.path, c.host, answer.Status, c.status)
		}
	}
	s.stop(t)
}

// Each connection is an open file, and the node needs files for other things.
func TestWatchersCannotTakeAllConnections(t *testing.T) {
	t.Parallel()
	s := newProgram(t).serve("--http", "127.0.0.1:0")
	var last net.Conn
	for range maxHTTPConns + 1 {
		c, err := net.Dial("tcp", strings.TrimPrefix(s.web, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		last = c
	}
	fmt.Fprint(last, "GET /healthz HTTP/1.0\r\n\r\n")
	last.SetReadDeadline(time.Now().Add(time.Second))
	if _, err := last.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("one connection too many is answered, %v", err)
	}
	s.stop(t)
}

func get(t *testing.T, url string) string {
	t.Helper()
	r, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer http.DefaultClient.CloseIdleConnections()
	defer r.Body.Close()
	b, err := io.ReadAll(r.Body)
	if err != nil || r.StatusCode != http.StatusOK {
		t.Errorf("%s: %s, %v", url, r.Status, err)
	}
	return string(b)
}

// A node that has just joined answers clients, but is not replicated until it has its share of the
// chunks. status shows this.
func TestNodeThatLacksChunksIsReadyButNotReplicated(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "t.sor"), numbers(150_000))
	a := p.serve("--dir", "a", "--name", "a", "--http", "127.0.0.1:0")
	if _, stderr, code := p.run("--connect", a.addr, "--load", "t=t.sor:i,d,w"); code != 0 {
		t.Fatalf("LOAD: %s", stderr)
	}
	status := func(want ...string) {
		t.Helper()
		stdout, stderr, code := p.run("status", "--connect", a.addr, "--mode", "tsv")
		for _, line := range want {
			if !strings.Contains(stdout, line) || code != 0 {
				t.Errorf("status: %q, %q, exit code %d, want %q", stdout, stderr, code, line)
			}
		}
	}
	chunks, _, _ := p.run("--connect", a.addr, "--no-header", "-e", "SHOW REPLICAS")
	if !strings.HasSuffix(chunks, "\t0\t0\n") || strings.Contains(chunks, "t\t0\t") {
		t.Errorf("SHOW REPLICAS gives %q", chunks)
	}
	status("\tidle\tup\tleader\t0\n", "table\tchunks\tcopies\tfew\tnone\tsurplus\n")
	b := p.serve("--dir", "b", "--name", "b", "--join", a.join, "--http", "127.0.0.1:0")
	status("waits until no node has joined or left for a while")
	r, err := http.Get(b.web + "/replicatedz")
	if err != nil {
		t.Fatal(err)
	}
	defer http.DefaultClient.CloseIdleConnections()
	defer r.Body.Close()
	if text, err := io.ReadAll(r.Body); err != nil || r.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(text), "chunks are missing here") {
		t.Errorf("/replicatedz: %s, %q, %v", r.Status, text, err)
	}
	for url, want := range map[string]string{a.web + "/replicatedz": "replicated\n", b.web + "/readyz": "ready\n"} {
		if text := get(t, url); text != want {
			t.Errorf("%s: %q", url, text)
		}
	}
	if text := get(t, b.web+"/metrics"); strings.Contains(text, "eau2_chunks_under_replicated 0\n") {
		t.Error("/metrics says that nothing is missing")
	}
	a.stop(t)
	b.stop(t)
}

func TestServeRefuses(t *testing.T) {
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "token"), strings.Repeat("x", 20))
	write(t, filepath.Join(p.dir, "short"), "x")
	write(t, filepath.Join(p.dir, "reader"), "read "+strings.Repeat("x", 20))
	for _, c := range []struct {
		name   string
		args   []string
		stderr string
		code   int
	}{
		{"strangers without TLS", []string{"serve", "--listen", "0.0.0.0:0"}, "not a loopback address", exitFailed},
		{"strangers with a token alone", []string{"serve", "--listen", "0.0.0.0:0", "--token-file", "token"}, "it needs TLS", exitFailed},
		{"watchers from elsewhere", []string{"serve", "--listen", "127.0.0.1:0", "--http", "0.0.0.0:0"}, "--insecure", exitFailed},
		{"files of a folder that is none", []string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--files", "sales.sor"}, "it is not a folder", exitFailed},
		{"a short token", []string{"serve", "--listen", "127.0.0.1:0", "--token-file", "short"}, "shorter than 16", exitFailed},
		{"half a certificate", []string{"serve", "--tls-cert", "c"}, "go together", exitUsage},
		{"no certificate", []string{"serve", "--tls-cert", "c", "--tls-key", "k", "--listen", "127.0.0.1:0"}, "no such file", exitFailed},
		{"strangers who gossip", []string{"serve", "--listen", "127.0.0.1:0", "--bind", "0.0.0.0:0", "--token-file", "token"}, "0.0.0.0:0: not a loopback address: it needs TLS with the authority of all nodes, the key of the cluster\nthe flags are --tls-cert", exitFailed},
		{"profiles of nothing", []string{"serve", "--pprof"}, "--pprof goes with --http", exitUsage},
		{"no token", []string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--token-file", "none"}, "none: no such file", exitFailed},
		{"readers alone who are to join", []string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--token-file", "reader", "--join", "127.0.0.1:1"}, "--gossip-key-file", exitFailed},
		{"nobody to join", []string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--join", "127.0.0.1:1,nowhere.invalid:1", "--join-timeout", "1ms"}, "no cluster has been found within 1ms: no seed could be reached: 127.0.0.1:1", exitFailed},
		{"arguments", []string{"serve", "sales.sor"}, "unknown command", exitUsage},
		{"a directory and a node", []string{"--connect", "127.0.0.1:1", "--dir", "d"}, "--dir does not go with --connect", exitUsage},
		{"memory and a node", []string{"--connect", "127.0.0.1:1", "--memory", "1GB"}, "do not go with --connect", exitUsage},
		{"a token for nobody", []string{"--token-file", "token", "-e", "SELECT 1"}, "--token-file is for --connect", exitUsage},
		{"an authority for nobody", []string{"--tls-ca", "ca", "-e", "SELECT 1"}, "--tls-ca is for --connect", exitUsage},
		{"no port", []string{"--connect", "localhost"}, "HOST:PORT", exitUsage},
		{"one port of two", []string{"--connect", "127.0.0.1:1,localhost"}, "HOST:PORT", exitUsage},
		{"nobody at several", []string{"--connect", "127.0.0.1:1,127.0.0.1:2", "-e", "SELECT 1"}, "node 127.0.0.1:2: unavailable", exitFailed},
		{"status of nobody", []string{"status", "--connect", "127.0.0.1:1"}, "connection refused", exitFailed},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := &program{t: t, dir: p.dir}
			if stdout, stderr, code := p.run(c.args...); code != c.code || !strings.Contains(stderr, c.stderr) || stdout != "" {
				t.Errorf("stdout %q, stderr %q, exit code %d", stdout, stderr, code)
			}
		})
	}
}

func TestTwoNodesCannotHaveADirectory(t *testing.T) {
	p := newProgram(t)
	s := p.serve("--dir", "tables")
	if _, stderr, code := p.run("serve", "--dir", "tables", "--listen", "127.0.0.1:0"); code != exitFailed || !strings.Contains(stderr, "tables") {
		t.Errorf("stderr %q, exit code %d", stderr, code)
	}
	s.stop(t)
}

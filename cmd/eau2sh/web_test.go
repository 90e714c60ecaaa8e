package main

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

// tab is a client of the page of a process.
type tab struct {
	*proctest.Cmd
	t           *testing.T
	out         *bufio.Reader
	base, token string
	received    strings.Builder // all that a browser would have got
}

// web starts the shell with --web, and logs in with the link that it prints.
func (p *program) web(t *testing.T, browser string, args ...string) *tab {
	t.Helper()
	w := &tab{Cmd: p.command(append([]string{"--web"}, args...)...), t: t}
	w.Env = append(w.Env, "BROWSER="+browser)
	out, err := w.StdoutPipe()
	if err == nil {
		err = w.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		w.Process.Signal(os.Interrupt)
		if err := w.Wait(); err != nil {
			t.Errorf("after Ctrl-C: %v", err)
		}
	})
	w.out = bufio.NewReader(out)
	w.login(w.link("The page is at "))
	return w
}

func (w *tab) link(prefix string) string {
	w.t.Helper()
	line, _ := w.out.ReadString('\n')
	link, found := strings.CutPrefix(strings.TrimSpace(line), prefix)
	if !found {
		w.t.Fatalf("the shell has printed %q", line)
	}
	return link
}

func (w *tab) login(link string) {
	w.t.Helper()
	var code string
	var answer struct{ Token string }
	w.base, code, _ = strings.Cut(link, "#code=")
	json.Unmarshal([]byte(w.post("login", "code", code)), &answer)
	if w.token = answer.Token; w.token == "" {
		w.t.Fatalf("%s does not let in: %s", link, &w.received)
	}
}

// post sends an object with one member, and returns the whole answer.
func (w *tab) post(name, member, value string) string {
	w.t.Helper()
	body, _ := json.Marshal(map[string]any{member: value, "remember": true})
	r, _ := http.NewRequest("POST", w.base+"api/"+name, strings.NewReader(string(body)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer "+w.token)
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		w.t.Fatal(err)
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	response.Header.Write(&w.received)
	w.received.Write(answer)
	return string(answer)
}

func (w *tab) want(name, member, value string, parts ...string) {
	w.t.Helper()
	got := w.post(name, member, value)
	for _, part := range parts {
		if !strings.Contains(got, part) {
			w.t.Errorf("%s %s: %s\nlacks %s", name, value, got, part)
		}
	}
}

func TestThePageSharesTheRulesOfTheShell(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	p.run("-e", "COPY (SELECT n FROM generate_series(1, 30) AS g (n)) TO 'numbers.parquet'")
	write(t, filepath.Join(p.dir, historyFile), "SELECT 'at the prompt'\n.tables\n")
	w := p.web(t, "none", "numbers.parquet", "--load", "sales=sales.sor:"+salesColumns, "--param", "least=2", "-e", "CREATE TABLE first (x INT)")
	w.want("tables", "", "", `"name":"first"`, `"name":"numbers","sql":"numbers","view":true`, `"name":"sales","sql":"sales","view":false`)
	w.want("complete", "before", "SELECT * FROM sales WHERE p", `"candidates":[{"text":"price"`, `"pow("`)
	w.want("complete", "before", "SELECT si", `"sinh("`)
	w.want("complete", "before", "SELECT pg_t", `"pg_table_size("`)
	w.want("query", "sql", "SELECT :least + 1", `[["3"]]`)
	w.want("history", "", "", `["SELECT 'at the prompt'","SELECT :least + 1"]`)
	for query, chart := range map[string]string{
		"SELECT product, SUM(units) FROM sales GROUP BY 1":      `"kind":"bar","x":0,"by":-1,"y":[1]`,
		"SELECT n, n * n, -n FROM numbers ORDER BY 1":           `"kind":"line","x":0,"by":-1,"y":[1,2]`,
		"SELECT 'a', '$5'::AMOUNT, '$7'::AMOUNT":                `"kind":"bar","x":0,"by":-1,"y":[1,2]`,
		"SELECT 2020 + n // 3, 'k' || n % 3, n FROM numbers":    `"kind":"line","x":0,"by":1,"y":[2]`,
		"SELECT n, 'k' || n, n FROM numbers":                    `"kind":"bar","x":0,"by":1,"y":[2]`,
		"SELECT n % 7, n FROM numbers":                          `"kind":"scatter","x":0,"by":-1,"y":[1]`,
		"SELECT 'a', DATE '2024-01-01' + n, n + 0 FROM numbers": `"kind":"line","x":1,"by":0,"y":[2]`,
	} {
		w.want("query", "sql", query, chart)
	}
	w.want("profile", "sql", "SELECT RAND() FROM numbers", "other rows each time")
	w.login(w.link("For another tab: "))
}

func TestTheBrowserGetsALinkOfItsOwn(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	in, out := filepath.Join(p.dir, "browser"), filepath.Join(p.dir, "link")
	if err := os.WriteFile(in, []byte("#!/bin/sh\necho \"$1\" >link\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := proctest.Command(t, "mkfifo", out).Run(); err != nil {
		t.Fatal(err)
	}
	w := p.web(t, in)
	link, err := os.ReadFile(out)
	if err != nil || strings.Contains(string(link), w.token) {
		t.Fatalf("the browser has got %s, %v", link, err)
	}
	w.login(strings.TrimSpace(string(link)))
}

func TestBrowserCommand(t *testing.T) {
	for _, c := range []struct{ system, variable, want string }{
		{"linux", "", ""}, {"linux", "DISPLAY", "xdg-open"}, {"darwin", "", "open"}, {"darwin", "SSH_CONNECTION", ""}, {"linux", "BROWSER", "set"},
	} {
		got := browserCommand(c.system, func(name string) string { return map[string]string{c.variable: "set"}[name] })
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%v: %q", c, got)
		}
	}
}

func TestReadOnlyHoldsOnThePage(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	p.run("--dir", "tables", "sales.sor", "-e", "SELECT 1")
	w := p.web(t, "none", "--dir", "tables", "--read-only")
	w.want("session", "", "", `"title":"tables (read-only)"`)
	for _, change := range []string{"DROP TABLE sales", "DELETE FROM sales", "LOAD 'sales.sor' INTO more"} {
		w.want("query", "sql", change, `{"error":`, "start without --read-only")
	}
	w.want("profile", "table", "sales", `"distribution"`)
}

func TestAReadTokenHoldsOnThePageAndStaysInTheShell(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	const writer, reader = "a-token-that-may-write-0123456789", "a-token-that-may-read-0123456789"
	for name, text := range map[string]string{"tokens": writer + "\nread " + reader, "writer": writer, "reader": reader} {
		if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	node := p.serve("--token-file", "tokens", "--name", "alpha")
	p.run("--connect", node.addr, "--token-file", "writer", "sales.sor", "-e", "SELECT 1")
	w := p.web(t, "none", "--connect", node.addr, "--token-file", "reader")
	w.want("session", "", "", `"cluster":true`)
	w.want("tables", "", "", `"sales"`)
	w.want("cluster", "", "", `"node":"alpha"`, `"table":"sales"`)
	w.want("profile", "table", "sales", `"distribution"`)
	w.want("query", "sql", "DROP TABLE sales", "access denied")
	w.want("kill", "id", "a1", "access denied")
	if strings.Contains(w.received.String(), reader) {
		t.Errorf("the browser has got the node's token: %s", &w.received)
	}
}

func TestPrivilegesHoldOnThePage(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "password"), "secret")
	node := p.serve("--name", "alpha")
	p.run("--connect", node.addr, "sales.sor", "-e", "CREATE USER ann PASSWORD 'secret'")
	w := p.web(t, "none", "--dialect", "postgres", "--connect", node.addr, "--user", "ann", "--password-file", "password")
	w.want("cluster", "", "", `"node":"alpha"`, `"replicas":[]`, "needs a superuser")
	w.want("profile", "table", "sales", "permission denied")
	w.want("query", "sql", "BEGIN")
	w.want("columns", "table", "sales", "permission denied")
	w.want("query", "sql", "SELECT 600 * 7", `"4200"`)
	w.want("query", "sql", "ROLLBACK")
}

func TestMistakesWithWebEndTheShell(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	for args, want := range map[string]int{"--web-port 80": exitUsage, "--web --web-port 65536": exitUsage, "--web missing.parquet": exitFailed, "--web -e wrong": exitFailed} {
		if stdout, stderr, code := p.run(strings.Fields(args)...); code != want || stdout != "" || stderr == "" {
			t.Errorf("%s: exit code %d, %q, %q", args, code, stdout, stderr)
		}
	}
}

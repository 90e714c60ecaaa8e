package main

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

func TestTheShellThePageAndModelsAreTheirUser(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	write(t, filepath.Join(p.dir, "token"), "0123456789abcdef\n")
	write(t, filepath.Join(p.dir, "password"), "hunter 2\n")
	p.run("--dir", "data", "-e", "CREATE TABLE t AS SELECT 1 AS n; CREATE USER ann SUPERUSER PASSWORD 'hunter 2'")
	s := p.serve("--dir", "data", "--token-file", "token", "--query-log", "queries")
	login := []string{"--connect", s.addr, "--user", "ann", "--password-file", "password"}
	if out, errs, _ := p.run(append(login, "-e", "SELECT current_user AS u")...); out != "u\nann\n" {
		t.Errorf("the shell: %s%s", out, errs)
	}
	if _, errs, _ := p.run(login[:4]...); !strings.Contains(errs, "password authentication failed") {
		t.Errorf("without a password: %s", errs)
	}
	if got := askAsModel(t, p, login, "SELECT current_user AS u"); got != "u\nann\n" {
		t.Errorf("the model: %s", got)
	}
	w := p.web(t, "none", login...)
	w.want("query", "sql", "DELETE FROM t")
	w.want("query", "sql", "ALTER USER ann PASSWORD 'hunter 3'")
	w.want("query", "sql", "SELECT current_user", `[["ann"]]`)
	for file, want := range map[string]string{"queries": `"DELETE FROM t","rows":1`, historyFile: "PASSWORD '***'"} {
		text, _ := os.ReadFile(filepath.Join(p.dir, file))
		if !strings.Contains(string(text), want) || strings.Contains(string(text), "hunter") {
			t.Errorf("%s has\n%s", file, text)
		}
	}
}

func askAsModel(t *testing.T, p *program, args []string, query string) string {
	c := p.command(append([]string{"mcp"}, args...)...)
	c.Stdin = nil
	in, inErr := c.StdinPipe()
	out, outErr := c.StdoutPipe()
	if err := errors.Join(inErr, outErr, c.Start()); err != nil {
		t.Fatal(err)
	}
	defer c.Wait()
	defer in.Close()
	client := mcp.NewClient(&mcp.Implementation{Name: "test"}, nil)
	s, err := client.Connect(t.Context(), &mcp.IOTransport{Reader: io.NopCloser(out), Writer: in}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	r, err := s.CallTool(t.Context(), &mcp.CallToolParams{Name: "query", Arguments: map[string]any{"sql": query}})
	if err != nil {
		t.Fatal(err)
	}
	return r.Content[0].(*mcp.TextContent).Text
}

func TestTheQueryLogRotatesAndCountsLosses(t *testing.T) {
	dir := t.TempDir()
	l := &queryLog{path: filepath.Join(dir, "q"), limit: 4, log: slog.New(slog.DiscardHandler)}
	defer l.close()
	want := func(name, want string) {
		t.Helper()
		if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != want {
			t.Errorf("%s has %q, not %q", name, got, want)
		}
	}
	for letter := 'a'; letter <= 'z'; letter++ {
		fmt.Fprintf(l, "%c\n", letter)
	}
	want("q", "y\nz\n")
	want("q.1", "w\nx\n")
	want("q.9", "g\nh\n")
	want("q.10", "")
	os.RemoveAll(dir)
	fmt.Fprintln(l, "lost")
	os.Mkdir(dir, 0o700)
	fmt.Fprintln(l, "kept")
	want("q", "kept\n")
	if l.lost.Load() != 1 {
		t.Errorf("%d lines were lost", l.lost.Load())
	}
}

package main

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestTheEnvironmentSetsTheDialect(t *testing.T) {
	for _, c := range []struct{ variable, args, want, wantErr string }{
		{},
		{variable: "DuckDB", want: "duckdb"},
		{variable: "duckdb", args: "--dialect mysql", want: "mysql"},
		{variable: "duck", args: "--dialect standard", want: "standard"},
		{variable: "duck", args: "keygen"},
		{variable: "duck", wantErr: `EAU2_DIALECT: there is no dialect "duck", only duckdb, `},
		{variable: "duck", args: "mcp", wantErr: "EAU2_DIALECT: there is no dialect"},
		{variable: "duck", args: "serve --listen 127.0.0.1:0 --bind 127.0.0.1:0", wantErr: "EAU2_DIALECT: there is no"},
		{variable: "duckdb", args: "--dialect duck", wantErr: "--dialect: there is no dialect"},
	} {
		wantCode := exitOK
		if c.wantErr != "" {
			wantCode = exitUsage
		}
		r := trial{env: map[string]string{dialectVariable: c.variable}}
		code := r.run(t, strings.Fields(c.args)...)
		if code != wantCode || r.options.Dialect != c.want || !strings.Contains(r.stderr.String(), c.wantErr) {
			t.Errorf("%+v: dialect %q, exit code %d, stderr %q", c, r.options.Dialect, code, &r.stderr)
		}
	}
}

func TestTheBannerNamesTheDialect(t *testing.T) {
	for dialect, want := range map[string]string{"": ", dialect standard: ", "duckdb": ", dialect duckdb: "} {
		var sh shell
		sh.splitter.Dialect = dialect
		if got := sh.banner(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestClientsOfANodeInTheDialectDuckDB(t *testing.T) {
	t.Parallel()
	const query = "SELECT current_setting('dialect') || ' ' || current_setting('strict')"
	p := newProgram(t)
	s := p.serve("--dialect", "duckdb", "--postgres=0")
	for want, args := range map[string][]string{
		"standard on\n": {"--connect", s.addr},
		"duckdb on\n":   {"--dialect", "duckdb", "-e", ".connect " + s.addr},
		"duckdb off\n":  {"--dialect", "duckdb", "--connect", s.addr, "-e", "SET strict = false"},
	} {
		if got, stderr, _ := p.run(append(args, "--no-header", "-e", query)...); got != want {
			t.Errorf("%v: got %q, want %q; stderr %q", args, got, want, stderr)
		}
	}

	if got, _, _ := p.run("--connect", s.addr, "--no-header", "-e", "SHOW strict; SHOW constraints"); got != "on\non\n" {
		t.Errorf("SHOW has %q", got)
	}

	_, port, found := strings.Cut(s.line(t, ""), "psql -h localhost -p ")
	if !found {
		t.Fatal("the node does not name its port")
	}
	c, err := pgconn.Connect(t.Context(), "user=u host=127.0.0.1 port="+port)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	results, err := c.Exec(t.Context(), query).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if got := string(results[0].Rows[0][0]); got != "postgres on" {
		t.Errorf("PostgreSQL's port has %q", got)
	}
}

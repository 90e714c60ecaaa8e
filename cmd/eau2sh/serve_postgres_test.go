package main

import (
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestServePostgres(t *testing.T) {
	p := newProgram(t)
	for _, greeting := range []string{"sales: ", "table sales exists"} {
		s := p.serve("--dir", "tables", "--postgres=0", "sales.sor")
		if line := s.line(t, ""); !strings.HasPrefix(line, greeting) {
			t.Errorf("got %q, want %q", line, greeting)
		}
		port := ""
		for port == "" { // after the warnings about the file
			_, port, _ = strings.Cut(s.line(t, ""), "psql -h localhost -p ")
		}
		hosts := []string{"127.0.0.1"}
		if l, err := net.Listen("tcp", "[::1]:0"); err == nil {
			l.Close()
			hosts = append(hosts, "::1")
		}
		for _, host := range hosts {
			c, err := pgconn.Connect(t.Context(), "user=u host="+host+" port="+port)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close(t.Context())
			if _, err := c.Exec(t.Context(), "SELECT * FROM sales").ReadAll(); err != nil {
				t.Error(err)
			}
		}
		for want, args := range map[string][]string{"take another": {"--postgres=" + port}, "after =": {"--postgres", "localhost:" + port}, "none.csv": {"--postgres=0", "none.csv"}} {
			if _, stderr, code := p.run(append([]string{"serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0"}, args...)...); code == 0 || !strings.Contains(stderr, want) {
				t.Errorf("%v: stderr %q, exit code %d", args, stderr, code)
			}
		}
		s.stop(t)
	}
}

func TestKeysNeedNoEscapingInURLs(t *testing.T) {
	var keys strings.Builder
	for range 20 {
		c := newKeygenCommand()
		c.SetOut(&keys)
		if err := c.RunE(c, nil); err != nil || strings.ContainsAny(keys.String(), "+/") {
			t.Fatal(keys.String(), err)
		}
	}
}

package web_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestNoWayOutShowsASecret(t *testing.T) {
	var mu sync.Mutex
	var out bytes.Buffer
	show := func(a ...any) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintln(&out, a...)
	}
	e := OpenEngine(t, engine.Options{Trace: func(ctx context.Context, s engine.StatementInfo) (context.Context, func(engine.StatementInfo)) {
		return ctx, func(s engine.StatementInfo) { show(s) }
	}})
	file := filepath.Join(t.TempDir(), "a.parquet")
	Text(t, e, "COPY (SELECT 1 AS k) TO '"+file+"'", false)
	parquet, _ := os.ReadFile(file)
	files := map[string][]byte{"a.csv": []byte("k,n\n1,2\n3,4,5\n6,7\n"), "large.csv": append(ones(1000), "1,2,3\n"...), "a.parquet": parquet, "bad.parquet": []byte("PAR1 no PAR1")}
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		show(r.Referer())
		if rows, err := e.Query(r.Context(), "SHOW QUERIES"); err == nil {
			show(ReadAll(t, rows, nil))
		}
		switch name := path.Base(r.URL.Path); {
		case name == "moved.csv":
			http.Redirect(w, r, "missing.csv?token=hush", http.StatusFound)
		case name == "loop.csv":
			http.Redirect(w, r, "loop.csv?token=hush", http.StatusFound)
		case name == "lost.csv":
			w.Header().Set("Location", "/%zz?token=hush")
			w.WriteHeader(http.StatusFound)
		case files[name] == nil:
			http.NotFound(w, r)
		case r.Method == http.MethodPut:
			io.Copy(io.Discard, r.Body)
		default:
			send(w, r, files[name])
		}
	})
	root = strings.Replace(root, "://", "://ann:hush@", 1)
	addresses := []string{"other.csv", "ftp://ann:hush@127.0.0.1/a.csv", "s3://ann:hush@data/a.csv", strings.Replace(root, "hush", "x/hush", 1) + "/a.csv"}
	for _, name := range []string{"a.csv", "large.csv", "a.parquet", "bad.parquet", "missing", "moved.csv", "loop.csv", "lost.csv"} {
		addresses = append(addresses, root+"/"+name+"?signature=x/hush")
	}
	for _, q := range []engine.Querier{e, ServeTo(t, e, remote.ServeOptions{Files: []string{root}})} {
		for _, address := range addresses {
			for _, statement := range []string{
				"SELECT SUM(k) FROM @", "SELECT x.k FROM @", "FROM @, @", "EXPLAIN FROM @ a JOIN @ b USING (k)", "EXPLAIN SELECT * FROM @, RANGE(2)", "EXPLAIN ANALYZE FROM @", "DESCRIBE @",
				"LOAD @ INTO t WITH (filename=true)", "FROM t LIMIT 1", "DROP TABLE t", "LOAD @ INTO t WITH (from_node=true, on_error=fail)", "DROP TABLE t",
				"COPY (SELECT 1) TO @", "BACKUP TO @", "CREATE VIEW v AS FROM @", "SHOW CREATE TABLE v", "DROP VIEW v", "SELECT 1 @ @", "FROM @ WHERE", "LOAD @@' INTO",
			} {
				if address == "other.csv" && !strings.HasPrefix(statement, "LOAD") {
					continue
				}
				rows, err := q.Query(t.Context(), strings.ReplaceAll(statement, "@", "'"+address+"'"))
				if err == nil {
					show(ReadAll(t, rows, nil))
					show(rows.Message(), rows.Warnings())
				}
				if e, ok := errors.AsType[*engine.Error](err); ok && e.Line > 0 {
					show(e.Detail(), e.Excerpt(1000))
				}
				for ; err != nil; err = errors.Unwrap(err) {
					show(err)
				}
			}
		}
	}
	mu.Lock()
	defer mu.Unlock()
	for line := range strings.Lines(out.String()) {
		if strings.Contains(line, "hush") {
			t.Errorf("%.300s", line)
		}
	}
	for _, want := range []string{"1 row written to http://127.0.0.1", "Scan http://127.0.0.1", "reads files: http://***@127.0.0.1", "a.csv:3: ", "local", "redirects more than 10 times", "redirects to a malformed address"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no output has %q", want)
		}
	}
}

func TestAddressesThatDifferOnlyInSecretsAreDifferentFiles(t *testing.T) {
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		fmt.Fprintf(w, "k\n%s%s\n", password, r.URL.RawQuery)
	})
	ask := asker(t, OpenEngine(t, engine.Options{}), strings.TrimPrefix(root, "http://"))
	ask("SELECT a.k + b.k FROM 'http://@/a.csv?100' a, 'http://@/a.csv?23' b", "123")
	ask("SELECT a.k FROM 'http://@/a.csv?45#x/y'", "45")
}

func TestOnlyTheNamesOfFilesAreSecrets(t *testing.T) {
	root := listen(t, func(w http.ResponseWriter, r *http.Request) { send(w, r, []byte("k\n1\n")) })
	e := OpenEngine(t, engine.Options{})
	Expect(t, e, strings.ReplaceAll(`
		CREATE MACRO link(id, base := '@/p?id=') AS base || id
		CREATE TYPE site AS ENUM ('@/p?id=')
		CREATE VIEW links AS SELECT link(7, '@/p?id=') AS a, b FROM unnest(['@/p#top']) u(b)
		CREATE MACRO rows_of(file) AS TABLE FROM read_csv(file)
		CREATE MACRO total(file) AS (SELECT SUM(k) FROM rows_of(file))
		CREATE MACRO m1(file := '@/a.csv?hush') AS TABLE FROM read_csv(file)
		CREATE MACRO m2(name) AS TABLE FROM read_csv(concat('@/', name, '.csv?sig=', 'hush'))
		CREATE VIEW v1 AS SELECT '@/p?id=' || k AS a FROM read_csv('@/a.csv?hush', delim = ',')
		CREATE VIEW v2 AS FROM "@/a.csv?hush"
		CREATE VIEW v3 AS FROM read_csv(['@/a.csv', '@/b.csv?hush'])
		CREATE VIEW v4 AS SELECT total('@/a.csv?hush') AS n
		SET dialect = postgres
		CREATE VIEW v5 AS SELECT * FROM $$@/a.csv?hush$$
		SELECT trim(pg_get_viewdef('v1'::regclass)) => SELECT '@/p?id=' || k AS a FROM read_csv('@/a.csv?***', delim = ',');
		SELECT pg_get_viewdef('v5'::regclass) => warning: may be a secret
		SELECT count(*) FROM pg_views WHERE definition LIKE '%.csv?***%' => 5
		SET dialect = standard`, "@", root))

	reader := readingClient(t, e)
	tables, err := reader.Tables(t.Context())
	if shown := fmt.Sprint(tables) + Text(t, e, "SHOW FUNCTIONS", false); err != nil || strings.Contains(shown, "hush") {
		t.Errorf("a list has a secret, or the error %v", err)
	}
	for client, omitted := range map[*remote.Client]int{reader: 7, ServeTo(t, e, remote.ServeOptions{}): 0} {
		dir := filepath.Join(t.TempDir(), "backup")
		r, err := client.Exec(t.Context(), "BACKUP TO '"+dir+"'")
		if err != nil || len(r.Warnings) != omitted {
			t.Fatalf("error %v, warnings %q, want %d", err, r.Warnings, omitted)
		}
		restored := OpenEngine(t, engine.Options{Dir: dir})
		Expect(t, restored, "SELECT a FROM links => "+root+"/p?id=7")
		if omitted == 0 {
			Expect(t, restored, "FROM v4, m1() => 1 1")
		} else {
			Expect(t, restored, "FROM v4 => error: unknown table\nFROM m1() => error: unknown function")
		}
	}
}

// readingClient serves e, and returns a client with a read token.
func readingClient(t *testing.T, e *engine.Engine) *remote.Client {
	const token = "a-token-that-only-reads"
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, []byte("read "+token+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- remote.Serve(t.Context(), e, l, remote.ServeOptions{TokenFile: file}) }()
	t.Cleanup(func() { <-served })
	c, err := remote.Connect(t.Context(), l.Addr().String(), remote.ConnectOptions{Token: token})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

package web_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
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
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{Files: []string{root}})} {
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

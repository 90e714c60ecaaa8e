package web_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	_ "github.com/eau2db/eau2/engine/web"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// server is the standard library's server of files, with PUT, and with trouble on demand.
type server struct {
	url     string
	sent    atomic.Int64
	trouble atomic.Value // func(http.ResponseWriter, *http.Request) (answered bool)
}

type counted struct {
	http.ResponseWriter
	n *atomic.Int64
}

func (c counted) Write(b []byte) (int, error) {
	c.n.Add(int64(len(b)))
	return c.ResponseWriter.Write(b)
}

func serve(t *testing.T) *server {
	s, files := &server{}, sync.Map{}
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if trouble, ok := s.trouble.Load().(func(http.ResponseWriter, *http.Request) bool); ok && trouble(w, r) {
			return
		}
		if r.Method == http.MethodPut {
			b, _ := io.ReadAll(r.Body)
			files.Store(r.URL.Path, b)
		} else if b, ok := files.Load(r.URL.Path); ok {
			w.Header().Set("ETag", fmt.Sprintf(`"%p%s"`, b, r.Header.Get("Version")))
			http.ServeContent(counted{w, &s.sent}, r, "", time.Time{}, bytes.NewReader(b.([]byte)))
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(h.Close)
	s.url = h.URL
	return s
}

// table returns a subquery with the columns i, k and s, the sum of k, and the number of rows as a
// message has it.
func table() (rows, sum, count string) {
	thousands := testsize.Of(25, 100, 100)
	rows = fmt.Sprintf("(SELECT i, i %% 3 AS k, MD5(i::TEXT) AS s FROM RANGE(%d) i)", 1000*thousands)
	return rows, fmt.Sprint(1000*thousands - 1), fmt.Sprintf("%d,000 rows", thousands)
}

// asker returns a function that runs a statement, with root in place of @, and checks its output.
func asker(t *testing.T, e engine.Querier, root string) func(statement, want string) {
	return func(statement, want string) {
		t.Helper()
		if got := Text(t, e, strings.ReplaceAll(statement, "@", root), false); !strings.Contains(got, want) {
			t.Errorf("%s: %.300s, want %s", statement, got, want)
		}
	}
}

func writeAndRead(ask func(statement, want string)) {
	rows, sum, count := table()
	for i, name := range []string{"a.parquet", "a.csv", "a.jsonl.gz", "a.arrow"} {
		ask("COPY "+rows+" TO '@/"+name+"'", "written")
		ask("SELECT SUM(k) FROM '@/"+name+"'", sum)
		ask(fmt.Sprintf("LOAD '@/%s' INTO t%d", name, i), count)
		ask("COPY (SELECT 4242 AS k) TO '@/"+name+"'", "written")
		ask("SELECT SUM(k) FROM '@/"+name+"'", "4242")
	}
	ask("FROM '@/missing.csv'", "does not exist")
}

func TestOnlyWhatIsNeededTravels(t *testing.T) {
	s := serve(t)
	ask := asker(t, OpenEngine(t, engine.Options{}), s.url)
	writeAndRead(ask)
	rows, sum, _ := table()
	ask("COPY "+rows+" TO '@/b.parquet'", "written")
	ask("COPY "+rows+" TO '@/b.csv'", "written")
	for _, c := range []struct {
		query, want string
		most        int64 // of 1 MB or more
	}{
		{"SELECT SUM(k) FROM '@/b.parquet?signed=1'", sum, 400e3},
		{"SELECT SUM(k) FROM '@/b.parquet?signed=1'", sum, 1},
		{"SELECT i * 2 FROM '@/b.csv' WHERE i > 776 LIMIT 1", "1554", 400e3},
	} {
		s.sent.Store(0)
		ask(c.query, c.want)
		if s.sent.Load() > c.most {
			t.Errorf("%s: %d bytes", c.query, s.sent.Load())
		}
	}
}

func TestServersWithTrouble(t *testing.T) {
	s, e, requests := serve(t), OpenEngine(t, engine.Options{}), atomic.Int64{}
	ask := asker(t, e, s.url)
	rows, sum, _ := table()
	ask("COPY "+rows+" TO '@/a.csv'", "written")
	ask("COPY (SELECT i, k, UPPER(s) AS s FROM "+rows+") TO '@/other.csv'", "written") // of the same size
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s.trouble.Store(func(w http.ResponseWriter, r *http.Request) bool {
		switch n, kind := requests.Add(1), r.URL.RawQuery; {
		case kind == "busy" && n < 3:
			w.WriteHeader(http.StatusServiceUnavailable)
			return true
		case kind == "broken" && n == 3, kind == "gone" && n > 2:
			panic(http.ErrAbortHandler)
		case kind == "whole":
			r.Header.Del("Range")
		case kind == "mirrors" && n > 2:
			r.Header.Set("Version", fmt.Sprint(n))
		case kind == "changing" && n > 2:
			r.URL.Path = "/other.csv"
		case kind == "silent" && n > 1:
			cancel()
			<-r.Context().Done()
		}
		return false
	})
	for kind, want := range map[string]string{"busy": sum, "broken": sum, "whole": sum, "mirrors": sum, "changing": "has changed", "gone": "broke off"} {
		requests.Store(0)
		ask("SELECT SUM(k) FROM '@/a.csv?"+kind+"'", want)
	}
	requests.Store(0)
	start := time.Now()
	if _, err := e.Query(ctx, "FROM '"+s.url+"/a.csv?silent'"); !errors.Is(err, context.Canceled) || time.Since(start) > 10*time.Second {
		t.Errorf("a cancel gave %v after %v", err, time.Since(start))
	}
}

func TestANodeFetchesOnlyWhatItsOperatorLists(t *testing.T) {
	s := serve(t)
	ask := asker(t, ServeTo(t, OpenEngine(t, engine.Options{}), remote.ServeOptions{Files: []string{s.url + "/open"}}), s.url)
	for _, name := range []string{"open/a.csv.gz", "open/a.parquet", "opener/a.csv"} {
		ask("COPY (SELECT 1 AS k) TO '@/"+name+"'", "written")
	}
	ask("LOAD '@/opener/a.csv' INTO by_client", "1 row")
	ask("LOAD '@/open/a.csv.gz' INTO a WITH (from_node=true)", "1 row")
	ask("LOAD '@/open/a.parquet' INTO b WITH (from_node=true)", "1 row")
	ask("FROM read_parquet('@/open/a.parquet', from_node=true)", "\n1\n")
	s.trouble.Store(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/open/moved.csv" {
			t.Errorf("the node asks for %s", r.URL)
		}
		http.Redirect(w, r, "/opener/a.csv", http.StatusFound)
		return true
	})
	for _, name := range []string{"opener/a.csv", "open/../opener/a.csv", "open/%2e%2e/opener/a.csv", "open/moved.csv"} {
		ask("LOAD '@/"+name+"' INTO c WITH (from_node=true)", "error")
		ask("FROM read_csv('@/"+name+"', from_node=true)", "error")
	}
	ask("CREATE VIEW v AS FROM '@/opener/a.csv'", "has not sent this file")
}

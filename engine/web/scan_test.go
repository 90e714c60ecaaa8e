package web_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// trips is a server of a directory that counts. With a quorum, it answers the requests for data only
// once that number has been in flight together.
type trips struct {
	url             string
	requests, bytes atomic.Int64

	mu      sync.Mutex
	quorum  int
	waiting int
	reached chan struct{}
	before  func(http.ResponseWriter, *http.Request) (answered bool) // may be nil
}

func serveTrips(t *testing.T, dir string) *trips {
	s := &trips{}
	s.url = listen(t, func(w http.ResponseWriter, r *http.Request) {
		s.requests.Add(1)
		var from, to int64
		if _, err := fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &from, &to); err == nil && to-from > 128<<10 {
			s.await(t, r)
		}
		s.mu.Lock()
		before := s.before
		s.mu.Unlock()
		if before == nil || !before(w, r) {
			http.ServeFile(counted{w, &s.bytes}, r, filepath.Join(dir, filepath.Base(r.URL.Path)))
		}
	})
	return s
}

func (s *trips) await(t *testing.T, r *http.Request) {
	s.mu.Lock()
	if s.waiting++; s.waiting == s.quorum {
		close(s.reached)
	}
	reached, isDue := s.reached, s.quorum > 0
	s.mu.Unlock()
	if !isDue {
		return
	}
	select {
	case <-reached:
	case <-r.Context().Done():
	case <-time.After(time.Minute):
		t.Errorf("too few requests are in flight beside %s", r.Header.Get("Range"))
		s.reset(0, nil)
	}
}

func (s *trips) reset(quorum int, before func(http.ResponseWriter, *http.Request) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.quorum, s.waiting, s.reached, s.before = quorum, 0, make(chan struct{}), before
	s.requests.Store(0)
	s.bytes.Store(0)
}

// scanFiles writes the same rows in several formats. In Parquet, k and u have most of the bytes.
func scanFiles(t *testing.T) (dir string, sizes map[string]int64) {
	dir, sizes = t.TempDir(), map[string]int64{}
	ask := asker(t, OpenEngine(t, engine.Options{}), dir)
	ask("CREATE TABLE t AS SELECT i, i * 7919 % 400009 AS id, i * 2654435761 % 1000000007 AS k, MD5(i::TEXT) AS u FROM RANGE(400000) i", "400,000 rows")
	for name, options := range map[string]string{
		"small.parquet": "(ROW_GROUP_SIZE 20000)", "large.parquet": "(ROW_GROUP_SIZE 400000)",
		"a.csv": "", "a.sor": "", "a.csv.gz": "", "a.arrow": "",
	} {
		ask("COPY t TO '@/"+name+"' "+options, "written")
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		sizes[name] = info.Size()
	}
	return dir, sizes
}

// once returns the output of a statement, with root in place of @, on a new engine.
func once(t *testing.T, o engine.Options, statement, root string) string {
	t.Helper()
	e := OpenEngine(t, o)
	defer e.Close()
	rows, err := e.Query(engine.Once(t.Context()), strings.ReplaceAll(statement, "@", root))
	_, all := ReadAll(t, rows, err)
	return fmt.Sprint(all)
}

func TestScansOfRemoteFiles(t *testing.T) {
	dir, sizes := scanFiles(t)
	s := serveTrips(t, dir)
	var addresses atomic.Int64
	run := func(t *testing.T, o engine.Options, statement string) {
		t.Helper()
		root := fmt.Sprint(s.url, "/", addresses.Add(1))
		if got, want := once(t, o, statement, root), once(t, engine.Options{}, statement, dir); got != want {
			t.Errorf("%s: %.200s, want %.200s", statement, got, want)
		}
	}
	t.Run("fetch their bytes once, and many at a time", func(t *testing.T) {
		for name, size := range sizes {
			for _, o := range []engine.Options{{Threads: 1}, {Threads: 4, Memory: 64 << 20}} {
				s.reset(4, nil)
				run(t, o, "SELECT SUM(a), SUM(b), SUM(c), MAX(LOWER(d)) FROM '@/"+name+"' t(a, b, c, d)")
				requests := 8 + size>>18
				if name == "a.arrow" {
					requests += 200 // for the headers of its records
				}
				if s.bytes.Load() > size*6/5 || s.requests.Load() > requests {
					t.Errorf("%s, %d threads: %d requests for %d of %d bytes", name, o.Threads, s.requests.Load(), s.bytes.Load(), size)
				}
			}
		}
	})
	t.Run("fetch only what is needed", func(t *testing.T) {
		for query, share := range map[string]float64{
			"SELECT SUM(k) FROM '@/small.parquet'":                        0.25,
			"SELECT SUM(k) FROM '@/large.parquet'":                        0.25,
			"FROM '@/small.parquet' WHERE id = 1234":                      0.25,
			"FROM '@/small.parquet' WHERE i BETWEEN 50000 AND 50010":      0.1,
			"FROM '@/small.parquet' ORDER BY k LIMIT 2":                   0.35,
			"FROM '@/small.parquet' ORDER BY i DESC LIMIT 2":              0.1,
			"FROM '@/small.parquet' LIMIT 10":                             0.1,
			"FROM '@/small.parquet' WHERE k % 2 = 0 LIMIT 10":             0.1,
			"FROM '@/large.parquet' LIMIT 10":                             0.4,
			"SELECT k FROM '@/a.csv' WHERE i > 9000 LIMIT 10":             0.2,
			"SELECT k FROM '@/a.csv.gz' WHERE i > 9000 LIMIT 10":          0.5,
			"SELECT MAX(LOWER(u)) FROM '@/small.parquet' WHERE k % 2 = 0": 0.95,
		} {
			s.reset(0, nil)
			run(t, engine.Options{Threads: 16}, query)
			_, name, _ := strings.Cut(query, "@/")
			name, _, _ = strings.Cut(name, "'")
			if got := float64(s.bytes.Load()) / float64(sizes[name]); got > share {
				t.Errorf("%s: %.2f of the file, in %d requests", query, got, s.requests.Load())
			}
		}
	})
	t.Run("send many requests to a server that keeps its connections", func(t *testing.T) {
		s.reset(12, nil)
		run(t, engine.Options{Threads: 1}, "SELECT SUM(k) FROM '@/a.csv'")
	})
	t.Run("load", func(t *testing.T) {
		for name, size := range sizes {
			s.reset(4, nil)
			asker(t, OpenEngine(t, engine.Options{Threads: 1}), s.url)("LOAD '@/"+name+"' INTO t", "400,000 rows")
			if s.bytes.Load() > size*6/5 {
				t.Errorf("%s: %d of %d bytes", name, s.bytes.Load(), size)
			}
		}
	})
	t.Run("get the footer with the first request", func(t *testing.T) {
		s.reset(0, nil)
		run(t, engine.Options{}, "SELECT COUNT(*) FROM '@/small.parquet'")
		if s.requests.Load() != 1 {
			t.Errorf("%d requests", s.requests.Load())
		}
	})
	t.Run("look up the files of a list together, and once", func(t *testing.T) {
		var arrived sync.WaitGroup
		arrived.Add(3)
		s.reset(0, func(http.ResponseWriter, *http.Request) bool {
			arrived.Done()
			arrived.Wait()
			return false
		})
		run(t, engine.Options{}, "SELECT 1 FROM read_parquet(['@/small.parquet', '@/large.parquet']), '@/./small.parquet' LIMIT 0")
	})
	t.Run("need no range that counts from the end", func(t *testing.T) {
		s.reset(0, func(_ http.ResponseWriter, r *http.Request) bool {
			if strings.HasPrefix(r.Header.Get("Range"), "bytes=-") {
				r.Header.Del("Range")
			}
			return false
		})
		run(t, engine.Options{TempLimit: 1}, "SELECT SUM(k) FROM '@/small.parquet'") // and copy nothing
	})
	t.Run("copy the file of a server without ranges once", func(t *testing.T) {
		var whole atomic.Int64
		s.reset(0, func(_ http.ResponseWriter, r *http.Request) bool {
			if r.Header.Get("Range") == "" {
				whole.Add(1)
			} else if s.requests.Load() > 1 {
				r.Header.Del("Range")
			}
			return false
		})
		run(t, engine.Options{}, "SELECT (SELECT SUM(k) FROM '@/small.parquet'), (SELECT SUM(id) FROM '@/small.parquet')")
		if whole.Load() != 1 {
			t.Errorf("%d copies", whole.Load())
		}
	})
	t.Run("end their requests when they are cancelled", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var open atomic.Int64
		s.reset(4, func(_ http.ResponseWriter, r *http.Request) bool {
			if s.requests.Load() < 4 {
				return false
			}
			open.Add(1)
			defer open.Add(-1)
			cancel()
			<-r.Context().Done()
			return true
		})
		e := OpenEngine(t, engine.Options{})
		rows, err := e.Query(ctx, "SELECT MAX(LOWER(u)) FROM '"+s.url+"/cancelled/small.parquet'")
		if err == nil {
			rows.Next()
			err = rows.Err()
			rows.Close()
		}
		if err == nil {
			t.Error("the query has an answer")
		}
		WaitFor(t, func() bool { return open.Load() == 0 })
	})
}

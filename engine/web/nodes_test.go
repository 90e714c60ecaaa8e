package web_test

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// sharingNodes returns a client of three nodes that may read below root. It calls before for each
// request between them.
func sharingNodes(t *testing.T, root string, before func(kind string, request []byte)) *remote.Client {
	nodes := OpenNodes(t, 3, 2, engine.Options{})
	for _, e := range nodes {
		Core(e).Folders, Core(e).ChunkRows = []string{root}, 0
		Core(e).ShareFilesAlways()
		for kind, serve := range Handlers(e) {
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				before(kind, request)
				return serve(ctx, request, out)
			})
		}
	}
	return ServeTo(t, nodes[0], remote.ServeOptions{Files: []string{root}})
}

func TestAllNodesReadABucket(t *testing.T) {
	text := "k\n" + strings.Repeat("1\n2\n", 20000)
	s := serveBucket(t, "", map[string]string{"open/t/p=1/a.csv": text, "open/t/p=2/a.csv": text, "closed.csv": text})
	ask := asker(t, sharingNodes(t, "s3://data/open", func(string, []byte) {}), "s3://data")
	for _, name := range []string{"a", "b", "c"} {
		parquet := WriteFile(t, "a.parquet", "")
		ask("COPY (SELECT i AS k FROM RANGE(10) i) TO '"+parquet+"'", "written")
		b, _ := os.ReadFile(parquet)
		s.mu.Lock()
		s.files["open/u/"+name+".parquet"] = string(b)
		s.mu.Unlock()
	}
	for query, want := range map[string]string{
		"SELECT SUM(k * p) FROM read_csv('@/open/t', from_node=true)":           "\n180000\n",
		"SELECT SUM(k) FROM read_parquet('@/open/u/*.parquet', from_node=true)": "\n135\n",
	} {
		ask(query, want)
		ask("EXPLAIN ANALYZE "+query, "of 3 nodes")
	}
	ask("FROM read_csv('@/closed.csv', from_node=true)", "not below a folder")
}

func TestNodesFetchEachRowGroupOnce(t *testing.T) {
	s := serve(t)
	ask := asker(t, sharingNodes(t, s.url, func(string, []byte) {}), s.url)
	ask("COPY (SELECT i * 2654435761 % 1000000007 AS k FROM RANGE(1600000) i) TO '@/a.parquet' (ROW_GROUP_SIZE 400000)", "written")
	head, err := http.Head(s.url + "/a.parquet")
	if err != nil {
		t.Fatal(err)
	}
	head.Body.Close()
	s.sent.Store(0)
	ask("EXPLAIN ANALYZE SELECT SUM(k) FROM read_parquet('@/a.parquet', from_node=true)", "of 3 nodes")
	if s.sent.Load() > head.ContentLength*6/5 {
		t.Errorf("%d bytes for %d", s.sent.Load(), head.ContentLength)
	}
}

func TestNodesShareNoSecretsAndNoOtherVersion(t *testing.T) {
	s := serve(t)
	var change atomic.Bool
	ask := asker(t, sharingNodes(t, s.url, func(kind string, request []byte) {
		if bytes.Contains(request, []byte("hidden")) {
			t.Errorf("a request %s has the secret", kind)
		}
		if kind == "stage" && change.Load() {
			s.trouble.Store(func(_ http.ResponseWriter, r *http.Request) bool {
				r.Header.Set("Version", "2")
				return false
			})
		}
	}), s.url)
	ask("COPY (SELECT i, i * 7919 % 100003 AS k FROM RANGE(300000) i) TO '@/a.parquet'", "written")
	ask("SELECT COUNT(*) FROM read_parquet('@/a.parquet?key=hidden', from_node=true) WHERE i % 2 = 0", "\n150000\n")
	change.Store(true)
	ask("SELECT SUM(k), SUM(i) FROM read_parquet('@/a.parquet', from_node=true)", "the file has changed while it was read")
}

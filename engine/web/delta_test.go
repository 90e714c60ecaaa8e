package web_test

import (
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// deltaFiles returns the files of a Delta table in the directory d. Version 1 has four rows with
// n = 7, each in a partition of its own, and version 2 lacks one of them.
func deltaFiles(t *testing.T) map[string]string {
	path := WriteFile(t, "a.parquet", "")
	asker(t, OpenEngine(t, engine.Options{}), path)("COPY (SELECT 7 AS n) TO '@'", "written")
	parquet, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const schema = `{"fields": [{"name": "n", "type": "long"}, {"name": "k", "type": "string"}]}`
	files := map[string]string{
		deltaCommit(0): `{"protocol": {"minReaderVersion": 1}}` +
			fmt.Sprintf(`{"metaData": {"schemaString": %q, "partitionColumns": ["k"]}}`, schema),
		deltaCommit(2): `{"remove": {"path": "k=gone/a.parquet"}}`,
	}
	for _, value := range []string{"5%", "..", "a/../b", "gone"} {
		dir := "k=" + url.PathEscape(value)
		files["d/"+dir+"/a.parquet"] = string(parquet)
		files[deltaCommit(1)] += fmt.Sprintf(`{"add": {"path": %q, "size": %d, "partitionValues": {"k": %q}}}`,
			url.PathEscape(dir)+"/a.parquet", len(parquet), value)
	}
	return files
}

func deltaCommit(version int) string { return fmt.Sprintf("d/_delta_log/%020d.json", version) }

// writeFiles returns a new directory with some files.
func writeFiles(t *testing.T, files map[string]string) string {
	tree, dir := fstest.MapFS{}, t.TempDir()
	for name, content := range files {
		tree[name] = &fstest.MapFile{Data: []byte(content)}
	}
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	return dir
}

// readDeltaAtNode reads the table of deltaFiles through a node that may read nothing else.
func readDeltaAtNode(t *testing.T, table string) {
	client := ServeTo(t, OpenEngine(t, engine.Options{}), remote.ServeOptions{Files: []string{table}})
	ask := asker(t, client, table)
	const values = "\n'..'\n'5%'\n'a/../b'\n"
	ask("SELECT k FROM delta_scan('@', from_node=true) ORDER BY k", values)
	ask("LOAD '@' INTO a WITH (from_node=true)", "3 rows")
	ask("SELECT k FROM a ORDER BY k", values)
	ask("LOAD '@/' INTO a WITH (from_all=true, append=true)", "3 rows")
	ask("LOAD '@/k=gone' INTO b WITH (from_node=true)", "files of a Delta table")
	ask("LOAD '@/*/*.parquet' INTO c WITH (from_node=true)", "4 rows")
}

func TestANodeLoadsWhatItQueries(t *testing.T) {
	files := deltaFiles(t)
	readDeltaAtNode(t, writeFiles(t, files)+"/d")
	serveBucket(t, "", files)
	readDeltaAtNode(t, "s3://data/d")
}

func TestDeltaAsksForEachFileOnce(t *testing.T) {
	files := deltaFiles(t)
	s := serveBucket(t, "", files)
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data/d")
	locked := func(f func()) {
		s.mu.Lock()
		defer s.mu.Unlock()
		f()
	}
	checkRequests := func(prefix string) {
		for key, n := range s.gets {
			if n > 1 && strings.HasPrefix(key, prefix) {
				t.Errorf("%d requests for %s", n, key)
			}
		}
	}
	const query = "SELECT SUM(n) FROM delta_scan('@')"
	ask(query, "\n21\n")
	ask(query, "\n21\n")
	locked(func() { checkRequests("d/") })
	for commit, want := range map[string]string{
		`{"add": {"path": "k=gone/a.parquet", "size": 1}}`:       "\n28\n",
		`{"add": {"path": "k=gone/a.parquet", "size": 9000000}}`: "\n28\n",
		`{"add": {"path": "lost.parquet", "size": 300}}`:         "lost.parquet: file does not exist",
	} {
		locked(func() {
			files[deltaCommit(3)] = commit
			delete(s.gets, deltaCommit(3))
		})
		ask(query, want)
	}
	ask(query+" AT (VERSION => 2)", "\n21\n")
	locked(func() { checkRequests("d/_delta_log/") })
}

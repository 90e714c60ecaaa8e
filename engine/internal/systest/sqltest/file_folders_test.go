package sqltest

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tables/access"
)

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, q engine.Querier, text, want string) {
	t.Helper()
	if got := Text(t, q, text, false); !strings.Contains(AsOnUnix(got), AsOnUnix(want)) {
		t.Errorf("%s: %.600s\nwant %s", text, got, want)
	}
}

func TestAClientQueriesFilesBelowTheFoldersOfTheNode(t *testing.T) {
	top := t.TempDir()
	first, dir := filepath.Join(top, "first"), filepath.Join(top, "open")
	e := OpenEngine(t, engine.Options{})
	put(t, first+"/b.csv", "k\n7\n")
	put(t, top+"/closed.csv", "k\n666\n")
	odd := "why?#@.csv"
	if runtime.GOOS == "windows" {
		odd = "why#@.csv"
	}
	put(t, dir+"/"+odd, "k\n1\n")
	put(t, dir+"/t/y=1/a.csv", "k\n2\n")
	put(t, dir+"/t/y=2/a.csv", "k\n4\n")
	put(t, dir+"/delta/_delta_log/00000000000000000000.json", `{"protocol": {"minReaderVersion": 1}}
{"metaData": {"schemaString": "{\"fields\": [{\"name\": \"k\", \"type\": \"long\"}]}"}}
{"add": {"path": "a.parquet"}}`)
	for _, name := range []string{"a.parquet", "b.parquet", "a.arrow", "a.jsonl", "a.csv.gz"} {
		contains(t, e, "COPY (SELECT 8 AS k) TO '"+dir+"/delta/"+name+"'", "written")
	}
	c := ServeTo(t, e, remote.ServeOptions{Files: []string{first, dir}})
	for _, name := range []string{odd, "t", "t/", "t/*/*.csv", "**/a.csv", "delta", "delta/*.parquet", "delta/a.arrow", "delta/a.jsonl", "delta/a.csv.gz"} {
		want := Text(t, e, "FROM '"+dir+"/"+name+"'", false)
		contains(t, c, "FROM read_parquet('"+dir+"/"+name+"', from_node=true)", want)
		if strings.Contains(want, "error") {
			t.Error(want)
		}
		contains(t, c, "FROM read_csv('"+name+"', from_all=true)", strings.ReplaceAll(AsOnUnix(want), AsOnUnix(dir)+"/", ""))
	}
	contains(t, c, "SELECT filename FROM read_csv('t', filename=true, from_node=true) WHERE y = 1", "'t/y=1/a.csv'")
	contains(t, c, "SELECT SUM(k) FROM read_csv(['b.csv', 't/y=1/a.csv'], from_node=true)", "\n9\n")
	contains(t, c, "CREATE VIEW v AS FROM read_csv('b.csv', from_node=true)", "created")
	contains(t, c, "FROM v", "\n7\n")
	put(t, first+"/b.csv", "k\n6\n")
	contains(t, c, "FROM v", "\n6\n")

	contains(t, c, "FROM 'b.csv'", "from_node=true")
	contains(t, c, "FROM read_csv('b.csv', from_node=true), read_csv('b.csv')", "from_node=true")
	contains(t, c, "FROM read_csv('none.csv', from_node=true)", "open none.csv: there is no such file below")
	for _, name := range []string{"../closed.csv", top + "/closed.csv", top + "/*.csv", dir + "/../*.csv"} {
		contains(t, c, "FROM read_csv('"+name+"', from_node=true)", "it is not below a folder")
	}
	_ = os.Symlink("../../../closed.csv", dir+"/t/y=1/link.csv") // Wine makes none, and returns no error
	if _, err := os.Readlink(dir + "/t/y=1/link.csv"); err == nil {
		for _, name := range []string{"t/y=1/link.csv", "t", "t/**/*.csv"} {
			contains(t, c, "FROM read_csv('"+name+"', from_node=true)", "escapes")
		}
	}
	contains(t, ServeTo(t, e, remote.ServeOptions{}), "FROM v", "reads none of its files")

	reader := statement.NewSession(Core(e).Core)
	reader.Client, reader.Memory = &statement.Client{Folders: []string{first}}, Core(e).Memory
	if _, err := reader.Fields(t.Context(), "FROM v", nil); !errors.Is(err, access.ErrDenied) {
		t.Errorf("a client that may not write gets %v", err)
	}
	reader.Principal = statement.WriteToken
	if _, err := reader.Fields(t.Context(), "FROM v", nil); err != nil {
		t.Error(err)
	}
	if _, err := reader.Fields(engine.ReadOnly(t.Context()), "FROM v", nil); err == nil {
		t.Error("a statement that may read only tables reads a file")
	}
}

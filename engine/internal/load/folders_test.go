package load_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/input"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// tree makes a directory that clients may read, reached through a link, next to one that they may
// not.
func tree(t *testing.T) (allowed, secret string) {
	t.Helper()
	dir := t.TempDir()
	allowed, secret = filepath.Join(dir, "data"), filepath.Join(dir, "secret.sor")
	for _, folder := range []string{"real/sub", "data2", "database"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for name, text := range map[string]string{
		"secret.sor": "<13>\n", "real/a.sor": "<11>\n", "real/sub/b.sor": "<2>\n", "data2/c.sor": "<3>\n", "data2/a.sor": "<4>\n", "database/d.sor": "<13>\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, to := range map[string]string{
		"data": "real", "real/inside.sor": "sub/b.sor", "real/up.sor": "../secret.sor", "real/absolute.sor": secret, "real/out": "..",
		"real/sub/back.sor": "../a.sor", "real/broken.sor": "nothing.sor",
	} {
		Symlink(t, to, filepath.Join(dir, name))
	}
	return allowed, secret
}

func TestClientsReadBelowTheFoldersOnly(t *testing.T) {
	allowed, secret := tree(t)
	second := filepath.Join(filepath.Dir(allowed), "data2")
	nodes := OpenNodes(t, 2, 1, Options{Threads: 1})
	for _, e := range nodes {
		Core(e).RangeBytes, Core(e).Folders = 1, nil
	}
	c := ServeTo(t, nodes[0], ServeOptions{Files: []string{allowed, second}})
	for _, test := range []struct{ path, value, err string }{
		{"a.sor", "11", ""},
		{"sub/b.sor", "2", ""},
		{"./sub/../a.sor", "11", ""},
		{"c.sor", "3", ""},
		{"inside.sor", "2", ""},
		{"sub/back.sor", "11", ""},
		{allowed + "/a.sor", "11", ""},
		{filepath.Dir(allowed) + "/real/sub/b.sor", "2", ""},
		{second + "/a.sor", "4", ""},
		{secret, "", "it is not below a folder"},
		{"../secret.sor", "", "it is not below a folder"},
		{"sub/../../secret.sor", "", "it is not below a folder"},
		{allowed + "/../secret.sor", "", "it is not below a folder"},
		{allowed + "base/d.sor", "", "it is not below a folder"},
		{"/etc/passwd", "", "it is not below a folder"},
		{"up.sor", "", "escapes"},
		{"absolute.sor", "", "escapes"},
		{"out/secret.sor", "", "escapes"},
		{"out/real/a.sor", "", "escapes"},
		{"broken.sor", "", "there is no such file below " + allowed},
		{"none.sor", "", "there is no such file below " + allowed},
		{"a.sor/x", "", "a.sor/x"},
		{"sub", "2", ""},
		{"sub/b.*", "2", ""},
		{".", "", "escapes"},
		{"", "", "it is a directory"},
	} {
		_, err := c.Query(t.Context(), "LOAD '"+test.path+"' INTO t WITH (from_node=true)")
		if test.err != "" {
			if err == nil || !strings.Contains(err.Error(), test.err) || !strings.Contains(err.Error(), "line 1, column") {
				t.Errorf("%s: error is %v", test.path, err)
			}
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", test.path, err)
			continue
		}
		if got := RowsOf(t, c, "SELECT c0 FROM t")[0][0].String(); got != test.value {
			t.Errorf("%s has %s, not %s", test.path, got, test.value)
		}
		RowsOf(t, c, "DROP TABLE t")
	}
	if _, err := nodes[0].Query(t.Context(), "LOAD '"+secret+"' INTO own WITH (from_node=true)"); err != nil {
		t.Errorf("a statement of this process's own: %v", err)
	}
	closed := ServeTo(t, nodes[0], ServeOptions{})
	for _, option := range []string{"from_node=true", "from_all=true"} {
		if _, err := closed.Query(t.Context(), "LOAD 'a.sor' INTO t WITH ("+option+")"); !errors.Is(err, OptionError("Files")) {
			t.Errorf("without folders: error is %v", err)
		}
	}
	for _, files := range []string{secret, filepath.Join(allowed, "none")} {
		if _, err := input.NewFolders([]string{files}); err == nil || !strings.Contains(err.Error(), files) {
			t.Errorf("%s is a folder: %v", files, err)
		}
	}
}

// Each node reads its part of a file below its own directories. It looks for a relative path of a
// client there.
func TestNodesReadRangesBelowTheirFoldersOnly(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	text := strings.Repeat("<1>\n", 300)
	var paths []string
	for _, e := range nodes {
		path := WriteFile(t, "t.sor", text)
		Core(e).RangeBytes, Core(e).Folders = 1, input.Folders{filepath.Dir(path)}
		paths = append(paths, path)
	}
	c := ServeTo(t, nodes[0], ServeOptions{Files: Core(nodes[0]).Folders})
	RowsOf(t, c, "LOAD 't.sor' INTO t WITH (from_all=true)")
	if got := RowsOf(t, c, "SELECT SUM(c0) FROM t")[0][0].Int; got != 300 {
		t.Errorf("the sum is %d", got)
	}
	RowsOf(t, c, "LOAD '*.sor' INTO matched WITH (from_all=true)")
	for _, q := range []Querier{c, nodes[0]} { // the other nodes do not allow that path
		if _, err := q.Query(t.Context(), "LOAD '"+paths[0]+"' INTO u WITH (from_all=true)"); err == nil || !strings.Contains(err.Error(), "it is not below a folder") {
			t.Errorf("error is %v", err)
		}
	}
	Core(nodes[2]).Folders = nil
	if _, err := c.Query(t.Context(), "LOAD 't.sor' INTO u WITH (from_all=true)"); err == nil || !strings.Contains(err.Error(), "node2") || !errors.Is(err, OptionError("Files")) {
		t.Errorf("error is %v", err)
	}
}

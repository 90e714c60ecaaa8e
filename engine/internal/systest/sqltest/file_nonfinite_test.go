package sqltest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestInfinityInAFileWarns(t *testing.T) {
	dir, nodes := t.TempDir(), OpenNodes(t, 3, 2, Options{})
	if err := os.CopyFS(dir, os.DirFS("testdata/nonfinite")); err != nil {
		t.Fatal(err)
	}
	for _, e := range nodes {
		Core(e).Folders = []string{dir}
		Core(e).ShareFilesAlways()
	}
	for _, name := range []string{"f.parquet", "f.arrow"} {
		path := filepath.Join(dir, name)
		if err := os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour)); err != nil { // so that it is cached
			t.Fatal(err)
		}
		for _, e := range append([]*Engine{OpenEngine(t, Options{})}, nodes...) {
			Expect(t, e, strings.ReplaceAll(`
				SELECT SUM(x) FROM '@' => warning: x: a FLOAT is NULL for
				SELECT COUNT(*) FROM '@' WHERE x > 100 => warning: 1 value, Infinity
				SELECT MAX(x) FROM '@' => warning: 1 value, Infinity
				SELECT l FROM '@' => warning: 2 values, such as Infinity
				SELECT s.m FROM '@' => warning: 1 value, Infinity
				CREATE TABLE c AS SELECT x FROM '@' => warning: 1 value, Infinity
				LOAD '@' INTO t => warning: l: a FLOAT is NULL for 2 values
				DROP TABLE c, t`, "@", path))
			rows := openRows(t, e, "SELECT finite FROM '"+path+"'")
			ReadAll(t, rows, nil)
			if w := rows.Warnings(); w != nil {
				t.Errorf("%s: another column warns: %q", name, w)
			}
		}
	}
}

package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestDirectoriesOfEarlierFormats runs the scripts in testdata/formats, each on a copy of the
// directory beside it. The shell of an earlier version made these, in part as the node of a
// cluster. Besides what TestSuite has there is
//
//	open [read-only]   the directory is closed and opened again
func TestDirectoriesOfEarlierFormats(t *testing.T) {
	scripts, err := filepath.Glob("testdata/formats/*.txt")
	if err != nil || len(scripts) != 19 {
		t.Fatal(scripts, err)
	}
	for _, path := range scripts {
		t.Run(filepath.Base(path), func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			if err := os.CopyFS(dir, os.DirFS(path[:len(path)-len(".txt")])); err != nil {
				t.Fatal(err)
			}
			var e *Engine
			s := &suite{}
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				if d.Cmd != "open" {
					return s.run(t, d)
				}
				if e != nil {
					if err := e.Close(); err != nil {
						t.Fatal(err)
					}
				}
				e = OpenEngine(t, Options{Dir: dir, ReadOnly: d.HasArg("read-only")})
				s.engine = e
				return ""
			})
		})
	}
}

// TestDirectoriesOfEarlierFormatsGetALog deletes from every table and alters it.
func TestDirectoriesOfEarlierFormatsGetALog(t *testing.T) {
	for _, format := range []string{"1", "2", "3", "4", "4-segments", "5", "5-segments", "6-texts", "7", "8"} {
		t.Run(format, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			if err := os.CopyFS(dir, os.DirFS("testdata/formats/"+format)); err != nil {
				t.Fatal(err)
			}
			e, want := OpenEngine(t, Options{Dir: dir}), map[string]string{}
			run := func(stmt string) {
				if _, err := e.Exec(t.Context(), stmt); err != nil {
					t.Fatalf("%s: %v", stmt, err)
				}
			}
			for _, table := range TablesOf(t, e) {
				if table.View != "" {
					continue
				}
				columns, _ := QueryAll(t, e, "SELECT * FROM "+table.Name+" LIMIT 0")
				first := fmt.Sprintf("%q IS NOT DISTINCT FROM (SELECT MIN(%[1]q) FROM %s)", columns[0].Name, table.Name)
				want[table.Name] = Text(t, e, "SELECT *, 7 AS added FROM "+table.Name+" WHERE NOT ("+first+")", true)
				run("DELETE FROM " + table.Name + " WHERE " + first)
				run("ALTER TABLE " + table.Name + " ADD COLUMN added INT DEFAULT 7")
			}
			for _, node := range []string{"format 11", "format 9"} {
				if err := e.Close(); err != nil {
					t.Fatal(err)
				}
				if b, err := os.ReadFile(filepath.Join(dir, "eau2.node")); !strings.Contains(string(b), node) {
					t.Errorf("%v: the node file is %s", err, b)
				}
				e = OpenEngine(t, Options{Dir: dir})
				for name, rows := range want {
					if got := Text(t, e, "SELECT * FROM "+name, true); got != rows {
						t.Errorf("in %s, %s has\n%.500s\nwant\n%.500s", node, name, got, rows)
					}
				}
				run("VACUUM")
			}
		})
	}
}

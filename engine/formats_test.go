package engine_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/datadriven"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

// TestDirectoriesOfEarlierFormats runs the scripts in testdata/formats, each on a copy of the
// directory beside it. The shell of an earlier version made these, in part as the node of a
// cluster. Besides what TestSuite has there is
//
//	open [read-only]   the directory is closed and opened again
func TestDirectoriesOfEarlierFormats(t *testing.T) {
	scripts, err := filepath.Glob("testdata/formats/*.txt")
	if err != nil || len(scripts) != 9 {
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

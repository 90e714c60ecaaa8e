package load_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// zipOf writes a directory with COPY, and returns the path of an archive of it.
func zipOf(t *testing.T, e *engine.Engine, rows, options string) string {
	dir := filepath.Join(t.TempDir(), "d")
	Text(t, e, fmt.Sprintf("COPY (%s) TO '%s' (%s)", rows, dir, options), false)
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := z.AddFS(os.DirFS(filepath.Dir(dir))); err != nil {
		t.Fatal(err)
	}
	z.Close()
	return WriteFile(t, "a.zip", b.String())
}

func TestArchivesAsTables(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, engine.Options{})
	e := nodes[0]
	client := ServeTo(t, e, remote.ServeOptions{})
	for i, options := range []string{"FORMAT csv", "FORMAT parquet", "FORMAT jsonl, PARTITION_BY k", "FORMAT parquet, PARTITION_BY k"} {
		path := zipOf(t, e, "SELECT i, i % 3 AS k FROM RANGE(100) i", options)
		Text(t, e, fmt.Sprintf("LOAD '%s' INTO together%d WITH (from_all=true)", path, i), false)
		Text(t, client, fmt.Sprintf("LOAD '%s' INTO sent%d", path, i), false)
		for _, from := range []string{"'" + path + "'", "'" + filepath.Dir(path) + "/*.zip'", fmt.Sprint("together", i), fmt.Sprint("sent", i)} {
			if got := Text(t, e, "SELECT COUNT(*), SUM(i) FROM "+from+" WHERE k = 1", false); !strings.HasSuffix(got, "\n33 | 1617\n") {
				t.Errorf("%s, %s: %s", options, from, got)
			}
		}
	}
}

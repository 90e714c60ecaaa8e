package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// expectScript runs a script of testdata/loading, in which @ is a folder with some files.
func expectScript(t *testing.T, q Querier, name, dir string) {
	t.Helper()
	if err := os.CopyFS(dir, os.DirFS("testdata/loading")); err != nil {
		t.Fatal(err)
	}
	script, err := os.ReadFile(filepath.Join(dir, name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	RunAll(t, q, "SET dialect = duckdb")
	Expect(t, q, strings.ReplaceAll(strings.TrimSpace(string(script)), "@", dir))
}

func TestLoading(t *testing.T) {
	for _, name := range []string{"casts", "mismatches", "rejects", "columns", "words"} {
		t.Run(name, func(t *testing.T) { expectScript(t, OpenEngine(t, Options{}), name, t.TempDir()) })
	}
}

func TestLoadingByAClient(t *testing.T) {
	expectScript(t, ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{}), "columns", t.TempDir())
}

func TestLoadingOfManyChunks(t *testing.T) {
	var text strings.Builder
	text.WriteString("id,ok,n,at\n")
	for i := 1; i <= 6000; i++ {
		month := 1
		if i%1000 == 0 {
			month = 13
		}
		fmt.Fprintf(&text, "%d,t,5.0,2024-%02d-05 10:00:00\n", i, month)
	}
	for _, n := range []int{1, 3} {
		dir, nodes := filepath.Dir(WriteFile(t, "many.csv", text.String())), OpenNodes(t, n, 1, Options{Threads: 2})
		for _, e := range nodes {
			Core(e).RangeBytes, Core(e).ChunkRows, Core(e).Folders = 1, 400, []string{dir}
			Core(e).ShareFilesAlways()
		}
		expectScript(t, nodes[0], "chunks", dir)
	}
}

//go:build unix

package source_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	_ "github.com/eau2db/eau2/engine/xlsx"
	"github.com/eau2db/eau2/sor"
)

const manyFiles = 150 // more than LimitOpenFiles allows

// contentOf returns a file with an extension, which has the numbers 1 to 3.
func contentOf(t *testing.T, extension string) []byte {
	plain, isPacked := strings.CutSuffix(extension, ".gz")
	path := filepath.Join(t.TempDir(), "f."+plain)
	RowsOf(t, OpenEngine(t, engine.Options{}), "COPY (SELECT i AS n, 'x' AS s FROM RANGE(1, 4) r(i)) TO '"+path+"'")
	content, err := os.ReadFile(path)
	if err == nil && isPacked {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, err = w.Write(content)
		err, content = errors.Join(err, w.Close()), b.Bytes()
	}
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// writeMany fills a new directory with such files.
func writeMany(t *testing.T, extension string) (dir string, paths []string) {
	dir, content := t.TempDir(), contentOf(t, extension)
	for i := range manyFiles {
		paths = append(paths, fmt.Sprintf("%s/%03d.%s", dir, i, extension))
		if err := os.WriteFile(paths[i], content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir, paths
}

func TestMoreFilesThanCanBeOpen(t *testing.T) {
	LimitOpenFiles(t)
	for _, extension := range []string{"sor", "csv", "csv.gz", "jsonl", "parquet", "parquet.gz", "arrow", "xlsx"} {
		t.Run(extension, func(t *testing.T) {
			dir, _ := writeMany(t, extension)
			e := OpenEngine(t, engine.Options{})
			for _, q := range []engine.Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
				Expect(t, q, strings.ReplaceAll(`SELECT SUM(n) FROM @ f(n) => 900
					LOAD @ INTO t
					INSERT INTO t FROM @
					SELECT SUM(n) FROM t AS f(n) => 1800
					DROP TABLE t`, "@", "'"+dir+"/*."+extension+"'"))
			}
		})
	}
}

func TestOtherWaysToMoreFilesThanCanBeOpen(t *testing.T) {
	LimitOpenFiles(t)
	dir, paths := writeMany(t, "csv")
	e := OpenEngine(t, engine.Options{})
	if _, err := e.LoadLines(t.Context(), "lines", paths...); err != nil {
		t.Error(err)
	}
	var archive bytes.Buffer
	z, content := zip.NewWriter(&archive), contentOf(t, "parquet")
	for i := range manyFiles {
		w, _ := z.Create(fmt.Sprint(i, ".parquet")) // Close returns the errors
		_, _ = w.Write(content)
	}
	if err := errors.Join(z.Close(), os.WriteFile(dir+"/a.zip", archive.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	Expect(t, e, strings.ReplaceAll(`SELECT COUNT(*) FROM lines => 600
		SELECT SUM(n) FROM '@/a.zip' => 900
		COPY (SELECT i, i AS k FROM RANGE(150) r(i)) TO '@/parts' (FORMAT parquet, PARTITION_BY k)
		SELECT SUM(i), SUM(k) FROM '@/parts' => 11175 11175
		SELECT SUM(i) FROM read_parquet((SELECT LIST(file) FROM glob('@/parts/*/*'))) => 11175`, "@", dir))
	Expect(t, ServeTo(t, e, remote.ServeOptions{Files: []string{dir}}),
		`SELECT SUM(n) FROM read_csv('*.csv', from_node = true) => 900`)
}

func TestCachedFilesAreFoundFromAnotherWorkingDirectory(t *testing.T) {
	LimitOpenFiles(t)
	dir, _ := writeMany(t, "parquet")
	WaitFor(t, func() bool {
		stamp, err := sor.StampOf(dir)
		return err == nil && stamp.Settled()
	})
	e := OpenEngine(t, engine.Options{})
	t.Chdir(dir)
	Expect(t, e, "SELECT COUNT(*) FROM '*.parquet' => 450")
	t.Chdir(t.TempDir())
	Expect(t, e, "SELECT SUM(n) FROM '"+dir+"/*.parquet' => 900")
}

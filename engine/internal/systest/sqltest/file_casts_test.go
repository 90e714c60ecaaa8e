package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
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

func TestReadersKeepValues(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"blobs.csv":  "k,b\n1,\\x0012\n2,\\x1234\n",
		"wide.csv":   "n,f,l\n3000000000,16777217,[300]\n",
		"odd.csv":    "k,d,u\n1,2024-13-45,zz\n2,soon,yy\n",
		"texts.json": `{"a":"[INFO] hi"}` + "\n" + `{"a":"{name}"}` + "\n" + `{"a":"[\"x\"]"}` + "\n",
		"na.csv":     "k,s\n1,\"NA\"\n2,x\n",
		"rows.csv":   "a,b\nx,1,2\nx,3,4\n",
		"marks.csv":  "a,b,c\n1,#fff,3\n2,C# x,4\n3,y,5 # one, two\n",
		"last.csv":   "a,b,c\n1,2,x\n3,4,C#\n",
		"item.csv":   "a,b\n1,x\n2,Item # 4\n",
		"ba.csv":     "b,a\n,\nx,y\n",
		"m1.csv":     "a,b\n1,NA\n",
		"m2.csv":     "a,b\n1,y\nr,NA\n",
	}), `
		SELECT hex(b) FROM read_csv('blobs.csv', types = 'b BLOB') => 0012; 1234
		FROM read_csv('blobs.csv', types = 'b BLOB') => warning: read it as VARCHAR
		SELECT hex(b::BLOB) FROM read_csv('blobs.csv', types = 'b VARCHAR') => 003132; 123334
		LOAD 'wide.csv' INTO wide (n INT, f FLOAT, l TINYINT[])
		SELECT n, f, l[1] FROM wide => 3000000000 16777217.0 300
		SELECT json_type(a) FROM read_json('texts.json', columns = {a: 'JSON'}) => VARCHAR; VARCHAR; ARRAY
		FROM read_csv('na.csv', nullstr = 'NA') => warning: allow_quoted_nulls
		SELECT a FROM 'rows.csv' => 1; 3
		FROM read_csv('marks.csv', comment = '#') => 1 #fff 3; 2 C# x 4; 3 y 5
		FROM read_csv('last.csv', comment = '#') => warning: line 3 of last.csv: a comment
		FROM read_csv('item.csv', comment = '#') => warning: line 3 of item.csv: a comment
		CREATE TABLE u (a TEXT, b TEXT)
		COPY u (a, b) FROM 'ba.csv' (HEADER, FORCE_NOT_NULL (a))
		SELECT count(a), count(b) FROM u => 2 1
		FROM read_csv('m?.csv', types = 'a INT', store_rejects = true, nullstr = 'NA') => warning: m2.csv:3
		SET dialect = standard
		SELECT count(s) FROM read_csv('na.csv', nullstr = 'NA') => 2
		LOAD 'odd.csv' INTO odd (k INT, d DATE, u UUID)
		SELECT d, u FROM odd => 2024-13-45 zz; soon yy
		SELECT d, u FROM read_csv('odd.csv', types = 'd DATE, u UUID') => 2024-13-45 zz; soon yy
		COPY (SELECT 'x' a UNION ALL SELECT '1') TO 'x.parquet'
		CREATE TABLE t (a INT)
		COPY t FROM 'x.parquet' => warning: became NULL in 1 row`)
}

func TestOddTimesAmongManyOfOneFormAreCast(t *testing.T) {
	usual := strings.Repeat("1,\n1,2024-01-05 10:00:00\n1,2024-01-05 10:00:00.5\n", 2000)
	text := "k,ts\n" + usual + "2,2024-02-30 10:00:00\n" + usual + "3,2024-01-05 10:00:00+02\n" + usual
	Expect(t, amongFiles(t, map[string]string{"t.csv": text}), `
		LOAD 't.csv' INTO t (k INT, ts TIMESTAMP) => warning: 2024-02-30
		SELECT count(*), count(ts), count(DISTINCT ts) FROM t => 18002 12001 2
		LOAD 't.csv' INTO d (k INT, ts DATE)
		SELECT count(ts), max(ts) FROM d => 12001 2024-01-05`)
}

func TestPlaceholdersAreNullInExpressions(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{"t.csv": "i,d\n1,2024-01-01\n2,NA\n3,2024-01-03\n"}), `
		LOAD 't.csv' INTO t
		SELECT i FROM t WHERE CASE WHEN i > 0 THEN d END IS NULL => 2
		SELECT i FROM t WHERE coalesce(d, d) IS NULL => 2
		SELECT i FROM t WHERE (SELECT d IS NULL) => 2
		SELECT (SELECT d FROM t WHERE i = 2) IS NULL => true
		SELECT lag(d) OVER (ORDER BY i) IS NULL FROM t ORDER BY i => true; false; true`)
}

func TestRejectsHaveTheirLinesAsWritten(t *testing.T) {
	files := map[string]string{
		"1.csv": "a,b\r\n1,\"two\nlines\"\r\n#c\r\nx,NA\r\n2,z\r\ny,NA",
		"2.csv": "b,a\nq,1\nNA,z\n",
	}
	for source, want := range map[string]string{
		"'1.csv'":                       "5 x,NA; 7 y,NA",
		"'?.csv'":                       "3 NA,z; 5 x,NA; 7 y,NA",
		"'?.csv', union_by_name = true": "3 NA,z; 5 x,NA; 7 y,NA",
	} {
		Expect(t, amongFiles(t, files), `
			FROM read_csv(`+source+`, types = 'a INT', nullstr = 'NA', comment = '#', store_rejects = true)
			SELECT line, csv_line FROM reject_errors ORDER BY line => `+want)
	}
}

package memory

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// longValues are expressions of about 50 KB for row i.
var longValues = map[string]string{
	"distinct": "REPEAT('w' || LPAD(i::TEXT, 9, '0'), 5000)",
	"repeated": "REPEAT('w' || LPAD((i % 3)::TEXT, 9, '0'), 5000)",
	"lists":    "RANGE(1000000 + i, 1006000 + i)",
}

// withLargeChunk returns an engine whose table t has a chunk of 30 MB, made with more memory. value
// is its column v.
func withLargeChunk(t *testing.T, value string, o Options) *Engine {
	t.Helper()
	o.Dir = t.TempDir()
	e := OpenEngine(t, Options{Dir: o.Dir, Threads: 2, Memory: 2 << 30})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, i AS n, "+value+" AS v FROM RANGE(600) r(i)")
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	return OpenEngine(t, o)
}

func chunksOf(t *testing.T, e *Engine, table string) int {
	t.Helper()
	stored, err := Core(e).Node.Table(t.Context(), table)
	if err != nil {
		t.Fatal(err)
	}
	defer stored.Release()
	return stored.Chunks()
}

func TestLongValuesAreWrittenInParts(t *testing.T) {
	for i, shape := range []string{"distinct", "repeated", "lists"} {
		for j, threads := range []int{2, 64} {
			if !InShare(i+j, 3, 2) {
				continue
			}
			t.Run(fmt.Sprint(shape, threads), func(t *testing.T) {
				e := withLargeChunk(t, longValues[shape], Options{Threads: threads, Memory: 20 << 20})
				check := "v = " + longValues[shape]
				if shape == "lists" { // to compare all elements would take long
					check = "LEN(v) = 6000 AND v[6000] = 1005999 + i"
				}
				Expect(t, e, strings.NewReplacer("CHECK", check, "VALUE", longValues[shape]).Replace(`
					CREATE TABLE copied AS FROM t
					INSERT INTO copied FROM t WHERE i % 4 = 0
					SELECT COUNT_IF(CHECK) FROM copied => 750
					UPDATE t SET n = -i WHERE i % 6 > 0
					SELECT COUNT_IF(CHECK), COUNT_IF(n = -i), COUNT(DISTINCT i) FROM t => 600 501 600
					UPDATE t SET v = NULL WHERE i < 300
					MERGE INTO t USING RANGE(300) r(j) ON i = j WHEN MATCHED THEN UPDATE SET v = VALUE
					VACUUM t
					SELECT COUNT_IF(CHECK) FROM t => 600`))
			})
		}
	}
}

// The constant is in memory once, but the table gets it for each row.
func TestAnUpdateCountsAConstantForEachRow(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 16 << 20})
	Expect(t, e, `
		CREATE TABLE t AS SELECT i, '' AS v FROM RANGE(1000) r(i)
		UPDATE t SET v = REPEAT('long ', 6000)
		SELECT SUM(LENGTH(v)) FROM t => 30000000`)
	if n := chunksOf(t, e, "t"); n < 8 {
		t.Errorf("30 MB are in %d chunks", n)
	}
}

// The last string is too long for a dictionary, so all others of its chunk become plain.
func TestCodesThatBecomePlainFitTheBudget(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 16 << 20})
	Expect(t, e, `
		CREATE TABLE t AS SELECT i, REPEAT('x', 1000) || i % 2 AS v FROM RANGE(30000) r(i)
		CREATE TABLE u AS FROM t UNION ALL SELECT -1, REPEAT('y', 2000)
		SELECT SUM(LENGTH(v)) FROM u => 30032000`)
	if n := chunksOf(t, e, "u"); n < 8 {
		t.Errorf("30 MB are in %d chunks", n)
	}
}

func TestABackupCutsChunksThatAreTooLarge(t *testing.T) {
	value, dir := longValues["distinct"], t.TempDir()
	e := withLargeChunk(t, value, Options{Threads: 2, Memory: 2 << 30})
	RunAll(t, e, "DELETE FROM t WHERE i = 7")
	backUp := func(suffix string) {
		RunAll(t, e, "BACKUP TO '"+filepath.Join(dir, "to"+suffix)+"'")
		RunAll(t, e, "BACKUP INTO '"+filepath.Join(dir, "into"+suffix)+"'")
	}
	backUp("-whole")
	e = withLargeChunk(t, value, Options{Threads: 2, Memory: 20 << 20})
	RunAll(t, e, "DELETE FROM t WHERE i = 7")
	backUp("-cut")
	for _, place := range []string{"to-whole", "into-whole", "to-cut", "into-cut"} {
		memory := int64(20 << 20)
		if strings.HasSuffix(place, "-cut") {
			memory = 2 << 30
		}
		e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: memory})
		RunAll(t, e, "RESTORE ALL FROM '"+filepath.Join(dir, place)+"'")
		Expect(t, e, "SELECT COUNT(DISTINCT i), COUNT_IF(v = "+value+") FROM t => 599 599")
		if n := chunksOf(t, e, "t"); n < 2 {
			t.Errorf("%s: %d chunks", place, n)
		}
	}
}

// More threads than the budget has room for must not make the chunks smaller.
func TestALoadHasOnlyTheWorkersThatFit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rows.csv")
	chunks := map[int]int{}
	for _, threads := range []int{2, 64} {
		e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: threads, Memory: 32 << 20})
		RunAll(t, e, "COPY (SELECT i, 'row ' || i AS s FROM RANGE(300000) r(i)) TO '"+path+"'")
		RunAll(t, e, "LOAD '"+path+"' INTO t")
		chunks[threads] = chunksOf(t, e, "t")
	}
	if chunks[64] != chunks[2] {
		t.Errorf("chunks by threads: %v", chunks)
	}
}

func TestCopyWritesLongValuesInEachFormat(t *testing.T) {
	value := longValues["distinct"]
	e := withLargeChunk(t, value, Options{Threads: 64, Memory: 32 << 20})
	for _, name := range []string{"t.csv.gz", "t.jsonl.zst", "t.sor", "t.parquet", "t.arrow"} {
		path := filepath.Join(t.TempDir(), name)
		RunAll(t, e, "COPY t TO '"+path+"'")
		reader := OpenEngine(t, Options{Threads: 2})
		Expect(t, reader, "SELECT COUNT_IF(v = "+value+") FROM '"+path+"' f(i, n, v) => 600")
		if name == "t.parquet" {
			Expect(t, reader, "SELECT COUNT(DISTINCT row_group_id) > 1 FROM parquet_metadata('"+path+"') => true")
		}
	}
}

// A backup must not cut the chunks that its own budget has made: a DELETE would shift their parts.
func TestABackupAfterADeleteStaysSmall(t *testing.T) {
	e, place := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 64 << 20}), t.TempDir()
	columns := ""
	for k := range 10 {
		columns += fmt.Sprintf(", (i + %d) * i %% 1000003 AS c%[1]d", k)
	}
	backUp := func() (bytes int64) {
		RunAll(t, e, "BACKUP INTO '"+place+"'")
		files, _ := filepath.Glob(filepath.Join(place, "*", "*")) // the pattern is valid
		for _, name := range files {
			if info, err := os.Stat(name); err == nil {
				bytes += info.Size()
			}
		}
		return bytes
	}
	RunAll(t, e, "CREATE TABLE t AS SELECT i"+columns+" FROM RANGE(131072) r(i)")
	first := backUp()
	RunAll(t, e, "DELETE FROM t WHERE i = 5")
	if added := backUp() - first; added > first/20 {
		t.Errorf("the second backup adds %d bytes to %d", added, first)
	}
}

func TestATableWriterEndsChunksOfLongTexts(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 16 << 20})
	w, err := e.Create(t.Context(), "t", []Column{{Name: "v", Type: String}})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Abort()
	texts := make([]string, 400)
	for i := range texts {
		texts[i] = strings.Repeat(fmt.Sprintf("%10d", i), 5000)
		err = errors.Join(err, w.Row(texts[i]))
	}
	if err := errors.Join(err, w.Slices(Slice("v", texts)), w.Commit(t.Context())); err != nil {
		t.Fatal(err)
	}
	Expect(t, e, "SELECT SUM(LENGTH(v)), COUNT(DISTINCT LEFT(v, 10)) FROM t => 40000000 400")
	if n := chunksOf(t, e, "t"); n < 10 {
		t.Errorf("40 MB are in %d chunks", n)
	}
}

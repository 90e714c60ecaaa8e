package sqltest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/sor"
)

// rig is a cluster whose nodes share a directory, beside a single engine.
type rig struct {
	*testing.T
	dir   string
	one   *engine.Engine
	nodes []*engine.Engine
	mesh  *cluster.Mesh

	scans  [3]atomic.Int64 // requests with a plan, by node
	before func(node int, kind string)
}

func newRig(t *testing.T, o engine.Options) *rig {
	r := &rig{T: t, dir: t.TempDir(), one: OpenEngine(t, engine.Options{}), before: func(int, string) {}}
	r.nodes, r.mesh = OpenMesh(t, len(r.scans), 2, o)
	for i, e := range r.nodes {
		Core(e).Folders, Core(e).ChunkRows = []string{r.dir}, 0
		Core(e).ShareFilesAlways()
		for kind, serve := range Handlers(e) {
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				r.before(i, kind)
				if isPlan(kind) {
					r.scans[i].Add(1)
				}
				return serve(ctx, request, out)
			})
		}
	}
	return r
}

func isPlan(kind string) bool { return strings.HasSuffix(kind, "fragment") || kind == "stage" }

// settle waits until the files are old enough to be shared.
func (r *rig) settle() {
	WaitFor(r, func() bool {
		stamp, err := sor.StampOf(r.dir + "/**")
		return err == nil && stamp.Settled()
	})
}

// check compares the answers of the cluster and the single engine, with @ for the directory. It
// returns the number of workers that took part.
func (r *rig) check(query string) (workers int) {
	r.Helper()
	query = strings.ReplaceAll(query, "@", r.dir)
	if got, want := Text(r, r.nodes[0], query, false), Text(r, r.one, query, false); got != want {
		r.Errorf("%s:\n%.800s\nwant\n%.800s", query, got, want)
	}
	for i := range r.scans {
		if r.scans[i].Swap(0) > 0 && i > 0 {
			workers++
		}
	}
	return workers
}

func (r *rig) wants(workers int, query string) {
	r.Helper()
	if got := r.check(query); got != workers {
		r.Errorf("%s: %d workers, want %d", query, got, workers)
	}
}

const header = "id,k,x,word,day,note\n"

// lines returns rows of a CSV with NULLs and empty strings.
func lines(from, to int) string {
	var b strings.Builder
	random := NewRand(uint64(from))
	for i := from; i < to; i++ {
		word := []string{"", `""`, "é", `"a,""b"""`, fmt.Sprint("w", i/700)}[random.IntN(5)]
		fmt.Fprintf(&b, "%d,%s,%.2f,%s,2024-%02d-%02d,n%x\n", i, []string{"", "1", "2", "3"}[random.IntN(4)], float64(random.IntN(999))/4, word, 1+i/1000, 1+i%28, random.Uint64())
	}
	return b.String()
}

func (r *rig) partitions() {
	for p := range 3 {
		put(r.T, fmt.Sprintf("%s/csv/p=%d/a.csv", r.dir, p), header+lines(p*2000, p*2000+2000))
	}
	contains(r.T, r.one, fmt.Sprintf("COPY (SELECT *, id // 500 AS q FROM '%s/csv') TO '%[1]s/parquet' (FORMAT parquet, PARTITION_BY (q))", r.dir), "written")
}

func TestAllNodesReadWhatOneNodeReads(t *testing.T) {
	r := newRig(t, engine.Options{})
	r.partitions()
	put(t, r.dir+"/a.csv", header+lines(0, 3000)+strings.TrimSuffix(lines(3000, 5000), "\n"))
	for _, name := range []string{"a.jsonl", "a.sor"} {
		contains(t, r.one, fmt.Sprintf("COPY (FROM '%s/a.csv') TO '%[1]s/%s'", r.dir, name), "written")
	}
	r.settle()
	for i, from := range []string{"'@/parquet'", "'@/csv'", "'@/a.csv'", "'@/a.jsonl'", "read_csv('@/csv/*/*.csv', filename=true, types='k FLOAT')"} {
		for j, query := range []string{
			"SELECT word, k, COUNT(*), SUM(x), MIN(day), MAX(note) FROM % GROUP BY ALL ORDER BY 1, 2",
			"SELECT * FROM % WHERE x = 7.25 OR id = 4999",
			"SELECT day, note FROM % WHERE day >= '2024-02-27' ORDER BY x DESC LIMIT 5",
			"SELECT COUNT(*), MAX(b.word), SUM(a.id) FROM % a JOIN % b USING (note) WHERE a.k = 1",
		} {
			if !InShare(i+j, 4, 1) {
				continue
			}
			Core(r.nodes[0]).Force++
			r.wants(2, strings.ReplaceAll(query, "%", from))
		}
		r.check("SELECT COUNT(*), MIN(id), COUNT(k), MAX(day) FROM " + from)
		r.check("SELECT id, word FROM " + from + " WHERE k = 2 LIMIT 3 OFFSET 1000")
	}
	r.wants(2, "SELECT c1, COUNT(*) FROM '@/a.sor' GROUP BY 1 ORDER BY 1")
	r.wants(2, "SELECT p, SUM(id) FROM '@/csv' WHERE p > 0 GROUP BY 1 ORDER BY 1")
	r.wants(2, "SELECT q, SUM(id) FROM '@/parquet' WHERE q > 2 GROUP BY 1 ORDER BY 1")

	client := ServeTo(t, r.nodes[0], remote.ServeOptions{Files: []string{r.dir}})
	contains(t, client, "SELECT SUM(id) FROM read_parquet('parquet', from_node=true)", "\n17997000\n")
	contains(t, client, "CREATE TABLE t AS FROM read_csv('a.csv', from_node=true)", "5,000 rows")
	contains(t, client, "SELECT COUNT(*) FROM t JOIN read_parquet('parquet', from_node=true) USING (id, day)", "\n5000\n")
	r.wants(2, "SELECT 1")
}

func TestOnlyNodesThatKeepNanosecondsShareThem(t *testing.T) {
	r := newRig(t, engine.Options{})
	text := "at\n"
	for i := range 60 {
		text += fmt.Sprintf("2024-03-01 10:30:00.%09d\n", 1+i%7*301)
	}
	put(t, r.dir+"/a.csv", text)
	contains(t, r.one, fmt.Sprintf("CREATE TABLE t AS FROM '%s/a.csv'", r.dir), "60 rows")
	contains(t, r.one, fmt.Sprintf("COPY t TO '%s/a.parquet' (typed, ROW_GROUP_SIZE 10)", r.dir), "written")
	r.settle()
	const query = "SELECT at, COUNT(*) FROM '@/a.parquet' GROUP BY 1 ORDER BY 1"
	r.wants(2, query)

	const kind = "open files"
	serve := Handlers(r.nodes[1])[kind]
	Core(r.nodes[1]).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
		var d struct {
			ID, Path string
			Version  uint64
		}
		if err := cluster.Decode(request, &d); err != nil {
			return err
		}
		d.Version ^= 1 // as an older coordinator has it
		return serve(ctx, cluster.Encode(d), out)
	})
	r.wants(0, query)
}

func TestFewGroupsOfAFileWithoutDistinctCountsAreMerged(t *testing.T) {
	r := newRig(t, engine.Options{})
	contains(t, r.one, "COPY (SELECT CHR(65 + i % 3) AS s FROM RANGE(300000) i) TO '"+r.dir+"/a.parquet'", "written")
	r.settle()
	contains(t, r.nodes[0], "EXPLAIN SELECT s, COUNT(*) FROM '"+r.dir+"/a.parquet' GROUP BY s", "Partial Aggregate")
}

func TestLaterRowsOfASharedText(t *testing.T) {
	r := newRig(t, engine.Options{})
	breaks := `7,1,1,"` + strings.Repeat("8,1,1,w,2024-01-01,n\n", 400) + "\",2024-01-01,n\n"
	cases := []struct {
		later   string
		workers int
	}{
		{"7,1.5,1,w,2024-01-01,n\n", 2},
		{"7,one,1,w,2024-01-01,n\n", 2},
		{"7,1,1,w,2024-01-01 10:00:00,n\n", 2},
		{"7,1,1,w,soon,n\n", 2},
		{"7,1\n\n", 2},
		{breaks, 0},
		{"7,1,1,w,2024-01-01,n,more\n", 0},
		{"7,1,1,\"w\"w,2024-01-01,n\n", 0},
		{"7,1,1,w\xff,2024-01-01,n\n", 0},
		{header, 0},
	}
	first, last := header+lines(0, 2500), lines(2500, 3000)
	for i, c := range cases {
		put(t, fmt.Sprint(r.dir, "/", i, ".csv"), first+c.later+last)
	}
	put(t, r.dir+"/dmy.csv", "day,n\n"+strings.Repeat("01/02/2024,1\n", 9000)+"31/01/2024,2\n")
	r.settle()
	for i, c := range cases {
		r.wants(c.workers, fmt.Sprintf("SELECT k, COUNT(*), MAX(word), MAX(day), COUNT(DISTINCT day) FROM '@/%d.csv' GROUP BY 1 ORDER BY 1", i))
	}
	r.wants(2, "SELECT MONTH(day), SUM(n) FROM '@/dmy.csv' GROUP BY 1 ORDER BY 1")
	r.wants(0, "SELECT SUM(k) FROM read_csv('@/1.csv', types='k INT')")
	r.wants(0, "SELECT SUM(k) FROM read_csv('@/1.csv', types='k INT', on_mismatch=fail)")
}

func TestDialectsOfASharedText(t *testing.T) {
	r := newRig(t, engine.Options{})
	const pad = "abcdefghijklmnopqrstuvwxyz"
	cases := []struct {
		workers                       int
		name, options, top, row, last string
	}{
		{0, "latin.csv", "", "a,b,c\n", "1,caf\xe9,@\n", "2,\xfc,x\n"},
		{2, "marked.csv", "", "\ufeffa,b,c\r\n", "1,\"x\",@\r\n", "2,y,x"},
		{2, "totals.csv", "", "c,a,b\n", "@,1,2\n", "Total,3000,6000\n"},
		{2, "comma.csv", ", decimal=','", "a;b;c\n", "1,5;€2,50;@\n", "1.250,5;€1,00;x\n"},
		{2, "zeros.csv", "", "a,b,c\n", "1,2,@\n", "007,123456789012345678901234,x\n"},
		{2, "empty.csv", "", "a,b,c\n", ",,@\n", "5,2024-01-02,x\n"},
		{0, "null.csv", ", null='NA', skip=1", "title\na,b,c\n", "1,NA,@\n", "NA,2,x\n"},
		{2, "given.csv", ", columns='a DECIMAL(9, 1), b DATE, c STRING', dates=dmy", "", "1.2,01/02/2024,@\n", "2,03/04/2024,x\n"},
		{0, "rounded.csv", ", columns='a DECIMAL(9, 1), b DATE, c STRING', dates=dmy", "", "1.25,01/02/2024,@\n", "2,03/04/2024,x\n"},
		{0, "escape.csv", "", "a,b,c\n", "1,\"x\",@\n", "2,\"y\\\"z\",x\n"},
		{0, "keys.jsonl", "", "", `{"a": 1, "b": null, "c": "@"}` + "\n", `{"a": 1.5, "b": "x", "d": 1}`},
		{0, "nested.jsonl", "", "", `{"a": 1, "b": [1], "c": "@"}` + "\n", `{"b": [1.5]}`},
	}
	for _, c := range cases {
		put(t, r.dir+"/"+c.name, c.top+strings.Repeat(strings.Replace(c.row, "@", pad, 1), 3000)+c.last)
	}
	r.settle()
	for _, c := range cases {
		r.wants(c.workers, fmt.Sprintf("SELECT *, COUNT(*) FROM read_csv('@/%s'%s) GROUP BY ALL ORDER BY ALL", c.name, c.options))
	}
}

func TestTextThatDoesNotFitTheCache(t *testing.T) {
	r := newRig(t, engine.Options{Memory: 8 << 20, Threads: 1})
	put(t, r.dir+"/a.csv", "k,s\n"+strings.Repeat("1,"+strings.Repeat("x", 40)+"\n", 4000))
	r.settle()
	r.before = func(node int, kind string) {
		if memory := Core(r.nodes[node]).Memory; isPlan(kind) && memory.Grow(8<<20, "a test") == nil { // it evicts all
			memory.Shrink(8 << 20)
		}
	}
	r.wants(2, "SELECT s, SUM(k) FROM '@/a.csv' WHERE k > 0 GROUP BY 1")
}

var sums = []string{"SELECT k, SUM(id) FROM '@/parquet' GROUP BY 1 ORDER BY 1", "SELECT k, SUM(id) FROM '@/csv' GROUP BY 1 ORDER BY 1",
	"SELECT id, note FROM '@/parquet' WHERE x < 3", "SELECT id, note FROM '@/csv' WHERE x < 3"}

func TestNodesThatSeeOtherFilesReadNone(t *testing.T) {
	r := newRig(t, engine.Options{})
	r.partitions()
	other := t.TempDir()
	put(t, r.dir+"/a.csv", header+lines(0, 3000))
	put(t, other+"/a.csv", header+strings.Replace(lines(0, 3000), "\n2222,", "\n2223,", 1))
	if info, err := os.Stat(r.dir + "/a.csv"); err != nil || os.Chtimes(other+"/a.csv", info.ModTime(), info.ModTime()) != nil {
		t.Fatal(err)
	}
	r.settle()
	Core(r.nodes[1]).Folders = []string{other}
	contains(t, ServeTo(t, r.nodes[0], remote.ServeOptions{Files: []string{r.dir}}), "SELECT SUM(id) FROM read_csv('a.csv', from_node=true)", "\n4498500\n")
	for _, folders := range [][]string{{other}, nil} {
		Core(r.nodes[1]).Folders = folders
		for _, query := range sums {
			r.wants(0, query)
		}
	}
}

func TestANodeDiesWhileFilesAreRead(t *testing.T) {
	files := newRig(t, engine.Options{})
	files.partitions()
	files.settle()
	for i, when := range []string{"plan", "plan", "plan", "plan", "open files", "survey files"} {
		r := newRig(t, engine.Options{})
		r.dir, r.one = files.dir, files.one
		for _, e := range r.nodes {
			Core(e).Folders = []string{r.dir}
		}
		var once sync.Once
		r.before = func(node int, kind string) {
			if node == 1 && (kind == when || when == "plan" && isPlan(kind)) {
				once.Do(func() { r.mesh.Kill(Core(r.nodes[1]).Node.ID()) })
			}
		}
		r.check(sums[i%len(sums)])
		once.Do(func() { t.Errorf("no request %s", when) })
	}
}

func TestAFileThatChangesUnderAQueryIsAnError(t *testing.T) {
	r := newRig(t, engine.Options{})
	r.partitions()
	r.settle()
	files, _ := filepath.Glob(r.dir + "/parquet/*/*")
	var once sync.Once
	r.before = func(_ int, kind string) {
		if isPlan(kind) {
			once.Do(func() {
				for _, file := range files {
					text, _ := os.ReadFile(file)
					put(t, file+".new", string(text))
					_ = os.Rename(file+".new", file)
				}
			})
		}
	}
	contains(t, r.nodes[0], strings.ReplaceAll(sums[0], "@", r.dir), "the file has changed while it was read")
	r.settle()
	r.wants(2, sums[0])
	r.wants(2, sums[1])
	put(t, r.dir+"/csv/p=1/a.csv", header+lines(5000, 7000))
	r.settle()
	r.wants(2, sums[1])
}

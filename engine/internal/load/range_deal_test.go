package load_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/sor"
)

// isTally reports whether a block of a worker tells of one range.
func isTally(block []byte) bool {
	var n load.RangeNote
	return cluster.Decode(block, &n) == nil && n.Tally != nil
}

// rangeCounts has the ranges that workers have parsed, and the parts that they have completed.
type rangeCounts struct{ parsed, written atomic.Int64 }

// countRanges also takes from the nodes the right to read files.
func countRanges(nodes []*Engine) *rangeCounts {
	counts := new(rangeCounts)
	for _, e := range nodes {
		Core(e).RangeBytes, Core(e).ChunkRows, Core(e).Folders = 1, 100, nil
		serve := Handlers(e)["range"]
		Core(e).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
			err := serve(ctx, request, func(b []byte) error {
				if isTally(b) {
					counts.parsed.Add(1)
				}
				return out(b)
			})
			if err == nil {
				counts.written.Add(1)
			}
			return err
		})
	}
	return counts
}

// numbered returns n rows, in which # stands for the number.
func numbered(n int, row string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(row, "#", fmt.Sprint(i)))
	}
	return b.String()
}

func gzipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write([]byte(text))
	z.Close()
	return b.String()
}

func TestDealtTextGivesTheTableOfOneNode(t *testing.T) {
	const plain = "LOAD $ INTO t"
	csv, rows := "a,b\n"+numbered(600, "#,w#\n"), numbered(600, "<#><w>\n")
	objects := numbered(600, `{"a":#,"o":{"x":#,"l":[1,2]}}`+"\n")
	later := numbered(300, `{"a":#,"o":{"z":"s#","x":1.5}}`+"\n") + numbered(300, `{"a":#,"o":{"y":true}}`+"\n")
	typed := "d,n,u,at,f\n" + numbered(600, "2024-01-02 10:00:00,#.125,A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11,2024-06-01 12:00,0.#\n")
	const table = "CREATE TABLE t (d DATE, n DECIMAL(30, 2), u UUID, \"at\" TIMESTAMPTZ, f REAL); COPY t FROM $"
	for name, c := range map[string]struct{ text, script string }{
		"many.sor":    {numbered(9000, "<#><\"a text that fills several ranges of each node\">\n") + "<bad", plain},
		"wider.sor":   {rows + "<0.5><x><1>\n<007>", plain},
		"returns.sor": {numbered(600, "<#><w>\r"), plain},
		"slice.sor":   {rows + "<bad\n" + rows, plain + " WITH (from=100, len=9000)"},
		"t.sor.gz":    {gzipped(rows + "<\xff\n" + rows), plain},
		"breaks.csv":  {csv + numbered(300, "#,\"x\n1,2\n3,\"\"4\"\n") + "1,\"stray\n2", plain},
		"totals.csv":  {csv + csv + "Total,\n", plain},
		"latin.csv":   {"a,b\n" + numbered(600, "#,caf\xe9 #\n"), plain},
		"dialect.csv": {"a||b\n" + numbered(600, "some text #||NA\n%c\n"), plain + " WITH (delimiter='||', null='NA', comment='%')"},
		"amounts.csv": {"a;b;c\n" + numbered(600, "0#;1,# €;31/12/2024\n"), plain},
		"long.csv":    {csv + strings.Repeat("x", 9000) + "\n1,2\n", plain + " WITH (max_line_size=100, ignore_errors=true)"},
		"rejects.csv": {csv + numbered(200, "x\xff#,y\n1,2,3\n"),
			plain + " (a INT, b STRING) WITH (store_rejects=true, ignore_errors=true); FROM reject_errors"},
		"shapes.jsonl": {objects + later + "{\n", plain},
		"texts.jsonl":  {objects + `{"o":"text"}` + "\n" + later, plain},
		"spread.jsonl": {objects + "{\"a\":\n1}\n", plain},
		"append.jsonl": {objects + later, "CREATE TABLE t AS SELECT 1 a, {'x': 1} o; COPY t FROM $"},
		"typed.csv":    {typed, table},
		"zone.csv":     {typed, "SET dialect = 'duckdb'; SET strict = false; SET TimeZone = 'Asia/Tokyo'; " + table},
		"widths.csv": {"a,b,c\n" + numbered(600, "#,x,y\n"),
			"SET dialect = 'postgres'; SET strict = false; CREATE TYPE e AS ENUM ('x'); " +
				"CREATE TABLE t (a SMALLINT, b e, c VARCHAR(3)); COPY t FROM $ (HEADER)"},
	} {
		path := WriteFile(t, name, c.text)
		run := func(q Querier) (all string) {
			for s := range strings.SplitSeq(strings.ReplaceAll(c.script, "$", "'"+path+"'")+"; DESCRIBE t; SELECT * FROM t", "; ") {
				all += Text(t, q, s, false) + "\n"
			}
			return all
		}
		for _, isClient := range []bool{false, true} {
			one, nodes := OpenEngine(t, Options{Threads: 1}), OpenNodes(t, 3, 2, Options{Threads: 2})
			counts := countRanges(nodes)
			var alone, together Querier = one, nodes[0]
			if isClient {
				alone, together = ServeTo(t, one, ServeOptions{}), ServeTo(t, nodes[0], ServeOptions{})
			}
			got, want := run(together), run(alone)
			if got != want || counts.parsed.Load() == 0 || counts.written.Load() < 2 {
				t.Errorf("%s, client %v: %d ranges and %d parts give\n%.900s\nwant\n%.900s",
					name, isClient, counts.parsed.Load(), counts.written.Load(), got, want)
			}
		}
	}
}

func TestPatternsAndPipesAreDealt(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	counts, text := countRanges(nodes), numbered(9000, "<#><word>\n")+"<bad\n"
	WriteFile(t, "a.sor", text)
	pattern := filepath.Join(WriteFile(t, "b.sor", text), "..", "..", "*", "*.sor")
	statement := "LOAD '" + pattern + "' INTO t"
	got, want := Text(t, nodes[0], statement, false), Text(t, OpenEngine(t, Options{}), statement, false)
	if got != want || counts.parsed.Swap(0) == 0 {
		t.Errorf("got %s, want %s from several nodes", got, want)
	}
	for name, size := range map[string]int64{"large": 1000, "small": 1 << 20} {
		Core(nodes[0]).RangeBytes = size
		open := func() (*sor.Input, error) { return sor.FromReader("pipe", strings.NewReader(text)), nil }
		r, _, err := Core(nodes[0]).Loader.Load(t.Context(), load.Target{Name: name}, input.Files{Name: "pipe", Open: open}, load.Options{})
		if err != nil || r.Rows != 9000 || counts.parsed.Swap(0) > 0 != (name == "large") {
			t.Errorf("a %s pipe gives %+v, %v", name, r, err)
		}
	}
}

func TestLoadGoesOnWithoutANodeThatFails(t *testing.T) {
	path := WriteFile(t, "t.sor", numbered(500, "<#><w#>\n")+"<bad\n")
	want := loadAs(t, OpenEngine(t, Options{}), path, LoadOptions{})
	for step := range 8 { // at its tally, its result, its dictionary and its chunks
		nodes, mesh := directories(t, 4)
		e, blocks := nodes[2], 0
		serve := Handlers(e)["range"]
		Core(e).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
			return serve(ctx, request, func(b []byte) error {
				if blocks++; blocks <= step/2 {
					return out(b)
				}
				if step%2 == 0 {
					mesh.Kill(Core(e).Node.ID())
				}
				return errors.New("no room")
			})
		})
		if got := loadAs(t, nodes[0], path, LoadOptions{}); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("step %d: %+v, %s", step, got.report, got.err)
		}
	}
}

// The node keeps only the beginning of an upload, so the client must send it again.
func TestUploadGoesOnWithoutANodeThatFails(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Threads: 1})
	var failures atomic.Int64
	Core(nodes[0]).Node.Handle("codes", func(context.Context, []byte, func([]byte) error) error {
		failures.Add(1)
		return errors.New("no room")
	})
	path := WriteFile(t, "t.sor", strings.Repeat("<"+strings.Repeat("x", 1000)+">\n", 18_000))
	got := Text(t, ServeTo(t, nodes[0], ServeOptions{}), "LOAD '"+path+"' INTO t", false)
	if !strings.Contains(got, "18,000 rows") || failures.Load() != 1 {
		t.Errorf("%s after %d failures", got, failures.Load())
	}
}

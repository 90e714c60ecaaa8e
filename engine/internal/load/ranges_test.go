package load_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// loaded is the result of a load.
type loaded struct {
	report LoadReport
	err    string
	table  string // all rows, in order
}

func loadAs(t *testing.T, e *Engine, path string, o LoadOptions) loaded {
	t.Helper()
	var l loaded
	report, err := e.Load(t.Context(), "t", path, o)
	if err != nil {
		return loaded{err: err.Error()}
	}
	l.report = *report
	l.table = Text(t, e, "SELECT * FROM t", false)
	if _, err := e.Query(t.Context(), "DROP TABLE t"); err != nil {
		t.Fatal(err)
	}
	return l
}

func TestNodesLoadTogetherWhatOneLoadsAlone(t *testing.T) {
	for seed := range testsize.Of[uint64](8, 40, 40) {
		r := rand.New(rand.NewPCG(seed, 7))
		rows := []int{0, 1, 3, 40, 300, 900}[r.IntN(6)]
		path := WriteFile(t, "t.sor", randomSoR(r, rows))
		switch seed % 4 {
		case 2:
			path = WriteFile(t, "t.csv", randomCSV(r, rows))
		case 3:
			path = WriteFile(t, "t.json", randomJSON(r, rows))
		}
		one := OpenEngine(t, Options{Threads: 2})
		n := 1 + r.IntN(5)
		nodes := OpenNodes(t, n, 1+r.IntN(2), Options{Threads: 1 + r.IntN(2)})
		for _, e := range nodes {
			Core(e).RangeBytes, Core(e).ChunkRows = 1, 1+r.IntN(100)
		}
		for range 3 {
			o := LoadOptions{}
			if r.IntN(3) == 0 {
				o.From = int64(r.IntN(50 * (rows + 1)))
			}
			if r.IntN(3) == 0 {
				o.Len = 1 + int64(r.IntN(50*(rows+1)))
			}
			if r.IntN(3) == 0 {
				o.Columns = []LoadColumn{{Name: "row"}, {Name: "b", Type: String, Typed: true}, {Name: "c", Type: Int, Typed: r.IntN(2) == 0}}
			}
			if r.IntN(4) == 0 {
				o.OnError = FailLoad
			}
			if r.IntN(2) == 0 {
				o.OnMismatch = MismatchSkip
				if r.IntN(3) == 0 {
					o.OnMismatch = MismatchFail
				}
			}
			o.Sample = []int{0, 5, -1}[r.IntN(3)]
			want := loadAs(t, one, path, o)
			together := o
			for i, e := range []*Engine{nodes[0], nodes[n-1], nodes[0]} {
				together.FromAll = i < 2
				if got := loadAs(t, e, path, together); !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, %d nodes, options %+v give\n%+v\n%s\n%.300s\nwant\n%+v\n%s\n%.300s", seed, n, o,
						got.report, got.err, got.table, want.report, want.err, want.table)
				}
			}
		}
	}
}

// All chunks of a column share one dictionary, whichever node has read them.
func TestChunksOfAllNodesShareADictionary(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
	var b strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&b, "<%d><\"word %d\">\n", i, i%700)
	}
	path := WriteFile(t, "t.sor", b.String())
	for _, e := range nodes {
		Core(e).RangeBytes, Core(e).ChunkRows = 1, 100
	}
	if _, err := nodes[1].Load(t.Context(), "t", path, LoadOptions{FromAll: true}); err != nil {
		t.Fatal(err)
	}
	table, err := Core(nodes[2]).Node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	d, err := table.Dict(t.Context(), 1)
	if err != nil || d == nil || d.Len() != 700 {
		t.Fatalf("dictionary %v, %v", d, err)
	}
	for i, node := range nodes {
		got := fmt.Sprint(RowsOf(t, node, "SELECT c1, COUNT(*) FROM t WHERE c1 IN ('word 5', 'word 699') GROUP BY c1 ORDER BY c1"))
		if got != "[[word 5 5] [word 699 4]]" {
			t.Errorf("node %d gives %s", i, got)
		}
	}
}

func TestFilesThatNodesSeeDifferently(t *testing.T) {
	text := strings.Repeat("<1><a>\n", 1000)
	for name, c := range map[string]struct {
		there func(path string) error // changes the file for the other nodes
		want  []string
	}{
		"none":     {os.Remove, []string{"node node", "no such file"}},
		"longer":   {func(p string) error { return os.WriteFile(p, []byte(text+"<2><b>\n"), 0o600) }, []string{"has 7007 bytes here, and 7000 at node node0"}},
		"contents": {func(p string) error { return os.WriteFile(p, []byte("<2"+text[2:]), 0o600) }, []string{"has other contents here than at node node0"}},
		"a folder": {func(p string) error { return errors.Join(os.Remove(p), os.Mkdir(p, 0o700)) }, []string{"it is a directory"}},
	} {
		nodes := OpenNodes(t, 3, 2, Options{Threads: 1})
		Core(nodes[0]).RangeBytes = 1
		path := WriteFile(t, "t.sor", text)
		for _, e := range nodes[1:] {
			serve := Handlers(e)["range"]
			Core(e).Node.Handle("range", func(ctx context.Context, request []byte, out func([]byte) error) error {
				other := filepath.Join(t.TempDir(), "t.sor")
				if err := errors.Join(os.WriteFile(other, []byte(text), 0o600), c.there(other)); err != nil {
					return err
				}
				var q load.RangeRequest
				if err := cluster.Decode(request, &q); err != nil {
					return err
				}
				q.Path = []byte(other)
				return serve(ctx, cluster.Encode(q), out)
			})
		}
		got := loadAs(t, nodes[0], path, LoadOptions{FromAll: true}).err
		for _, want := range append(c.want, "load "+path, "node node") {
			if !strings.Contains(got, want) {
				t.Errorf("%s: error is %q, want %q", name, got, want)
			}
		}
		wantNothing(t, nodes)
	}
}

// One node reads small files.
func TestFilesThatOneNodeReads(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{})
	for _, e := range nodes[1:] {
		Core(e).Node.Handle("range", func(context.Context, []byte, func([]byte) error) error {
			t.Error("a node is asked for a range")
			return nil
		})
	}
	path := WriteFile(t, "t.sor", "<1>\n<2>\n")
	got := Text(t, nodes[0], "LOAD '"+path+"' INTO t WITH (from_all=true)", false)
	if !strings.Contains(got, "t: 2 rows loaded") || strings.Contains(got, "warning") {
		t.Errorf("LOAD gives %s", got)
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write([]byte("<1>\n<2>\n")); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	path = WriteFile(t, "t.sor.gz", packed.String())
	got = Text(t, nodes[0], "LOAD '"+path+"' INTO u WITH (from_all=true)", false)
	if !strings.Contains(got, "u: 2 rows loaded") || !strings.Contains(got, "warning: "+path+" was read by one node") {
		t.Errorf("LOAD gives %s", got)
	}
	alone := OpenEngine(t, Options{})
	got = Text(t, alone, "LOAD '"+path+"' INTO u WITH (from_all=true)", false)
	if strings.Contains(got, "warning") {
		t.Errorf("LOAD by a node that is alone gives %s", got)
	}
}

// A client can LOAD files of the node.
func TestAClientLoadsFilesOfNodes(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	for _, e := range nodes {
		Core(e).RangeBytes, Core(e).ChunkRows = 1, 10
	}
	path := WriteFile(t, "t.sor", strings.Repeat("<1><a>\n<x\n", 100))
	served := ServeOptions{Files: []string{filepath.Dir(path)}}
	c := ServeTo(t, nodes[1], served)
	for i, option := range []string{"from_node=true", "from_all=true", "from_all=true, from_node=false"} {
		table := fmt.Sprint("t", i)
		stmt := "LOAD '" + path + "' INTO " + table + " WITH (" + option + ")"
		rows, err := c.Query(t.Context(), stmt)
		if err != nil {
			t.Fatal(err)
		}
		if got := rows.Message(); got != table+": 100 rows loaded" || len(rows.Warnings()) != 21 {
			t.Errorf("%s: %s %q", option, got, rows.Warnings())
		}
		rows.Close()
	}
	t.Chdir(t.TempDir())
	if err := os.WriteFile("-", []byte("<1>\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ stmt, want string }{
		{"LOAD '-' INTO u WITH (from_node=true)", "- is standard input"},
		{"LOAD '-' INTO u WITH (from_all=true)", "- is standard input"},
		{"LOAD 'none.sor' INTO u WITH (from_node=true)", "line 1, column 6: open none.sor: there is no such file"},
		{"LOAD 'none.sor' INTO u WITH (from_all=true)", "line 1, column 6: open none.sor: there is no such file"},
		{"LOAD '" + path + "' INTO u WITH (from_all=true, on_error=fail)", "load " + path + ": read " + path + ": line 2 (byte 7): "},
		{"LOAD '" + path + "' INTO t1 WITH (from_all=true)", "table t1 exists already"},
	} {
		_, err := ServeTo(t, nodes[2], served).Query(t.Context(), c.stmt)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error is %v, want %s", c.stmt, err, c.want)
		}
	}
}

func TestProgressOfALoadOfAllNodesIsTheirSum(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 1})
	text := strings.Repeat("<1><\"a word\">\n", 5000)
	path := WriteFile(t, "t.sor", text)
	Core(nodes[0]).RangeBytes = 1
	var last exec.Progress
	ctx := exec.WithProgress(t.Context(), 0, func(p exec.Progress) {
		if p.Bytes < last.Bytes || p.Rows < last.Rows {
			last.Statement = "less than before"
			return
		}
		last = p
	})
	if _, err := nodes[0].Query(ctx, "LOAD '"+path+"' INTO t WITH (from_all=true, sample=all)"); err != nil {
		t.Fatal(err)
	}
	want := exec.Progress{Statement: "LOAD", Bytes: 2 * int64(len(text)), Total: 2 * int64(len(text)), Rows: 5000}
	last.Elapsed = 0
	if last != want {
		t.Errorf("progress is %+v, want %+v", last, want)
	}
}

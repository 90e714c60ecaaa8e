package engine_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// warningsOfFrame runs d, and returns its warnings as one text.
func warningsOfFrame(t *testing.T, d *DataFrame) string {
	t.Helper()
	result, err := Finish(d.Collect(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(result.Warnings, "\n")
}

// linesOfShares returns the rows of all shares, and the number that each has.
func linesOfShares(t *testing.T, d *DataFrame, count int) (all []string, sizes []int) {
	t.Helper()
	for index := range count {
		lines := sortedLines(t, d.Share(index, count))
		all, sizes = append(all, lines...), append(sizes, len(lines))
	}
	return all, sizes
}

// countingFS counts the bytes that are read of its files.
type countingFS struct {
	fstest.MapFS
	read *atomic.Int64
}

func (c countingFS) Open(name string) (fs.File, error) {
	f, err := c.MapFS.Open(name)
	if _, ok := f.(io.ReaderAt); !ok {
		return f, err
	}
	return countingFile{f, c.read}, err
}

type countingFile struct {
	fs.File
	read *atomic.Int64
}

func (f countingFile) ReadAt(b []byte, at int64) (int, error) {
	n, err := f.File.(io.ReaderAt).ReadAt(b, at)
	f.read.Add(int64(n))
	return n, err
}

func TestAShareOfALargeTextFileReadsOnlyItsBytes(t *testing.T) {
	const count, size, overhead = 4, 24 << 20, 5 << 19 // for the first rows and the probes
	e, word := OpenEngine(t, Options{Threads: 2}), strings.Repeat("w", 100)
	for name, row := range map[string]string{
		"a.sor": "<7><2.5><" + word + ">\n", "a.csv": "7,2.5," + word + "\n",
		"a.jsonl": `{"n": 7, "x": 2.5, "s": "` + word + "\"}\n",
	} {
		rows := size / len(row)
		files := countingFS{fstest.MapFS{name: {Data: bytes.Repeat([]byte(row), rows)}}, new(atomic.Int64)}
		got := must(Collect[int](FromFS(e, files, name).Share(2, count).GroupBy().Agg(Count()).Collect(t.Context())))
		if got[0] < rows/count-1 || got[0] > rows/count+1 {
			t.Errorf("%s: a share has %d of %d rows", name, got[0], rows)
		}
		if read := files.read.Load(); read < size/count || read > size/count+overhead {
			t.Errorf("%s: one of %d shares reads %d of %d bytes", name, count, read, size)
		}
	}
}

func TestAShareOfCompressedFilesReadsOnlySomeOfThem(t *testing.T) {
	const files, rows = 6, 4000
	e, dir := OpenEngine(t, Options{Threads: 2}), t.TempDir()
	Core(e).ShareFilesAlways()
	for i := range files {
		odd := "1,2,2024-03-01,s"
		if i == 4 {
			odd = "1,2,2024-03-01,s,a further field"
		}
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		must(io.WriteString(w, textWith(rows, rows/2, odd)))
		path := filepath.Join(dir, fmt.Sprint(i, ".csv.gz"))
		if err := errors.Join(w.Close(), os.WriteFile(path, packed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	d := FromFile(e, filepath.Join(dir, "*.csv.gz"))
	got, sizes := linesOfShares(t, d, 3)
	if !slices.Equal(sizes, []int{2 * rows, 2 * rows, 2 * rows}) {
		t.Errorf("the shares have %v rows", sizes)
	}
	// Only the share that has read the odd row knows of it.
	if first, last := warningsOfFrame(t, d.Share(0, 3)), warningsOfFrame(t, d.Share(2, 3)); first != "" || last == "" {
		t.Errorf("the first share warns of %q, and the last of %q", first, last)
	}
	wantSameLines(t, "compressed files", got, sortedLines(t, d))
}

// textWith returns a CSV of numbered rows, with another text in place of one of them.
func textWith(rows, at int, odd string) string {
	text := []byte("id,n,day,s\n")
	for i := range rows {
		if i == at {
			text = append(text, odd+"\n"...)
		} else {
			text = fmt.Appendf(text, "%d,%d,2024-03-%02d,some words\n", 10000+i, 2+i%7, 1+i%28)
		}
	}
	return string(text)
}

func TestSharesOfAFileWithAnOddRowHaveEachRowOnce(t *testing.T) {
	const rows, count = 6000, 3
	for _, c := range []struct{ name, odd, warning string }{
		{"a malformed row", `1,2,2024-03-01,"a"b"`, ""},
		{"a further field", "1,2,2024-03-01,s,more", "field"},
		{"a line break", "1,2,2024-03-01,\"a\n3,4,2024-03-02,b\"", ""},
		{"a wider type", "1,2.5,2024-03-01,s", ""},
		{"an empty line", "", ""},
	} {
		for _, at := range []int{3100, 3999, 5, 2999, 4000, 4100, rows - 1}[:testsize.Of(1, 1, 7)] {
			e := OpenEngine(t, Options{Threads: 2})
			Core(e).ShareFilesAlways()
			d := FromFile(e, WriteFile(t, "a.csv", textWith(rows, at, c.odd))).With(Col("n").Cast("DOUBLE").As("n"))
			var warnings string
			var got []string
			for _, index := range []int{0, 2, 1} {
				warnings += warningsOfFrame(t, d.Share(index, count))
				got = append(got, sortedLines(t, d.Share(index, count))...)
			}
			wantSameLines(t, fmt.Sprint(c.name, " at ", at), got, sortedLines(t, d))
			if whole := warningsOfFrame(t, d); !strings.Contains(warnings, whole) {
				t.Errorf("%s at %d: the shares warn of %q, and the whole of %q", c.name, at, warnings, whole)
			}
		}
	}
}

func TestSharesHaveTheSameTypesOrWarn(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	Core(e).ShareFilesAlways()
	typeIn := func(d *DataFrame) Type {
		columns, _ := ReadAll(t, must(d.Collect(t.Context())), nil)
		return columns[1].Type
	}
	many := FromFile(e, WriteFile(t, "a.csv", textWith(6000, 5999, strings.Repeat("1,2.5,2024-03-01,s\n", 500))))
	if got := typeIn(many.Share(0, 3)); got != Float {
		t.Errorf("share 0 has %v, although many later rows have FLOATs", got)
	}
	one := FromFile(e, WriteFile(t, "b.csv", textWith(6000, 3100, "1,2.5,2024-03-01,s")))
	if got := warningsOfFrame(t, one.Share(1, 3)); !strings.Contains(got, "column n is not as in the first rows") {
		t.Errorf("the share with the only FLOAT warns of %q", got)
	}
	for index := range 3 {
		own := one.Option("sample", "-1").Share(index, 3)
		if got, warnings := typeIn(own), warningsOfFrame(t, own); got != Float || warnings != "" {
			t.Errorf("with the option, share %d has %v, and warns of %q", index, got, warnings)
		}
	}
}

func TestAShareThatEndsWithinALongValueFails(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	Core(e).ShareFilesAlways()
	long := "1,2,2024-03-01,\"" + strings.Repeat("3,4,2024-03-02,b\n", 200) + "3,4,2024-03-02,b\""
	d := FromFile(e, WriteFile(t, "a.csv", textWith(6000, 3000, long)))
	wantFrameError(t, d.Share(0, 2), "within a value that has line breaks")
	got, _ := linesOfShares(t, d.Option("sample", "-1"), 2)
	wantSameLines(t, "with the option", got, sortedLines(t, d))
}

func TestSharesFollowChangesOfAFile(t *testing.T) {
	e, path := OpenEngine(t, Options{}), filepath.Join(t.TempDir(), "a.csv")
	Core(e).ShareFilesAlways()
	for _, odd := range []string{"1,2,2024-03-01,a", "1,2,2024-03-01,b"} {
		if err := os.WriteFile(path, []byte(textWith(6000, 3100, odd)), 0o600); err != nil {
			t.Fatal(err)
		}
		got, _ := linesOfShares(t, FromFile(e, path), 3)
		wantSameLines(t, odd, got, sortedLines(t, FromFile(e, path)))
	}
}

func TestFiltersAfterAShareDoNotMoveItsRows(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, format := range []string{"csv", "parquet"} {
		dir := filepath.Join(t.TempDir(), "lake")
		RunAll(t, e, "COPY (SELECT i, i DIV 100 AS part FROM range(400) r(i)) TO '"+dir+
			"' (FORMAT "+format+", PARTITION_BY (part))")
		for index := range 3 {
			own := FromFile(e, dir).Share(index, 3)
			var got []string
			for part := range 4 {
				got = append(got, sortedLines(t, own.Filter(Col("part").Eq(part)))...)
			}
			wantSameLines(t, format, got, sortedLines(t, own))
		}
	}
}

func TestSharesAreBalanced(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	RunAll(t, e, "CREATE TABLE t AS FROM range(900) r(i)")
	table, i := FromTable(e, "t"), Col("i")
	for name, d := range map[string]*DataFrame{
		"a table": table, "a slice": FromStructs(e, make([]int, 900)), "a range": FromSQL(e, "FROM range(900)"),
		"a file": FromFile(e, WriteFile(t, "a.sor", strings.Repeat("<5>\n", 900))),
		"a join": table.Join(table, "i"), "a join with a total": table.GroupBy().Agg(Count()).CrossJoin(table),
		"random columns": table.With(Call("RAND").As("r")),
	} {
		if _, sizes := linesOfShares(t, d, 3); !slices.Equal(sizes, []int{300, 300, 300}) {
			t.Errorf("the shares of %s have %v rows", name, sizes)
		}
	}
	sums := table.GroupBy("i").Agg(Sum(i.Div(3)))
	for name, d := range map[string]*DataFrame{
		"sums": sums, "sorted groups": sums.OrderBy(Desc(i)).Limit(900), "Distinct": table.Distinct(),
		"a limit": table.Limit(900), "row numbers": table.Over(Window{}, RowNumber()),
		"a full join": table.FullJoin(table, "i"), "a sample": table.Sample(900, 1),
		"dates": FromSQL(e, "FROM range(DATE '2000-01-01', DATE '2000-01-01' + INTERVAL 900 DAY, INTERVAL 1 DAY)"),
		"other types": FromSQL(e, "SELECT DISTINCT i / 3 AS a, i::DECIMAL(30, 20) / 7 AS b, i > 5 AS c, [i] AS d, "+
			"{'e': i} AS e, INTERVAL (i) DAY AS f, i::HUGEINT * 99999999999999999999 AS g, NULL AS h FROM t"),
	} {
		got, sizes := linesOfShares(t, d, 3)
		wantSameLines(t, name, got, sortedLines(t, d))
		if slices.Min(sizes) < 250 || warningsOfFrame(t, d.Share(0, 3)) != warningsOfFrame(t, d) {
			t.Errorf("the shares of %s have %v rows, and warn of %q", name, sizes, warningsOfFrame(t, d.Share(0, 3)))
		}
	}
}

// Nodes of different releases must agree on the hash.
func TestTheHashOfSharesNeverChanges(t *testing.T) {
	d := FromSQL(OpenEngine(t, Options{}), "SELECT DISTINCT i, CONCAT('w', i), i * 0.5::DOUBLE FROM range(12) r(i)")
	got := strings.Join(sortedLines(t, d.Share(1, 3).Select(Col("i"))), " ")
	if want := "0 10 2 3"; got != want {
		t.Errorf("share 1 has %s, want %s", got, want)
	}
}

func TestRowsThatVaryAreAllInShareZero(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	RunAll(t, e, "CREATE TABLE t AS FROM range(3000) r(i)")
	table, i := FromTable(e, "t"), Col("i")
	random, sums := table.With(Call("RAND").As("r")), table.GroupBy("i").Agg(Sum(i.Div(3)).As("sum"))
	for name, d := range map[string]*DataFrame{
		"a limit of groups":         sums.Limit(2000),
		"a limit of a join":         table.Join(table, "i").Limit(2000),
		"the largest sums":          sums.OrderBy(Desc(Col("sum"))).Limit(2000),
		"distinct sums":             sums.Drop("i").Distinct(),
		"numbered groups":           sums.Over(Window{}, RowNumber()),
		"random groups":             random.Distinct(),
		"a random order":            table.OrderBy(Asc(Call("RAND"))).Limit(2000),
		"a join with random values": table.Join(random, "i"),
		"a random subquery":         table.Filter(i.Gt(random.GroupBy().Agg(Min(Col("r"))))),
		"groups of the clock":       table.With(Call("NOW").As("at")).Distinct(),
	} {
		if _, sizes := linesOfShares(t, d, 2); sizes[0] < 2000 || sizes[1] > 0 {
			t.Errorf("the shares of %s have %v rows", name, sizes)
		}
		if got := warningsOfFrame(t, d.Share(1, 2)); !strings.Contains(got, "share 0 has all rows") {
			t.Errorf("a share of %s warns of %q", name, got)
		}
	}
	later := table.With(Call("NOW").As("at")).Join(table.Distinct().Share(1, 2), "i")
	if got := len(sortedLines(t, later)); got < 1000 {
		t.Errorf("the clock of another step leaves %d rows in a share", got)
	}
}

func TestAShareKeepsItsOrder(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	values := FromStructs(e, []int{5, 3, 8, 1, 9, 2, 7, 4})
	joined := func(d *DataFrame) *DataFrame { return d.SemiJoin(values, "value").Limit(3) }
	for want, d := range map[string]*DataFrame{
		"[9 2 7]": joined(values.Share(1, 2)),
		"[2 4 7]": joined(values.OrderBy(Asc(Col("value"))).Share(1, 2)),
	} {
		if got := fmt.Sprint(must(Collect[int](d.Collect(t.Context())))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestShareRefusesAnIndexOutOfRange(t *testing.T) {
	d := FromSQL(OpenEngine(t, Options{}), "SELECT 1")
	for _, c := range [][2]int{{-1, 2}, {2, 2}, {0, 0}} {
		wantFrameError(t, d.Share(c[0], c[1]), fmt.Sprintf("Share: there is no share %d of %d", c[0], c[1]))
	}
}

func TestASurvivorComputesTheShareOfALostNode(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 2})
	Core(nodes[0]).ChunkRows = 25
	RunAll(t, nodes[0], "CREATE TABLE t AS FROM range(400) r(i)")
	want := sortedLines(t, FromTable(nodes[1], "t").Share(1, 3))
	mesh.Kill(Core(nodes[1]).Node.ID())
	wantSameLines(t, "after the loss", sortedLines(t, FromTable(nodes[2], "t").Share(1, 3)), want)
}

func TestAllResultsTakeAShare(t *testing.T) {
	nodes := OpenNodes(t, 2, 1, Options{Threads: 2})
	e, ctx := nodes[0], t.Context()
	Core(e).ShareFilesAlways()
	for name, odd := range map[string]string{"plain": "1,2,2024-03-01,s", "odd": "1,2,2024-03-01,s,more"} {
		path := WriteFile(t, "a.csv", textWith(6000, 3100, odd))
		own := FromFile(e, path).Share(1, 3)
		copied := filepath.Join(t.TempDir(), "copy.csv")
		must(own.WriteFile(ctx, copied))
		saved, want := must(own.Save(ctx, name)), sortedLines(t, own)
		wantSameLines(t, "WriteFile", sortedLines(t, FromFile(e, copied)), want)
		wantSameLines(t, "Save", sortedLines(t, saved), want)
		must(own.InsertInto(ctx, name))
		must(e.Exec(ctx, "INSERT INTO "+name+" FROM ?", own))
		wantSameLines(t, "INSERT", sortedLines(t, saved), slices.Sorted(slices.Values(slices.Repeat(want, 3))))

		sum := must(Collect[int64](own.GroupBy().Agg(Sum(Col("id"))).Collect(ctx)))[0]
		if got, err := testHooked.Run(ctx, own.Select(Col("id")), struct{}{}); err != nil || got.n != sum {
			t.Errorf("a fold gives %v, %v, want %d", got, err, sum)
		}
		pivot := own.GroupBy().Pivot("s", Count())
		if got := sortedLines(t, pivot); got[0] != fmt.Sprint("1|", len(want)-1) {
			t.Errorf("Pivot gives %v for %d rows", got, len(want))
		}
		if columns := must(own.Schema(ctx)); len(columns) != 4 || must(own.Explain(ctx)) == "" {
			t.Errorf("Schema gives %v", columns)
		}
	}
}

// Compaction may let the rows that two nodes have appended change places at any time.
func TestSharesOfAppendsByTwoNodesDoNotDependOnPositions(t *testing.T) {
	nodes := OpenNodes(t, 2, 2, Options{})
	RunAll(t, nodes[0], "CREATE TABLE t AS FROM range(0) r(i)")
	appendRows := func(from, to int) {
		for i := from; i < to; i += 5 {
			RunAll(t, nodes[i%2], fmt.Sprintf("INSERT INTO t FROM range(%d, %d)", i, i+5))
		}
	}
	share := func(index int) []string {
		return sortedLines(t, FromTable(nodes[index], "t").Share(index, 2).Filter(Col("i").Lt(20)))
	}
	appendRows(0, 20)
	want, first := sortedLines(t, FromTable(nodes[0], "t")), share(0)
	appendRows(20, 60)
	wantSameLines(t, "appends", append(first, share(1)...), want)
}

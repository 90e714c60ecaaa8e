package columnfile_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/input"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

const smallBudget, mostOfChunk = 32 << 20, 10 << 20

// texts returns strings, of which every eleventh is NULL.
func texts(rows int, at func(row int) string) arrow.Array {
	b := array.NewStringBuilder(memory.DefaultAllocator)
	for row := range rows {
		if row%11 == 3 {
			b.AppendNull()
		} else {
			b.Append(at(row))
		}
	}
	return b.NewArray()
}

func longText(n int) string { return strings.Repeat(fmt.Sprintf("%07d ", n), 12_500) }

// lists returns lists of numbers, with some NULLs among both.
func lists(rows int, length func(row int) int) arrow.Array {
	b := array.NewListBuilder(memory.DefaultAllocator, arrow.PrimitiveTypes.Int64)
	values := b.ValueBuilder().(*array.Int64Builder)
	for row := range rows {
		b.Append(row%11 != 3)
		for i := 0; row%11 != 3 && i < length(row); i++ {
			if i%1000 == 7 {
				values.AppendNull()
			} else {
				values.Append(int64(row+i) << 33)
			}
		}
	}
	return b.NewArray()
}

var largeColumns = map[string]func() arrow.Array{
	"long texts":     func() arrow.Array { return texts(250, longText) },
	"repeated texts": func() arrow.Array { return texts(250, func(row int) string { return longText(row % 3) }) },
	"long texts among short": func() arrow.Array {
		return texts(20_000, func(row int) string {
			if row >= 5000 && row < 5250 {
				return longText(row)
			}
			return fmt.Sprint(row)
		})
	},
	"long lists": func() arrow.Array { return lists(100, func(int) int { return 27_000 }) },
	"long lists among short": func() arrow.Array {
		return lists(5000, func(row int) int {
			if row >= 4900 {
				return 27_000
			}
			return row % 3
		})
	},
}

func asParquet(options ...parquet.WriterProperty) func(io.Writer, arrow.RecordBatch) error {
	return func(w io.Writer, r arrow.RecordBatch) error {
		all := parquet.NewWriterProperties(append(options, parquet.WithCompression(compress.Codecs.Snappy))...)
		table := array.NewTableFromRecords(r.Schema(), []arrow.RecordBatch{r})
		return pqarrow.WriteTable(table, w, r.NumRows(), all, pqarrow.DefaultWriterProps())
	}
}

var layouts = map[string]func(io.Writer, arrow.RecordBatch) error{
	"default.parquet":     asParquet(),
	"small pages.parquet": asParquet(parquet.WithDictionaryDefault(false), parquet.WithBatchSize(8)),
	"one page.parquet": asParquet(
		parquet.WithStats(false), parquet.WithDictionaryDefault(false), parquet.WithDataPageSize(1<<30)),
	"prefixes.parquet": asParquet(
		parquet.WithStats(false), parquet.WithDictionaryDefault(false),
		parquet.WithEncodingFor("v", parquet.Encodings.DeltaByteArray)),
	"one dictionary.parquet": asParquet(parquet.WithDictionaryPageSizeLimit(1 << 30)),
	"one record.arrow": func(w io.Writer, r arrow.RecordBatch) error {
		stream := ipc.NewWriter(w, ipc.WithSchema(r.Schema()), ipc.WithLZ4())
		return errors.Join(stream.Write(r), stream.Close())
	},
}

// writeColumn returns the path of a file with the column v.
func writeColumn(t *testing.T, layout string, a arrow.Array) string {
	t.Helper()
	f, err := os.Create(filepath.Join(t.TempDir(), layout))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	schema := arrow.NewSchema([]arrow.Field{{Name: "v", Type: a.DataType(), Nullable: true}}, nil)
	if err := layouts[layout](f, array.NewRecordBatch(schema, []arrow.Array{a}, int64(a.Len()))); err != nil {
		t.Fatal(err)
	}
	return f.Name()
}

func TestChunksAreLimitedByBytes(t *testing.T) {
	for name, create := range largeColumns {
		want := create()
		for layout := range layouts {
			isWhole := layout == "one page.parquet" || layout == "one record.arrow"
			isSlow := strings.Contains(name, "lists") && !isWhole
			if testing.Short() && (isSlow || name == "long lists") {
				continue
			}
			t.Run(name+", "+layout, func(t *testing.T) { checkChunks(t, writeColumn(t, layout, want), want) })
		}
	}
}

// checkChunks reads a file with a small budget, and compares it with its column.
func checkChunks(t *testing.T, file string, want arrow.Array) {
	space := &tempfile.Space{Dir: t.TempDir(), Limit: 1 << 30}
	ctx, cancel := context.WithCancel(tempfile.WithSpace(t.Context(), space))
	defer cancel()
	from := input.Found(file, nil)
	from.Limits = buffers.NewLimits(smallBudget)
	f, err := columnfile.Open(ctx, from, exec.NewMemory(1))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	cursor, row := f.Cursor(ctx), 0
	for chunk := range f.Chunks() {
		a, err := cursor.Read(ctx, chunk, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		if a.Size() > min(mostOfChunk, f.WorkerBytes([]int{0}, smallBudget)) {
			t.Errorf("chunk %d has %d bytes, and a worker %d", chunk, a.Size(), f.WorkerBytes([]int{0}, smallBudget))
		}
		for i := range a.N {
			if a.Layout.IsNested() && i > 0 && i < a.N-1 { // their texts take long
				row++
				continue
			}
			got := a.Value(i)
			if got.Valid != want.IsValid(row) || got.Valid && got.Str != textOf(want, row) {
				t.Fatalf("row %d is %.60q", row, got.Str)
			}
			row++
		}
	}
	if row != want.Len() {
		t.Errorf("%d rows", row)
	}
	cursor.Close()
	cancel()
	WaitFor(t, func() bool { return space.Used() == 0 })
}

// textOf returns a string, or a list as JSON.
func textOf(a arrow.Array, row int) string {
	list, ok := a.(*array.List)
	if !ok {
		return a.ValueStr(row)
	}
	var parts []string
	for i, end := list.ValueOffsets(row); i < end; i++ {
		parts = append(parts, strings.Trim(list.ListValues().ValueStr(int(i)), "()"))
	}
	return "[" + strings.Join(parts, ",") + "]"
}

// viewsOfOneText returns string views that all refer to the same bytes.
func viewsOfOneText(rows int) arrow.Array {
	b := array.NewStringViewBuilder(memory.DefaultAllocator)
	b.Append(longText(0))
	one := b.NewArray().Data().Buffers()
	views := memory.NewBufferBytes(bytes.Repeat(one[1].Bytes()[:arrow.ViewHeaderSizeBytes], rows))
	return array.MakeFromData(array.NewData(b.Type(), rows, []*memory.Buffer{nil, views, one[2]}, nil, 0, 0))
}

func TestViewsOfOneTextAreLimitedByBytes(t *testing.T) {
	want := viewsOfOneText(250)
	checkChunks(t, writeColumn(t, "one record.arrow", want), want)
}

// Chunks share the page of a large dictionary, and the bounds in the footer.
func TestTimesOfDayAreNotConvertedInPlace(t *testing.T) {
	const rows = 2_200_000
	b := array.NewTime64Builder(memory.DefaultAllocator, &arrow.Time64Type{Unit: arrow.Nanosecond})
	for row := range rows {
		b.Append(arrow.Time64(row * 1000))
	}
	from := input.Found(writeColumn(t, "one dictionary.parquet", b.NewArray()), nil)
	from.Limits = buffers.NewLimits(smallBudget)
	f, err := columnfile.Open(t.Context(), from, exec.NewMemory(1))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	const micros = 1 // the leaf
	for range 2 {
		if a, err := f.Column(t.Context(), 0, micros); err != nil {
			t.Fatal(err)
		} else if got := a.Value(7).Int; got != 7 {
			t.Errorf("7 microseconds are %d", got)
		}
	}
	for chunk := range f.Chunks() {
		if most := f.ChunkStats(chunk, micros).Max; most.Int != rows-1 {
			t.Fatalf("the maximum of chunk %d is %v", chunk, most)
		}
	}
}

// countedReads counts the reads of a file.
type countedReads struct {
	*bytes.Reader
	reads int
}

func (c *countedReads) ReadAt(b []byte, at int64) (int, error) {
	c.reads++
	return c.Reader.ReadAt(b, at)
}

// COUNT(*) and LIMIT 1 would otherwise take as long as a scan.
func TestWithALargeBudgetOnlyMetadataIsReadToOpenAFile(t *testing.T) {
	short := texts(1000, func(row int) string { return fmt.Sprint("text ", row) })
	ends := array.NewInt32Builder(memory.DefaultAllocator)
	for row := range short.Len() {
		ends.Append(int32(row + 1))
	}
	runs := array.NewRunEndEncodedArray(ends.NewArray(), short, short.Len(), 0)
	for name, file := range map[string]string{
		"prefixes": writeColumn(t, "prefixes.parquet", short),
		"runs":     writeColumn(t, "one record.arrow", runs),
		"views":    writeColumn(t, "one record.arrow", viewsOfOneText(10)),
	} {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source := &countedReads{Reader: bytes.NewReader(content)}
		reads := func(l buffers.Limits) int {
			source.reads = 0
			if _, err := format.OfFile(file).Open(t.Context(), source, l); err != nil {
				t.Fatal(err)
			}
			return source.reads
		}
		if got, want := reads(buffers.NewLimits(8<<30)), reads(buffers.Limits{}); got != want {
			t.Errorf("%s: %d reads, and %d without limits", name, got, want)
		}
	}
}

func TestLongTextsAreLoadedInChunksThatFitTheBudget(t *testing.T) {
	for _, name := range []string{"long texts", "repeated texts"} {
		file := writeColumn(t, "default.parquet", largeColumns[name]())
		e := OpenEngine(t, engine.Options{Dir: t.TempDir(), Memory: smallBudget, Threads: 64})
		RunAll(t, e, "LOAD '"+file+"' INTO t")
		const query = "SELECT COUNT(*), SUM(LENGTH(v)), SUM(CAST(SUBSTR(v, 1, 7) AS INT)) FROM "
		if got, want := Text(t, e, query+"t", false), Text(t, e, query+"'"+file+"'", false); got != want {
			t.Errorf("%s: the table has %s, and the file %s", name, got, want)
		}
		if chunks := TablesOf(t, e)[0].Chunks; chunks < 3 {
			t.Errorf("%s: %d chunks", name, chunks)
		}
	}
}

func TestALargePageIsReadWithoutTemporaryFiles(t *testing.T) {
	from := input.Found(writeColumn(t, "one page.parquet", texts(250, longText)), nil)
	from.Limits = buffers.NewLimits(smallBudget)
	ctx := tempfile.WithSpace(t.Context(), &tempfile.Space{})
	f, err := columnfile.Open(ctx, from, exec.NewMemory(1))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Release()
	if a, err := f.Column(ctx, 0, 0); err != nil || a.Value(1).Str != longText(1) {
		t.Error("the second row is wrong:", err)
	}
}

// Nodes with other budgets cut a file into other chunks, and so must not share them.
func TestNodesReadEachRowOnceWhateverTheirBudgets(t *testing.T) {
	file := writeColumn(t, "small pages.parquet", texts(250, longText))
	query := "SELECT COUNT(*), SUM(CAST(SUBSTR(v, 1, 7) AS INT)) FROM '" + file + "'"
	want := Text(t, OpenEngine(t, engine.Options{}), query, false)
	for _, other := range []int64{smallBudget, 256 << 20, 4 << 30} {
		mesh := cluster.NewMesh()
		var nodes []*engine.Engine
		for i, budget := range []int64{smallBudget, other} {
			e := OpenEngine(t, engine.Options{Memory: budget})
			JoinMesh(t, e, 1, mesh.Join(fmt.Sprint("node", i)))
			Core(e).Folders = input.Folders{filepath.Dir(file)}
			Core(e).ShareFilesAlways()
			nodes = append(nodes, e)
		}
		for i, e := range nodes {
			if got := Text(t, e, query, false); got != want {
				t.Errorf("node %d of those with %d and %d bytes gives %s, not %s", i, smallBudget, other, got, want)
			}
		}
	}
}

// The option makes the file look at its numbers again, outside of any statement.
func TestBinaryAsTextLeavesNoPageMapped(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the test reads /proc")
	}
	const rows = 2_200_000
	numbers := []*memory.Buffer{nil, memory.NewBufferBytes(make([]byte, 8*rows))}
	file := writeColumn(t, "one page.parquet",
		array.MakeFromData(array.NewData(arrow.PrimitiveTypes.Uint64, rows, numbers, nil, 0, 0)))
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	e := OpenEngine(t, engine.Options{Memory: smallBudget})
	RunAll(t, e, "SELECT COUNT(*) FROM read_parquet('"+file+"', binary_as_string = true)")
	WaitFor(t, func() bool {
		mappings, _ := os.ReadFile("/proc/self/maps")
		return !bytes.Contains(mappings, []byte(temp))
	})
}

package format

import (
	"bytes"
	"errors"
	"os"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func smallLimits() buffers.Limits { return buffers.NewLimits(1 << 20) }

// In one file a field contains itself, and in the other a buffer claims to have two terabytes.
func TestHostileArrowFiles(t *testing.T) {
	for _, file := range []string{"endless.arrow", "huge.arrows"} {
		b, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		r, err := openArrow(t.Context(), bytes.NewReader(b), smallLimits())
		if err == nil {
			err = r.ReadColumn(t.Context(), 0, 0, column.NewBuilder(r.Fields()[0].Type, nil))
		}
		if !errors.Is(err, errArrow) {
			t.Errorf("%s: error is %v", file, err)
		}
	}
}

func TestADamagedByteOfArrowTakesLittleMemory(t *testing.T) {
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(allocated)
	for n, file := range smallArrowFiles(t) {
		if err := readArrow(t, file); err != nil {
			t.Fatalf("file %d: %v", n, err)
		}
		for i := 0; i < len(file); i += testsize.Of(7, 1, 1) {
			before := allocated[0].Value.Uint64()
			file[i] ^= 8
			readArrow(t, file)
			file[i] ^= 8
			metrics.Read(allocated)
			if allocated[0].Value.Uint64()-before > 100<<20 {
				t.Fatalf("byte %d of file %d takes %d bytes", i, n, allocated[0].Value.Uint64()-before)
			}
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

func TestTheLengthsOfBuffersAreReadOnlyIfTheyMayMatter(t *testing.T) {
	for name, c := range map[string]struct {
		budget, size int64
		remote       bool
		reads        int
	}{
		"large records":          {8 << 30, 1 << 30, false, 6},
		"small records":          {8 << 30, 1 << 10, false, 0},
		"remote":                 {8 << 30, 1 << 30, true, 0},
		"remote, a small budget": {64 << 20, 1 << 30, true, 2},
	} {
		source := &countedReads{Reader: bytes.NewReader(make([]byte, 100))}
		r, l := &arrowReader{source: source, schema: arrow.NewSchema(nil, nil)}, buffers.NewLimits(c.budget)
		l.Remote = c.remote
		content := arrowContent{packed: [][2]int64{{0, 50}, {50, 50}}}
		r.records = slices.Repeat([]arrowMessage{{size: c.size, arrowContent: content}}, 3)
		if err := r.limit(t.Context(), l); err != nil || source.reads != c.reads {
			t.Errorf("%s: %d reads, error %v", name, source.reads, err)
		}
	}
}

// Polars 1.44 wrote these files with write_ipc. Their schemas have no prefix, and the dictionary of
// the column kind follows the rows.
func TestArrowFilesOfPolars(t *testing.T) {
	for name, want := range map[string]string{
		"polars.arrow":       "1 2 3 Ann NULL a name that is not inlined a b a",
		"polars_empty.arrow": "",
	} {
		file, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		r, err := openArrow(t.Context(), bytes.NewReader(file), smallLimits())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var values []string
		for col, f := range r.Fields() {
			b := column.NewBuilder(f.Type, nil)
			for chunk := range r.Chunks() {
				if err := r.ReadColumn(t.Context(), chunk, col, b); err != nil {
					t.Fatalf("%s: %v", name, err)
				}
			}
			rows := b.Len()
			a := b.Finish()
			for row := range rows {
				values = append(values, a.Value(row).String())
			}
		}
		if got := strings.Join(values, " "); got != want || len(r.Fields()) != 3 {
			t.Errorf("%s has the columns %v with %q, want three with %q", name, r.Fields(), got, want)
		}
		if _, err := openArrow(t.Context(), bytes.NewReader(file[:len(file)-1]), smallLimits()); !errors.Is(err, errArrow) {
			t.Errorf("%s without its last byte: %v", name, err)
		}
	}
}

func TestBatchesOfAStreamAreLimitedByBytes(t *testing.T) {
	const rows, length = 200, 100_000
	texts := array.NewStringBuilder(memory.DefaultAllocator)
	texts.AppendValues(slices.Repeat([]string{strings.Repeat("x", length)}, rows), nil)
	schema := arrow.NewSchema([]arrow.Field{{Name: "v", Type: arrow.BinaryTypes.String}}, nil)
	record := array.NewRecordBatch(schema, []arrow.Array{texts.NewArray()}, rows)
	all, err := NewArrowBatches(schema, []arrow.RecordBatch{record})
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	err = all.Scan(t.Context(), nil, func(b *vector.Batch) error {
		if b.Len()*length > ArrowStreamBytes {
			t.Errorf("a batch has %d rows", b.Len())
		}
		seen += b.Len()
		return nil
	})
	if err != nil || seen != rows {
		t.Errorf("%d rows: %v", seen, err)
	}
}

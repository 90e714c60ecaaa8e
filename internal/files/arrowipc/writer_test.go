package arrowipc

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

var testTypes = []arrow.DataType{
	arrow.FixedWidthTypes.Boolean, arrow.PrimitiveTypes.Int8, arrow.PrimitiveTypes.Int16,
	arrow.PrimitiveTypes.Int32, arrow.PrimitiveTypes.Int64, arrow.PrimitiveTypes.Uint8,
	arrow.PrimitiveTypes.Uint16, arrow.PrimitiveTypes.Uint32, arrow.PrimitiveTypes.Float64,
	arrow.BinaryTypes.String, arrow.BinaryTypes.Binary, arrow.FixedWidthTypes.Date32,
	arrow.FixedWidthTypes.Timestamp_us, &arrow.TimestampType{Unit: arrow.Second},
}

// testColumn returns n rows, of which the first nulls are NULL. Its strings begin at byte first of
// their buffer.
func testColumn(t arrow.DataType, n, nulls int, first int32) arrow.Array {
	pattern := func(size int) *memory.Buffer {
		return memory.NewBufferBytes([]byte(strings.Repeat("abcdefg", size)[:size]))
	}
	valid := make([]byte, (n+7)/8)
	for i := nulls; i < n; i++ {
		valid[i/8] |= 1 << (i % 8)
	}
	buffers := []*memory.Buffer{memory.NewBufferBytes(valid)}
	if fixed, ok := t.(arrow.FixedWidthDataType); ok {
		buffers = append(buffers, pattern((n*fixed.BitWidth()+7)/8))
	} else {
		offsets := []int32{first}
		for i := range n {
			offsets = append(offsets, offsets[i]+int32(i%4))
		}
		buffers = append(buffers, memory.NewBufferBytes(arrow.GetBytes(offsets)), pattern(int(offsets[n]+first)))
	}
	return array.MakeFromData(array.NewData(t, n, buffers, nil, nulls, 0))
}

func testRecord(n, nulls int, first int32, meta *arrow.Metadata) arrow.RecordBatch {
	var fields []arrow.Field
	var columns []arrow.Array
	for i, t := range testTypes {
		fields = append(fields, arrow.Field{Name: strings.Repeat("é", i), Type: t, Nullable: i%3 > 0 || nulls > 0})
		columns = append(columns, testColumn(t, n, nulls, first))
	}
	return array.NewRecordBatch(arrow.NewSchema(fields, meta), columns, int64(n))
}

func TestStreamsAreThoseOfArrowGo(t *testing.T) {
	meta := arrow.NewMetadata([]string{"k", "empty"}, []string{"value", ""})
	for _, n := range []int{0, 1, 7, 8, 9, 512, 513} {
		for _, nulls := range []int{0, n / 2, n} {
			for first, meta := range []*arrow.Metadata{nil, &meta} {
				r := testRecord(n, nulls, int32(first), meta)
				want := bytes.NewBufferString("before")
				w := ipc.NewWriter(want, ipc.WithSchema(r.Schema()))
				got, err := AppendStream([]byte("before"), r.Schema(), r.Columns()...)
				if err := errors.Join(err, w.Write(r), w.Close()); err != nil || !bytes.Equal(got, want.Bytes()) {
					t.Errorf("%d rows, %d NULLs, strings from %d: other bytes, error %v", n, nulls, first, err)
				}
			}
		}
	}
}

func TestFilesAreThoseOfArrowGo(t *testing.T) {
	for batches := range 4 {
		var got, want bytes.Buffer
		schema := testRecord(1, 1, 0, nil).Schema()
		ours := NewFileWriter(&got, schema)
		theirs, err := ipc.NewFileWriter(&want, ipc.WithSchema(schema))
		for i := range batches {
			r := testRecord(3+10*i, 2, 0, nil)
			err = errors.Join(err, ours.Write(r.Columns()), theirs.Write(r))
		}
		if err := errors.Join(err, ours.Close(), theirs.Close()); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Errorf("%d batches: other bytes, error %v", batches, err)
		}
	}
}

// flaky fails one write.
type flaky struct{ before int }

var errFlaky = errors.New("flaky")

func (f *flaky) Write(b []byte) (int, error) {
	if f.before--; f.before == -1 {
		return 0, errFlaky
	}
	return len(b), nil
}

func TestCloseReportsEveryFailedWrite(t *testing.T) {
	r := testRecord(3, 1, 0, nil)
	for before := 0; ; before++ {
		out := &flaky{before}
		w := NewFileWriter(out, r.Schema())
		_ = w.Write(r.Columns())
		err := w.Close()
		if failed := out.before < 0; failed != errors.Is(err, errFlaky) {
			t.Fatalf("write %d: error %v", before, err)
		} else if !failed {
			return
		}
	}
}

func TestOtherTypesAreRefused(t *testing.T) {
	schema := arrow.NewSchema([]arrow.Field{{Type: arrow.Null}}, nil)
	if _, err := AppendStream(nil, schema, array.NewNull(1)); !strings.Contains(fmt.Sprint(err), "type null") {
		t.Errorf("error %v", err)
	}
}

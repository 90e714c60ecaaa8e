package parquet

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// others are columns of other programs: their values as JSON, and what eau2 makes of them.
var others = []struct {
	name   string
	typ    arrow.DataType
	values string
	want   column.Type
	texts  []string
}{
	{"bool", arrow.FixedWidthTypes.Boolean, `[true, null, false]`, column.Bool, []string{"true", "NULL", "false"}},
	{"int8", arrow.PrimitiveTypes.Int8, `[-128, null, 127]`, column.Int, []string{"-128", "NULL", "127"}},
	{"int64", arrow.PrimitiveTypes.Int64, `[-9223372036854775808, null, 9223372036854775807]`, column.Int, []string{"-9223372036854775808", "NULL", "9223372036854775807"}},
	{"uint32", arrow.PrimitiveTypes.Uint32, `[4294967295, null, 0]`, column.Int, []string{"4294967295", "NULL", "0"}},
	{"uint64", arrow.PrimitiveTypes.Uint64, `[9223372036854775807, null, 0]`, column.Int, []string{"9223372036854775807", "NULL", "0"}},
	{"beyond", arrow.PrimitiveTypes.Uint64, `[18446744073709551615, null, 3]`, column.String, []string{"18446744073709551615", "NULL", "3"}},
	{"float32", arrow.PrimitiveTypes.Float32, `[0.5, null, -2]`, column.Float, []string{"0.5", "NULL", "-2.0"}},
	{"float64", arrow.PrimitiveTypes.Float64, `[0.1, null, 1e300]`, column.Float, []string{"0.1", "NULL", "1e+300"}},
	{"decimal", &arrow.Decimal128Type{Precision: 9, Scale: 2}, `["12.34", null, "-0.05"]`, column.Float, []string{"12.34", "NULL", "-0.05"}},
	{"wide", &arrow.Decimal128Type{Precision: 38, Scale: 3}, `["12345678901234567890.125", null, "-1"]`, column.String, []string{"12345678901234567890.125", "NULL", "-1.000"}},
	{"string", arrow.BinaryTypes.String, `["", null, "é\n\"x\""]`, column.String, []string{"", "NULL", "é\n\"x\""}},
	{"fixed", &arrow.FixedSizeBinaryType{ByteWidth: 3}, `["YWJj", null, "eHl6"]`, column.String, []string{"abc", "NULL", "xyz"}},
	{"date", arrow.FixedWidthTypes.Date32, `["2024-03-01", null, "1969-12-31"]`, column.String, []string{"2024-03-01", "NULL", "1969-12-31"}},
	{"time", arrow.FixedWidthTypes.Time64us, `["10:30:00", null, "23:59:59.000001"]`, column.String, []string{"10:30:00", "NULL", "23:59:59.000001"}},
	{"timestamp", arrow.FixedWidthTypes.Timestamp_us, `["2024-03-01T10:30:00Z", null, "1969-12-31T23:59:59.5Z"]`, column.String, []string{"2024-03-01 10:30:00", "NULL", "1969-12-31 23:59:59.5"}},
	{"nanos", arrow.FixedWidthTypes.Timestamp_ns, `["2024-03-01T10:30:00.123456789Z", null, "1970-01-01T00:00:00Z"]`, column.String, []string{"2024-03-01 10:30:00.123456789", "NULL", "1970-01-01 00:00:00"}},
	{"list", arrow.ListOf(arrow.PrimitiveTypes.Int64), `[[1, null, 3], null, []]`, column.String, []string{"[1,null,3]", "NULL", "[]"}},
	{"group", arrow.StructOf(
		arrow.Field{Name: "a", Type: arrow.PrimitiveTypes.Int64, Nullable: true},
		arrow.Field{Name: "b", Type: arrow.ListOf(arrow.ListOf(arrow.BinaryTypes.String)), Nullable: true}),
		`[{"a": 1, "b": [["x", "y"], [], null, ["\"é"]]}, null, {"a": null, "b": null}]`, column.String,
		[]string{`{"a":1,"b":[["x","y"],[],null,["\"é"]]}`, "NULL", `{"a":null,"b":null}`}},
	{"map", arrow.MapOf(arrow.BinaryTypes.String, arrow.PrimitiveTypes.Int64),
		`[[{"key": "a", "value": 1}, {"key": "b", "value": null}], null, []]`, column.String, []string{`{"a":1,"b":null}`, "NULL", "{}"}},
}

// write returns a file of arrow-go with the columns of others. Each value is in n rows that follow
// one another, and then all come again until there are rows rows.
func write(t testing.TB, n, rows int, options ...parquet.WriterProperty) []byte {
	t.Helper()
	var fields []arrow.Field
	var columns []arrow.Array
	for _, f := range others {
		fields = append(fields, arrow.Field{Name: f.name, Type: f.typ, Nullable: true})
		a, _, err := array.FromJSON(memory.DefaultAllocator, f.typ, strings.NewReader(f.values))
		if err != nil {
			t.Fatalf("%s: %v", f.name, err)
		}
		parts := []arrow.Array{array.NewSlice(a, 0, 0)}
		for i := range rows {
			parts = append(parts, array.NewSlice(a, int64(i/n%3), int64(i/n%3+1)))
		}
		if a, err = array.Concatenate(parts, memory.DefaultAllocator); err != nil {
			t.Fatal(err)
		}
		columns = append(columns, a)
	}
	schema := arrow.NewSchema(fields, nil)
	var b bytes.Buffer
	w, err := pqarrow.NewFileWriter(schema, &b, parquet.NewWriterProperties(options...), pqarrow.DefaultWriterProps())
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write(array.NewRecordBatch(schema, columns, int64(rows))); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// texts returns the values of a column, or the first error.
func texts(f *File, col int) (all []string, err error) {
	dict := column.NewDictBuilder(0)
	b := column.NewBuilder(f.Fields()[col].Type, dict)
	for c := range f.Chunks() {
		if err := f.ReadColumn(context.Background(), c, col, b); err != nil {
			return nil, err
		}
		a := b.Finish()
		if a.N != f.ChunkRows(c) {
			return nil, fmt.Errorf("%d rows instead of %d", a.N, f.ChunkRows(c))
		}
		if a.Layout != column.Plain {
			a.Dict = dict.Dict()
		}
		for i := range a.N {
			all = append(all, a.Value(i).String())
		}
	}
	return all, nil
}

func TestFilesOfOthers(t *testing.T) {
	for name, options := range map[string][]parquet.WriterProperty{
		"plain":          {parquet.WithDictionaryDefault(false)},
		"dictionary":     {parquet.WithDictionaryDefault(true)},
		"pages":          {parquet.WithDataPageSize(100), parquet.WithBatchSize(7), parquet.WithDictionaryDefault(false)},
		"version 2":      {parquet.WithDataPageVersion(parquet.DataPageV2), parquet.WithDataPageSize(100), parquet.WithBatchSize(7), parquet.WithCompression(compress.Codecs.Snappy)},
		"row groups":     {parquet.WithMaxRowGroupLength(41)},
		"snappy":         {parquet.WithCompression(compress.Codecs.Snappy)},
		"gzip":           {parquet.WithCompression(compress.Codecs.Gzip)},
		"zstd":           {parquet.WithCompression(compress.Codecs.Zstd)},
		"brotli":         {parquet.WithCompression(compress.Codecs.Brotli)},
		"lz4":            {parquet.WithCompression(compress.Codecs.Lz4Raw)},
		"full directory": {parquet.WithDictionaryPageSizeLimit(20), parquet.WithDataPageSize(100), parquet.WithBatchSize(7)},
		"deltas": {parquet.WithDictionaryDefault(false), parquet.WithEncodingFor("int64", parquet.Encodings.DeltaBinaryPacked),
			parquet.WithEncodingFor("int8", parquet.Encodings.DeltaBinaryPacked), parquet.WithEncodingFor("string", parquet.Encodings.DeltaByteArray),
			parquet.WithEncodingFor("float64", parquet.Encodings.ByteStreamSplit)},
		"lengths": {parquet.WithDictionaryDefault(false), parquet.WithEncodingFor("string", parquet.Encodings.DeltaLengthByteArray)},
	} {
		for _, n := range []int{1, 50} {
			rows := testsize.Of(150, 500, 500)
			file := write(t, n, rows, options...)
			f, err := Open(bytes.NewReader(file), int64(len(file)))
			if err != nil {
				t.Fatal(err)
			}
			for i, want := range others {
				if f.Fields()[i] != (column.Field{Name: want.name, Type: want.want}) {
					t.Errorf("%s: column %v, not %s %v", name, f.Fields()[i], want.name, want.want)
				}
				var all []string
				for row := range rows {
					all = append(all, want.texts[row/n%3])
				}
				if got, err := texts(f, i); err != nil || !slices.Equal(got, all) {
					t.Errorf("%s, %d equal rows, column %s: %v, %q", name, n, want.name, err, got[:min(len(got), 3)])
				}
			}
		}
	}
}

// TestIntervals converts values that arrow-go does not write.
func TestIntervals(t *testing.T) {
	n := &node{element: element{kind: fixedArrays, length: 12}}
	n.element.convert(21, 0)
	if !n.fits() {
		t.Fatal("intervals of 12 bytes do not fit")
	}
	var v values
	want := []string{"14 months 1 day 01:30:00.5", "3 days", "00:00:00"}
	for i, parts := range [][3]uint32{{14, 1, 5400500}, {0, 3, 0}, {}} {
		for _, part := range parts {
			v.text = binary.LittleEndian.AppendUint32(v.text, part)
		}
		v.add(12*i, 12*i+12)
	}
	if err := n.convert(&v); err != nil {
		t.Fatal(err)
	}
	for i, want := range want {
		if got := string(v.text[v.start[i]:v.end[i]]); got != want {
			t.Errorf("%q, not %q", got, want)
		}
	}
}

func TestAnEmptyFile(t *testing.T) {
	file := write(t, 1, 0)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil || f.Chunks() != 0 || len(f.Fields()) != len(others) {
		t.Errorf("%v, %v", f, err)
	}
}

func TestStatistics(t *testing.T) {
	file := write(t, 1, 300)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range map[string]string{
		"bool": "300 100 false true", "int8": "300 100 -128 127", "uint32": "300 100 0 4294967295",
		"float64": "0 0 0.1 1e+300", "string": "300 100  é\n\"x\"", "date": "300 100 1969-12-31 2024-03-01", "list": "0 0 NULL NULL",
	} {
		col := slices.IndexFunc(f.Fields(), func(f column.Field) bool { return f.Name == i })
		s := f.ChunkStats(0, col)
		if got := fmt.Sprint(s.Rows, s.Nulls, " ", s.Min, " ", s.Max); got != want {
			t.Errorf("%s: %q, not %q", i, got, want)
		}
	}
}

// readAll reads all columns of a file, and returns the first error.
func readAll(file []byte) error {
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return err
	}
	d := NewDecoder()
	defer d.Close()
	for i := range f.Fields() {
		for c := range f.Chunks() {
			f.ChunkStats(c, i)
			if _, err := decoded(f, d, c, i, nil); err != nil {
				return err
			}
			if _, err := decoded(f, d, c, i, []int32{int32(f.ChunkRows(c) / 2)}); err != nil {
				return err
			}
		}
		if _, err := texts(f, i); err != nil {
			return err
		}
	}
	return nil
}

func TestDamagedFilesGiveErrors(t *testing.T) {
	file := write(t, 2, 20, parquet.WithCompression(compress.Codecs.Snappy))
	for n := 0; n < len(file); n += 7 {
		if err := readAll(file[:n]); !errors.Is(err, ErrDamaged) {
			t.Fatalf("the first %d bytes of %d: %v", n, len(file), err)
		}
	}
	for i := 0; i < len(file); i += testsize.Of(29, 3, 1) {
		b := slices.Clone(file)
		b[i] ^= 0xff
		_ = readAll(b) // some damage cannot be seen
	}
}

func FuzzRead(f *testing.F) {
	for _, options := range [][]parquet.WriterProperty{
		nil,
		{parquet.WithDictionaryDefault(false), parquet.WithCompression(compress.Codecs.Snappy)},
		{parquet.WithDataPageVersion(parquet.DataPageV2), parquet.WithDataPageSize(100), parquet.WithBatchSize(7)},
	} {
		f.Add(write(f, 1, 10, options...))
	}
	for _, v := range variantFiles {
		v.rows = len(v.want)
		f.Add(v.file(f))
	}
	page := func(reps, defs string, values []byte) madeColumn {
		return madeColumn{pages: []madePage{{reps, defs, values}}}
	}
	for _, m := range []made{
		{quirks: "parquet-mr version 1.2.8", rows: 2, schema: "optional group a (LIST) { repeated group array (LIST) { repeated int32 array } }",
			columns: []madeColumn{page("0210", "3330", ints32(1, 2, 3))}},
		{order: 1, rows: 1, schema: "optional group a (MAP) { repeated group map { required binary key (UTF8) optional interval value } } optional group b { }",
			columns: []madeColumn{page("01", "22", strs("x", "y")), page("01", "32", make([]byte, 12))}},
		{rows: 2, schema: "optional uuid a optional int96 b optional int64 c (UINT_64) optional int32 d (TIME_MILLIS)",
			columns: []madeColumn{flat("10", make([]byte, 16), madeStats{}), flat("10", make([]byte, 12), madeStats{}), flat("10", ints64(-1), madeStats{}), flat("11", ints32(-1, 1), madeStats{})}},
	} {
		f.Add(m.file(f))
	}
	f.Fuzz(func(_ *testing.T, file []byte) { _ = readAll(file) })
}

// Chunks with long strings have fewer rows.
func TestChunksOfLongStringsAreShort(t *testing.T) {
	const rows = 5000
	data := write(t, 1, rows)
	f, err := Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	col := slices.IndexFunc(f.fields, func(f column.Field) bool { return f.Name == "string" })
	want, err := texts(f, col)
	if err != nil || f.Chunks() != 1 {
		t.Fatalf("%d chunks, %v", f.Chunks(), err)
	}
	for long, chunks := range map[int64]int{column.ChunkText: 1, 3 * column.ChunkText: 3, 1 << 62: rows / minRows} {
		f.groups[0].columns[f.columns[col].leaf].plain = long
		f.chunks = nil
		if err := f.cut(int64(len(data))); err != nil {
			t.Fatal(err)
		}
		if got, err := texts(f, col); err != nil || f.Chunks() != chunks || !slices.Equal(got, want) {
			t.Errorf("%d bytes of text: %d chunks, not %d, or other rows, %v", long, f.Chunks(), chunks, err)
		}
	}
}

package parquet

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// empty returns the text that a NULL has in a STRING array, besides "".
func empty(a *column.Array) string {
	if a.Dict != nil {
		return a.Dict.Value(0)
	}
	if a.Layout == column.Struct {
		var members []*column.Array
		for range a.Names {
			members = append(members, column.NewNulls(1))
		}
		return column.NewStruct(1, nil, a.Names, members).Value(0).Str
	}
	return map[column.Layout]string{column.List: "[]", column.Map: "{}"}[a.Layout]
}

// decoded returns some rows of a chunk as strings, or all for nil. It checks the rules of arrays.
func decoded(f *File, d *Decoder, chunk, col int, rows []int32) (all []string, err error) {
	a, err := f.Decode(context.Background(), d, chunk, col, rows)
	if err != nil {
		return nil, err
	}
	if a.Layout >= column.Code8 && a.Layout <= column.Code32 && a.Dict == nil {
		a.Dict = d.Shared.Dict()
	}
	slots, nulls := *a, int64(0)
	slots.Valid = nil
	if a.HasNumbers() {
		slots.Type = column.Int
	}
	for i := range a.N {
		v, slot := a.Value(i), slots.Value(i)
		all = append(all, v.String())
		if v.Valid {
			if a.Type == column.Int && (v.Int < a.Stats.Min.Int || v.Int > a.Stats.Max.Int) {
				panic(fmt.Sprintf("%v is not within %+v", v, a.Stats))
			}
			continue
		}
		nulls++
		if slot.Int != 0 || slot.Float != 0 || slot.Str != "" && slot.Str != empty(a) {
			panic(fmt.Sprintf("a NULL has the value %v", slot))
		}
	}
	if nulls != a.Stats.Nulls || (nulls == 0) != (a.Valid == nil) || a.Type != f.fields[col].Type {
		panic(fmt.Sprintf("%d NULLs of type %v, and %+v", nulls, a.Type, a.Stats))
	}
	return all, nil
}

// randomFile returns a file of arrow-go, and the rows of each column as eau2 shows them.
func randomFile(t *testing.T, r *rand.Rand, rows int) (file []byte, want [][]string) {
	var fields []arrow.Field
	for i, typ := range []arrow.DataType{
		arrow.FixedWidthTypes.Boolean, arrow.PrimitiveTypes.Int32, arrow.PrimitiveTypes.Int64, arrow.PrimitiveTypes.Float64,
		&arrow.Decimal128Type{Precision: 18, Scale: 2}, arrow.FixedWidthTypes.Date32, arrow.FixedWidthTypes.Timestamp_ns,
		arrow.BinaryTypes.String, arrow.BinaryTypes.String, arrow.ListOf(arrow.PrimitiveTypes.Int64), arrow.FixedWidthTypes.Time64ns,
	} {
		fields = append(fields, arrow.Field{Name: fmt.Sprint("c", i), Type: typ, Nullable: r.Intn(4) > 0})
	}
	record := array.NewRecordBuilder(memory.DefaultAllocator, arrow.NewSchema(fields, nil))
	want = make([][]string, len(fields))
	for col, field := range fields {
		span, run, nulls := int64(1)<<r.Intn(12), 1+r.Intn(1<<r.Intn(7)), []float64{0, .002, .4, 1}[r.Intn(4)]
		shift, x, null := r.Intn(48), int64(0), false
		for range rows {
			if r.Intn(run) == 0 {
				x, null = r.Int63n(span)-span/3, field.Nullable && r.Float64() < nulls
			}
			v := column.Null(column.Int)
			if null {
				record.Field(col).AppendNull()
			} else {
				v = appendRandom(record.Field(col), x, shift)
			}
			want[col] = append(want[col], v.String())
		}
	}
	options := []parquet.WriterProperty{
		parquet.WithDictionaryDefault(r.Intn(3) > 0), parquet.WithDictionaryPageSizeLimit(100 << r.Intn(14)),
		parquet.WithDataPageSize(100 << r.Intn(14)), parquet.WithBatchSize(int64(1 + r.Intn(300))),
		parquet.WithMaxRowGroupLength(int64(rows/3 + 1 + r.Intn(rows))), parquet.WithStoreDecimalAsInteger(r.Intn(2) == 0),
		parquet.WithDataPageVersion(parquet.DataPageVersion(r.Intn(2))), parquet.WithStats(r.Intn(4) > 0),
		parquet.WithCompression([]compress.Compression{compress.Codecs.Uncompressed, compress.Codecs.Snappy}[r.Intn(2)]),
		parquet.WithEncodingFor("c8", []parquet.Encoding{parquet.Encodings.DeltaByteArray, parquet.Encodings.DeltaLengthByteArray}[r.Intn(2)]),
		parquet.WithDictionaryFor("c8", false), parquet.WithCreatedBy([]string{"DuckDB", "unknown"}[r.Intn(2)]),
	}
	var b bytes.Buffer
	w, err := pqarrow.NewFileWriter(record.Schema(), &b, parquet.NewWriterProperties(options...), pqarrow.DefaultWriterProps())
	if err != nil || w.Write(record.NewRecordBatch()) != nil || w.Close() != nil {
		t.Fatal("the file cannot be written", err)
	}
	return b.Bytes(), want
}

// appendRandom appends a value that depends on x, and returns it as eau2 reads it.
func appendRandom(b array.Builder, x int64, shift int) column.Value {
	switch b := b.(type) {
	case *array.BooleanBuilder:
		b.Append(x&1 != 0)
		return column.BoolValue(x&1 != 0)
	case *array.Int32Builder:
		b.Append(int32(x << (shift / 3)))
		return column.IntValue(x << (shift / 3))
	case *array.Int64Builder:
		b.Append(x << shift)
		return column.IntValue(x << shift)
	case *array.Float64Builder:
		if x%50 == 49 {
			b.Append(math.Inf(1))
			return column.Null(column.Float)
		}
		b.Append(float64(x) / 8)
		return column.FloatValue(float64(x) / 8)
	case *array.Decimal128Builder:
		b.Append(decimal128.FromI64(x << (shift / 2)))
		f, _ := strconv.ParseFloat(fmt.Sprint(x<<(shift/2), "e-2"), 64)
		return column.FloatValue(f)
	case *array.Date32Builder:
		b.Append(arrow.Date32(x))
		return column.StringValue(time.Unix(x*86400, 0).UTC().Format(time.DateOnly))
	case *array.TimestampBuilder:
		b.Append(arrow.Timestamp(x * 300))
		return column.StringValue(time.Unix(0, x*300).UTC().Format("2006-01-02 15:04:05.999999999"))
	case *array.Time64Builder:
		b.Append(arrow.Time64(1e9 + x*300)) // several have the same string
		return column.StringValue(time.Unix(1, x*300).UTC().Format("15:04:05.999999"))
	case *array.ListBuilder:
		b.Append(true)
		b.ValueBuilder().(*array.Int64Builder).Append(x)
		return column.StringValue(fmt.Sprintf("[%d]", x))
	}
	s := strings.Repeat(fmt.Sprint(x), int(x&63)%(shift+1))
	b.(*array.StringBuilder).Append(s)
	return column.StringValue(s)
}

// One Decoder reads chunks and rows of all files, mostly in their order.
func TestDecoderGivesWhatWasWritten(t *testing.T) {
	d := NewDecoder()
	defer d.Close()
	for seed := range testsize.Of[int64](10, 60, 60) {
		r := rand.New(rand.NewSource(seed))
		file, want := randomFile(t, r, 1+r.Intn(1<<(4+r.Intn(9))))
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		var first []int // row of each chunk
		groups, before := f.chunks, 0
		f.chunks = nil
		for _, g := range groups { // as if the row groups were large
			for lo, n := 0, 0; lo < g.n; lo += n {
				n = min(1+r.Intn(g.n*2), g.n-lo)
				f.chunks, first = append(f.chunks, chunk{g.group, lo, n}), append(first, before+lo)
			}
			before += g.n
		}
		for col := range want {
			if got, err := texts(f, col); err != nil || !slices.Equal(got, want[col]) {
				t.Fatalf("seed %d: column %d differs in a Builder: %v", seed, col, err)
			}
			d.Shared, d.ShareAll = []*column.DictBuilder{nil, column.NewDictBuilder(20), column.NewDictBuilder(0)}[r.Intn(3)], r.Intn(2) == 0
			for i := range 3 * f.Chunks() {
				c := (i + r.Intn(4)/3) % f.Chunks()
				all := want[col][first[c]:][:f.ChunkRows(c)]
				var rows []int32
				var some []string
				for row, every := 0, 1<<r.Intn(8); i >= f.Chunks() && row < len(all); row++ {
					if r.Intn(every) == 0 {
						rows, some = append(rows, int32(row)), append(some, all[row])
					}
				}
				if rows == nil {
					some = all
				}
				if got, err := decoded(f, d, c, col, rows); err != nil || !slices.Equal(got, some) {
					t.Fatalf("seed %d: %d rows of chunk %d, column %d differ: %v", seed, len(rows), c, col, err)
				}
				if got, err := decodedInRanges(r, f, d, c, col, rows); err != nil || !slices.Equal(got, some) {
					t.Fatalf("seed %d: the ranges of chunk %d, column %d differ: %v", seed, c, col, err)
				}
				if d.own != nil && len(slices.Compact(slices.Sorted(slices.Values(d.own.Strings())))) < d.own.Len() {
					t.Fatalf("seed %d: the dictionary of column %d repeats a string", seed, col)
				}
			}
		}
	}
}

// The end of a row is guessed from its number, which is wrong if the first strings are the longest.
func TestRowsOfAPageWithUnevenStrings(t *testing.T) {
	values := make([]string, 500)
	for i := range 20 {
		values[i] = strings.Repeat(fmt.Sprint(i*i*7919), 1000)
	}
	file := made{rows: len(values), schema: "required binary a", columns: []madeColumn{{codec: snappyCodec, pages: []madePage{{values: strs(values...)}}}}}.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := decoded(f, new(Decoder), 0, 0, []int32{0, 19}); err != nil || !slices.Equal(got, []string{values[0], values[19]}) {
		t.Errorf("other strings, %v", err)
	}
}

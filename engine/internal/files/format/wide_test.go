package format

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	pq "github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// numbersIn returns a file with a column in each of the ways to store it.
func numbersIn(t *testing.T, typ arrow.DataType, values string) map[string]Reader {
	a, _, err := array.FromJSON(memory.DefaultAllocator, typ, strings.NewReader(values))
	if err != nil {
		t.Fatal(err)
	}
	schema := arrow.NewSchema([]arrow.Field{{Name: "a", Type: typ, Nullable: true}}, nil)
	record, files := array.NewRecordBatch(schema, []arrow.Array{a}, int64(a.Len())), map[string]Reader{}
	for name, options := range map[string][]pq.WriterProperty{
		"parquet": nil, "plain": {pq.WithDictionaryDefault(false), pq.WithStats(false)}, "integers": {pq.WithStoreDecimalAsInteger(true), pq.WithMaxRowGroupLength(2)},
	} {
		var b bytes.Buffer
		w, err := pqarrow.NewFileWriter(schema, &b, pq.NewWriterProperties(options...), pqarrow.DefaultWriterProps())
		if err != nil || w.Write(record) != nil || w.Close() != nil {
			t.Fatal("the file cannot be written", err)
		}
		if files[name], err = openParquet(t.Context(), bytes.NewReader(b.Bytes()), smallLimits()); err != nil {
			t.Fatal(err)
		}
	}
	var b bytes.Buffer
	w := ipc.NewWriter(&b, ipc.WithSchema(schema))
	if w.Write(record.NewSlice(0, 1)) != nil || w.Write(record.NewSlice(1, record.NumRows())) != nil || w.Close() != nil {
		t.Fatal("the stream cannot be written")
	}
	if files["arrow"], err = openArrow(t.Context(), bytes.NewReader(b.Bytes()), smallLimits()); err != nil {
		t.Fatal(err)
	}
	return files
}

// typedValues returns the type and the values of the first column.
func typedValues(t *testing.T, r Reader) string {
	b := column.NewBuilder(r.Fields()[0].Type, nil)
	for chunk := range r.Chunks() {
		if err := r.ReadColumn(t.Context(), chunk, 0, b); err != nil {
			t.Fatal(err)
		}
	}
	all := sqltype.NewType(b.Type(), r.Kinds().At(0)).String()
	for a, i := b.Finish(), 0; i < a.N; i++ {
		all += fmt.Sprint(" ", a.Value(i))
	}
	return all
}

func decimalOf(precision, scale int32) arrow.DataType {
	return &arrow.Decimal128Type{Precision: precision, Scale: scale}
}

func TestWideNumbersKeepTheirDigits(t *testing.T) {
	for _, c := range []struct {
		typ          arrow.DataType
		values, want string
	}{
		{decimalOf(38, 2), `["12.34", null, "-0.05"]`, "DECIMAL(38, 2) 12.34 NULL -0.05"},
		{decimalOf(38, 18), `["1234.5", null, "-0.25"]`, "DECIMAL(38, 18) 1234.5 NULL -0.25"},
		{decimalOf(18, 0), `["1", null, "-9007199254740993"]`, "INT 1 NULL -9007199254740993"},
		{decimalOf(38, 0), `["9223372036854775807", null, "1"]`, "INT 9223372036854775807 NULL 1"},
		{decimalOf(38, 0), `["9007199254740993", "0", "9223372036854775808"]`, "LONG_DIGITS 9007199254740993 0 9223372036854775808"},
		// A FLOAT holds the bounds, but not what lies between them.
		{decimalOf(18, 2), `["0", "1", "1000000000000000.25", "2000000000000000"]`, "LONG_DIGITS 0.00 1.00 1000000000000000.25 2000000000000000.00"},
		{decimalOf(38, 18), `["1", "1.000000000000000001", "2"]`, "LONG_DIGITS 1.000000000000000000 1.000000000000000001 2.000000000000000000"},
		{arrow.ListOf(decimalOf(20, 0)), `[null, ["9007199254740993"]]`, "INT[] NULL [9007199254740993]"},
		{arrow.StructOf(arrow.Field{Name: "h", Type: arrow.PrimitiveTypes.Uint64}), `[{"h": 1}, {"h": 18446744073709551615}]`, `STRUCT(h LONG_DIGITS) {"h":1} {"h":18446744073709551615}`},
	} {
		for name, r := range numbersIn(t, c.typ, c.values) {
			if got := typedValues(t, r); got != c.want {
				t.Errorf("%v in %s: %s, not %s", c.typ, name, got, c.want)
			}
		}
	}
}

func TestSeveralFilesKeepTheDigitsOfEach(t *testing.T) {
	ids, few := numbersIn(t, decimalOf(38, 0), `["1", "9007199254740993"]`), numbersIn(t, decimalOf(38, 0), `["2", null]`)
	floats, hashes := numbersIn(t, arrow.PrimitiveTypes.Float64, `[0.5, null]`), numbersIn(t, arrow.PrimitiveTypes.Uint64, `[3, 18446744073709551615]`)
	for name := range ids {
		for want, files := range map[string][]Reader{
			"INT 2 NULL 1 9007199254740993":                         {few[name], ids[name]},
			"LONG_DIGITS 1 9007199254740993 0.5 NULL":               {ids[name], floats[name]},
			"LONG_DIGITS 1 9007199254740993 3 18446744073709551615": {ids[name], hashes[name]},
			"FLOAT 2.0 NULL 0.5 NULL":                               {few[name], floats[name]},
		} {
			if got := typedValues(t, newMultiFile([]string{"a", "b"}, files, "", nil)); got != want {
				t.Errorf("%s: %s, not %s", name, got, want)
			}
		}
	}
}

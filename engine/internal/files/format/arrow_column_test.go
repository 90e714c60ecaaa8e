package format

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
)

// fromJSON returns an array with values in JSON.
func fromJSON(t testing.TB, typ arrow.DataType, values string) arrow.Array {
	t.Helper()
	a, _, err := array.FromJSON(memory.DefaultAllocator, typ, strings.NewReader(values))
	if err != nil {
		t.Fatalf("%v: %v", typ, err)
	}
	return a
}

// shown returns what eau2 makes of the only column of a file: its type, and its values.
func shown(t *testing.T, name string, file []byte) []string {
	t.Helper()
	r, err := openReader(t.Context(), name, bytes.NewReader(file), smallLimits())
	if err != nil {
		t.Fatal(err)
	}
	b := column.NewBuilder(r.Fields()[0].Type, nil)
	for c := range r.Chunks() {
		if err := r.ReadColumn(t.Context(), c, 0, b); err != nil {
			t.Fatal(err)
		}
	}
	all := []string{b.Type().String()}
	for i, a := 0, b.Finish(); i < a.N; i++ {
		all = append(all, a.Value(i).String())
	}
	return all
}

// arrowFile returns a file with one column, and the record in it.
func arrowFile(t testing.TB, f arrow.Field, a arrow.Array) ([]byte, arrow.RecordBatch) {
	t.Helper()
	schema := arrow.NewSchema([]arrow.Field{f}, nil)
	record := array.NewRecordBatch(schema, []arrow.Array{a}, int64(a.Len()))
	var file bytes.Buffer
	w := ipc.NewWriter(&file, ipc.WithSchema(schema))
	if err := errors.Join(w.Write(record), w.Close()); err != nil {
		t.Fatal(err)
	}
	return file.Bytes(), record
}

func TestArrowShowsTheValuesThatParquetShows(t *testing.T) {
	words := arrow.BinaryTypes.String
	for _, c := range []struct {
		typ    arrow.DataType
		values string
		want   []string
	}{
		{arrow.FixedWidthTypes.Boolean, `[true, null, false]`, []string{"BOOL", "true", "NULL", "false"}},
		{arrow.FixedWidthTypes.Float16, `[0.1, null]`, []string{"FLOAT", "0.0999755859375", "NULL"}},
		{arrow.PrimitiveTypes.Float32, `[0.1, null]`, []string{"FLOAT", "0.10000000149011612", "NULL"}},
		{&arrow.Decimal128Type{Precision: 9, Scale: 2}, `["12.34", null]`, []string{"FLOAT", "12.34", "NULL"}},
		{arrow.FixedWidthTypes.Date32, `["2024-03-01", null]`, []string{"STRING", "2024-03-01", "NULL"}},
		{arrow.FixedWidthTypes.Time32ms, `["10:30:00.5", null]`, []string{"STRING", "10:30:00.5", "NULL"}},
		{arrow.FixedWidthTypes.Timestamp_ns, `["1969-12-31T23:59:59.123456789Z", null]`, []string{"STRING", "1969-12-31 23:59:59.123456789", "NULL"}},
		{arrow.BinaryTypes.Binary, `["YWJj", null]`, []string{"STRING", "abc", "NULL"}},
		{&arrow.FixedSizeBinaryType{ByteWidth: 3}, `["YWJj", null]`, []string{"STRING", "abc", "NULL"}},
		{arrow.ListOf(arrow.PrimitiveTypes.Float32), `[[1, null, 0.1], null, []]`, []string{"STRING", "[1.0,null,0.10000000149011612]", "NULL", "[]"}},
		{arrow.ListOf(arrow.BinaryTypes.Binary), `[["YWJj"], null]`, []string{"STRING", `["abc"]`, "NULL"}},
		{arrow.MapOf(words, arrow.PrimitiveTypes.Int64), `[[{"key": "a", "value": 1}, {"key": "b", "value": null}], null, []]`, []string{"STRING", `{"a":1,"b":null}`, "NULL", "{}"}},
		{arrow.MapOf(arrow.PrimitiveTypes.Int64, words), `[[{"key": 1, "value": "x"}]]`, []string{"STRING", `{"1":"x"}`}},
		{arrow.StructOf(arrow.Field{Name: "at", Type: arrow.FixedWidthTypes.Timestamp_us, Nullable: true},
			arrow.Field{Name: "days", Type: arrow.ListOf(arrow.FixedWidthTypes.Date32), Nullable: true}),
			`[{"at": "2024-03-01T10:30:00Z", "days": ["2024-03-01"]}, null, {"at": null, "days": null}]`,
			[]string{"STRING", `{"at":"2024-03-01 10:30:00","days":["2024-03-01"]}`, "NULL", `{"at":null,"days":null}`}},
	} {
		f := arrow.Field{Name: "a", Type: c.typ, Nullable: true}
		arrows, record := arrowFile(t, f, fromJSON(t, c.typ, c.values))
		var parquets bytes.Buffer
		w, err := pqarrow.NewFileWriter(record.Schema(), &parquets, nil, pqarrow.DefaultWriterProps())
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(w.Write(record), w.Close()); err != nil {
			t.Fatal(err)
		}
		if got := shown(t, "a.arrow", arrows); !slices.Equal(got, c.want) {
			t.Errorf("Arrow, %v: %q, not %q", c.typ, got, c.want)
		}
		if got := shown(t, "a.parquet", parquets.Bytes()); !slices.Equal(got, c.want) {
			t.Errorf("Parquet, %v: %q, not %q", c.typ, got, c.want)
		}
	}
}

// TestTypesThatOnlyArrowHas reads types that are not in Parquet files, or that arrow-go does not
// write there.
func TestTypesThatOnlyArrowHas(t *testing.T) {
	ints, words := arrow.PrimitiveTypes.Int64, arrow.BinaryTypes.String
	uuid := arrow.NewMetadata([]string{ipc.ExtensionTypeKeyName}, []string{"arrow.uuid"})
	uuids := &arrow.FixedSizeBinaryType{ByteWidth: 16}
	const id = "550e8400-e29b-41d4-a716-446655440000"
	ids := fromJSON(t, uuids, `["VQ6EAOKbQdSnFkRmVUQAAA==", null]`)
	runs := func(values arrow.Array) arrow.Array {
		all := array.NewRunEndEncodedArray(fromJSON(t, arrow.PrimitiveTypes.Int32, `[2, 3, 5]`), values, 5, 0)
		return array.NewSlice(all, 1, 5)
	}
	union, err := array.NewSparseUnionFromArraysWithFields(fromJSON(t, arrow.PrimitiveTypes.Int8, `[0, 1, 1]`),
		[]arrow.Array{fromJSON(t, ints, `[5, null, null]`), fromJSON(t, words, `[null, "x", null]`)}, []string{"n", "s"})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		a    arrow.Array
		meta arrow.Metadata
		want []string
	}{
		{ids, uuid, []string{"STRING", id, "NULL"}},
		{fromJSON(t, arrow.FixedWidthTypes.MonthInterval, `[{"months": 14}, null]`), arrow.Metadata{}, []string{"STRING", "14 months", "NULL"}},
		{fromJSON(t, arrow.FixedWidthTypes.DayTimeInterval, `[{"days": 1, "milliseconds": 1500}, null]`), arrow.Metadata{}, []string{"STRING", "1 day 00:00:01.5", "NULL"}},
		{fromJSON(t, arrow.FixedWidthTypes.MonthDayNanoInterval, `[{"months": 1, "days": -2, "nanoseconds": 360000000000000}, null]`), arrow.Metadata{}, []string{"STRING", "1 month -2 days 100:00:00", "NULL"}},
		{fromJSON(t, arrow.FixedWidthTypes.Duration_ms, `["1500ms", null]`), arrow.Metadata{}, []string{"INT", "1500", "NULL"}},
		{runs(fromJSON(t, ints, `[7, null, 9]`)), arrow.Metadata{}, []string{"INT", "7", "NULL", "9", "9"}},
		{runs(fromJSON(t, words, `["x", null, "y"]`)), arrow.Metadata{}, []string{"STRING", "x", "NULL", "y", "y"}},
		{runs(fromJSON(t, arrow.ListOf(ints), `[[7], null, []]`)), arrow.Metadata{}, []string{"STRING", "[7]", "NULL", "[]", "[]"}},
		{union, arrow.Metadata{}, []string{"STRING", "5", "x", "NULL"}},
	} {
		file, _ := arrowFile(t, arrow.Field{Name: "a", Type: c.a.DataType(), Nullable: true, Metadata: c.meta}, c.a)
		if got := shown(t, "a.arrow", file); !slices.Equal(got, c.want) {
			t.Errorf("%v: %q, not %q", c.a.DataType(), got, c.want)
		}
	}
	s, err := array.NewStructArrayWithFields([]arrow.Array{ids}, []arrow.Field{{Name: "id", Type: uuids, Nullable: true, Metadata: uuid}})
	if err != nil {
		t.Fatal(err)
	}
	file, _ := arrowFile(t, arrow.Field{Name: "a", Type: s.DataType()}, s)
	if got, want := shown(t, "a.arrow", file), []string{"STRING", `{"id":"` + id + `"}`, `{"id":null}`}; !slices.Equal(got, want) {
		t.Errorf("a UUID in a group: %q, not %q", got, want)
	}
}

func TestWrittenColumnsHaveDifferentNames(t *testing.T) {
	one := column.IntValue(1)
	for _, f := range formats {
		if f.Open == nil {
			continue
		}
		file := written(t, f.Name, Options{}, []string{"a", "a", "a_2"}, batch([]column.Value{one, one, one}))
		r, err := f.Open(t.Context(), strings.NewReader(file), smallLimits())
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, f := range r.Fields() {
			names = append(names, f.Name)
		}
		if want := []string{"a", "a_3", "a_2"}; !slices.Equal(names, want) {
			t.Errorf("%s: %q, not %q", f.Name, names, want)
		}
	}
}

// smallArrowFiles returns files with a column of each layout.
func smallArrowFiles(t testing.TB) (files [][]byte) {
	ints, words := arrow.PrimitiveTypes.Int64, arrow.BinaryTypes.String
	coded := func(values arrow.DataType, text string) arrow.Array {
		typ := &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: values}
		return array.NewDictionaryArray(typ, fromJSON(t, typ.IndexType, `[0, null, 0]`), fromJSON(t, values, text))
	}
	runs := func(values arrow.DataType, text string) arrow.Array {
		return array.NewRunEndEncodedArray(fromJSON(t, arrow.PrimitiveTypes.Int32, `[2, 3]`), fromJSON(t, values, text), 3, 0)
	}
	views := fromJSON(t, arrow.BinaryTypes.StringView, `["more than twelve bytes", null, "x"]`)
	both, err := array.NewStructArray([]arrow.Array{views, coded(views.DataType(), `["more than twelve bytes"]`)}, []string{"plain", "coded"})
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range []arrow.Array{
		views, both,
		fromJSON(t, arrow.MapOf(words, arrow.ListOf(ints)), `[[{"key": "a", "value": [1, null]}], null, []]`),
		fromJSON(t, arrow.StructOf(arrow.Field{Name: "at", Type: arrow.FixedWidthTypes.Timestamp_us}), `[{"at": "2024-03-01T10:30:00Z"}, null]`),
		fromJSON(t, arrow.FixedWidthTypes.MonthDayNanoInterval, `[{"months": 1, "days": -2, "nanoseconds": 3}, null]`),
		fromJSON(t, arrow.PrimitiveTypes.Uint64, `[18446744073709551615, null]`),
		fromJSON(t, arrow.ListOf(&arrow.Decimal128Type{Precision: 30, Scale: 2}), `[["1234567890123456789.25", null]]`),
		fromJSON(t, arrow.ListOf(arrow.Null), `[[null], []]`),
		coded(words, `["x"]`),
		fromJSON(t, &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: words}, `[null]`),
		coded(&arrow.Decimal128Type{Precision: 9, Scale: 2}, `["1.25"]`),
		runs(words, `["x", null]`),
		runs(arrow.FixedWidthTypes.Boolean, `[true, false]`),
		runs(arrow.Null, `[null, null]`),
	} {
		file, _ := arrowFile(t, arrow.Field{Name: "a", Type: a.DataType(), Nullable: true, Metadata: arrow.MetadataFrom(map[string]string{"k": "v"})}, a)
		files = append(files, file)
	}
	ofPolars, err := os.ReadFile("testdata/polars.arrow")
	if err != nil {
		t.Fatal(err)
	}
	return append(files, ofPolars)
}

// readArrow reads each column of a file up to its first error.
func readArrow(t *testing.T, file []byte) error {
	r, err := openArrow(t.Context(), bytes.NewReader(file), smallLimits())
	if err != nil {
		return err
	}
	for i, field := range r.Fields() {
		for c := range r.Chunks() {
			if failed := r.ReadColumn(t.Context(), c, i, column.NewBuilder(field.Type, nil)); failed != nil {
				err = failed
				break
			}
		}
	}
	return err
}

func FuzzArrow(f *testing.F) {
	for _, file := range smallArrowFiles(f) {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) { readArrow(t, file) })
}

package format

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// typedLeaves has values of each type as JSON, in the spelling that readers give them.
var typedLeaves = []struct {
	typ    sqltype.Type
	values []string
}{
	{sqltype.Type{Storage: column.Bool}, []string{"true", "false"}},
	{sqltype.Type{Storage: column.Int}, []string{"0", "-7", "9007199254740993"}},
	{sqltype.Type{Storage: column.Float}, []string{"1.5", "-0.25"}},
	{sqltype.Type{Storage: column.String}, []string{`""`, `"a"`, `"q\"é"`}},
	{sqltype.Date.Type(), []string{`"1969-12-31"`, `"2024-02-29"`}},
	{sqltype.Timestamp.Type(), []string{`"2024-02-29 10:00:01"`}},
	{sqltype.Kind{Of: column.Time}.Type(), []string{`"00:00:00"`, `"23:59:01"`}},
	{sqltype.Decimal(10, 2), []string{"-0.01", "12345678.99"}},
	{sqltype.Decimal(30, 4), []string{"-0.0625", "1.5"}},
}

// randomTyped returns a type, and a function that returns its values as JSON.
func randomTyped(r *rand.Rand, depth int) (t sqltype.Type, value func() string) {
	leaf := typedLeaves[r.IntN(len(typedLeaves))]
	t, some := leaf.typ, func() string { return leaf.values[r.IntN(len(leaf.values))] }
	if depth > 0 {
		a, first := randomTyped(r, r.IntN(depth))
		b, second := randomTyped(r, depth-1)
		several := func(format string) (parts []string) {
			for i := range r.IntN(4) {
				parts = append(parts, strings.ReplaceAll(format, "#", fmt.Sprint(i))+second())
			}
			return parts
		}
		switch r.IntN(3) {
		case 0:
			t, some = sqltype.ListOf(b), func() string { return "[" + strings.Join(several(""), ",") + "]" }
		case 1:
			t, some = sqltype.MapOf(typedLeaves[1+2*r.IntN(2)].typ, b), func() string { return "{" + strings.Join(several(`"#":`), ",") + "}" }
		default:
			t = sqltype.StructOf(sqltype.Member{Name: "a.b", Type: a}, sqltype.Member{Name: "c", Type: b})
			some = func() string { return `{"a.b":` + first() + `,"c":` + second() + "}" }
		}
	}
	return t, func() string {
		if r.IntN(5) == 0 {
			return "null"
		}
		return some()
	}
}

// typedFile returns a file with one column, and the warnings.
func typedFile(t *testing.T, format string, y Typing, typ sqltype.Type, v *vector.Vec) (file []byte, warnings []string) {
	t.Helper()
	f, _ := Named(format)
	var b bytes.Buffer
	o := Options{Converter: Converter{Typing: y, Kinds: sqltype.Kinds{typ.Kind}, Warn: func(w string) { warnings = append(warnings, w) }}}
	w, err := f.NewWriter(&b, []column.Field{{Name: "c", Type: typ.Storage}}, o)
	if err == nil {
		err = w.Write(vector.NewBatch(v.Len(), []*vector.Vec{v}))
	}
	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.Bytes(), warnings
}

func readBack(t *testing.T, file []byte) (sqltype.Type, []column.Value) {
	t.Helper()
	r, err := openReader(t.Context(), "f", bytes.NewReader(file), smallLimits())
	if err != nil {
		t.Fatal(err)
	}
	b := column.NewBuilder(r.Fields()[0].Type, nil)
	if err := r.ReadColumn(t.Context(), 0, 0, b); err != nil {
		t.Fatal(err)
	}
	var v vector.Vec
	a := b.Finish().Texts()
	vector.Load(&v, a, 0, a.N, nil)
	return sqltype.NewType(a.Type, r.Kinds().At(0)), allValues(&v)
}

func allValues(v *vector.Vec) (values []column.Value) {
	for i := range v.Len() {
		values = append(values, v.Value(i))
	}
	return values
}

func TestFilesKeepEveryLogicalType(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 150 {
		typ, value := randomTyped(r, r.IntN(4))
		parts := make([]string, 1+r.IntN(40))
		for i := range parts {
			parts[i] = value()
		}
		var v vector.Vec
		nested.Decode(&v, parts, &typ)
		for _, format := range []string{"parquet", "arrow"} {
			for _, y := range []Typing{Untyped, TypedTimes, Typed} {
				file, warnings := typedFile(t, format, y, typ, &v)
				got, values := readBack(t, file)
				if got != typ || !slices.Equal(values, allValues(&v)) || warnings != nil {
					t.Fatalf("%s, typing %d: wrote %s %v, read %s %v, warnings %q", format, y, typ, parts, got, values, warnings)
				}
			}
		}
		// Another reader finds the same in both formats.
		file, _ := typedFile(t, "parquet", Typed, typ, &v)
		table, err := pqarrow.ReadTable(t.Context(), bytes.NewReader(file), nil, pqarrow.ArrowReadProperties{}, memory.DefaultAllocator)
		if err != nil {
			t.Fatalf("%s: %v", typ, err)
		}
		file, _ = typedFile(t, "arrow", Typed, typ, &v)
		records, _ := ipc.NewFileReader(bytes.NewReader(file))
		record, _ := records.Read()
		a, _ := array.Concatenate(table.Column(0).Data().Chunks(), memory.DefaultAllocator)
		for i := range a.Len() {
			if a.IsNull(i) != v.IsNull(i) || typ.IsNested() && !v.IsNull(i) && TextOfArrow(a, i) != TextOfArrow(record.Column(0), i) {
				t.Fatalf("%s: %s is %s in Parquet, and %s in Arrow", typ, parts[i], a.ValueStr(i), record.Column(0).ValueStr(i))
			}
		}
		if typ.Kind != (sqltype.Kind{}) && record.Column(0).DataType() == ArrowType(typ.Storage) {
			t.Fatalf("%s is written as %s", typ, typ.Storage)
		}
	}
}

func TestTypedValuesThatDoNotFitGetAWarning(t *testing.T) {
	interval, ints := sqltype.Kind{Of: column.Interval}.Type(), typedLeaves[1].typ
	for _, c := range []struct {
		format     string
		typ        sqltype.Type
		part, want string
		warning    string
	}{
		{"parquet", interval, `"1 year 2 days 03:00:00"`, "12 months 2 days 03:00:00", ""},
		{"parquet", interval, `"1 day -01:00:00"`, "23:00:00", ""},
		{"parquet", interval, `"2400:00:00"`, "100 days", ""},
		{"parquet", interval, `"-00:00:01"`, "NULL", "negative"},
		{"parquet", interval, `"00:00:01.000001"`, "00:00:01", "beyond milliseconds"},
		{"arrow", interval, `"-1 day -00:00:01"`, "-1 day -00:00:01", ""},
		{"arrow", interval, `"soon"`, "NULL", "no intervals"},
		{"arrow", sqltype.Decimal(3, 2), "10", "NULL", "more digits"},
		{"parquet", sqltype.Kind{Of: column.Date, Order: times.DayFirst}.Type(), `"01/02/2024"`, "2024-02-01", ""},
		{"parquet", sqltype.ListOf(ints), `[1,"x"]`, "[1,null]", "another type"},
		{"parquet", sqltype.ListOf(ints), `{"a":1}`, "NULL", "another type"},
		{"arrow", sqltype.StructOf(sqltype.Member{Name: "a", Type: ints}), `{"b":1, "a":2}`, `{"a":2}`, "left out, as in 'b'"},
	} {
		var v vector.Vec
		nested.Decode(&v, []string{c.part}, &c.typ)
		file, warnings := typedFile(t, c.format, Typed, c.typ, &v)
		_, got := readBack(t, file)
		if all := strings.Join(warnings, ""); got[0].String() != c.want || !strings.Contains(all, c.warning) || c.warning == "" && all != "" {
			t.Errorf("%s %s in %s: got %s, warnings %q; want %s, %q", c.typ, c.part, c.format, got[0], warnings, c.want, c.warning)
		}
	}
}

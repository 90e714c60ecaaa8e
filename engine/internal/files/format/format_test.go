package format

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"go.uber.org/goleak"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/sor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// batch returns a batch of rows. The first row determines the types.
func batch(rows ...[]column.Value) *vector.Batch {
	cols := make([]*vector.Vec, len(rows[0]))
	for c := range cols {
		cols[c] = vector.Make(rows[0][c].Type, len(rows))
		for i, row := range rows {
			cols[c].Set(i, row[c])
		}
	}
	return vector.NewBatch(len(rows), cols)
}

// written returns batches in a format. The columns have the given names.
func written(t testing.TB, format string, o Options, names []string, batches ...*vector.Batch) string {
	t.Helper()
	columns := make([]column.Field, len(names))
	for i, name := range names {
		columns[i].Name = name
		if len(batches) > 0 {
			columns[i].Type = batches[0].Col(i).Type
		}
	}
	f, err := Named(format)
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	w, err := f.NewWriter(&b, columns, o)
	if err != nil {
		t.Fatal(err)
	}
	for _, rows := range batches {
		if err := w.Write(rows); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// values are written differently by the formats. "" means that the format returns an error.
var values = []struct {
	name                 string
	value                column.Value
	csv, tsv, jsonl, sor string
}{
	{"true", column.BoolValue(true), "true", "true", "true", "<1>"},
	{"the least INT", column.IntValue(math.MinInt64), "-9223372036854775808", "-9223372036854775808", "-9223372036854775808", "<-9223372036854775808>"},
	{"a whole FLOAT", column.FloatValue(2), "2.0", "2.0", "2.0", "<2.0>"},
	{"a large FLOAT", column.FloatValue(-1e300), "-1e+300", "-1e+300", "-1e+300", "<-1e+300>"},
	{"text", column.StringValue("a b"), "a b", "a b", `"a b"`, `<"a b">`},
	{"NULL", column.Null(column.String), "", "", "null", "<>"},
	{"NULL of a number", column.Null(column.Int), "", "", "null", "<>"},
	{"the text NULL", column.StringValue("NULL"), "NULL", "NULL", `"NULL"`, `<"NULL">`},
	{"the empty string", column.StringValue(""), `""`, "", `""`, `<"">`},
	{"spaces", column.StringValue(" a "), " a ", " a ", `" a "`, `<" a ">`},
	{"a comma", column.StringValue("a,b"), `"a,b"`, "a,b", `"a,b"`, `<"a,b">`},
	{"a tab", column.StringValue("a\tb"), "a\tb", "\"a\tb\"", `"a\tb"`, "<\"a\tb\">"},
	{"a line break", column.StringValue("a\nb"), "\"a\nb\"", "\"a\nb\"", `"a\nb"`, ""},
	{"a carriage return", column.StringValue("a\rb"), "\"a\rb\"", "\"a\rb\"", `"a\rb"`, "<\"a\rb\">"},
	{"a quote", column.StringValue(`6" pipe`), `"6"" pipe"`, `6" pipe`, `"6\" pipe"`, `<"6" pipe">`},
	{"a quote at the start", column.StringValue(`"a" b`), `"""a"" b"`, `"""a"" b"`, `"\"a\" b"`, `<""a" b">`},
	{"a backslash", column.StringValue(`C:\new`), `C:\new`, `C:\new`, `"C:\\new"`, `<"C:\new">`},
	{"control characters", column.StringValue("\x00\x1b"), "\x00\x1b", "\x00\x1b", `"\u0000\u001b"`, "<\"\x00\x1b\">"},
	{"markup", column.StringValue("<b>&"), "<b>&", "<b>&", `"<b>&"`, `<"<b>&">`},
	{"beyond ASCII", column.StringValue("é👍\u2028"), "é👍\u2028", "é👍\u2028", "\"é👍\u2028\"", "<\"é👍\u2028\">"},
	{"bytes that are not UTF-8", column.StringValue("a\xff\xc3,\"b"), "\"a\uFFFD\uFFFD,\"\"b\"", "a\uFFFD\uFFFD,\"b", "\"a\uFFFD\uFFFD,\\\"b\"", "<\"a\xff\xc3,\"b\">"},
}

func TestCSV(t *testing.T) {
	for _, v := range values {
		if got, want := written(t, "csv", Options{}, []string{"x"}, batch([]column.Value{v.value})), "x\n"+v.csv+"\n"; got != want {
			t.Errorf("%s: %q, not %q", v.name, got, want)
		}
	}
	row := []column.Value{column.IntValue(1), column.StringValue("x")}
	if got := written(t, "csv", Options{}, []string{"a,b", ""}, batch(row, row), batch(row)); got != "\"a,b\",\"\"\n1,x\n1,x\n1,x\n" {
		t.Errorf("several rows: %q", got)
	}
	if got := written(t, "csv", Options{NoHeader: true}, []string{"a", "b"}, batch(row)); got != "1,x\n" {
		t.Errorf("without a header: %q", got)
	}
	if got := written(t, "csv", Options{}, []string{"a", "a"}); got != "a,a\n" {
		t.Errorf("no rows: %q", got)
	}
}

func TestTSV(t *testing.T) {
	for _, v := range values {
		if got, want := written(t, "tsv", Options{}, []string{"x"}, batch([]column.Value{v.value})), "x\n"+v.tsv+"\n"; got != want {
			t.Errorf("%s: %q, not %q", v.name, got, want)
		}
	}
	row := []column.Value{column.IntValue(1), column.StringValue("x")}
	if got := written(t, "tsv", Options{}, []string{"a,b", "c\td"}, batch(row)); got != "a,b\t\"c\td\"\n1\tx\n" {
		t.Errorf("two columns: %q", got)
	}
}

func TestTextThatASpreadsheetWouldRun(t *testing.T) {
	var rows [][]column.Value
	for _, text := range []string{"=1+1", "+49 30", "-x", "@a", "\tx", "\r=1", "-1.5e3", "+7", "a=b", ""} {
		rows = append(rows, []column.Value{column.StringValue(text), column.IntValue(-1)})
	}
	names := []string{"=a", "b"}
	for format, want := range map[string]string{
		"csv": "'=a,b\n'=1+1,-1\n'+49 30,-1\n'-x,-1\n'@a,-1\n'\tx,-1\n\"'\r=1\",-1\n-1.5e3,-1\n+7,-1\na=b,-1\n\"\",-1\n",
		"tsv": "'=a\tb\n'=1+1\t-1\n'+49 30\t-1\n'-x\t-1\n'@a\t-1\n\"'\tx\"\t-1\n\"'\r=1\"\t-1\n-1.5e3\t-1\n+7\t-1\na=b\t-1\n\t-1\n",
	} {
		if got := written(t, format, Options{EscapeFormulas: true}, names, batch(rows...)); got != want {
			t.Errorf("%s: got %q, want %q", format, got, want)
		}
	}
	if got := written(t, "csv", Options{}, names, batch(rows[0])); got != "=a,b\n=1+1,-1\n" {
		t.Errorf("without the option: %q", got)
	}
}

func TestJSON(t *testing.T) {
	for _, v := range values {
		row := batch([]column.Value{v.value}, []column.Value{v.value})
		object := `{"x":` + v.jsonl + "}"
		if got, want := written(t, "jsonl", Options{}, []string{"x"}, row), object+"\n"+object+"\n"; got != want {
			t.Errorf("%s: %q, not %q", v.name, got, want)
		}
		if got, want := written(t, "json", Options{}, []string{"x"}, row, row), "["+strings.Repeat(object+",\n", 3)+object+"]\n"; got != want {
			t.Errorf("%s: %q, not %q", v.name, got, want)
		}
	}
	if got := written(t, "json", Options{}, []string{"x"}); got != "[]\n" {
		t.Errorf("no rows: %q", got)
	}
	one := column.IntValue(1)
	if got := written(t, "jsonl", Options{}, []string{"a", "a", "a_2", "a", `"`}, batch([]column.Value{one, one, one, one, one})); got != `{"a":1,"a_3":1,"a_2":1,"a_4":1,"\"":1}`+"\n" {
		t.Errorf("repeated names: %s", got)
	}
	if got := written(t, "jsonl", Options{}, []string{"x"}, batch([]column.Value{column.FloatValue(math.Inf(1))})); got != `{"x":null}`+"\n" {
		t.Errorf("an infinite number: %s", got)
	}
}

func TestSoR(t *testing.T) {
	for _, v := range values {
		if v.sor == "" {
			continue
		}
		if got := written(t, "sor", Options{}, []string{"x"}, batch([]column.Value{v.value})); got != v.sor+"\n" {
			t.Errorf("%s: %q, not %q", v.name, got, v.sor)
		}
	}
}

func TestArrow(t *testing.T) {
	for _, v := range values {
		file := written(t, "arrow", Options{}, []string{"x"}, batch([]column.Value{v.value}, []column.Value{column.Null(v.value.Type)}))
		r, err := ipc.NewFileReader(strings.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		record, err := r.RecordBatch(0)
		if err != nil {
			t.Fatal(err)
		}
		x := record.Column(0)
		want := v.value.String()
		if !v.value.Valid {
			want = "(null)"
		}
		if got := x.ValueStr(0); x.Len() != 2 || !x.IsNull(1) || v.value.Type != column.Float && got != want {
			t.Errorf("%s: %q, not %q, in %v", v.name, got, want, record)
		}
		r.Close()
	}
}

func TestColumnsReadBack(t *testing.T) {
	for _, f := range linked {
		if f.Open == nil {
			continue
		}
		for _, v := range values {
			null := column.Null(v.value.Type)
			file := written(t, f.Name, Options{}, []string{"a", "a"}, batch([]column.Value{v.value, null}), batch([]column.Value{null, v.value}))
			r, err := openReader(t.Context(), "x"+f.Endings[0], strings.NewReader(file), smallLimits())
			if err != nil {
				t.Fatal(err)
			}
			var got []column.Value
			for col := range 2 {
				b := column.NewBuilder(v.value.Type, nil)
				for chunk := range r.Chunks() {
					if err := r.ReadColumn(t.Context(), chunk, col, b); err != nil {
						t.Fatal(err)
					}
				}
				a := b.Finish()
				got = append(got, a.Value(0), a.Value(1))
			}
			want := []column.Value{v.value, null, null, v.value}
			if !slices.Equal(got, want) || r.Fields()[1] != (column.Field{Name: "a_2", Type: v.value.Type}) {
				t.Errorf("%s: %s: %v, not %v; %v", f.Name, v.name, got, want, r.Fields())
			}
		}
	}
}

// TestArrowOfOthers reads types that eau2 does not write.
func TestArrowOfOthers(t *testing.T) {
	uint64s := arrow.PrimitiveTypes.Uint64
	for _, c := range []struct {
		typ    arrow.DataType
		values string
		want   []column.Value
	}{
		{arrow.Null, `[null, null]`, []column.Value{column.Null(column.String), column.Null(column.String)}},
		{uint64s, `[9223372036854775807, null]`, []column.Value{column.IntValue(math.MaxInt64), column.Null(column.Int)}},
		{uint64s, `[18446744073709551615, 3, null]`, []column.Value{column.StringValue("18446744073709551615"), column.StringValue("3"), column.Null(column.String)}},
		{arrow.ListOf(uint64s), `[[18446744073709551615], null]`, []column.Value{column.StringValue("[18446744073709551615]"), column.Null(column.String)}},
	} {
		a, _, err := array.FromJSON(memory.DefaultAllocator, c.typ, strings.NewReader(c.values))
		if err != nil {
			t.Fatal(err)
		}
		schema := arrow.NewSchema([]arrow.Field{{Name: "a", Type: c.typ, Nullable: true}}, nil)
		var file bytes.Buffer
		w := ipc.NewWriter(&file, ipc.WithSchema(schema))
		if err := errors.Join(w.Write(array.NewRecordBatch(schema, []arrow.Array{a}, int64(a.Len()))), w.Close()); err != nil {
			t.Fatal(err)
		}
		r, err := openReader(t.Context(), "x.arrow", bytes.NewReader(file.Bytes()), smallLimits())
		if err != nil {
			t.Fatal(err)
		}
		b := column.NewBuilder(r.Fields()[0].Type, nil)
		if err := r.ReadColumn(t.Context(), 0, 0, b); err != nil {
			t.Fatal(err)
		}
		var got []column.Value
		for i, a := 0, b.Finish(); i < a.N; i++ {
			got = append(got, a.Value(i))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v %s: %v, not %v", c.typ, c.values, got, c.want)
		}
	}
}

// FuzzTextReadsBack checks that readers of CSV and JSON return the same strings.
func FuzzTextReadsBack(f *testing.F) {
	for _, v := range values {
		f.Add(v.value.Str)
	}
	f.Fuzz(func(t *testing.T, s string) {
		end := column.StringValue("end")
		write := func(format string) string {
			return written(t, format, Options{}, []string{"x", "y"}, batch([]column.Value{column.StringValue(s), end}, []column.Value{end, column.StringValue(s)}))
		}
		want := string([]rune(s)) // with U+FFFD for invalid UTF-8
		for format, separator := range map[string]rune{"csv": ',', "tsv": '\t'} {
			r := csv.NewReader(strings.NewReader(write(format)))
			r.Comma, r.LazyQuotes = separator, format == "tsv"
			got, err := r.ReadAll()
			want := strings.ReplaceAll(want, "\r\n", "\n") // the CSV reader does the same
			if err != nil || !reflect.DeepEqual(got, [][]string{{"x", "y"}, {want, "end"}, {"end", want}}) {
				t.Errorf("%s: %q, %v, not %q", format, got, err, want)
			}
		}
		var got []map[string]string
		if err := json.Unmarshal([]byte(write("json")), &got); err != nil || got[0]["x"] != want || got[1]["y"] != want {
			t.Errorf("json: %q, %v, not %q", got, err, want)
		}
	})
}

func TestFolderHasFilesOfAllFormats(t *testing.T) {
	dir, want := t.TempDir(), 0
	for _, f := range linked {
		for _, ending := range f.Endings {
			want++
			if err := os.WriteFile(filepath.Join(dir, "x"+ending), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := sor.Files(dir); len(got) != want {
		t.Errorf("%d files of %d: %v", len(got), want, got)
	}
}

func TestFormatOfAFile(t *testing.T) {
	for file, want := range map[string]string{
		"a.csv": "csv", "dir.json/a.TSV": "tsv", "a.json": "json", "a.jsonl": "jsonl", "a.ndjson": "jsonl", "a.sor": "sor", "a.feather": "arrow",
		"a": "", "a.csv.gz": "csv", "a.JSON.ZST": "json", "a.gz": "", "a.xls": "",
	} {
		got := ""
		if f := OfFile(file); f != nil {
			got = f.Name
		}
		if got != want {
			t.Errorf("%s is %q, not %q", file, got, want)
		}
	}
	if _, err := Named("xls"); err == nil || !strings.Contains(err.Error(), "the formats are sor, csv, tsv, json, jsonl, arrow, parquet and xlsx") {
		t.Errorf("error %v", err)
	}
}

// limited is an io.Writer that fails after left bytes.
type limited struct{ left int }

func (l *limited) Write(b []byte) (int, error) {
	if l.left -= len(b); l.left < 0 {
		return 0, io.ErrShortWrite
	}
	return len(b), nil
}

func TestErrorsOfTheOutputEndTheWriting(t *testing.T) {
	for _, f := range linked {
		w, err := f.NewWriter(&limited{1 << 20}, []column.Field{{Name: "x", Type: column.String}}, Options{})
		for i := 0; err == nil && i < 1000; i++ {
			err = w.Write(batch([]column.Value{column.StringValue(strings.Repeat("x", 1<<16+i))}))
		}
		if err == nil { // a format may keep rows until then
			err = w.Close()
		}
		if !errors.Is(err, io.ErrShortWrite) {
			t.Errorf("%s: error %v", f.Name, err)
		}
	}
}

func TestCopyKeepsTheOrderOfTheBatches(t *testing.T) {
	columns := []column.Field{{Name: "i", Type: column.Int}, {Name: "s", Type: column.String}}
	batches := testsize.Of(20, 50, 50)
	for _, f := range linked {
		if f.Open != nil {
			continue
		}
		var all []*vector.Batch
		for i := range batches {
			rows := make([][]column.Value, 100)
			for k := range rows {
				rows[k] = []column.Value{column.IntValue(int64(100*i + k)), column.StringValue(strings.Repeat("x", i*k))}
			}
			all = append(all, batch(rows...))
		}
		var want, got bytes.Buffer
		w, err := f.NewWriter(&want, columns, Options{})
		for _, b := range all {
			err = errors.Join(err, w.Write(b))
		}
		if err = errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		next := func() (b *vector.Batch, err error) {
			if len(all) > 0 {
				b, all = all[0], all[1:]
			}
			return b, nil
		}
		n, err := f.Copy(&got, columns, Options{}, next)
		if err != nil || int(n) != 100*batches || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Errorf("%s: %d rows, %v, %d bytes instead of %d", f.Name, n, err, got.Len(), want.Len())
		}
	}
}

func TestErrorsEndACopy(t *testing.T) {
	columns := []column.Field{{Name: "s", Type: column.String}}
	row, failed := []column.Value{column.StringValue(strings.Repeat("x", 1<<12))}, errors.New("failed")
	for _, f := range linked {
		left := 1000 // SoR keeps the first 500 until it knows their types
		next := func() (*vector.Batch, error) {
			if left--; left < 0 {
				return nil, failed
			}
			return batch(row), nil
		}
		var b bytes.Buffer
		if _, err := f.Copy(&b, columns, Options{}, next); !errors.Is(err, failed) {
			t.Errorf("%s: error %v of the rows", f.Name, err)
		}
		if f.Open == nil && b.Len() == 0 {
			t.Errorf("%s: the rows before the error are not written", f.Name)
		}
		endless := func() (*vector.Batch, error) { return batch(row), nil }
		if f.Open != nil {
			continue
		}
		if _, err := f.Copy(&limited{1 << 20}, columns, Options{}, endless); !errors.Is(err, io.ErrShortWrite) {
			t.Errorf("%s: error %v of the output", f.Name, err)
		}
	}
}

func TestAPanicEndsACopy(t *testing.T) {
	for _, name := range []string{"csv", "tsv", "json"} {
		f, err := Named(name)
		if err != nil {
			t.Fatal(err)
		}
		rows := 0
		next := func() (*vector.Batch, error) {
			rows++ // the first batch is right, and the others lack values
			return vector.NewBatch(rows, []*vector.Vec{vector.Make(column.Int, 1)}), nil
		}
		if _, err := f.Copy(io.Discard, []column.Field{{Name: "i", Type: column.Int}}, Options{}, next); !errors.As(err, new(*task.Panic)) {
			t.Errorf("%s: error %v", name, err)
		}
	}
}

func BenchmarkWrite(b *testing.B) {
	row := []column.Value{column.IntValue(12345), column.FloatValue(49.543509), column.BoolValue(true), column.StringValue("some words of text"), column.Null(column.Int)}
	names := []string{"a", "b", "c", "d", "e"}
	for _, format := range []string{"csv", "tsv", "json"} {
		b.Run(format, func(b *testing.B) {
			rows := batch(slices.Repeat([][]column.Value{row}, vector.Size)...)
			b.SetBytes(int64(len(written(b, format, Options{}, names, rows))))
			for b.Loop() {
				written(b, format, Options{}, names, rows)
			}
		})
	}
}

// linked has the formats whose code is in this package.
var linked = slices.DeleteFunc(slices.Clone(formats), func(f *Format) bool { return f == XLSX })

func TestWorkbooksNeedAnImport(t *testing.T) {
	const want = `import _ "github.com/eau2db/eau2/engine/xlsx"`
	if _, err := XLSX.NewWriter(io.Discard, nil, Options{}); err == nil || !strings.Contains(err.Error(), want) {
		t.Error(err)
	}
}

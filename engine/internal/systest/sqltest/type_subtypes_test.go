package sqltest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

const someUUID = "00010203-0405-0607-0809-0a0b0c0d0e0f"

// subtypesFile writes an Arrow file with a column of each subtype, and returns its name in quotes.
func subtypesFile(t *testing.T, dir string) string {
	uuid := arrow.NewMetadata([]string{ipc.ExtensionTypeKeyName}, []string{"arrow.uuid"})
	schema := arrow.NewSchema([]arrow.Field{
		{Name: "f", Type: arrow.PrimitiveTypes.Float32, Nullable: true},
		{Name: "b", Type: arrow.BinaryTypes.Binary, Nullable: true},
		{Name: "u", Type: &arrow.FixedSizeBinaryType{ByteWidth: 16}, Nullable: true, Metadata: uuid},
		{Name: "z", Type: arrow.FixedWidthTypes.Timestamp_us, Nullable: true},
	}, nil)
	record, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema, strings.NewReader(`[
		{"f": 0.1, "b": "AP8Q", "u": "AAECAwQFBgcICQoLDA0ODw==", "z": "2024-01-01T03:00:00Z"}, {"f": 0.7, "b": "w6k="}, {}]`))
	if err != nil {
		t.Fatal(err)
	}
	defer record.Release()
	file, err := os.Create(filepath.Join(dir, "source.arrow"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	w, err := ipc.NewFileWriter(file, ipc.WithSchema(schema))
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write(record); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return "'" + file.Name() + "'"
}

// wantCSV fails unless a statement gives these rows, with blanks between them, and these warnings.
func wantCSV(t *testing.T, e *engine.Engine, want, text string, args ...any) {
	t.Helper()
	rows, err := e.Query(t.Context(), text, args...)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	defer rows.Close()
	var b strings.Builder
	if _, err := rows.Write(&b, engine.WriteOptions{NoHeader: true}); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if got := strings.Join(append(strings.Fields(b.String()), rows.Warnings()...), " "); got != want {
		t.Errorf("%s: got %q, want %q", text, got, want)
	}
}

func TestSubtypesStayInFilesAndTables(t *testing.T) {
	dir := t.TempDir()
	source := subtypesFile(t, dir)
	e := enginetest.OpenEngine(t, engine.Options{})
	sources := []string{source, "loaded", "made", "(FROM made UNION FROM loaded)", "'" + dir + "/[pq].parquet'"}
	wantCSV(t, e, "", "LOAD "+source+" INTO loaded")
	wantCSV(t, e, "", "CREATE TABLE made AS FROM "+source)
	wantCSV(t, e, "", "COPY (FROM made LIMIT 0) TO '"+dir+"/q.parquet' (typed)")
	for name, options := range map[string]string{"p.parquet": "(typed)", "plain.parquet": "", "typed.arrow": "(typed)", "plain.arrow": ""} {
		sources = append(sources, "'"+filepath.Join(dir, name)+"'")
		wantCSV(t, e, "", "COPY made TO "+sources[len(sources)-1]+options)
	}
	for _, from := range sources {
		wantCSV(t, e, `\x00ff10,3,`+someUUID+" é,2, ,,", "SELECT b, LENGTH(b), u FROM "+from+" ORDER BY f NULLS LAST")
		for condition, want := range map[string]int{ // 0.1 is rounded up, and 0.7 down
			"f = 0.1": 1, "0.7 = f": 1, "f <> 0.1": 1, "f <= 0.1": 1, "f > 0.1": 1, "f < 0.7": 1, "0.7 <= f": 1, "f <=> 0.7": 1,
			"f IN (0.1, 0.7)": 2, "f NOT IN (0.1)": 1, "f BETWEEN 0.7 AND 0.7": 1, "f = 0.1::REAL": 1, "f::DOUBLE = 0.1": 0, "f < 1e300": 2,
			"u = '" + strings.ToUpper(someUUID) + "'": 1, "u IN ('x', '{000102030405060708090A0B0C0D0E0F}')": 1,
		} {
			wantCSV(t, e, fmt.Sprint(want), "SELECT COUNT(*) FROM "+from+" WHERE "+condition)
		}
	}
	for name, want := range map[string]string{
		"typed.arrow": "float32 binary fixed_size_binary[16] timestamp[us, tz=UTC]", "plain.arrow": "float64 binary utf8 utf8",
	} {
		file, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		r, err := ipc.NewFileReader(file)
		if err != nil {
			t.Fatal(err)
		}
		var types []string
		for _, f := range r.Schema().Fields() {
			types = append(types, f.Type.String())
		}
		if got := strings.Join(types, " "); got != want {
			t.Errorf("%s has %s, want %s", name, got, want)
		}
	}
}

func TestAColumnOfFloat32FindsLaterDoubles(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	wantCSV(t, e, "", "CREATE TABLE t AS FROM "+subtypesFile(t, t.TempDir()))
	wantCSV(t, e, "", "INSERT INTO t (f) VALUES (0.1)")
	wantCSV(t, e, "0.1 0.10000000149011612", "SELECT f FROM t WHERE f = 0.1 ORDER BY f")
}

func TestCachedPlansRespectSubtypes(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	wantCSV(t, e, "", "CREATE TABLE t AS FROM "+subtypesFile(t, t.TempDir()))
	for range 4 {
		wantCSV(t, e, "0", "SELECT COUNT(*) FROM t WHERE f = ?", 0.5)
		wantCSV(t, e, "1", "SELECT COUNT(*) FROM t WHERE u = ?", someUUID)
	}
	wantCSV(t, e, "1", "SELECT COUNT(*) FROM t WHERE f = ?", 0.1)
	wantCSV(t, e, "1", "SELECT COUNT(*) FROM t WHERE u = ?", strings.ToUpper(someUUID))
}

package lakehouse_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"
	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// table is a Delta table that a test writes.
type table struct {
	testing.TB
	e   *engine.Engine
	dir string
}

func newTable(t testing.TB) table {
	return table{t, OpenEngine(t, engine.Options{}), filepath.Join(t.TempDir(), "t")}
}

func (t table) write(name, text string) {
	path := filepath.Join(t.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// data writes a Parquet file with one row.
func (t table) data(name, values string) {
	t.write(name, "")
	t.has("COPY (SELECT "+values+") TO '@/"+name+"'", "written")
}

func (t table) commit(version int, actions ...string) {
	t.write(fmt.Sprintf("_delta_log/%020d.json", version), strings.Join(actions, "\n"))
}

// checkpoint writes actions to a file whose name ends in this way. Maps must be lists of pairs.
func (t table) checkpoint(version int, ending string, actions ...string) {
	text, field := arrow.BinaryTypes.String, func(name string, typ arrow.DataType) arrow.Field {
		return arrow.Field{Name: name, Type: typ, Nullable: true}
	}
	schema := arrow.NewSchema([]arrow.Field{
		field("add", arrow.StructOf(field("path", text), field("partitionValues", arrow.MapOf(text, text)))),
		field("remove", arrow.StructOf(field("path", text))),
		field("metaData", arrow.StructOf(field("schemaString", text), field("partitionColumns", arrow.ListOf(text)))),
		field("protocol", arrow.StructOf(field("minReaderVersion", arrow.PrimitiveTypes.Int32), field("readerFeatures", arrow.ListOf(text)))),
	}, nil)
	rows, err := array.TableFromJSON(memory.DefaultAllocator, schema, []string{"[" + strings.Join(actions, ",") + "]"})
	var b bytes.Buffer
	if err == nil {
		err = pqarrow.WriteTable(rows, &b, 2, nil, pqarrow.DefaultWriterProps())
	}
	if err != nil {
		t.Fatal(err)
	}
	t.write(fmt.Sprintf("_delta_log/%020d.checkpoint%s.parquet", version, ending), b.String())
}

func (t table) ask(statement string) string {
	got := Text(t, t.e, strings.ReplaceAll(statement, "@", t.dir), false)
	return strings.NewReplacer("\n", "; ", t.dir, "@", "'", "").Replace(strings.TrimSpace(got))
}

func (t table) is(statement, want string) {
	t.Helper()
	if got := t.ask(statement); got != want {
		t.Errorf("%s:\n got %s\nwant %s", statement, got, want)
	}
}

func (t table) has(statement, want string) {
	t.Helper()
	if got := t.ask(statement); !strings.Contains(got, want) {
		t.Errorf("%s:\n got %s\nwant %s", statement, got, want)
	}
}

const plain = `{"protocol": {"minReaderVersion": 1}}`

func features(names string) string {
	return `{"protocol": {"minReaderVersion": 3, "readerFeatures": [` + names + `]}}`
}

// columns returns a metaData for columns such as "n long". Those of partitions end with a !.
func columns(all ...string) string {
	var fields []map[string]string
	partitions := []string{}
	for _, c := range all {
		name, typ, _ := strings.Cut(strings.TrimSuffix(c, "!"), " ")
		fields = append(fields, map[string]string{"name": name, "type": typ})
		if strings.HasSuffix(c, "!") {
			partitions = append(partitions, name)
		}
	}
	schema, _ := json.Marshal(map[string]any{"type": "struct", "fields": fields})
	b, _ := json.Marshal(map[string]any{"metaData": map[string]any{"schemaString": string(schema), "partitionColumns": partitions}})
	return string(b)
}

func add(path string, more ...string) string {
	return `{"add": {"path": "` + path + `"` + strings.Join(append([]string{""}, more...), ", ") + `}}`
}

func remove(path string, more ...string) string {
	return strings.Replace(add(path, more...), "add", "remove", 1)
}

func TestEachQuerySeesTheCurrentVersion(test *testing.T) {
	t := newTable(test)
	t.commit(0, plain, columns("n long", "day date"))
	t.is("FROM '@'", "n INT | day STRING")
	t.has("LOAD '@' INTO empty", "0 rows")
	t.data("a b.parquet", "1 AS n")
	t.data("x/100%+.parquet", "2 AS N")
	t.data("uncommitted.parquet", "99 AS n")
	t.commit(1, `{"commitInfo": {}}`, add("x/100%25+.parquet"), add("a%20b.parquet"))
	WaitFor(t, func() bool { // only such files are cached
		s, err := sor.StampOf(filepath.Join(t.dir, "_delta_log/*"))
		return err == nil && s.Settled()
	})
	t.is("SELECT n FROM '@'", "n INT; 2; 1")
	t.commit(2, remove("%61%20b.parquet"))
	t.is("SELECT n FROM '@'", "n INT; 2")
	t.data("c.parquet", "'new' AS note, 3 AS n, 0 AS dropped")
	t.commit(3, columns("n long", "note string"), add("file://"+filepath.ToSlash(t.dir)+"/c.parquet"))
	t.is("FROM read_parquet('@/')", "n INT | note STRING; 2 | NULL; 3 | new")
	t.has("LOAD '@' INTO t WITH (filename=true)", "2 rows")
	t.is("SELECT n, filename FROM t WHERE note = 'new'", "n INT | filename STRING; 3 | @/c.parquet")
	t.commit(4, add("a%20b.parquet"), remove("x/100%25+.parquet"))
	t.is("SELECT SUM(n) AS s FROM '@'", "s INT; 4")
}

func TestPartitionValuesComeFromTheLog(test *testing.T) {
	t := newTable(test)
	t.data("zip=1/a.parquet", "1 AS n")
	t.data("b.parquet", "2 AS n")
	t.data("c.parquet", "3 AS n")
	t.commit(0, features(`"timestampNtz"`), columns("zip string!", "n long", "k integer!", "x decimal(5,2)!", "ok boolean!", "day date!", "ts timestamp!"),
		add("zip=1/a.parquet", `"partitionValues": {"zip": "02134", "k": "-7", "x": "1.50", "ok": "true", "day": "2024-01-31", "ts": "2024-01-31T23:00:00.500000Z"}`),
		add("b.parquet", `"partitionValues": {"zip": null, "k": "", "x": null, "ok": null, "day": null}`),
		add("c.parquet", `"partitionValues": {"ZIP": "a%20b", "k": "8", "x": "2", "ok": "false", "day": "2024-03-01", "ts": "2024-03-01 00:00:00.000000"}`))
	const all = "zip STRING | n INT | k INT | x FLOAT | ok BOOL | day STRING | ts STRING; 02134 | 1 | -7 | 1.5 | true | 2024-01-31 | 2024-01-31 23:00:00.5; " +
		"NULL | 2 | NULL | NULL | NULL | NULL | NULL; a%20b | 3 | 8 | 2.0 | false | 2024-03-01 | 2024-03-01 00:00:00"
	t.is("FROM '@'", all)
	t.has("LOAD '@' INTO t", "3 rows")
	t.is("FROM t", all)
	t.is("SELECT n FROM '@' WHERE ts = DATE '2024-03-01' AND day > DATE '2024-02-01'", "n INT; 3")
	t.has("EXPLAIN SELECT n FROM '@' WHERE k = 8", "1 of 3 files")
	t.commit(1, add("b.parquet", `"partitionValues": {"k": "x"}`))
	t.has("FROM '@'", `"x" is no value of the partition column k`)
}

func TestCheckpoints(test *testing.T) {
	t := newTable(test)
	for i := range 5 {
		t.data(fmt.Sprint(i, ".parquet"), fmt.Sprint(i, " AS n"))
	}
	schema, part := columns("n long", "p string!"), func(value string) string {
		return `"partitionValues": [{"key": "p", "value": ` + value + `}]`
	}
	t.checkpoint(10, "", add("1.parquet", part(`"a"`)), plain, remove("0.parquet"), schema, add("2.parquet", part("null")))
	t.is("FROM '@'", "n INT | p STRING; 1 | a; 2 | NULL")
	t.commit(10, add("2.parquet"))
	t.commit(11, remove("1.parquet"), add("3.parquet"))
	t.commit(12, add("4.parquet"))
	t.write("_delta_log/_last_checkpoint", `{"version": 12, "parts": 2}`)
	t.write("_delta_log/00000000000000000013.json.tmp", "{")
	t.write("_delta_log/00000000000000000011.checkpoint.parquet", "")
	t.checkpoint(12, ".0000000001.0000000002", plain, add("2.parquet"))
	t.is("SELECT SUM(n) AS s FROM '@'", "s INT; 9") // from the first, as the others are damaged and incomplete
	t.checkpoint(12, ".0000000002.0000000002", schema, add("3.parquet"), add("4.parquet"))
	if err := os.Remove(filepath.Join(t.dir, "_delta_log/00000000000000000011.json")); err != nil {
		t.Fatal(err)
	}
	t.is("SELECT SUM(n) AS s FROM '@'", "s INT; 9")
	t.write("_delta_log/_last_checkpoint", `{"version": 20}`)
	t.has("FROM '@'", "its log lacks version 20")
	t.write("_delta_log/_last_checkpoint", `{"vers`)
	t.commit(14, remove("2.parquet"))
	t.has("FROM '@'", "its log lacks version 13")
}

func TestFeaturesAreRefusedByName(test *testing.T) {
	const vector = `"deletionVector": {"storageType": "i", "pathOrInlineDv": "x", "cardinality": 1}`
	t := newTable(test)
	t.data("a.parquet", "1 AS n")
	t.commit(0, features(`"deletionVectors", "columnMapping", "vacuumProtocolCheck", "typeWidening"`), columns("n long"), add("a.parquet"))
	with := func(old, replacement string) string { return strings.Replace(columns("n long"), old, replacement, 1) }
	for want, actions := range map[string][]string{
		"n INT; 1":                   {`{"txn": {}}`},
		"vector is damaged":          {add("a.parquet", vector), remove("a.parquet")},
		`mapping of the mode "hash"`: {with(`"partitionColumns"`, `"configuration": {"delta.columnMapping.mode": "hash"}, "partitionColumns"`)},
		"typeWidening":               {with(`\"name\"`, `\"metadata\": {\"delta.typeChanges\": []}, \"name\"`)},
		"variantType":                {columns("n variant")},
		"v2 checkpoints":             {features(`"v2Checkpoint"`)},
		`the feature "timeMachine"`:  {features(`"timeMachine"`)},
		"version 4 of the protocol":  {`{"protocol": {"minReaderVersion": 4}}`},
		"outside of its folder":      {add("x/../../t2/a.parquet")},
		"(a shallow clone)":          {add("s3://bucket/a.parquet")},
		"no such file":               {add("vacuumed.parquet")},
		"01.json: unexpected EOF":    {`{"remove": {"pa`},
	} {
		t.commit(1, actions...)
		t.has("FROM '@'", want)
	}
	t.commit(1, add("a.parquet", vector), remove("a.parquet"))
	t.commit(2, remove("a.parquet", vector), add("a.parquet")) // restored
	t.is("FROM '@'", "n INT; 1")

	t = newTable(test)
	t.write("_delta_log/00000000000000000007.checkpoint.80a083e8-7026.json", "")
	t.has("FROM '@'", "v2 checkpoints")
}

func TestFilesOfATableAreNotReadSilently(test *testing.T) {
	for what, metadata := range map[string]string{
		"a Delta table": "_delta_log/00000000000000000000.json", "an Iceberg table": "metadata/v1.metadata.json", "a Hudi table": ".hoodie/hoodie.properties",
	} {
		t := newTable(test)
		t.data("a.parquet", "1 AS n")
		t.data("data/k=1/a.parquet", "1 AS n")
		t.write("metadata/notes.json", "{}")
		t.is("SELECT n FROM '@'", "n INT; 1")
		t.write(metadata, plain+"\n"+columns("n long"))
		if what != "a Delta table" {
			t.has("FROM '@'", "it is "+what+map[string]string{"an Iceberg table": ", and a program must import", "a Hudi table": ", which eau2 does not read"}[what])
			t.has("LOAD '@' INTO t", "it is "+what)
		}
		for _, statement := range []string{"FROM '@/*.parquet'", "FROM '@/data'", "FROM '@/../**/a.parquet'", "LOAD '@/data/*/*' INTO t"} {
			t.has(statement, "these are files of "+what)
		}
		t.is("FROM '@/a.parquet'", "n INT; 1")
	}
}

func TestClientSendsNoFileOfATable(test *testing.T) {
	t := newTable(test)
	t.data("removed.parquet", "1 AS n")
	t.commit(0, plain, columns("n long"))
	if got := Text(t, ServeTo(t, t.e, remote.ServeOptions{}), "LOAD '"+t.dir+"' INTO t", false); !strings.Contains(got, "it is a Delta table") {
		t.Error(got)
	}
}

func FuzzLog(f *testing.F) {
	f.Add(plain + columns("n long", "ts timestamp!") + add("a%20b", `"partitionValues": {"ts": "2024-01-01 00:00:00"}`) + remove("c"))
	f.Add(plain + columns("s string") + add("a", `"stats": "{\"minValues\": {\"s\": \"a\"}, \"maxValues\": {\"s\": \"b\"}}"`))
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, commit string) {
		table{TB: t, dir: dir}.commit(0, commit)
		s, _, err := lakehouse.Find(t.Context(), objstore.Parse(dir), readoptions.Table{})
		if err != nil {
			return
		} else if s == nil || len(s.Fields) == 0 {
			t.Fatalf("no table and no error: %v", s)
		}
		files, _ := s.Manifests[0].Read(t.Context())
		for _, file := range files {
			for col, field := range s.Fields {
				if stats := file.Summary.Bounds(col).Stats(field); stats.Min.Type != field.Type.Storage {
					t.Errorf("%v has the bounds %v", field, stats)
				}
			}
		}
	})
}

func TestNestedColumnsHaveTheShapeOfTheSchema(test *testing.T) {
	t := newTable(test)
	const schema = `{"fields": [{"name": "a", "type": {"type": "array", "elementType": {"type": "struct", "fields": [
		{"name": "m", "type": {"type": "map", "keyType": "long", "valueType": "decimal(9,2)"}}, {"name": "day", "type": "date"}]}}}]}`
	text, _ := json.Marshal(schema)
	t.commit(0, plain, `{"metaData": {"schemaString": `+string(text)+`}}`)
	t.has("DESCRIBE '@'", "STRUCT(m MAP(INT, DECIMAL(9, 2)), day DATE)[]")
}

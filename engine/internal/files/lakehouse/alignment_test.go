package lakehouse_test

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// typed writes a Parquet file with one row, whose nested values are groups and lists.
func (t table) typed(name, values string) {
	t.write(name, "")
	t.has("COPY (SELECT "+values+") TO '@/"+name+"' (TYPED true)", "written")
}

func TestStructsHaveTheMembersOfTheSchema(t *testing.T) {
	d := newTable(t)
	d.typed("0.parquet", "{'Id': 1, 'gone': 9, 'Tags': [{'K': 'x', 'old': 1}]} AS S")
	d.typed("1.parquet", "{'id': 2, 'tags': [{'k': 'y'}]} AS s")
	d.typed("2.parquet", "{'gone': 3} AS s")
	schema, _ := json.Marshal(`{"fields": [{"name": "s", "type": {"type": "struct", "fields": [{"name": "id", "type": "long"},
		{"name": "tags", "type": {"type": "array", "elementType": {"type": "struct", "fields": [{"name": "k", "type": "string"}]}}}]}}]}`)
	d.commit(0, plain, `{"metaData": {"schemaString": `+string(schema)+`}}`,
		`{"add": {"path": "0.parquet"}}`, `{"add": {"path": "1.parquet"}}`, `{"add": {"path": "2.parquet"}}`)
	d.is("FROM '@'", `s STRING; {"id":1,"tags":[{"k":"x"}]}; {"id":2,"tags":[{"k":"y"}]}; {"id":null,"tags":null}`)
	d.is("SELECT SUM(s.id) n, MIN(s.tags[1].k) k, COUNT(s->>'gone') gone FROM '@'", "n INT | k STRING | gone INT; 3 | x | 0")
	d.has("DESCRIBE FROM '@'", "STRUCT(id INT, tags STRUCT(k STRING)[])")
	d.has("LOAD '@' INTO loaded", "3 rows")
	d.is("SELECT SUM(s.id) n FROM loaded", "n INT; 3")
	d.has("FROM read_parquet('@', filename = true)", "null} | @/2.parquet")
	d.has("FROM read_parquet('@', hive_partitioning = false)", "leave out hive_partitioning")
}

func TestMembersOfSeveralFilesMatchInAnyCase(t *testing.T) {
	d := newTable(t)
	d.typed("a0.parquet", "{'Id': 1} AS s, MAP {'K': {'V': 1}} AS m")
	d.typed("a1.parquet", "{'ID': 2, 'more': 3} AS s, MAP {'k': {'v': 2}} AS m")
	d.is("FROM '@/a*.parquet'", `s STRING | m STRING; {"Id":1} | {"K":{"V":1}}; {"Id":2,"more":3} | {"k":{"V":2}}`)
	d.is("SELECT SUM(s.id) n FROM '@/a*.parquet' WHERE s.id > 1", "n INT; 2")
}

// stream writes an Arrow file with one column, called d.
func (t table) stream(name string, f arrow.Field, values string) {
	a, _, err := array.FromJSON(memory.DefaultAllocator, f.Type, strings.NewReader(values))
	if err != nil {
		t.Fatal(err)
	}
	f.Name, f.Nullable = "d", true
	schema := arrow.NewSchema([]arrow.Field{f}, nil)
	var b bytes.Buffer
	w := ipc.NewWriter(&b, ipc.WithSchema(schema))
	if w.Write(array.NewRecordBatch(schema, []arrow.Array{a}, int64(a.Len()))) != nil || w.Close() != nil {
		t.Fatal("the stream cannot be written")
	}
	t.write(name, b.String())
}

func TestDurationsOfSeveralFilesHaveOneUnit(t *testing.T) {
	d, types := newTable(t), arrow.FixedWidthTypes
	d.stream("a0.arrow", arrow.Field{Type: types.Duration_s}, "[2, null]")
	d.stream("a1.arrow", arrow.Field{Type: types.Duration_ms}, "[500]")
	const scaled = "; warning: @/a*.arrow: column d: the files have durations in different units, and all are read as milliseconds"
	d.is("FROM '@/a*.arrow'", "d INT; 2000; NULL; 500"+scaled)
	d.is("SELECT COUNT(*) n FROM '@/a*.arrow' WHERE d > 1000", "n INT; 1"+scaled)
	d.is("LOAD '@/a*.arrow' INTO loaded", "loaded: 3 rows loaded"+scaled)
	d.is("SELECT SUM(d) n FROM loaded", "n INT; 2500")
	d.is("FROM '@/a0.arrow'", "d INT; 2; NULL")
	d.has("FROM '@/a0.arrow' UNION ALL FROM '@/a1.arrow'", "column d counts seconds in @/a0.arrow, and milliseconds in @/a1.arrow")

	for name, unit := range map[string]arrow.DataType{"b0.arrow": types.Duration_ms, "b1.arrow": types.Duration_us} {
		d.stream(name, arrow.Field{Type: arrow.ListOf(arrow.StructOf(arrow.Field{Name: "t", Type: unit, Nullable: true}))}, `[[{"t": 3}, {"t": null}]]`)
	}
	d.has("FROM '@/b*.arrow'", `[{"t":3000},{"t":null}]; [{"t":3},{"t":null}]`)

	d.stream("c0.arrow", arrow.Field{Type: types.Duration_s}, "[9000000000000]")
	d.stream("c1.arrow", arrow.Field{Type: types.Duration_ns}, "[1]")
	d.has("FROM '@/c*.arrow'", "too long for the finer unit")

	d.stream("d0.arrow", arrow.Field{Type: types.Duration_s}, "[1]")
	d.stream("d1.arrow", arrow.Field{Type: arrow.PrimitiveTypes.Int64}, "[1]")
	d.has("FROM '@/d*.arrow'", "only some of the files have durations")

	d.stream("e0.arrow", arrow.Field{Type: types.Date32}, "[19723]")
	d.stream("e1.arrow", arrow.Field{Type: arrow.PrimitiveTypes.Int32}, "[19723]")
	d.has("FROM '@/e*.arrow'", "column d has times in @"+filepath.FromSlash("/e0.arrow and numbers in @/e1.arrow"))
}

func TestAnUnknownExtensionOfArrowGetsAWarning(t *testing.T) {
	d := newTable(t)
	d.stream("a.arrow", arrow.Field{Type: arrow.PrimitiveTypes.Int64, Metadata: arrow.MetadataFrom(map[string]string{ipc.ExtensionTypeKeyName: "pandas.period"})}, "[648]")
	d.has("FROM '@/a.arrow'", "648; warning: @/a.arrow: column d: eau2 cannot read its Arrow type pandas.period")
}

package lakehouse_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

func z85(b []byte) (text string) {
	const digits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#"
	for b = append(bytes.Clone(b), 0, 0, 0); len(b) >= 4; b = b[4:] {
		for unit := uint32(85 * 85 * 85 * 85); unit > 0; unit /= 85 {
			text += string(digits[binary.BigEndian.Uint32(b)/unit%85])
		}
	}
	return text
}

// bitmap returns a deletion vector without its size and its checksum.
func bitmap(rows ...uint64) []byte {
	b := icebergtest.Vector(rows...)
	return b[4 : len(b)-4]
}

func vector(storage, where string, offset, size, rows int) string {
	return fmt.Sprintf(`"deletionVector": {"storageType": %q, "pathOrInlineDv": %q, "offset": %d, "sizeInBytes": %d, "cardinality": %d}`, storage, where, offset, size, rows)
}

func TestDeletionVectorsAndVersions(test *testing.T) {
	t := newTable(test)
	t.data("a.parquet", "* FROM RANGE(4) r(n)")
	const name = "ab/deletion_vector_d2c639aa-8816-431a-aaf6-d3fe2512ff61.bin" // the example of the protocol
	first, second := icebergtest.Vector(0, 2), icebergtest.Vector(0, 1, 2)
	t.write(name, "\x01"+string(first)+string(second))
	t.commit(0, features(`"deletionVectors"`), columns("n long"), add("a.parquet"))
	last := `"size": 1`
	for i, v := range []string{
		vector("i", z85(bitmap(2)), 0, len(bitmap(2)), 1),
		vector("u", "ab^-aqEH.-t@S}K{vb[*k^", 1, len(first)-8, 2),
		vector("p", "file:"+t.dir+"/"+name, 1+len(first), len(second)-8, 3),
		vector("u", "..^-aqEH.-t@S}K{vb[*k^", 1, len(first)-8, 2),
	} {
		t.commit(i+1, add("a.parquet", v), remove("a.parquet", last))
		last = v
	}
	t.has("FROM '@'", "outside of its folder")
	t.checkpoint(4, "", plain, columns("n long"))
	for version, want := range []string{"0; 1; 2; 3", "0; 1; 3", "1; 3", "3"} {
		t.is(fmt.Sprintf("FROM delta_scan('@', version = %d)", version), "n INT; "+want)
	}
	t.has("FROM '@' AT (VERSION => 5)", "no version 5; the latest is 4")
	t.has("FROM '@' AT (TIMESTAMP => '2024-01-01')", "only by number")
}

func FuzzDeletionVector(f *testing.F) {
	f.Add(bitmap(1, 5, 70_000), 3)
	f.Add(bitmap(1, 2, 3, 4, 5, 6, 7, 8), 8)
	shared := newTable(f)
	shared.data("a.parquet", "1 AS n FROM RANGE(80000)")
	f.Fuzz(func(test *testing.T, b []byte, rows int) {
		t := table{test, shared.e, shared.dir}
		t.commit(0, plain, columns("n long"), add("a.parquet", vector("i", z85(b), 0, len(b), rows)))
		if got := t.ask("SELECT SUM(n) s FROM '@'"); got != fmt.Sprint("s INT; ", 80_000-rows) && !strings.Contains(got, " delet") && rows != 80_000 {
			t.Error(got)
		}
	})
}

func TestColumnMapping(test *testing.T) {
	t, long := newTable(test), arrow.PrimitiveTypes.Int64
	stored := func(name, id string, typ arrow.DataType) arrow.Field {
		return arrow.Field{Name: name, Type: typ, Metadata: arrow.MetadataFrom(map[string]string{"PARQUET:field_id": id})}
	}
	rows, err := array.TableFromJSON(memory.DefaultAllocator, arrow.NewSchema([]arrow.Field{stored("c1", "9", long), stored("n", "1", long),
		stored("c2", "2", arrow.StructOf(stored("c3", "3", long)))}, nil), []string{`[{"c1": 10, "n": 20, "c2": {"c3": 3}}]`})
	var b bytes.Buffer
	if err != nil || pqarrow.WriteTable(rows, &b, 2, nil, pqarrow.DefaultWriterProps()) != nil {
		t.Fatal("the file cannot be written: ", err)
	}
	t.write("a.parquet", b.String())
	field := func(name string, id int, typ any) any {
		return map[string]any{"name": name, "type": typ, "metadata": map[string]any{"delta.columnMapping.id": id, "delta.columnMapping.physicalName": fmt.Sprint("c", id)}}
	}
	members := func(fields ...any) any { return map[string]any{"type": "struct", "fields": fields} }
	schema, _ := json.Marshal(members(field("n", 1, "long"), field("s", 2, members(field("k", 3, "long"))), field("p", 4, "string"), field("c1", 5, "long")))
	for mode, n := range map[string]string{"name": "10", "id": "20"} {
		t.commit(0, features(`"columnMapping"`), add("a.parquet", `"partitionValues": {"c4": "x"}`),
			fmt.Sprintf(`{"metaData": {"schemaString": %q, "partitionColumns": ["p"], "configuration": {"delta.columnMapping.mode": %q}}}`, schema, mode))
		t.is("FROM '@' WHERE p = 'x' AND s.k = 3", "n INT | s STRING | p STRING | c1 INT; "+n+` | {"k":3} | x | NULL`)
	}
}

func TestColumnMappingNeedsItsProtocol(test *testing.T) {
	t := newTable(test)
	t.data("a.parquet", "1 AS n, 2 AS physical")
	const property = `"configuration": {"delta.columnMapping.mode": "name"}, "partitionColumns"`
	const notes = `\"metadata\": {\"delta.columnMapping.physicalName\": \"physical\"}, \"type\":\"long`
	unmapped := strings.Replace(columns("n long"), `"partitionColumns"`, property, 1)
	mapped := strings.Replace(unmapped, `\"type\":\"long`, notes, 1)
	for _, protocol := range []string{plain, features(`"deletionVectors"`)} {
		t.commit(0, protocol, unmapped, add("a.parquet"))
		t.is("FROM '@'", "n INT; 1")
		t.commit(0, protocol, mapped, add("a.parquet"))
		t.has("FROM '@'", "n INT; 1")
		t.has("FROM '@'", "its protocol lacks column mapping")
	}
	t.commit(1, `{"protocol": {"minReaderVersion": 2}}`)
	t.is("FROM '@'", "n INT; 2")
}

func TestTheLogPrunesFiles(test *testing.T) {
	t := newTable(test)
	t.typed("a.parquet", "1 AS n, 'abc' AS s, TIMESTAMP '2024-01-01 00:00:00.0009' AS ts")
	stats := func(bounds string) string {
		return fmt.Sprintf(`"stats": %q`, `{"numRecords": 1, "nullCount": {"n": 0}, "minValues": `+bounds+`, "maxValues": `+bounds+`}`)
	}
	t.commit(0, plain, columns("n long", "s string", "ts timestamp", "day date!"),
		add("a.parquet", `"partitionValues": {"day": "2024-01-01"}`, stats(`{"n": 1, "s": "ab", "ts": "2023-12-31T16:00:00.000-08:00"}`)),
		add("missing.parquet", `"partitionValues": {"day": "2023-01-01"}`, stats(`{"n": 2, "s": "b", "ts": "2023-01-01T00:00:00.000Z"}`)))
	for _, filter := range []string{"n < 2 OR n IS NULL", "s = 'abc'", "ts > '2024-01-01 00:00:00.0005'", "YEAR(day) = 2024"} {
		t.is("SELECT n FROM '@' WHERE "+filter, "n INT; 1")
	}
}

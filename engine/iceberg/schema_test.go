package iceberg_test

import (
	"testing"

	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

func TestColumnsAndMembersAreFoundByTheirIDs(test *testing.T) {
	t := ofPyIceberg(test, "evolved")
	const all = `1 | a1 | b1 | 0.5 | 1.25 | {"y":2,"east":1} | [{"y":4,"x":null},null] | {"k":{"z":null}} | NULL; ` +
		`1099511627776 | b3 | a3 | 0.1 | 1234567.5 | {"y":20,"east":10} | [{"y":40,"x":"new"}] | {"k":{"z":"z"}} | back`
	t.has("FROM '@'", "id INT | b STRING | a STRING | f FLOAT | price FLOAT | s STRING | l STRING | m STRING | gone STRING;")
	t.has("LOAD '@' INTO loaded", "3 rows")
	for _, from := range []string{"'@'", "iceberg_scan('@/')", "loaded"} {
		t.is("FROM "+from+" WHERE id <> 2", all)
		t.is("SELECT s.east, l[1].x, l[1].y, m['k'].z FROM "+from, "1 | NULL | 4 | NULL; NULL | NULL | NULL | NULL; 10 | new | 40 | z")
	}
	t.is("SELECT id FROM '@' WHERE id = 1 AND f = 0.5 AND price = 1.25 AND b = 'a1' AND gone IS NULL", "1")
	t.is("SELECT a, gone, s, m FROM '@' AT (VERSION => 'first') WHERE id = 1", `a1 | 9 | {"x":1,"y":2} | {"k":{"x":5,"y":6}}`)
	t.has("CREATE TABLE none AS FROM '@' WHERE id < 0", "0 rows")
	t.has("CREATE TABLE old AS FROM '@' WHERE id < 2", "1 row")
	t.same("DESCRIBE FROM #", "none")
	t.same("DESCRIBE FROM #", "old")
}

func TestOldFilesHaveTheInitialDefaults(test *testing.T) {
	t := newTable(test, "id long", "s", "n long", "x decimal(30,2)", "ts timestamptz", "clock time", "b binary", "l", "m", "point")
	member := object{"id": 21, "name": "k", "type": "long", "initial-default": 7}
	t.Fields[1]["type"] = object{"type": "struct", "fields": []object{{"id": 20, "name": "a", "type": "long"}, member}}
	t.Fields[7]["type"] = object{"type": "list", "element": "string"}
	t.Fields[8]["type"] = object{"type": "map", "key": "int", "value": "boolean"}
	t.Fields[9]["type"] = object{"type": "struct", "fields": []object{{"id": 22, "name": "d", "type": "date", "initial-default": "2024-02-29"}}}
	for i, v := range []any{1<<62 + 1, "12345678901234567890.10", "2017-11-16T22:31:08.120000+00:00", "10:00:00.000000", "6869",
		[]any{`a"`, nil}, object{"keys": []int{1}, "values": []bool{true}}, object{}} {
		t.Fields[2+i]["initial-default"] = v
	}
	t.commit(t.data("a", "* FROM (VALUES (1, {'a': 1}), (2, NULL)) v(id, s)"))
	t.commit(t.data("b", "3 id, {'a': 3, 'k': 4} s, NULL::INT n, 1.25::DECIMAL(9, 2) x"))
	t.has("LOAD '@' INTO loaded", "3 rows")
	for _, from := range []string{"'@'", "loaded"} {
		t.is("SELECT s, s.k + 1, n, x FROM "+from,
			`{"a":1,"k":7} | 8 | 4611686018427387905 | 12345678901234567890.10; NULL | NULL | 4611686018427387905 | 12345678901234567890.10; {"a":3,"k":4} | 5 | NULL | 1.25`)
		t.is("SELECT DISTINCT ts, clock, b, l, m, YEAR(point.d) FROM "+from, `2017-11-16 22:31:08.12 | 10:00:00 | hi | ["a\"",null] | {"1":true} | 2024`)
		t.is("SELECT id FROM "+from+" WHERE n > 0 AND s.k = 7", "1")
	}
	t.has("COPY (SELECT s FROM '@') TO '@/copy.parquet' (TYPED true)", "written")
	t.same("SELECT s FROM #", "'@/copy.parquet'")
}

func TestDatesArePromotedToTimestamps(test *testing.T) {
	t := newTable(test, "ts timestamp")
	old, day := t.data("a", "DATE '1970-01-03' ts"), []object{{"key": 1, "value": []byte{2, 0, 0, 0}}}
	old.More = object{"lower_bounds": day, "upper_bounds": day}
	t.commit(old, t.data("b", "TIMESTAMP '2024-01-01 10:00:00' ts"))
	t.is("FROM '@' WHERE ts > '1970-01-02 12:00:00'", "1970-01-03 00:00:00; 2024-01-01 10:00:00")
}

func TestFilesWithoutIDsNeedANameMapping(test *testing.T) {
	t := newTable(test, "id long", "p long")
	t.Partition = 2
	t.commit(in(5, t.data("a", "1 id")))
	t.Fields = icebergtest.Fields("renamed long", "p long")
	t.commit(in(6, t.data("b", "2 renamed")))
	t.is("SELECT renamed, p FROM '@'", "1 | 5; 2 | 6")
	t.Metadata = object{"properties": object{}}
	t.commit(file{Name: "c", Removed: true})
	t.has("FROM '@'", "no field ids, and the table has no name mapping")
}

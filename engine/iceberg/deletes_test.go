package iceberg_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

// withDeletes returns a table with all kinds of deletes. live.parquet has the rows that are left.
// Some chunks lose no rows, some all, and some all that are not NULL.
func withDeletes(test testing.TB) table {
	t := newTable(test, "id long", "word string", "text string", "x double", "ok boolean", "day date", "price decimal(9,2)", "l", "s")
	t.Fields[7]["type"] = object{"type": "list", "element": "long"}
	t.Fields[8]["type"] = object{"type": "struct", "fields": []object{{"id": 20, "name": "k", "type": "long"}}}
	const rows = `i id, 'w' || NULLIF(i %% 5, 0) word, 'text ' || i "text", i / 4 x, i %% 3 = 0 ok,
		IF(i %% 97 = 0 OR i > 6000, DATE '2024-01-01' + i // 50, NULL) "day", (i / 100)::DECIMAL(9, 2) price, RANGE(i %% 4) l, {'k': NULLIF(i %% 9, 1)} s FROM RANGE(%d, %d) r(i)`
	var files []file
	for i, name := range []string{"a", "b", "c"} {
		files = append(files, t.data(name, fmt.Sprintf(rows, 5000*i, 5000*i+5000)))
		files[i].Bounds = []int{5000 * i, 5000*i + 4999}
	}
	t.commit(files...)
	var vector []uint64
	for i := range uint64(3100) {
		vector = append(vector, i)
	}
	t.commit(t.positions("p", "SELECT 'a', i FROM RANGE(0, 5000, 97) r(i)"), t.vector("b", vector...), t.equality("e", "i id FROM RANGE(13001, 15000, 2) r(i)", 1))
	t.data("live.parquet", fmt.Sprintf(rows, 0, 15000)+" WHERE NOT (i < 5000 AND i % 97 = 0 OR i BETWEEN 5000 AND 8099 OR i > 13000 AND i % 2 = 1)")
	t.settle()
	return t
}

const live = "'@/data/live.parquet'"

var queries = []string{
	"SELECT * FROM # WHERE id % 401 < 2",
	"SELECT id, LEN(l), s.k, day FROM # WHERE text LIKE '%998'",
	"SELECT * FROM # ORDER BY x DESC LIMIT 3",
	"SELECT word, ok, COUNT(day), MIN(day), SUM(price), MAX(text), SUM(LEN(l)), SUM(s.k) FROM # GROUP BY ALL ORDER BY 1, 2",
	"SELECT SUM(id), SUM(1000 // id) FROM # WHERE id < 9000",
	"SELECT COUNT(*), SUM(a.x) FROM # a JOIN # b ON a.id = b.id + 10000 WHERE a.id >= 10000 AND b.id < 5000",
}

func TestQueriesSeeOnlyLiveRows(test *testing.T) {
	t := withDeletes(test)
	for range 2 { // then from the cache
		for _, q := range queries {
			t.same(q, live)
		}
	}
	for _, statistic := range []string{"COUNT(*)", "COUNT(word)", "COUNT(id)", "MIN(id)", "MAX(id)", "MIN(day)"} {
		t.same("SELECT "+statistic+" FROM #", live)
	}
	t.same("SELECT id FROM # LIMIT 3 OFFSET 4947", live)
	t.has("LOAD '@' INTO loaded", "10,848 rows")
	t.same("SELECT * FROM #", "loaded")
	t.same("SELECT MIN(id), MAX(id), MIN(day), COUNT(day) FROM #", "loaded")
	t.is("SELECT COUNT(*) FROM '@' AT (VERSION => 1)", "15000")
}

func TestAllNodesReadATable(test *testing.T) {
	t := withDeletes(test)
	nodes, _ := OpenMesh(t, 3, 2, engine.Options{})
	var plans atomic.Int64
	for i, e := range nodes {
		Core(e).Folders = []string{t.Dir + "/.."}
		Core(e).ShareFilesAlways()
		for kind, serve := range Handlers(e) {
			Core(e).Node.Handle(kind, func(ctx context.Context, request []byte, out func([]byte) error) error {
				if i > 0 && (strings.HasSuffix(kind, "fragment") || kind == "stage") {
					plans.Add(1)
				}
				return serve(ctx, request, out)
			})
		}
	}
	many := table{t.TB, t.Table, nodes[0]}
	for _, q := range append([]string{"SELECT SUM(id) FROM iceberg_scan(#, snapshot_from_id = 1)"}, queries...) {
		q = strings.ReplaceAll(q, "#", "'@'")
		if got, want := many.ask(q), t.ask(q); got != want || plans.Swap(0) == 0 {
			t.Errorf("%s has run on one node, or gives\n%.500s\nwant\n%.500s", q, got, want)
		}
	}
}

func TestClientsReadOnlyTablesInTheFoldersOfTheNode(test *testing.T) {
	t, other := ofPyIceberg(test, "evolved"), ofPyIceberg(test, "evolved")
	client := ServeTo(t, t.e, remote.ServeOptions{Files: []string{t.Dir}})
	for from, want := range map[string]string{t.Dir + "', from_node = true": "\n3\n", t.Dir + "'": "from_node=true", other.Dir + "', from_node = true": "not below a folder"} {
		if got := Text(t, client, "SELECT COUNT(*) FROM iceberg_scan('"+from+")", false); !strings.Contains(got, want) {
			t.Errorf("%s: %s", from, got)
		}
	}
}

func TestDeletesApplyBySequenceNumbers(test *testing.T) {
	t := newTable(test, "id long")
	at := func(sequence int, f file) file {
		f.Sequence = sequence
		return f
	}
	t.commit(t.data("a", "i id FROM RANGE(3) r(i)"), at(2, t.data("b", "i id FROM RANGE(10, 13) r(i)")), at(3, t.data("c", "i id FROM RANGE(20, 23) r(i)")))
	t.commit(t.positions("p", "VALUES ('a', 0), ('b', 0), ('c', 0), ('gone', 9)"), t.equality("e", "UNNEST([1, 11, 21]) id", 1), file{Name: "expired", Content: 1, Removed: true})
	t.is("FROM '@'", "2; 11; 12; 20; 21; 22")
	t.commit(t.equality("f", "12 id", 1))
	t.is("FROM '@'", "2; 11; 20; 21; 22")
	t.commit(t.vector("a", 2)) // it replaces the position deletes
	t.is("FROM '@'", "0; 11; 20; 21; 22")
}

func TestEqualityDeletes(test *testing.T) {
	t := newTable(test, "id long", "p long", "a string", "b string", "x decimal(30,2)", "s")
	t.Partition, t.Fields[5]["type"] = 2, object{"type": "struct", "fields": []object{{"id": 20, "name": "j", "type": "long"}, {"id": 21, "name": "k", "type": "long"}}}
	const rows = "id, a, b, (id / 2)::DECIMAL(9, 2) x, IF(id = 5, NULL, {'j': 0, 'k': id}) s FROM (VALUES (1, 'a', 'bc'), (2, 'ab', 'c'), (3, NULL, ''), (4, '', ''), (5, 'e', 'e')) v(id, a, b)"
	const ids = "SELECT STRING_AGG(10 * p + id, ' ' ORDER BY p, id) FROM '@'"
	t.commit(in(1, t.data("a", rows)), in(2, t.data("b", rows)))
	t.commit(in(1, t.equality("local", "* FROM (VALUES ('bc', 'a', 99), ('', NULL, 99)) v(b, a, id)", 3, 4)), in(3, file{Name: "unread", Content: 2}))
	t.is(ids, "12 14 15 21 22 23 24 25")
	t.commit(t.equality("wide", "UNNEST(['1.00', '12345678901234567890.12'])::DECIMAL(30, 2) x", 5))
	t.is(ids, "14 15 21 23 24 25")
	t.commit(t.equality("member", "{'k': UNNEST([NULL, 1])} s", 21))
	t.is(ids, "14 23 24")
	t.Fields = icebergtest.Fields("id long", "p long", "", "", "", "", "added long")
	t.Fields = append(t.Fields[:2], t.Fields[6]) // the deletes by dropped columns still count
	t.Fields[2]["initial-default"] = 7
	t.commit(t.equality("constants", "4 id, 2 p, 7 added", 1, 2, 7))
	t.is(ids, "14 23")
}

func TestDeletesMustFitTheMemoryBudget(test *testing.T) {
	t := newTable(test, "id long")
	t.commit(t.data("a", "1 id"))
	t.commit(t.equality("e", "i id FROM RANGE(100000) r(i)", 1))
	t.e = OpenEngine(t, engine.Options{Memory: 8 << 20})
	t.has("FROM '@'", "the deleted rows of a table")
	if used := MemoryUsed(t.e); used != 0 {
		t.Errorf("%d bytes stay reserved", used)
	}
}

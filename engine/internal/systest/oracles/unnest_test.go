package oracles

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// randomOrders returns JSON lines with null, empty and missing values at each level.
func randomOrders(r *rand.Rand, rows int) string {
	object := func(members map[string]any) any {
		for _, name := range []string{"n", "s", "day", "at", "tags", "items", "grid"} {
			if _, ok := members[name]; ok && r.IntN(8) == 0 {
				members[name] = nil
				if r.IntN(2) == 0 {
					delete(members, name)
				}
			}
		}
		return members
	}
	list := func(element func() any) any {
		all := make([]any, max(r.IntN(6)-1, 0)+r.IntN(40)/39*30)
		for i := range all {
			if r.IntN(9) > 0 {
				all[i] = element()
			}
		}
		return all
	}
	word := func() any { return []string{"", "a", "b,c", `q"]`, "é"}[r.IntN(5)] }
	numbers := func() any { return list(func() any { return r.IntN(9) }) }
	item := func() any {
		return object(map[string]any{"n": r.IntN(5), "s": word(), "day": fmt.Sprint("2024-01-1", r.IntN(9)), "at": object(map[string]any{"n": float64(r.IntN(9)) + 0.5}), "tags": numbers()})
	}
	var b strings.Builder
	for id := range rows {
		line, _ := json.Marshal(object(map[string]any{"id": id, "at": item(), "tags": list(word), "items": list(item), "grid": list(numbers)}))
		fmt.Fprintf(&b, "%s\n", line)
	}
	return b.String()
}

// unnestQueries has queries with UNNEST, each with one that takes the elements by their indexes.
var unnestQueries = [][2]string{
	{"SELECT id, UNNEST(tags) AS x FROM o", "SELECT id, x FROM tag ORDER BY id, i"},
	{"SELECT id, i, x FROM o, UNNEST(tags) WITH ORDINALITY u(x, i) WHERE id % 3 = 1 AND x <> 'a' LIMIT 9 OFFSET 2",
		"SELECT id, i, x FROM tag WHERE id % 3 = 1 AND x <> 'a' ORDER BY id, i LIMIT 9 OFFSET 2"},
	{"SELECT id, i, x FROM o LEFT JOIN UNNEST(tags) WITH ORDINALITY u(x, i) ON true", "SELECT id, i, x FROM o LEFT JOIN tag USING (id) ORDER BY id, i"},
	{"SELECT id, i FROM o LEFT JOIN UNNEST(tags) WITH ORDINALITY u(x, i) ON x > 'a' AND i < id ORDER BY 1, 2",
		"SELECT o.id, i FROM o LEFT JOIN tag ON o.id = tag.id AND x > 'a' AND i < o.id ORDER BY 1, 2"},
	{"SELECT id, UNNEST(tags) AS x, GENERATE_SUBSCRIPTS(items, 1) AS i FROM o",
		"SELECT id, x, item.i FROM tag FULL JOIN item USING (id, i) ORDER BY id, COALESCE(tag.i, item.i)"},
	{"SELECT UNNEST(tags) AS x, COUNT(*) AS n FROM o GROUP BY x HAVING x <> '' ORDER BY x", "SELECT x, COUNT(*) AS n FROM tag WHERE x <> '' GROUP BY x ORDER BY x"},
	{"SELECT id, n, s, day FROM (SELECT id, UNNEST(items, max_depth := 2) FROM o)", "SELECT id, n, s, day FROM item ORDER BY id, i"},
	{"SELECT x->>'s' AS s, SUM(id) AS ids, COUNT(*) AS n FROM o, UNNEST(items) u(x) WHERE id > 9 GROUP BY 1 ORDER BY 1",
		"SELECT s, SUM(id) AS ids, COUNT(*) AS n FROM item WHERE id > 9 GROUP BY 1 ORDER BY 1"},
	{"SELECT COUNT(*) AS n FROM o, UNNEST(items)", "SELECT COUNT(*) AS n FROM item"},
	{"SELECT id, UNNEST(grid, recursive := true) AS x FROM o", "SELECT id, x FROM cell ORDER BY id, i, j"},
	{"SELECT id, x FROM o, UNNEST(grid) a(line), LATERAL UNNEST(line) b(x) ORDER BY x DESC, id LIMIT 20", "SELECT id, x FROM cell ORDER BY x DESC, id LIMIT 20"},
	{"SELECT id FROM o WHERE EXISTS (SELECT 1 FROM UNNEST(items) u(x) WHERE x->>'s' = 'a') ORDER BY 1", "SELECT DISTINCT id FROM item WHERE s = 'a' ORDER BY 1"},
	{"SELECT id, (SELECT SUM(n * id) FROM (SELECT UNNEST(items, max_depth := 2)), UNNEST(o.tags)) AS n FROM o ORDER BY 1",
		"SELECT id, SUM(n * id) AS n FROM o LEFT JOIN (item JOIN tag USING (id)) USING (id) GROUP BY 1 ORDER BY 1"},
	{"SELECT id, (SELECT COUNT(*) FROM (SELECT UNNEST(tags) FROM RANGE(2))) AS n FROM o ORDER BY 1", "SELECT id, 2 * COUNT(i) AS n FROM o LEFT JOIN tag USING (id) GROUP BY 1 ORDER BY 1"},
	{"SELECT id, \"at.n\" FROM (SELECT id, UNNEST(items, recursive := true, keep_parent_names := true) FROM o)", "SELECT id, x.at.n AS \"at.n\" FROM o, UNNEST(items) u(x)"},
	{"SELECT id, UNNEST(STRING_SPLIT(at.s, ',')) AS x FROM o", "SELECT id, x FROM (SELECT id, STRING_SPLIT(at.s, ',') AS l FROM o), UNNEST(l) u(x)"},
	{"SELECT id, key, value FROM o, JSON_EACH(tags)", "SELECT id, CAST(i - 1 AS STRING) AS key, COALESCE(value, 'null') AS value FROM tag ORDER BY id, i"},
}

// loadOrders makes the table o of unnestQueries, and the tables with its elements.
func loadOrders(t *testing.T, e *Engine, rows int) {
	t.Helper()
	QueryAll(t, e, "CREATE TABLE o AS FROM '"+WriteFile(t, "o.jsonl", randomOrders(NewRand(1), rows))+"'")
	for _, q := range []string{
		"tag AS SELECT id, i + 1 AS i, tags->>('$[' || i || ']') AS x, tags->('$[' || i || ']') AS value FROM o, RANGE(JSON_LENGTH(tags)) i",
		"item AS SELECT id, i, CAST(x->>'n' AS INT) AS n, x->>'s' AS s, x->>'day' AS day FROM (SELECT id, i + 1 AS i, items->('$[' || i || ']') AS x FROM o, RANGE(JSON_LENGTH(items)) i)",
		"cell AS SELECT id, i, j, CAST(line->>('$[' || j || ']') AS INT) AS x FROM (SELECT id, i, NULLIF(CAST(grid->('$[' || i || ']') AS STRING), 'null') AS line FROM o, RANGE(JSON_LENGTH(grid)) i), RANGE(JSON_LENGTH(line)) j",
	} {
		QueryAll(t, e, "CREATE TABLE "+q)
	}
}

func TestUnnestGivesTheElements(t *testing.T) {
	alone, nodes := OpenEngine(t, Options{Threads: 2}), OpenNodes(t, 3, 1, Options{Threads: 2})
	Core(nodes[0]).ChunkRows, Core(alone).Trial = 25, exec.Trial{BatchRows: 7}
	for _, e := range []*Engine{alone, nodes[0]} {
		loadOrders(t, e, 90)
		for _, q := range unnestQueries {
			if got, want := Text(t, e, q[0], false), Text(t, e, q[1], false); got != want || strings.Contains(want, "error") {
				t.Errorf("%s gives\n%s, want\n%s", q[0], Head(got), Head(want))
			}
		}
	}
	plan := Text(t, nodes[0], "EXPLAIN SELECT x->>'s', COUNT(*) FROM o, UNNEST(items) u(x) WHERE id > 9 GROUP BY 1", false)
	if remote := plan[max(strings.Index(plan, "Partial"), 0):]; !strings.Contains(plan, "Partial") || !strings.Contains(remote, "Unnest") || !strings.Contains(remote, "where (o.id > 9)") {
		t.Errorf("the nodes do not filter, unnest and group:\n%s", plan)
	}
}

func TestUnnestOfALongList(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2, Memory: 48 << 20})
	QueryAll(t, e, "CREATE TABLE t AS SELECT 1 AS id, '[' || REPEAT('1,', 199999) || '2]' AS l")
	for q, want := range map[string]int64{
		"SELECT SUM(CAST(x AS INT)) FROM t, UNNEST(l) u(x)":                                        200001,
		"SELECT (SELECT MAX(i) FROM UNNEST(l) WITH ORDINALITY u(x, i) WHERE i > id) FROM t":        200000,
		"SELECT i FROM t, UNNEST(l) WITH ORDINALITY u(x, i) ORDER BY i DESC LIMIT 1 OFFSET 150000": 50000,
		"SELECT i FROM t, UNNEST(l) WITH ORDINALITY u(x, i), UNNEST(l) v LIMIT 1":                  1,
	} {
		if got := RowsOf(t, e, q); len(got) != 1 || got[0][0].Int != want {
			t.Errorf("%s gives %v, want %d", q, got, want)
		}
	}
}

func TestLeavesOfParquetGiveWhatTheTextGives(t *testing.T) {
	e, dir := OpenEngine(t, Options{Threads: 2}), t.TempDir()
	loadOrders(t, e, 90)
	for i, q := range []string{"* FROM o WHERE id < 80", "id, tags, grid, items FROM o WHERE id >= 80 AND JSON_LENGTH(items) = 0", "id, at FROM o WHERE id >= 80"} {
		QueryAll(t, e, fmt.Sprintf("COPY (SELECT %s) TO '%s/%d.parquet' (typed)", q, dir, i))
	}
	queries := []string{
		"SELECT id, at.n, at.s, at.day, at.at.n, at->>'n', LEN(tags), LEN(at.tags), items[1].s, items[3].at.n, tags[2], grid[1][1], LEN(grid[1]) FROM o",
		"SELECT at.day, COUNT(*), COUNT(at.n), MAX(at.s) FROM o WHERE at.day > '2024-01-12' OR at.n IS NULL GROUP BY 1 ORDER BY 1",
		"SELECT x.s, MIN(x.day), SUM(x.n * x.at.n), MAX(i) FROM o LEFT JOIN UNNEST(items) WITH ORDINALITY u(x, i) ON true GROUP BY 1 ORDER BY 1",
		"SELECT id, x.n, y, LEN(x.tags) FROM (FROM o WHERE at.n > 1) o, UNNEST(o.items) u(x) LEFT JOIN UNNEST(o.at.tags) v(y) ON true",
		"SELECT id, x.day, y FROM o, UNNEST(items) u(x), UNNEST(tags) v(y) WHERE x.s >= y ORDER BY 2, 1, 3",
		"SELECT id, x.n FROM o LEFT JOIN UNNEST(items) u(x) ON true WHERE id IN (5, 81, 82, 83)",
	}
	for _, q := range unnestQueries {
		queries = append(queries, q[0])
	}
	defer parquet.NoLeaves.Store(false)
	for _, files := range []string{"0", "*"} {
		answers := map[string]string{}
		for _, off := range []bool{true, false} {
			parquet.NoLeaves.Store(off)
			e := OpenEngine(t, Options{Threads: 2})
			Core(e).Trial.BatchRows = 7
			QueryAll(t, e, "CREATE VIEW o AS FROM '"+dir+"/"+files+".parquet'")
			for _, q := range append(queries, queries[:4]...) { // from the cache, too
				if got := Text(t, e, q, false); off && !strings.Contains(got, "error") {
					answers[q] = got
				} else if got != answers[q] {
					t.Errorf("%s of %s gives\n%s, want\n%s", q, files, Head(got), Head(answers[q]))
				}
			}
			if plan := Text(t, e, "EXPLAIN "+queries[2], false); strings.Contains(plan, "items[*].s") == off {
				t.Errorf("leaves are off: %v\n%s", off, plan)
			}
		}
	}
}

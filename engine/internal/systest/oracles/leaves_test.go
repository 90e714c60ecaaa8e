package oracles

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

// randomEvents returns lines with an id and a nested column d. odd is the d of the last line.
func randomEvents(seed uint64, first, n int, odd string) string {
	r := enginetest.NewRand(seed)
	var b strings.Builder
	for id := first; id < first+n; id++ {
		d := randomObject(r, [][]string{
			{`"s"`, `"a"`, `""`, `"é\"\n"`, `"\u00e9"`, `"null"`}, {`"n"`, `1`, `-7`, `9007199254740993`}, {`"f"`, `1.5`, `2`, `-1e3`},
			{`"b"`, `true`, `false`}, {`"l"`, `[]`, `[1, null]`}, {`"a.b"`, `"x"`, `"y"`},
			{`"\u006f"`, randomObject(r, [][]string{{`"at"`, `"2024-01-31"`, `"1999-12-01"`}, {`"s"`, `"p"`, `"q"`}})},
		})
		if id == first+n-1 && odd != "" {
			d = odd
		} else if r.IntN(20) == 0 {
			d = "null"
		}
		fmt.Fprintf(&b, "{\"id\":%d,\"d\":%s}\n", id, d)
	}
	return b.String()
}

// randomObject takes keys, each followed by its values. Some are missing, null or duplicate.
func randomObject(r *rand.Rand, members [][]string) string {
	var parts []string
	for _, m := range members {
		for range []int{0, 1, 1, 1, 1, 2}[r.IntN(6)] {
			value := "null"
			if r.IntN(6) > 0 {
				value = m[1+r.IntN(len(m)-1)]
			}
			parts = append(parts, m[0]+[]string{":", " : "}[r.IntN(2)]+value)
		}
	}
	if r.IntN(4) == 0 {
		r.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

var leafQueries = []string{
	`SELECT d ->> 's', d ->> 'n', d -> 'o' ->> 'at', COUNT(*) FROM @ GROUP BY ALL`,
	`SELECT d ->> 'f', d ->> 'b', d ->> '$."a.b"', d ->> 'new', COUNT(*) FROM @ GROUP BY ALL`,
	`SELECT MAX(CAST(d ->> 'n' AS INT)), MIN(CAST(d ->> 'f' AS FLOAT)), MIN(CAST(d ->> 'n' AS FLOAT)) FROM @`,
	`SELECT d.n, d.f, d.b, LEN(d.l), COUNT(*) FROM @ GROUP BY ALL`,
	`SELECT d.o.s, COUNT(*), MAX(d.o.at) FROM @ WHERE d.s IS NOT NULL GROUP BY 1`,
	`WITH w AS (SELECT id, d.o AS o, d FROM @ ORDER BY id DESC LIMIT 50) SELECT id, o.s, d.s, LAG(o.at) OVER (ORDER BY id) FROM w`,
	`SELECT v.x, e.d.o.s, COUNT(e.d.n) FROM (VALUES (1), (2), (-1)) v(x) LEFT JOIN @ e ON e.id % 7 = v.x AND e.d.s IS NULL GROUP BY ALL`,
	`SELECT COUNT(*) FROM (SELECT DISTINCT d.o.* FROM @)`,
}

// leafAnswers returns those to leafQueries from a table or file. Of an error it keeps the first
// line.
func leafAnswers(t *testing.T, e *engine.Engine, from string) (all []string) {
	for _, q := range leafQueries {
		text := enginetest.Text(t, onceQuerier{e}, strings.ReplaceAll(q, "@", from), true)
		if strings.HasPrefix(text, "error") {
			text, _, _ = strings.Cut(text, "\n")
		}
		all = append(all, text)
	}
	return all
}

func checkLeaves(t *testing.T, e *engine.Engine, from string, want []string) {
	t.Helper()
	for i, got := range leafAnswers(t, e, from) {
		if got != want[i] {
			t.Errorf("%s from %s:\n%.600s\nwant\n%.600s", leafQueries[i], from, got, want[i])
		}
	}
}

// onceQuerier streams its files.
type onceQuerier struct{ e *engine.Engine }

func (q onceQuerier) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	return q.e.Query(task.Once(ctx), text, args...)
}

// withoutLeaves returns the answers of plans that no rule has changed.
func withoutLeaves(t *testing.T, text string) []string {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.Core(e).Optimize = func(n plan.Node) plan.Node { return n }
	enginetest.RowsOf(t, e, fmt.Sprintf("LOAD '%s' INTO t", enginetest.WriteFile(t, "all.jsonl", text)))
	return leafAnswers(t, e, "t")
}

func readsLeaves(t *testing.T, e *engine.Engine, from string) {
	t.Helper()
	if got := enginetest.Text(t, onceQuerier{e}, "EXPLAIN SELECT MAX(d.o.s) FROM "+from+" WHERE d ->> 's' = 'a'", false); !strings.Contains(got, "(d.s, d.o.s)") {
		t.Errorf("%s does not read only leaves:\n%s", from, got)
	}
}

func TestLeavesGiveTheAnswersOfTheText(t *testing.T) {
	for seed, odd := range []string{
		"", `{"n":1.5,"s":7,"b":0}`, `{"o":{"at":"soon"},"new":"x"}`, `{"o":{"new":1}}`, `{"o":3,"l":{"a":1}}`, `[1]`, `{"n":-0,"f":1e999}`, `{"s":"a","o":{"s" 1}}`,
	} {
		if !enginetest.InShare(seed, 4, 1) {
			continue
		}
		text := randomEvents(uint64(seed), 0, 700, odd)
		want, file := withoutLeaves(t, text), "'"+enginetest.WriteFile(t, "e.jsonl", text)+"'"
		e := enginetest.OpenEngine(t, engine.Options{})
		enginetest.Core(e).ChunkRows = 300
		enginetest.RowsOf(t, e, "LOAD "+file+" INTO loaded")
		enginetest.RowsOf(t, e, "CREATE TABLE copied AS FROM loaded")
		for _, from := range []string{"loaded", "copied", file} {
			checkLeaves(t, e, from, want)
			if odd == "" {
				readsLeaves(t, e, from)
			}
		}
	}
}

// The functions of JSON follow a path through the children of a nested column. || makes them read
// its text.
func TestPathsInChildrenGiveTheAnswersOfTheText(t *testing.T) {
	for seed, odd := range []string{"", `{"n":1.5,"s":7,"b":0}`, `{"o":3,"l":{"a":1}}`, `[1]`, `{"n":-0,"f":1e999}`} {
		if !enginetest.InShare(seed, 5, 1) {
			continue
		}
		e := enginetest.OpenEngine(t, engine.Options{})
		enginetest.Core(e).Optimize = func(n plan.Node) plan.Node { return n } // no leaves
		enginetest.RowsOf(t, e, "LOAD '"+enginetest.WriteFile(t, "e.jsonl", randomEvents(uint64(seed), 0, 300, odd))+"' INTO loaded")
		enginetest.RowsOf(t, e, "CREATE TABLE made AS SELECT id, JSON_OBJECT('s', d.s, 'l', [id, NULL], 'o', {'s': d.o.s}) AS d FROM loaded")
		for _, f := range []string{"JSON_EXTRACT", "JSON_EXTRACT_STRING", "JSON_EXISTS", "JSON_TYPE", "JSON_KEYS", "JSON_ARRAY_LENGTH"} {
			for _, path := range []string{"s", "n", "f", "l", "l[0]", "l[1]", "l[#-1]", "o", "o.s", "o.at", "o.s.x", "new", `"a.b"`} {
				for _, table := range []string{"loaded", "made"} {
					query := fmt.Sprintf("SELECT %s(@, '$.%s') AS x FROM %s", f, path, table)
					got := enginetest.RowsOf(t, e, strings.Replace(query, "@", "d", 1))
					want := enginetest.RowsOf(t, e, strings.Replace(query, "@", "d::VARCHAR || ''", 1))
					if fmt.Sprint(got) != fmt.Sprint(want) || len(got) != 300 {
						t.Fatalf("%s after %s:\n%.900s\nwant\n%.900s", query, odd, fmt.Sprint(got), fmt.Sprint(want))
					}
				}
			}
		}
	}
}

func TestLeavesSurviveAppendsCompactionAndBackups(t *testing.T) {
	dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	e := enginetest.OpenEngine(t, engine.Options{Dir: dir})
	all := randomEvents(1, 0, 200, "")
	enginetest.RowsOf(t, e, fmt.Sprintf("LOAD '%s' INTO t", enginetest.WriteFile(t, "e.jsonl", all)))
	for i := range 17 {
		text := randomEvents(uint64(i), 200+3*i, 3, map[int]string{2: `{"n":0.5,"o":{"new":1}}`}[i])
		all += text
		enginetest.RowsOf(t, e, fmt.Sprintf("LOAD '%s' INTO t WITH (append=true)", enginetest.WriteFile(t, "e.jsonl", text)))
	}
	const last = `{"s": "inserted"}`
	enginetest.RowsOf(t, e, "INSERT INTO t VALUES (1000, ?)", last)
	enginetest.RowsOf(t, e, fmt.Sprintf("BACKUP TO '%s'", backup))
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	want := withoutLeaves(t, all+`{"id":1000,"d":`+last+"}\n")
	for _, dir := range []string{dir, backup} {
		e := enginetest.OpenEngine(t, engine.Options{Dir: dir})
		checkLeaves(t, e, "t", want)
		readsLeaves(t, e, "t")
	}
}

func TestLeavesInACluster(t *testing.T) {
	nodes := enginetest.OpenNodes(t, 3, 1, engine.Options{})
	text := randomEvents(2, 0, 700, `{"o":{"new":1}}`)
	want, file := withoutLeaves(t, text), enginetest.WriteFile(t, "e.jsonl", text)
	for _, e := range nodes {
		enginetest.Core(e).ChunkRows, enginetest.Core(e).RangeBytes = 100, 1<<10
	}
	enginetest.RowsOf(t, nodes[0], fmt.Sprintf("LOAD '%s' INTO t", file))
	enginetest.RowsOf(t, nodes[0], fmt.Sprintf("LOAD '%s' INTO together WITH (from_all=true)", file))
	checkLeaves(t, nodes[1], "t", want)
	checkLeaves(t, nodes[1], "together", want)
	readsLeaves(t, nodes[2], "t")
	readsLeaves(t, nodes[2], "together")
}

func TestRowsOfADocument(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	file := enginetest.WriteFile(t, "a.geojson", `{"name": "\"rows\": [", "other": {"rows": [{"n": 0}]}, "x": "rows", "y": [{"n": 0}],
		"r\u006fws" : [{"n": 1, "s": "]}"},
		{"n": 2, "rows": [{"n": 0}]}], "bbox": [{"n": 0}]} {"rows": [{"n": 4}]}`)
	if err := os.WriteFile(file+"2", []byte(`{"rows": [{"n": 8}]}`), 0o600); err != nil {
		t.Fatal(err)
	}
	for from, want := range map[string]string{
		"'" + file + "', rows = 'rows'":  "3 | 7",
		"'" + file + "*', rows = 'rows'": "4 | 15",
		"'" + file + "', rows = 'name'":  "no array with the key name",
	} {
		if got := enginetest.Text(t, e, "SELECT COUNT(*), SUM(n) FROM read_json("+from+")", false); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", from, got, want)
		}
	}
}

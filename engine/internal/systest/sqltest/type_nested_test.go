package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// Text that looks like JSON stays text, or the output would say nothing about what it was.
func TestOnlyValuesThatWereNestedAreWrittenAsJSON(t *testing.T) {
	file := WriteFile(t, "f.jsonl", `{"id":1,"a":[1, NaN],"text":"[1]","mixed":[1]}
{"id":2,"a":{"b": [2]},"text":"[2]","mixed":"[1]"}
`)
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "LOAD '"+file+"' INTO t")
	durable := OpenEngine(t, Options{Dir: t.TempDir()})
	QueryAll(t, durable, "LOAD '"+file+"' INTO t")
	for _, c := range []struct {
		e           *Engine
		query, want string
	}{
		{e, "SELECT * FROM 'f'", `{"id":1,"a":[1,null],"text":"[1]","mixed":"[1]"} {"id":2,"a":{"b":[2]},"text":"[2]","mixed":"[1]"}`},
		{e, "SELECT a FROM t ORDER BY id DESC", `{"a":{"b":[2]}} {"a":[1,null]}`},
		{e, "SELECT r.a, LOWER(r.a) AS low FROM t LEFT JOIN (SELECT id, a FROM 'f' GROUP BY id, a) r ON r.id = t.id + 1", `{"a":{"b":[2]},"low":"{\"b\": [2]}"} {"a":null,"low":null}`},
		{e, "SELECT a FROM t WHERE id = 1 UNION ALL SELECT text FROM t WHERE id = 2", `{"a":"[1, NaN]"} {"a":"[2]"}`},
		{e, "INSERT INTO t VALUES (3, '[3]', '', '')", ""},
		{e, "SELECT a FROM t WHERE id > 1", `{"a":{"b":[2]}} {"a":[3]}`},
		{durable, "SELECT a FROM t WHERE id = 1", `{"a":[1,null]}`},
	} {
		rows, err := c.e.Query(t.Context(), strings.ReplaceAll(c.query, "'f'", "'"+file+"'"))
		if err != nil {
			t.Fatal(err)
		}
		var text strings.Builder
		_, err = rows.Write(&text, WriteOptions{Format: "jsonl"})
		if got := strings.Join(strings.Split(strings.TrimSpace(text.String()), "\n"), " "); err != nil || got != c.want {
			t.Errorf("%s: %v\ngot  %s\nwant %s", c.query, err, got, c.want)
		}
		rows.Close()
	}
}

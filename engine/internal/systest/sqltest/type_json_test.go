package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// nestedRows has JSON in a only: late ends with a string, and none has no values.
const nestedRows = `{"id":1,"a":[9, 1],"late":[1],"none":null}
{"id":2,"a":{"b": 2},"late":[2],"none":null}
{"id":3,"a":[10],"late":"[3]","none":null}
`

// checkJSONL compares the rows of a query, as JSON with blanks between them.
func checkJSONL(t *testing.T, q Querier, query, want string) {
	t.Helper()
	rows, err := q.Query(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var text strings.Builder
	_, err = rows.Write(&text, WriteOptions{Format: "jsonl"})
	if got := strings.ReplaceAll(strings.TrimSpace(text.String()), "\n", " "); err != nil || got != want {
		t.Errorf("%s: %v\ngot  %s\nwant %s", query, err, got, want)
	}
}

func TestJSONStaysNestedAfterInsertsAndARestart(t *testing.T) {
	file, o := WriteFile(t, "f.jsonl", nestedRows), Options{Dir: t.TempDir()}
	e := OpenEngine(t, o)
	QueryAll(t, e, "LOAD '"+file+"' INTO t")
	QueryAll(t, e, "INSERT INTO t VALUES (4, '[4]', '[4]', '[4]'), (5, 'null', NULL, NULL), (6, '[6', NULL, NULL)")
	QueryAll(t, e, "LOAD '"+file+"' INTO t WITH (append = true)")
	QueryAll(t, e, "CREATE TABLE copied AS FROM t")
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	e = OpenEngine(t, o)
	for _, table := range []string{"t", "copied"} {
		checkJSONL(t, e, "SELECT a FROM "+table+" WHERE id > 2", `{"a":[10]} {"a":[4]} {"a":null} {"a":"[6"} {"a":[10]}`)
		checkJSONL(t, e, "SELECT late, none FROM "+table+" WHERE id = 4", `{"late":"[4]","none":"[4]"}`)
	}
}

func TestJSONStaysNestedOnACluster(t *testing.T) {
	file, nodes := WriteFile(t, "f.jsonl", nestedRows), OpenNodes(t, 3, 1, Options{})
	Core(nodes[0]).RangeBytes = 1
	QueryAll(t, nodes[0], "LOAD '"+file+"' INTO alone")
	QueryAll(t, nodes[0], "LOAD '"+file+"' INTO together WITH (from_all = true)")
	for _, q := range []Querier{nodes[1], ServeTo(t, nodes[2], remote.ServeOptions{})} {
		for _, table := range []string{"alone", "together"} {
			checkJSONL(t, q, "SELECT a, late FROM "+table+" WHERE id < 3", `{"a":[9,1],"late":"[1]"} {"a":{"b":2},"late":"[2]"}`)
		}
	}
}

func TestJSONIsTextExceptInOutput(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "LOAD '"+WriteFile(t, "f.jsonl", nestedRows)+"' INTO t")
	for query, want := range map[string]string{
		"DESCRIBE SELECT a FROM t":                                                  `{"column":"a","type":"STRING","kind":"JSON"}`,
		"SHOW CREATE TABLE t":                                                       `{"table":"t","statement":"CREATE TABLE t (id INT, a JSON, late STRING, none STRING)"}`,
		"SELECT DISTINCT a FROM t WHERE a < '{' ORDER BY a":                         `{"a":[9,1]} {"a":[10]}`,
		"SELECT MIN(a) x, MIN(JSON_ARRAY(a)) y FROM t":                              `{"x":[9,1],"y":[[9,1]]}`,
		"SELECT CASE id WHEN 1 THEN a ELSE a END x FROM t WHERE id = 3":             `{"x":[10]}`,
		"SELECT late FROM t WHERE id = 1 UNION ALL SELECT a FROM t WHERE id = 3":    `{"late":"[1]"} {"late":"[10]"}`,
		"SELECT a FROM t WHERE id = 1 UNION ALL SELECT a FROM t WHERE id = 3":       `{"a":[9,1]} {"a":[10]}`,
		"DESCRIBE SELECT a FROM t UNION ALL SELECT DATE '2024-01-02'":               `{"column":"a","type":"STRING","kind":null}`,
		"SELECT (SELECT a FROM t u WHERE u.id = t.id) x FROM t WHERE id = 3":        `{"x":[10]}`,
		"SELECT value FROM (UNPIVOT (SELECT a, a b FROM t WHERE id = 3) ON a, b) u": `{"value":[10]} {"value":[10]}`,
	} {
		checkJSONL(t, e, query, want)
	}
}

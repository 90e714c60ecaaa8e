package sqltest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

// The last row of c has a bad value, and no match in b.
var tablesWithABadKey = []string{
	"CREATE TABLE c AS SELECT i AS id, IF(i = 999, 'bad', (i % 10)::TEXT) AS s FROM range(1000) r(i)",
	"CREATE TABLE b AS SELECT i AS id, i::TEXT AS s FROM range(999) r(i)",
	"CREATE TABLE d AS SELECT i AS id FROM range(10) r(i)",
}

func TestALaterJoinKeepsABadValueFromAKey(t *testing.T) {
	t.Parallel()
	o := Options{Dialect: "duckdb"}
	nodes := OpenNodes(t, 3, 2, o)
	ForcePlans(nodes)
	for _, e := range []*Engine{OpenEngine(t, o), nodes[0]} {
		RunAll(t, e, tablesWithABadKey...)
		Expect(t, e, `
			CREATE TABLE copy AS SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.s::INT
			SELECT count(*) FROM c LEFT JOIN d ON d.id = c.s::INT JOIN b ON c.id = b.id => 999
			SELECT count(*) FROM d JOIN c ON d.id > c.s::INT + 8 JOIN b ON c.id = b.id => 100
			SELECT count(*) FROM d JOIN c ON d.id = c.s::INT JOIN (SELECT id, sum(id / 3) x FROM b GROUP BY id) b ON c.id = b.id AND x >= 0 => 999
			SELECT count(*) FROM d JOIN d e USING (id) WHERE EXISTS (FROM c WHERE c.s::INT <= e.id) => 10
			INSERT INTO b VALUES (999, '999')
			INSERT INTO copy SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.s::INT => error: 'bad' is not an INT
			UPDATE copy SET id = -1 FROM c, d WHERE d.id = c.s::INT AND copy.id + 1 = c.id => error: 'bad' is not an INT
			DELETE FROM copy USING c, d WHERE d.id = c.s::INT AND copy.id + 1 = c.id => error: 'bad' is not an INT
			SELECT count(*), min(id) FROM copy => 999 0
			SELECT count(*) FROM d JOIN d e USING (id) WHERE NOT EXISTS (FROM c WHERE c.s::INT < e.id) => error: 'bad' is not an INT
			SUMMARIZE SELECT c.id FROM d JOIN c ON d.id = c.s::INT JOIN b ON c.id = b.id => error: 'bad' is not an INT`)
	}
}

// A client that reads only the first row must not get one that lacks the bad value.
func TestNoWrongRowComesBeforeTheErrorOfAKey(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	for _, query := range []string{
		"SELECT count(*) FROM d JOIN c ON d.id = c.s::INT",
		"SELECT d.id FROM c LEFT JOIN d ON d.id = c.s::INT JOIN b ON b.id + 1 = c.id WHERE c.id > 998",
	} {
		rows, err := e.Query(t.Context(), query)
		if err == nil {
			for row := range rows.All() {
				t.Errorf("%s returns %v", query, row)
			}
			err = ErrorOf(rows, nil)
		}
		if err == nil || !strings.Contains(err.Error(), "'bad' is not an INT") {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func TestABadKeyInAStreamedFile(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("id,s,padding\n")
	for i := range 999 {
		fmt.Fprintf(&text, "%d,n%d,%0500d\n", i, i%10, i)
	}
	file := WriteFile(t, "c.csv", text.String()+"999,nbad,0\n")
	query := "SELECT count(*) FROM d JOIN '" + file + "' c ON d.id = c.s[2:]::INT JOIN b ON b.id "
	for on, want := range map[string]string{"= c.id": "999", "+ 1 = c.id": "'bad' is not an INT"} {
		e := OpenEngine(t, Options{Dialect: "duckdb"})
		RunAll(t, e, tablesWithABadKey[1:]...)
		once := onceQuerier{e}
		if shown := Text(t, once, "EXPLAIN "+query+on, false); !strings.Contains(shown, "Read ") {
			t.Errorf("the file is not streamed:\n%s", shown)
		}
		if got := Text(t, once, query+on, false); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", query+on, got, want)
		}
	}
}

// onceQuerier runs each query as the last of a program, which streams its files.
type onceQuerier struct{ *Engine }

func (q onceQuerier) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	return q.Engine.Query(task.Once(ctx), text, args...)
}

func TestAnEarlyKeyIsComputedOnce(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, tablesWithABadKey...)
	shown := Text(t, e, "EXPLAIN SELECT median(c.id) FROM c JOIN b USING (id) JOIN d ON d.id = b.s::INT", false)
	if strings.Count(shown, "Scan b") != 1 {
		t.Errorf("want one scan of b:\n%s", shown)
	}
}

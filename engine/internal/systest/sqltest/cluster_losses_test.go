package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestLostRowsAreCountedAndGivenUp(t *testing.T) {
	const rows = "SELECT range AS id, 'v' || range AS s, range % 7 AS k FROM range(60000)"
	for name, script := range map[string]string{
		"loaded":   "CREATE TABLE t AS " + rows,
		"appended": "CREATE TABLE t (id INT, s STRING, k INT)\nINSERT INTO t " + rows,
		"changed":  "CREATE TABLE t AS " + rows + "\nDELETE FROM t WHERE id % 100 = 0\nUPDATE t SET k = k + 1",
		"history":  "CREATE TABLE t AS " + rows + "\nALTER TABLE t SET (history = '1 day')\nDELETE FROM t WHERE id = 5",
	} {
		t.Run(name, func(t *testing.T) {
			nodes, mesh := OpenMesh(t, 3, 1, Options{})
			for _, e := range nodes {
				Core(e).ChunkRows = 5000
			}
			e, dir := nodes[0], t.TempDir()
			WaitFor(t, func() bool { return Core(e).Node.LogStatus().Voters == 3 })
			Expect(t, e, script+"\nALTER TABLE t FORGET LOST ROWS")
			mesh.Kill(Core(nodes[2]).Node.ID())
			lost, left := countByHolders(t, e)
			Expect(t, e, fmt.Sprintf(`SELECT SUM(LENGTH(s)) FROM t => error: FORGET LOST ROWS
				ALTER TABLE t FORGET LOST ROWS => error: ALTER CLUSTER FORGET 'node2'
				BACKUP TO '%[1]s/full' => error: no live node
				ALTER CLUSTER FORGET node2 => warning: t has lost %[2]d rows
				SELECT SUM(LENGTH(s)) FROM t => error: FORGET LOST ROWS
				BACKUP TO '%[1]s/full' => warning: lacks %[2]d rows
				BACKUP INTO '%[1]s/series' => warning: lacks %[2]d rows
				ALTER TABLE nothing FORGET LOST ROWS => error: nothing
				ALTER TABLE IF EXISTS nothing FORGET LOST ROWS`, dir, lost))
			r, err := e.Exec(t.Context(), "ALTER TABLE t FORGET LOST ROWS")
			if want := fmt.Sprintf("t: %d rows forgotten", lost); err != nil || r.Message != want {
				t.Fatalf("%q, want %q: %v", r.Message, want, err)
			}
			for _, e := range []*Engine{e, nodes[1], OpenEngine(t, Options{Dir: filepath.Join(dir, "full")})} {
				Expect(t, e, fmt.Sprint("SELECT COUNT(DISTINCT id) FROM t WHERE s = 'v' || id AND k - id % 7 IN (0, 1) => ", left))
			}
			if h, err := Core(e).Node.Health(t.Context()); err != nil || h.FewestReplicas != 1 {
				t.Errorf("%+v, %v", h.Tables, err)
			}
		})
	}
}

// countByHolders counts the rows of t that no live node has, and the others.
func countByHolders(t *testing.T, e *Engine) (lost, left int) {
	table, err := Core(e).Node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	holders, err := table.Holders(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for chunk, nodes := range holders {
		if nodes == nil {
			lost += table.ChunkRows(chunk)
		}
	}
	return lost, int(table.Rows()) - lost
}

func TestEveryAppendWarnsInAMinority(t *testing.T) {
	nodes, mesh := OpenMesh(t, 3, 3, Options{})
	e, ctx := nodes[0], t.Context()
	Core(e).ChunkRows = 5000
	WaitFor(t, func() bool { return Core(e).Node.LogStatus().Voters == 3 })
	RunAll(t, e, "CREATE TABLE t (id INT)")
	mesh.Kill(Core(nodes[1]).Node.ID())
	mesh.Kill(Core(nodes[2]).Node.ID())
	check := func(what string, warnings []string, err error) {
		if err != nil || !strings.Contains(fmt.Sprint(warnings), "may miss these rows") {
			t.Errorf("%s warns %q: %v", what, warnings, err)
		}
	}
	run := func(q *Conn, text string) {
		r, err := q.Exec(ctx, text)
		check(text, r.Warnings, err)
	}
	var inserters sync.WaitGroup
	for range 16 {
		inserters.Go(func() {
			for range 10 {
				run(NewConn(e), "INSERT INTO t VALUES (1)")
			}
		})
	}
	inserters.Wait()
	c := NewConn(e)
	file := WriteFile(t, "t.csv", "id\n7\n")
	run(c, "INSERT INTO t SELECT range FROM range(20000)")
	run(c, "COPY t FROM '"+file+"' (HEADER)")
	run(c, "LOAD '"+file+"' INTO t WITH (append=true)")
	RunAll(t, c, "BEGIN", "INSERT INTO t VALUES (2)")
	run(c, "COMMIT")
	a, err := NewAppender[struct{ ID int64 }](ctx, e, "t")
	if err != nil || a.Append(struct{ ID int64 }{3}) != nil {
		t.Fatal("no row for the Appender: ", err)
	}
	r, err := a.Commit(ctx)
	check("Appender", r.Warnings, err)
	w, err := e.Append(ctx, "t")
	if err != nil || w.Row(4) != nil {
		t.Fatal("no row for the TableWriter: ", err)
	}
	err = w.Commit(ctx)
	check("TableWriter", w.Warnings(), err)
	tx, err := e.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	RunAll(t, tx, "INSERT INTO t VALUES (5)")
	err = tx.Commit()
	check("Tx", tx.Warnings(), err)
}

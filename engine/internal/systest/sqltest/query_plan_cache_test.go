package sqltest

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var unseen atomic.Int64

// anew returns the result of a statement with a text that no engine has seen.
func anew(ctx context.Context, db Querier, text string, args ...any) string {
	return outcome(db.Query(ctx, fmt.Sprint(text, " -- ", unseen.Add(1)), args...))
}

func TestCachedStatementsAnswerAsNewOnes(t *testing.T) {
	t.Parallel()
	const create = `CREATE TABLE t AS SELECT i AS id, NULLIF(i * 7 % 300, 5) AS k, 'name ' || i % 900 AS name, CASE WHEN i % 5 > 0 THEN MD5(i || '') END AS note,
		i % 100 / 4 AS price, DATE '2024-01-01' + INTERVAL (i % 400) DAY AS day, i % 3 = 0 AS paid FROM RANGE(9000) r(i)`
	statements := []string{
		"SELECT * FROM t WHERE id = ?", "SELECT name, price * 2, UPPER(note) FROM t WHERE ? = k", "SELECT id FROM t WHERE name = ? LIMIT 3",
		"SELECT id FROM t WHERE note = ?", "SELECT id, day FROM t WHERE k = ? AND id > ? AND paid", "SELECT COUNT(*), MAX(id) FROM t WHERE id BETWEEN ? AND ?",
		"SELECT id FROM t WHERE day = ? ORDER BY id LIMIT 2", "SELECT id FROM t WHERE price < ? ORDER BY id DESC LIMIT 2", "SELECT id FROM t WHERE id = $1 OR k = $1 AND id < 400",
		"SELECT ? AS v, id FROM t WHERE id = 7", "SELECT id FROM t WHERE id < 400 LIMIT ?", "SELECT id FROM t WHERE id IN (?, ?)", "SELECT id FROM t WHERE name LIKE ? LIMIT 2",
		"SELECT k, COUNT(*) FROM t WHERE k < 9 GROUP BY k HAVING MIN(id) > ? ORDER BY k", "SELECT id * 9223372036854775807 FROM t WHERE id = ?",
		"SELECT COUNT(*) FROM t a JOIN t b ON a.id = b.k WHERE b.id = ?", "SELECT id FROM t WHERE id = (SELECT MAX(id) FROM t WHERE k = ?)",
		"SELECT id FROM t WHERE paid = ? AND id = 9", "SELECT id FROM v WHERE id = ?", "SELECT COUNT(*) FROM t WHERE id <=> ?", "SELECT id FROM t WHERE id = 300",
	}
	values := [][]any{{0, 1, 5, 7, 299, 1000, 8999, 9000, -1, 1 << 40}, {"name 7", "name", "", "c81e728d9d4c2f636f067f89cc14862c", "2024-02-01", "name 8%"}, {2.0, 0.25, nil, true}}
	for name, e := range map[string]*Engine{"memory": OpenEngine(t, Options{}), "directory": OpenEngine(t, Options{Dir: t.TempDir()}), "nodes": OpenNodes(t, 2, 1, Options{})[0]} {
		Core(e).ChunkRows = 2500
		RowsOf(t, e, create)
		RowsOf(t, e, "CREATE VIEW v AS SELECT id + 1 AS id FROM t")
		r := NewRand(1)
		for i, text := range statements {
			for j, of := range values {
				if !InShare(i+j, 6, 1) {
					continue
				}
				for range 6 {
					var args []any
					for range Params(text) {
						args = append(args, of[r.IntN(len(of))])
					}
					if got, want := outcome(e.Query(t.Context(), text, args...)), anew(t.Context(), e, text, args...); got != want {
						t.Errorf("%s: %s with %v returns\n%s\nwant\n%s", name, text, args, Head(got), Head(want))
					}
				}
			}
		}
		for id := range 3 {
			if got := RowsOf(t, e, "SELECT id FROM t WHERE k = :k AND id >= :id LIMIT 1", sql.Named("id", 300*id), sql.Named("k", 0))[0][0].Int; got != int64(300*id) {
				t.Errorf("%s: got row %d, want %d", name, got, 300*id)
			}
		}
	}
}

func TestCachedPlansAreNeverStale(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	file := WriteFile(t, "f.csv", "x\n1\n")
	for _, change := range []string{
		"CREATE TABLE T AS SELECT 1 id, 'first' x", "CREATE VIEW v AS SELECT * FROM t", "INSERT INTO T VALUES (1, 'more')", "CREATE TABLE t AS SELECT 1 id, 'exact' x",
		"CREATE OR REPLACE TABLE t AS SELECT 2.5 x, 1 id", "CREATE OR REPLACE VIEW v AS SELECT id, x * 2 x FROM t", "ALTER TABLE t RENAME TO u", "DROP TABLE T",
		"ALTER TABLE u RENAME TO t", "SET dialect = 'mysql'", "COPY (SELECT 2 x) TO '" + file + "'", "DROP VIEW v", "DROP TABLE t",
	} {
		RowsOf(t, e, change)
		for _, text := range []string{"SELECT * FROM t WHERE id = ?", "SELECT x FROM v WHERE id = ?", "SELECT COUNT(*), MAX(x) FROM t", "SELECT id || 0 AS x FROM t",
			"SELECT (SELECT COUNT(*) FROM t) AS n", "SELECT table_name FROM information_schema.tables", "SELECT x FROM '" + file + "'"} {
			args := []any{1}[:strings.Count(text, "?")]
			for range 3 {
				if got, want := outcome(e.Query(t.Context(), text, args...)), anew(t.Context(), e, text, args...); got != want {
					t.Errorf("after %s, %s returns\n%s\nwant\n%s", change, text, got, want)
				}
			}
		}
	}
	for _, text := range []string{"SELECT RAND()", "SELECT NOW()"} {
		answer(t, e, text)
		before := answer(t, e, text)
		WaitFor(t, func() bool { return answer(t, e, text) != before })
	}
}

func TestACachedInsertTakesItsValues(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (id INT, name STRING)")
	for i := range 3 {
		RowsOf(t, e, "INSERT INTO t VALUES (?, ?), (? + 10, 'x')", i, fmt.Sprint("n", i), i)
		RowsOf(t, e, "INSERT INTO t SELECT id, name FROM ?", WriteFile(t, "f.csv", fmt.Sprintf("id,name\n2%d,f\n", i)))
	}
	if got, want := answer(t, e, "SELECT GROUP_CONCAT(id || name) FROM t"), "0n0,10x,20f,1n1,11x,21f,2n2,12x,22f"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if _, err := e.Exec(t.Context(), "INSERT INTO t VALUES (?, ?), (? + 10, 'x')", 1); err == nil || !strings.Contains(err.Error(), "3 parameters") {
		t.Errorf("too few values: %v", err)
	}
}

func TestACachedPointQueryAllocatesLittle(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t AS SELECT i AS id, 'name ' || i % 90 AS name FROM RANGE(200000) r(i)")
	id, name := 0, ""
	allocations := func(text string) float64 {
		return testing.AllocsPerRun(100, func() {
			id += 997
			if err := e.QueryRow(t.Context(), text, id%200000).Scan(&name); err != nil || name != fmt.Sprint("name ", id%200000%90) {
				t.Fatal(name, err)
			}
		})
	}
	if got := allocations("SELECT name FROM t WHERE id = ?"); got > 70 {
		t.Errorf("%v allocations", got)
	}
}

func TestGroupCommitJoinsWaitingCommits(t *testing.T) {
	t.Parallel()
	const writers = 24
	each := testsize.Of(4, 20, 20)
	dir := t.TempDir()
	for name, e := range map[string]*Engine{"directory": OpenEngine(t, Options{Dir: dir}), "nodes": OpenNodes(t, 2, 2, Options{})[0]} {
		RowsOf(t, e, "CREATE TABLE t (writer INT, n INT, name STRING, day DATE)")
		var all sync.WaitGroup
		var acknowledged atomic.Int64
		for w := range writers {
			all.Go(func() {
				for n := range each {
					ctx, cancel := context.WithCancel(t.Context())
					if w == 0 { // it must not end the commits of others
						go cancel()
					}
					day := []string{"2024-01-02", "soon"}[min(w%8, 1)^1]
					r, err := e.Exec(ctx, "INSERT INTO t VALUES (?, ?, ?, ?)", w, n, fmt.Sprint("name ", w), day)
					cancel()
					if w == 0 {
						continue
					}
					acknowledged.Add(1)
					if err != nil || r.Rows != 1 || (r.Warnings != nil) != (day == "soon") {
						t.Errorf("%s: %+v, %v", name, r, err)
					}
					if got := RowsOf(t, e, "SELECT name FROM t WHERE writer = ? AND n = ?", w, n); fmt.Sprint(got) != fmt.Sprintf("[[name %d]]", w) {
						t.Errorf("%s: writer %d finds %v", name, w, got)
					}
				}
			})
		}
		all.Wait()
		if name == "directory" {
			e.Close()
			e = OpenEngine(t, Options{Dir: dir})
		}
		if got := answer(t, e, "SELECT COUNT(*) || ' ' || COUNT(DISTINCT writer * 100 + n) FROM t WHERE writer > 0"); got != fmt.Sprint(acknowledged.Load(), acknowledged.Load()) {
			t.Errorf("%s: %s rows and different rows, want %d", name, got, acknowledged.Load())
		}
	}
}

func TestTraceSeesEveryStatement(t *testing.T) {
	type key struct{}
	var seen []string
	e := OpenEngine(t, Options{Trace: func(ctx context.Context, begun StatementInfo) (context.Context, func(StatementInfo)) {
		return ctx, func(s StatementInfo) {
			if s.Kind != begun.Kind || s.Text != begun.Text || s.Elapsed <= 0 || ctx.Value(key{}) == nil || strings.Contains(s.Text, "GROUP") && s.Memory < 50_000 {
				t.Errorf("%+v has ended as %+v", begun, s)
			}
			seen = append(seen, fmt.Sprint(s.Kind, " ", s.Rows, " ", s.Err != nil))
		}
	}})
	ctx := context.WithValue(t.Context(), key{}, true)
	for _, text := range []string{"CREATE TABLE t AS SELECT i FROM RANGE(50000) r(i)", "SELECT i, COUNT(*) FROM t GROUP BY i", "SELEC", "SELECT j FROM t", "SELECT i * 9223372036854775807 FROM t WHERE i = 2"} {
		e.Exec(ctx, text)
	}
	for _, commit := range []bool{true, false} {
		w, _ := e.Append(ctx, "t")
		w.Row(1)
		if commit {
			w.Commit(ctx)
		}
		w.Abort()
	}
	e.Load(ctx, "u", WriteFile(t, "u.sor", "<1>\n<2>\n"), LoadOptions{})
	Finish(FromTable(e, "u").Collect(ctx))
	want := []string{"CREATE TABLE 50000 false", "SELECT 50000 false", " 0 true", "SELECT 0 true", "SELECT 0 true", "Append 1 false", "Append 0 true", "Load 2 false", "DataFrame 2 false"}
	if !slices.Equal(seen, want) {
		t.Errorf("got %q, want %q", seen, want)
	}
}

package sqltest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/statement"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestChangesAgreeWithAChangedCopy compares DELETE and UPDATE with queries that compute what they
// leave and return. Small chunks make several statements meet in one, and some empty it.
func TestChangesAgreeWithAChangedCopy(t *testing.T) {
	for seed := range uint64(5) {
		r, o := NewRand(seed), Options{Threads: 2}
		if seed == 4 {
			patchFrom(t, 2)
		}
		if seed%2 == 1 {
			o.Dir = t.TempDir()
		}
		e := OpenEngine(t, o)
		Core(e).ChunkRows = 37
		QueryAll(t, e, `CREATE TABLE t AS SELECT i, NULLIF(i % 7, 0) AS n, NULLIF(REPEAT('x', i % 4), 'x') AS s,
			CAST(i / 8 AS DECIMAL(9, 2)) AS price, DATE '2024-01-01' + i AS day, {'a': i} AS p FROM RANGE(300) AS r (i)`)
		rows := func(stmt string) string {
			lines := strings.Split(Text(t, e, stmt, true), "\n")
			return strings.Join(slices.DeleteFunc(lines, func(l string) bool { return strings.HasPrefix(l, "t: ") }), "\n")
		}
		for range testsize.Of(3, 14, 14) {
			k := r.IntN(300)
			cond := []string{fmt.Sprint("i = ", k), fmt.Sprintf("i BETWEEN %d AND %[1]d + 40", k), fmt.Sprintf("n = %d AND s <> ''", k%7),
				fmt.Sprintf("p.a %% 29 = %d", k%29), "day = (SELECT MAX(day) FROM t)", "s IS NULL AND i % 5 = 0"}[r.IntN(6)]
			stmt, changed := "DELETE FROM t WHERE "+cond, "FROM t WHERE "+cond
			left := "FROM t WHERE (" + cond + ") IS NOT TRUE"
			if r.IntN(3) > 0 {
				set := [][2]string{{"n", "n + i"}, {"s", "s || n"}, {"price", "price + 1"}, {"day", "day - 3"}}[r.IntN(4)]
				stmt = fmt.Sprintf("UPDATE t SET %s = %s WHERE %s", set[0], set[1], cond)
				changed = fmt.Sprintf("SELECT * REPLACE (%s AS %s) %s", set[1], set[0], changed)
				left += " UNION ALL " + changed
			}
			const summary = "SELECT COUNT(*), COUNT(n), MIN(i), MAX(s), MAX(day), SUM(p.a) FROM "
			want := []string{"", rows(left), rows(summary + "(" + left + ")")}
			if r.IntN(2) == 0 {
				stmt, want[0] = stmt+" RETURNING *", rows(changed)
			}
			if got := []string{rows(stmt), rows("FROM t"), rows(summary + "t")}; !slices.Equal(got, want) {
				t.Fatalf("seed %d: %s gives\n%q, want\n%q", seed, stmt, got, want)
			}
		}
	}
}

func TestChangesTakeParameters(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, '' AS s FROM RANGE(5) AS r (i)")
	for i, s := range []any{"a", nil, "c"} { // the statements are parsed once
		got := Text(t, e, "UPDATE t SET s = $2 WHERE i = $1 RETURNING s IS NOT DISTINCT FROM $2 AS same", false, i, s)
		if got != "same BOOL\ntrue\nt: 1 row updated\n" {
			t.Errorf("%v: %s", s, got)
		}
		if r, err := e.Exec(t.Context(), "DELETE FROM t WHERE i IN (?)", []int{i, 4}); err != nil || r.Rows != int64(max(2-i, 1)) {
			t.Errorf("%d: %v, %v", i, r, err)
		}
	}
}

func TestFieldsOfReturningChangeNothing(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE t AS SELECT 1 AS i, DATE '2024-01-05' AS day")
	args, _ := statement.Args([]any{nil})
	for _, stmt := range []string{"DELETE FROM t WHERE i <> ?", "UPDATE t SET i = ?", "INSERT INTO t (i) VALUES (?)"} {
		r, err := Core(e).Session().Fields(t.Context(), stmt+" RETURNING day, i / 2 AS half", args)
		if err != nil || len(r.Columns) != 2 || r.Type(0).Brief() != "DATE" || r.Columns[1] != (Column{Name: "half", Type: Float}) {
			t.Errorf("%s: %v, %v", stmt, r, err)
		}
		if plan := Text(t, e, "EXPLAIN "+stmt, false, 5); !strings.HasPrefix(plan, "plan STRING") || strings.Contains(plan, "\xff") {
			t.Errorf("%s: %s", stmt, plan)
		}
	}
	if got := Text(t, e, "SELECT i FROM t", false); got != "i INT\n1\n" {
		t.Error(got)
	}
}

func TestReturningSpillsAndOutlivesItsTable(t *testing.T) {
	const rows = 80_000
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 2, Memory: 12 << 20})
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, 'w' || i % 9 AS s FROM RANGE(?) AS r (i)", rows)
	r, err := e.Query(t.Context(), "DELETE FROM t RETURNING i, s, REPEAT('x', 150) || i")
	if err != nil {
		t.Fatal(err)
	}
	QueryAll(t, e, "DROP TABLE t")
	n := int64(0)
	for row := range r.All() {
		if row[0].Int != n || row[1].Str != fmt.Sprint("w", n%9) {
			t.Fatalf("row %d is %v", n, row)
		}
		n++
	}
	if err := r.Close(); err != nil || n != rows || r.Affected() != rows || MemoryUsed(e) != 0 {
		t.Errorf("%d rows, %d affected, %d bytes in use, %v", n, r.Affected(), MemoryUsed(e), err)
	}
}

// TestConcurrentChangesCountEachRowOnce lets small and large DELETEs compete for the same rows,
// beside UPDATEs that move them, and INSERTs that make the table compact.
func TestConcurrentChangesCountEachRowOnce(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	QueryAll(t, e, "CREATE TABLE t AS SELECT i, 0 AS n FROM RANGE(100) AS r (i)")
	var all sync.WaitGroup
	var deleted atomic.Int64
	for _, stmt := range []string{"DELETE FROM t WHERE i = 2 * ?", "DELETE FROM t WHERE i // 2 = ?", "UPDATE t SET n = n + 1 WHERE i >= ?",
		"UPDATE t SET n = n + 1 WHERE i > ?", "INSERT INTO t VALUES (-2 - ?, 0)"} {
		all.Go(func() {
			for k := range 40 {
				if r, err := e.Exec(t.Context(), stmt, k); err != nil {
					t.Errorf("%s: %v", stmt, err)
				} else if strings.HasPrefix(stmt, "DELETE") {
					deleted.Add(r.Rows)
				}
			}
		})
	}
	all.Wait()
	if got := Text(t, e, "SELECT COUNT(*), SUM(n) FROM t", false); deleted.Load() != 80 || !strings.HasSuffix(got, "\n60 | 1600\n") {
		t.Errorf("%d rows deleted, and left: %s", deleted.Load(), got)
	}
}

func TestDeletedValuesDoNotReturnWithAColumn(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir()})
	QueryAll(t, e, "CREATE TABLE t (id SERIAL PRIMARY KEY, s STRING)")
	QueryAll(t, e, "INSERT INTO t (s) VALUES ('a'), ('b'), ('c')")
	tx, err := e.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, stmt := range []string{"DELETE FROM t WHERE id = 1", "ALTER TABLE t DROP s", "ALTER TABLE t ADD s STRING DEFAULT 'new'",
		"INSERT INTO t VALUES (1, 'again')", "UPDATE t SET id = 4 WHERE id = 2"} {
		RowsOf(t, tx, stmt)
	}
	if r, err := tx.Exec(t.Context(), "INSERT INTO t (s) VALUES (NULL), (DEFAULT)"); err != nil || r.LastInsertID != 6 {
		t.Errorf("%v, %v", r, err)
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	if got := Text(t, e, "FROM t", true); !strings.HasSuffix(got, "\n1 | 'again'\n3 | 'new'\n4 | 'new'\n5 | NULL\n6 | 'new'\n") {
		t.Error(got)
	}
}

func TestReturningHasTheKindsOfItsColumns(t *testing.T) {
	e := OpenEngine(t, Options{})
	QueryAll(t, e, "CREATE TABLE t (d DATE, c TIME, m DECIMAL(6, 2))")
	for _, text := range []string{"INSERT INTO t VALUES ('2024-01-02', '10:00:00', 1.1)", "UPDATE t SET m = m + 1", "DELETE FROM t"} {
		r, err := e.Query(t.Context(), text+" RETURNING *")
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(r.Kind(0), r.Kind(1), r.Kind(2)); got != "DATE TIME DECIMAL" {
			t.Errorf("%s returns %s", text, got)
		}
		r.Close()
	}
}

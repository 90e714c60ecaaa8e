package sqltest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withKeys returns an engine that enforces constraints, after some statements.
func withKeys(t *testing.T, o Options, statements ...string) *Engine {
	e := OpenEngine(t, o)
	for _, st := range append([]string{"SET constraints = true"}, statements...) {
		RowsOf(t, e, st)
	}
	return e
}

func wantDuplicate(t *testing.T, err error, text string) {
	t.Helper()
	if !errors.Is(err, cluster.ErrConstraint) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want a violated constraint with %s", err, text)
	}
}

func wantRow(t *testing.T, e Querier, query, want string) {
	t.Helper()
	if got := strings.Join(Cells(RowsOf(t, e, query)[0]), " "); got != want {
		t.Errorf("%s: got %s, want %s", query, got, want)
	}
}

func TestKeysAreCheckedOnAllWaysIn(t *testing.T) {
	t.Parallel()
	e := withKeys(t, Options{Dir: t.TempDir()}, "CREATE TABLE t (id INT PRIMARY KEY, s TEXT UNIQUE)", "INSERT INTO t VALUES (1, 'a'), (2, NULL), (3, NULL)")
	const one, a = "PRIMARY KEY (id) of t would have (1) twice", "UNIQUE (s) of t would have ('a') twice"
	for st, want := range map[string]string{
		"INSERT INTO t VALUES (4, 'b'), (1, 'c')":                                                   one,
		"INSERT INTO t VALUES (4, 'b'), (4, 'c')":                                                   "(4) twice",
		"INSERT INTO t SELECT id + 10, s FROM t":                                                    a,
		"UPDATE t SET id = 1 WHERE id = 2":                                                          one,
		"INSERT INTO t VALUES (4, 'a') ON CONFLICT (id) DO NOTHING":                                 a,
		"INSERT INTO t VALUES (2, 'b') ON CONFLICT (id) DO UPDATE SET id = 1":                       one,
		"MERGE INTO t USING (SELECT 9 AS i) ON id = i WHEN NOT MATCHED THEN INSERT VALUES (1, 'z')": one,
		"MERGE INTO t USING (SELECT 2 AS i) ON id = i WHEN MATCHED THEN UPDATE SET s = 'a'":         a,
		"LOAD '" + WriteFile(t, "more.csv", "id,s\n7,x\n1,y\n") + "' INTO t WITH (append = true)":   one,
	} {
		_, err := e.Exec(t.Context(), st)
		wantDuplicate(t, err, want)
	}
	w, err := e.Append(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	wantDuplicate(t, errors.Join(w.Row(8, "a"), w.Commit(t.Context())), a)
	RowsOf(t, e, "UPDATE t SET id = id + 1") // keys are checked at the end
	wantRow(t, e, "SELECT COUNT(*), SUM(id) FROM t", "3 9")
}

// Tables of more than 4,096 rows are filtered by the new keys, and chunks are skipped.
func TestKeysCompareAsEqualsDoes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ kind, rows, same, other string }{
		{"INT", "i", "4999", "-1"},
		{"DOUBLE", "i / 4", "-0.0", "0.1"},
		{"DECIMAL(9, 2)", "i / 4", "0.251", "0.26"},
		{"TEXT", "REPEAT('k' || i::TEXT, LEAST(i, 1))", "''", "'K1'"},
		{"DATE", "DATE '2000-01-01' + i", "'2000-01-02 10:00'", "'1999-01-01'"},
		{"TIMESTAMP", "TIMESTAMP '2000-01-01 00:00:00' + INTERVAL (i) HOUR", "'2000-01-01T03:00:00+02:00'", "'2000-01-01 00:00:00.5'"},
	} {
		for _, rows := range []int{10, 5000} {
			e := withKeys(t, Options{}, "CREATE TABLE t (k "+c.kind+" UNIQUE, n INT)",
				fmt.Sprintf("INSERT INTO t SELECT %s, 0 FROM (SELECT i FROM range(%d) r (i) UNION SELECT 4999)", c.rows, rows))
			_, err := e.Exec(t.Context(), "INSERT INTO t (k) VALUES ("+c.same+")")
			wantDuplicate(t, err, "twice")
			_, err = e.Exec(t.Context(), "INSERT INTO t (k) VALUES (NULL), ("+c.same+")")
			wantDuplicate(t, err, "twice")
			RowsOf(t, e, "INSERT INTO t VALUES (NULL, 1), (NULL, 1), ("+c.other+", 1)")
			RowsOf(t, e, "INSERT INTO t VALUES (NULL, 10), ("+c.same+", 99) ON CONFLICT DO NOTHING")
			RowsOf(t, e, "INSERT INTO t VALUES ("+c.other+", 0), ("+c.same+", 0) ON CONFLICT DO UPDATE SET n = n + 100")
			wantRow(t, e, "SELECT SUM(n), '"+c.kind+"' FROM t", "213 '"+c.kind+"'")
		}
	}
}

// The model inserts one row after the other, as SQLite does.
func TestUpsertsAgreeWithAModel(t *testing.T) {
	t.Parallel()
	type row struct{ a, b, n int } // 0 is NULL
	r := NewRand(1)
	e := withKeys(t, Options{}, "CREATE TABLE t (a INT UNIQUE, b TEXT UNIQUE, n INT)")
	var model []row
	for step := range testsize.Of(20, 100, 100) {
		if step%5 == 0 {
			model = nil
			RowsOf(t, e, "TRUNCATE t")
		}
		updates, fails := r.IntN(3) == 0, false
		next, values, seen := slices.Clone(model), []string(nil), map[int]bool{}
		for range 1 + r.IntN(8) {
			x := row{r.IntN(12), r.IntN(12), 1 + r.IntN(99)}
			values = append(values, fmt.Sprintf("(NULLIF(%d, 0), NULLIF('%d', '0'), %d)", x.a, x.b, x.n))
			onA := slices.IndexFunc(next, func(y row) bool { return x.a != 0 && y.a == x.a })
			onB := slices.ContainsFunc(next, func(y row) bool { return x.b != 0 && y.b == x.b })
			fails, seen[x.a] = fails || updates && (x.a != 0 && seen[x.a] || onA < 0 && onB), true
			if updates && onA >= 0 {
				next[onA].n += x.n
			} else if onA < 0 && !onB {
				next = append(next, x)
			}
		}
		st := "INSERT INTO t VALUES " + strings.Join(values, ", ") + " ON CONFLICT DO NOTHING"
		if updates {
			st = strings.Replace(st, "DO NOTHING", "(a) DO UPDATE SET n = n + excluded.n", 1)
		}
		if _, err := e.Exec(t.Context(), st); (err != nil) != fails {
			t.Fatalf("%s: %v", st, err)
		} else if err == nil {
			model = next
		}
		var got, want []int
		for _, x := range RowsOf(t, e, "SELECT n * 10000 + COALESCE(a, 0) * 100 + COALESCE(b::INT, 0) FROM t ORDER BY 1") {
			got = append(got, int(x[0].Int))
		}
		for _, x := range model {
			want = append(want, x.n*10000+x.a*100+x.b)
		}
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("%s: got %v, want %v", st, got, want)
		}
	}
}

func TestConcurrentUpsertsOfANewKeyMakeOneRow(t *testing.T) {
	t.Parallel()
	e := withKeys(t, Options{}, "CREATE TABLE t (id INT PRIMARY KEY, n INT)")
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for id := range 20 {
				if _, err := e.Exec(t.Context(), "INSERT INTO t VALUES (?, 1) ON CONFLICT (id) DO UPDATE SET n = n + 1", id); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	wantRow(t, e, "SELECT COUNT(*), MIN(n), MAX(n) FROM t", "20 4 4")
}

// Without a key, only the order of the transactions keeps the second from adding a row.
func TestTransactionsThatDeleteAnAbsentKeyAndInsertItMakeOneRow(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"", "PRIMARY KEY"} {
		e := withKeys(t, Options{}, "CREATE TABLE t (id INT "+key+")")
		var all sync.WaitGroup
		for range 2 {
			all.Go(func() {
				for id := range 20 {
					tx, err := e.Begin(t.Context())
					if err == nil {
						_, deleting := tx.Exec(t.Context(), "DELETE FROM t WHERE id = ?", id)
						_, inserting := tx.Exec(t.Context(), "INSERT INTO t VALUES (?)", id)
						err = errors.Join(deleting, inserting, tx.Commit())
					}
					if err != nil {
						t.Error(err)
					}
				}
			})
		}
		all.Wait()
		wantRow(t, e, "SELECT COUNT(*), COUNT(DISTINCT id) FROM t", "20 20")
	}
}

func TestLargeKeyChecksAndUpsertsSpill(t *testing.T) {
	t.Parallel()
	const rows = "SELECT i * 7919 * 7919 AS id FROM range(%d, %d) r (i)"
	scale := testsize.Of(5, 2, 1)
	count := 200_000 / scale
	e := withKeys(t, Options{Dir: t.TempDir(), Memory: 10 << 20 / int64(scale), Threads: 1}, "CREATE TABLE t (id INT PRIMARY KEY)")
	spills := CountSpills(t, e)
	RowsOf(t, e, "INSERT INTO t "+fmt.Sprintf(rows, 0, count))
	_, err := e.Exec(t.Context(), "INSERT INTO t SELECT id + SIGN(id) FROM t")
	wantDuplicate(t, err, "(0) twice")
	RowsOf(t, e, "REPLACE INTO t "+fmt.Sprintf(rows, count/4, count*5/4))
	wantRow(t, e, "SELECT COUNT(*) FROM t", fmt.Sprint(count*5/4))
	if spills.Load() == 0 {
		t.Error("no statement used the disk")
	}
}

func TestUpsertsGenerateIdentitiesForNewRowsOnly(t *testing.T) {
	t.Parallel()
	e := withKeys(t, Options{}, "CREATE TABLE t (id SERIAL PRIMARY KEY, s TEXT UNIQUE, n INT)", "INSERT INTO t (s) VALUES ('a'), ('b')")
	wantRow(t, e, "REPLACE INTO t (s, n) VALUES ('c', 1), ('a', 2) RETURNING id, s", "3 'c'")
	wantRow(t, e, "SELECT id, n FROM t WHERE s = 'a'", "1 2")
	_, err := e.Exec(t.Context(), "INSERT INTO t (s) VALUES ('a') ON CONFLICT DO UPDATE SET n = excluded.id")
	if err == nil || !strings.Contains(err.Error(), "excluded.id has no value") {
		t.Error(err)
	}
	_, err = e.Exec(t.Context(), "INSERT INTO t (id, s) VALUES (DEFAULT, 'x'), (4, 'y') ON CONFLICT DO NOTHING")
	wantDuplicate(t, err, "(4) twice")
}

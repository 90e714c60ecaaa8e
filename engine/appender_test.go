package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// onEachDB runs f on an engine, on a client, and on one of three nodes.
func onEachDB(t *testing.T, f func(t *testing.T, db DB)) {
	hereAndThere(t, f)
	t.Run("3 nodes", func(t *testing.T) {
		e := OpenNodes(t, 3, 2, Options{Threads: 2})[0]
		Core(e).ChunkRows = 1000
		f(t, e)
	})
}

func openAppender[T any](t testing.TB, q Querier, table string, rows ...T) *Appender[T] {
	t.Helper()
	a, err := NewAppender[T](t.Context(), q, table)
	if err == nil {
		t.Cleanup(func() { a.Abort() })
		err = a.Append(rows...)
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func mustCommit[T any](t testing.TB, a *Appender[T]) Result {
	t.Helper()
	r, err := a.Commit(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func appendError[T any](ctx context.Context, q Querier, table string, rows ...T) error {
	a, err := NewAppender[T](ctx, q, table)
	if err == nil {
		a.Append(rows...) // Commit repeats its error
		_, err = a.Commit(ctx)
	}
	return err
}

func TestAppendedValuesComeBack(t *testing.T) {
	type part struct{ UnitPrice float64 }
	type row struct {
		ID      int
		Flag    *bool
		Label   string `db:"a name"`
		At, Day time.Time
		Until   *time.Time
		Took    time.Duration
		Huge    *big.Int
		Key     [16]byte
		Data    []byte
		Parts   []part
		Counts  map[string]int
		Skipped chan int `db:"-"`
	}
	at := time.Date(2024, 5, 1, 12, 30, 0, 123456000, time.UTC)
	want := []row{{}, {
		1, new(true), "it's", at, at.Truncate(24 * time.Hour), &at, time.Hour, new(big.Int).Lsh(big.NewInt(1), 100),
		[16]byte{1}, []byte{0xff, 0}, []part{{1.5}},
		map[string]int{"a": 1}, nil,
	}, {ID: 2, Data: []byte{}, Parts: []part{}, Counts: map[string]int{}}}
	onEachDB(t, func(t *testing.T, db DB) {
		for _, dialect := range []string{"standard", "postgres", "duckdb"} {
			converse(t, db, "SET dialect = "+dialect, "CREATE TABLE "+dialect+` (id INT, flag BOOL, "a name" TEXT,
				"at" TIMESTAMP, day DATE, until TIMESTAMP, took INTERVAL, huge HUGEINT, key UUID, data BLOB,
				parts STRUCT(unit_price DOUBLE)[], counts MAP(TEXT, INT))`)
			r := mustCommit(t, openAppender(t, db, dialect, want...))
			got, err := Collect[row](db.Query(t.Context(), "SELECT * FROM "+dialect+" ORDER BY id"))
			if err != nil || !reflect.DeepEqual(got, want) || r.Warnings != nil {
				t.Errorf("%s: got %v, %v, %q\nwant %v", dialect, got, err, r.Warnings, want)
			}
			converse(t, db, "SELECT count(data), count(parts), count(counts) FROM "+dialect+" => 2 | 2 | 2")
		}
	})
}

func TestAppendedStringsAreInTheZoneOfTheSession(t *testing.T) {
	type row struct {
		Local   *string
		Instant time.Time
	}
	hereAndThere(t, func(t *testing.T, db DB) {
		converse(t, db, "SET dialect = postgres", "SET TimeZone = 'Europe/Berlin'",
			`CREATE TABLE t ("local" TIMESTAMPTZ, instant TIMESTAMPTZ)`)
		mustCommit(t, openAppender(t, db, "t", row{new("1970-01-01 01:00:00"), time.Unix(0, 0)}))
		converse(t, db, "SELECT * FROM t => '1970-01-01 01:00:00+01' | '1970-01-01 01:00:00+01'")
	})
}

func TestAppendKeepsNothingThatTheCallerCanChange(t *testing.T) {
	type row struct {
		N    int
		P    *int
		List []int
		At   *time.Time
	}
	e := OpenEngine(t, Options{})
	converse(t, e, `CREATE TABLE t (n INT, p INT, list INT[], "at" TIMESTAMP)`)
	values, pointers := openAppender[row](t, e, "t"), openAppender[*row](t, e, "t")
	r := row{List: make([]int, 1), At: new(time.Time)}
	for i := range 21_000 {
		r.N, r.P, r.List[0], *r.At = i, &r.N, i, time.Unix(int64(i), 0)
		if i%7 == 0 {
			r.P = nil
		}
		if err := errors.Join(values.Append(r), pointers.Append(&r)); err != nil {
			t.Fatal(err)
		}
	}
	mustCommit(t, values)
	mustCommit(t, pointers)
	converse(t, e, "SELECT count(DISTINCT n), count_if(n = p), count_if(n = list[1]) FROM t => 21000 | 36000 | 42000",
		`SELECT count_if(n = epoch("at")) FROM t => /42000/`)
}

func TestAppenderFollowsTheDefinitionOfItsTable(t *testing.T) {
	type row struct{ Name *string }
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db, "SET strict = true", "CREATE SCHEMA s", "CREATE SEQUENCE q", `CREATE TABLE s.t (
			id INT GENERATED ALWAYS AS IDENTITY, name TEXT NOT NULL UNIQUE CHECK (name <> ''),
			n INT DEFAULT 7, next INT DEFAULT nextval('q'))`)
		a := openAppender[row](t, db, Name("s", "t"))
		for i := range 100 {
			a.Append(row{new(fmt.Sprint(i))})
		}
		converse(t, db, "INSERT INTO s.t (name) VALUES ('between')", "SET search_path = s, public")
		if r := mustCommit(t, a); r.Rows != 100 || r.LastInsertID != 101 {
			t.Errorf("the result is %+v", r)
		}
		for _, bad := range []*string{nil, new(""), new("between")} {
			if err := appendError(t.Context(), db, "t", row{new("good")}, row{bad}); !errors.Is(err, ErrConstraint) {
				t.Errorf("a violation gives %v", err)
			}
		}
		if err := appendError[struct{ ID int }](t.Context(), db, "t"); !strings.Contains(fmt.Sprint(err), "ALWAYS") {
			t.Errorf("a field for the identity gives %v", err)
		}
		converse(t, db, "SELECT max(id), sum(n), count(DISTINCT next) FROM t => 101 | 707 | 101")
	})
}

func TestAppendedRowsBelongToTheirTransaction(t *testing.T) {
	rows := make([]int, 3000)
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db, "CREATE TABLE t (n INT)")
		c := openSession(t, db)
		for _, end := range []string{"ROLLBACK", "COMMIT"} {
			converse(t, c, "BEGIN")
			a, late := openAppender(t, c, "t", rows...), openAppender(t, c, "t", rows...)
			converse(t, c, "SELECT count(*) FROM t => /0/")
			mustCommit(t, a)
			converse(t, db, "SELECT count(*) FROM t => /0/")
			converse(t, c, "SELECT count(*) FROM t => /3000/", end)
			if _, err := late.Commit(t.Context()); !errors.Is(err, ErrTxDone) {
				t.Errorf("Commit after %s: %v", end, err)
			}
		}
		early := openAppender(t, c, "t", rows...)
		converse(t, c, "BEGIN")
		if _, err := early.Commit(t.Context()); err == nil {
			t.Error("an appender commits beside a later transaction")
		}
		tx, err := db.(interface {
			Begin(context.Context) (*Tx, error)
		}).Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		mustCommit(t, openAppender(t, tx, "t", rows...))
		tx.Rollback()
		if err := appendError(t.Context(), tx, "t", 1); !errors.Is(err, ErrTxDone) {
			t.Errorf("an appender after Rollback: %v", err)
		}
		a := openAppender(t, c, "t", 1)
		converse(t, db, "INSERT INTO t VALUES (1)") // is no conflict
		mustCommit(t, a)
		converse(t, c, "COMMIT", "CREATE TEMP TABLE t (n INT)")
		mustCommit(t, openAppender(t, c, "t", 1))
		converse(t, db, "SELECT count(*) FROM t => /3002/")
	})
}

func TestAnAbortedAppenderLeavesNothing(t *testing.T) {
	rows := make([]int, 30_000)
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db, "CREATE TABLE t (n INT)")
		a := openAppender(t, db, "t", rows...)
		converse(t, db, "INSERT INTO t VALUES (1)", "UPDATE t SET n = 2", "SELECT count(*) FROM t => /1/")
		if err := a.Abort(); err != nil || a.Append(1) == nil {
			t.Errorf("Append works after Abort, or that fails: %v", err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		a, err := NewAppender[int](ctx, db, "t")
		if err != nil {
			t.Fatal(err)
		}
		a.Append(rows...)
		cancel()
		converse(t, db, "ALTER TABLE t ADD m INT", "SELECT count(*) FROM t => /1/")
		if _, err := a.Commit(t.Context()); !errors.Is(err, context.Canceled) {
			t.Errorf("Commit after the end of the context: %v", err)
		}
	})
}

func TestErrorsOfAppenders(t *testing.T) {
	type row struct{ UnitPrice float64 }
	type anyPrice struct{ UnitPrice any }
	hereAndThere(t, func(t *testing.T, db DB) {
		ctx := t.Context()
		converse(t, db, "CREATE TABLE t (n INT, unit_price FLOAT)", "CREATE VIEW v AS FROM t", "CREATE TABLE u (n INT)")
		outdated := openAppender(t, db, "u", 1)
		converse(t, db, "CREATE OR REPLACE TABLE u (n TEXT)")
		_, changed := outdated.Commit(ctx)
		for want, err := range map[string]error{
			"row 101: field UnitPrice, column unit_price": appendError(ctx, db, "t",
				append(make([]anyPrice, 100), anyPrice{1i})...),

			"unknown table tt":  appendError[row](ctx, db, "tt"),
			"is a view":         appendError[row](ctx, db, "v"),
			"for field Other":   appendError[struct{ N, Other int }](ctx, db, "t"),
			"for 2 columns":     appendError[int](ctx, db, "t"),
			"has no SQL type":   appendError[struct{ N func() }](ctx, db, "t"),
			"an append ":        appendError[row](ReadOnly(ctx), db, "t"),
			"have changed":      changed,
			"<nil> is none":     appendError[row](ctx, nil, "t"),
			"Tx is none":        appendError[row](ctx, (*Tx)(nil), "t"),
			"Client is none":    appendError[row](ctx, new(remote.Client), "t"),
			"Engine is empty":   appendError[row](ctx, new(Engine), "t"),
			"NewAppender makes": new(Appender[row]).Append(row{}),
		} {
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
		converse(t, db, "SELECT count(*) FROM t => /0/")
	})
}

type appendedEvent struct {
	ID    int64
	Price float64
	Name  string
	At    time.Time
}

const createEvents = "CREATE OR REPLACE TABLE events (id BIGINT, price DOUBLE, name TEXT, \"at\" TIMESTAMP)"

func appendEvents(t testing.TB, a *Appender[appendedEvent], n int) {
	const names = "the quick brown fox jumps over the lazy dog"
	for i := range int64(n) {
		if err := a.Append(appendedEvent{i, float64(i) / 7, names[i%30:][:10], time.UnixMilli(17e11 + i)}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAppenderNeedsNoMemoryForEachRow(t *testing.T) {
	const rows = 300_000
	e := OpenEngine(t, Options{Dir: t.TempDir()})
	Core(e).ChunkRows = 16 << 10
	for _, first := range []string{"SELECT 1", "BEGIN"} {
		c := openSession(t, e)
		converse(t, c, createEvents, first)
		a := openAppender[appendedEvent](t, c, "events")
		var stats [2]runtime.MemStats
		for i := range stats {
			appendEvents(t, a, rows)
			Uncache(e)
			runtime.GC()
			runtime.ReadMemStats(&stats[i])
		}
		allocations, grown := stats[1].Mallocs-stats[0].Mallocs, int64(stats[1].HeapAlloc-stats[0].HeapAlloc)
		if allocations > rows/10 || grown > 10*rows {
			t.Errorf("after %s, %d rows take %d allocations and keep %d bytes", first, rows, allocations, grown)
		}
		mustCommit(t, a)
		converse(t, c, `SELECT count(*) FROM events WHERE epoch_ms("at") = 1700000000000 + id => /600000/`)
	}
}

func BenchmarkAppender(b *testing.B) {
	for name, first := range map[string]string{"streamed": "SELECT 1", "spooled": "BEGIN"} {
		b.Run(name, func(b *testing.B) {
			c := NewConn(OpenEngine(b, Options{}))
			RowsOf(b, c, createEvents)
			RowsOf(b, c, first)
			a := openAppender[appendedEvent](b, c, "events")
			appendEvents(b, a, b.N)
			mustCommit(b, a)
		})
	}
}

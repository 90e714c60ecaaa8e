package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// wantSameAnswer compares the results of a query for the tables by_go and by_sql.
func wantSameAnswer(t *testing.T, q Querier, query string) {
	t.Helper()
	got := fmt.Sprint(RowsOf(t, q, fmt.Sprintf(query, "by_go")))
	want := fmt.Sprint(RowsOf(t, q, fmt.Sprintf(query, "by_sql")))
	if got != want {
		t.Errorf("%s:\n got %s\nwant %s", query, got, want)
	}
}

func TestATableWriterReadsTimesAsAnInsertDoes(t *testing.T) {
	const local, zoned = "2024-07-01 23:30:00", "2024-07-01 23:30:00+02"
	instant := time.Date(2024, 7, 1, 2, 30, 0, 0, time.UTC)
	scalars := []any{local, zoned, "2024-07-01", instant, nil}
	values := map[string][]any{
		"(x TIMESTAMPTZ)":            scalars,
		"(x TIMESTAMPTZ UNIQUE)":     scalars,
		"(x TIMESTAMP)":              scalars,
		"(x DATE)":                   scalars,
		"(x TEXT)":                   {local, zoned},
		"(x TIMESTAMPTZ[])":          {[]string{local, zoned}, []time.Time{instant}, `["` + local + `"]`},
		"(x STRUCT(ts TIMESTAMPTZ))": {struct{ Ts string }{local}, struct{ Ts time.Time }{instant}},

		"AS SELECT TIMESTAMPTZ '2020-01-01 00:00:00' AS x": scalars,
	}
	values["AS SELECT * FROM '"+WriteFile(t, "zoned.csv", "x\n"+zoned+"\n")+"'"] = scalars
	for _, dialect := range []string{"duckdb", "postgres"} {
		client := ServeTo(t, OpenEngine(t, Options{}), remote.ServeOptions{})
		for _, db := range []DB{OpenEngine(t, Options{}), client} {
			RunAll(t, db, "SET dialect = '"+dialect+"'", "SET TimeZone = 'America/New_York'")
			for definition, all := range values {
				t.Run(fmt.Sprintf("%s %T %.30s", dialect, db, definition), func(t *testing.T) {
					for _, v := range all {
						compareWithInsert(t, db, definition, v, func(w *TableWriter) error { return w.Row(v) })
						if text, ok := v.(string); ok {
							compareWithInsert(t, db, definition, v, func(w *TableWriter) error {
								return w.Slices(Slice("x", []string{text}))
							})
						}
					}
				})
			}
		}
	}
}

func compareWithInsert(t *testing.T, db DB, definition string, v any, write func(*TableWriter) error) {
	RunAll(t, db, "CREATE OR REPLACE TABLE by_go "+definition, "CREATE OR REPLACE TABLE by_sql "+definition)
	value, args := "$1", []any{v}
	if text, ok := v.(string); ok {
		value, args = "'"+text+"'", nil
	}
	inserted, err := db.Exec(t.Context(), "INSERT INTO by_sql VALUES ("+value+")", args...)
	succeed(t, err)
	w, err := db.Append(t.Context(), "by_go")
	succeed(t, err)
	succeed(t, write(w), w.Commit(t.Context()))
	wantSameAnswer(t, db, "SELECT x::TEXT FROM %s")
	if len(inserted.Warnings) > 0 && len(w.Warnings()) == 0 {
		t.Errorf("%v: only INSERT warns: %q", v, inserted.Warnings)
	}
}

func TestStringsWithinGoValuesAreLocalTimes(t *testing.T) {
	type row struct{ X []string }
	ctx, e, local := t.Context(), OpenEngine(t, Options{Dialect: "duckdb"}), []string{"1970-01-01 09:00:01"}
	RunAll(t, e, "SET TimeZone = 'Asia/Tokyo'", "CREATE TABLE t (x TIMESTAMPTZ[])")
	RowsOf(t, e, "INSERT INTO t VALUES (?)", local)
	a, err := NewAppender[row](ctx, e, "t")
	succeed(t, err)
	succeed(t, a.Append(row{local}))
	_, err = a.Commit(ctx)
	succeed(t, err)
	Expect(t, e, "SELECT epoch(x[1])::INT FROM t => 1; 1")
}

func TestMethodsMakeTheTablesThatSQLMakes(t *testing.T) {
	ctx, path := t.Context(), WriteFile(t, "lines.csv", "7\n1.5\n")
	for _, c := range []struct {
		sql    string
		method func(*Engine) error
	}{
		{"LOAD '" + path + "' INTO by_sql (n BIGINT)", func(e *Engine) error {
			_, err := e.Load(ctx, "by_go", path, LoadOptions{Columns: []LoadColumn{{Name: "n", Type: Int, Typed: true}}})
			return err
		}},
		{"LOAD '" + path + "' INTO by_sql (line TEXT) WITH (header = false)", func(e *Engine) error {
			_, err := e.LoadLines(ctx, "by_go", path)
			return err
		}},
		{"CREATE TABLE by_sql AS SELECT 7 AS n", func(e *Engine) error {
			_, err := e.FromSlices(ctx, "by_go", Slice("n", []int64{7}))
			return err
		}},
	} {
		e := OpenEngine(t, Options{Dialect: "duckdb", History: "1 day"})
		RunAll(t, e, c.sql)
		succeed(t, c.method(e))
		wantSameAnswer(t, e, "FROM %s")
		succeed(t, e.Drop(ctx, "by_go"))
		RunAll(t, e, "DROP TABLE by_sql", "UNDROP TABLE by_go", "UNDROP TABLE by_sql")
		wantSameAnswer(t, e, "FROM %s")
	}
}

func TestDropRemovesForeignKeysAndOwnedSequences(t *testing.T) {
	for _, n := range []int{1, 3} {
		ctx, e := t.Context(), OpenNodes(t, n, 2, Options{Dialect: "duckdb"})[0]
		Expect(t, e, `
			CREATE TABLE parent (id INT PRIMARY KEY)
			CREATE SEQUENCE own OWNED BY parent.id
			CREATE SEQUENCE shared OWNED BY parent.id
			ALTER TABLE parent ALTER id SET DEFAULT nextval('own')
			CREATE TABLE child (id INT REFERENCES parent, n INT DEFAULT nextval('shared'))
			CREATE VIEW v AS FROM parent
			CREATE MATERIALIZED VIEW m AS SELECT count(*) FROM parent`)
		succeed(t, e.Drop(ctx, "parent"))
		Expect(t, e, `
			INSERT INTO child (id) VALUES (5) RETURNING n => 1
			CREATE SEQUENCE own
			CREATE TABLE parent AS SELECT 3 AS id
			FROM v, m => 3 0`)
		succeed(t, e.Drop(ctx, "v"), e.Drop(ctx, "m"))
		Expect(t, e, "DROP TABLE parent\nSELECT nextval('shared') => 2")
	}
}

func TestMethodsTakeExactNames(t *testing.T) {
	ctx, e := t.Context(), OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE SCHEMA s", "USE s", "CREATE TABLE t AS SELECT 1 AS other")
	for i, create := range []func() (*DataFrame, error){
		func() (*DataFrame, error) { return e.FromSlices(ctx, "t", Slice("line", []string{"a"})) },
		func() (*DataFrame, error) { return e.LoadLines(ctx, "t", WriteFile(t, "a.txt", "a\n")) },
	} {
		made, err := create()
		succeed(t, err)
		client := ServeTo(t, e, remote.ServeOptions{})
		RunAll(t, client, "USE s")
		w, err := []DB{e, client}[i].Append(ctx, "t")
		succeed(t, err)
		succeed(t, w.Row("b"), w.Commit(ctx))
		awaited, err := e.WaitTable(ctx, "t")
		succeed(t, err)
		for _, d := range []*DataFrame{made, awaited} {
			if got, err := Collect[string](d.Collect(ctx)); !slices.Equal(got, []string{"a", "b"}) {
				t.Errorf("frame %d: %v, %v", i, got, err)
			}
		}
		if err := e.Drop(ctx, "T"); !errors.Is(err, ErrNoTable) {
			t.Errorf("Drop of T: %v", err)
		}
		succeed(t, e.Drop(ctx, "t"))
		Expect(t, e, "FROM t => 1")
	}
}

func TestLimitsForSQLDoNotStopMethods(t *testing.T) {
	ctx, e := ReadOnly(t.Context()), OpenEngine(t, Options{Dialect: "duckdb"})
	RunAll(t, e, "CREATE TABLE t (id INT GENERATED ALWAYS AS IDENTITY PRIMARY KEY)",
		"CREATE TABLE child (id INT REFERENCES t)", "CREATE ROLE guest", "SET ROLE guest",
		"SET default_transaction_read_only = on", "SET statement_timeout = 1")
	w, err := e.Append(ctx, "t")
	succeed(t, err)
	_, err = e.Load(ctx, "u", WriteFile(t, "u.sor", "<1>\n"), LoadOptions{})
	succeed(t, err, w.Row(5), w.Commit(ctx), e.Drop(ctx, "t"))
}

func TestKillEndsATableWriter(t *testing.T) {
	ended := make(chan error, 1)
	trace := func(ctx context.Context, _ StatementInfo) (context.Context, func(StatementInfo)) {
		return ctx, func(s StatementInfo) {
			if s.Kind == "Create" {
				ended <- s.Err
			}
		}
	}
	ctx, e := t.Context(), OpenEngine(t, Options{Trace: trace})
	w, err := e.Create(ctx, "t", []Column{{Name: "n", Type: Int}})
	succeed(t, err)
	queries := RowsOf(t, e, "SHOW QUERIES")
	i := slices.IndexFunc(queries, func(row []Value) bool { return slices.Contains(Cells(row), "'Create t'") })
	if i < 0 {
		t.Fatalf("the writer is not among %v", queries)
	}
	RunAll(t, e, "KILL "+Cell(queries[i][0]))
	for _, err := range []error{<-ended, w.Row(1), w.Commit(ctx)} {
		if !errors.Is(err, ErrKilled) {
			t.Errorf("got %v", err)
		}
	}
}

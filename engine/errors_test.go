package engine_test

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/function"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// Every error of a statement is an Error that wraps its cause, whatever the cause, here and over a
// connection.
func TestErrorsOfStatementsAreErrors(t *testing.T) {
	e := Sample(t, 20000, Options{Memory: 1 << 20, TempLimit: -1})
	QueryAll(t, e, "CREATE TABLE u AS SELECT 1 x")
	client := ServeTo(t, e, ServeOptions{ClientMemory: 1 << 20})
	is := func(cause error) func(error) bool { return func(err error) bool { return errors.Is(err, cause) } }
	some := func(error) bool { return true }
	missing := filepath.Join(t.TempDir(), "none.sor")
	for _, c := range []struct {
		stmt  string
		args  []any
		cause func(error) bool
	}{
		{"SELECT * FROM none", nil, is(ErrNoTable)},
		{"DROP TABLE none", nil, is(ErrNoTable)},
		{"ALTER TABLE none RENAME TO x", nil, is(ErrNoTable)},
		{"DESCRIBE none", nil, is(ErrNoTable)},
		{"SHOW CHUNKS FROM none", nil, is(ErrNoTable)},
		{"COPY none TO 'x.csv'", nil, is(ErrNoTable)},
		{"EXPLAIN SELECT * FROM none", nil, is(ErrNoTable)},
		{"EXPLAIN ANALYZE SELECT row * 9223372036854775807 FROM t", nil, some},
		{"CREATE TABLE x AS SELECT * FROM none", nil, is(ErrNoTable)},
		{"CREATE TABLE t AS SELECT 1 x", nil, is(ErrTableExists)},
		{"ALTER TABLE t RENAME TO u", nil, is(ErrTableExists)},
		{"LOAD '" + missing + "' INTO x", nil, is(fs.ErrNotExist)},
		{"COPY t TO '" + filepath.Join(missing, "x.csv") + "'", nil, is(fs.ErrNotExist)},
		{"BACKUP TO '" + filepath.Join(missing, "x") + "'", nil, is(fs.ErrNotExist)},
		{"SELECT row * 9223372036854775807 FROM t", nil, some},
		{"CREATE TABLE x AS SELECT row * 9223372036854775807 y FROM t", nil, some},
		{"SELECT (SELECT row FROM t)", nil, some},
		{"SELECT row, COUNT(*), SUM(w), MIN(u), MAX(w) FROM t GROUP BY row", nil, func(err error) bool {
			return errors.As(err, new(*exec.ErrMemory)) && errors.Is(err, OptionError("Memory"))
		}},
		{"SELECT TEST_BOOM(row) FROM t", nil, some},
		{"SHOW VARIABLES", nil, is(OptionError("Memory"))},
		{"GRANT SELECT ON t TO anybody", nil, is(OptionError("TokenFile"))},
		{"SELECT ?", []any{struct{}{}}, some},
		{"SELECT ?", nil, some},
		{"SELEC", nil, some},
		{"", nil, some},
	} {
		messages := []string{}
		for name, q := range map[string]Querier{"engine": e, "client": client} {
			err := ErrorOf(q.Query(t.Context(), c.stmt, c.args...))
			var statement *Error
			if !errors.As(err, &statement) || !c.cause(statement) || statement.Error() != err.Error() {
				t.Errorf("%s: %s: %T %v", name, c.stmt, err, err)
				continue
			}
			if statement.Line > 0 {
				messages = append(messages, statement.Detail())
			}
		}
		slices.Sort(messages)
		if len(slices.Compact(messages)) > 1 {
			t.Errorf("%s: the engine and its client differ: %q", c.stmt, messages)
		}
	}
	var p *function.Panic
	if err := ErrorOf(e.Query(t.Context(), "SELECT TEST_BOOM(row) FROM t")); !errors.As(err, &p) || p.Value != "boom" {
		t.Errorf("a panic: %v", err)
	}
}

func TestEndedStatementsGiveErrors(t *testing.T) {
	e := Large(t, 20000, Options{})
	client := ServeTo(t, e, ServeOptions{})
	for name, q := range map[string]Querier{"engine": e, "client": client} {
		why := errors.New("enough")
		cancelled, cancel := context.WithCancelCause(t.Context())
		rows, err := q.Query(cancelled, LongAnswer)
		if err != nil {
			t.Fatal(err)
		}
		cancel(why)
		late, end := context.WithDeadline(t.Context(), time.Now().Add(-time.Second))
		defer end()
		for cause, err := range map[error]error{why: ErrorOf(rows, nil), context.DeadlineExceeded: ErrorOf(q.Query(late, "SELECT 1"))} {
			if !errors.Is(err, cause) || !errors.As(err, new(*Error)) {
				t.Errorf("%s: %T %v, want %v", name, err, err, cause)
			}
		}
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	for name, q := range map[string]Querier{"engine": e, "client": client} {
		if err := ErrorOf(q.Query(t.Context(), "SELECT 1")); !errors.Is(err, ErrClosed) || !errors.As(err, new(*Error)) {
			t.Errorf("%s: closed: %T %v", name, err, err)
		}
	}
}

func TestOutOfMemoryNamesTheOptionsThatHelp(t *testing.T) {
	const (
		table = "CREATE TABLE u AS SELECT MD5(CAST(i AS STRING)) AS s FROM RANGE(1000000) r(i)"
		sort  = "SELECT MD5(CAST(i AS STRING)) AS s FROM RANGE(1000000) r(i) ORDER BY s"
		texts = "CREATE TABLE u AS SELECT REPEAT('x', 3000000 + i) AS s FROM RANGE(3) r(i)"
	)
	for _, c := range []struct {
		stmt    string
		options Options
		want    []OptionError
	}{
		{table, Options{}, []OptionError{"Memory", "Dir"}},
		{texts, Options{Dir: t.TempDir()}, []OptionError{"Memory"}},
		{sort, Options{TempLimit: 1 << 20}, []OptionError{"Memory", "TempLimit"}},
	} {
		c.options.Memory = 4 << 20
		e, err := Open(t.Context(), c.options)
		if err != nil {
			t.Fatal(err)
		}
		defer e.Close()
		rows, err := e.Query(t.Context(), c.stmt)
		if err == nil {
			for rows.Next() {
			}
			err = rows.Err()
		}
		for _, o := range []OptionError{"Memory", "Dir", "TempLimit"} {
			if errors.Is(err, o) != slices.Contains(c.want, o) {
				t.Errorf("%s: %v is wrong about %s; want %v", c.stmt, err, o, c.want)
			}
		}
	}
}

// Pipelines fail as statements do.
func TestErrorsOfPipelinesAreErrors(t *testing.T) {
	e := Sample(t, 20000, Options{Memory: 1 << 20, TempLimit: -1})
	d := e.Table("t")
	count := func(d *DataFrame) error { _, err := countRows.Run(t.Context(), d, struct{}{}); return err }
	for name, c := range map[string]struct {
		err   error
		cause error
	}{
		"no table":             {ErrorOf(e.Table("none").Collect(t.Context())), ErrNoTable},
		"a fold of no table":   {count(e.Table("none")), ErrNoTable},
		"no column":            {ErrorOf(d.Select(Col("nowhere")).Collect(t.Context())), nil},
		"overflow":             {ErrorOf(d.Select(Col("row").Mul(int64(1) << 62)).Collect(t.Context())), nil},
		"a fold with overflow": {count(d.Filter(Col("row").Mul(int64(1) << 62).Gt(1))), nil},
		"memory":               {ErrorOf(d.GroupBy("w", "u").Agg(Count(), Max(Col("u"))).Collect(t.Context())), nil},
		"a panic":              {count(d.Filter(testBoom(Col("row")).Gt(1))), nil},
		"Save":                 {func() error { _, err := d.Save(t.Context(), "t"); return err }(), ErrTableExists},
		"Drop":                 {e.Drop(t.Context(), "none"), ErrNoTable},
		"Load":                 {func() error { _, err := e.Load(t.Context(), "x", "none.sor", LoadOptions{}); return err }(), fs.ErrNotExist},
		"LoadLines":            {func() error { _, err := e.LoadLines(t.Context(), "x", "none.txt"); return err }(), fs.ErrNotExist},
		"Create":               {func() error { _, err := e.Create(t.Context(), "t", FrameColumns); return err }(), ErrTableExists},
	} {
		if !errors.As(c.err, new(*Error)) || c.cause != nil && !errors.Is(c.err, c.cause) {
			t.Errorf("%s: %T %v, want %v", name, c.err, c.err, c.cause)
		}
	}
}

package engine_test

import (
	"context"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAppenderKeepsTheTableThatItsNameMeant(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		c := openSession(t, db)
		converse(t, c, "CREATE TABLE t (n INT)", "CREATE SCHEMA s", "CREATE TABLE s.t (n INT)")
		first := openAppender(t, c, "t", 1)
		converse(t, c, "SET search_path = s")
		second := openAppender(t, c, "t", 2)
		converse(t, c, "CREATE TEMP TABLE t (n INT)")
		mustCommit(t, first)
		mustCommit(t, second)
		converse(t, c, "SELECT (FROM public.t), (FROM s.t), count(*) FROM t => 1 | 2 | 0")
		if r := mustCommit(t, openAppender(t, c, "t", 3)); r.Message != "t: 1 row appended" {
			t.Errorf("the message is %q", r.Message)
		}
	})
}

func TestNoStatementWaitsForAnAppender(t *testing.T) {
	rows := make([]struct{ N int }, 30_000) // more than wait for the statement to begin
	e := OpenEngine(t, Options{})
	for change, commits := range map[string]bool{
		"COMMENT ON TABLE t IS 'fine'":     true,
		"VACUUM":                           true,
		"ALTER TABLE t ADD m INT":          false,
		"ALTER TABLE t ALTER n TYPE FLOAT": false,
		"CREATE UNIQUE INDEX i ON t (n)":   false,
		"DROP TABLE t":                     false,
	} {
		converse(t, e, "CREATE OR REPLACE TABLE t (n INT)")
		a := openAppender(t, e, "t", rows...)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		_, err := e.Exec(ctx, change)
		cancel()
		if err != nil {
			t.Fatalf("%s: %v", change, err)
		}
		if _, err := a.Commit(t.Context()); commits != (err == nil) {
			t.Errorf("Commit after %s: %v", change, err)
		} else if err != nil && !strings.Contains(err.Error(), "altered, dropped or replaced") {
			t.Errorf("the error after %s is %v", change, err)
		}
	}
}

// A table does not parse the texts of these fields again, unless they come through an interface.
func TestTypedFieldsAreStoredAsOthers(t *testing.T) {
	type row[D, I, S any] struct {
		Took  D
		Ints  I
		Texts S
	}
	e := OpenEngine(t, Options{})
	for _, dialect := range []string{"standard", "postgres", "duckdb"} {
		const columns = " (took INTERVAL, ints BIGINT[], texts TEXT[])"
		converse(t, e, "SET dialect = "+dialect, "CREATE TABLE a"+columns, "CREATE TABLE b"+columns)
		typed := openAppender[row[time.Duration, []int64, []string]](t, e, "a")
		untyped := openAppender[row[any, any, any]](t, e, "b")
		for _, r := range []row[time.Duration, []int64, []string]{
			{},
			{25 * time.Hour, []int64{}, []string{}},
			{-1500 * time.Millisecond, []int64{0, -1}, []string{"", "null", "1", "[a]", "2024-01-02"}},
			{math.MaxInt64, []int64{math.MinInt64}, []string{"\"\\\n\x00\xff", "é<\u2028"}},
		} {
			typed.Append(r)
			untyped.Append(row[any, any, any]{r.Took, r.Ints, r.Texts})
		}
		if got, want := mustCommit(t, typed).Warnings, mustCommit(t, untyped).Warnings; !slices.Equal(got, want) {
			t.Errorf("%s: the warnings are %q, want %q", dialect, got, want)
		}
		converse(t, e, "SET dialect = standard")
		if err := SameRows(RowsOf(t, e, "FROM a"), RowsOf(t, e, "FROM b")); err != nil {
			t.Errorf("%s: %v", dialect, err)
		}
		converse(t, e, "DROP TABLE a", "DROP TABLE b")
	}
	converse(t, e, "SET strict = true", "CREATE TABLE narrow (ints SMALLINT[])")
	if err := appendError(t.Context(), e, "narrow", []int{1 << 20}); err == nil {
		t.Error("a SMALLINT[] takes any integer")
	}
}

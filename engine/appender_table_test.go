package engine_test

import (
	"context"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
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

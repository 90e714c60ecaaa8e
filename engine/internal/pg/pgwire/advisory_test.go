package pgwire_test

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

func TestAdvisoryLocksEndWithTheirTransaction(t *testing.T) {
	n := strictNode(t)
	a, b := n.connect(t, ""), n.connect(t, "")
	for _, step := range []struct{ text, free string }{
		{"SELECT pg_advisory_xact_lock(1)", "[[true true]]"},
		{"SELECT pg_advisory_xact_lock(1); SELECT 2", "[[true true]]"},
		{"SELECT pg_advisory_xact_lock(1); BEGIN", "[[false true]]"}, // the implicit one goes on
		{"SAVEPOINT s; SELECT pg_advisory_xact_lock(1), pg_try_advisory_xact_lock(2)", "[[false false]]"},
		{"SELECT pg_advisory_unlock(1), pg_advisory_unlock_all()", "[[false false]]"},
		{"ROLLBACK TO s", "[[false true]]"},
		{"SELECT pg_advisory_xact_lock(2); RELEASE s", "[[false false]]"},
		{"SELECT pg_advisory_lock(2); COMMIT", "[[true false]]"},
		{"BEGIN; SELECT pg_advisory_xact_lock(2); SELECT pg_advisory_unlock(2)", "[[true false]]"},
		{"ROLLBACK", "[[true true]]"},
	} {
		t.Log(step.text)
		_, err := a.Exec(t.Context(), step.text)
		must(t, err)
		wantRows(t, b, "SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2)", step.free)
	}
	_, err := a.Exec(t.Context(), "BEGIN; SELECT pg_advisory_xact_lock(1)")
	must(t, err)
	must(t, a.Close(t.Context()))
	wantRows(t, b, "SELECT pg_advisory_xact_lock(1)", "[[]]")
}

// Telegraf changes its tables under a lock, in a savepoint of the transaction that copies the rows.
func TestAnAgentCreatesAndWidensItsTable(t *testing.T) {
	c := strictNode(t).connect(t, "")
	run := func(text string, args ...any) {
		t.Helper()
		_, err := c.Exec(t.Context(), text, args...)
		must(t, err)
	}
	for _, change := range []string{
		`CREATE TABLE "public"."cpu" ("time" timestamp without time zone, "host" text)`,
		`ALTER TABLE "public"."cpu" ADD COLUMN IF NOT EXISTS "host" text, ADD COLUMN IF NOT EXISTS "n" numeric`,
	} {
		run("begin; savepoint sp_1")
		run("SELECT pg_advisory_xact_lock($1)", int64(1)<<62)
		run(change)
		run(`COMMENT ON COLUMN "public"."cpu"."host" IS 'tag'; release savepoint sp_1`)
		rows := pgx.CopyFromRows([][]any{{time.Unix(0, 0).UTC(), "a"}})
		_, err := c.CopyFrom(t.Context(), pgx.Identifier{"public", "cpu"}, []string{"time", "host"}, rows)
		must(t, err)
		run("commit")
	}
	wantRows(t, c, "SELECT count(host), count(n) FROM cpu", "[[2 0]]")
}

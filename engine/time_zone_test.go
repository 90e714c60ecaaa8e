package engine_test

import (
	"context"
	"iter"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// evening is 22:30 on March 5 in New York.
var evening = time.Date(2024, 3, 5, 22, 30, 0, 0, time.FixedZone("", -5*3600))

type zonedRow struct {
	Instant, Plain, Day, Midnight time.Time
	Several                       []time.Time
}

var eveningRow = zonedRow{evening, evening, evening, time.Date(2024, 3, 5, 0, 0, 0, 0, time.UTC), []time.Time{evening}}

func init() {
	engine.RegisterFunc("evening_row", func(int) (zonedRow, error) { return eveningRow, nil })
	engine.RegisterFunc("evening_time", func(int) (time.Time, error) { return evening, nil })
	engine.RegisterTableFunc("evening_rows", func(context.Context, int) iter.Seq2[zonedRow, error] {
		return func(yield func(zonedRow, error) bool) { yield(eveningRow, nil) }
	})
}

func TestGoTimesAreTheSameOnAllWays(t *testing.T) {
	e, r := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"}), eveningRow
	client := enginetest.ServeTo(t, e, remote.ServeOptions{})
	enginetest.RunAll(t, client, "SET dialect = duckdb", "SET TimeZone = 'America/New_York'")
	enginetest.RunAll(t, e, "SET TimeZone = 'America/New_York'",
		"CREATE TABLE t (instant TIMESTAMPTZ, plain TIMESTAMP, day DATE, midnight DATE, several TIMESTAMPTZ[])")
	check := func(_ engine.Result, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		enginetest.Expect(t, e, `
			SELECT instant, several[1], plain FROM t => 2024-03-05 22:30:00-05 2024-03-05 22:30:00-05 2024-03-06 03:30:00
			SELECT day, midnight FROM t => 2024-03-05 2024-03-05
			DELETE FROM t`)
	}
	args, rows := []any{r.Instant, r.Plain, r.Day, r.Midnight, r.Several}, engine.FromStructs(e, []zonedRow{r})
	check(e.Exec(t.Context(), "INSERT INTO t VALUES (?, ?, ?, ?, ?)", args...))
	check(e.Exec(t.Context(), "INSERT INTO t SELECT ?, ?, ?, ?, ?", args...))
	check(e.Exec(t.Context(), "INSERT INTO t SELECT ?::TIMESTAMPTZ, ?::TIMESTAMP, ?::DATE, ?::DATE, ?", args...))
	check(e.Exec(t.Context(), "INSERT INTO t FROM ?", rows))
	check(e.Exec(t.Context(), "INSERT INTO t SELECT * REPLACE (instant + INTERVAL 0 HOUR AS instant) FROM ?", rows))
	check(e.Exec(t.Context(), "INSERT INTO t FROM ? WHERE instant = TIMESTAMPTZ '2024-03-06 03:30:00Z'", rows))
	check(e.Exec(t.Context(), "INSERT INTO t FROM evening_rows(1)"))
	check(e.Exec(t.Context(), "INSERT INTO t SELECT * REPLACE (evening_time(1) AS instant) FROM evening_rows(1)"))
	check(e.Exec(t.Context(), "INSERT INTO t SELECT r.* FROM (SELECT evening_row(1) AS r)"))
	for _, q := range []engine.Querier{e, client} {
		a, err := engine.NewAppender[zonedRow](t.Context(), q, "t")
		if err == nil {
			err = a.Append(r)
		}
		if err != nil {
			t.Fatal(err)
		}
		check(a.Commit(t.Context()))
	}

	args[2] = evening.Add(-210 * time.Minute) // 19:00 is midnight in UTC
	check(e.Exec(t.Context(), "INSERT INTO t VALUES (?, ?, ?, ?, ?)", args...))

	enginetest.Expect(t, e, `
		SELECT TYPEOF(instant), TYPEOF(several) FROM evening_rows(1) => TIMESTAMP TIMESTAMP[]
		CREATE TABLE kept AS FROM evening_rows(1)
		SELECT instant::TIMESTAMPTZ, several[1]::TIMESTAMPTZ FROM kept => 2024-03-06 03:30:00-05 2024-03-06 03:30:00-05`)
}

func TestChosenDurationIsAnIntervalBesideATime(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	for _, choice := range []string{"CASE WHEN urgent THEN ? ELSE ? END", "IF(urgent, ?, ?)", "LEAST(?, 2 * ?)"} {
		query := "SELECT TIMESTAMP '2024-05-01 08:00:00' + " + choice + " FROM (SELECT true AS urgent)"
		if got := enginetest.RowsOf(t, e, query, time.Hour, 48*time.Hour)[0][0].Str; got != "2024-05-01 09:00:00" {
			t.Errorf("%s: %s", choice, got)
		}
	}
}

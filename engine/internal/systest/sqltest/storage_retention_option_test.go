package sqltest

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestRetentionKeepsFreshRowsInAnyZone(t *testing.T) {
	for _, c := range []struct{ zone, definition, age string }{
		{"America/Denver", "TIMESTAMP) WITH (", "3 HOUR"},
		{"America/Denver", "TIMESTAMPTZ) WITH (", "3 HOUR"},
		{"America/Denver", "DATE) WITH (", "1 DAY"},
		{"Asia/Tokyo", "TIMESTAMP) WITH (retain_zone = 'Asia/Tokyo', ", "3 HOUR"},
		{"Asia/Tokyo", "TIMESTAMPTZ) WITH (retain_zone = 'Asia/Tokyo', ", "3 HOUR"},
		{"Asia/Tokyo", "TIMESTAMP) WITH (", "12 HOUR"},
		{"UTC", "DATE) WITH (", "1 DAY"},
	} {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(12 * time.Hour) // until noon in UTC
			o := Options{Dir: t.TempDir(), Dialect: "duckdb"}
			e := OpenEngine(t, o)
			RunAll(t, e, "SET TimeZone = '"+c.zone+"'",
				"CREATE TABLE t (n INT, ts "+c.definition+"retain = '2 hours', retain_by = ts)",
				"INSERT INTO t VALUES (1, NOW() - INTERVAL 1 HOUR), (2, NOW() - INTERVAL "+c.age+")")
			e.Close()
			e = OpenEngine(t, o)
			time.Sleep(time.Minute)
			if got := RowsOf(t, e, "SELECT n FROM t"); len(got) != 1 || got[0][0].Int != 1 {
				t.Errorf("%+v keeps %v", c, got)
			}
		})
	}
}

func TestRetentionKeepsItsZone(t *testing.T) {
	e, place := OpenEngine(t, Options{Dialect: "duckdb"}), newBackupPlace(t)
	place.expect(e, `
		SET TimeZone = 'Asia/Tokyo'
		CREATE TABLE t (ts TIMESTAMP) WITH (retain = '1 day', retain_by = ts) => warning: too late
		SET TimeZone = 'America/Denver'
		INSERT INTO t VALUES (NOW()) => warning: too early: ALTER TABLE t SET (retain_zone = 'America/Denver')
		UPDATE t SET ts = NOW() => warning: too early
		COPY t FROM '`+WriteFile(t, "t.csv", "ts\n2024-01-02 03:04:05\n")+`' => warning: too early
		ALTER TABLE t SET (retain_zone = 'Mars') => error: unknown time zone
		ALTER TABLE t SET (retain = '1 day in zone Mars') => error: positive interval
		CREATE TABLE bad (ts DATE) WITH (retain_zone = 'Asia/Tokyo') => error: needs both
		ALTER TABLE t SET (retain = '1 day')
		CREATE TABLE instants (z TIMESTAMPTZ) WITH (retain = '2 days', retain_by = z)`)
	for _, table := range []string{"t", "instants"} {
		if r, err := e.Exec(t.Context(), "INSERT INTO "+table+" VALUES (NOW())"); err != nil || len(r.Warnings) > 0 {
			t.Errorf("%s: %q, %v", table, r.Warnings, err)
		}
	}
	place.expect(e, `
		ALTER TABLE instants ALTER z TYPE TIMESTAMP
		SET TimeZone = 'UTC'
		ALTER TABLE t SET (retain = '2 days')
		ALTER TABLE t RENAME ts TO z
		ALTER TABLE t RENAME TO u
		BACKUP INTO @
		DROP TABLE u
		RESTORE TABLE u FROM @ => warning: older than 2 days:`)
	const options = "retain = '2 days', retain_by = z, retain_zone = 'America/Denver')"
	for _, table := range []string{"u", "instants"} {
		if text := createText(t, e, table); !strings.HasSuffix(text, options) {
			t.Error(text)
		}
	}
	RunAll(t, e, "ALTER TABLE u RESET (retain_zone)")
	if text := createText(t, e, "u"); !strings.HasSuffix(text, "retain_by = z)") {
		t.Error(text)
	}
}

func TestReplacingWarnsOfLostRetention(t *testing.T) {
	e, place := OpenEngine(t, Options{History: "1 day"}), newBackupPlace(t)
	place.expect(e, "CREATE TABLE t (d DATE)\nBACKUP INTO @")
	const set = "ALTER TABLE t SET (retain = '1 day', retain_by = d, retain_zone = '-07:00')"
	const retaining = "CREATE OR REPLACE TABLE t (d DATE) WITH (retain = '2 days', retain_by = d)"
	for _, replace := range []string{
		"RESTORE TABLE t AT (VERSION=>1)",
		"CREATE OR REPLACE TABLE t AS FROM t",
		"CREATE OR REPLACE TABLE t (d DATE)",
		"RESTORE TABLE t FROM @ REPLACE",
	} {
		place.expect(e, set+"\n"+replace+" => warning: t loses its retention: "+set)
	}
	Expect(t, e, set+"\n"+retaining+" => warning: SET (retain_zone = '-07:00')")
	if r, err := e.Exec(t.Context(), retaining); err != nil || len(r.Warnings) > 0 {
		t.Errorf("with nothing lost: %q, %v", r.Warnings, err)
	}
}

func TestExpiryIsLoggedAndCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, nil))
		e := OpenEngine(t, Options{Logger: logger})
		Expect(t, e, `
			CREATE TABLE t (ts TIMESTAMP) WITH (retain = '1 hour', retain_by = ts)
			INSERT INTO t VALUES ('1999-01-01'), ('1999-01-02'), (NOW())
			CREATE TABLE kept (n INT) WITH (history = '1 minute')
			INSERT INTO kept VALUES (1)
			CREATE TABLE gone (n INT) WITH (history = '1 minute')
			INSERT INTO gone VALUES (1)
			DROP TABLE gone`)
		logger.Info("waiting")
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		_, text, _ := strings.Cut(log.String(), "msg=waiting\n")
		for _, want := range []string{
			`table=t rows=2 cutoff="1999-12-31 23:00:10"`,
			"table=kept dropped=false versions=1",
			"table=gone dropped=true versions=2",
		} {
			if !strings.Contains(text, want) || strings.Count(text, "\n") != 3 {
				t.Errorf("want three lines, one with %s:\n%s", want, text)
			}
		}
		if rows, versions, failures := e.Expired(); rows != 2 || versions != 3 || failures != 0 {
			t.Errorf("%d rows, %d versions, %d failures", rows, versions, failures)
		}
	})
}

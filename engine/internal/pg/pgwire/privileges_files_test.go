package pgwire_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/sor"
)

// messagesOf returns the error or the warnings of a statement.
func messagesOf(t *testing.T, q engine.Querier, text string) string {
	rows, err := q.Query(t.Context(), text)
	if err != nil {
		row, _ := errors.AsType[*sor.RowError](err)
		return fmt.Sprint(err, row)
	}
	defer rows.Close()
	for rows.Next() {
	}
	return fmt.Sprint(rows.Err(), rows.Warnings())
}

func TestAViewHidesTheBadLinesOfItsFile(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	file := enginetest.WriteFile(t, "staff.csv", "")
	enginetest.Expect(t, e, "CREATE USER ann")
	ann := sessionOf(t, e, "ann")
	for i, option := range []string{"store_rejects = true", "ignore_errors = true", "ignore_errors = false"} {
		must(t, os.WriteFile(file, []byte("id,pay\n1,10\n"), 0o600))
		view := fmt.Sprint("v", i)
		enginetest.RunAll(t, e,
			"CREATE VIEW "+view+" AS SELECT id FROM read_csv('"+file+"', types = {'pay': 'INT'}, "+option+") WHERE pay > 0",
			"GRANT SELECT ON "+view+" TO ann")
		must(t, os.WriteFile(file, []byte("id,pay\n1,10\n2,secret\n"), 0o600))
		if got := messagesOf(t, e, "FROM "+view); !strings.Contains(got, "secret") {
			t.Errorf("%s: a superuser gets %s", option, got)
		}
		for _, use := range []string{"FROM ", "DESCRIBE ", "SUMMARIZE ", "EXPLAIN ANALYZE FROM ", "CREATE OR REPLACE TEMP TABLE c AS FROM "} {
			if got := messagesOf(t, ann, use+view); strings.Contains(got, "secret") {
				t.Errorf("%s%s: %s", use, view, got)
			}
		}
	}
	enginetest.Expect(t, ann, `
		FROM v0 => 1
		FROM v0 => warning: 1 row dropped
		FROM v2 => error: line 3
		SELECT DISTINCT line, error_type, COALESCE(csv_line, error_message, column_name, '-') FROM reject_errors => 3 CAST -
		SELECT DISTINCT "columns" FROM reject_scans => {}`)
	enginetest.Expect(t, e, "SELECT DISTINCT csv_line FROM reject_errors => 2,secret")
}

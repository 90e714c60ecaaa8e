package remote_test

import (
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

func TestTheDialectDuckDBHoldsForClientsAndRepeatedStatements(t *testing.T) {
	for name, db := range map[string]DB{"engine": OpenEngine(t, Options{}), "client": ServeTo(t, OpenEngine(t, Options{}), ServeOptions{})} {
		for _, c := range []struct {
			text, want string
			args       []any
		}{
			{text: "SET dialect = 'duckdb'"},
			{text: `CREATE OR REPLACE TABLE t AS FROM (VALUES ('5%', 1.50), ('5\x', NULL)) v(s, p)`},
			{text: "SELECT p FROM t ORDER BY p", want: "1.50"},
			{text: "SET default_null_order = 'nulls_first'"},
			{text: "SELECT s FROM t ORDER BY p DESC LIMIT 1", want: `5\x`},
			{text: "RESET default_null_order"},
			{text: "SELECT s FROM t ORDER BY p DESC LIMIT 1", want: "5%"},
			{text: "SELECT s FROM t WHERE s LIKE ?", args: []any{"5_x"}, want: `5\x`},
			{text: "SELECT s FROM t WHERE s LIKE ?", args: []any{`5\%`}, want: `5\x`},
			{text: "SELECT s FROM t WHERE substring(s, ?) = '5%'", args: []any{1}, want: "5%"},
			{text: "SELECT s FROM t WHERE substring(s, ?) = '5%'", args: []any{-9}, want: "5%"},
			{text: "CREATE OR REPLACE TABLE z AS SELECT TIMESTAMPTZ '2024-05-01 03:00:00' AS t"},
			{text: "SELECT t, t::DATE FROM z", want: "2024-05-01 03:00:00+00,2024-05-01"},
			{text: "SET TIME ZONE 'America/Denver'"},
			{text: "SELECT t, t::DATE FROM z", want: "2024-04-30 21:00:00-06,2024-04-30"},
			{text: "SELECT count(*) FROM z WHERE t = ?", args: []any{"2024-04-30 21:00"}, want: "1"},
			{text: "SELECT count(*) FROM z WHERE t = ?", args: []any{time.Unix(1714532400, 0)}, want: "1"},
			{text: "RESET TimeZone"},
			{text: "SELECT t, t::DATE FROM z", want: "2024-05-01 03:00:00+00,2024-05-01"},
		} {
			for range 3 { // the plan cache takes a statement that is repeated
				rows, err := db.Query(t.Context(), c.text, c.args...)
				if err != nil {
					t.Fatalf("%s: %s: %v", name, c.text, err)
				}
				var csv strings.Builder
				_, err = rows.Write(&csv, WriteOptions{NoHeader: true})
				rows.Close()
				if got := strings.TrimSpace(csv.String()); err != nil || got != c.want {
					t.Errorf("%s: %s with %v: %q, %v; want %q", name, c.text, c.args, got, err, c.want)
				}
			}
		}
	}
}

package frame

import (
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// FuzzText checks that any SQL text, however it is cut at its COLUMNS, gives a query or an error.
func FuzzText(f *testing.F) {
	for _, seed := range []string{`'a\b' || COLUMNS('\w')||?`, "COLUMNS(?)COLUMNS(*);", "(FROM t WHERE ?)", "a -> ?"} {
		f.Add(seed)
	}
	f.Add("COLUMNS(* REPLACE (?+1 AS a, COLUMNS(*) b) RENAME (a AS c))")
	f.Add(`{a: b}.a + DATEDIFF(a, "b", ?)+a`)
	f.Fuzz(func(t *testing.T, text string) {
		e := Text(text, []Argument{{Expr: Column("a")}})
		last := Table(t, "t").Select([]Expr{e, Text("(SELECT ?)", []Argument{{Expr: e}})})
		columns := func(*Query) ([]string, error) { return []string{"a", "b"}, nil }
		for _, d := range []syntax.Dialect{syntax.Standard, syntax.MySQL, syntax.Postgres, syntax.DuckDB} {
			if q, err := Generate(last, Target{Dialect: d, Columns: columns}); err == nil && len(q.Steps.Names) < 2 {
				t.Errorf("%v: %q is lost in %s", d, text, q.Text)
			}
		}
	})
}

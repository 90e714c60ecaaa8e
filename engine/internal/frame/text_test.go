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
	f.Fuzz(func(t *testing.T, text string) {
		last := Table(t, "t").Select([]Expr{Text(text, []Argument{{Expr: Column("a")}})})
		columns := func(*Query) ([]string, error) { return []string{"a", "b"}, nil }
		for _, d := range []syntax.Dialect{syntax.Standard, syntax.MySQL, syntax.Postgres, syntax.DuckDB} {
			if q, err := Generate(last, Target{Dialect: d, Columns: columns}); err == nil && len(q.Steps.Names) == 0 {
				t.Errorf("%v: %q is lost in %s", d, text, q.Text)
			}
		}
	})
}

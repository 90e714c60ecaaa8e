package sqltest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// sensitiveCalls depend on the dialect or the zone. Those of calls.txt mostly do not.
var sensitiveCalls = []string{
	"7 / 2",
	"extract(epoch FROM TIMESTAMP '2024-01-01 00:00:00.5') * 1000",
	"hour(TIMESTAMPTZ '2024-01-01 01:00:00+00')",
	"date_trunc('day', TIMESTAMPTZ '2024-01-01 20:00:00+00')",
	"TIMESTAMP '2024-01-01 10:00:00'::TIMESTAMPTZ",
}

// changesSession matches the calls whose effect changes the answers of others.
var changesSession = regexp.MustCompile(`NEXTVAL|SETVAL|CURRVAL|LASTVAL|SETSEED|SET_CONFIG|ADVISORY`)

// storedCall is an expression of calls.txt, with the rest of its query.
type storedCall struct{ expr, from string }

func storedCalls(t *testing.T, d syntax.Dialect) (all []storedCall) {
	for line := range strings.Lines(calls(t)) {
		text, want, _ := strings.Cut(line, " => ")
		if !strings.HasPrefix(text, "SELECT") || strings.HasPrefix(want, "error") || changesSession.MatchString(text) {
			continue
		}
		st, err := sql.ParserOf(d).Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		q := st.(*syntax.Select).Query
		items := q.Body.Body.(*ast.Select).Items
		from := q.Source[q.Pos(items[len(items)-1].X.Place().Hi+1):]
		for _, item := range items {
			all = append(all, storedCall{q.TextOf(item.X), from})
		}
	}
	return all
}

func TestCallsHaveTheSameValuesInStoredSQL(t *testing.T) {
	random := enginetest.NewRand(1)
	inEachDialect(t, func(t *testing.T, e *engine.Engine) {
		d, _ := syntax.ParseDialect(valuesOf(t, e, "SHOW dialect"))
		if d != syntax.Postgres && d != syntax.DuckDB {
			return
		}
		for _, zone := range []string{"UTC", "Asia/Tokyo"} {
			enginetest.Expect(t, e, "SET strict = true\nSET TimeZone = '"+zone+"'")
			for _, expr := range sensitiveCalls {
				if !(storedCall{expr: expr}).check(t, e, d) {
					t.Errorf("%s does not count as a constant", expr)
				}
			}
			all, constants := storedCalls(t, d), 0
			random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
			all = all[:testsize.Of(10, 30, len(all))]
			for _, c := range all {
				if c.check(t, e, d) {
					constants++
				}
			}
			t.Logf("%s: %d calls, of which %d are constants", zone, len(all), constants)
		}
	})
}

// check compares the value of c with that in stored SQL. It reports whether c is a constant, which
// a default and a CHECK can have, too.
func (c storedCall) check(t *testing.T, e *engine.Engine, d syntax.Dialect) bool {
	query := "SELECT " + c.expr + " " + c.from
	want := valuesOf(t, e, query)
	same := func(create, read string) {
		enginetest.Expect(t, e, create)
		if got := valuesOf(t, e, read); got != want {
			t.Errorf("%s\n got %s\nwant %s", create, got, want)
		}
	}
	same("DROP VIEW IF EXISTS stored\nCREATE VIEW stored AS "+query, "SELECT * FROM stored")
	same("CREATE OR REPLACE MACRO tm() AS TABLE "+query, "SELECT * FROM tm()")
	if c.from != "" {
		return false
	}
	same("CREATE OR REPLACE MACRO m() AS "+c.expr, "SELECT m()")
	if !isConstant(t, d, c.expr) {
		return false
	}
	text := "CAST(" + c.expr + " AS TEXT)"
	want = valuesOf(t, e, "SELECT "+text)
	same(fmt.Sprintf(`CREATE OR REPLACE TABLE d (id INT, v TEXT DEFAULT %s CHECK (v IS NOT DISTINCT FROM %[1]s))
		INSERT INTO d (id) VALUES (1)`, text), "SELECT v FROM d")
	return true
}

// isConstant reports whether an expression is one value that depends on no session or table.
func isConstant(t *testing.T, d syntax.Dialect, expr string) bool {
	st, err := sql.ParserOf(d).Parse("SELECT 1 WHERE (" + expr + ") IS NULL")
	if err != nil {
		t.Fatal(err)
	}
	b, err := sql.Bind(t.Context(), st.(*syntax.Select).Query, sql.EmptyCatalogue{}, nil)
	return err == nil && !b.Varies && d.IsOfRow(expr)
}

// valuesOf returns the rows of a query, without the names of its columns.
func valuesOf(t *testing.T, e *engine.Engine, query string) string {
	t.Helper()
	var values []string
	for _, row := range enginetest.RowsOf(t, e, query) {
		for _, v := range row {
			values = append(values, v.String())
		}
	}
	return strings.Join(values, " ")
}

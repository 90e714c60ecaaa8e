//go:build unix

package postgres_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// The operators that both PostgreSQL and its dialect have.
var (
	symbols = strings.Fields("^ * / % + - | & << >> || && -> ->> #> #>> @> <@ ^@ ? ?| ?& ~ ~* !~ !~* ~~ ~~* !~~ !~~*")
	infixes = slices.Concat(symbols, strings.Split("=,<>,!=,<,<=,>,>=,AND,OR,AT TIME ZONE,LIKE,NOT LIKE,ILIKE,NOT ILIKE,"+
		"SIMILAR TO,NOT SIMILAR TO,BETWEEN x AND,NOT BETWEEN x AND,IS DISTINCT FROM,IS NOT DISTINCT FROM", ","))
	prefixes = []string{"+", "-", "~", "NOT"}
	suffixes = []string{
		"::flag", "IS NULL", "IS NOT NULL", "IS TRUE", "IS NOT FALSE", "IS UNKNOWN", "IN (x, y)", "NOT IN (x, y)",
		"= ANY (l)", "< ALL (l)", "~ ANY (l)", "LIKE ANY (l)", "LIKE x ESCAPE 't'",
	}
)

// operatorPairs returns the expressions in which two operators compete for the operand b.
func operatorPairs() (all []string) {
	before, after := slices.Clone(prefixes), slices.Clone(suffixes)
	for _, op := range infixes {
		before, after = append(before, "a "+op), append(after, op+" c")
	}
	for _, r := range after {
		all = append(all, "a BETWEEN b "+r+" AND y", "a LIKE b "+r+" ESCAPE 't'")
		for _, l := range before {
			all = append(all, l+" b "+r)
		}
		for _, l := range suffixes {
			all = append(all, "b "+l+" "+r)
		}
	}
	for _, l := range before {
		for _, r := range prefixes {
			if !strings.Contains(l, "?") { // before a sign it is a parameter
				all = append(all, l+" "+r+" b", l+" "+r+" b * c", l+" "+r+" b || c")
			}
		}
	}
	return all
}

// onBooleans returns a script that defines all operators for booleans, so that any nesting has a
// plan.
func onBooleans() string {
	script := "CREATE DOMAIN flag AS bool; CREATE TABLE t (a bool, b bool, c bool, x bool, y bool, l bool[]);"
	for _, f := range []string{"one(bool)", "two(bool, bool)", "timezone(bool, bool)", "like_escape(bool, bool)",
		"similar_to_escape(bool)", "similar_to_escape(bool, bool)"} {
		script += "CREATE FUNCTION pg_catalog." + f + " RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';"
	}
	for _, op := range symbols {
		script += "CREATE OPERATOR " + op + " (FUNCTION = two, LEFTARG = bool, RIGHTARG = bool);"
	}
	for _, op := range []string{"+", "-", "~"} {
		script += "CREATE OPERATOR " + op + " (FUNCTION = one, RIGHTARG = bool);"
	}
	return script
}

// parenthesized returns an expression with parentheses around each operation that the parser finds.
func parenthesized(expr string) (string, error) {
	st, err := syntax.Parser{Dialect: syntax.Postgres}.Parse("SELECT " + expr)
	if err != nil {
		return "", err
	}
	q, marks := st.(*syntax.Select).Query, map[int]string{}
	ast.Walk(q.Body, func(n ast.Node) {
		switch n.(type) {
		case *ast.Unary, *ast.Binary, *ast.Logic, *ast.Compare, *ast.Between, *ast.Is, *ast.Cast:
			marks[n.Place().Lo-1] += "("
			marks[n.Place().Hi] += ")"
		}
	})
	var edits []syntax.Edit
	for at, text := range marks {
		edits = append(edits, q.After(at, text))
	}
	return strings.TrimPrefix(q.Edited(edits), "SELECT"), nil
}

func TestOperatorsNestAsInPostgres(t *testing.T) {
	_, s := attached(t, "UTF8", onBooleans())
	planOf := func(expr string) (string, error) {
		results, err := s.conn.Exec(t.Context(), "EXPLAIN (VERBOSE, COSTS OFF) SELECT "+expr+" FROM t").ReadAll()
		if err != nil {
			return "", err
		}
		return string(results[0].Rows[1][0]), nil
	}
	for _, expr := range operatorPairs() {
		want, err := planOf(expr)
		if err != nil {
			if !strings.Contains(err.Error(), "syntax error") { // such as a < b < c
				t.Errorf("%s: %v", expr, err)
			}
			continue
		}
		ours, err := parenthesized(expr)
		if err != nil {
			t.Errorf("%s: %v", expr, err)
		} else if got, _ := planOf(ours); got != want {
			t.Errorf("%s is read as %s; PostgreSQL has %s", expr, ours, want)
		}
	}
}

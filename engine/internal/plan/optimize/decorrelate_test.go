package optimize_test

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withParams returns n with the Params replaced by args.
func withParams(n plan.Node, args []plan.Expr) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr { return setParams(e, args) })
	})
}

func setParams(e plan.Expr, args []plan.Expr) plan.Expr {
	e, _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) {
		if p, ok := e.(*plan.Param); ok {
			return args[p.Index], nil
		}
		return e, nil
	})
	return e
}

// subquery is the model of a Subquery whose X and Args are constants. It runs the plan anew each
// time.
func subquery(s *plan.Subquery) (plan.Expr, error) {
	rows, err := run(withParams(s.Plan, s.Args))
	if err != nil {
		return nil, err
	}
	test := s.Test
	switch s.Kind {
	case plan.Exists:
		return &plan.Const{Value: column.BoolValue(len(rows) > 0)}, nil
	case plan.Scalar:
		switch len(rows) {
		case 0:
			return &plan.Const{Value: column.Null(s.T)}, nil
		case 1:
			return &plan.Const{Value: rows[0][0]}, nil
		}
		return nil, errSecondMatch
	case plan.InRows:
		if test, err = plan.NewCall("=", s.X, plan.ColumnsOf(s.Plan)[0]); err != nil {
			return nil, err
		}
	}
	test = setParams(test, s.Args)
	result := column.BoolValue(false)
	for _, r := range rows {
		v, err := value(test, r)
		if err != nil {
			return nil, err
		}
		if v.Valid && v.Bool() {
			result = v
			break
		}
		if !v.Valid {
			result = column.Null(column.Bool)
		}
	}
	return &plan.Const{Value: result}, nil
}

// correlated returns a random condition with subqueries that use the table called outer, $ below.
// Their own table is #.
func (g generator) correlated(depth int, outer string) string {
	in := string(outer[0] + 1)
	fill := strings.NewReplacer("$", outer, "#", in).Replace
	column := func() string { return g.pick("a", "a", "b", "f", "flag") }
	link := func() string {
		return g.pick("#."+column()+g.pick(" = ", " = ", " = ", " <=> ", " < ", " <> ")+"$."+column(), "#.a = $.b + 1", "$.a > 3", "#.b < 6",
			"#.s = $.s", "($.a IS NULL OR #.a = $.b)")
	}
	from := g.pick("t #", "t #", "t #", "t #", "(SELECT DISTINCT a, b, f, flag, s FROM t) #",
		"(SELECT a, b, f, flag, s FROM t WHERE a < $.a OR b = $.b) #",
		"(SELECT a, COUNT(*) b, MAX(f) f, flag, MIN(s) s FROM t WHERE b = $.b GROUP BY a, flag) #",
		"(SELECT * FROM t WHERE b = $.b UNION ALL SELECT * FROM t WHERE b = $.a) #",
		"(SELECT #1.a, #2.b, #1.f, #1.flag, #2.s FROM t #1 "+g.pick("", "LEFT ", "RIGHT ", "FULL ")+"JOIN t #2 ON #1.a = #2.b"+g.pick("", " AND #1.b <> $.b")+") #",
		"(SELECT #1.a, #2.b, #1.f, #1.flag, #2.s FROM (SELECT * FROM t WHERE a = $.a) #1 "+g.pick("", "LEFT ", "RIGHT ", "FULL ")+"JOIN (SELECT * FROM t WHERE a < $.b) #2 ON #1.a = #2.b) #",
		"(SELECT a, b, f, flag, s FROM t WHERE a = $.a ORDER BY b, f, s, flag LIMIT 1) #",
		"(SELECT a, b, f, flag, s FROM t WHERE a < $.a ORDER BY b DESC, a, f, s, flag LIMIT 1) #")
	where := " WHERE " + link()
	if g.Intn(3) == 0 {
		where += " AND " + link()
	}
	if depth > 0 && g.Intn(2) == 0 {
		where += " AND " + g.correlated(depth-1, in) + g.pick("", " AND #.b < $.b")
	}
	rows := func(list string) string { return "(SELECT " + list + " FROM " + from + where + ")" }
	cond := ""
	switch g.Intn(9) {
	case 0, 1:
		cond = g.pick("", "NOT ") + "EXISTS " + rows(g.pick("*", "1", "$.a", "COUNT(*)"))
	case 2, 3:
		cond = "$." + column() + g.pick(" IN ", " NOT IN ") + rows(g.pick("", "DISTINCT ")+"#."+column())
	case 4:
		cond = "($.a, $." + column() + ")" + g.pick(" IN ", " NOT IN ") + rows("#.b, #."+column())
	case 5:
		cond = "$." + column() + g.pick(" < ", " = ", " >= ", " <> ") + g.pick("ANY ", "ALL ") + rows("#."+column())
	case 6:
		cond = "(" + g.correlated(0, outer) + " OR $.b = 2)"
	default:
		x := "#." + column()
		value := g.pick("COUNT(*)", "COUNT("+x+") + 1", "MAX("+x+")", "SUM(#.b) * 2", "COALESCE(MIN("+x+"), $.a)", "CASE WHEN COUNT(*) = 0 THEN 5 ELSE MIN(#.a) END", x, "DISTINCT "+x)
		cond = rows(value) + g.pick(" > ", " = ", " <= ") + g.pick("1", "$."+column())
	}
	return fill(cond)
}

// Unnested plans must give what subqueries give that run for each row.
func TestUnnestGivesTheSameRows(t *testing.T) {
	compared, filled := 0, 0
	seeds := testsize.Of(120, 120, 300)
	for seed := range int64(seeds) {
		g := generator{rand.New(rand.NewSource(seed))}
		tab := g.makeTable()
		tab.chunks = tab.chunks[:min(2, len(tab.chunks))]
		for i, c := range tab.chunks {
			tab.chunks[i] = c[:min(4, len(c))]
		}
		cond := g.correlated(g.Intn(7)/3, "p")
		query := g.pick("SELECT * FROM t p WHERE "+cond, "SELECT * FROM t p WHERE "+cond+" AND "+g.correlated(0, "p"),
			"SELECT p.a, p.b, "+cond+" FROM t p",
			"SELECT p.a, COUNT(*) n FROM t p WHERE "+cond+" GROUP BY p.a HAVING EXISTS (SELECT * FROM t WHERE a < n OR b = p.a)",
			"SELECT CASE WHEN "+cond+" THEN 1 ELSE 2 END x, COUNT(*) n FROM t p GROUP BY x HAVING n < 2 OR EXISTS (SELECT * FROM t WHERE t.a = x + n)",
			"SELECT p.*, o.a, o.s FROM t o "+g.pick("", "LEFT ", "RIGHT ")+"JOIN t p ON o.a = p.a AND "+cond,
			"SELECT p.*, o.a, o.s FROM t p "+g.pick("", "LEFT ", "RIGHT ")+"JOIN t o ON o.a = p.a AND "+cond,
			"SELECT p.*, o.a, o.s FROM t p "+g.pick("", "LEFT ", "RIGHT ", "FULL ")+"JOIN t o ON "+cond+" AND EXISTS (SELECT * FROM t x WHERE x.a = o.a AND x.b "+g.pick("<", "=")+" p.b)")
		if g.Intn(6) == 0 {
			query = "SELECT * FROM t p " + g.pick("SEMI ", "ANTI ") + "JOIN t o ON " + cond + g.pick("", " AND EXISTS (SELECT * FROM t x WHERE x.a = o.a AND x.b < p.b)")
		}
		n := bind(t, query, tab)
		want, err := run(n)
		if err != nil {
			continue
		}
		u, err := optimize.Unnest(n)
		if err != nil {
			t.Fatalf("seed %d: %s\n%v", seed, query, err)
		}
		for _, r := range []plan.Node{u, optimize.Optimize(u)} {
			got, err := run(r)
			if err != nil || text(got, false) != text(want, false) {
				t.Fatalf("seed %d: %s\n%v, got\n%s\nwant\n%s\nplan\n%s", seed, query, err, text(got, false), text(want, false), plan.Format(r))
			}
			if g, w := fmt.Sprint(r.Fields()), fmt.Sprint(n.Fields()); g != w {
				t.Fatalf("seed %d: %s\nfields %s, want %s", seed, query, g, w)
			}
		}
		compared++
		if len(want) > 0 {
			filled++
		}
	}
	if compared < seeds*280/300 || filled < seeds*120/300 {
		t.Errorf("only %d queries ran without an error, and only %d gave rows", compared, filled)
	}
}

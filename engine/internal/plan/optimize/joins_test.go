package optimize_test

import (
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var errSecondMatch = errors.New("a row has several matches")

// join is the model of a Join: two nested loops.
func join(n *plan.Join) ([][]column.Value, error) {
	left, err := run(n.Left)
	if err != nil {
		return nil, err
	}
	right, err := run(n.Right)
	if err != nil {
		return nil, err
	}
	test := func(e plan.Expr, row []column.Value) (column.Value, error) {
		if e == nil {
			return column.BoolValue(true), nil
		}
		return value(e, row)
	}
	var out [][]column.Value
	matched := make([]bool, len(right))
	for _, l := range left {
		matches, mark := 0, column.BoolValue(false)
		for i, r := range right {
			both := slices.Concat(l, r)
			on, err := test(n.On, both)
			if err != nil {
				return nil, err
			}
			if !on.Valid || !on.Bool() {
				continue
			}
			matches, matched[i] = matches+1, true
			switch n.Kind {
			case plan.Single:
				if matches > 1 {
					return nil, errSecondMatch
				}
				out = append(out, both)
			case plan.Inner:
				out = append(out, both)
			case plan.Mark:
				v, err := test(n.Test, both)
				if err != nil {
					return nil, err
				}
				if v.Valid && v.Bool() || !v.Valid && !(mark.Valid && mark.Bool()) {
					mark = v
				}
			}
		}
		switch {
		case n.Kind == plan.Mark:
			out = append(out, append(slices.Clone(l), mark))
		case n.Kind == plan.Semi && matches > 0, n.Kind == plan.Anti && matches == 0:
			out = append(out, l)
		case n.KeepLeft && matches == 0:
			out = append(out, slices.Concat(l, nulls(n.Right)))
		}
	}
	for i, r := range right {
		if n.KeepRight && !matched[i] {
			out = append(out, slices.Concat(nulls(n.Left), r))
		}
	}
	return out, nil
}

func nulls(n plan.Node) []column.Value {
	var row []column.Value
	for _, f := range n.Fields() {
		row = append(row, column.Null(f.Type))
	}
	return row
}

// over returns a random condition over the columns of n.
func (g generator) over(t *testing.T, n plan.Node, tab *table) plan.Expr {
	columns := plan.ColumnsOf(n)
	any := func(t column.Type) plan.Expr {
		same := slices.DeleteFunc(slices.Clone(columns), func(c plan.Expr) bool { return c.Type() != t })
		if len(same) > 0 {
			return same[g.Intn(len(same))]
		}
		return plan.Convert(columns[g.Intn(len(columns))], t)
	}
	if g.Intn(4) > 0 {
		ty := []column.Type{column.Bool, column.Bool, column.Int, column.Int, column.Float, column.String}[g.Intn(6)]
		e, err := plan.NewCall(g.pick("=", "=", "=", "<=>", "<="), any(ty), any(ty))
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	var cond plan.Expr
	plan.Transform(bind(t, "SELECT * FROM t WHERE "+g.cond(1), tab), func(n plan.Node) plan.Node {
		if f, ok := n.(*plan.Filter); ok {
			cond = f.Cond
		}
		return n
	})
	cond, err := plan.Map(cond, func(e plan.Expr) (plan.Expr, error) {
		if c, ok := e.(*plan.Column); ok {
			return any(c.T), nil
		}
		return e, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return cond
}

func (g generator) conditions(t *testing.T, n plan.Node, tab *table) plan.Expr {
	var all []plan.Expr
	for range max(0, g.Intn(5)-2) {
		all = append(all, g.over(t, n, tab))
	}
	return plan.And(all...)
}

// joins returns a random plan with joins.
func (g generator) joins(t *testing.T, depth int, tab *table) plan.Node {
	if depth == 0 {
		text := "SELECT a, b, f, s, flag FROM " + g.table(g.Intn(4)/3)
		if g.Intn(6) == 0 {
			text += " WHERE " + g.cond(1)
		}
		return bind(t, text, tab)
	}
	var n plan.Node
	j := &plan.Join{Left: g.joins(t, depth-1, tab), Right: g.joins(t, g.Intn(depth), tab)}
	j.On = g.conditions(t, j, tab)
	switch g.Intn(10) {
	case 0:
		j.Kind = plan.Semi
	case 1:
		j.Kind = plan.Anti
	case 2:
		j.Test = g.over(t, j, tab)
		if g.Intn(4) == 0 {
			j.Test = nil
		}
		j.Kind, j.Name = plan.Mark, "mark"
	case 3:
		j.Kind, j.KeepLeft = plan.Single, g.Intn(2) == 0
	default:
		j.KeepLeft, j.KeepRight = g.Intn(4) == 0, g.Intn(4) == 0
	}
	n = j
	if cond := g.conditions(t, n, tab); cond != nil {
		n = &plan.Filter{Input: n, Cond: cond}
	}
	switch g.Intn(6) {
	case 0:
		return &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	case 1: // other columns in another order
		p := &plan.Project{Input: n}
		for _, c := range append(plan.ColumnsOf(n), &plan.Const{Value: column.IntValue(7)}) {
			if at := g.Intn(len(p.Exprs) + 1); at == 0 || g.Intn(3) > 0 {
				p.Exprs = slices.Insert(p.Exprs, at, c)
			}
		}
		for i := range p.Exprs {
			p.Names = append(p.Names, fmt.Sprint("c", i))
		}
		return p
	case 2:
		return &plan.Aggregate{Input: n, Keys: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	}
	return n
}

// joinRules are the rules that know joins.
var joinRules = map[string]func(plan.Node) plan.Node{"SimplifyAll": optimize.SimplifyAll, "PushFilters": optimize.PushFilters,
	"MergeProjects": optimize.MergeProjects, "PushLimits": optimize.PushLimits, "DropEmpty": optimize.DropEmpty, "PruneColumns": optimize.PruneColumns,
	"OrderJoins": optimize.OrderJoins, "ChooseBuildSides": optimize.ChooseBuildSides}

// No rule may change the rows of a join, nor of the operators around it.
func TestRulesKeepTheRowsOfJoins(t *testing.T) {
	compared, filled := 0, 0
	seeds := testsize.Of(200, 200, 800)
	for seed := range int64(seeds) {
		g := generator{rand.New(rand.NewSource(seed))}
		tab := g.makeTable()
		tab.chunks = tab.chunks[:min(2, len(tab.chunks))]
		for i, c := range tab.chunks {
			tab.chunks[i] = c[:min(3, len(c))]
		}
		n := g.joins(t, 1+g.Intn(3), tab)
		if g.Intn(4) == 0 { // which rows a LIMIT leaves is not defined, but how many is
			n = &plan.Limit{Input: n, Limit: int64(g.Intn(9)), Offset: int64(g.Intn(3))}
			n = &plan.Aggregate{Input: n, Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: []string{"n"}}
		}
		want, err := run(n)
		if err != nil {
			continue
		}
		checkStatistics(t, n)
		for name, rule := range joinRules {
			r := rule(n)
			if got, err := run(r); err != nil || text(got, false) != text(want, false) {
				t.Fatalf("seed %d, %s: %v, got\n%s\nwant\n%s\nplan\n%s\nbefore\n%s", seed, name, err, text(got, false), text(want, false), plan.Format(r), plan.Format(n))
			}
		}
		compared += comparePlan(t, seed, "joins", false, n)
		if len(want) > 0 {
			filled++
		}
	}
	if compared < seeds*600/800 || filled < seeds*330/800 {
		t.Errorf("only %d plans ran without an error, and only %d gave rows", compared, filled)
	}
}

// checkStatistics compares what is said to be known of n's rows with its rows.
func checkStatistics(t *testing.T, n plan.Node) {
	t.Helper()
	rows, err := run(n)
	if err != nil {
		return
	}
	if m := plan.MaxRows(n); int64(len(rows)) > m {
		t.Fatalf("%d rows, and not at most %d:\n%s", len(rows), m, plan.Format(n))
	}
	for i, c := range plan.ColumnsOf(n) {
		b := plan.BoundsOf(n, c)
		for _, r := range rows {
			v := r[i]
			if !v.Valid && b.NonNull || v.Valid && (b.Min.Valid && v.Compare(b.Min) < 0 || b.Max.Valid && v.Compare(b.Max) > 0) {
				t.Fatalf("%s is %s, outside of %v:\n%s", c, v, b, plan.Format(n))
			}
		}
	}
}

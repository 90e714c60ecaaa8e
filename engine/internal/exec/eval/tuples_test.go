package eval

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// tupleList returns an OR of tuples of one shape, with a few other conditions among them.
func (g *generator) tupleList() *plan.Logic {
	operands, ops := make([]plan.Expr, 1+g.pick(3)), make([]string, 3)
	for i := range operands {
		operands[i], ops[i] = g.column(column.Type(g.pick(4))), []string{"=", "<=>"}[g.pick(2)]
	}
	or := &plan.Logic{Or: true}
	for range 3 * plan.ManyTuples {
		var tuple plan.Expr
		for i, x := range operands {
			tuple = plan.And(tuple, g.call(ops[i], x, g.constant(x.Type())))
		}
		if g.pick(20) == 19 {
			tuple = plan.And(tuple, &plan.IsNull{X: g.column(column.Int), Negate: g.pick(2) == 0})
		}
		or.Args = append(or.Args, tuple)
	}
	return or
}

func TestListsOfTuplesAgainstRowModel(t *testing.T) {
	table := makeTable(362436069)
	g, indexed := newGenerator(table), 0
	rapid.Check(t, func(rt *rapid.T) {
		g.draw(rt)
		list := g.tupleList()
		if newTupleList(list) != nil {
			indexed++
		}
		e := []plan.Expr{list, &plan.Not{X: list}, plan.Or(&plan.Not{X: list}, g.column(column.Bool))}[g.pick(3)]
		values, filter, want := New(e), New(e), outcomes(e, table)
		bs, rows := table.batches(g)
		for i, b := range bs {
			checkFilter(rt, filter, e, b, rows[i], want)
			checkEval(rt, values, e, b, rows[i], want)
		}
	})
	if indexed == 0 {
		t.Error("no list got an index")
	}
}

func TestAConditionBeforeTuplesKeepsBadValuesFromThem(t *testing.T) {
	table := makeTable(521288629)
	g := newGenerator(table)
	rapid.Check(t, func(rt *rapid.T) {
		g.draw(rt)
		x := g.column(column.Int)
		overflows := g.call("+", x, plan.IntConst(math.MaxInt64))
		e := g.call(">", x, plan.IntConst(0))
		for i := range int64(plan.ManyTuples) {
			e = plan.Or(e, plan.And(g.call("=", overflows, plan.IntConst(math.MaxInt64-i)), g.call("=", x, plan.IntConst(-i))))
		}
		ev, want := New(e), outcomes(e, table)
		bs, rows := table.batches(g)
		for i, b := range bs {
			checkEval(rt, ev, e, b, rows[i], want)
		}
	})
}

// Lets, which serve repeated subexpressions, would hide the tuples.
func TestTuplesOfExpressionsGetAnIndex(t *testing.T) {
	x := plan.Expr(&plan.Column{T: column.Int})
	for range minLetHeight {
		x = fn(t, "ABS", x)
	}
	var or plan.Expr
	for i := range int64(plan.ManyTuples) {
		or = plan.Or(or, plan.And(fn(t, "=", &plan.Column{Index: 1, T: column.Int}, plan.IntConst(i)), fn(t, "=", x, plan.IntConst(i))))
	}
	if n := Prepare(or).compile(or); !isA[*tupleOr](n) {
		t.Errorf("the list is a %T", n)
	}
}

func isA[T node](n node) bool {
	_, ok := n.(T)
	return ok
}

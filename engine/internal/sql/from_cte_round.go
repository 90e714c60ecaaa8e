package sql

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// round binds the query that each round of a recursion runs. What does not read the working table
// is computed only once, so round makes the operators with functions such as RAND read it.
func (b *binder) round(q ast.Node, working *plan.Working, outer *scope) (*rel, error) {
	defer func(was bool) { b.inRound = was }(b.inRound)
	b.inRound = true
	next, err := b.query(q, outer)
	if err != nil || !reads(next.node, working) {
		return next, err
	}
	d := redrawer{working: working, inSubqueries: !b.Dialect.Rules().SubqueriesDrawOnce, done: map[plan.Node]plan.Node{}}
	for w, cte := range b.ctes {
		isOutside := w.Name.Lo < q.Place().Lo || w.Name.Lo > q.Place().Hi
		if isOutside && cte.rel != nil { // the CTE is one table for all rounds
			d.done[cte.rel.node] = cte.rel.node
		}
	}
	r := *next
	r.node = d.node(next.node)
	return &r, nil
}

// redrawer makes the operators that draw values depend on the round of a recursion.
type redrawer struct {
	working      *plan.Working
	inSubqueries bool
	done         map[plan.Node]plan.Node // an operator with several readers must stay one
}

func (d redrawer) node(old plan.Node) plan.Node {
	if n, ok := d.done[old]; ok {
		return n
	}
	n, ins := old, slices.Clone(old.Inputs())
	for i, in := range ins {
		ins[i] = d.node(in)
	}
	// An operator with Params is already computed for each outer row.
	if len(ins) > 0 && slices.ContainsFunc(plan.Exprs(n), draws) && !plan.HasParams(n) && !reads(n.WithInputs(ins), d.working) {
		ins[0] = &plan.Join{Left: ins[0], Right: &plan.Limit{Input: &plan.Project{Input: d.working}, Limit: 1}}
	}
	if !slices.Equal(ins, n.Inputs()) {
		n = n.WithInputs(ins)
	}
	if d.inSubqueries {
		n = plan.MapExprs(n, d.subqueries)
	}
	d.done[old] = n
	return n
}

func (d redrawer) subqueries(e plan.Expr) plan.Expr {
	e, _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) {
		q, ok := e.(*plan.Subquery)
		if !ok || d.node(q.Plan) == q.Plan {
			return e, nil
		}
		c := *q
		c.Plan, c.PerRound = d.node(q.Plan), true
		return &c, nil
	})
	return e
}

// draws reports whether e has a function such as RAND or NEXTVAL. A sample does not count, because
// it stands for its table in all rounds.
func draws(e plan.Expr) (found bool) {
	plan.Walk(e, func(e plan.Expr) bool {
		if c, ok := e.(*plan.Call); ok && c.Func.Varies == function.PerRow {
			isStable := c.Func == function.Raise || c.Func.Name == "current_user" || c == sampleDraw()
			found = found || !isStable
		}
		return !found
	})
	return found
}

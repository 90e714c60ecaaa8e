package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// An IN becomes a join if its subquery reads at least inJoinValues values, and inJoinFactor times
// as many as the outer query has rows.
const inJoinValues, inJoinFactor = 1 << 13, 16

// JoinSubqueries returns n with some conditions x IN (subquery) marked so that Unnest makes semi
// joins of them: those whose subquery joins or groups many more values than the other conditions
// leave rows. These rows then give its scans a runtime filter. fold folds constants.
func JoinSubqueries(n *Filter, fold func(Node) Node) Node {
	conds, rows, changed := slices.Clone(Conjuncts(n.Cond)), 0.0, false
	for i, c := range conds {
		q, ok := c.(*Subquery)
		if !ok || q.Kind != InRows || q.Nested() || q.Step != "" || q.X.Type() != column.Int || !Has[*Join](q.Plan) && !Has[*Aggregate](q.Plan) {
			continue
		}
		values := 0.0
		PushRuntimeFilter(q.Plan, 0, func(s *Scan, col int) { values += s.distinct(col) })
		if _, plain := q.X.(*Column); !plain || values < inJoinValues {
			continue
		}
		if rows == 0 {
			_, others := split(conds, hasSubquery)
			outer := filter(n.Input, others)
			if HasParams(outer) || hasSubqueries(outer) {
				return n
			}
			rows = Rows(Optimize(fold(outer)))
		}
		if rows*inJoinFactor < values {
			nested := *q
			nested.Args = []Expr{q.X}
			conds[i], changed = &nested, true
		}
	}
	if !changed {
		return n
	}
	return &Filter{Input: n.Input, Cond: And(conds...)}
}

func hasSubquery(e Expr) bool {
	return anySubexpr(e, func(e Expr) bool { _, ok := e.(*Subquery); return ok })
}

func hasSubqueries(n Node) bool {
	return slices.ContainsFunc(Exprs(n), hasSubquery) || slices.ContainsFunc(n.Inputs(), hasSubqueries)
}

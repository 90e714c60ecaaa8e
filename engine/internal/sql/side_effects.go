package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// sort adds ORDER BY. Items of the SELECT list p that have side effects are computed after it, so
// that locks are taken in that order, and only up to a LIMIT.
func (s *selectBinder) sort(p *plan.Project, keys []plan.SortKey) {
	isLate := s.node == plan.Node(p) && slices.ContainsFunc(p.Exprs, mustFollowSort)
	s.node = &plan.Sort{Input: s.node, Keys: keys, Limit: -1}
	if !isLate {
		return
	}
	late := &plan.Project{Input: s.node, Exprs: plan.ColumnsOf(p), Names: slices.Clone(p.Names)}
	carry := func(x plan.Expr) plan.Expr {
		c, ok := x.(*plan.Column)
		if !ok {
			return x
		}
		p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.Name)
		return plan.ColumnFor(c, len(p.Exprs)-1, c.Name)
	}
	for i, x := range slices.Clone(p.Exprs) {
		usesItem := func(k plan.SortKey) bool { return slices.Contains(plan.ColumnsIn(k.Expr), i) }
		if plan.VariesPerRow(x) && !plan.HasSubquery(x) && !slices.ContainsFunc(keys, usesItem) {
			late.Exprs[i] = plan.Rewrite(x, carry)
			p.Exprs[i] = &plan.Const{Value: column.Null(x.Type())}
		}
	}
	s.node = late
}

// mustFollowSort reports whether x has other side effects than those of NEXTVAL, which numbers the
// rows before they are sorted.
func mustFollowSort(x plan.Expr) bool {
	return plan.AnySubexpr(x, func(e plan.Expr) bool {
		c, ok := e.(*plan.Call)
		return ok && c.Func.HasSideEffects && c.Func.Name != "nextval"
	})
}

// callOnce returns whole, in which the operand x may stand several times, so that the side effects
// of x happen once. It returns whole itself if that cannot be the body of a Let.
func callOnce(x, whole plan.Expr, sc *scope) plan.Expr {
	if !plan.HasSideEffects(x) {
		return whole
	}
	values := []plan.Expr{x}
	uses, fits := 0, true
	var capture func(e plan.Expr) (plan.Expr, error)
	capture = func(e plan.Expr) (plan.Expr, error) {
		if e == x {
			uses++
			return plan.ColumnFor(x, function.LambdaParams, plan.ShortName(x)), nil
		}
		if c, ok := e.(*plan.Column); ok {
			values = append(values, c)
			return plan.ColumnFor(c, function.LambdaParams+len(values)-1, c.Name), nil
		}
		fits = fits && !staysOutsideLet(e)
		return plan.MapChildren(e, capture)
	}
	body, _ := capture(whole) // it never fails
	mayHideKey := len(values) > 1 && sc.aggs != nil && sc.aggs.grouped
	if uses < 2 || !fits || mayHideKey {
		return whole
	}
	return plan.NewLet(values, body)
}

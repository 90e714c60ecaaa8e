package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// rowDomain returns a domain with a row for each row of o, if n, a part of s, must be computed for
// each of them because it has a function such as RAND. Otherwise it returns nil.
//
// Rows with equal outer values are told apart by a number, which becomes a column of o.rows and the
// last argument of the domain's subquery. The numbers count within equal values, so the domain is
// the same in whatever order the rows come.
func (o *outer) rowDomain(n plan.Node, s *plan.Subquery) *domain {
	if !plan.Varies(n) || !variesWithParams(n) || slices.ContainsFunc(s.Args, plan.VariesPerRow) {
		return nil
	}
	w := &plan.Window{Input: o.rows, Partition: s.Args}
	number := w.Add(plan.WindowCall{Agg: plan.Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: plan.DefaultFrame}, w.Result)
	numbered := *s
	numbered.Args = append(slices.Clip(s.Args), number)
	o.rows = w
	if plan.HasParams(w) || plan.ReadsWorking(w) { // the rows cannot be materialized, and are computed twice
		return o.domainOf(&numbered, w.WithInputs([]plan.Node{superset(w.Input)}))
	}
	return &domain{unnester: o.unnester, of: &numbered, rows: selectColumns(w, numbered.Args)}
}

// variesWithParams reports whether a function such as RAND is in an operator of n that depends on
// the outer query. Other operators are computed once, as a subquery without Params is.
func variesWithParams(n plan.Node) bool {
	return plan.HasParams(n) && (slices.ContainsFunc(plan.Exprs(n), plan.VariesPerRow) || slices.ContainsFunc(n.Inputs(), variesWithParams))
}

// variesWithin is Varies for n and its subqueries.
func variesWithin(n plan.Node) bool {
	return slices.ContainsFunc(plan.Exprs(n), plan.VariesPerRow) || slices.ContainsFunc(n.Inputs(), variesWithin) ||
		slices.ContainsFunc(plan.Subqueries(n), func(s *plan.Subquery) bool { return variesWithin(s.Plan) })
}

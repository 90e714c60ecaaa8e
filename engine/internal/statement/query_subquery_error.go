package statement

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// postponed returns an expression in place of q, a subquery in e that has failed with err. It fails
// only when a row needs its value. postponed returns err itself if every row does, or if err is not
// about the data, because the statement may then have to restart.
func postponed(e plan.Expr, q *plan.Subquery, err error) (plan.Expr, error) {
	if !sqlstate.IsAboutValue(err) || alwaysNeeds(e, q) {
		return nil, err
	}
	fail := func(_ []*vector.Vec, out *vector.Vec) error {
		if out.Len() == 0 {
			return nil
		}
		return err
	}
	f := &function.Func{Name: "FAILED SUBQUERY", Class: function.Closure}
	f.Overloads = []function.Overload{{Result: q.T, Eval: fail}}
	return plan.TypedCall(f, plan.TypeOf(q)), nil
}

// alwaysNeeds reports whether e has q in a place that no CASE, AND or OR can skip.
func alwaysNeeds(e plan.Expr, q *plan.Subquery) bool {
	switch e := e.(type) {
	case *plan.Case:
		if len(e.Whens) > 0 {
			return alwaysNeeds(e.Whens[0].Cond, q)
		}
	case *plan.Logic:
		return alwaysNeeds(e.Args[0], q)
	case *plan.Subquery:
		if e.Plan == q.Plan {
			return true
		}
	}
	return slices.ContainsFunc(plan.Children(e), func(x plan.Expr) bool { return alwaysNeeds(x, q) })
}

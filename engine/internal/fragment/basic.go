package fragment

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/times"
)

// basicAggregates have the same states and results in all releases.
var basicAggregates = []*function.Aggregate{
	function.Count, function.Sum, function.Avg, function.Min, function.Max, function.AnyValue, function.BoolAnd, function.BoolOr,
	function.Quantile,
}

// Basic reports whether all releases compute the same for the fragment of a plan.Remote.
func Basic(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Scan:
		return isBasic(n) && !slices.ContainsFunc(n.Views, parsesTimes)
	case *plan.Partial:
		return Basic(n.Aggregate)
	}
	return isBasic(n) && Basic(n.Inputs()[0])
}

// isBasic reports whether all releases compute the same for n, whatever its inputs are. It lists
// what is known to be the same, so that a new function needs no entry.
func isBasic(n plan.Node) bool {
	ok := true
	switch n := n.(type) {
	case *plan.FlatMap, *plan.Window:
		return false
	case *plan.Aggregate:
		for _, a := range n.Aggs {
			ok = ok && slices.Contains(basicAggregates, a.Func)
		}
	}
	return ok && !slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool { return !isBasicExpr(e) })
}

// isBasicExpr reports whether e calls only operators, and does nothing with strings but compare,
// match and choose them.
func isBasicExpr(e plan.Expr) bool {
	ok := true
	plan.Walk(e, func(e plan.Expr) bool {
		switch e := e.(type) {
		case *plan.Call:
			ok = ok && e.Func.Class == "operator" && (e.Type() == column.Bool || !slices.Contains(e.Overload.Args, column.String))
		case *plan.Cast:
			ok = ok && e.X.Type() != column.String && e.To != column.String
		}
		return ok
	})
	return ok
}

// parsesTimes reports whether a scan needs to know spellings of times for a view.
func parsesTimes(v plan.View) bool {
	return v.Scale != nil && slices.ContainsFunc(v.Scale.Forms, times.Form.Verbatim)
}

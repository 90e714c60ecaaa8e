package optimize

import (
	"math"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// PushToForeign tells the Foreign tables of an optimized plan of the filters and limits above them.
// These stay in the plan.
func PushToForeign(n plan.Node) plan.Node { return pushToForeign(n, nil, -1) }

func pushToForeign(n plan.Node, filter plan.Expr, limit int64) plan.Node {
	if filter != nil {
		if _, ok := n.(*plan.Read); !ok {
			filter, limit = nil, -1
		}
	}
	switch n := n.(type) {
	case *plan.Read:
		if f, ok := n.File.(plan.Foreign); ok {
			return &plan.Read{File: f.Push(n.Sample, filter, limit), Sample: n.Sample, Estimate: n.Estimate}
		}
	case *plan.Filter:
		filter = n.Cond
	case *plan.Project:
	case *plan.Limit:
		limit = -1
		if n.Limit >= 0 && n.Limit <= math.MaxInt64-n.Offset {
			limit = n.Limit + n.Offset
		}
	default:
		limit = -1
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node { return pushToForeign(in, filter, limit) })
}

package group

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Estimate is the cardinality estimate of an aggregation.
type Estimate struct {
	Rows   float64 // maximum number of input rows
	Groups float64
	Grows  bool // the state of a group grows with its rows
	Order  bool // a result depends on the order of the rows
}

// EstimateOf estimates n from statistics. Without statistics, it assumes few groups.
func EstimateOf(n *plan.Aggregate) Estimate {
	e := Estimate{Rows: float64(plan.MaxRows(n.Input)), Groups: 1, Order: ordered(n)}
	for _, k := range n.Keys {
		e.Groups = min(e.Rows, e.Groups*plan.Distinct(n.Input, k))
	}
	for _, a := range n.Aggs {
		e.Grows = e.Grows || a.Func.Grows || a.Distinct
	}
	return e
}

func ordered(n *plan.Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(a plan.Agg) bool { return a.Func.Ordered })
}

// Ordered reports whether a result depends on the order of the rows.
func (a *Aggregation) Ordered() bool { return ordered(a.node) }

// MayBeDense reports whether n has only INTs and BOOLs as keys, with ranges that are small enough
// for a dense layout. In that, its groups come in the order of their keys.
func MayBeDense(n *plan.Aggregate) bool {
	slots := 1.0
	for _, k := range n.Keys {
		b := plan.BoundsOf(n.Input, k)
		if !b.Min.Valid || k.Type() > column.Int {
			return false
		}
		slots *= float64(uint64(b.Max.Int-b.Min.Int)) + 1
	}
	return len(n.Keys) > 0 && slots <= maxDenseWords
}

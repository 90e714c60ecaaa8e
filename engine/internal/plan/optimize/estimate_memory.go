package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// held returns the operator whose rows n keeps in memory, or nil if n streams.
func held(n plan.Node) plan.Node {
	switch n := n.(type) {
	case *plan.Join:
		if n.BuildLeft {
			return n.Left
		}
		return n.Right
	case *plan.Partial:
		return n.Aggregate
	case *plan.Merge:
		return n.Input
	case *plan.Aggregate, *plan.Sort, *plan.Window, *plan.Recursion, *plan.Exchange:
		return n
	}
	return nil
}

// HoldsRows reports whether an operator of n keeps rows in memory.
func HoldsRows(n plan.Node) bool { return held(n) != nil || slices.ContainsFunc(n.Inputs(), HoldsRows) }

// Memory estimates the bytes of the largest operator of n, or of its result if that counts.
func Memory(n plan.Node, withResult bool) int64 {
	if !withResult && !HoldsRows(n) {
		return 0
	}
	s := newEstimator(Options{})
	bytes := s.memory(n)
	if withResult {
		bytes = max(bytes, s.bytesInMemory(n))
	}
	return int64(min(bytes, 1<<60))
}

func (s *estimator) memory(n plan.Node) (bytes float64) {
	if rows := held(n); rows != nil {
		bytes = s.bytesInMemory(rows)
	}
	for _, in := range n.Inputs() {
		bytes = max(bytes, s.memory(in))
	}
	return bytes
}

func (s *estimator) bytesInMemory(n plan.Node) float64 {
	const valueBytes = 16 // with its share of a hash table
	return s.rows(n) * float64(plan.WidthOf(n)*valueBytes)
}

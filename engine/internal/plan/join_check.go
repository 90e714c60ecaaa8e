package plan

import (
	"slices"
	"sync/atomic"
)

// JoinCheck decides whether the errors in the conditions of a group of joins count. These give NULL
// in place of an error, by calls of function.Try that share the JoinCheck. Package exec then finds
// out whether the other joins and conditions drop all rows that fail, and else raises the error.
type JoinCheck struct {
	// Joins is the group before its order was chosen. It is nil on a node that has got a part of the
	// plan from the coordinator.
	Joins Node
	// Value, unless it is 0, says that the calls compute a column of a subquery in Joins. Package
	// optimize numbers such values and the relations.
	Relation, Value int
	// HasFailed is set when one of the calls gives NULL for an error.
	HasFailed atomic.Bool
}

// JoinChecks returns those of the calls in n, also in its subqueries and deferred tables.
func JoinChecks(n Node) (all []*JoinCheck) {
	var visit func(Node) bool
	inExpr := func(e Expr) bool {
		switch e := e.(type) {
		case *Call:
			if e.JoinCheck != nil && !slices.Contains(all, e.JoinCheck) {
				all = append(all, e.JoinCheck)
			}
		case *Subquery:
			AnyNode(e.Plan, visit)
		}
		return true
	}
	visit = func(n Node) bool {
		for _, e := range Exprs(n) {
			Walk(e, inExpr)
		}
		return false
	}
	AnyNode(n, visit)
	return all
}

// MapJoinChecks returns n with new JoinChecks, whose Joins f makes from those of the old ones.
func MapJoinChecks(n Node, f func(Node) Node) Node {
	for _, old := range JoinChecks(n) {
		mapped := &JoinCheck{Joins: f(old.Joins), Relation: old.Relation, Value: old.Value}
		replace := func(e Expr) Expr {
			call, ok := e.(*Call)
			if !ok || call.JoinCheck != old {
				return e
			}
			c := *call
			c.JoinCheck = mapped
			return &c
		}
		n = Transform(n, func(n Node) Node { return MapExprs(n, func(e Expr) Expr { return Rewrite(e, replace) }) })
	}
	return n
}

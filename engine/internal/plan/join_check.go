package plan

import (
	"slices"
	"sync/atomic"
)

// JoinCheck decides whether the errors of a join, or of an operator below one, count. Its
// expressions give NULL in place of an error, by calls of function.Try that share the JoinCheck.
// Package exec then finds out whether the joins and conditions above it drop all rows that fail,
// and else raises the error.
type JoinCheck struct {
	// Joins is the whole plan before the order of its joins was chosen. It is nil on a node that has
	// got a part of the plan from the coordinator.
	Joins Node
	// Site is the number that package optimize gives to the operator in Joins.
	Site int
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
		switch part := n.(type) { // what a node runs of these operators
		case *Partial:
			n = part.Aggregate
		case *Top:
			n = &Sort{Keys: part.Keys}
		}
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
	checks, joins := map[*JoinCheck]*JoinCheck{}, map[Node]Node{}
	for _, old := range JoinChecks(n) {
		if _, ok := joins[old.Joins]; !ok {
			joins[old.Joins] = f(old.Joins)
		}
		checks[old] = &JoinCheck{Joins: joins[old.Joins], Site: old.Site}
	}
	if len(checks) == 0 {
		return n
	}
	replace := func(e Expr) Expr {
		call, ok := e.(*Call)
		if !ok || call.JoinCheck == nil {
			return e
		}
		c := *call
		c.JoinCheck = checks[call.JoinCheck]
		return &c
	}
	return Transform(n, func(n Node) Node { return MapExprs(n, func(e Expr) Expr { return Rewrite(e, replace) }) })
}

// IsChecked reports whether e is a call with a JoinCheck.
func IsChecked(e Expr) bool {
	c, ok := e.(*Call)
	return ok && c.JoinCheck != nil
}

// WithoutCheck returns the argument of a call that IsChecked, and other expressions as they are.
func WithoutCheck(e Expr) Expr {
	if IsChecked(e) {
		return e.(*Call).Args[0]
	}
	return e
}

// Unchecked returns a for messages: without the calls that put off the errors of its arguments.
func (a Agg) Unchecked() Agg {
	a.Args = slices.Clone(a.Args)
	for i, x := range a.Args {
		a.Args[i] = Rewrite(x, WithoutCheck)
	}
	return a
}

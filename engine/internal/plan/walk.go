package plan

import "slices"

// Children returns the expressions directly below e, without those in the plan or the test of
// a subquery.
func Children(e Expr) []Expr {
	switch e := e.(type) {
	case *Call:
		return e.Args
	case *Cast:
		return []Expr{e.X}
	case *Logic:
		return e.Args
	case *Not:
		return []Expr{e.X}
	case *IsNull:
		return []Expr{e.X}
	case *Case:
		var c []Expr
		for _, w := range e.Whens {
			c = append(c, w.Cond, w.Then)
		}
		return append(c, e.Else)
	case *In:
		return []Expr{e.X}
	case *Subquery:
		if e.X != nil {
			return append([]Expr{e.X}, e.Args...)
		}
		return e.Args
	}
	return nil
}

// Map rebuilds e from the bottom up. It calls f with every expression after it has mapped the
// children, and replaces the expression by the result. It does not copy expressions whose children
// stay the same. A result inherits the Label of what it replaces.
func Map(e Expr, f func(Expr) (Expr, error)) (Expr, error) {
	old := Children(e)
	if len(old) > 0 {
		kids, changed := make([]Expr, len(old)), false
		for i, c := range old {
			k, err := Map(c, f)
			if err != nil {
				return nil, err
			}
			kids[i], changed = k, changed || k != c
		}
		if changed {
			e = WithChildren(e, kids)
		}
	}
	r, err := f(e)
	return InheritLabel(e, r), err
}

// WithChildren returns a copy of e with other Children.
func WithChildren(e Expr, kids []Expr) Expr {
	switch e := e.(type) {
	case *Call:
		c := *e
		c.Args = kids
		return &c
	case *Cast:
		c := *e
		c.X = kids[0]
		return &c
	case *Logic:
		return &Logic{Or: e.Or, Args: kids}
	case *Not:
		return &Not{X: kids[0]}
	case *IsNull:
		return &IsNull{X: kids[0], Negate: e.Negate}
	case *Case:
		c := &Case{Whens: make([]When, len(e.Whens)), T: e.T}
		for i := range c.Whens {
			c.Whens[i] = When{Cond: kids[2*i], Then: kids[2*i+1]}
		}
		c.Else = kids[len(kids)-1]
		return c
	case *In:
		c := *e
		c.X = kids[0]
		return &c
	case *Subquery:
		c := *e
		if e.X != nil {
			c.X, kids = kids[0], kids[1:]
		}
		c.Args = kids
		return &c
	}
	return e
}

// Walk calls f for e and the expressions below it. It skips those below an expression for which f
// returns false.
func Walk(e Expr, f func(Expr) bool) {
	if !f(e) {
		return
	}
	for _, c := range Children(e) {
		Walk(c, f)
	}
}

// MapChildren returns e with f applied to the expressions directly below it. It returns e itself if
// f changes none.
func MapChildren(e Expr, f func(Expr) (Expr, error)) (Expr, error) {
	old := Children(e)
	if len(old) == 0 {
		return e, nil
	}
	kids, changed := make([]Expr, len(old)), false
	for i, c := range old {
		k, err := f(c)
		if err != nil {
			return nil, err
		}
		kids[i], changed = k, changed || k != c
	}
	if !changed {
		return e, nil
	}
	return WithChildren(e, kids), nil
}

// AnyNode reports whether f is true for n, or for a node below it, also in deferred tables.
func AnyNode(n Node, f func(Node) bool) bool {
	if t := DeferredOf(n); t != nil && AnyNode(t.Plan, f) {
		return true
	}
	return f(n) || slices.ContainsFunc(n.Inputs(), func(in Node) bool { return AnyNode(in, f) })
}

// Warns reports whether n or a node below it may warn of values that it cannot convert.
func Warns(n Node) bool {
	return AnyNode(n, func(n Node) bool { return Reporters(Exprs(n)...) > 0 })
}

// AnyCall reports whether f is true for a call in the expressions of n itself.
func AnyCall(n Node, f func(*Call) bool) bool {
	found := func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && f(c)
	}
	return slices.ContainsFunc(Exprs(n), func(e Expr) bool { return AnySubexpr(e, found) })
}

// AnyAggregate reports whether f is true for an aggregate or a window function of n itself.
func AnyAggregate(n Node, f func(Agg) bool) bool {
	switch n := n.(type) {
	case *Aggregate:
		return slices.ContainsFunc(n.Aggs, f)
	case *Window:
		return slices.ContainsFunc(n.Calls, func(c WindowCall) bool { return f(c.Agg) })
	}
	return false
}

// AnySubexpr reports whether is returns true for e or an expression below it.
func AnySubexpr(e Expr, is func(Expr) bool) bool {
	found := false
	Walk(e, func(e Expr) bool {
		found = found || is(e)
		return !found
	})
	return found
}

// HasExpr reports whether e or an expression below it is a T.
func HasExpr[T Expr](e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool { _, ok := e.(T); return ok })
}

// HasSubquery reports whether e contains a subquery.
func HasSubquery(e Expr) bool { return HasExpr[*Subquery](e) }

// Rewrite is like Map for a function that cannot fail.
func Rewrite(e Expr, f func(Expr) Expr) Expr {
	r, _ := Map(e, func(e Expr) (Expr, error) { return f(e), nil })
	return r
}

// MapInputs returns n with f applied to its inputs. It returns n itself if f changes none.
func MapInputs(n Node, f func(Node) Node) Node {
	old := n.Inputs()
	if len(old) == 0 {
		return n
	}
	ins, changed := make([]Node, len(old)), false
	for i, in := range old {
		ins[i] = f(in)
		changed = changed || ins[i] != in
	}
	if !changed {
		return n
	}
	return n.WithInputs(ins)
}

// NeedsOtherQuery reports whether e has a subquery, or a column of the outer query.
func NeedsOtherQuery(e Expr) bool { return HasParam(e) || HasSubquery(e) }

// IsNewerThan reports whether n calls a function that the nodes of a protocol lack.
func IsNewerThan(n Node, protocol byte) bool {
	var isNewer func(c *Call) bool
	isNewer = func(c *Call) bool {
		return c.Func.Since > protocol || c.Body != nil && AnyCall(&Project{Exprs: []Expr{c.Body}}, isNewer)
	}
	return AnyNode(n, func(n Node) bool { return AnyCall(n, isNewer) })
}

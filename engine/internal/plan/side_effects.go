package plan

import "slices"

// HasSideEffects reports whether e calls a function such as SETVAL, also in a lambda or a subquery.
func HasSideEffects(e Expr) bool {
	switch e := e.(type) {
	case *Call:
		if e.Func.HasSideEffects || HasSideEffects(e.Body) {
			return true
		}
	case *Subquery:
		if e.Nested() && AnySideEffects(e.Plan) { // the others run once, before their query
			return true
		}
	}
	return slices.ContainsFunc(Children(e), HasSideEffects)
}

// OwnSideEffects reports whether an expression of n itself has side effects.
func OwnSideEffects(n Node) bool { return slices.ContainsFunc(Exprs(n), HasSideEffects) }

// AnySideEffects reports whether n or an operator below it has side effects.
func AnySideEffects(n Node) bool { return anyNode(n, OwnSideEffects) }

// Prunable returns n for a second run, in which the calls that nothing reads must not be repeated.
func Prunable(n Node) Node {
	var unmark func(e Expr) Expr
	unmark = func(e Expr) Expr {
		call, ok := e.(*Call)
		if !ok || !HasSideEffects(call) {
			return e
		}
		c := *call
		if c.Body != nil {
			c.Body = Rewrite(c.Body, unmark)
		} else if c.Func.HasSideEffects {
			c.Func = new(*c.Func)
			c.Func.HasSideEffects = false
		}
		return &c
	}
	return Transform(n, func(n Node) Node { return MapExprs(n, func(e Expr) Expr { return Rewrite(e, unmark) }) })
}

// splitSideEffects separates the conditions that must see only the rows that pass all others. Those
// that may observe the effects, as CURRVAL does, keep their places among them.
func splitSideEffects(conds []Expr) (first, last []Expr) {
	if !slices.ContainsFunc(conds, HasSideEffects) {
		return conds, nil
	}
	return split(conds, func(e Expr) bool { return !HasSideEffects(e) })
}

// sortBeforeSideEffects returns the sorted rows of n, with the sort below the filters that have
// side effects, so that a limit can stop these early. It returns nil if it finds no such filter.
func sortBeforeSideEffects(n Node, keys []SortKey) Node {
	switch n := n.(type) {
	case *Filter:
		in := sortBeforeSideEffects(n.Input, keys)
		if in != nil {
			return n.WithInputs([]Node{in})
		}
		if OwnSideEffects(n) {
			return n.WithInputs([]Node{&Sort{Input: n.Input, Keys: keys, Limit: -1}})
		}
	case *Project:
		if OwnSideEffects(n) || !AnySideEffects(n.Input) {
			return nil
		}
		below := slices.Clone(keys)
		for i, k := range keys {
			if refersTo(k.Expr, func(col int) bool { return volatile(n.Exprs[col]) }) {
				return nil // the result must have the values by which it is sorted
			}
			below[i].Expr = substitute(k.Expr, n.Exprs)
		}
		if in := sortBeforeSideEffects(n.Input, below); in != nil {
			return n.WithInputs([]Node{in})
		}
	}
	return nil
}

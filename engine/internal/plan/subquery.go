package plan

import "slices"

// HasParam reports whether e contains a Param.
func HasParam(e Expr) bool { return HasExpr[*Param](e) }

// HasParams reports whether an expression in n has a Param.
func HasParams(n Node) bool {
	return slices.ContainsFunc(Exprs(n), HasParam) || slices.ContainsFunc(n.Inputs(), HasParams)
}

// MapParams returns n with f applied to its Params.
func MapParams(n Node, f func(Expr) Expr) Node {
	param := func(e Expr) Expr {
		if _, ok := e.(*Param); ok {
			return f(e)
		}
		return e
	}
	return Transform(n, func(n Node) Node {
		return MapExprs(n, func(e Expr) Expr { return Rewrite(e, param) })
	})
}

// Nested reports whether Unnest replaces the subquery: it is correlated, PerRound, or of kind
// AnyRow.
func (e *Subquery) Nested() bool { return len(e.Args) > 0 || e.PerRound || e.Kind == AnyRow }

// Subqueries returns the subqueries in the expressions of n itself.
func Subqueries(n Node) (all []*Subquery) {
	for _, e := range Exprs(n) {
		Walk(e, func(e Expr) bool {
			if s, ok := e.(*Subquery); ok && !slices.Contains(all, s) {
				all = append(all, s)
			}
			return true
		})
	}
	return all
}

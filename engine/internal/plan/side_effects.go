package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
)

// HasSideEffects reports whether e calls a function such as SETVAL, also in a lambda or a subquery.
func HasSideEffects(e Expr) bool {
	switch e := e.(type) {
	case *Column:
		return false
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
func OwnSideEffects(n Node) bool {
	if p, ok := n.(*Project); ok { // Exprs would copy them, and those between joins are many
		return slices.ContainsFunc(p.Exprs, HasSideEffects)
	}
	return slices.ContainsFunc(Exprs(n), HasSideEffects)
}

// AnySideEffects reports whether n or an operator below it has side effects.
func AnySideEffects(n Node) bool { return AnyNode(n, OwnSideEffects) }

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

// Varies reports whether a function such as RAND is anywhere in n.
func Varies(n Node) bool {
	return slices.ContainsFunc(Exprs(n), VariesPerRow) || slices.ContainsFunc(n.Inputs(), Varies)
}

// VariesPerRow reports whether e has a function such as RAND, which must run exactly as often as
// the query says.
func VariesPerRow(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && c.Func.Varies == function.PerRow
	})
}

// Rescannable reports whether n only scans, filters and projects, with the same result each time.
func Rescannable(n Node) bool {
	switch n.(type) {
	case *Exchange:
		return true
	case *Scan, *Filter, *Project:
		return !slices.ContainsFunc(Exprs(n), Volatile) && (len(n.Inputs()) == 0 || Rescannable(n.Inputs()[0]))
	}
	return false
}

// Volatile reports whether e may have another value when it is computed again.
func Volatile(e Expr) bool {
	return VariesPerRow(e) || AnySubexpr(e, func(e Expr) bool { c, ok := e.(*Call); return ok && c.Func.IsUser() })
}

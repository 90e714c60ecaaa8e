package lower

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Plan lowers a bound plan. Its columns keep their storage types, so they are rounded, with a
// warning if that loses digits.
func Plan(n plan.Node) plan.Node {
	n, _ = lowered(n, false)
	return n
}

// Results is Plan with all digits. The columns that may be too wide are STRINGs for decimal.OfKey.
// wide marks them, and is nil if there are none.
func Results(n plan.Node) (_ plan.Node, wide []bool) { return lowered(n, true) }

func lowered(n plan.Node, keys bool) (_ plan.Node, wide []bool) {
	if !hasDecimals(n) {
		return n, nil
	}
	r := newWidener().node(useDisplayScales(n))
	if !slices.ContainsFunc(r.cols, number.isWide) {
		return r.node, nil
	}
	kinds := plan.Kinds(n)
	return r.project(func(i int, x number) plan.Expr {
		switch {
		case !x.wide:
			return x.x
		case !x.keepsDigits(kinds.At(i)):
			return x.nearest()
		case !keys:
			return x.narrowed()
		}
		if wide == nil {
			wide = make([]bool, len(r.cols))
		}
		wide[i] = true
		return x.key()
	}), wide
}

// Expr is Plan for one expression, over columns of any values.
func Expr(e plan.Expr) plan.Expr {
	if !plan.AnySubexpr(e, isDecimal) {
		return e
	}
	return newWidener().over(nil).narrowed(e)
}

// Result is Results for one expression.
func Result(e plan.Expr) (_ plan.Expr, key bool) {
	if !plan.AnySubexpr(e, isDecimal) {
		return e, false
	}
	switch x := newWidener().over(nil).number(e); {
	case !x.wide:
		return x.x, false
	case !x.keepsDigits(kindOf(e)):
		return x.nearest(), false
	default:
		return x.key(), true
	}
}

// isDecimal reports whether e itself may make or use a wide number.
func isDecimal(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Call:
		inBody := e.Body != nil && plan.AnySubexpr(e.Body, isDecimal)
		return inBody || e.Func.WritesDigits() || e.Kind.Domain == sqltype.Quotient || hasDecimalType(e)
	}
	return hasDecimalType(e)
}

// hasDecimalType reports whether e is a DECIMAL or huge by itself, and not by its children.
func hasDecimalType(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Call:
		return isExact(e.Kind) || e.IsExact()
	case *plan.Column, *plan.Const, *plan.Param, *plan.Cast:
		return e.Type() != column.String && isExact(kindOf(e))
	}
	return false
}

func isExact(k sqltype.Kind) bool { return k.Of == column.Decimal || k.IsHuge() }

// keepsDigits reports whether a result of the kind k has all digits of n. A FLOAT that only has
// long literals does not.
func (n number) keepsDigits(k sqltype.Kind) bool { return k.Of == column.Decimal || n.isHuge() }

// hasDecimals reports whether lowering has anything to look at.
func hasDecimals(n plan.Node) bool {
	return anyBound(n, map[plan.Node]bool{}, makesDecimals, isDecimal)
}

// makesDecimals reports whether n has such columns, which no expression may name.
func makesDecimals(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Values:
		return slices.ContainsFunc(n.Kinds, isExact)
	case *plan.Aggregate:
		return slices.ContainsFunc(n.Aggs, func(g plan.Agg) bool { return isExact(g.As) })
	case *plan.FlatMap:
		return slices.ContainsFunc(n.Parts, func(p plan.Part) bool { return p.Type.IsWide() })
	}
	return hidesDigits(n)
}

// anyBound reports whether node is true for an operator of a bound plan, or expr for an expression
// above the leaves. It also looks into subqueries.
func anyBound(n plan.Node, seen map[plan.Node]bool, node func(plan.Node) bool, expr func(plan.Expr) bool) bool {
	ins := n.Inputs()
	if len(ins) == 0 {
		return node(n)
	} else if seen[n] {
		return false
	}
	seen[n] = true
	found := func(e plan.Expr) bool {
		q, ok := e.(*plan.Subquery)
		return expr(e) || ok && (anyBound(q.Plan, seen, node, expr) || q.Test != nil && plan.AnySubexpr(q.Test, expr))
	}
	return node(n) || slices.ContainsFunc(plan.Exprs(n), func(e plan.Expr) bool { return plan.AnySubexpr(e, found) }) ||
		slices.ContainsFunc(ins, func(in plan.Node) bool { return anyBound(in, seen, node, expr) })
}

package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/collate"
)

// The binder writes a DECIMAL as a FLOAT, which stands for its shortest digits, and its arithmetic
// as that of whole FLOATs (type_decimal.go). That is exact up to 15 digits. UseWideDecimals keeps
// it where statistics prove that these suffice, and computes with 38 digits everywhere else.
//
// decimal_number.go has the forms of a value, decimal_exprs.go chooses them for expressions,
// decimal_arithmetic.go for operators, and decimal_nodes.go carries them through the plan.

// hugeKind marks a Cast to INT whose result is a HUGEINT: arithmetic on it does not overflow.
var hugeKind = collate.Decimal(maxScale, 0).Kind

// Huge returns the number x as a HUGEINT.
func Huge(x Expr) Expr { return &Cast{X: x, To: column.Int, Kind: hugeKind} }

// OfDigits returns the number of type t, a DECIMAL or an INT, that the STRING x has the digits of.
// They must have no more than the scale of t. An INT counts as HUGEINT.
func OfDigits(x Expr, t collate.Type) Expr {
	if t.Storage == column.Int {
		return Huge(x)
	}
	return &Cast{X: x, To: column.Float, Kind: t.Kind}
}

// DigitsOf returns all digits of a number, without an exponent or zeros at the end of a fraction.
func DigitsOf(x Expr) Expr {
	if c, ok := x.(*Const); ok && c.Value.Valid {
		return text(function.NumberOf(c.Value).String())
	}
	return mustCall(function.WideText, x, integer(0), integer(function.AllDigits))
}

// WideColumns reports for the columns of a bound plan whether they are HUGEINTs, or DECIMALs that
// may have more digits than a FLOAT holds. It returns nil for a plan without such types.
func WideColumns(n Node) (wide []bool) {
	if !hasDecimals(n) {
		return nil
	}
	kinds := Kinds(n)
	for i, x := range (&widener{done: map[Node]relation{}}).node(useDisplayScales(n)).cols {
		wide = append(wide, x.huge && x.storage == column.Int || x.wide && kinds.At(i).Of == column.Decimal)
	}
	return wide
}

// UseWideDecimals makes the DECIMALs of a bound plan exact to 38 digits. With keys, the columns
// that may be too wide are STRINGs for decimal.OfKey, and wide marks them. Otherwise they are
// rounded to their storage type, with a warning if that loses digits.
//
// Its result, and any part of that, may pass through it again.
func UseWideDecimals(n Node, keys bool) (_ Node, wide []bool) {
	if !hasDecimals(n) {
		return n, nil
	}
	r := (&widener{done: map[Node]relation{}}).node(useDisplayScales(n))
	if !slices.ContainsFunc(r.cols, number.isWide) {
		return r.node, nil
	}
	kinds := Kinds(n)
	return r.project(func(i int, x number) Expr {
		switch {
		case !x.wide:
			return x.x
		case kinds.At(i).Of != column.Decimal && !x.huge: // it only has long literals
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

// WithWideDecimals is UseWideDecimals with keys for one expression, over columns of any values.
func WithWideDecimals(e Expr) (_ Expr, key bool) {
	if !anySubexpr(e, isDecimal) {
		return e, false
	}
	switch x := (&widener{done: map[Node]relation{}}).over(nil).number(e); {
	case !x.wide:
		return x.x, false
	case kindOf(e).Of != column.Decimal:
		return x.nearest(), false
	default:
		return x.key(), true
	}
}

// UsesWideDecimals reports whether n calculates with wide numbers.
func UsesWideDecimals(n Node) bool {
	return anyNode(n, func(n Node) bool {
		return anyAggregate(n, func(g Agg) bool { return g.Func == function.WideSum }) ||
			anyCall(n, func(c *Call) bool { return c.Func.Class == function.ClassWide })
	})
}

// isDecimal reports whether e itself may make or use a wide number.
func isDecimal(e Expr) bool {
	if c, ok := e.(*Call); ok && (c.Func == function.Units || c.Func == function.WideText) {
		return true
	}
	switch e.(type) {
	case *Column, *Const, *Param, *Call, *Cast:
		return ownKind(e).Of == column.Decimal
	}
	return false
}

// hasDecimals reports whether UseWideDecimals has anything to look at.
func hasDecimals(n Node) bool {
	isDecimalValues := func(n Node) bool {
		v, ok := n.(*Values)
		return ok && slices.ContainsFunc(v.Kinds, func(k collate.Kind) bool { return k.Of == column.Decimal })
	}
	return anyBound(n, map[Node]bool{}, isDecimalValues, isDecimal)
}

// anyBound reports whether leaf is true for a leaf of a bound plan, or expr for an expression above
// the leaves. It also looks into subqueries.
func anyBound(n Node, seen map[Node]bool, leaf func(Node) bool, expr func(Expr) bool) bool {
	ins := n.Inputs()
	if len(ins) == 0 {
		return leaf(n)
	} else if seen[n] {
		return false
	}
	seen[n] = true
	found := func(e Expr) bool {
		q, ok := e.(*Subquery)
		return expr(e) || ok && (anyBound(q.Plan, seen, leaf, expr) || q.Test != nil && anySubexpr(q.Test, expr))
	}
	return slices.ContainsFunc(Exprs(n), func(e Expr) bool { return anySubexpr(e, found) }) ||
		slices.ContainsFunc(ins, func(in Node) bool { return anyBound(in, seen, leaf, expr) })
}

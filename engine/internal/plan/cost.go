package plan

import (
	"math"

	"github.com/eau2db/eau2/column"
)

// Size returns the number of columns and of subexpressions in a plan. A worker needs about as many
// vectors.
func Size(n Node) int {
	s := WidthOf(n)
	for _, e := range Exprs(n) {
		s += ExprSize(e, nil, math.MaxInt32)
	}
	for _, in := range n.Inputs() {
		s += Size(in)
	}
	return s
}

// ExprSize returns the number of subexpressions of e. If exprs is not nil, each column counts as
// its expression in exprs. size stops soon after it reaches limit.
func ExprSize(e Expr, exprs []Expr, limit int) int {
	n := 1
	switch e := e.(type) {
	case *Column:
		if exprs != nil {
			return ExprSize(exprs[e.Index], nil, limit)
		}
	case *In:
		n += len(e.List) / 8
	case *Call:
		if IsLet(e) {
			n += ExprSize(e.Body, nil, limit)
		}
	}
	for _, c := range Children(e) {
		if n > limit {
			break
		}
		n += ExprSize(c, exprs, limit-n)
	}
	return n
}

// FilterCost returns 0 for conditions that compare a column with constants, 1 for those that look
// it up in a set, 2 for those that compare two columns, and 3 for safe arithmetic. They are cheap,
// cannot fail, and come first.
func FilterCost(e Expr) int {
	plain := func(e Expr) bool {
		switch e.(type) {
		case *Column, *Const:
			return true
		}
		return false
	}
	switch e := e.(type) {
	case *Column, *Const:
		return 0
	case *IsNull:
		if plain(e.X) {
			return 0
		}
	case *In:
		if plain(e.X) {
			if e.Set != nil {
				return 1
			}
			return 0
		}
	case *Call:
		if !e.Func.IsComparison() || !plain(e.Args[0]) || !plain(e.Args[1]) {
			break
		}
		if _, ok := e.Args[1].(*Column); ok {
			return 2
		}
		return 0
	}
	if IsSafeArithmetic(e) {
		return 3
	}
	return MayFail
}

// MayFail is the cost of all other conditions.
const MayFail = 4

// IsSafeArithmetic reports whether e uses no strings and fails for no row, so that no earlier
// condition can be its guard.
func IsSafeArithmetic(e Expr) bool {
	return !AnySubexpr(e, func(e Expr) bool {
		switch e := e.(type) {
		case *Call:
			divides := (e.Func.Name == "%" || e.Func.Name == "DIV") && ConstAt(e, 1).Int > 0
			return !e.Func.IsComparison() && !divides
		case *Cast:
			return e.To != column.Float
		}
		return e.Type() == column.String
	})
}

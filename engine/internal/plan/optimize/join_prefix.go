package optimize

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// PrefixBounds returns the inequalities that follow from a LIKE between the sides of n: a string
// sorts among those that begin as its pattern does. They replace no condition, and the optimizer
// does not count on them, since the patterns may all begin with %.
func PrefixBounds(n *plan.Join) (all []Inequality) {
	width := plan.WidthOf(n.Left)
	for _, c := range plan.Conjuncts(n.On) {
		s, prefix := prefixOf(c)
		if s == nil || plan.Volatile(c) {
			continue
		}
		end := plan.MustCall(function.PrefixEnd, prefix)
		end = plan.OnlyWhere(plan.Operator("<>", end, plan.TextConst("")), end)
		low, spans := Inequality{Left: s, Right: prefix, Greater: true}.bySides(width)
		high, _ := Inequality{Left: s, Right: end, Strict: true, OpenRight: true}.bySides(width)
		if spans {
			all = append(all, low, high)
		}
	}
	const minProbeRows = 32 // fewer are compared with all build rows sooner than these are sorted
	if all != nil && Rows(n.Inputs()[1-buildSide(n)]) < minProbeRows {
		return nil
	}
	return all
}

// prefixOf returns a string, and the text with which it begins if cond is true. Both are nil if
// cond says no such thing.
func prefixOf(cond plan.Expr) (s, prefix plan.Expr) {
	if args := plan.CallOf(function.BuiltIn("STARTS_WITH"), cond); args != nil {
		return args[0], args[1]
	}
	args := plan.CallOf(function.BuiltIn("LIKE"), cond)
	if args == nil || plan.CanFail(cond) {
		return nil, nil
	}
	escape := plan.Expr(plan.TextConst(`\`))
	if len(args) == 3 {
		escape = args[2]
	}
	return args[0], plan.MustCall(function.LikePrefix, args[1], escape)
}

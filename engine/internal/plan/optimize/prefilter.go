package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A condition that can fail stays where the query has it, and raises its errors there. What moves
// down is its prefilter, which computes it without failing.

// prefilter returns a condition that is true where cond is true, fails or warns. It drops nearly
// all other rows.
func prefilter(cond plan.Expr) plan.Expr {
	tried := plan.TypedCall(function.Speculate, plan.BoolType, orFalse(cond))
	return plan.Operator("COALESCE", tried, plan.BoolConst(true))
}

// prefiltered returns the condition whose prefilter e is, or nil.
func prefiltered(e plan.Expr) plan.Expr {
	args := plan.CallOf(function.BuiltIn("COALESCE"), e)
	if len(args) != 2 || !alwaysTrue(args[1]) {
		return nil
	}
	if args = plan.CallOf(function.Speculate, args[0]); args == nil {
		return nil
	}
	inner := plan.CallOf(function.BuiltIn("COALESCE"), args[0])
	if len(inner) == 2 && plan.Equal(inner[1], plan.BoolConst(false)) {
		return inner[0]
	}
	return args[0]
}

// rechecking marks a condition that has a prefilter, and so drops hardly any rows. It returns its
// argument. Optimize leaves no call of it.
var rechecking = &function.Func{Name: "RECHECK", Class: "kind", Usage: "RECHECK(condition)",
	Overloads: []function.Overload{{Args: []column.Type{column.Bool}, Result: column.Bool, Eval: copyBools}}}

func recheck(cond plan.Expr) plan.Expr {
	if isRecheck(cond) {
		return cond
	}
	return plan.TypedCall(rechecking, plan.BoolType, cond)
}

func isRecheck(e plan.Expr) bool { return plan.CallOf(rechecking, e) != nil }

func withoutRecheck(e plan.Expr) plan.Expr {
	if args := plan.CallOf(rechecking, e); args != nil {
		return args[0]
	}
	return e
}

func unmarkRechecks(n plan.Node) plan.Node {
	return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		if !plan.AnySubexpr(e, isRecheck) {
			return e
		}
		return Simplify(plan.Rewrite(e, withoutRecheck))
	})
}

func copyBools(args []*vector.Vec, out *vector.Vec) error {
	copy(out.Bool, args[0].Bool)
	return nil
}

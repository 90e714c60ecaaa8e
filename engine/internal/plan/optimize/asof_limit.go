package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// limitsDistance reports whether cond, a condition of the join, is true for the nearest right row
// if it is for any: a.t - b.t <= 5, for example. The left side has width columns.
func (c asOf) limitsDistance(cond plan.Expr, width int) bool {
	limit := inequality(cond)
	if limit == nil || plan.VariesPerRow(cond) || c.by.Right.Type() == column.String && plan.CallOf(function.Key, c.by.Right) == nil {
		return false
	}
	t := trend{left: withoutKey(c.by.Left), right: plan.Shift(withoutKey(c.by.Right), width), width: width, nearer: 1}
	if c.sign[0] == '<' {
		t.nearer = -1
	}
	if limit.Func.Name[0] == '<' {
		return t.follows(limit.Args[0], -1) && t.follows(limit.Args[1], 1)
	}
	return t.follows(limit.Args[0], 1) && t.follows(limit.Args[1], -1)
}

// withoutKey returns e without what makes it comparable with the other side.
func withoutKey(e plan.Expr) plan.Expr {
	if args := plan.CallOf(function.Key, e); args != nil {
		return withoutKey(args[0])
	}
	if args := plan.CallOf(function.SkipUnplaced.Func, e); args != nil {
		return args[0]
	}
	if c, ok := e.(*plan.Cast); ok && c.To == column.Float && c.X.Type() == column.Int {
		return c.X
	}
	return e
}

// trend finds out how expressions change as the right row of an ASOF join gets nearer.
type trend struct {
	left, right plan.Expr // the sides of the inequality
	width       int       // the number of left columns
	nearer      int       // 1 if right is greater for nearer rows, else -1
}

// follows reports whether e never falls (want is 1), never rises (-1), or stays the same (0).
func (t trend) follows(e plan.Expr, want int) bool {
	e = withoutKey(e)
	if plan.SideOf(e, t.width)&plan.RightSide == 0 {
		return true
	}
	if plan.Equal(e, t.right) {
		return want == t.nearer
	}
	switch e := e.(type) {
	case *plan.Cast:
		return e.To == e.X.Type() && t.follows(e.X, want)
	case *plan.Call:
		if e.Func.Name == "ABS" {
			return want == -1 && t.isDistance(e.Args[0])
		}
		slopes := slopesOf(e)
		for i, x := range e.Args {
			if len(slopes) != len(e.Args) || !t.follows(x, want*slopes[i]) {
				return false
			}
		}
		return true
	}
	return false
}

// isDistance reports whether e is the difference between the sides of the inequality.
func (t trend) isDistance(e plan.Expr) bool {
	c, ok := e.(*plan.Call)
	if !ok || c.Func.Name != "-" || len(c.Args) != 2 {
		return false
	}
	x, y := withoutKey(c.Args[0]), withoutKey(c.Args[1])
	return plan.Equal(x, t.left) && plan.Equal(y, t.right) || plan.Equal(y, t.left) && plan.Equal(x, t.right)
}

// slopesOf returns the function.Func.Slopes of c, or nil if it is not known to be monotonic.
func slopesOf(c *plan.Call) []int {
	if c.Func.Slopes == nil {
		return nil
	}
	args := make([]function.Known, len(c.Args))
	for i, x := range c.Args {
		args[i] = function.Known{Kind: plan.KindOf(x).Of, Text: plan.ConstAt(c, i).Str}
	}
	return c.Func.Slopes(c.Overload, args)
}

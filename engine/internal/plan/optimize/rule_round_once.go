package optimize

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// RoundOnce computes with DECIMALs as with FLOATs, and rounds only the result, where statistics
// show that the errors stay far below its last digit.
func RoundOnce(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		ins := n.Inputs()
		if len(ins) != 1 {
			return n
		}
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
			return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
				args := plan.CallOf(function.Units, e)
				if args == nil {
					return e
				}
				steps := 1
				x := unrounded(args[0], 1, &steps)
				if scale := int(plan.ConstAt(e.(*plan.Call), 1).Int); float64(steps)*magnitude(ins[0], x)*math.Pow10(scale) < function.MaxUnits {
					return plan.Try(plan.MustCall(function.Units, x, args[1]), x)
				}
				return e
			})
		})
	})
}

// unrounded returns e / p without the conversions to and from units in its sums and products. It
// counts their operations in steps.
func unrounded(e plan.Expr, p float64, steps *int) plan.Expr {
	switch c := e.(type) {
	case *plan.Const:
		return &plan.Const{Value: column.Value{Type: column.Float, Valid: c.Value.Valid, Float: c.Value.Float / p}}
	case *plan.Call:
		switch name := c.Func.Name; {
		case c.Func == function.Units && p > 1:
			return unrounded(c.Args[0], 1, steps)
		case name == "+", name == "-", name == "*" && p == 1:
			*steps++
			return plan.WithChildren(c, []plan.Expr{unrounded(c.Args[0], p, steps), unrounded(c.Args[1], p, steps)})
		case c.Func == function.OfUnits:
			return unrounded(c.Args[0], plan.ConstAt(c, 1).Float, steps)
		}
	}
	if p > 1 {
		return plan.Operator("/", e, &plan.Const{Value: column.FloatValue(p)})
	}
	return e
}

// SmallUnits returns the column whose units e is, and how many of them make 1. It returns 0 unless
// the rows of n are so few and small that their precise sum can be rounded in place of each value.
func SmallUnits(n plan.Node, e plan.Expr) (x plan.Expr, unit float64) {
	if args := plan.CallOf(function.Units, e); args != nil && plan.IsColumn(args[0]) {
		b := plan.BoundsOf(n, e)
		if b.Min.Valid && max(-b.Min.Float, b.Max.Float)*float64(plan.MaxRows(n)) < function.MaxUnits {
			return args[0], math.Pow10(int(plan.ConstAt(e.(*plan.Call), 1).Int))
		}
	}
	return nil, 0
}

package eval

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// fused returns the node of a call. Where one kernel can also do the work of an argument, the
// strings of that are never made. Plans do not show this, so they stay the same for all nodes of a
// cluster.
func (c compiler) fused(e *plan.Call) node {
	args := e.Args
	switch {
	case e.Overload.WritesNumbers:
		args = slices.Clone(args)
		for i := 1; i < len(args); i++ {
			if cast, ok := args[i].(*plan.Cast); ok && (cast.X.Type() == column.Int || cast.X.Type() == column.Float) {
				args[i] = cast.X
			}
		}
	case e.Func == function.IntervalPart:
		if n := c.partOfMultiple(e); n != nil {
			return n
		}
	case e.Func.IsComparison():
		if n := c.nestedComparison(e); n != nil {
			return n
		}
	case e.Func == function.BuiltIn("CONCAT"):
		args = c.appendOperands(nil, e)
	case e.Func == function.BuiltIn("LIKE"):
		if inner, ok := args[0].(*plan.Call); ok && inner.Check == function.NoCheck {
			if kernel := function.LikeInCase(inner.Func); kernel != nil {
				return c.call(e, slices.Concat(inner.Args, args[1:]), kernel)
			}
		}
	}
	return c.call(e, args, e.Overload.Kernel())
}

// appendOperands appends the arguments of e, and those of the same function in place of its calls.
func (c compiler) appendOperands(args []plan.Expr, e *plan.Call) []plan.Expr {
	for _, x := range e.Args {
		if inner, ok := x.(*plan.Call); ok && inner.Func == e.Func && inner.Check == function.NoCheck && !c.p.traits(x).constant {
			args = c.appendOperands(args, inner)
		} else {
			args = append(args, x)
		}
	}
	return args
}

// partOfMultiple is a part of a multiple of a constant interval, such as TO_MINUTES(n). It makes
// the texts of the intervals only for a batch that may need a warning.
type partOfMultiple struct {
	part     *call // NULL stands in for its first argument
	multiple *call
	unit     times.Interval
}

// partOfMultiple returns nil unless e, a call of function.IntervalPart, is such a part.
func (c compiler) partOfMultiple(e *plan.Call) *partOfMultiple {
	inner, ok := e.Args[0].(*plan.Call)
	if !ok || len(inner.Args) == 0 {
		return nil
	}
	unit := inner.Func.Time.Counts
	if text, constant := inner.Args[0].(*plan.Const); constant && inner.Func == function.ScaleInterval {
		unit, ok = times.ParseInterval(text.Value.Str)
	}
	if !ok || unit == (times.Interval{}) {
		return nil
	}
	part := c.call(e, []plan.Expr{&plan.Const{Value: column.Null(column.String)}, e.Args[1]}, e.Overload.Kernel())
	return &partOfMultiple{part, c.call(inner, inner.Args, inner.Overload.Kernel()), unit}
}

func (n *partOfMultiple) eval(b *vector.Batch) (_ *vector.Vec, err error) {
	if err := cmp.Or(n.multiple.evalArgs(b), n.part.evalArgs(b)); err != nil {
		return nil, err
	}
	out, factors := &n.part.out, n.multiple.args[len(n.multiple.args)-1]
	out.Reset(column.Int, b.Len())
	out.AddNulls(factors.Null)
	if b.Len() == 0 || function.PartOfMultiples(out.Int, n.unit, factors.Float, n.part.args[1].Text(0)) {
		return out, nil
	}
	if n.part.args[0], err = n.multiple.apply(b); err != nil {
		return nil, err
	}
	return n.part.apply(b)
}

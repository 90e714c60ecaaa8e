package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// isTimeOfDay reports whether all strings of a length are times of day.
func (t scaled) isTimeOfDay() bool { return t.Scale == times.Clocks || t.Scale == times.ShortDurations }

// simplifyLength simplifies a call whose first argument is one of function.LengthText.
func simplifyLength(c *plan.Call) plan.Expr {
	switch t, ok := scaledOf(c.Args[0]); {
	case !ok:
	case c.Func == function.Key && t.hasKeys(c.Args[1]) && sqltype.OfArg(plan.ConstAt(c, 1)).Of == column.Interval:
		return scaled{Scale: times.DurationKeys, Numbers: t.Numbers}.text()
	case c.Func == function.Key && t.hasKeys(c.Args[1]), c.Func.Name == "TIME" && t.isTimeOfDay():
		return plan.WithKind(scaled{Scale: times.Clocks, Numbers: t.Numbers}.text(), c.Kind)
	case c.Func.Name == "HOUR" && t.isTimeOfDay(): // 24:00 has the hour 24
		return plan.Operator("DIV", t.Numbers, plan.IntConst(3600e6))
	case c.Func.ReadsClock() && t.isTimeOfDay() && function.IsIntervalPart(c.Func.Name):
		return plan.IntervalPart(t.Numbers, c.Func.Name)
	case c.Func != function.IntervalPart:
	case slices.Contains([]string{function.LengthPart, function.EpochPart, function.FixedPart}, plan.ConstAt(c, 1).Str):
		return t.Numbers
	case t.Scale == times.Durations:
		return plan.IntervalPart(t.Numbers, plan.ConstAt(c, 1).Str)
	}
	return c
}

// dropSkips removes the calls from skipping that the statistics show to do nothing.
func dropSkips(n plan.Node) plan.Node {
	in := n
	if _, join := n.(*plan.Join); !join && len(n.Inputs()) == 1 {
		in = n.Inputs()[0]
	}
	return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
			if c, ok := e.(*plan.Call); ok && function.SkipOf(c.Func) != nil && plan.OnlyTimes(in, c.Args[0]) {
				return c.Args[0]
			}
			return e
		})
	})
}

// skip is skipping for the numbers of times.
func (t scaled) skip(s *function.Skip) plan.Expr {
	less, _ := t.checked(s.Check).to(t.Without(s.Drops))
	less.Code = t.Code
	return less.text()
}

// simplifyTimeTexts returns a call of function.WriteTimes or ReadTimes without that function, if
// its times are numbers.
func simplifyTimeTexts(c *plan.Call) plan.Expr {
	t, ok := scaledOf(c.Args[0])
	of, _ := sqltype.DecodeType(plan.ConstAt(c, 1).Str)
	texts, err := function.NewTimeTexts(plan.ConstAt(c, 2).Str, function.TimeStyle(plan.ConstAt(c, 3).Int))
	if !ok || err != nil || !t.Whole() {
		return c
	}
	if c.Func == function.ReadTimes {
		if texts.ReadsAsIs(t.Scale, of.Kind) {
			return c.Args[0]
		}
		return c
	}
	unit := t.Unit
	if of.Of == column.Date {
		unit = times.Day
	}
	if form, ok := texts.WrittenForm(t.Scale, of.Kind); ok {
		if t, ok = t.to(t.In(unit, form).WithOddOf(t.Scale)); ok {
			return plan.WithKind(t.text(), c.Kind)
		}
	}
	return c
}

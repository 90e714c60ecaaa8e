package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
)

// Infinities have numbers just outside the times of their scale. A date function takes the numbers
// of the finite times, and a CASE gives the few other rows their results.

// isInfinite reports whether e formats times among which there are infinities.
func isInfinite(e plan.Expr) bool {
	t, ok := scaledOf(e)
	return ok && t.Infinite()
}

// aroundInfinities returns c, a date function of which some argument isInfinite, as one of numbers.
// It returns nil if that is not possible.
func aroundInfinities(c *plan.Call) plan.Expr {
	if !isRepeatable(c.Args...) {
		return nil
	}
	finite, rare := *c, *c
	finite.Args, rare.Args = slices.Clone(c.Args), slices.Clone(c.Args)
	var isRare, present []plan.Expr
	var odd []scaled
	for i, x := range c.Args {
		t, ok := scaledOf(x)
		if !ok || !t.HasOdd() {
			rare.Args[i] = plan.Silent(x)
			present = append(present, Simplify(&plan.IsNull{X: rare.Args[i], Negate: true}))
			continue
		}
		only, _ := t.to(t.Without(func(string) bool { return true }))
		only.Code, t.Numbers = t.Code, plan.Silent(t.Numbers)
		finite.Args[i], rare.Args[i] = only.text(), firstOf(t.text()) // no rule looks into that
		isRare = append(isRare, plan.Operator("<", t.Numbers, plan.IntConst(t.Lo)), plan.Operator(">", t.Numbers, plan.IntConst(t.Hi)))
		odd = append(odd, t)
	}
	fast := simplifyScaled(&finite)
	if fast == plan.Expr(&finite) {
		return nil
	}
	result, isTime := scaledOf(fast)
	if !isTime {
		return firstOf(fast, caseOf(plan.When{Cond: plan.Or(isRare...), Then: &rare}))
	}
	if !c.Func.Time.KeepsInfinity || len(odd) > 1 || !result.Whole() {
		return nil
	}
	return result.withInfinitiesOf(odd[0], present)
}

// withInfinitiesOf returns t with the infinities of an argument, in the rows that meet some
// conditions. It returns nil if that has other strings, too.
func (t scaled) withInfinitiesOf(arg scaled, conds []plan.Expr) plan.Expr {
	if t.Scale = t.WithOddOf(arg.Scale); t.Scale == nil {
		return nil
	}
	var whens []plan.When
	for _, name := range slices.Concat(arg.Below, arg.Above) {
		if times.Infinity(name) != name || name == "" {
			return nil
		}
		from, _ := arg.Number(name)
		to, _ := t.Number(name)
		is := plan.And(append([]plan.Expr{plan.Operator("=", arg.Numbers, plan.IntConst(from))}, conds...)...)
		whens = append(whens, plan.When{Cond: Simplify(is), Then: plan.IntConst(to)})
	}
	t.Numbers = firstOf(t.Numbers, caseOf(whens...))
	return t.text()
}

// firstOf returns a COALESCE that plans and warnings show as its first argument.
func firstOf(es ...plan.Expr) plan.Expr {
	c := plan.MustCall(function.Coalesce, es...).(*plan.Call)
	c.Implicit = true
	return c
}

// caseOf returns a CASE without an ELSE.
func caseOf(whens ...plan.When) plan.Expr {
	t := whens[0].Then.Type()
	return &plan.Case{Whens: whens, Else: &plan.Const{Value: column.Null(t)}, T: t}
}

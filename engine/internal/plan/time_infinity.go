package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/times"
)

// Infinities have numbers just outside the times of their scale. A date function takes the numbers
// of the finite times, and a CASE gives the few other rows their results.

// isInfinite reports whether e formats times among which there are infinities.
func isInfinite(e Expr) bool {
	t, ok := scaledOf(e)
	return ok && t.Infinite()
}

// aroundInfinities returns c, a date function of which some argument isInfinite, as one of numbers.
// It returns nil if that is not possible.
func aroundInfinities(c *Call) Expr {
	if !isRepeatable(c.Args...) {
		return nil
	}
	finite, rare := *c, *c
	finite.Args, rare.Args = slices.Clone(c.Args), slices.Clone(c.Args)
	var isRare, present []Expr
	var odd []scaled
	for i, x := range c.Args {
		t, ok := scaledOf(x)
		if !ok || !t.HasOdd() {
			rare.Args[i] = silent(x)
			present = append(present, Simplify(&IsNull{X: rare.Args[i], Negate: true}))
			continue
		}
		only, _ := t.to(t.Without(func(string) bool { return true }))
		only.code, t.n = t.code, silent(t.n)
		finite.Args[i], rare.Args[i] = only.text(), firstOf(t.text()) // no rule looks into that
		isRare = append(isRare, Operator("<", t.n, IntConst(t.Lo)), Operator(">", t.n, IntConst(t.Hi)))
		odd = append(odd, t)
	}
	fast := simplifyScaled(&finite)
	if fast == Expr(&finite) {
		return nil
	}
	result, isTime := scaledOf(fast)
	if !isTime {
		return firstOf(fast, caseOf(When{Or(isRare...), &rare}))
	}
	if !c.Func.Time.KeepsInfinity || len(odd) > 1 || !result.Whole() {
		return nil
	}
	return result.withInfinitiesOf(odd[0], present)
}

// withInfinitiesOf returns t with the infinities of an argument, in the rows that meet some
// conditions. It returns nil if that has other strings, too.
func (t scaled) withInfinitiesOf(arg scaled, conds []Expr) Expr {
	if t.Scale = t.WithOddOf(arg.Scale); t.Scale == nil {
		return nil
	}
	var whens []When
	for _, name := range slices.Concat(arg.Below, arg.Above) {
		if times.Infinity(name) != name || name == "" {
			return nil
		}
		from, _ := arg.Number(name)
		to, _ := t.Number(name)
		is := And(append([]Expr{Operator("=", arg.n, IntConst(from))}, conds...)...)
		whens = append(whens, When{Simplify(is), IntConst(to)})
	}
	t.n = firstOf(t.n, caseOf(whens...))
	return t.text()
}

// firstOf returns a COALESCE that plans and warnings show as its first argument.
func firstOf(es ...Expr) Expr {
	c := MustCall(function.Coalesce, es...).(*Call)
	c.Implicit = true
	return c
}

// caseOf returns a CASE without an ELSE.
func caseOf(whens ...When) Expr {
	t := whens[0].Then.Type()
	return &Case{Whens: whens, Else: &Const{Value: column.Null(t)}, T: t}
}

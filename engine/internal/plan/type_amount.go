package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// fromAmount returns the numbers of amounts as a type other than STRING.
func fromAmount(e Expr, to column.Type) Expr {
	number := sqltype.Type{Storage: column.Float}
	if to == column.Int {
		number.Storage = to
	}
	return Convert(TypedCall(function.AmountOf, number, e, TypeArg(TypeOf(e))), to)
}

// equalityKinds returns the kinds by which es are tested for equality, given those for their order.
// Next to a number only the numbers count. Else codes are equal if their texts are, and a text
// next to an amount needs the same currency, unless it is a constant without one.
func equalityKinds(kinds []sqltype.Kind, es []Expr) []sqltype.Kind {
	if slices.ContainsFunc(es, func(e Expr) bool { return e.Type() != column.String && !IsAlwaysNull(e) }) {
		return kinds
	}
	if !slices.ContainsFunc(kinds, func(k sqltype.Kind) bool { return !k.IsCode() }) {
		return nil
	}
	amounts, bare := 0, false
	for _, e := range es {
		c, ok := e.(*Const)
		if KindOf(e).Of != column.NoKind {
			amounts++
		} else if ok {
			a, ok := sqltype.ParseAmount(c.Value.Str, 0)
			bare = bare || ok && a.Unit == ""
		}
	}
	for i := range kinds {
		kinds[i].Units = kinds[i].Of == column.Amount && amounts == 1 && !bare
	}
	return kinds
}

// AddsAmounts reports whether a adds up amounts, which may have several currencies.
func AddsAmounts(a Agg) bool { return addedAmounts(a) != nil }

// addedAmounts returns the amounts that a adds up, or nil.
func addedAmounts(a Agg) Expr {
	if !a.Func.Adds {
		return nil
	}
	x := a.Args[0]
	if args := CallOf(function.AsDecimal, x); args != nil {
		x = args[0]
	}
	if args := CallOf(function.AmountOf, x); args != nil && a.T == column.Float {
		return args[0]
	}
	return nil
}

// withOneUnit returns sum, a column of g that adds up amounts, so that it warns of groups with
// several currencies. It adds the aggregates for that to g.
func withOneUnit(g *Aggregate, sum, amounts Expr) Expr {
	args := []Expr{sum}
	for _, f := range []*aggregate.Func{aggregate.Min, aggregate.Max} {
		args = append(args, &Column{Index: len(g.Names), Name: amounts.String(), T: column.String})
		g.Aggs = append(g.Aggs, Agg{Func: f, Args: []Expr{MustCall(function.UnitOf, amounts)}, T: column.String})
		g.Names = append(g.Names, amounts.String())
	}
	return TypedCall(function.OneUnit, TypeOf(sum), args...)
}

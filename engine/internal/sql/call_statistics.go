package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// formula writes a function with others. After an error, its methods return NULL. Only aggregates
// need the fields before err.
type formula struct {
	b        *binder
	sc       *scope
	tok      int
	distinct bool
	err      error
}

// statistic binds g if it is one of the statistical aggregates that need more than their state, and
// else returns nil.
func (b *binder) statistic(g plan.Agg, tok int, sc *scope) (x plan.Expr, err error) {
	f := &formula{b: b, sc: sc, tok: tok, distinct: g.Distinct}
	switch g.Func {
	case aggregate.ApproxTopK:
		return b.mostFrequent(g.Args[0], g.Args[1], tok, sc)
	case aggregate.Entropy:
		x = f.call("COALESCE", f.of(aggregate.Entropy, plan.KeyOf(g.Args[0])), plan.FloatConst(0))
	case aggregate.GeoMean:
		x = f.geometricMean(asFloat(g.Args[0]))
	case aggregate.WeightedAvg:
		value, weight := asFloat(g.Args[0]), asFloat(g.Args[1])
		x = f.call("/", f.of(aggregate.Sum, f.call("*", value, weight)), f.of(aggregate.Sum, beside(value, weight)))
	case aggregate.RegrAvgX, aggregate.RegrAvgY, aggregate.RegrCount, aggregate.RegrIntercept, aggregate.RegrR2, aggregate.RegrSlope,
		aggregate.RegrSXX, aggregate.RegrSXY, aggregate.RegrSYY:
		x = f.regression(g.Func, asFloat(g.Args[0]), asFloat(g.Args[1]))
	}
	return x, f.err
}

// geometricMean is 0 if a value is 0. For a negative value it is the NULL of its logarithm, which
// has a warning.
func (f *formula) geometricMean(x plan.Expr) plan.Expr {
	zero, least := plan.FloatConst(0), f.of(aggregate.Min, x)
	mean := f.call("EXP", f.of(aggregate.Avg, f.call("LN", plan.OnlyWhere(f.call(">", x, zero), x))))
	whens := []plan.When{{Cond: f.call(">", least, zero), Then: mean}, {Cond: f.call("=", least, zero), Then: zero}}
	return &plan.Case{Whens: whens, Else: f.call("LN", least), T: column.Float}
}

// regression returns one of the functions of a least-squares line.
func (f *formula) regression(which *aggregate.Func, y, x plan.Expr) plan.Expr {
	pairedX, pairedY := beside(y, x), beside(x, y)
	times := func(mean plan.Expr) plan.Expr { return f.call("*", f.of(aggregate.Count, pairedX), mean) }
	// The variance of equal FLOATs may have a rounding error in place of 0.
	varies := func(x plan.Expr) plan.Expr { return f.call("<", f.of(aggregate.Min, x), f.of(aggregate.Max, x)) }
	slope := func() plan.Expr {
		return plan.OnlyWhere(varies(pairedX), f.call("/", f.of(aggregate.CovarPop, pairedY, pairedX), f.of(aggregate.VarPop, pairedX)))
	}
	switch which {
	case aggregate.RegrAvgX:
		return f.of(aggregate.Avg, pairedX)
	case aggregate.RegrAvgY:
		return f.of(aggregate.Avg, pairedY)
	case aggregate.RegrSXX:
		return times(f.of(aggregate.VarPop, pairedX))
	case aggregate.RegrSYY:
		return times(f.of(aggregate.VarPop, pairedY))
	case aggregate.RegrSXY:
		return times(f.of(aggregate.CovarPop, pairedY, pairedX))
	case aggregate.RegrSlope:
		return slope()
	case aggregate.RegrIntercept:
		return f.call("-", f.of(aggregate.Avg, pairedY), f.call("*", slope(), f.of(aggregate.Avg, pairedX)))
	case aggregate.RegrR2:
		r := f.of(aggregate.Corr, pairedY, pairedX)
		return plan.OnlyWhere(varies(pairedX), f.call("IF", varies(pairedY), f.call("*", r, r), plan.FloatConst(1)))
	}
	return f.of(aggregate.Count, pairedX)
}

// of returns the result of an aggregate.
func (f *formula) of(a *aggregate.Func, args ...plan.Expr) (x plan.Expr) {
	if f.err == nil {
		x, f.err = f.b.addAggregate(plan.Agg{Func: a, Args: args, Distinct: f.distinct && !a.Idempotent}, f.tok, f.sc)
	}
	return f.orNull(x)
}

// call returns a call of a built-in function, as the standard dialect computes it.
func (f *formula) call(name string, args ...plan.Expr) (x plan.Expr) {
	if f.err == nil {
		x, f.err = plan.Apply(function.BuiltIn(name), args...)
	}
	return f.orNull(x)
}

func (f *formula) orNull(x plan.Expr) plan.Expr {
	if f.err != nil {
		return &plan.Const{Value: column.Null(column.Float)}
	}
	return x
}

// beside returns x in the rows in which other is not NULL.
func beside(other, x plan.Expr) plan.Expr {
	return plan.OnlyWhere(&plan.IsNull{X: other, Negate: true}, x)
}

// asFloat returns a number as a FLOAT that is no DECIMAL.
func asFloat(x plan.Expr) plan.Expr {
	return plan.Inexact(plan.Convert(plan.AsNumber(x), column.Float))
}

// mostFrequent binds APPROX_TOP_K(x, k).
func (b *binder) mostFrequent(x, k plan.Expr, tok int, sc *scope) (plan.Expr, error) {
	var n column.Value
	if isConstant(k) {
		n, _ = eval.Constant(k)
	}
	if n.Type != column.Int || !n.Valid || n.Int < 1 || n.Int > aggregate.MaxRows {
		return nil, b.Errorf(tok, "", "the k of %s must be a whole number from 1 to %d", aggregate.ApproxTopK.Usage, aggregate.MaxRows)
	}
	element := plan.AsJSON(x)
	nested := &plan.Const{Value: column.BoolValue(plan.TypeOf(element).IsNested())}
	list, err := b.addAggregate(plan.Agg{Func: aggregate.MostFrequent, Args: []plan.Expr{element, &plan.Const{Value: n}, nested}}, tok, sc)
	if err != nil {
		return nil, err
	}
	return plan.WithKind(list, sqltype.ListOf(plan.PartType(element)).Kind), nil
}

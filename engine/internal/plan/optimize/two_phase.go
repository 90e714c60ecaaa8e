package optimize

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// TwoPhase returns the result of g as a two-phase aggregation, or nil if that is not possible. add
// must compute an aggregate in the first phase, apply merge to its results in the second, and
// return the result of that.
func TwoPhase(g plan.Agg, add func(first plan.Agg, merge *aggregate.Func) plan.Expr) plan.Expr {
	if g.Distinct {
		return nil
	}
	if g.Func.Composes {
		return add(g, g.Func)
	}
	switch g.Func {
	case aggregate.Count:
		return plan.Operator("COALESCE", add(g, aggregate.Sum), plan.IntConst(0))
	case aggregate.Avg:
		args := []plan.Expr{plan.Convert(g.Args[0], column.Float)}
		sum := add(plan.Agg{Func: aggregate.Sum, Args: args, T: column.Float, Label: g.Label}, aggregate.Sum)
		return mean(sum, add(plan.Agg{Func: aggregate.Count, Args: g.Args, T: column.Int}, aggregate.Sum))
	}
	return nil
}

// mean returns sum / count. That of a DECIMAL is rounded only once, as its AVG is.
func mean(sum, count plan.Expr) plan.Expr {
	if k := plan.DeclaredKind(sum); k.Of == column.Decimal && k.Scale > 0 {
		one := &plan.Const{Value: plan.LiteralValue(decimal.OfInt(1).Shift(int(k.Scale)))}
		sum, count = plan.ApplyDecimal(plan.LookupFunc("*"), []plan.Expr{sum, one}), plan.Operator("*", count, one)
	}
	return plan.Operator("/", sum, count)
}

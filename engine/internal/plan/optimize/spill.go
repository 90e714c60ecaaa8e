package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// This file rewrites operators whose rows do not fit in memory. Package exec does so while a query
// runs, so no rule sees the results.

// reduction is a way to pre-aggregate the values of a group.
type reduction uint8

const (
	notReduced reduction = iota
	toDistinct           // each distinct tuple once
	toCounts             // each distinct value with its count, in ascending order
	toQuantile           // the result in one row, and NULL in the others
)

func reductionOf(g plan.Agg) reduction {
	switch {
	case g.Distinct && !g.Func.Idempotent && !g.Func.Ordered && len(g.Args) > 0:
		return toDistinct
	case g.Func == aggregate.Mode:
		return toCounts
	case g.Func == aggregate.Quantile:
		return toQuantile
	}
	return notReduced
}

// CanSplitAggregate reports whether Split makes the groups of n smaller.
func CanSplitAggregate(n *plan.Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(g plan.Agg) bool { return reductionOf(g) != notReduced })
}

// branch is an input of the Union that Split makes.
type branch struct {
	reduction
	of   []plan.Expr // the arguments that it reduces
	rows plan.Node
	cols []plan.Expr // over rows: the keys first
	own  map[int]plan.Expr
}

// SplitAggregate returns n over a Union. Operators in its inputs keep the values that DISTINCT,
// MODE and quantiles need, and these can spill however large a group is. Each input reads that of
// n, and has NULLs for the arguments of the others, which aggregates ignore.
func SplitAggregate(n *plan.Aggregate) *plan.Aggregate {
	var branches []*branch
	var empty []plan.Expr // a NULL for each column after the keys
	keys := len(n.Keys)
	out := &plan.Aggregate{Names: n.Names}
	for i, k := range n.Keys {
		out.Keys = append(out.Keys, plan.ColumnFor(k, i, n.Names[i]))
	}
	for _, g := range n.Aggs {
		r := reductionOf(g)
		i := slices.IndexFunc(branches, func(b *branch) bool { return b.reduction == r && (r == notReduced || plan.EqualAll(b.of, g.Args)) })
		if i < 0 {
			i, branches = len(branches), append(branches, branchOf(n, r, g.Args))
		}
		b := branches[i]
		switch values := b.cols[keys:]; {
		case r == toDistinct:
			g = plan.Agg{Func: g.Func, Args: values, Param: g.Param, K: g.K, T: g.T, Label: g.Label}
		case r == toCounts:
			g = plan.Agg{Func: aggregate.ArgMax, Args: values, T: g.T}
		case r == toQuantile:
			g = plan.Agg{Func: aggregate.Max, Args: []plan.Expr{quantileIn(values, g.Param)}, T: g.T}
		case len(g.Args) == 0:
			g.Args, g.Distinct = []plan.Expr{plan.BoolConst(true)}, false
		}
		moved := plan.MapExprs(&plan.Aggregate{Aggs: []plan.Agg{g}}, func(e plan.Expr) plan.Expr {
			b.own[len(empty)], empty = e, append(empty, &plan.Const{Value: column.Null(e.Type())})
			return plan.ColumnFor(e, keys+len(empty)-1, e.String())
		})
		out.Aggs = append(out.Aggs, moved.(*plan.Aggregate).Aggs[0])
	}
	all := &plan.Union{}
	for _, b := range branches {
		args := slices.Clone(empty)
		for i, e := range b.own {
			args[i] = e
		}
		all.Ins = append(all.Ins, selectColumns(b.rows, b.cols[:keys], args))
	}
	out.Input = all
	return out
}

// branchOf returns the rows of n's input, reduced for an aggregate of args.
func branchOf(n *plan.Aggregate, r reduction, args []plan.Expr) *branch {
	b, keys := &branch{reduction: r, of: args, rows: n.Input, cols: n.Keys, own: map[int]plan.Expr{}}, len(n.Keys)
	groups := &plan.Aggregate{Input: n.Input, Keys: slices.Concat(n.Keys, args)}
	groups.Names = make([]string, len(groups.Keys))
	count := plan.Agg{Func: aggregate.Count, T: column.Int}
	switch r {
	case notReduced:
		return b
	case toDistinct:
		b.rows = groups
	case toCounts:
		groups.Aggs, groups.Names = []plan.Agg{count}, append(groups.Names, count.String())
		b.rows = &plan.Sort{Input: groups, Keys: []plan.SortKey{{Expr: plan.ColumnsOf(groups)[keys]}}, Limit: -1}
	case toQuantile:
		in := selectColumns(n.Input, n.Keys, []plan.Expr{plan.Convert(args[0], column.Float)})
		cols := plan.ColumnsOf(in)
		x := cols[keys]
		count.Args = []plan.Expr{x}
		b.rows = &plan.Window{Input: in, Partition: cols[:keys], Order: []plan.SortKey{{Expr: x}}, Calls: []plan.WindowCall{
			{Agg: plan.Agg{Func: aggregate.Lead, Args: []plan.Expr{x, plan.IntConst(1)}, T: column.Float}, Frame: plan.DefaultFrame},
			{Agg: count, Frame: plan.Frame{Unit: plan.ByRows, From: plan.DefaultFrame.From}},
			{Agg: count, Frame: plan.Frame{From: plan.DefaultFrame.From, To: plan.Bound{Offset: plan.Unbounded}}},
		}}
	}
	b.cols = plan.ColumnsOf(b.rows)
	return b
}

// quantileIn returns the quantile p in the row at which it lies, and NULL in the others. It
// computes as aggregate.Interpolate does. cols are a value, the next one, the number of the value
// in their order, and the number of all.
func quantileIn(cols []plan.Expr, p float64) plan.Expr {
	float := func(x float64) plan.Expr { return &plan.Const{Value: column.FloatValue(x)} }
	minus := func(x, y plan.Expr) plan.Expr { return plan.Operator("-", x, y) }
	times := func(x, y plan.Expr) plan.Expr { return plan.Operator("*", x, y) }
	lo, hi, one, half := cols[0], cols[1], float(1), float(0.5)
	part := minus(times(float(p), minus(cols[3], one)), minus(cols[2], one))
	return &plan.Case{T: column.Float, Else: plan.Operator("+", lo, times(minus(hi, lo), part)), Whens: []plan.When{
		{Cond: plan.Or(plan.Operator("<", part, float(0)), plan.Operator(">=", part, one)), Then: &plan.Const{Value: column.Null(column.Float)}},
		{Cond: plan.Operator("=", part, float(0)), Then: lo},
		{Cond: plan.Operator(">", minus(times(hi, half), times(lo, half)), float(math.MaxFloat64/2)),
			Then: plan.Operator("+", times(lo, minus(one, part)), times(hi, part))},
	}}
}

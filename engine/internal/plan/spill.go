package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// This file rewrites operators whose rows do not fit in memory. Package exec does so while a query
// runs, so no rule sees the results.

// Numbered returns the rows of n with one more column: their numbers, from 1.
func Numbered(n Node) *Window {
	number := WindowCall{Agg: Agg{Func: aggregate.RowNumber, T: column.Int}, Frame: DefaultFrame}
	return &Window{Input: n, Calls: []WindowCall{number}}
}

// Widened returns n over sides that have further columns after their own.
func (n *Join) Widened(left, right Node) Node {
	width := WidthOf(n.Left)
	return MapExprs(n, func(e Expr) Expr { return makeRoom(e, width, WidthOf(left)-width) }).WithInputs([]Node{left, right})
}

// OverColumns returns n, an operator with one input, with only columns and constants as its
// expressions. Its new input computes first, and then what n needs.
func OverColumns(n Node, first []Expr) (Node, *Project) {
	p := &Project{Input: n.Inputs()[0], Exprs: slices.Clip(first)}
	for _, e := range first {
		p.Names = append(p.Names, e.String())
	}
	n = MapExprs(n, func(e Expr) Expr {
		if _, ok := e.(*Const); ok {
			return e
		}
		i := IndexOf(p.Exprs, e)
		if i < 0 {
			i, p.Exprs, p.Names = len(p.Exprs), append(p.Exprs, e), append(p.Names, e.String())
		}
		return ColumnFor(e, i, p.Names[i])
	})
	return n.WithInputs([]Node{p}), p
}

// IndexOf returns the index of the first of es that equals e, or -1.
func IndexOf(es []Expr, e Expr) int {
	return slices.IndexFunc(es, func(x Expr) bool { return Equal(x, e) })
}

// reduction is a way to pre-aggregate the values of a group.
type reduction uint8

const (
	notReduced reduction = iota
	toDistinct           // each distinct tuple once
	toCounts             // each distinct value with its count, in ascending order
	toQuantile           // the result in one row, and NULL in the others
)

func reductionOf(g Agg) reduction {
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

// Splits reports whether Split makes the groups of n smaller.
func (n *Aggregate) Splits() bool {
	return slices.ContainsFunc(n.Aggs, func(g Agg) bool { return reductionOf(g) != notReduced })
}

// branch is an input of the Union that Split makes.
type branch struct {
	reduction
	of   []Expr // the arguments that it reduces
	rows Node
	cols []Expr // over rows: the keys first
	own  map[int]Expr
}

// Split returns n over a Union. Operators in its inputs keep the values that DISTINCT, MODE and
// quantiles need, and these can spill however large a group is. Each input reads that of n, and has
// NULLs for the arguments of the others, which aggregates ignore.
func (n *Aggregate) Split() *Aggregate {
	var branches []*branch
	var empty []Expr // a NULL for each column after the keys
	keys := len(n.Keys)
	out := &Aggregate{Names: n.Names}
	for i, k := range n.Keys {
		out.Keys = append(out.Keys, ColumnFor(k, i, n.Names[i]))
	}
	for _, g := range n.Aggs {
		r := reductionOf(g)
		i := slices.IndexFunc(branches, func(b *branch) bool { return b.reduction == r && (r == notReduced || equalAll(b.of, g.Args)) })
		if i < 0 {
			i, branches = len(branches), append(branches, n.branch(r, g.Args))
		}
		b := branches[i]
		switch values := b.cols[keys:]; {
		case r == toDistinct:
			g = Agg{Func: g.Func, Args: values, Param: g.Param, K: g.K, T: g.T, Label: g.Label}
		case r == toCounts:
			g = Agg{Func: aggregate.ArgMax, Args: values, T: g.T}
		case r == toQuantile:
			g = Agg{Func: aggregate.Max, Args: []Expr{quantileIn(values, g.Param)}, T: g.T}
		case len(g.Args) == 0:
			g.Args, g.Distinct = []Expr{boolean(true)}, false
		}
		moved := MapExprs(&Aggregate{Aggs: []Agg{g}}, func(e Expr) Expr {
			b.own[len(empty)], empty = e, append(empty, &Const{Value: column.Null(e.Type())})
			return ColumnFor(e, keys+len(empty)-1, e.String())
		})
		out.Aggs = append(out.Aggs, moved.(*Aggregate).Aggs[0])
	}
	all := &Union{}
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

// branch returns the rows of n's input, reduced for an aggregate of args.
func (n *Aggregate) branch(r reduction, args []Expr) *branch {
	b, keys := &branch{reduction: r, of: args, rows: n.Input, cols: n.Keys, own: map[int]Expr{}}, len(n.Keys)
	groups := &Aggregate{Input: n.Input, Keys: slices.Concat(n.Keys, args)}
	groups.Names = make([]string, len(groups.Keys))
	count := Agg{Func: aggregate.Count, T: column.Int}
	switch r {
	case notReduced:
		return b
	case toDistinct:
		b.rows = groups
	case toCounts:
		groups.Aggs, groups.Names = []Agg{count}, append(groups.Names, count.String())
		b.rows = &Sort{Input: groups, Keys: []SortKey{{Expr: ColumnsOf(groups)[keys]}}, Limit: -1}
	case toQuantile:
		in := selectColumns(n.Input, n.Keys, []Expr{Convert(args[0], column.Float)})
		cols := ColumnsOf(in)
		x := cols[keys]
		count.Args = []Expr{x}
		b.rows = &Window{Input: in, Partition: cols[:keys], Order: []SortKey{{Expr: x}}, Calls: []WindowCall{
			{Agg: Agg{Func: aggregate.Lead, Args: []Expr{x, IntConst(1)}, T: column.Float}, Frame: DefaultFrame},
			{Agg: count, Frame: Frame{Unit: ByRows, From: DefaultFrame.From}},
			{Agg: count, Frame: Frame{From: DefaultFrame.From, To: Bound{Offset: Unbounded}}},
		}}
	}
	b.cols = ColumnsOf(b.rows)
	return b
}

// quantileIn returns the quantile p in the row at which it lies, and NULL in the others. It
// computes as aggregate.Interpolate does. cols are a value, the next one, the number of the value
// in their order, and the number of all.
func quantileIn(cols []Expr, p float64) Expr {
	float := func(x float64) Expr { return &Const{Value: column.FloatValue(x)} }
	minus := func(x, y Expr) Expr { return Operator("-", x, y) }
	times := func(x, y Expr) Expr { return Operator("*", x, y) }
	lo, hi, one, half := cols[0], cols[1], float(1), float(0.5)
	part := minus(times(float(p), minus(cols[3], one)), minus(cols[2], one))
	return &Case{T: column.Float, Else: Operator("+", lo, times(minus(hi, lo), part)), Whens: []When{
		{Or(Operator("<", part, float(0)), Operator(">=", part, one)), &Const{Value: column.Null(column.Float)}},
		{Operator("=", part, float(0)), lo},
		{Operator(">", minus(times(hi, half), times(lo, half)), float(math.MaxFloat64/2)), Operator("+", times(lo, minus(one, part)), times(hi, part))},
	}}
}

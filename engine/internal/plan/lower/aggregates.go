package lower

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func (w *widener) aggregate(n *plan.Aggregate, in relation) relation {
	s, a := w.over(in.cols), &plan.Aggregate{Input: in.node, Names: slices.Clone(n.Names[:len(n.Keys)])}
	var cols []number
	for i, e := range n.Keys {
		key := s.number(e).asColumn()
		a.Keys = append(a.Keys, key.x)
		key.x = plan.ColumnFor(key.x, i, n.Names[i])
		cols = append(cols, key)
	}
	var index plan.Index
	for _, written := range n.Aggs {
		add := func(g plan.Agg) plan.Expr {
			isPart := written.Func == aggregate.Avg && g.Func != aggregate.Avg
			at := -1
			if !sameAgg(g, written) {
				at = index.Agg(a.Aggs, g)
			}
			if at < 0 {
				name := n.Names[len(cols)]
				if isPart {
					name = strings.TrimPrefix(g.String(), "DECIMAL ")
				}
				at, a.Aggs, a.Names = len(a.Aggs), append(a.Aggs, g), append(a.Names, name)
			}
			return plan.NewColumn(len(a.Keys)+at, a.Names[len(a.Keys)+at], sqltype.NewType(g.T, g.Kind()))
		}
		cols = append(cols, aggregator{s, rowsOf(n.Input), add}.result(written))
	}
	if a.Input == n.Input && slices.Equal(a.Keys, n.Keys) && slices.EqualFunc(a.Aggs, n.Aggs, sameAgg) {
		a = n
	}
	return computed(a, cols, n.Names)
}

func rowsOf(n plan.Node) func() float64 {
	return once(func() float64 { return float64(plan.MaxRows(n)) })
}

func sameAgg(a, b plan.Agg) bool {
	return a.Func == b.Func && slices.Equal(a.Args, b.Args) && slices.Equal(a.OrderBy, b.OrderBy)
}

// aggregator lowers the aggregates of groups, of frames, or of the elements of a list.
type aggregator struct {
	rowScope
	rows func() float64           // returns a limit for the rows of one result
	add  func(plan.Agg) plan.Expr // computes a lowered aggregate, and returns its result
}

// of computes f of x in place of g.
func (a aggregator) of(g plan.Agg, f *aggregate.Func, x plan.Expr) plan.Expr {
	g.Func, g.Args, g.T, g.As = f, []plan.Expr{x}, f.Types[x.Type()], sqltype.Kind{}
	return a.add(g)
}

// result returns the result of g.
func (a aggregator) result(g plan.Agg) number {
	f, args, n := g.Func, a.numbers(g.Args), plain(&plan.Column{T: g.T, Kind: g.Kind()})
	g.OrderBy = a.sortKeys(g.OrderBy)
	switch {
	case f.User:
	case f.Counts || f.Position:
		n.bound = a.rows
	case f.Picks():
		n = args[0].asColumn()
		g.T = n.x.Type()
	case f == aggregate.Sum:
		return a.sum(g, args[0])
	case aggregate.WideBitwise[f.Name] != nil && args[0].wide:
		return n.with(a.of(g, aggregate.WideBitwise[f.Name], args[0].key()), 0)
	case f == aggregate.Avg && (hasScale(kindOf(g.Args[0])) || args[0].wide && args[0].isHuge()):
		return a.mean(g, args[0])
	case (f == aggregate.Quantile || f == aggregate.Mad) && g.Kind().Of == column.Decimal:
		return a.quantile(g, args[0])
	case f == aggregate.Avg || f == aggregate.Quantile:
		n.bound = args[0].most
	default:
		if wide, ok := collecting(g, args); ok {
			return plain(a.add(wide))
		}
		n.short = f == aggregate.Collect
	}
	g.Args = arguments(g, args)
	n.x = a.add(g)
	return n
}

// arguments returns the arguments of an aggregate that does not calculate with all digits.
func arguments(g plan.Agg, args []number) []plan.Expr {
	f, xs := g.Func, make([]plan.Expr, len(args))
	for i, x := range args {
		compares := f.Counts || f.Picks() && (i == 0 || !f.WindowOnly())
		switch {
		case !x.wide, f == aggregate.Count && !g.Distinct:
			xs[i] = x.x
		case f.User:
			xs[i] = x.narrowed()
		case compares, i == 1 && (f == aggregate.MinN || f == aggregate.MaxN):
			xs[i] = x.comparable().x
		case f.Types[column.Int] == column.Float && x.storage == column.Int:
			xs[i] = x.as(function.WideNearest)
		case f.Types[column.Float] == column.Float:
			xs[i] = x.nearest()
		default:
			xs[i] = x.narrowed()
		}
	}
	return xs
}

// sum returns the SUM g of x. DECIMALs are added as whole units, whose sums do not depend on the
// order of the rows.
func (a aggregator) sum(g plan.Agg, x number) number {
	n, k := a.total(g, x), kindOf(g.Args[0])
	if !n.wide && hasScale(k) {
		n.x = ofUnits(n.x, int(k.Scale))
	}
	return n
}

// total is sum, but a FLOAT for a DECIMAL counts its units.
func (a aggregator) total(g plan.Agg, x number) number {
	k := kindOf(g.Args[0])
	n, scale := x.narrow(nil), int(k.Scale)
	n.bound = once(func() float64 { return x.most() * a.rows() })
	if g.As.IsHuge() {
		n.huge = max(n.huge, derivedHuge)
	}
	switch {
	case hasScale(k) && x.fitsFloat(scale):
		units := unitsOf(x.x, scale)
		if n.fitsFloat(scale) {
			return n.narrow(a.of(g, aggregate.Sum, units))
		}
		x = x.with(withinFilter(units, func(e plan.Expr) plan.Expr { return plan.MustCall(function.WholeInt, e) }), -scale)
	case x.wide, k.Of == column.Decimal, n.isHuge() && a.mayOverflow(x, k):
		x = x.widened()
	default:
		return n.narrow(a.of(g, aggregate.Sum, x.x))
	}
	if x.x.Type() == column.Float {
		x = x.with(plan.MustCall(function.WidePacked, x.x), x.shift)
	}
	if g.Distinct {
		x = x.comparable()
	}
	return n.with(a.of(g, aggregate.WideSum, x.x), x.shift)
}

// mayOverflow reports whether the sum of the INTs x, of the kind k, needs more than 64 bits. Where
// statistics tell nothing of their values, it trusts a declared width.
func (a aggregator) mayOverflow(x number, k sqltype.Kind) bool {
	most := x.most()
	if _, greatest, narrow := k.Type().Definition().Range(); narrow && x.bound == nil {
		most = float64(greatest)
	}
	return most*min(a.rows(), float64(plan.MaxJoinRows)) >= maxIntUnits
}

// mean returns the AVG g of a DECIMAL: the quotient of its exact sum, which is rounded only once.
func (a aggregator) mean(g plan.Agg, x number) number {
	units, scale, counted := a.total(g, x), int(kindOf(g.Args[0]).Scale), x.x
	units.storage, units.shift = column.Float, units.shift+scale
	if x.fitsFloat(scale) {
		counted = unitsOf(x.x, scale)
	} else if g.Distinct {
		counted = x.comparable().x
	}
	count := a.of(g, aggregate.Count, counted)
	n := plain(plan.Operator("/", units.nearest(), plan.Operator("*", count, plan.FloatConst(math.Pow10(scale)))))
	n.bound = x.most
	return n
}

// quantile returns the QUANTILE or MAD g of a DECIMAL, if it is a DECIMAL, too.
func (a aggregator) quantile(g plan.Agg, x number) number {
	const guardDigits = 4 // the error of an interpolation stays below these
	k, n := kindOf(g.Args[0]), x.narrow(nil)
	scale := int(k.Scale)
	if math.IsInf(x.most(), 0) {
		x.bound = declaredBound(k)
	}
	switch {
	case k.AnyScale:
	case (g.Param == 0.5 || g.Func == aggregate.Mad) && x.fitsFloat(scale+1):
		return n.narrow(ofUnits(plan.Operator("*", a.of(g, g.Func, unitsOf(x.x, scale)), plan.IntConst(10)), scale+1))
	case x.fitsFloat(scale + guardDigits):
		return n.narrow(a.of(g, g.Func, x.x))
	}
	wide := aggregate.WideQuantile
	if g.Func == aggregate.Mad {
		wide = aggregate.WideMad
	}
	n = n.keyColumn()
	n.x = a.of(g, wide, x.key())
	return n
}

// declaredBound returns the bound that the precision of a DECIMAL of up to 15 digits gives, or nil.
// Nothing guarantees it, but function.Units warns of values that are too long for it.
func declaredBound(k sqltype.Kind) func() float64 {
	if !hasScale(k) || k.IsWide() {
		return nil
	}
	return func() float64 { return math.Pow10(int(k.Precision-k.Scale)) * (1 - 1e-6) }
}

// unitsOf is inUnits for the argument of an aggregate.
func unitsOf(x plan.Expr, scale int) plan.Expr {
	return withinFilter(x, func(e plan.Expr) plan.Expr { return inUnits(e, scale) })
}

// withinFilter returns f of x. It keeps the form of FILTER, which rules know.
func withinFilter(x plan.Expr, f func(plan.Expr) plan.Expr) plan.Expr {
	c, ok := x.(*plan.Case)
	if !ok || len(c.Whens) != 1 || !plan.IsNullConst(c.Else) {
		return f(x)
	}
	only := plan.When{Cond: c.Whens[0].Cond, Then: f(c.Whens[0].Then)}
	t := only.Then.Type()
	return &plan.Case{Whens: []plan.When{only}, Else: &plan.Const{Value: column.Null(t)}, T: t}
}

package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/decimal"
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

const (
	// An aggregate goes below a join if its groups there have eagerMinRows rows each, and if there are
	// at most eagerMaxGroups of them, which then fit in a cache.
	eagerMinRows, eagerMaxGroups = 12, 1 << 17
	// If a join has multiplyingFactor times the rows of its larger side, two rows in a group suffice.
	multiplyingFactor = 6
)

// aggregateEagerly is eager aggregation (Yan and Larson, 1995): it groups a side of a join by the
// columns that the join and the aggregate above it need. The join then gets groups instead of rows,
// and their counts weigh the values of the other side, which may be grouped in turn.
func (s *estimator) aggregateEagerly(n plan.Node) plan.Node {
	a, ok := n.(*plan.Aggregate)
	if !ok {
		return plan.MapInputs(n, s.aggregateEagerly)
	}
	if j, ok := a.Input.(*plan.Join); ok && j.Kind == plan.Inner && !slices.ContainsFunc(append(plan.Exprs(a), plan.Exprs(j)...), plan.VariesPerRow) {
		large := 0
		if s.rows(j.Right) > s.rows(j.Left) {
			large = 1
		}
		multiplies := s.rows(j) > max(multiplyingFactor*s.rows(j.Inputs()[large]), minMultipliedRows)
		if multiplies {
			a, j = withKeyColumns(a, j)
		}
		early := s.aggregateBelowJoin(a, j, large, multiplies)
		if early == nil && multiplies {
			early = s.aggregateBelowJoin(a, j, 1-large, multiplies)
		}
		if early != nil {
			return plan.MapInputs(early, s.aggregateEagerly)
		}
	}
	return plan.MapInputs(n, s.aggregateEagerly)
}

// withKeyColumns returns a over j with computed keys as further columns of the sides, so that these
// can be grouped by them. It leaves the keys of whose values nothing is known.
func withKeyColumns(a *plan.Aggregate, j *plan.Join) (*plan.Aggregate, *plan.Join) {
	keys, rest := j.Keys()
	c := *j
	asColumn := func(side *plan.Node, x plan.Expr) plan.Expr {
		if plan.IsColumn(x) || Distinct(*side, x) == unknownDistinct {
			return x
		}
		*side = selectColumns(*side, plan.ColumnsOf(*side), []plan.Expr{x})
		return plan.ColumnsOf(*side)[plan.WidthOf(*side)-1]
	}
	for i, k := range keys {
		keys[i].Left, keys[i].Right = asColumn(&c.Left, k.Left), asColumn(&c.Right, k.Right)
	}
	if c.Left == j.Left && c.Right == j.Right {
		return a, j
	}
	moved := func(e plan.Expr) plan.Expr {
		return plan.MakeRoom(e, plan.WidthOf(j.Left), plan.WidthOf(c.Left)-plan.WidthOf(j.Left))
	}
	c.On = nil
	for _, k := range keys {
		c.On = plan.And(c.On, k.Over(plan.WidthOf(c.Left)))
	}
	c.On = plan.And(c.On, moved(rest))
	return plan.MapExprs(a, moved).WithInputs([]plan.Node{&c}).(*plan.Aggregate), &c
}

// minMultipliedRows is the size of a join below which it costs less than a further aggregate.
const minMultipliedRows = 1 << 10

// aggregateBelowJoin groups one input of j. It returns nil if that is impossible, or does not pay.
func (s *estimator) aggregateBelowJoin(a *plan.Aggregate, j *plan.Join, side int, multiplies bool) plan.Node {
	e := &eager{join: j, first: &plan.Aggregate{Input: j.Inputs()[side]}, from: side * plan.WidthOf(j.Left), multiplies: multiplies}
	e.padded = side == 0 && j.KeepRight || side == 1 && j.KeepLeft
	e.second = &plan.Aggregate{Keys: a.Keys, Names: slices.Clone(a.Names[:len(a.Keys)])}
	if s.isGrouped(e.first.Input) || !multiplies && (e.padded || len(a.Aggs) == 0) {
		return nil
	}
	out := plan.ColumnsOf(a)
	for i, g := range a.Aggs {
		out[len(a.Keys)+i] = e.split(g)
	}
	if e.impossible {
		return nil
	}
	moved := e.chooseKeys()
	rows, groups := s.rows(e.first.Input), s.rows(e.first)
	few := e.first.Keys != nil && groups <= eagerMaxGroups && groups*eagerMinRows <= min(s.rows(j), rows)
	if !few && !(multiplies && 2*groups <= rows) {
		return nil
	}
	ins := j.Inputs()
	ins[side] = e.first
	if e.first.Keys == nil { // no rows must give no group
		ins[side] = &plan.Filter{Input: e.first, Cond: plan.Operator(">", plan.Shift(moved(e.count()), -e.from), plan.IntConst(0))}
	}
	s.grouped[ins[side]] = true
	grouped := plan.MapExprs(j, moved).WithInputs(ins).(*plan.Join)
	grouped.Ungrouped = max(j.Ungrouped, s.rows(j))
	e.second.Input = grouped
	return &plan.Project{Input: plan.MapExprs(e.second, moved), Exprs: out, Names: a.Names}
}

// isGrouped reports whether eager aggregation has made n.
func (s *estimator) isGrouped(n plan.Node) bool {
	p, ok := n.(*plan.Project)
	return s.grouped[n] || ok && s.isGrouped(p.Input)
}

// eager is an aggregate on its way to two phases, below and above a join. The results of the first
// are columns after those of the join, until its keys are known.
type eager struct {
	join          *plan.Join
	from          int  // the first column of the side that is grouped
	padded        bool // an outer join adds NULLs to that side
	multiplies    bool
	first, second *plan.Aggregate
	impossible    bool
}

func (e *eager) isGrouped(col int) bool {
	return col >= e.from && col < e.from+plan.WidthOf(e.first.Input)
}

// split returns the result of g over the columns of the second phase.
func (e *eager) split(g plan.Agg) plan.Expr {
	if x := TwoPhase(g, e.twoPhase); x != nil {
		return x
	}
	ignoresRepeats := g.Distinct || g.Func.Idempotent
	e.impossible = e.impossible || !e.multiplies || !ignoresRepeats || g.Func.Ordered || g.Func.User || severalRows(g)
	return e.addSecond(g, g.String())
}

// twoPhase is for TwoPhase.
func (e *eager) twoPhase(g plan.Agg, merge *aggregate.Func) plan.Expr {
	x := e.partial(g)
	if x == nil {
		e.impossible = true
		return e.addSecond(g, "")
	}
	return e.addSecond(plan.Agg{Func: merge, Args: []plan.Expr{x}, T: x.Type(), Label: g.Label}, g.String())
}

// partial returns the result of g for the pairs for which a row of the new join stands, or nil.
func (e *eager) partial(g plan.Agg) plan.Expr {
	if len(g.Args) == 0 {
		return e.weight()
	}
	of := func(x plan.Expr) plan.Agg {
		return plan.Agg{Func: g.Func, Args: []plan.Expr{x}, T: g.T, Label: g.Label}
	}
	x := g.Args[0]
	if c, ok := x.(*plan.Case); ok && len(c.Whens) == 1 && plan.IsNullConst(c.Else) && len(g.Args) == 1 {
		return plan.OnlyWhere(c.Whens[0].Cond, e.partial(of(c.Whens[0].Then)))
	}
	adds := g.Func == aggregate.Sum || g.Func == aggregate.WideSum
	switch {
	case len(g.Args) > 1:
		return nil
	case e.goesBelow(g):
		return e.addFirst(of(plan.Shift(x, -e.from)))
	case !e.multiplies && (!adds || refersTo(x, e.isGrouped)), plan.Volatile(x):
		return nil
	case g.Func.Idempotent:
		return x
	case g.Func == aggregate.Count:
		return plan.Operator("*", plan.Convert(&plan.IsNull{X: x, Negate: true}, column.Int), e.weight())
	case g.Func == aggregate.WideSum && neverFails(e.join, g):
		return plan.MustCall(function.WideMul, x, e.weight(), plan.IntConst(0))
	case g.Func != aggregate.Sum || !sumFits(e.join, x, plan.MaxRows(e.first.Input)):
		return nil
	}
	if c, ok := x.(*plan.Call); ok && c.Func.Name == "*" {
		for i, factor := range c.Args {
			if other := c.Args[1-i]; e.goesBelow(of(factor)) && !refersTo(other, e.isGrouped) {
				return plan.Operator("*", e.addFirst(of(plan.Shift(factor, -e.from))), other)
			}
		}
	}
	return plan.Operator("*", x, e.weight())
}

// goesBelow reports whether the first phase can compute g, an aggregate over the join.
func (e *eager) goesBelow(g plan.Agg) bool {
	x := g.Args[0]
	if refersTo(x, func(col int) bool { return !e.isGrouped(col) }) || e.padded && !rejectsNulls(&plan.IsNull{X: x, Negate: true}, e.isGrouped) {
		return false
	}
	return neverFails(e.first.Input, plan.Agg{Func: g.Func, Args: []plan.Expr{plan.Shift(x, -e.from)}})
}

func (e *eager) count() plan.Expr { return e.addFirst(plan.Agg{Func: aggregate.Count, T: column.Int}) }

// weight returns for how many pairs a row of the new join stands.
func (e *eager) weight() plan.Expr {
	if e.padded {
		return plan.Operator("COALESCE", e.count(), plan.IntConst(1))
	}
	return e.count()
}

func (e *eager) addFirst(g plan.Agg) plan.Expr {
	i := slices.IndexFunc(e.first.Aggs, func(o plan.Agg) bool { return plan.EqualAgg(g, o) })
	if i < 0 {
		i, e.first.Aggs = len(e.first.Aggs), append(e.first.Aggs, g)
	}
	return &plan.Column{Index: plan.WidthOf(e.join) + i, Name: g.String(), T: g.T}
}

func (e *eager) addSecond(g plan.Agg, name string) plan.Expr {
	e.second.Aggs, e.second.Names = append(e.second.Aggs, g), append(e.second.Names, name)
	return &plan.Column{Index: len(e.second.Names) - 1, Name: name, T: g.T}
}

// chooseKeys groups the first phase by the columns that are used above it. It returns the function
// that moves expressions to the columns of the new join.
func (e *eager) chooseKeys() (moved func(plan.Expr) plan.Expr) {
	first, used := e.first, map[int]bool{}
	for _, x := range append(plan.Exprs(e.second), plan.Exprs(e.join)...) {
		plan.EachColumn(x, func(c *plan.Column) { used[c.Index] = true })
	}
	at := plan.Identity(plan.WidthOf(e.join))
	for i, c := range plan.ColumnsOf(first.Input) {
		if used[e.from+i] {
			at[e.from+i] = e.from + len(first.Keys)
			first.Keys, first.Names = append(first.Keys, c), append(first.Names, c.String())
		}
	}
	if first.Keys == nil {
		e.count()
	}
	for _, g := range first.Aggs {
		at = append(at, e.from+len(first.Names))
		first.Names = append(first.Names, g.String())
	}
	for i := e.from + plan.WidthOf(first.Input); i < plan.WidthOf(e.join); i++ {
		at[i] += len(first.Names) - plan.WidthOf(first.Input)
	}
	return func(x plan.Expr) plan.Expr { return plan.Remap(x, at) }
}

// mean returns sum / count. That of a DECIMAL is rounded only once, as its AVG is.
func mean(sum, count plan.Expr) plan.Expr {
	if k := plan.DeclaredKind(sum); k.Of == column.Decimal && k.Scale > 0 {
		one := &plan.Const{Value: plan.LiteralValue(decimal.OfInt(1).Shift(int(k.Scale)))}
		sum, count = plan.ApplyDecimal(plan.LookupFunc("*"), []plan.Expr{sum, one}), plan.Operator("*", count, one)
	}
	return plan.Operator("/", sum, count)
}

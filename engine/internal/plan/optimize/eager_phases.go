package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// phases is an aggregate on its way to two phases, below and above a join. The results of the first
// are columns after those of the join, until its keys are known.
type phases struct {
	*aggregatedJoin
	sides      [2]*groupedSide // nil for a side that keeps its rows
	second     *plan.Aggregate
	results    []plan.Expr               // the columns of the aggregate, over those of second
	partials   []partialRef              // for each column after those of the join
	late       []plan.Expr               // keys of the join whose columns the first phase groups by
	moved      func(plan.Expr) plan.Expr // moves an expression to the columns of the new join
	impossible bool
	reorders   bool // the second phase depends on the order of the new join's rows
}

// groupedSide is an input of the join with its first phase.
type groupedSide struct {
	first    *plan.Aggregate
	from, to int  // its columns in the join
	padded   bool // an outer join adds NULLs
}

type partialRef struct {
	side *groupedSide
	agg  int
}

// has reports whether all columns of e, and at least one, are of this side.
func (s *groupedSide) has(e plan.Expr) bool {
	return hasColumn(e) && !refersTo(e, func(col int) bool { return !s.hasColumn(col) })
}

func (s *groupedSide) hasColumn(col int) bool { return col >= s.from && col < s.to }

// isNullIfPadded reports whether e is NULL in the rows that an outer join adds to this side.
func (s *groupedSide) isNullIfPadded(e plan.Expr) bool {
	return !s.padded || rejectsNulls(&plan.IsNull{X: e, Negate: true}, s.hasColumn)
}

// skipsPadding reports whether g ignores the rows that an outer join adds to this side.
func (s *groupedSide) skipsPadding(g plan.Agg) bool {
	if g.Func == aggregate.Collect || g.Func == aggregate.CollectJSON { // a list keeps NULLs
		return s.isNullIfPadded(g.Args[0])
	}
	return slices.ContainsFunc(g.Args, s.isNullIfPadded)
}

// way is how the phases compute an aggregate. Each aggregate gets the first one that is right for
// it.
type way uint8

const (
	// fromOneGroup computes an aggregate in the first phase, if repeating all its rows equally
	// often changes nothing. Each final group must have only one group of that phase.
	fromOneGroup way = iota
	// byAddingCounts adds the distinct counts of the first phase. Each of its groups must occur
	// only once in a final group, and have other values than the others there.
	byAddingCounts
	// inGeneral uses weights, or picks among the rows picked from the groups, or else makes the
	// arguments keys of the first phase.
	inGeneral
)

// minEagerReduction is the number of rows for each group from which grouping a side may pay by
// itself.
const minEagerReduction = 1.5

// groupSides returns e with some sides of its join grouped, or nil if that is impossible or
// surely costs more than limit.
func (p *placer) groupSides(e *aggregatedJoin, sides [2]bool, limit float64) plan.Node {
	if sides[1] && e.join.Kind != plan.Inner {
		return nil
	}
	ph := p.divide(e, sides, nil)
	if ph == nil {
		return nil
	}
	if late := costlyKeys(e.join, sides); late != nil {
		if other := p.divide(e, sides, late); other != nil && p.phasesCost(other) < p.phasesCost(ph) {
			ph = other
		}
	}
	second := ph.assemble(asItIs)
	if p.aggregateCost(second)+pairCost*p.rows(second.Input) > limit {
		return nil
	}
	second = ph.assemble(func(a *plan.Aggregate) plan.Node {
		if ph.reorders {
			return inOrderOfKeys(p.place(a), a)
		}
		return p.place(a)
	})
	joinBelow(second).Ungrouped = max(e.join.Ungrouped, p.rows(e.join))
	return &plan.Project{Input: second, Exprs: ph.results, Names: e.top.Names}
}

// divide returns the phases of e, or nil if they are impossible or cannot pay. late is as in phases.
func (p *placer) divide(e *aggregatedJoin, sides [2]bool, late []plan.Expr) *phases {
	ways := make([]way, len(e.top.Aggs))
	for {
		ph := p.split(e, sides, ways)
		if ph.impossible || ph.reorders && !p.multipliesRows(e.join) {
			return nil
		}
		ph.late = late
		if !ph.chooseKeys() {
			return nil
		}
		for i, s := range ph.sides {
			if s != nil && !p.mayPay(s.first, e, i) {
				return nil
			}
		}
		if p.checkWays(ph, ph.assemble(asItIs), ways) {
			return ph
		}
	}
}

func asItIs(a *plan.Aggregate) plan.Node { return a }

// costlyKeys returns the keys of some sides of j that are better computed for groups than for rows.
func costlyKeys(j *plan.Join, sides [2]bool) (all []plan.Expr) {
	keys, _ := j.Keys()
	for _, k := range keys {
		for i, e := range []plan.Expr{k.Left, k.Right} {
			if sides[i] && isCostlyKey(j.Inputs()[i], e) {
				all = append(all, plan.Shift(e, i*plan.WidthOf(j.Left)))
			}
		}
	}
	return all
}

// isCostlyKey reports whether e takes long for a row of n, and is not known to have fewer values
// than its columns. A function of strings does not count, since it runs on their dictionary if they
// repeat much. Nor does one that warns, since the warning counts rows. Nor does one with a FLOAT:
// a group has both 0 and -0, and a cast may round many values to one.
func isCostlyKey(n plan.Node, e plan.Expr) bool {
	formats := func(x plan.Expr) bool {
		c, ok := x.(*plan.Cast)
		return ok && c.To == column.String
	}
	if !isCostly(e) && !plan.AnySubexpr(e, formats) || plan.Reporters(plan.Rewrite(e, plan.WithoutCheck)) > 0 {
		return false
	}
	return !plan.AnySubexpr(e, func(x plan.Expr) bool {
		if x.Type() == column.Float {
			return true
		}
		return plan.IsColumn(x) && (x.Type() == column.String || Distinct(n, x) > Distinct(n, e))
	})
}

// phasesCost is the cost of ph, less what its late keys save.
func (p *placer) phasesCost(ph *phases) float64 {
	cost := p.cost(ph.assemble(asItIs))
	for _, s := range ph.sides {
		if s != nil && slices.ContainsFunc(ph.late, s.has) {
			cost -= computedKeyCost * (p.rows(s.first.Input) - p.rows(s.first))
		}
	}
	return cost
}

// mayPay reports whether a, which groups one side of e, has far fewer groups than rows, or may make
// the final groups or a DISTINCT needless. It also sets the estimate of a, which is better with the
// other side: see keyDomains.
func (p *placer) mayPay(a *plan.Aggregate, e *aggregatedJoin, side int) bool {
	j := e.join
	if keys, _ := j.Keys(); len(keys) == 1 && len(a.Keys) == 1 {
		both := []plan.Expr{keys[0].Left, keys[0].Right}
		if plan.Equal(both[side], a.Keys[0]) && lacksDistinctCount(a.Input, a.Keys[0]) {
			p.cache[a] = min(p.rows(a), p.keyDomains(j.Inputs(), both)[side])
		}
	}
	if p.rows(a)*minEagerReduction <= p.rows(a.Input) {
		return true
	}
	if j.Kind != plan.Inner || p.likelyClosure(a.Input, columnsAmong(a.Input, a.Keys...)).unique {
		return false
	}
	if slices.ContainsFunc(e.top.Aggs, func(g plan.Agg) bool { return g.Distinct }) {
		return true
	}
	final := p.likelyClosure(j, columnsAmong(j, e.top.Keys...)).columns
	return determining(a.Keys...)(closure{columns: final[side*plan.WidthOf(j.Left):]})
}

func joinBelow(a *plan.Aggregate) *plan.Join {
	if f, ok := a.Input.(*plan.Filter); ok {
		return f.Input.(*plan.Join)
	}
	return a.Input.(*plan.Join)
}

// split divides the aggregates of e between the phases.
func (p *placer) split(e *aggregatedJoin, sides [2]bool, ways []way) *phases {
	ph := &phases{aggregatedJoin: e, results: plan.ColumnsOf(e.top)}
	ph.second = &plan.Aggregate{Keys: e.top.Keys, Names: slices.Clone(e.top.Names[:len(e.top.Keys)])}
	from := 0
	for i, in := range e.join.Inputs() {
		to := from + plan.WidthOf(in)
		if sides[i] {
			padded := [2]bool{e.join.KeepRight, e.join.KeepLeft}[i]
			ph.sides[i] = &groupedSide{first: &plan.Aggregate{Input: in}, from: from, to: to, padded: padded}
			ph.count(ph.sides[i]) // with the count, the first phase does not depend on the other side
		}
		from = to
	}
	for i, g := range e.top.Aggs {
		ph.results[len(e.top.Keys)+i] = p.splitAgg(ph, g, &ways[i])
	}
	return ph
}

// splitAgg returns the result of g over the second phase. It skips the ways that g cannot take.
func (p *placer) splitAgg(ph *phases, g plan.Agg, w *way) plan.Expr {
	s := ph.sideOf(g)
	countsColumn := g.Func == aggregate.Count && len(g.Args) == 1 && plan.IsColumn(g.Args[0])
	isConstant := p.isConstantInGroups(ph.aggregatedJoin, g)
	cannotAdd := *w == byAddingCounts && !countsColumn
	if s == nil || isConstant || cannotAdd {
		*w = inGeneral
	}
	if *w == inGeneral {
		if result := TwoPhase(g, ph.twoPhase); result != nil {
			return result
		}
		ph.impossible = ph.impossible || !ignoresRepeats(g)
		if dependsOnOrder(g) && !isConstant {
			return p.orderedInSecond(ph, g)
		}
		return ph.addSecond(g, g.String())
	}
	merge := plan.Agg{Func: aggregate.Max, Args: []plan.Expr{ph.addFirst(s, g)}, T: g.T, Label: g.Label}
	if *w == byAddingCounts {
		merge.Func = aggregate.Sum
	}
	result := ph.addSecond(merge, g.String())
	if g.Func.Counts {
		return plan.Operator("COALESCE", result, plan.IntConst(0))
	}
	return result
}

// ignoresRepeats reports whether the result of g stays the same if a row occurs several times. It
// may depend on their order.
func ignoresRepeats(g plan.Agg) bool {
	countsOnce := g.Distinct || g.Func.Idempotent
	return countsOnce && !g.Func.User && !severalRows(g)
}

// ignoresScale reports whether the result of g stays the same if all rows are repeated equally
// often.
func ignoresScale(g plan.Agg) bool {
	isMedian := g.Func == aggregate.Quantile && g.Param == 0.5
	isCentral := isMedian || g.Func == aggregate.Avg || g.Func == aggregate.Mode
	return isCentral || ignoresRepeats(g)
}

// isConstantInGroups reports whether g is an ANY_VALUE whose rows all have the same value.
func (p *placer) isConstantInGroups(e *aggregatedJoin, g plan.Agg) bool {
	isAnyValue := g.Func == aggregate.AnyValue && g.OrderBy == nil
	return isAnyValue && p.proves(p.about(e.join, e.top.Keys...), determining(g.Args...))
}

// operandsOf returns the arguments of g and the keys of its order.
func operandsOf(g plan.Agg) []plan.Expr { return plan.Exprs(&plan.Aggregate{Aggs: []plan.Agg{g}}) }

// sideWith returns the grouped side that has all columns of g, and at least one, or else nil.
func (ph *phases) sideWith(g plan.Agg) *groupedSide {
	operands := slices.DeleteFunc(operandsOf(g), func(x plan.Expr) bool { return !hasColumn(x) })
	for _, s := range ph.sides {
		if s != nil && len(operands) > 0 && !slices.ContainsFunc(operands, func(x plan.Expr) bool { return !s.has(x) }) {
			return s
		}
	}
	return nil
}

// sideOf returns the grouped side that can compute g in the way fromOneGroup, or nil.
func (ph *phases) sideOf(g plan.Agg) *groupedSide {
	if !ignoresScale(g) || g.Func.Composes && !g.Distinct {
		return nil
	}
	s := ph.sideWith(g)
	if s == nil || slices.ContainsFunc(operandsOf(g), canFailOrWarn) || !s.skipsPadding(g) {
		return nil
	}
	// The first phase also has the groups without a match, which must raise no error.
	in, x := s.first.Input, plan.Shift(g.Args[0], -s.from)
	switch f := g.Func; {
	case f.Counts, f.Joins, f.Picks():
	case f == aggregate.Sum:
		if !sumFits(in, x, plan.MaxRows(in)) {
			return nil
		}
	case x.Type() == column.String || !sumFits(in, plan.Convert(x, column.Float), 1):
		return nil
	case f != aggregate.Avg && f != aggregate.Quantile && f != aggregate.WideSum:
		return nil
	}
	return s
}

// checkWays reports whether the ways are right for second, the result of ph.assemble. Otherwise it
// advances those that are not.
func (p *placer) checkWays(ph *phases, second *plan.Aggregate, ways []way) bool {
	j, right := joinBelow(second), true
	for i, g := range ph.top.Aggs {
		if ways[i] == inGeneral {
			continue
		}
		s := ph.sideOf(g)
		keys := plan.ColumnsOf(j)[:len(s.first.Keys)]
		if s == ph.sides[1] {
			keys = plan.ColumnsOf(j)[plan.WidthOf(j.Left):][:len(s.first.Keys)]
		}
		q := p.about(j, second.Keys...)
		if ways[i] == fromOneGroup && p.proves(q, determining(keys...)) {
			continue
		}
		q.known.addUsed(keys...)
		q.notNull = columnsAmong(j, plan.ColumnsOf(j)[plan.WidthOf(j.Left)*slices.Index(ph.sides[:], s)+len(keys)]) // the count
		if ways[i] == byAddingCounts && p.proves(q, isUniqueKey) && p.separatesValues(ph, s, g.Args[0]) {
			continue
		}
		ways[i]++
		right = false
	}
	return right
}

// separatesValues reports whether no value of the column x is in two groups of s that belong to one
// final group.
func (p *placer) separatesValues(ph *phases, s *groupedSide, x plan.Expr) bool {
	in := s.first.Input
	q := p.about(in)
	q.notNull = columnsAmong(in, plan.Shift(x, -s.from))
	for _, k := range append([]plan.Expr{x}, ph.top.Keys...) {
		if s.has(k) {
			q.known.add(plan.Shift(k, -s.from))
		}
	}
	return p.proves(q, determining(s.first.Keys...))
}

// addFirst adds g, an aggregate over the join, to the first phase of s. It returns its result.
func (ph *phases) addFirst(s *groupedSide, g plan.Agg) plan.Expr {
	below := plan.MapExprs(&plan.Aggregate{Aggs: []plan.Agg{g}}, func(x plan.Expr) plan.Expr { return plan.Shift(x, -s.from) })
	g = below.(*plan.Aggregate).Aggs[0]
	ref := partialRef{s, slices.IndexFunc(s.first.Aggs, func(o plan.Agg) bool { return plan.EqualAgg(g, o) })}
	if ref.agg < 0 {
		ref.agg, s.first.Aggs = len(s.first.Aggs), append(s.first.Aggs, g)
	}
	if !slices.Contains(ph.partials, ref) {
		ph.partials = append(ph.partials, ref)
	}
	return &plan.Column{Index: ph.width() + slices.Index(ph.partials, ref), Name: g.String(), T: g.T}
}

// width returns the number of columns of both sides.
func (ph *phases) width() int { return plan.WidthOf(ph.join.Left) + plan.WidthOf(ph.join.Right) }

func (ph *phases) addSecond(g plan.Agg, name string) plan.Expr {
	ph.second.Aggs, ph.second.Names = append(ph.second.Aggs, g), append(ph.second.Names, name)
	return &plan.Column{Index: len(ph.second.Names) - 1, Name: name, T: g.T}
}

// chooseKeys groups each first phase by what is used of its side above it, and sets ph.moved. It
// returns false if one of these uses needs the sign of a zero.
func (ph *phases) chooseKeys() bool {
	computed := ph.computedKeys()
	width, used := ph.width(), make(columnSet, ph.width()+len(ph.partials)+len(computed))
	asColumn := func(e plan.Expr) plan.Expr { return replaceAll(e, computed, width+len(ph.partials)) }
	for _, e := range append(plan.Exprs(ph.second), ph.filter, ph.join.On) {
		e = asColumn(e)
		if e != nil && ph.readsSignOfZero(e) {
			return false
		}
		used.addUsed(e)
	}
	at, next := make([]int, len(used)), 0
	for i, in := range ph.join.Inputs() {
		s, from := ph.sides[i], i*plan.WidthOf(ph.join.Left)
		for col, c := range plan.ColumnsOf(in) {
			if s != nil && !used[from+col] {
				continue
			}
			at[from+col], next = next, next+1
			s.addKey(c)
		}
		if s == nil {
			continue
		}
		for k, e := range computed {
			if s.has(e) {
				at[width+len(ph.partials)+k], next = next, next+1
				s.addKey(plan.Shift(e, -from))
			}
		}
		for k, g := range s.first.Aggs {
			at[width+slices.Index(ph.partials, partialRef{s, k})], next = next, next+1
			s.first.Names = append(s.first.Names, g.String())
		}
	}
	ph.moved = func(e plan.Expr) plan.Expr { return plan.Remap(asColumn(e), at) }
	return true
}

// readsSignOfZero reports whether e may tell 0 from -0 in a key of a first phase, where they are
// one group. The computed keys are columns after the results of that phase.
func (ph *phases) readsSignOfZero(e plan.Expr) bool {
	isKey := func(col int) bool {
		has := func(s *groupedSide) bool { return s != nil && s.hasColumn(col) }
		return col >= ph.width()+len(ph.partials) || slices.ContainsFunc(ph.sides[:], has)
	}
	isFloatOfKey := func(x plan.Expr) bool { return x.Type() == column.Float && refersTo(x, isKey) }
	return plan.AnySubexpr(e, func(x plan.Expr) bool {
		return !ignoresSignOfZero(x) && slices.ContainsFunc(plan.Children(x), isFloatOfKey)
	})
}

// ignoresSignOfZero reports whether e is known to have equal results for the operands 0 and -0.
// These results may be 0 and -0 in turn, so the caller must also check what uses them.
func ignoresSignOfZero(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Call:
		isComparison := e.Func.Flipped != ""
		return isComparison || slices.Contains([]string{"+", "-", "*"}, e.Func.Name)
	case *plan.Cast:
		return e.To != column.String
	case *plan.Subquery:
		return false
	}
	return true
}

// addKey adds a key to the first phase, unless s is nil.
func (s *groupedSide) addKey(e plan.Expr) {
	if s != nil {
		s.first.Keys, s.first.Names = append(s.first.Keys, e), append(s.first.Names, e.String())
	}
}

// computedKeys returns the keys of the join and of the groups that a first phase can compute, and
// that may have fewer values than their columns.
func (ph *phases) computedKeys() (all []plan.Expr) {
	keys, _ := ph.join.Keys()
	pairs := &plan.Join{Left: ph.join.Left, Right: ph.join.Right}
	var candidates []plan.Expr
	for _, k := range keys { // the join computes these for all rows, too
		candidates = append(candidates, k.Left, plan.Shift(k.Right, plan.WidthOf(ph.join.Left)))
	}
	candidates = append(candidates, slices.DeleteFunc(slices.Clone(ph.top.Keys), canFailOrWarn)...)
	for _, e := range candidates {
		computes := func(s *groupedSide) bool {
			return s != nil && s.has(e) && s.isNullIfPadded(e)
		}
		if plan.IsColumn(e) || plan.Volatile(e) || plan.IndexOf(all, e) >= 0 || plan.IndexOf(ph.late, e) >= 0 {
			continue
		}
		if slices.ContainsFunc(ph.sides[:], computes) && Distinct(pairs, e) != unknownDistinct {
			all = append(all, e)
		}
	}
	return all
}

// replaceAll returns e with the columns from first on in place of some subexpressions.
func replaceAll(e plan.Expr, some []plan.Expr, first int) plan.Expr {
	if e == nil || some == nil {
		return e
	}
	if i := plan.IndexOf(some, e); i >= 0 {
		return plan.ColumnFor(e, first+i, e.String())
	}
	e, _ = plan.MapChildren(e, func(x plan.Expr) (plan.Expr, error) { return replaceAll(x, some, first), nil })
	return e
}

// assemble returns the second phase over the new join. place returns the plan of a first phase.
func (ph *phases) assemble(place func(*plan.Aggregate) plan.Node) *plan.Aggregate {
	ins := ph.join.Inputs()
	for i, s := range ph.sides {
		if s == nil {
			continue
		}
		ins[i] = place(s.first)
		if s.first.Keys == nil { // no rows must give no group
			ins[i] = whereCounted(ins[i], s.first)
		}
	}
	in := plan.MapExprs(ph.join, ph.moved).WithInputs(ins)
	if ph.filter != nil {
		in = &plan.Filter{Input: in, Cond: ph.moved(ph.filter)}
	}
	return plan.MapExprs(ph.second, ph.moved).WithInputs([]plan.Node{in}).(*plan.Aggregate)
}

// whereCounted returns n, a plan for a, without its row if a has counted none. a has no keys, and
// its first aggregate is COUNT(*).
func whereCounted(n plan.Node, a *plan.Aggregate) plan.Node {
	return &plan.Filter{Input: n, Cond: plan.Operator(">", plan.ColumnsOf(a)[0], plan.IntConst(0))}
}

// count returns the column with the rows of a group of s. It is the first after the keys.
func (ph *phases) count(s *groupedSide) plan.Expr {
	return ph.addFirst(s, plan.Agg{Func: aggregate.Count, T: column.Int})
}

package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

const (
	// maxAlternatives limits the joins that replace one, and maxSplitSize the plans that they copy.
	maxAlternatives, maxSplitSize = 9, 500
	// splitPairs is the number of pairs of rows for each input row from which a join is split.
	splitPairs = 8
	// pairsPerSize is the number of pairs whose tests take as long as planning one unit of plan.Size.
	// With enough pairs, a plan of up to ten times maxSplitSize is copied.
	pairsPerSize = 1000
)

// splitDisjunction replaces a join that would test many pairs of rows with an OR by a join for each
// alternative, which has keys or inequalities. NOT IN and ALL have such an OR, for their NULLs.
func (s *estimator) splitDisjunction(n plan.Node) plan.Node {
	j, ok := n.(*plan.Join)
	if !ok || j.Kind == plan.Single || slices.ContainsFunc(plan.Exprs(j), plan.Volatile) {
		return n
	}
	// Such a condition may protect an alternative, which would become a key and see all rows.
	guards := func(e plan.Expr) bool { return plan.SideOf(e, plan.WidthOf(j.Left)) != plan.BothSides && canFail(e) }
	if isPlainInner(j) && slices.ContainsFunc(plan.Conjuncts(j.On), guards) {
		return n
	}
	conds := alternativesOf(j, j.On)
	if len(conds) == 1 && j.Test == nil {
		c := *j
		c.On = conds[0]
		return &c
	}
	if !s.paysToSplit(j) {
		return n
	}
	if !repeatable(j.Right) || j.Kind == plan.Inner && !repeatable(j.Left) {
		return n
	}
	for i, c := range conds {
		conds[i] = guardingWarnings(c, plan.WidthOf(j.Left))
	}
	switch j.Kind {
	case plan.Anti:
		return antiJoins(j.Left, j.Right, conds)
	case plan.Semi:
		rows, found := markEach(j, j.Left, conds)
		return firstColumns(&plan.Filter{Input: rows, Cond: found}, plan.WidthOf(j))
	case plan.Mark:
		return splitMark(j, conds)
	}
	return splitByPairs(j, conds)
}

// paysToSplit reports whether the keys of j leave many pairs for its other conditions.
func (s *estimator) paysToSplit(j *plan.Join) bool {
	pairs := &plan.Join{Left: j.Left, Right: j.Right}
	keys, _ := j.Keys()
	for _, k := range keys {
		pairs.On = plan.And(pairs.On, k.Over(plan.WidthOf(j.Left)))
	}
	if s.rows(pairs) <= splitPairs*(s.rows(j.Left)+s.rows(j.Right)) {
		return false
	}
	return float64(plan.Size(j)) <= min(max(s.rows(pairs)/pairsPerSize, maxSplitSize), 10*maxSplitSize)
}

// alternativesOf returns conditions of which one is true exactly where on is.
func alternativesOf(n *plan.Join, on plan.Expr) []plan.Expr {
	all := []plan.Expr{nil}
	for _, c := range plan.Conjuncts(on) {
		for _, choices := range factorsOf(n, c) {
			isSlow := func(e plan.Expr) bool { return needsAllPairs(n, e) }
			if len(all)*len(choices) > maxAlternatives || slices.ContainsFunc(choices, isSlow) {
				choices = []plan.Expr{plan.Or(choices...)}
			}
			var product []plan.Expr
			for _, a := range all {
				for _, choice := range choices {
					product = append(product, plan.And(a, choice))
				}
			}
			all = product
		}
	}
	return all
}

// factorsOf returns cond as an AND of ORs.
func factorsOf(n *plan.Join, cond plan.Expr) [][]plan.Expr {
	or, ok := cond.(*plan.Logic)
	if !ok || !or.Or || mayGuardWarning(or) || !needsAllPairs(n, cond) {
		return [][]plan.Expr{{cond}}
	}
	if !plan.Equal(cond, notFalse(or.Args[0])) {
		return [][]plan.Expr{or.Args}
	}
	var all [][]plan.Expr
	for _, e := range plan.Conjuncts(or.Args[0]) {
		c, ok := e.(*plan.Call)
		if !ok || !c.Func.IsComparison() || c.Overload.NullSafe {
			all = append(all, []plan.Expr{notFalse(e)})
			continue
		}
		choices := []plan.Expr{c}
		for _, x := range c.Args {
			if !plan.BoundsOf(&plan.Join{Left: n.Left, Right: n.Right}, x).NonNull {
				choices = append(choices, &plan.IsNull{X: x})
			}
		}
		all = append(all, choices)
	}
	if len(all) > 1 && plan.Has[*plan.Working](n) {
		return byNullSide(n, all)
	}
	return all
}

// mayGuardWarning reports whether an alternative of or has a condition that warns, beside others
// that may keep values from it. As a key, it would see all rows.
func mayGuardWarning(or *plan.Logic) bool {
	return slices.ContainsFunc(or.Args, func(e plan.Expr) bool {
		return len(plan.Conjuncts(e)) > 1 && plan.Reporters(e) > 0
	})
}

// guardingWarnings returns on, the condition of a join whose left side has width columns. Its keys
// that warn are NULL for the rows that a condition on their side excludes.
func guardingWarnings(on plan.Expr, width int) plan.Expr {
	conds := slices.Clone(plan.Conjuncts(on))
	guarded := func(x plan.Expr) plan.Expr {
		guards, _ := split(conds, func(e plan.Expr) bool {
			return plan.SideOf(e, width) == plan.SideOf(x, width) && !canFailOrWarn(e)
		})
		if len(guards) == 0 || plan.Reporters(x) == 0 {
			return x
		}
		return &plan.Case{Whens: []plan.When{{Cond: plan.And(guards...), Then: x}}, Else: nullFor(x), T: x.Type()}
	}
	for i, c := range conds {
		if _, isKey := plan.JoinKeyOf(c, width); isKey {
			conds[i] = mapChildren(c, guarded)
		}
	}
	return plan.And(conds...)
}

// byNullSide returns the factors of a row comparison as three alternatives: it is true, the left
// row has a NULL, or the right one has. NULLs are rare, and each round pays for each join.
func byNullSide(n *plan.Join, factors [][]plan.Expr) [][]plan.Expr {
	var isTrue, whole plan.Expr
	hasNull := map[plan.Side]plan.Expr{}
	for _, choices := range factors {
		isTrue, whole = plan.And(isTrue, choices[0]), plan.And(whole, plan.Or(choices...))
		for _, isNull := range choices[1:] {
			s := plan.SideOf(isNull, plan.WidthOf(n.Left))
			hasNull[s] = plan.Or(hasNull[s], isNull)
		}
	}
	choices := []plan.Expr{isTrue}
	for s := plan.NoSide; s <= plan.BothSides; s++ {
		if hasNull[s] != nil {
			choices = append(choices, plan.And(hasNull[s], whole))
		}
	}
	return [][]plan.Expr{choices}
}

func notFalse(e plan.Expr) plan.Expr { return plan.Or(e, &plan.IsNull{X: e}) }

// needsAllPairs reports whether no index finds the rows of n for which cond is true.
func needsAllPairs(n *plan.Join, cond plan.Expr) bool {
	j := &plan.Join{Left: n.Left, Right: n.Right, On: cond}
	keys, _ := j.Keys()
	ranges, _ := Inequalities(j)
	return keys == nil && ranges == nil
}

// filteringRight returns n, which keeps no unmatched right row, with the conditions on that side
// pushed down. One that can fail stays, because it must not see the rows without a match.
func filteringRight(n *plan.Join) plan.Node {
	width := plan.WidthOf(n.Left)
	right, on := split(plan.Conjuncts(n.On), func(e plan.Expr) bool { return plan.SideOf(e, width) == plan.RightSide })
	for i, c := range right {
		if canFail(c) && !plan.IsUnrepeatable(c) {
			right[i], on = prefilter(c), append(on, c)
		}
	}
	if len(right) > 0 {
		n.Right, n.On = filterOrdered(n.Right, plan.Shift(plan.And(right...), -width)), plan.And(on...)
	}
	return n
}

// antiJoins returns the left rows that have a match by none of conds.
func antiJoins(left, right plan.Node, conds []plan.Expr) plan.Node {
	for _, c := range conds {
		j := &plan.Join{Kind: plan.Anti, Left: left, Right: right, On: c}
		left = filteringRight(j)
		needsOneRow := plan.SideOf(j.On, plan.WidthOf(j.Left))&plan.RightSide == 0
		if needsOneRow && plan.ReadsWorking(right) { // each round would otherwise index its left rows
			j.Right = &plan.Limit{Input: j.Right, Limit: 1}
		}
	}
	return left
}

// markEach adds columns to rows, which begin with those of n.Left. found says whether one of conds
// has a match.
func markEach(n *plan.Join, rows plan.Node, conds []plan.Expr) (marked plan.Node, found plan.Expr) {
	for _, c := range conds {
		j := &plan.Join{Kind: plan.Mark, Left: n.Left, Right: n.Right, On: c, Name: "match"}
		rows = filteringRight(j.Widened(rows, n.Right).(*plan.Join))
		found = plan.Or(found, plan.ColumnsOf(rows)[plan.WidthOf(rows)-1])
	}
	return rows, found
}

// splitMark is splitDisjunction for a Mark, whose On has the alternatives conds.
func splitMark(n *plan.Join, conds []plan.Expr) plan.Node {
	var unknown []plan.Expr
	if n.Test != nil {
		conds = alternativesOf(n, plan.And(n.On, n.Test))
		unknown = slices.DeleteFunc(alternativesOf(n, plan.And(n.On, notFalse(n.Test))), func(e plan.Expr) bool { return contains(conds, e) })
		if needsAllPairs(n, n.Test) {
			return n
		}
	}
	rows, found := markEach(n, n.Left, conds)
	rows, null := markEach(n, rows, unknown)
	if null != nil {
		found = plan.Or(found, plan.And(null, &plan.Const{Value: column.Null(column.Bool)}))
	}
	return &plan.Project{Input: rows, Exprs: append(plan.ColumnsOf(n.Left), found), Names: plan.NamesOf(n)}
}

// splitByPairs is splitDisjunction for an Inner. A pair belongs to the first of conds that is true.
func splitByPairs(n *plan.Join, conds []plan.Expr) plan.Node {
	all := &plan.Union{}
	var noEarlier plan.Expr
	conds = slices.Clone(conds)
	for i, c := range conds {
		all.Ins = append(all.Ins, filteringRight((&plan.Join{Left: n.Left, Right: n.Right, On: plan.And(c, noEarlier)})))
		conds[i] = plan.Silent(c) // only this join warns
		noEarlier = plan.And(noEarlier, isNot(conds[i]))
	}
	if n.KeepLeft {
		all.Ins = append(all.Ins, selectColumns(antiJoins(n.Left, n.Right, conds), plan.ColumnsOf(n.Left), nulls(n.Right)))
	}
	if n.KeepRight {
		all.Ins = append(all.Ins, UnmatchedRight(n, conds...))
	}
	return all
}

// UnmatchedRight returns the right rows of n that have a match by none of conds, with NULLs for the
// left side.
func UnmatchedRight(n *plan.Join, conds ...plan.Expr) plan.Node {
	left, right := plan.WidthOf(n.Left), plan.WidthOf(n.Right)
	at := append(plan.Identity(left + right)[right:], plan.Identity(right)...)
	flipped := make([]plan.Expr, len(conds))
	for i, c := range conds {
		flipped[i] = plan.Remap(c, at)
	}
	return selectColumns(antiJoins(n.Right, n.Left, flipped), nulls(n.Left), plan.ColumnsOf(n.Right))
}

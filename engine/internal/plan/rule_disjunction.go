package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

const (
	// maxAlternatives limits the joins that replace one, and maxSplitSize the plans that they copy.
	maxAlternatives, maxSplitSize = 9, 500
	// splitPairs is the number of pairs of rows for each input row from which a join is split.
	splitPairs = 8
)

// splitDisjunction replaces a join that would test many pairs of rows with an OR by a join for each
// alternative, which has keys or inequalities. NOT IN and ALL have such an OR, for their NULLs.
func (s *estimator) splitDisjunction(n Node) Node {
	j, ok := n.(*Join)
	if !ok || j.Kind == Single || slices.ContainsFunc(Exprs(j), volatile) {
		return n
	}
	conds := j.alternatives(j.On)
	if len(conds) == 1 && j.Test == nil {
		c := *j
		c.On = conds[0]
		return &c
	}
	if !s.testsManyPairs(j) || Size(j) > maxSplitSize || Reporters(Exprs(j)...) > 0 || !repeatable(j.Right) || j.Kind == Inner && !repeatable(j.Left) {
		return n
	}
	switch j.Kind {
	case Anti:
		return antiJoins(j.Left, j.Right, conds)
	case Semi:
		rows, found := j.markEach(j.Left, conds)
		return firstColumns(&Filter{Input: rows, Cond: found}, WidthOf(j))
	case Mark:
		return j.splitMark(conds)
	}
	return j.splitPairs(conds)
}

// testsManyPairs reports whether the keys of j leave many pairs for its other conditions.
func (s *estimator) testsManyPairs(j *Join) bool {
	pairs := &Join{Left: j.Left, Right: j.Right}
	keys, _ := j.Keys()
	for _, k := range keys {
		pairs.On = And(pairs.On, k.over(WidthOf(j.Left)))
	}
	return s.rows(pairs) > splitPairs*(s.rows(j.Left)+s.rows(j.Right))
}

// alternatives returns conditions of which one is true exactly where on is.
func (n *Join) alternatives(on Expr) []Expr {
	all := []Expr{nil}
	for _, c := range Conjuncts(on) {
		for _, choices := range n.factors(c) {
			if len(all)*len(choices) > maxAlternatives || slices.ContainsFunc(choices, n.needsAllPairs) {
				choices = []Expr{Or(choices...)}
			}
			var product []Expr
			for _, a := range all {
				for _, choice := range choices {
					product = append(product, And(a, choice))
				}
			}
			all = product
		}
	}
	return all
}

// factors returns cond as an AND of ORs.
func (n *Join) factors(cond Expr) [][]Expr {
	or, ok := cond.(*Logic)
	if !ok || !or.Or || !n.needsAllPairs(cond) {
		return [][]Expr{{cond}}
	}
	if !Equal(cond, notFalse(or.Args[0])) {
		return [][]Expr{or.Args}
	}
	var all [][]Expr
	for _, e := range Conjuncts(or.Args[0]) {
		c, ok := e.(*Call)
		if !ok || !c.Func.IsComparison() || c.Overload.NullSafe {
			all = append(all, []Expr{notFalse(e)})
			continue
		}
		choices := []Expr{c}
		for _, x := range c.Args {
			if !BoundsOf(&Join{Left: n.Left, Right: n.Right}, x).NonNull {
				choices = append(choices, &IsNull{X: x})
			}
		}
		all = append(all, choices)
	}
	if len(all) > 1 && Has[*Working](n) {
		return n.byNullSide(all)
	}
	return all
}

// byNullSide returns the factors of a row comparison as three alternatives: it is true, the left
// row has a NULL, or the right one has. NULLs are rare, and each round pays for each join.
func (n *Join) byNullSide(factors [][]Expr) [][]Expr {
	var isTrue, whole Expr
	hasNull := map[side]Expr{}
	for _, choices := range factors {
		isTrue, whole = And(isTrue, choices[0]), And(whole, Or(choices...))
		for _, isNull := range choices[1:] {
			s := sideOf(isNull, WidthOf(n.Left))
			hasNull[s] = Or(hasNull[s], isNull)
		}
	}
	choices := []Expr{isTrue}
	for s := noSide; s <= bothSides; s++ {
		if hasNull[s] != nil {
			choices = append(choices, And(hasNull[s], whole))
		}
	}
	return [][]Expr{choices}
}

func notFalse(e Expr) Expr { return Or(e, &IsNull{X: e}) }

// needsAllPairs reports whether no index finds the rows of n for which cond is true.
func (n *Join) needsAllPairs(cond Expr) bool {
	j := &Join{Left: n.Left, Right: n.Right, On: cond}
	keys, _ := j.Keys()
	ranges, _ := j.Inequalities()
	return keys == nil && ranges == nil
}

// filteringRight returns n, which keeps no unmatched right row, with the conditions on that side
// pushed down.
func (n *Join) filteringRight() Node {
	width := WidthOf(n.Left)
	right, on := split(Conjuncts(n.On), func(e Expr) bool { return sideOf(e, width) == rightSide })
	if len(right) > 0 {
		n.Right, n.On = PushFilters(&Filter{Input: n.Right, Cond: shift(And(right...), -width)}), And(on...)
	}
	return n
}

// antiJoins returns the left rows that have a match by none of conds.
func antiJoins(left, right Node, conds []Expr) Node {
	for _, c := range conds {
		j := &Join{Kind: Anti, Left: left, Right: right, On: c}
		needsOneRow := sideOf(c, WidthOf(left)) != bothSides
		left = j.filteringRight()
		if needsOneRow && ReadsWorking(right) { // each round would otherwise index its left rows
			j.Right = &Limit{Input: j.Right, Limit: 1}
		}
	}
	return left
}

// markEach adds columns to rows, which begin with those of n.Left. found says whether one of conds
// has a match.
func (n *Join) markEach(rows Node, conds []Expr) (marked Node, found Expr) {
	for _, c := range conds {
		j := &Join{Kind: Mark, Left: n.Left, Right: n.Right, On: c, Name: "match"}
		rows = j.Widened(rows, n.Right).(*Join).filteringRight()
		found = Or(found, ColumnsOf(rows)[WidthOf(rows)-1])
	}
	return rows, found
}

// splitMark is splitDisjunction for a Mark, whose On has the alternatives conds.
func (n *Join) splitMark(conds []Expr) Node {
	var unknown []Expr
	if n.Test != nil {
		conds = n.alternatives(And(n.On, n.Test))
		unknown = slices.DeleteFunc(n.alternatives(And(n.On, notFalse(n.Test))), func(e Expr) bool { return contains(conds, e) })
		if n.needsAllPairs(n.Test) {
			return n
		}
	}
	rows, found := n.markEach(n.Left, conds)
	rows, null := n.markEach(rows, unknown)
	if null != nil {
		found = Or(found, And(null, &Const{Value: column.Null(column.Bool)}))
	}
	return &Project{Input: rows, Exprs: append(ColumnsOf(n.Left), found), Names: NamesOf(n)}
}

// splitPairs is splitDisjunction for an Inner. A pair belongs to the first of conds that is true.
func (n *Join) splitPairs(conds []Expr) Node {
	all := &Union{}
	var noEarlier Expr
	for _, c := range conds {
		all.Ins = append(all.Ins, (&Join{Left: n.Left, Right: n.Right, On: And(c, noEarlier)}).filteringRight())
		noEarlier = And(noEarlier, &Not{X: Operator("COALESCE", c, boolean(false))})
	}
	if n.KeepLeft {
		all.Ins = append(all.Ins, selectColumns(antiJoins(n.Left, n.Right, conds), ColumnsOf(n.Left), nulls(n.Right)))
	}
	if n.KeepRight {
		all.Ins = append(all.Ins, n.UnmatchedRight(conds...))
	}
	return all
}

// UnmatchedRight returns the right rows of n that have a match by none of conds, with NULLs for the
// left side.
func (n *Join) UnmatchedRight(conds ...Expr) Node {
	left, right := WidthOf(n.Left), WidthOf(n.Right)
	at := append(Identity(left + right)[right:], Identity(right)...)
	flipped := make([]Expr, len(conds))
	for i, c := range conds {
		flipped[i] = remap(c, at)
	}
	return selectColumns(antiJoins(n.Right, n.Left, flipped), nulls(n.Left), ColumnsOf(n.Right))
}

package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// pairsOf returns the cross join of two sides, of which at most one has args.
func pairsOf(left, right uncertainRows) uncertainRows {
	left, right = left.projected(), right.projected()
	width := plan.WidthOf(left.rows)
	right = right.mapped(func(e plan.Expr) plan.Expr { return plan.Shift(e, width) })
	return uncertainRows{
		rows:     &plan.Join{Left: left.rows, Right: right.rows},
		values:   slices.Concat(left.values, right.values),
		unknown:  slices.Concat(left.unknown, right.unknown),
		doubtful: anyOf(left.doubtful, right.doubtful),
		sides:    [2]plan.Expr{left.doubtful, right.doubtful},
		args:     slices.Concat(left.args, right.args),
	}
}

// joined returns what j makes of its two sides. Only some rows of the side partial are there, so a
// row of the other that matches none of them is left out.
func (c *checker) joined(j *plan.Join, left, right uncertainRows, partial plan.Side) uncertainRows {
	if j.Kind != plan.Inner && partial != plan.RightSide {
		return c.searched(j, left, right)
	}
	pairs := pairsOf(left, right)
	keepLeft, keepRight := j.KeepLeft && partial != plan.RightSide, j.KeepRight && partial != plan.LeftSide
	if !keepLeft && !keepRight {
		return c.changedByPairs(j, pairs)
	}
	cross := pairs.rows.(*plan.Join)
	out, on := c.matched(j, pairs, hasRow(0), hasRow(plan.WidthOf(cross.Left)))
	out.rows = &plan.Join{Left: cross.Left, Right: cross.Right, On: on, KeepLeft: keepLeft, KeepRight: keepRight}
	return out.projected()
}

// hasRow returns a condition that is true unless an outer join has put NULLs in place of the
// projected rows that begin at the column first.
func hasRow(first int) plan.Expr { return plan.NewColumn(first, "x", plan.BoolType) }

// matched returns pairs as rows of j, if they pass the condition that it also returns. hasLeft and
// hasRight are true where a pair has that side. A row without a possible match certainly gets NULLs.
func (c *checker) matched(j *plan.Join, pairs uncertainRows, hasLeft, hasRight plan.Expr) (uncertainRows, plan.Expr) {
	mayMatch, unknown := c.condition(operandRows(j), pairs, j.On)
	isPair := allOf(hasLeft, hasRight)
	pairs.doubtful, pairs.unknown = anyOf(pairs.doubtful, allOf(isPair, unknown)), slices.Clone(pairs.unknown)
	width := plan.WidthOf(j.Left)
	for col, own := range pairs.unknown {
		isPadded, isDoubtful, hasSide := j.KeepRight, pairs.sides[0], hasLeft
		if col >= width {
			isPadded, isDoubtful, hasSide = j.KeepLeft, pairs.sides[1], hasRight
		}
		if isPadded { // NULLs may take the place of the match
			pairs.unknown[col] = anyOf(allOf(hasSide, own), allOf(isPair, anyOf(isDoubtful, unknown)))
		}
	}
	return pairs, mayMatch
}

// changedByPairs returns the rows of j that some pairs of rows may change.
func (c *checker) changedByPairs(j *plan.Join, pairs uncertainRows) uncertainRows {
	out, on := c.matched(j, pairs, always, always)
	if j.Kind == plan.Inner {
		return out.where(on).projected()
	}
	mayCount, _ := c.test(j, pairs)
	out = out.where(plan.And(on, mayCount))
	width := plan.WidthOf(j.Left)
	out.values, out.unknown, out.doubtful = out.values[:width], out.unknown[:width], always
	out = out.projected()

	// One match is enough, so a row that certainly has one does not change.
	m := c.search(j, out, c.possible(j.Right))
	out = m.left
	out.rows = &plan.Join{Kind: plan.Anti, Left: out.rows, Right: m.right, On: plan.And(m.certain, m.test)}
	return out.withMark(j, nullFor(always), always)
}

// test returns a condition that is true where the Test of j may be true or NULL, and one that is
// true where it is unknown.
func (c *checker) test(j *plan.Join, pairs uncertainRows) (mayCount, unknown plan.Expr) {
	mayCount, unknown = always, never
	for _, e := range plan.Conjuncts(j.Test) {
		value, isUnknown := c.value(operandRows(j), pairs, e, partsOf(e)...)
		alternatives := []plan.Expr{value, isUnknown}
		for _, x := range partsOf(value) {
			alternatives = append(alternatives, &plan.IsNull{X: x})
		}
		mayCount, unknown = plan.And(mayCount, anyOf(alternatives...)), anyOf(unknown, isUnknown)
	}
	return mayCount, unknown
}

// search has the conditions of a semi, anti or mark join, over the rows of left and right.
type search struct {
	left              uncertainRows
	right             plan.Node
	certain, doubtful plan.Expr // doubtful is nil if all matches are certain
	test              plan.Expr // may be nil
}

func (c *checker) search(j *plan.Join, left, right uncertainRows) search {
	m := search{left: left.projected()}
	pairs := pairsOf(left, right)
	cross := pairs.rows.(*plan.Join)
	mayMatch, unknown := c.condition(operandRows(j), pairs, j.On)
	mayCount, isTestUnknown := c.test(j, pairs)
	m.right, m.certain = cross.Right, mayMatch
	if doubtful := anyOf(pairs.sides[1], unknown, isTestUnknown); doubtful != never {
		m.certain, m.doubtful = plan.And(mayMatch, isNot(doubtful)), plan.And(mayMatch, mayCount, doubtful)
	}
	if j.Test != nil {
		m.test, _ = c.value(operandRows(j), pairs, j.Test)
	}
	return m
}

// searched is joined for a semi, anti or mark join with all rows of its right side.
func (c *checker) searched(j *plan.Join, left, right uncertainRows) uncertainRows {
	m := c.search(j, left, right)
	out, width := m.left, plan.WidthOf(m.left.rows)
	if m.doubtful == nil && j.Kind != plan.Mark {
		out.rows = &plan.Join{Kind: j.Kind, Left: out.rows, Right: m.right, On: m.certain}
		return out
	}
	out.rows = &plan.Join{Kind: plan.Mark, Left: out.rows, Right: m.right, On: m.certain, Test: m.test, Name: "x"}
	mark, unknown := plan.NewColumn(width, "x", plan.BoolType), never
	if m.doubtful != nil {
		on := plan.MakeRoom(m.doubtful, width, 1)
		out.rows = &plan.Join{Kind: plan.Mark, Left: out.rows, Right: m.right, On: on, Name: "x"}
		unknown = plan.And(plan.NewColumn(width+1, "x", plan.BoolType), isNot(mark))
	}
	switch j.Kind {
	case plan.Semi:
		out = out.where(anyOf(mark, unknown))
	case plan.Anti:
		out = out.where(isNot(mark))
	default:
		return out.withMark(j, mark, unknown)
	}
	out.doubtful = anyOf(out.doubtful, unknown)
	return out
}

// withMark returns u with a further value if j is a mark join.
func (u uncertainRows) withMark(j *plan.Join, value, unknown plan.Expr) uncertainRows {
	if j.Kind == plan.Mark {
		u.values, u.unknown = append(slices.Clip(u.values), value), append(slices.Clip(u.unknown), unknown)
	}
	return u
}

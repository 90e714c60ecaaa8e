package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// failingKey is a join key that can fail, such as zip::INTEGER. A join computes its keys for all
// rows of a side. If that side lacks the guard of the key, the join takes NULL for an error, and a
// second plan raises the error if such a row would have reached the key as the query is written.
// That plan begins with these rows, so it ends at once if there are none.
type failingKey struct {
	plan.Expr             // over the columns of the region
	uses, guard relations // see region.guard

	input       plan.Node // the rows for which the query computes the key, without warnings
	written     plan.Expr // the key over input, likewise
	isCheckable bool      // input can run a second time; if not, the join waits for the guard
	checkCost   float64   // in rows
}

// maxCheckedRelations limits the plans that checks repeat.
const maxCheckedRelations = 16

func (r *region) newFailingKey(x, written plan.Expr, input plan.Node, within relations) failingKey {
	k := failingKey{Expr: x, uses: r.usedBy(x)}
	k.guard = r.guard(k.uses, within)
	if k.guard == k.uses || r.estimator.inCheck || countRelations(input) > maxCheckedRelations {
		return k
	}
	k.input, k.written = withoutWarnings(input), plan.Silent(written)
	k.isCheckable = !plan.IsUnrepeatable(plan.Silent(x)) && repeatable(k.input) && runsAlone(k.input)
	const planning, perRow = 2000, 2
	k.checkCost = planning
	for s := k.uses; s != 0; s &= s - 1 {
		k.checkCost += perRow * scannedRows(r.relations[s.first()])
	}
	if distort := r.estimator.Distort; distort != nil {
		k.checkCost = distort(1)
	}
	return k
}

// withoutWarnings returns a plan with the rows of n that leaves the warnings to n.
func withoutWarnings(n plan.Node) plan.Node {
	if repeatable(n) {
		return n // its estimates are cached
	}
	return plan.Transform(n, func(n plan.Node) plan.Node { return plan.MapExprs(n, plan.Silent) })
}

// failingKeys returns the operands of cond that can fail, if it is an equality between relations.
// written is cond over n, which in has flattened, and safe are the conditions beside it that cannot
// fail.
func (r *region) failingKeys(cond, written plan.Expr, n plan.Node, safe []plan.Expr, in flattened) (keys []failingKey) {
	equal, ok := written.(*plan.Call)
	if x, _ := r.operandsOf(cond); x == 0 || !ok {
		return nil
	}
	for _, operand := range equal.Args {
		x := withColumns(operand, in.columns)
		if !r.canFail(x) {
			continue
		}
		input, within := filter(n, safe), in.all
		if j, ok := n.(*plan.Join); ok && isPlainInner(j) && j.On == nil {
			width := plan.WidthOf(j.Left)
			if _, isKey := plan.JoinKeyOf(written, width); isKey {
				input, within = j.Left, in.left
				if plan.SideOf(operand, width) == plan.RightSide {
					input, within, operand = j.Right, in.all&^in.left, plan.Shift(operand, -width)
				}
			}
		}
		keys = append(keys, r.newFailingKey(x, operand, input, within))
	}
	return keys
}

// waitedFor returns the guards of those keys that have no check.
func waitedFor(keys []failingKey) (s relations) {
	for _, k := range keys {
		if !k.isCheckable {
			s |= k.guard
		}
	}
	return s
}

// isEarly reports whether the join of a and b would compute k for rows that its guard drops.
func (k failingKey) isEarly(a, b relations) bool { return !k.guard.in(a) && !k.guard.in(b) }

// checkCost returns the cost of the checks that the join of a and b needs for some keys, in rows.
func checkCost(keys []failingKey, a, b relations) (cost float64) {
	for _, k := range keys {
		if k.isCheckable && k.isEarly(a, b) {
			cost += k.checkCost
		}
	}
	return cost
}

// withCheckedKeys returns cond with function.Try around the keys that j, the join of t, computes
// early. It adds their checks to the sides of j.
func (r *region) withCheckedKeys(cond plan.Expr, keys []failingKey, t *joinTree, j *plan.Join) plan.Expr {
	for _, k := range keys {
		if !k.isCheckable || !k.isEarly(t.left.set, t.right.set) {
			continue
		}
		cond = plan.Rewrite(cond, func(e plan.Expr) plan.Expr {
			if c, ok := e.(*plan.Call); ok && c.Func.Equality {
				return plan.WithChildren(c, []plan.Expr{k.tried(c.Args[0]), k.tried(c.Args[1])})
			}
			return e
		})
		side := &j.Left
		if k.uses.in(t.right.set) {
			side = &j.Right
		}
		*side = &plan.Join{Kind: plan.Anti, Left: *side, Right: k.check(r.estimator), Pinned: true, IsCheck: true}
	}
	return cond
}

// tried returns try(e) if e is the key, and else e.
func (k failingKey) tried(e plan.Expr) plan.Expr {
	if plan.Equal(e, k.Expr) {
		return try(e)
	}
	return e
}

func try(e plan.Expr) plan.Expr { return plan.TypedCall(function.Try, plan.TypeOf(e), e) }

// check returns a plan without rows, which fails if the key does for a row of its input.
func (k failingKey) check(s *estimator) plan.Node {
	isValue := &plan.IsNull{X: k.written, Negate: true}
	var mayFail []plan.Expr
	plan.EachColumn(k.written, func(c *plan.Column) {
		if rejectsNulls(isValue, func(col int) bool { return col == c.Index }) {
			mayFail = append(mayFail, &plan.IsNull{X: c, Negate: true})
		}
	})
	mayFail = append(mayFail, &plan.IsNull{X: try(k.written)})
	read := columnsAmong(k.input)
	read.addUsed(k.written)
	rows := PushFilters(filter(withoutCrossed(s.dropUnread(k.input, read, false), read), mayFail))
	checker := *s
	checker.inCheck, checker.ordered = true, map[plan.Node]plan.Node{}
	return checker.order(&plan.Filter{Input: rows, Cond: recheck(isValue)})
}

// withoutCrossed returns n with a row of NULLs for each input of a cross join of which nothing is
// read.
func withoutCrossed(n plan.Node, read columnSet) plan.Node {
	read = slices.Clone(read)
	switch n := n.(type) {
	case *plan.Filter:
		read.addUsed(n.Cond)
		return n.WithInputs([]plan.Node{withoutCrossed(n.Input, read)})
	case *plan.Join:
		if !isInner(n) {
			break
		}
		read.addUsed(n.On)
		ins, width := n.Inputs(), plan.WidthOf(n.Left)
		for i, own := range []columnSet{read[:width], read[width:]} {
			if n.On == nil && own.isEmpty() {
				ins[i] = withNulls(plan.NewValues(nil, nil), ins[i])
			} else {
				ins[i] = withoutCrossed(ins[i], own)
			}
		}
		return n.WithInputs(ins)
	}
	return n
}

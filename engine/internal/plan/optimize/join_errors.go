package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A condition of a region, such as t.zip = s.zip::INTEGER, may see rows that later joins drop. So
// it gives NULL in place of an error, and CheckJoins decides whether that counts. A part of it is
// checked like this if the rows for which the query computes it can be computed again. The others
// wait for the joins that are written before them, and fail at once.

// checkedParts returns the partsOfAll of cond that can fail, and have a check.
func (r *region) checkedParts(cond plan.Expr) (parts []plan.Expr) {
	for _, x := range partsOfAll(cond) {
		if r.usedBy(x) != 0 && r.canFail(x) && isMarked(x) {
			parts = append(parts, x)
		}
	}
	return parts
}

// partsOfAll returns the partsOf each condition in cond, which may be nil.
func partsOfAll(cond plan.Expr) (parts []plan.Expr) {
	for _, e := range plan.Conjuncts(cond) {
		parts = append(parts, partsOf(e)...)
	}
	return parts
}

// partsOf returns the operands of cond if it is a comparison, and else cond itself.
func partsOf(cond plan.Expr) []plan.Expr {
	cond = withoutRecheck(cond)
	if c, ok := cond.(*plan.Call); ok && c.Func.IsComparison() && !c.CanFail() {
		return c.Args
	}
	return []plan.Expr{cond}
}

func containsExpr(es []plan.Expr, x plan.Expr) bool {
	return slices.ContainsFunc(es, func(e plan.Expr) bool { return plan.Equal(e, x) })
}

// failingKey is an operand of an equality between relations that can fail. A join computes it for
// all rows of a side.
type failingKey struct {
	plan.Expr           // over the columns of the region
	guard     relations // see region.guard
	isChecked bool
	waits     bool // its side must have the guard
	// earlyCost is what a join pays without the guard, in rows. The query may rely on that to drop bad
	// values, which then take a check.
	earlyCost float64
}

// newFailingKey returns the key x, which the query computes for the rows of input. These are the
// joins of within. mayCheck says that the conditions beside it can be computed again.
func (r *region) newFailingKey(x plan.Expr, input plan.Node, within relations, mayCheck bool) failingKey {
	uses := r.usedBy(x)
	k := failingKey{Expr: x, guard: r.guard(uses, within), isChecked: mayCheck && isMarked(x) && canRunAgain(input)}
	k.waits = !k.isChecked || plan.Has[*plan.Read](input) // a check would read the whole file again
	if k.waits || k.guard == uses {
		return k
	}
	const planning, perRow = 2000, 2
	k.earlyCost = planning
	for s := uses; s != 0; s &= s - 1 {
		k.earlyCost += perRow * scannedRows(r.relations[s.first()])
	}
	if distort := r.estimator.Distort; distort != nil {
		k.earlyCost = distort(1)
	}
	return k
}

// failingKeys returns the operands of cond that can fail, if it is an equality between relations.
// written is cond over n, which in has flattened.
func (r *region) failingKeys(cond, written plan.Expr, n plan.Node, in flattened, mayCheck bool) (keys []failingKey) {
	equal, ok := written.(*plan.Call)
	if x, _ := r.operandsOf(cond); x == 0 || !ok {
		return nil
	}
	for _, operand := range equal.Args {
		x := withColumns(operand, in.columns)
		if !r.canFail(x) {
			continue
		}
		input, within := n, in.all
		if j, ok := n.(*plan.Join); ok && isCrossJoin(j) {
			width := plan.WidthOf(j.Left)
			if _, isKey := plan.JoinKeyOf(written, width); isKey {
				input, within = j.Left, in.left
				if plan.SideOf(operand, width) == plan.RightSide {
					input, within = j.Right, in.all&^in.left
				}
			}
		}
		keys = append(keys, r.newFailingKey(x, input, within, mayCheck))
	}
	return keys
}

// isEarly reports whether the join of a and b would compute k for rows that its guard drops.
func (k failingKey) isEarly(a, b relations) bool { return !k.guard.in(a) && !k.guard.in(b) }

// waitedFor returns the guards of those keys that wait.
func waitedFor(keys []failingKey) (s relations) {
	for _, k := range keys {
		if k.waits {
			s |= k.guard
		}
	}
	return s
}

// earlyCost adds up that of the keys which are early for the join of a and b.
func earlyCost(keys []failingKey, a, b relations) (cost float64) {
	for _, k := range keys {
		if k.isEarly(a, b) {
			cost += k.earlyCost
		}
	}
	return cost
}

// checkedKeys returns the expressions of those keys that are checked.
func checkedKeys(keys []failingKey) (checked []plan.Expr) {
	for _, k := range keys {
		if k.isChecked {
			checked = append(checked, k.Expr)
		}
	}
	return checked
}

// canRunAgain reports whether a plan of its own can compute the rows of n once more.
func canRunAgain(n plan.Node) bool {
	return !plan.ReadsWorking(n) && !plan.AnyNode(n, func(n plan.Node) bool {
		if !canComputeAgain(plan.Exprs(n)...) {
			return true
		}
		switch n := n.(type) {
		case *plan.Read:
			return false
		case *plan.Aggregate: // the last digits of a sum do not matter
			return ordered(n)
		case *plan.Window:
			return mayChangeRows(n) && slices.ContainsFunc(n.Calls, tellsPeersApart)
		}
		return mayChangeRows(n)
	})
}

// tellsPeersApart reports whether the result of c may depend on the order of rows that tie.
func tellsPeersApart(c plan.WindowCall) bool {
	switch c.Func {
	case aggregate.Rank, aggregate.DenseRank, aggregate.PercentRank, aggregate.CumeDist:
		return false
	}
	return slices.Contains(aggregate.Windows, c.Func) || c.Func.Ordered || c.Frame.Unit != plan.ByPeers
}

// canComputeAgain reports whether a plan of its own can compute es once more. Some may be nil.
func canComputeAgain(es ...plan.Expr) bool {
	return !slices.ContainsFunc(es, func(e plan.Expr) bool {
		return e != nil && (plan.Volatile(e) || plan.HasSideEffects(e) || plan.NeedsOtherQuery(e))
	})
}

// withChecks returns cond with NULL in place of the errors of its checked parts.
func (r *region) withChecks(cond plan.Expr, parts []plan.Expr) plan.Expr {
	if cond == nil || parts == nil {
		return cond
	}
	if containsExpr(parts, cond) {
		rows, order := r.crossJoin(r.usedBy(cond))
		return plan.Remap(withChecks(rows, plan.Remap(cond, r.positions(order))), order)
	}
	return mapChildren(cond, func(e plan.Expr) plan.Expr { return r.withChecks(e, parts) })
}

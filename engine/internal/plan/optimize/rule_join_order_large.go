package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// connectLargeJoins prepares the inner joins that are too many for one region. They become several
// regions in the order in which they are written, so it puts each table after one that a condition
// connects it with.
func connectLargeJoins(n plan.Node) plan.Node {
	if !isInner(n) {
		return plan.MapInputs(n, connectLargeJoins)
	}
	var chain joinChain
	chain.add(n)
	if len(chain.inputs) < maxRelations/2 || !chain.hasCrossJoin {
		return chain.withInputs(n, connectLargeJoins)
	}
	var joined plan.Node
	at, next := make([]int, len(chain.owners)), 0
	for _, i := range chain.connectedOrder() {
		in := connectLargeJoins(chain.inputs[i])
		first := slices.Index(chain.owners, i)
		for col := range plan.WidthOf(in) {
			at[first+col], next = next, next+1
		}
		if joined != nil {
			in = &plan.Join{Left: joined, Right: in}
		}
		joined = in
	}
	cond := plan.Remap(plan.And(chain.conds...), at)
	columns := plan.ColumnsOf(n)
	for i, c := range columns {
		columns[i] = plan.Remap(c, at)
	}
	return &plan.Project{Input: PushFilters(filter(joined, plan.Conjuncts(cond))), Exprs: columns, Names: plan.NamesOf(n)}
}

// joinChain is a tree of inner joins.
type joinChain struct {
	inputs       []plan.Node
	owners       []int // input of each column
	conds        []plan.Expr
	hasCrossJoin bool
}

func (c *joinChain) add(n plan.Node) {
	if !isInner(n) {
		c.owners = append(c.owners, slices.Repeat([]int{len(c.inputs)}, plan.WidthOf(n))...)
		c.inputs = append(c.inputs, n)
		return
	}
	j, first := n.(*plan.Join), len(c.owners)
	c.add(j.Left)
	c.add(j.Right)
	c.conds = append(c.conds, plan.Conjuncts(plan.Shift(j.On, first))...)
	c.hasCrossJoin = c.hasCrossJoin || j.On == nil
}

// withInputs returns n, the top of the chain, with f applied to the inputs.
func (c *joinChain) withInputs(n plan.Node, f func(plan.Node) plan.Node) plan.Node {
	if !isInner(n) {
		return f(n)
	}
	return plan.MapInputs(n, func(in plan.Node) plan.Node { return c.withInputs(in, f) })
}

// connectedOrder returns the numbers of the inputs. Each shares an equality with the ones before it
// if any does, or else another condition.
func (c *joinChain) connectedOrder() []int {
	order, isJoined := []int{0}, make([]bool, len(c.inputs))
	for len(order) < len(c.inputs) {
		isJoined[order[len(order)-1]] = true
		next := slices.Index(isJoined, false)
		for _, cond := range c.conds {
			missing := c.onlyMissing(cond, isJoined)
			if missing < 0 {
				continue
			}
			next = missing
			if call, ok := cond.(*plan.Call); ok && call.Func.Equality {
				break
			}
		}
		order = append(order, next)
	}
	return order
}

// onlyMissing returns the input that cond connects with those that are joined, or -1.
func (c *joinChain) onlyMissing(cond plan.Expr, isJoined []bool) int {
	missing, several, usesJoined := -1, false, false
	plan.EachColumn(cond, func(x *plan.Column) {
		if owner := c.owners[x.Index]; isJoined[owner] {
			usesJoined = true
		} else {
			several = several || missing >= 0 && missing != owner
			missing = owner
		}
	})
	if several || !usesJoined {
		return -1
	}
	return missing
}

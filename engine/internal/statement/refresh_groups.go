package statement

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// groupKey has the columns that tell the groups of a query apart. It is empty for a single group.
type groupKey []int

// groupKeyOf returns the columns of a bound plan that show the keys of its GROUP BY. It returns nil
// if one is left out, or if a group may have several rows.
func groupKeyOf(n plan.Node) groupKey {
	switch n := n.(type) {
	case *plan.Filter, *plan.Sort, *plan.Limit, *plan.Window:
		return groupKeyOf(n.Inputs()[0])
	case *plan.Aggregate:
		key := append(groupKey{}, plan.Identity(len(n.Keys))...)
		for i, a := range n.Aggs {
			if k := shownKey(a, n.Keys); k >= 0 {
				key[k] = len(n.Keys) + i
			}
		}
		return key
	case *plan.Project:
		key := groupKeyOf(n.Input)
		for i, col := range key {
			key[i] = slices.IndexFunc(n.Exprs, func(e plan.Expr) bool { return showsColumn(e, col) })
		}
		if !slices.Contains(key, -1) {
			return key
		}
	}
	return nil
}

func showsColumn(e plan.Expr, col int) bool {
	if args := plan.CallOf(function.Original, e); args != nil { // see plan.Grouped
		e = args[0]
	}
	c, ok := e.(*plan.Column)
	return ok && c.Index == col
}

// join joins the rows of the same group.
func (k groupKey) join(kind plan.JoinKind, left, right plan.Node) (*plan.Join, error) {
	j := &plan.Join{Kind: kind, Left: left, Right: right}
	for _, col := range k {
		same, err := compareSides(j, "<=>", col)
		if err != nil {
			return nil, err
		}
		j.On = plan.And(j.On, same)
	}
	return j, nil
}

// compareSides compares a column of the left side of j with the same one of the right side.
func compareSides(j *plan.Join, operator string, col int) (plan.Expr, error) {
	both := plan.ColumnsOf(&plan.Join{Left: j.Left, Right: j.Right})
	keys, err := plan.Keys(operator != "<=>", both[col], both[plan.WidthOf(j.Left)+col])
	if err != nil {
		return nil, err
	}
	return plan.Operator(operator, keys[0], keys[1]), nil
}

// extendToGroups is for a condition on an aggregate, which may hold for only one of the old and
// the new row of a group. It matches the old rows of all such groups, and returns their new ones.
func (o *outdatedRows) extendToGroups(q *refreshQuery) (plan.Node, error) {
	all, err := o.planner.materializeResult(o.ctx, q.plan)
	if err != nil {
		return nil, err
	}
	chosen := &plan.Filter{Input: all, Cond: o.where.Cond}
	doubled, err := q.key.join(plan.Semi, rejectedBy(o.where), chosen)
	if err != nil {
		return nil, err
	}
	missing, err := q.key.join(plan.Semi, rejectedBy(chosen), o.where)
	if err != nil {
		return nil, err
	}
	return &plan.Union{Ins: []plan.Node{chosen, missing}}, o.stream(o.ids.WithInputs([]plan.Node{doubled}))
}

// rejectedBy returns the rows for which the condition of f is false or NULL.
func rejectedBy(f *plan.Filter) plan.Node {
	holds := plan.Operator("<=>", f.Cond, &plan.Const{Value: column.BoolValue(true)})
	return &plan.Filter{Input: f.Input, Cond: &plan.Not{X: holds}}
}

package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// minListSearches is the number of searches in each list from which it pays to unnest them.
const minListSearches = 32

// joinOnElements gives a join without keys the key x = element, if it tests whether x of one side
// is in a list of the other. That side gets a row for each distinct element.
func (s *estimator) joinOnElements(n plan.Node) plan.Node {
	j, ok := n.(*plan.Join)
	if !ok || isFull(j) || !isMovableJoin(j) {
		return n
	}
	if keys, _ := j.Keys(); keys != nil || j.On == nil {
		return n
	}
	width, conds := plan.WidthOf(j.Left), plan.Conjuncts(j.On)
	for i, cond := range conds {
		m := membershipIn(cond)
		if m == nil || i > 0 && (canFailOrWarn(m.list) || canFailOrWarn(m.x)) { // the others may guard it
			continue
		}
		var searching plan.Node
		switch [2]plan.Side{plan.SideOf(m.list, width), plan.SideOf(m.x, width)} {
		case [2]plan.Side{plan.LeftSide, plan.RightSide}:
			searching = j.Right
		case [2]plan.Side{plan.RightSide, plan.LeftSide}:
			searching = j.Left
		}
		if searching == nil || s.rows(searching) < minListSearches {
			continue
		}
		rest := *j
		rest.On = plan.And(slices.Concat(conds[:i], conds[i+1:])...)
		if joined := m.join(&rest, plan.SideOf(m.list, width) == plan.LeftSide); joined != nil {
			return joined
		}
	}
	return n
}

// membership is the condition that x equals an element of a list.
type membership struct {
	call    *plan.Call
	list, x plan.Expr
	key     plan.Expr // what is compared with x, over the element as function.LambdaElement
	element sqltype.Type
}

// membershipIn returns the parts of LIST_CONTAINS(list, x) or x = ANY(list), or nil if cond is
// anything else.
func membershipIn(cond plan.Expr) *membership {
	c, ok := cond.(*plan.Call)
	if !ok {
		return nil
	}
	key, x := searchedBy(c)
	if x == nil || canFailOrWarn(key) {
		return nil
	}
	t, err := sqltype.DecodeType(plan.ConstAt(c, 1).Str)
	if err != nil || !plan.IsScalar(t) {
		return nil
	}
	return &membership{call: c, list: c.Args[0], x: x, key: key, element: t}
}

// join returns n with m as a further condition, or nil.
func (m *membership) join(n *plan.Join, listIsLeft bool) plan.Node {
	width := plan.WidthOf(n.Left)
	switch {
	case !listIsLeft && !n.KeepRight:
		j := *n
		j.Right = m.withKeys(n.Right, plan.Shift(m.list, -width))
		j.On = plan.And(plan.Operator("=", m.x, plan.Shift(lastColumn(j.Right), width)), n.On)
		return firstColumns(&j, plan.WidthOf(n))
	case !listIsLeft:
		return nil
	case n.Kind == plan.Inner && !n.KeepLeft:
		j := n.Widened(m.withKeys(n.Left, m.list), n.Right).(*plan.Join)
		j.On = plan.And(plan.Operator("=", lastColumn(j.Left), plan.MakeRoom(m.x, width, 1)), j.On)
		all := plan.ColumnsOf(j)
		return &plan.Project{Input: j, Exprs: slices.Concat(all[:width], all[width+1:]), Names: plan.NamesOf(n)}
	case !repeatable(n.Left) || plan.Size(n.Left) > maxSplitSize:
		return nil
	}
	// The left rows must not be repeated. So the right rows first find the distinct lists that have
	// them.
	lists := &plan.Aggregate{Input: n.Left, Keys: []plan.Expr{m.list}, Names: []string{"list"}}
	found := &plan.Join{Left: n.Right, Right: m.withKeys(lists, lastColumn(lists))}
	found.On = plan.Operator("=", plan.Shift(m.x, -width), lastColumn(found))
	j := *n
	j.Right = found
	j.On = plan.And(plan.Operator("=", m.list, plan.Shift(lastColumn(lists), width+plan.WidthOf(n.Right))), n.On)
	return firstColumns(&j, plan.WidthOf(n))
}

// withKeys returns the rows of n once for each distinct element of a list, whose key is the last
// column. It unnests below the inner joins of n, so that these can still be reordered.
func (m *membership) withKeys(n plan.Node, list plan.Expr) plan.Node {
	if j, ok := n.(*plan.Join); ok && isInner(j) && !canFailOrWarn(list) {
		width := plan.WidthOf(j.Left)
		switch plan.SideOf(list, width) {
		case plan.RightSide:
			return j.WithInputs([]plan.Node{j.Left, m.withKeys(j.Right, plan.Shift(list, -width))})
		case plan.LeftSide:
			wider := j.Widened(m.withKeys(j.Left, list), j.Right)
			all := plan.ColumnsOf(wider)
			return selectColumns(wider, all[:width], all[width+1:], all[width:width+1])
		}
	}
	distinct := plan.TypedCall(plan.LookupFunc("LIST_DISTINCT"), sqltype.ListOf(m.element), list, m.call.Args[1], plan.TypeArg(plan.TypeOf(m.key)))
	distinct.Body = m.key
	rows := &plan.FlatMap{Input: n}
	elements := make([]plan.Expr, function.LambdaElement+1)
	elements[function.LambdaElement] = rows.Add(plan.List{X: distinct}, plan.Part{Name: "element", Path: "$", Type: m.element})
	return selectColumns(rows, plan.ColumnsOf(n), []plan.Expr{substitute(m.key, elements)})
}

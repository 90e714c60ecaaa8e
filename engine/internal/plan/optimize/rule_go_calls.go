package optimize

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// reuseGoCalls keeps the results of the Go functions in conditions as columns, for the equal calls
// that follow. Predicate pushdown makes such calls when it copies the expression of a column. The
// conditions keep their places and their order, so each still guards what it did.
func reuseGoCalls(n plan.Node) plan.Node {
	if !plan.AnyNode(n, callsGo) {
		return n
	}
	r := &callResults{calls: map[plan.Expr]plan.Expr{}, budget: maxCallSearch}
	m := plan.Transform(n, r.operator)
	if !r.reused {
		return n
	}
	return m
}

// reuseGuardedCalls is reuseGoCalls within the expressions of a projection, for the calls that only
// some rows reach. The binder repeats these for COALESCE, NULLIF and BETWEEN. Unused columns must
// have been pruned, or their calls would run for the sake of others.
func reuseGuardedCalls(n plan.Node) plan.Node {
	p, ok := n.(*plan.Project)
	if !ok || !callsGo(p) {
		return n
	}
	in := callInput{&callResults{calls: map[plan.Expr]plan.Expr{}, budget: maxCallSearch}, p.Input}
	m := plan.MapExprs(p, func(e plan.Expr) plan.Expr {
		if in.budget <= 0 || !repeatsGoCall(p.Input, e) {
			return e
		}
		return in.expr(e, plan.BoolConst(true))
	})
	if !in.reused {
		return n
	}
	return m.WithInputs([]plan.Node{in.node})
}

// repeatsGoCall reports whether e may call a Go function twice for the same row of in.
func repeatsGoCall(in plan.Node, e plan.Expr) bool {
	var c callCounter
	c.count(e, true)
	for i, call := range c.calls {
		if c.uses[i] > 1 && hasGoCall(call) && !isPerDictionary(in, call) {
			return true
		}
	}
	return false
}

const (
	// maxCallSearch limits the columns and subexpressions that all searches for results visit.
	maxCallSearch = 1 << 20
	// maxCallSize limits a call that is searched, and the condition under which one is kept.
	maxCallSize = 256
)

// callResults has the results that reuseGoCalls has kept.
type callResults struct {
	calls  map[plan.Expr]plan.Expr // the call in each expression that keep has added to a projection
	budget int
	reused bool
}

func (r *callResults) operator(n plan.Node) plan.Node {
	if !callsGo(n) {
		return n
	}
	switch n := n.(type) {
	case *plan.Scan:
		conds, s := plan.Conjuncts(n.Filter), *n
		first := slices.IndexFunc(conds, hasGoCall)
		s.Filter = plan.And(conds[:first]...)
		return r.filter(&s, conds[first:])
	case *plan.Filter:
		return r.filter(n.Input, plan.Conjuncts(n.Cond))
	case *plan.Join:
		if n.Kind != plan.Single && repeatsRows(n) {
			return r.join(n)
		}
	case *plan.Project, *plan.Aggregate, *plan.Sort:
		in := callInput{r, n.Inputs()[0]}
		m := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return in.expr(e, nil) })
		return firstColumns(m.WithInputs([]plan.Node{in.node}), plan.WidthOf(n))
	}
	return n
}

// filter applies conds to n. The calls of each see only the rows that have passed those before.
func (r *callResults) filter(n plan.Node, conds []plan.Expr) plan.Node {
	in := callInput{r, n}
	var pending []plan.Expr
	for _, c := range conds {
		if hasGoCall(c) {
			in.node, pending = filter(in.node, pending), nil
			c = in.expr(c, plan.BoolConst(true))
		}
		pending = append(pending, c)
	}
	return firstColumns(filter(in.node, pending), plan.WidthOf(n))
}

// join keeps the results in the keys of a join below it, and those in its last tests above.
func (r *callResults) join(n *plan.Join) plan.Node {
	on, above := splitGoTests(n)
	width, left, right := plan.WidthOf(n.Left), callInput{r, n.Left}, callInput{r, n.Right}
	keys := map[int]plan.JoinKey{}
	for i, c := range on {
		if k, ok := plan.JoinKeyOf(c, width); ok && hasGoCall(c) {
			keys[i] = plan.JoinKey{Left: left.expr(k.Left, plan.BoolConst(true)), Right: right.expr(k.Right, plan.BoolConst(true))}
		}
	}
	r.reused = r.reused || len(keys) > 0 // the operator itself may evaluate a key twice
	wider := plan.WidthOf(left.node)
	for i, c := range on {
		if k, ok := keys[i]; ok {
			on[i] = plan.WithChildren(c, []plan.Expr{k.Left, plan.Shift(k.Right, wider)})
		} else {
			on[i] = plan.MakeRoom(c, width, wider-width)
		}
	}
	j := *n
	j.Left, j.Right, j.On = left.node, right.node, plan.And(on...)
	columns := slices.Delete(slices.Clone(plan.ColumnsOf(&j)), width, wider)[:plan.WidthOf(n)]
	return r.filter(&plan.Project{Input: &j, Exprs: columns, Names: plan.NamesOf(n)}, above)
}

// splitGoTests separates the last conditions of an inner join that call Go functions for each pair
// of rows.
func splitGoTests(n *plan.Join) (on, tests []plan.Expr) {
	on, width := slices.Clone(plan.Conjuncts(n.On)), plan.WidthOf(n.Left)
	if n.Kind != plan.Inner || n.KeepLeft || n.KeepRight {
		return on, nil
	}
	for i := len(on) - 1; i >= 0; i-- {
		if _, isKey := plan.JoinKeyOf(on[i], width); isKey || plan.FilterCost(on[i]) < plan.MayFail {
			continue
		}
		if !plan.AnySubexpr(on[i], isGoCall) {
			break
		}
		tests = slices.Insert(tests, 0, on[i])
		on = slices.Delete(on, i, i+1)
	}
	return on, tests
}

// joinTestedBy returns the join whose tests reuseGoCalls has moved to n, or nil.
func joinTestedBy(n *plan.Filter) *plan.Join {
	calls := false
	for in := n.Input; ; in = in.Inputs()[0] {
		if j, ok := in.(*plan.Join); ok && calls {
			return j
		}
		if _, ok := in.(*plan.Project); !ok {
			return nil
		}
		calls = calls || callsGo(in)
	}
}

// callInput is the input of an operator. It gets further columns with the results of calls.
type callInput struct {
	*callResults
	node plan.Node
}

// expr returns e with the known results in place of its calls. Unless needed is nil, it keeps those
// of the other calls for the rows where needed is true, for which e must be sure to be evaluated.
func (in *callInput) expr(e, needed plan.Expr) plan.Expr {
	if _, ok := e.(*plan.Subquery); ok {
		return e
	}
	e = in.children(e, needed)
	if !isGoCall(e) || plan.VariesPerRow(e) || plan.HasSubquery(e) {
		return e
	}
	wider, at := in.find(in.node, e)
	switch {
	case wider != nil:
		in.node, in.reused = wider, true
	case needed != nil:
		at = in.keep(*e.(*plan.Call), needed)
	default:
		return e
	}
	value := plan.ColumnFor(e, at[0], plan.ShortName(e))
	if len(at) == 1 {
		return value
	}
	return &plan.Case{Whens: []plan.When{{Cond: plan.ColumnsOf(in.node)[at[1]], Then: value}}, Else: e, T: e.Type()}
}

// children applies expr to the children of e, each with the rows that reach it. A call evaluates
// all its arguments: the binder has made a CASE of a COALESCE that must not.
func (in *callInput) children(e, needed plan.Expr) plan.Expr {
	var cond plan.Expr // that of the current WHEN
	r, _ := plan.MapChildren(e, func(x plan.Expr) (plan.Expr, error) {
		if cond != nil {
			x = in.expr(x, andThen(needed, cond))
			needed, cond = andThen(needed, &plan.Not{X: cond}), nil
			return x, nil
		}
		x = in.expr(x, needed)
		switch e := e.(type) {
		case *plan.Case:
			cond = x
		case *plan.Logic:
			if e.Or {
				needed = andThen(needed, &plan.Not{X: x})
			} else {
				needed = andThen(needed, x)
			}
		}
		return x, nil
	})
	return r
}

// andThen returns a AND b, where b is evaluated only if a is true. It returns nil if a is nil, or
// if the result should not be evaluated in addition to b.
func andThen(a, b plan.Expr) plan.Expr {
	if a == nil {
		return nil
	}
	both := plan.OnlyWhere(a, b)
	if plan.ExprSize(both, nil, maxCallSize) > maxCallSize || plan.IsUnrepeatable(b) || plan.HasSubquery(b) {
		return nil
	}
	return Simplify(both)
}

// keep adds the result of a call where needed is true. It returns columns as find does.
func (in *callInput) keep(call plan.Call, needed plan.Expr) (at []int) {
	add := func(e plan.Expr) plan.Expr {
		name, width := plan.ShortName(e), plan.WidthOf(in.node)
		in.node, at = extended(identityOf(in.node), e, name), slices.Insert(at, 0, width)
		return plan.ColumnFor(e, width, name)
	}
	var result plan.Expr = &call
	if c, ok := needed.(*plan.Const); !ok || !isTrue(c) {
		result = plan.OnlyWhere(add(needed), result)
	}
	add(result)
	in.calls[result] = &call
	return at
}

func identityOf(n plan.Node) *plan.Project {
	return &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
}

// extended returns p with a further expression.
func extended(p *plan.Project, e plan.Expr, name string) *plan.Project {
	return &plan.Project{Input: p.Input, Exprs: append(slices.Clip(p.Exprs), e), Names: append(slices.Clip(p.Names), name)}
}

// find returns n, perhaps with further columns, and the column with the kept result of a call. If
// only some rows have that, a second column is true for them. find returns nil if none was kept.
func (r *callResults) find(n plan.Node, call plan.Expr) (_ plan.Node, at []int) {
	if len(r.calls) == 0 || r.budget <= 0 {
		return nil, nil
	}
	r.budget -= plan.WidthOf(n) + plan.ExprSize(call, nil, maxCallSize)
	switch n := n.(type) {
	case *plan.Project:
		return r.findInProject(n, call)
	case *plan.Union:
		return r.findInUnion(n, call)
	case *plan.Filter, *plan.Sort, *plan.Limit, *plan.Window:
		return r.findInInput(n, 0, call)
	case *plan.FlatMap:
		if n.Func == nil {
			return r.findInInput(n, 0, call)
		}
	case *plan.Join:
		switch side := plan.SideOf(call, plan.WidthOf(n.Left)); {
		case !repeatsRows(n):
		case side == plan.LeftSide && !n.KeepRight:
			return r.findInInput(n, 0, call)
		case side == plan.RightSide && !n.KeepLeft:
			return r.findInInput(n, 1, call)
		}
	}
	return nil, nil
}

func (r *callResults) findInProject(n *plan.Project, call plan.Expr) (plan.Node, []int) {
	if plan.ExprSize(call, n.Exprs, maxCallSize) > maxCallSize {
		return nil, nil
	}
	call = Simplify(substitute(call, n.Exprs))
	for i, e := range n.Exprs {
		kept := r.calls[e]
		if kept == nil || !plan.Equal(kept, call) || plan.Reporters(kept) < plan.Reporters(call) {
			continue
		}
		if kept != e {
			return n, []int{i, i - 1}
		}
		return n, []int{i}
	}
	in, at := r.find(n.Input, call)
	if in == nil {
		return nil, nil
	}
	p, columns := &plan.Project{Input: in, Exprs: n.Exprs, Names: n.Names}, plan.ColumnsOf(in)
	for i, col := range at {
		at[i] = plan.IndexOf(p.Exprs, columns[col])
		if at[i] < 0 {
			at[i] = len(p.Exprs)
			p = extended(p, columns[col], plan.NamesOf(in)[col])
		}
	}
	return p, at
}

func (r *callResults) findInUnion(n *plan.Union, call plan.Expr) (plan.Node, []int) {
	u, width := &plan.Union{Tied: n.Tied}, plan.WidthOf(n)
	for i, old := range n.Ins {
		in, at := r.find(old, call)
		if in == nil || i > 0 && width+len(at) != plan.WidthOf(u) {
			return nil, nil
		}
		all := identityOf(in)
		p := &plan.Project{Input: in, Exprs: all.Exprs[:width], Names: all.Names[:width]}
		for _, col := range at {
			p = extended(p, all.Exprs[col], all.Names[col])
		}
		u.Ins = append(u.Ins, p)
	}
	return u, plan.Identity(plan.WidthOf(u))[width:]
}

// findInInput is find for an operator that passes on the columns of its input i, which is 0 or 1.
func (r *callResults) findInInput(n plan.Node, i int, call plan.Expr) (plan.Node, []int) {
	inputs := slices.Clone(n.Inputs())
	first := i * plan.WidthOf(inputs[0])
	end, width := first+plan.WidthOf(inputs[i]), plan.WidthOf(n)
	if refersTo(call, func(col int) bool { return col >= end }) {
		return nil, nil
	}
	in, at := r.find(inputs[i], plan.Shift(call, -first))
	if in == nil {
		return nil, nil
	}
	for k := range at {
		at[k] += first
		if at[k] >= end {
			at[k] += width - end
		}
	}
	added := plan.WidthOf(in) - plan.WidthOf(inputs[i])
	inputs[i] = in
	wider := plan.MapExprs(n, func(e plan.Expr) plan.Expr { return plan.MakeRoom(e, end, added) }).WithInputs(inputs)
	if added > 0 && end < width {
		wider, _ = moveLast(wider, n, nil)
	}
	return wider, at
}

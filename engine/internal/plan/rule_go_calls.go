package plan

import "slices"

// reuseGoCalls keeps the results of the Go functions in conditions as columns, for the equal calls
// that follow. Predicate pushdown makes such calls when it copies the expression of a column. The
// conditions keep their places and their order, so each still guards what it did.
func reuseGoCalls(n Node) Node {
	if !anyNode(n, callsGo) {
		return n
	}
	r := &callResults{calls: map[Expr]Expr{}, budget: maxCallSearch}
	m := Transform(n, r.operator)
	if !r.reused {
		return n
	}
	return m
}

// reuseGuardedCalls is reuseGoCalls within the expressions of a projection, for the calls that only
// some rows reach. The binder repeats these for COALESCE, NULLIF and BETWEEN. Unused columns must
// have been pruned, or their calls would run for the sake of others.
func reuseGuardedCalls(n Node) Node {
	p, ok := n.(*Project)
	if !ok || !callsGo(p) {
		return n
	}
	in := callInput{&callResults{calls: map[Expr]Expr{}, budget: maxCallSearch}, p.Input}
	m := MapExprs(p, func(e Expr) Expr {
		if in.budget <= 0 || !repeatsGoCall(p.Input, e) {
			return e
		}
		return in.expr(e, boolean(true))
	})
	if !in.reused {
		return n
	}
	return m.WithInputs([]Node{in.node})
}

// repeatsGoCall reports whether e may call a Go function twice for the same row of in.
func repeatsGoCall(in Node, e Expr) bool {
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
	calls  map[Expr]Expr // the call in each expression that keep has added to a projection
	budget int
	reused bool
}

func (r *callResults) operator(n Node) Node {
	if !callsGo(n) {
		return n
	}
	switch n := n.(type) {
	case *Scan:
		conds, s := Conjuncts(n.Filter), *n
		first := slices.IndexFunc(conds, hasGoCall)
		s.Filter = And(conds[:first]...)
		return r.filter(&s, conds[first:])
	case *Filter:
		return r.filter(n.Input, Conjuncts(n.Cond))
	case *Join:
		if n.Kind != Single && repeatsRows(n) {
			return r.join(n)
		}
	case *Project, *Aggregate, *Sort:
		in := callInput{r, n.Inputs()[0]}
		m := MapExprs(n, func(e Expr) Expr { return in.expr(e, nil) })
		return firstColumns(m.WithInputs([]Node{in.node}), WidthOf(n))
	}
	return n
}

// filter applies conds to n. The calls of each see only the rows that have passed those before.
func (r *callResults) filter(n Node, conds []Expr) Node {
	in := callInput{r, n}
	var pending []Expr
	for _, c := range conds {
		if hasGoCall(c) {
			in.node, pending = filter(in.node, pending), nil
			c = in.expr(c, boolean(true))
		}
		pending = append(pending, c)
	}
	return firstColumns(filter(in.node, pending), WidthOf(n))
}

// join keeps the results in the keys of a join below it, and those in its last tests above.
func (r *callResults) join(n *Join) Node {
	on, above := splitGoTests(n)
	width, left, right := WidthOf(n.Left), callInput{r, n.Left}, callInput{r, n.Right}
	keys := map[int]JoinKey{}
	for i, c := range on {
		if k, ok := joinKey(c, width); ok && hasGoCall(c) {
			keys[i] = JoinKey{Left: left.expr(k.Left, boolean(true)), Right: right.expr(k.Right, boolean(true))}
		}
	}
	r.reused = r.reused || len(keys) > 0 // the operator itself may evaluate a key twice
	wider := WidthOf(left.node)
	for i, c := range on {
		if k, ok := keys[i]; ok {
			on[i] = withChildren(c, []Expr{k.Left, shift(k.Right, wider)})
		} else {
			on[i] = makeRoom(c, width, wider-width)
		}
	}
	j := *n
	j.Left, j.Right, j.On = left.node, right.node, And(on...)
	columns := slices.Delete(slices.Clone(ColumnsOf(&j)), width, wider)[:WidthOf(n)]
	return r.filter(&Project{Input: &j, Exprs: columns, Names: NamesOf(n)}, above)
}

// splitGoTests separates the last conditions of an inner join that call Go functions for each pair
// of rows.
func splitGoTests(n *Join) (on, tests []Expr) {
	on, width := slices.Clone(Conjuncts(n.On)), WidthOf(n.Left)
	if n.Kind != Inner || n.KeepLeft || n.KeepRight {
		return on, nil
	}
	for i := len(on) - 1; i >= 0; i-- {
		if _, isKey := joinKey(on[i], width); isKey || cost(on[i]) < mayFail {
			continue
		}
		if !AnySubexpr(on[i], isGoCall) {
			break
		}
		tests = slices.Insert(tests, 0, on[i])
		on = slices.Delete(on, i, i+1)
	}
	return on, tests
}

// joinTestedBy returns the join whose tests reuseGoCalls has moved to n, or nil.
func joinTestedBy(n *Filter) *Join {
	calls := false
	for in := n.Input; ; in = in.Inputs()[0] {
		if j, ok := in.(*Join); ok && calls {
			return j
		}
		if _, ok := in.(*Project); !ok {
			return nil
		}
		calls = calls || callsGo(in)
	}
}

// callInput is the input of an operator. It gets further columns with the results of calls.
type callInput struct {
	*callResults
	node Node
}

// expr returns e with the known results in place of its calls. Unless needed is nil, it keeps those
// of the other calls for the rows where needed is true, for which e must be sure to be evaluated.
func (in *callInput) expr(e, needed Expr) Expr {
	if _, ok := e.(*Subquery); ok {
		return e
	}
	e = in.children(e, needed)
	if !isGoCall(e) || VariesPerRow(e) || HasSubquery(e) {
		return e
	}
	wider, at := in.find(in.node, e)
	switch {
	case wider != nil:
		in.node, in.reused = wider, true
	case needed != nil:
		at = in.keep(*e.(*Call), needed)
	default:
		return e
	}
	value := ColumnFor(e, at[0], ShortName(e))
	if len(at) == 1 {
		return value
	}
	return &Case{Whens: []When{{ColumnsOf(in.node)[at[1]], value}}, Else: e, T: e.Type()}
}

// children applies expr to the children of e, each with the rows that reach it. A call evaluates
// all its arguments: the binder has made a CASE of a COALESCE that must not.
func (in *callInput) children(e, needed Expr) Expr {
	var cond Expr // that of the current WHEN
	r, _ := MapChildren(e, func(x Expr) (Expr, error) {
		if cond != nil {
			x = in.expr(x, andThen(needed, cond))
			needed, cond = andThen(needed, &Not{X: cond}), nil
			return x, nil
		}
		x = in.expr(x, needed)
		switch e := e.(type) {
		case *Case:
			cond = x
		case *Logic:
			if e.Or {
				needed = andThen(needed, &Not{X: x})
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
func andThen(a, b Expr) Expr {
	if a == nil {
		return nil
	}
	both := OnlyWhere(a, b)
	if size(both, nil, maxCallSize) > maxCallSize || isUnrepeatable(b) || HasSubquery(b) {
		return nil
	}
	return Simplify(both)
}

// keep adds the result of a call where needed is true. It returns columns as find does.
func (in *callInput) keep(call Call, needed Expr) (at []int) {
	add := func(e Expr) Expr {
		name, width := ShortName(e), WidthOf(in.node)
		in.node, at = extended(identityOf(in.node), e, name), slices.Insert(at, 0, width)
		return ColumnFor(e, width, name)
	}
	var result Expr = &call
	if c, ok := needed.(*Const); !ok || !isTrue(c) {
		result = OnlyWhere(add(needed), result)
	}
	add(result)
	in.calls[result] = &call
	return at
}

func identityOf(n Node) *Project { return &Project{Input: n, Exprs: ColumnsOf(n), Names: NamesOf(n)} }

// extended returns p with a further expression.
func extended(p *Project, e Expr, name string) *Project {
	return &Project{Input: p.Input, Exprs: append(slices.Clip(p.Exprs), e), Names: append(slices.Clip(p.Names), name)}
}

// find returns n, perhaps with further columns, and the column with the kept result of a call. If
// only some rows have that, a second column is true for them. find returns nil if none was kept.
func (r *callResults) find(n Node, call Expr) (_ Node, at []int) {
	if len(r.calls) == 0 || r.budget <= 0 {
		return nil, nil
	}
	r.budget -= WidthOf(n) + size(call, nil, maxCallSize)
	switch n := n.(type) {
	case *Project:
		return r.findInProject(n, call)
	case *Union:
		return r.findInUnion(n, call)
	case *Filter, *Sort, *Limit, *Window:
		return r.findInInput(n, 0, call)
	case *FlatMap:
		if n.Func == nil {
			return r.findInInput(n, 0, call)
		}
	case *Join:
		switch side := sideOf(call, WidthOf(n.Left)); {
		case !repeatsRows(n):
		case side == leftSide && !n.KeepRight:
			return r.findInInput(n, 0, call)
		case side == rightSide && !n.KeepLeft:
			return r.findInInput(n, 1, call)
		}
	}
	return nil, nil
}

func (r *callResults) findInProject(n *Project, call Expr) (Node, []int) {
	if size(call, n.Exprs, maxCallSize) > maxCallSize {
		return nil, nil
	}
	call = Simplify(substitute(call, n.Exprs))
	for i, e := range n.Exprs {
		kept := r.calls[e]
		if kept == nil || !Equal(kept, call) || Reporters(kept) < Reporters(call) {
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
	p, columns := &Project{Input: in, Exprs: n.Exprs, Names: n.Names}, ColumnsOf(in)
	for i, col := range at {
		at[i] = IndexOf(p.Exprs, columns[col])
		if at[i] < 0 {
			at[i] = len(p.Exprs)
			p = extended(p, columns[col], NamesOf(in)[col])
		}
	}
	return p, at
}

func (r *callResults) findInUnion(n *Union, call Expr) (Node, []int) {
	u, width := &Union{Tied: n.Tied}, WidthOf(n)
	for i, old := range n.Ins {
		in, at := r.find(old, call)
		if in == nil || i > 0 && width+len(at) != WidthOf(u) {
			return nil, nil
		}
		all := identityOf(in)
		p := &Project{Input: in, Exprs: all.Exprs[:width], Names: all.Names[:width]}
		for _, col := range at {
			p = extended(p, all.Exprs[col], all.Names[col])
		}
		u.Ins = append(u.Ins, p)
	}
	return u, Identity(WidthOf(u))[width:]
}

// findInInput is find for an operator that passes on the columns of its input i, which is 0 or 1.
func (r *callResults) findInInput(n Node, i int, call Expr) (Node, []int) {
	inputs := slices.Clone(n.Inputs())
	first := i * WidthOf(inputs[0])
	end, width := first+WidthOf(inputs[i]), WidthOf(n)
	if refersTo(call, func(col int) bool { return col >= end }) {
		return nil, nil
	}
	in, at := r.find(inputs[i], shift(call, -first))
	if in == nil {
		return nil, nil
	}
	for k := range at {
		at[k] += first
		if at[k] >= end {
			at[k] += width - end
		}
	}
	added := WidthOf(in) - WidthOf(inputs[i])
	inputs[i] = in
	wider := MapExprs(n, func(e Expr) Expr { return makeRoom(e, end, added) }).WithInputs(inputs)
	if added > 0 && end < width {
		wider, _ = moveLast(wider, n, nil)
	}
	return wider, at
}

package optimize

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// UseScales makes a plan work on integer timestamps, for the columns that have a times.Scale. Scans
// return the numbers, and the expression that formats them moves up through the operators. Where it
// meets a comparison, a key, a date function or a choice, Simplify lets those take the numbers: see
// time_scaled.go. So strings are formatted only for the rows that are left, and for functions that
// need them.
func UseScales(n plan.Node) plan.Node {
	m, columns := useScales(n)
	if columns == nil {
		return m
	}
	return &plan.Project{Input: m, Exprs: columns, Names: plan.NamesOf(n)}
}

// useScales returns an operator with the rows of n, and the columns of n as expressions over it.
// They are nil if they are its own columns.
func useScales(n plan.Node) (plan.Node, []plan.Expr) {
	switch n := n.(type) {
	case *plan.Scan:
		return scanScales(n)
	case *plan.Read:
		sample, columns := scanScales(n.Sample)
		return readOf(n, sample), columns
	case *plan.Filter, *plan.Limit:
		return overScales(n)
	case *plan.Sort:
		m, columns := overScales(n)
		return plan.MapExprs(m, inOrder), columns
	case *plan.Project:
		m, _ := overScales(n)
		return projectScales(m.(*plan.Project))
	case *plan.Aggregate:
		m, _ := overScales(n)
		return aggregateScales(m.(*plan.Aggregate))
	case *plan.Window:
		return windowScales(n)
	case *plan.FlatMap:
		if n.Func == nil {
			return flatMapScales(n)
		}
	case *plan.Union:
		return unionScales(n)
	case *plan.Join:
		return joinScales(n)
	}
	return plan.MapInputs(n, UseScales), nil
}

// overScales returns n over what useScales makes of its only input.
func overScales(n plan.Node) (plan.Node, []plan.Expr) {
	in, columns := useScales(n.Inputs()[0])
	return over(n, columns).WithInputs([]plan.Node{in}), columns
}

// over returns n with columns in place of those in its expressions.
func over(n plan.Node, columns []plan.Expr) plan.Node {
	return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		if columns == nil && !makesTimes(e) {
			return e
		} else if columns == nil {
			return Simplify(e)
		}
		return Simplify(plan.Rewrite(e, func(e plan.Expr) plan.Expr {
			old, ok := e.(*plan.Column)
			if !ok {
				return e
			}
			return plan.Rewrite(columns[old.Index], func(e plan.Expr) plan.Expr { // the column keeps its name, for EXPLAIN
				if c, ok := e.(*plan.Column); ok {
					return &plan.Column{Index: c.Index, Name: old.Name, T: c.T}
				}
				return e
			})
		}))
	})
}

func scanScales(n *plan.Scan) (plan.Node, []plan.Expr) {
	if n.Views != nil {
		return n, nil
	}
	var columns []plan.Expr
	var views []plan.View
	cols, fields := slices.Clip(n.Cols), n.Fields()
	for i, c := range n.Cols {
		if fields[i].Type != column.String {
			continue
		}
		t := scaled{Scale: plan.ScaleOf(n.Table, c)}
		leaf, lengths := lengthLeaf(n, c)
		if t.Scale == nil && lengths == nil {
			continue
		}
		if columns == nil {
			columns, views = plan.ColumnsOf(n), make([]plan.View, len(n.Cols))
		}
		if t.Scale == nil {
			t = scaled{Scale: lengths, Numbers: &plan.Column{Index: len(cols), Name: fields[i].Name, T: column.Int}}
			cols, views = append(cols, leaf), append(views, plan.View{})
			columns[i] = withinDay(n, t, leaf, c).text()
			continue
		}
		t.Numbers, views[i] = &plan.Column{Index: i, Name: fields[i].Name, T: column.Int}, plan.View{Scale: t.Scale}
		if len(t.Forms) > 1 {
			t.Code = &plan.Column{Index: len(cols), Name: fields[i].Name, T: column.Int}
			cols, views = append(cols, c), append(views, plan.View{Scale: t.Scale, Codes: true})
		}
		columns[i] = t.text()
	}
	if columns == nil {
		return n, nil
	}
	s := *over(n, columns).(*plan.Scan)
	s.Cols, s.Views = cols, views
	return &s, columns
}

func projectScales(n *plan.Project) (plan.Node, []plan.Expr) {
	var columns []plan.Expr
	p := *n
	for i, e := range n.Exprs {
		sortable := plan.CallOf(function.Sortable, e) // as MIN and MAX return it
		if sortable != nil && e.(*plan.Call).Check == function.NoCheck {
			e = sortable[0]
		}
		t, ok := scaledOf(e)
		l, isList := scaledListOf(e)
		if !ok && (!isList || e != n.Exprs[i]) {
			continue
		}
		if columns == nil {
			columns, p.Exprs, p.Names = plan.ColumnsOf(n), slices.Clone(n.Exprs), slices.Clone(n.Names)
		}
		if isList {
			p.Exprs[i], l.numbers = l.numbers, plan.NewColumn(i, n.Names[i], plan.StringType)
			columns[i] = l.text()
			continue
		}
		p.Exprs[i], t.Numbers = t.Numbers, plan.ColumnFor(t.Numbers, i, n.Names[i])
		if t.Code != nil {
			p.Exprs, p.Names = append(p.Exprs, t.Code), append(p.Names, n.Names[i])
			t.Code = plan.ColumnFor(t.Code, len(p.Exprs)-1, n.Names[i])
		}
		columns[i] = t.text()
		if e != n.Exprs[i] {
			columns[i] = plan.WithChildren(n.Exprs[i], []plan.Expr{columns[i], sortable[1]})
		}
	}
	return &p, columns
}

func unionScales(n *plan.Union) (plan.Node, []plan.Expr) {
	u, ins := &plan.Union{}, make([]*plan.Project, len(n.Ins))
	for i, in := range n.Ins {
		m, columns := useScales(in)
		if columns == nil {
			columns = plan.ColumnsOf(m)
		}
		ins[i] = &plan.Project{Input: m, Exprs: slices.Clone(columns), Names: plan.NamesOf(in)}
		u.Ins = append(u.Ins, ins[i])
	}
	columns := plan.ColumnsOf(n)
	for col, c := range columns {
		values := make([]plan.Expr, len(ins))
		for i, p := range ins {
			values[i] = p.Exprs[col]
			if below, ok := p.Input.(*plan.Project); ok && plan.IsConst(substitute(values[i], below.Exprs)) {
				values[i] = substitute(values[i], below.Exprs)
			}
		}
		ts := inOneScale(values)
		if ts == nil {
			continue
		}
		t := scaled{Scale: ts[0].Scale, Numbers: &plan.Column{Index: col, Name: c.String(), T: column.Int}}
		for i, p := range ins {
			p.Exprs[col] = ts[i].Numbers
			if ts[i].Code != nil {
				t.Code = &plan.Column{Index: len(p.Exprs), Name: c.String(), T: column.Int}
				p.Exprs, p.Names = append(p.Exprs, ts[i].Code), append(p.Names, p.Names[col])
			}
		}
		columns[col] = t.text()
	}
	for i, p := range ins {
		if trivial(p, true) {
			u.Ins[i] = p.Input
		}
	}
	if plan.EqualAll(columns, plan.ColumnsOf(u)) {
		return u, nil
	}
	return u, columns
}

func joinScales(n *plan.Join) (plan.Node, []plan.Expr) {
	left, l := withListTexts(useScales(n.Left))
	right, r := withListTexts(useScales(n.Right))
	if l == nil && r == nil {
		return n.WithInputs([]plan.Node{left, right}), nil
	}
	if l == nil {
		l = plan.ColumnsOf(left)
	}
	if r == nil {
		r = plan.ColumnsOf(right)
	}
	l, width := slices.Clip(l), plan.WidthOf(left)
	both := l
	for _, e := range r {
		both = append(both, plan.Shift(e, width))
	}
	j := over(n, both).WithInputs([]plan.Node{left, right})
	switch n.Kind {
	case plan.Semi, plan.Anti:
		return j, l
	case plan.Mark:
		return j, append(l, &plan.Column{Index: width, Name: n.Name, T: column.Bool})
	}
	return j, both
}

func aggregateScales(n *plan.Aggregate) (plan.Node, []plan.Expr) {
	a := *n
	a.Keys, a.Aggs = slices.Clone(n.Keys), slices.Clone(n.Aggs)
	columns, changed := plan.ColumnsOf(n), false
	for i, k := range n.Keys {
		if t, ok := scaledOf(k); ok && t.Code == nil {
			a.Keys[i], t.Numbers = t.Numbers, plan.ColumnFor(t.Numbers, i, n.Names[i])
			columns[i], changed = t.text(), true
		}
	}
	for i := range a.Aggs {
		g, at := &a.Aggs[i], len(a.Keys)+i
		g.Args, g.OrderBy = slices.Clone(g.Args), slices.Clone(g.OrderBy)
		for k := range g.OrderBy {
			g.OrderBy[k].Expr = inOrder(g.OrderBy[k].Expr)
		}
		for k, x := range g.Args {
			if t, ok := scaledOf(x); ok && g.Func.Counts && !g.Func.User && (t.Code == nil || g.Func == aggregate.Count && !g.Distinct) {
				g.Args[k] = t.Numbers
			} else if k > 0 && g.Func.Picks() {
				g.Args[k] = inOrder(x)
			}
		}
		if list := collectNumbers(g, columns[at]); list != nil {
			columns[at], changed = list, true
		}
		if !g.Func.Picks() {
			continue
		}
		if number, back := packed(g.Args[0], !g.Func.Ordered); number != nil {
			g.Args[0], g.T = number, column.Int
			from := slices.IndexFunc(a.Keys, func(k plan.Expr) bool { return plan.Equal(k, number) })
			if from < 0 || g.Func != aggregate.Min {
				from = at
			}
			columns[at], changed = back(plan.ColumnFor(number, from, n.Names[at])), true
		}
	}
	if !changed {
		return &a, nil
	}
	return &a, columns
}

// inOrder returns the numbers of e if they have its order, and else e.
func inOrder(e plan.Expr) plan.Expr {
	if args := plan.CallOf(function.AppendSortKey, e); args != nil {
		return plan.MustCall(function.AppendSortKey, inOrder(args[0]), inOrder(args[1]), args[2])
	}
	if t, ok := scaledOf(e); ok && t.Ordered() {
		return t.Numbers
	}
	return e
}

// packed returns one number for each value of e, and the inverse mapping. The numbers have the
// order of the values if ordered is set. It returns nil if there are none.
func packed(e plan.Expr, ordered bool) (number plan.Expr, back func(plan.Expr) plan.Expr) {
	sortable := plan.CallOf(function.Sortable, e)
	check := function.NoCheck
	if sortable != nil {
		e, check = sortable[0], e.(*plan.Call).Check
	}
	t, ok := scaledOf(e)
	if !ok || sortable != nil && !(t.hasKeys(sortable[1]) && t.Ranked()) || sortable == nil && ordered && !t.Ordered() {
		return nil, nil
	}
	t = t.checked(check)
	if number = t.pack(); number == nil {
		return nil, nil
	}
	return number, func(x plan.Expr) plan.Expr {
		if sortable != nil {
			return plan.MustCall(function.Sortable, t.unpack(x).text(), sortable[1])
		}
		return t.unpack(x).text()
	}
}

// pack returns times.Scale.Pack of the number and the code of t, or nil if they do not fit.
func (t scaled) pack() plan.Expr {
	if t.Code == nil {
		return t.Numbers
	} else if t.Last()-t.First() >= math.MaxInt64>>t.CodeBits() {
		return nil
	}
	return implicit("+", implicit("*", implicit("-", t.Numbers, plan.IntConst(t.First())), plan.IntConst(1<<t.CodeBits())), t.Code)
}

// unpack is the inverse of pack, for the scale of t.
func (t scaled) unpack(x plan.Expr) scaled {
	if t.Code == nil {
		return scaled{Scale: t.Scale, Numbers: x}
	}
	n := implicit("+", implicit(">>", x, plan.IntConst(t.CodeBits())), plan.IntConst(t.First()))
	return scaled{Scale: t.Scale, Numbers: n, Code: plan.Operator("&", x, plan.IntConst(1<<t.CodeBits()-1))}
}

// implicit is operator for a step that plans and warnings do not show.
func implicit(name string, x, y plan.Expr) plan.Expr {
	c := plan.Operator(name, x, y).(*plan.Call)
	c.Implicit = true
	return c
}

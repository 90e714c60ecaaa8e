package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// UseScales makes a plan work on integer timestamps, for the columns that have a times.Scale. Scans
// return the numbers, and the expression that formats them moves up through the operators. Where it
// meets a comparison, a key, a date function or a choice, Simplify lets those take the numbers: see
// time_scaled.go. So strings are formatted only for the rows that are left, and for functions that
// need them.
func UseScales(n Node) Node {
	m, columns := useScales(n)
	if columns == nil {
		return m
	}
	return &Project{Input: m, Exprs: columns, Names: NamesOf(n)}
}

// useScales returns an operator with the rows of n, and the columns of n as expressions over it.
// They are nil if they are its own columns.
func useScales(n Node) (Node, []Expr) {
	switch n := n.(type) {
	case *Scan:
		return n.useScales()
	case *Read:
		sample, columns := n.Sample.useScales()
		return n.with(sample), columns
	case *Filter, *Limit:
		return overScales(n)
	case *Sort:
		m, columns := overScales(n)
		return MapExprs(m, inOrder), columns
	case *Project:
		m, _ := overScales(n)
		return m.(*Project).useScales()
	case *Aggregate:
		m, _ := overScales(n)
		return m.(*Aggregate).useScales()
	case *Window:
		return n.useScales()
	case *FlatMap:
		if n.Func == nil {
			return n.useScales()
		}
	case *Union:
		return n.useScales()
	case *Join:
		return n.useScales()
	}
	return MapInputs(n, UseScales), nil
}

// overScales returns n over what useScales makes of its only input.
func overScales(n Node) (Node, []Expr) {
	in, columns := useScales(n.Inputs()[0])
	return over(n, columns).WithInputs([]Node{in}), columns
}

// over returns n with columns in place of those in its expressions.
func over(n Node, columns []Expr) Node {
	return MapExprs(n, func(e Expr) Expr {
		if columns == nil && !makesTimes(e) {
			return e
		} else if columns == nil {
			return Simplify(e)
		}
		return Simplify(Rewrite(e, func(e Expr) Expr {
			old, ok := e.(*Column)
			if !ok {
				return e
			}
			return Rewrite(columns[old.Index], func(e Expr) Expr { // the column keeps its name, for EXPLAIN
				if c, ok := e.(*Column); ok {
					return &Column{Index: c.Index, Name: old.Name, T: c.T}
				}
				return e
			})
		}))
	})
}

func (n *Scan) useScales() (Node, []Expr) {
	if n.Views != nil {
		return n, nil
	}
	var columns []Expr
	var views []View
	cols, fields := slices.Clip(n.Cols), n.Fields()
	for i, c := range n.Cols {
		if fields[i].Type != column.String {
			continue
		}
		t := scaled{Scale: ScaleOf(n.Table, c)}
		leaf, lengths := n.lengthLeaf(c)
		if t.Scale == nil && lengths == nil {
			continue
		}
		if columns == nil {
			columns, views = ColumnsOf(n), make([]View, len(n.Cols))
		}
		if t.Scale == nil {
			t = scaled{Scale: lengths, n: &Column{Index: len(cols), Name: fields[i].Name, T: column.Int}}
			cols, views = append(cols, leaf), append(views, View{})
			columns[i] = n.withinDay(t, leaf, c).text()
			continue
		}
		t.n, views[i] = &Column{Index: i, Name: fields[i].Name, T: column.Int}, View{Scale: t.Scale}
		if len(t.Forms) > 1 {
			t.code = &Column{Index: len(cols), Name: fields[i].Name, T: column.Int}
			cols, views = append(cols, c), append(views, View{Scale: t.Scale, Codes: true})
		}
		columns[i] = t.text()
	}
	if columns == nil {
		return n, nil
	}
	s := *over(n, columns).(*Scan)
	s.Cols, s.Views = cols, views
	return &s, columns
}

func (n *Project) useScales() (Node, []Expr) {
	var columns []Expr
	p := *n
	for i, e := range n.Exprs {
		t, ok := scaledOf(e)
		l, isList := scaledListOf(e)
		if !ok && !isList {
			continue
		}
		if columns == nil {
			columns, p.Exprs, p.Names = ColumnsOf(n), slices.Clone(n.Exprs), slices.Clone(n.Names)
		}
		if isList {
			p.Exprs[i], l.numbers = l.numbers, NewColumn(i, n.Names[i], stringType)
			columns[i] = l.text()
			continue
		}
		p.Exprs[i], t.n = t.n, ColumnFor(t.n, i, n.Names[i])
		if t.code != nil {
			p.Exprs, p.Names = append(p.Exprs, t.code), append(p.Names, n.Names[i])
			t.code = ColumnFor(t.code, len(p.Exprs)-1, n.Names[i])
		}
		columns[i] = t.text()
	}
	return &p, columns
}

func (n *Union) useScales() (Node, []Expr) {
	u, ins := &Union{}, make([]*Project, len(n.Ins))
	for i, in := range n.Ins {
		m, columns := useScales(in)
		if columns == nil {
			columns = ColumnsOf(m)
		}
		ins[i] = &Project{Input: m, Exprs: slices.Clone(columns), Names: NamesOf(in)}
		u.Ins = append(u.Ins, ins[i])
	}
	columns := ColumnsOf(n)
	for col, c := range columns {
		values := make([]Expr, len(ins))
		for i, p := range ins {
			values[i] = p.Exprs[col]
			if below, ok := p.Input.(*Project); ok && isConst(substitute(values[i], below.Exprs)) {
				values[i] = substitute(values[i], below.Exprs)
			}
		}
		ts := inOneScale(values)
		if ts == nil {
			continue
		}
		t := scaled{Scale: ts[0].Scale, n: &Column{Index: col, Name: c.String(), T: column.Int}}
		for i, p := range ins {
			p.Exprs[col] = ts[i].n
			if ts[i].code != nil {
				t.code = &Column{Index: len(p.Exprs), Name: c.String(), T: column.Int}
				p.Exprs, p.Names = append(p.Exprs, ts[i].code), append(p.Names, p.Names[col])
			}
		}
		columns[col] = t.text()
	}
	for i, p := range ins {
		if trivial(p, true) {
			u.Ins[i] = p.Input
		}
	}
	if equalAll(columns, ColumnsOf(u)) {
		return u, nil
	}
	return u, columns
}

func (n *Join) useScales() (Node, []Expr) {
	left, l := withListTexts(useScales(n.Left))
	right, r := withListTexts(useScales(n.Right))
	if l == nil && r == nil {
		return n.WithInputs([]Node{left, right}), nil
	}
	if l == nil {
		l = ColumnsOf(left)
	}
	if r == nil {
		r = ColumnsOf(right)
	}
	l, width := slices.Clip(l), WidthOf(left)
	both := l
	for _, e := range r {
		both = append(both, shift(e, width))
	}
	j := over(n, both).WithInputs([]Node{left, right})
	switch n.Kind {
	case Semi, Anti:
		return j, l
	case Mark:
		return j, append(l, &Column{Index: width, Name: n.Name, T: column.Bool})
	}
	return j, both
}

func (n *Aggregate) useScales() (Node, []Expr) {
	a := *n
	a.Keys, a.Aggs = slices.Clone(n.Keys), slices.Clone(n.Aggs)
	columns, changed := ColumnsOf(n), false
	for i, k := range n.Keys {
		if t, ok := scaledOf(k); ok && t.code == nil {
			a.Keys[i], t.n = t.n, ColumnFor(t.n, i, n.Names[i])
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
			if t, ok := scaledOf(x); ok && g.Func.Counts && !g.Func.User && (t.code == nil || g.Func == aggregate.Count && !g.Distinct) {
				g.Args[k] = t.n
			} else if k > 0 && g.Func.Picks() {
				g.Args[k] = inOrder(x)
			}
		}
		if list := g.collectNumbers(columns[at]); list != nil {
			columns[at], changed = list, true
		}
		if !g.Func.Picks() {
			continue
		}
		if number, back := packed(g.Args[0], !g.Func.Ordered); number != nil {
			g.Args[0], g.T = number, column.Int
			from := slices.IndexFunc(a.Keys, func(k Expr) bool { return Equal(k, number) })
			if from < 0 || g.Func != aggregate.Min {
				from = at
			}
			columns[at], changed = back(ColumnFor(number, from, n.Names[at])), true
		}
	}
	if !changed {
		return &a, nil
	}
	return &a, columns
}

// inOrder returns the numbers of e if they have its order, and else e.
func inOrder(e Expr) Expr {
	if args := CallOf(function.AppendSortKey, e); args != nil {
		return MustCall(function.AppendSortKey, inOrder(args[0]), inOrder(args[1]), args[2])
	}
	if t, ok := scaledOf(e); ok && t.Ordered() {
		return t.n
	}
	return e
}

// packed returns one number for each value of e, and the inverse mapping. The numbers have the
// order of the values if ordered is set. It returns nil if there are none.
func packed(e Expr, ordered bool) (number Expr, back func(Expr) Expr) {
	sortable := CallOf(function.Sortable, e)
	check := function.NoCheck
	if sortable != nil {
		e, check = sortable[0], e.(*Call).Check
	}
	t, ok := scaledOf(e)
	if !ok || sortable != nil && !(t.hasKeys(sortable[1]) && t.Ranked()) || sortable == nil && ordered && !t.Ordered() {
		return nil, nil
	}
	t = t.checked(check)
	if number = t.pack(); number == nil {
		return nil, nil
	}
	return number, func(x Expr) Expr {
		if sortable != nil {
			return MustCall(function.Sortable, t.unpack(x).text(), sortable[1])
		}
		return t.unpack(x).text()
	}
}

// pack returns times.Scale.Pack of the number and the code of t, or nil if they do not fit.
func (t scaled) pack() Expr {
	if t.code == nil {
		return t.n
	} else if t.Last()-t.First() >= math.MaxInt64>>t.CodeBits() {
		return nil
	}
	return implicit("+", implicit("*", implicit("-", t.n, IntConst(t.First())), IntConst(1<<t.CodeBits())), t.code)
}

// unpack is the inverse of pack, for the scale of t.
func (t scaled) unpack(x Expr) scaled {
	if t.code == nil {
		return scaled{Scale: t.Scale, n: x}
	}
	n := implicit("+", implicit(">>", x, IntConst(t.CodeBits())), IntConst(t.First()))
	return scaled{Scale: t.Scale, n: n, code: Operator("&", x, IntConst(1<<t.CodeBits()-1))}
}

// implicit is operator for a step that plans and warnings do not show.
func implicit(name string, x, y Expr) Expr {
	c := Operator(name, x, y).(*Call)
	c.Implicit = true
	return c
}

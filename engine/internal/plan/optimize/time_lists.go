package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A list that a query makes of times is a list of their numbers, with a LIST_TRANSFORM around it
// that formats them. That moves up as the text of a single time does. UNNEST, an index and the
// functions with a lambda take the numbers.

// scaledList is such a LIST_TRANSFORM.
type scaledList struct {
	numbers plan.Expr // a list of what scaled.pack returns
	elem    scaled    // only its scale counts, and whether it has a code
	spaced  bool      // a blank follows each comma, as in the result of LIST
}

// lambdaElement is the element of a list of numbers in the body of a lambda.
var lambdaElement = &plan.Column{Index: function.LambdaElement, Name: "x", T: column.Int}

// listable returns the numbers that a list has for the times of t, or nil if there are none.
func (t scaled) listable() plan.Expr {
	if t.OfLengths() {
		return nil
	}
	return t.pack()
}

func (l scaledList) text() plan.Expr {
	c := plan.TypedCall(plan.LookupFunc("LIST_TRANSFORM"), plan.StringType, l.numbers, plan.TypeArg(plan.IntType), plan.TypeArg(plan.StringType))
	c.Body, c.Implicit = l.elem.unpack(lambdaElement).text(), true
	if l.spaced {
		c = plan.TypedCall(function.Spaced, plan.StringType, c)
		c.Implicit = true
	}
	return c
}

// scaledListOf is the inverse of text.
func scaledListOf(e plan.Expr) (l scaledList, ok bool) {
	c, ok := e.(*plan.Call)
	switch {
	case !ok || !c.Implicit:
	case c.Func == function.Spaced:
		l, ok = scaledListOf(c.Args[0])
		l.spaced = true
		return l, ok
	case c.Func == plan.LookupFunc("LIST_TRANSFORM"):
		l.numbers = c.Args[0]
		l.elem, ok = scaledOf(c.Body)
		return l, ok
	}
	return l, false
}

// simplifyListOfTimes returns a call that makes or takes a list of times as one of their numbers,
// or nil.
func simplifyListOfTimes(c *plan.Call) plan.Expr {
	if c.Func == function.MakeList {
		return literalOfTimes(c)
	}
	l, ok := scaledListOf(firstArg(c))
	if !ok {
		return nil
	}
	if _, path, t, ok := plan.PathOf(c); ok && len(path) == 1 && t.Of.IsTime() {
		return l.elem.unpack(plan.NewPath(l.numbers, path, plan.IntType)).text()
	}
	if c.Func == function.Cardinality {
		return plan.WithChildren(c, []plan.Expr{l.numbers})
	}
	if c.Body != nil && typeAt(c, 1).Of.IsTime() {
		return l.inLambda(c)
	}
	return nil
}

// typeAt returns the type of a TypeArg of c.
func typeAt(c *plan.Call, arg int) sqltype.Type {
	t, _ := sqltype.DecodeType(plan.ConstAt(c, arg).Str)
	return t
}

// literalOfTimes is simplifyListOfTimes for [a, b].
func literalOfTimes(c *plan.Call) plan.Expr {
	ts := inOneScale(c.Args[1:])
	if ts == nil || !typeAt(c, 0).Elem().Of.IsTime() {
		return nil
	}
	args := []plan.Expr{plan.TypeArg(sqltype.ListOf(plan.IntType))}
	for _, t := range ts {
		if t.listable() == nil {
			return nil
		}
		args = append(args, t.listable())
	}
	return scaledList{numbers: plan.WithChildren(c, args), elem: ts[0]}.text()
}

// inLambda is simplifyListOfTimes for a call with a body, whose list is l.
func (l scaledList) inLambda(old *plan.Call) plan.Expr {
	c := *old
	c.Args = slices.Concat([]plan.Expr{l.numbers, plan.TypeArg(plan.IntType)}, old.Args[2:])
	c.Body = Simplify(plan.Rewrite(old.Body, func(e plan.Expr) plan.Expr {
		if col, ok := e.(*plan.Column); ok && col.Index == function.LambdaElement {
			return l.elem.unpack(plan.NewColumn(col.Index, col.Name, plan.IntType)).text()
		}
		return e
	}))
	setBody := func(body plan.Expr) {
		c.Body, c.Args[2] = body, plan.TypeArg(sqltype.Type{Storage: body.Type()})
	}
	switch c.Func {
	case plan.LookupFunc("LIST_FILTER"), plan.LookupFunc("LIST_SORT"), plan.LookupFunc("LIST_DISTINCT"):
		setBody(inOrder(c.Body))
		return scaledList{numbers: &c, elem: l.elem}.text()
	case plan.LookupFunc("LIST_TRANSFORM"):
		if t, ok := scaledOf(c.Body); ok && t.listable() != nil {
			setBody(t.listable())
			return scaledList{numbers: &c, elem: t}.text()
		}
		return &c
	case plan.LookupFunc("LIST_AGGREGATE"):
		f := aggregate.BuiltIn(plan.ConstAt(old, function.LambdaParams).Str)
		if number, back := packed(c.Body, true); number != nil && f.Extreme != 0 {
			setBody(number)
			c.Overload = plan.TypedCall(c.Func, plan.IntType, c.Args[:len(old.Overload.Args)]...).Overload
			return back(&c)
		}
		return &c
	case plan.LookupFunc("LIST_CONTAINS"), plan.LookupFunc("LIST_POSITION"), function.AnyElement:
		return &c
	}
	return nil
}

// collectNumbers makes g collect numbers if it is a LIST of times. It returns the list of times for
// result, which is the column of g, or else nil.
func collectNumbers(g *plan.Agg, result plan.Expr) plan.Expr {
	if g.Func != aggregate.Collect || g.Distinct {
		return nil
	}
	t, ok := scaledOf(g.Args[1])
	if !ok || t.listable() == nil {
		return nil
	}
	g.Args[1] = t.listable()
	return scaledList{numbers: result, elem: t, spaced: g.Separator == function.CollectedComma}.text()
}

// withListTexts takes and returns the results of useScales. It formats the lists of times in
// further columns, for an operator that repeats rows.
func withListTexts(n plan.Node, columns []plan.Expr) (plan.Node, []plan.Expr) {
	var p *plan.Project
	for i, e := range columns {
		if _, ok := scaledListOf(e); !ok {
			continue
		}
		if p == nil {
			p, columns = &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}, slices.Clone(columns)
		}
		columns[i] = plan.ColumnFor(e, len(p.Exprs), e.String())
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, e.String())
	}
	if p == nil {
		return n, columns
	}
	return p, columns
}

// flatMapScales lets the numbers of times pass an UNNEST, also as its elements.
func flatMapScales(n *plan.FlatMap) (plan.Node, []plan.Expr) {
	over, columns := overScales(n)
	m := *over.(*plan.FlatMap)
	m.Input, columns = withListTexts(m.Input, columns)
	m.Lists, m.Parts = slices.Clone(m.Lists), slices.Clone(m.Parts)
	all, width := plan.ColumnsOf(&m), plan.WidthOf(m.Input)
	for i, list := range m.Lists {
		l, ok := scaledListOf(list.X)
		needsText := func(p plan.Part) bool { return p.List == i && p.Of != plan.Position && !isTimePart(p) }
		if !ok || slices.ContainsFunc(m.Parts, needsText) {
			continue
		}
		m.Lists[i].X = l.numbers
		for k, p := range m.Parts {
			if p.List == i && isTimePart(p) {
				m.Parts[k].Type, all[width+k] = plan.IntType, l.elem.unpack(plan.NewColumn(width+k, p.Name, plan.IntType)).text()
			}
		}
		if columns == nil {
			columns = all[:width]
		}
	}
	if columns == nil {
		return &m, nil
	}
	return &m, slices.Concat(columns, all[width:])
}

// isTimePart reports whether p is a whole element that is a time.
func isTimePart(p plan.Part) bool { return p.Of == plan.Value && p.Path == "$" && p.Type.Of.IsTime() }

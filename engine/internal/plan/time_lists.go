package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/sqltype"
)

// A list that a query makes of times is a list of their numbers, with a LIST_TRANSFORM around it
// that formats them. That moves up as the text of a single time does. UNNEST, an index and the
// functions with a lambda take the numbers.

// scaledList is such a LIST_TRANSFORM.
type scaledList struct {
	numbers Expr   // a list of what scaled.pack returns
	elem    scaled // only its scale counts, and whether it has a code
	spaced  bool   // a blank follows each comma, as in the result of LIST
}

// lambdaElement is the element of a list of numbers in the body of a lambda.
var lambdaElement = &Column{Index: function.LambdaElement, Name: "x", T: column.Int}

// listable returns the numbers that a list has for the times of t, or nil if there are none.
func (t scaled) listable() Expr {
	if t.OfLengths() {
		return nil
	}
	return t.pack()
}

func (l scaledList) text() Expr {
	c := TypedCall(lookup("LIST_TRANSFORM"), stringType, l.numbers, TypeArg(intType), TypeArg(stringType))
	c.Body, c.Implicit = l.elem.unpack(lambdaElement).text(), true
	if l.spaced {
		c = TypedCall(function.Spaced, stringType, c)
		c.Implicit = true
	}
	return c
}

// scaledListOf is the inverse of text.
func scaledListOf(e Expr) (l scaledList, ok bool) {
	c, ok := e.(*Call)
	switch {
	case !ok || !c.Implicit:
	case c.Func == function.Spaced:
		l, ok = scaledListOf(c.Args[0])
		l.spaced = true
		return l, ok
	case c.Func == lookup("LIST_TRANSFORM"):
		l.numbers = c.Args[0]
		l.elem, ok = scaledOf(c.Body)
		return l, ok
	}
	return l, false
}

// simplifyListOfTimes returns a call that makes or takes a list of times as one of their numbers,
// or nil.
func simplifyListOfTimes(c *Call) Expr {
	if c.Func == function.MakeList {
		return literalOfTimes(c)
	}
	l, ok := scaledListOf(firstArg(c))
	if !ok {
		return nil
	}
	if _, path, t, ok := PathOf(c); ok && len(path) == 1 && t.Of.IsTime() {
		return l.elem.unpack(NewPath(l.numbers, path, intType)).text()
	}
	if c.Func == function.Cardinality {
		return withChildren(c, []Expr{l.numbers})
	}
	if c.Body != nil && typeAt(c, 1).Of.IsTime() {
		return l.inLambda(c)
	}
	return nil
}

// typeAt returns the type of a TypeArg of c.
func typeAt(c *Call, arg int) sqltype.Type {
	t, _ := sqltype.DecodeType(constAt(c, arg).Str)
	return t
}

// literalOfTimes is simplifyListOfTimes for [a, b].
func literalOfTimes(c *Call) Expr {
	ts := inOneScale(c.Args[1:])
	if ts == nil || !typeAt(c, 0).Elem().Of.IsTime() {
		return nil
	}
	args := []Expr{TypeArg(sqltype.ListOf(intType))}
	for _, t := range ts {
		if t.listable() == nil {
			return nil
		}
		args = append(args, t.listable())
	}
	return scaledList{numbers: withChildren(c, args), elem: ts[0]}.text()
}

// inLambda is simplifyListOfTimes for a call with a body, whose list is l.
func (l scaledList) inLambda(old *Call) Expr {
	c := *old
	c.Args = slices.Concat([]Expr{l.numbers, TypeArg(intType)}, old.Args[2:])
	c.Body = Simplify(Rewrite(old.Body, func(e Expr) Expr {
		if col, ok := e.(*Column); ok && col.Index == function.LambdaElement {
			return l.elem.unpack(NewColumn(col.Index, col.Name, intType)).text()
		}
		return e
	}))
	setBody := func(body Expr) {
		c.Body, c.Args[2] = body, TypeArg(sqltype.Type{Storage: body.Type()})
	}
	switch c.Func {
	case lookup("LIST_FILTER"), lookup("LIST_SORT"), lookup("LIST_DISTINCT"):
		setBody(inOrder(c.Body))
		return scaledList{numbers: &c, elem: l.elem}.text()
	case lookup("LIST_TRANSFORM"):
		if t, ok := scaledOf(c.Body); ok && t.listable() != nil {
			setBody(t.listable())
			return scaledList{numbers: &c, elem: t}.text()
		}
		return &c
	case lookup("LIST_AGGREGATE"):
		f := aggregate.BuiltIn(constAt(old, function.LambdaParams).Str)
		if number, back := packed(c.Body, true); number != nil && f.Extreme != 0 {
			setBody(number)
			c.Overload = TypedCall(c.Func, intType, c.Args[:len(old.Overload.Args)]...).Overload
			return back(&c)
		}
		return &c
	case lookup("LIST_CONTAINS"), lookup("LIST_POSITION"), function.AnyElement:
		return &c
	}
	return nil
}

// collectNumbers makes g collect numbers if it is a LIST of times. It returns the list of times for
// result, which is the column of g, or else nil.
func (g *Agg) collectNumbers(result Expr) Expr {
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
func withListTexts(n Node, columns []Expr) (Node, []Expr) {
	var p *Project
	for i, e := range columns {
		if _, ok := scaledListOf(e); !ok {
			continue
		}
		if p == nil {
			p, columns = &Project{Input: n, Exprs: ColumnsOf(n), Names: NamesOf(n)}, slices.Clone(columns)
		}
		columns[i] = ColumnFor(e, len(p.Exprs), e.String())
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, e.String())
	}
	if p == nil {
		return n, columns
	}
	return p, columns
}

// useScales lets the numbers of times pass an UNNEST, also as its elements.
func (n *FlatMap) useScales() (Node, []Expr) {
	over, columns := overScales(n)
	m := *over.(*FlatMap)
	m.Input, columns = withListTexts(m.Input, columns)
	m.Lists, m.Parts = slices.Clone(m.Lists), slices.Clone(m.Parts)
	all, width := ColumnsOf(&m), WidthOf(m.Input)
	for i, list := range m.Lists {
		l, ok := scaledListOf(list.X)
		needsText := func(p Part) bool { return p.List == i && p.Of != Position && !p.isTime() }
		if !ok || slices.ContainsFunc(m.Parts, needsText) {
			continue
		}
		m.Lists[i].X = l.numbers
		for k, p := range m.Parts {
			if p.List == i && p.isTime() {
				m.Parts[k].Type, all[width+k] = intType, l.elem.unpack(NewColumn(width+k, p.Name, intType)).text()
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

// isTime reports whether p is a whole element that is a time.
func (p Part) isTime() bool { return p.Of == Value && p.Path == "$" && p.Type.Of.IsTime() }

package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// beforeOperand has the words that are not reserved, and that an operand may follow.
var beforeOperand = []string{"case", "when", "then", "else", "div", "mod", "escape", "interval", "zone", "binary", "if", "limit", "offset"}

// separates reports whether next, which is :name or :: and which l has just read, begins with a
// colon that is a token of its own. That is so after an operand in brackets or braces, and after
// the names of a lambda. up is the token that opens what is around it.
func (s *Tokens) separates(up int, next string, l *lexer) bool {
	last := len(s.all) - 1
	if next == "::" { // x[1::2], but not x[a::INT]
		after := *l
		return s.kind(up) == bracketToken && after.skip() == nil && !isWordStart(after.at(0))
	}
	switch s.kind(up) {
	case bracketToken, braceToken:
		key := s.kind(up) == braceToken && (last-1 == up || s.kind(last-1) == commaToken)
		call := l.at(0) == '('                                                                     // x[:len(x) - 1]
		slice := s.Dialect.Rules().shorthands && s.isOp(last, "-") && s.kind(last-1) == colonToken // x[1:-:step]
		return key || call || slice || s.kind(last-1) == dotToken || s.isOperandEnd(last) && !s.is(last, beforeOperand...)
	case openToken:
		for s.isName(last) && s.kind(last-1) == commaToken {
			last -= 2
		}
		return s.is(last-1, "lambda") && s.isName(last) && !s.isReserved(last) && !s.is(last, beforeOperand...)
	}
	return false
}

// member reads .name, .* or .f(…) after x, which begins at token lo.
func (p *queryParser) member(x ast.Expr, lo int) ast.Expr {
	switch p.i++; {
	case p.isOp(p.i, "*"):
		return p.starOf(x, lo)
	case p.isName(p.i) && p.kind(p.i+1) == openToken:
		return &ast.Paren{X: p.call(x), Span: p.span(lo)}
	}
	return &ast.Member{X: x, Name: p.name().Name, Span: p.span(lo)}
}

// subscript reads [at] or [from:to:step] after x, which begins at token lo.
func (p *queryParser) subscript(x ast.Expr, lo int) ast.Expr {
	span := ast.Span{Lo: lo, Hi: p.mate(p.i)}
	p.i++
	i := p.i
	for i < span.Hi && p.kind(i) != colonToken {
		i = p.skip(i)
	}
	if i == span.Hi {
		index := &ast.Index{Span: span, X: x}
		p.expr(&index.At)
		p.expectKind(closeToken)
		return index
	}
	slice := &ast.Slice{Span: span, X: x}
	for _, part := range []*ast.Expr{&slice.From, &slice.To, &slice.Step} {
		if p.isOp(p.i, "-") && p.kind(p.i+1) == colonToken { // the open end of x[1:-:2]
			p.i++
		}
		if p.kind(p.i) != colonToken && p.kind(p.i) != closeToken {
			p.expr(part)
		}
		if part == &slice.Step || !p.acceptKind(colonToken) {
			break
		}
	}
	p.expectKind(closeToken)
	return slice
}

// list reads [a, …] or a comprehension. Token lo is the bracket, or ARRAY before it.
func (p *queryParser) list(lo int) ast.Expr {
	l := &ast.List{Span: ast.Span{Lo: lo, Hi: p.mate(p.i)}}
	p.i++
	for i := p.i; i < l.Hi && p.kind(i) != commaToken; i = p.skip(i) {
		if p.is(i, "for") && p.isOperandEnd(i-1) && p.isName(i+1) {
			return p.comprehension(l.Span)
		}
	}
	if p.i < l.Hi {
		p.exprs(&l.Items)
	}
	p.expectKind(closeToken)
	return l
}

// comprehension reads the rest of [e FOR x IN l IF c], which is LIST_TRANSFORM(LIST_FILTER(l,
// lambda x: c), lambda x: e). An index counts the elements before the filter, so with one it is
// FLATTEN(LIST_TRANSFORM(l, lambda x, i: CASE WHEN c THEN [e] END)).
func (p *queryParser) comprehension(span ast.Span) ast.Expr {
	each := &ast.Lambda{Span: span}
	c := &ast.Call{Span: span, Name: "LIST_TRANSFORM", Args: []ast.Expr{nil, each}}
	element := &ast.Paren{Span: span}
	each.Body = element
	p.expr(&element.X)
	p.expectWord("for")
	each.Params = p.lambdaNames()
	p.expectWord("in")
	from := &ast.Paren{Span: span}
	c.Args[0] = from
	p.expr(&from.X)
	switch {
	case !p.acceptWords("if"):
	case len(each.Params) > 1:
		one := &ast.Call{Span: span, Name: "LIST_VALUE", Args: []ast.Expr{each.Body}}
		kept := &ast.Case{Span: span, Thens: []ast.Expr{one}}
		p.appendExpr(&kept.Whens)
		each.Body, c = kept, &ast.Call{Span: span, Name: "FLATTEN", Args: []ast.Expr{c}}
	default:
		keep := &ast.Lambda{Span: span, Params: each.Params}
		c.Args[0] = &ast.Call{Span: span, Name: "LIST_FILTER", Args: []ast.Expr{from, keep}}
		p.expr(&keep.Body)
	}
	p.expectKind(closeToken)
	return c
}

// braces reads {'a': x, …}, or the braces of MAP {k: v, …}. Token lo is the brace or MAP.
func (p *queryParser) braces(lo int) *ast.Struct {
	s := &ast.Struct{Span: ast.Span{Lo: lo, Hi: p.mate(p.i)}, Map: lo < p.i}
	for p.i++; p.i < s.Hi; {
		switch {
		case s.Map:
			p.appendExpr(&s.Keys)
		case p.kind(p.i) == stringToken:
			s.Keys = append(s.Keys, p.anyName())
		default:
			s.Keys = append(s.Keys, p.name())
		}
		p.expectKind(colonToken)
		p.appendExpr(&s.Values)
		if !p.acceptKind(commaToken) {
			break
		}
	}
	p.expectKind(closeToken)
	return s
}

// lambdaCalls are the functions after whose first argument x -> 1 is a lambda, and no path in JSON.
var lambdaCalls = strings.Fields("LIST_TRANSFORM ARRAY_TRANSFORM LIST_APPLY ARRAY_APPLY APPLY LIST_FILTER ARRAY_FILTER FILTER LIST_REDUCE ARRAY_REDUCE REDUCE")

// argument reads one more argument of c.
func (p *queryParser) argument(c *ast.Call) {
	lo := p.i
	switch {
	case p.startsStar(lo):
		c.Args = append(c.Args, p.star())
	case p.isName(lo) && p.kind(lo+1) == assignToken:
		n := &ast.Named{Name: p.value(lo)}
		p.i += 2
		p.expr(&n.X)
		n.Span, c.Args = p.span(lo), append(c.Args, n)
	case p.isVariadic(c):
		n := &ast.Named{Name: p.upper()}
		p.expr(&n.X)
		n.Span, c.Args = p.span(lo), append(c.Args, n)
	case p.startsLambda(c):
		f, inside := &ast.Lambda{}, p.acceptKind(openToken)
		if !inside && p.isName(lo+1) {
			p.i++ // LAMBDA
		}
		f.Params = p.lambdaNames()
		if inside {
			p.expectKind(closeToken)
		}
		p.i++
		p.expr(&f.Body)
		f.Span, c.Args = p.span(lo), append(c.Args, f)
	default:
		p.appendExpr(&c.Args)
	}
}

// startsLambda reports whether the next argument of c is a lambda.
func (p *queryParser) startsLambda(c *ast.Call) bool {
	if i := p.i + 1; p.is(p.i, "lambda") && p.isName(i) {
		for p.kind(i+1) == commaToken && p.isName(i+2) {
			i += 2
		}
		return p.kind(i+1) == colonToken
	}
	if c.Name == "COLUMNS" {
		return p.isOp(p.skip(p.i), "->")
	}
	if len(c.Args) != 1 || !p.isOp(p.skip(p.i), "->") || !slices.Contains(lambdaCalls, c.Name) {
		return false
	}
	f, ok := function.Lookup(c.Name)
	return !ok || !f.IsUser()
}

func (p *queryParser) lambdaNames() (names []*ast.Name) {
	for more := true; more; more = p.acceptKind(commaToken) {
		names = append(names, p.name())
	}
	return names
}

// elements returns e as a row if it is a list whose values are written out.
func elements(e *ast.Elements) ast.Expr {
	if l, ok := e.X.(*ast.List); ok && l.Items != nil {
		return &ast.Row{Span: l.Span, Items: l.Items}
	}
	return e
}

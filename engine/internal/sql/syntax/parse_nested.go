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
	last := len(s.List) - 1
	if next == "::" { // x[1::2], but not x[a::INT]
		after := *l
		return s.Kind(up) == BracketToken && after.skip() == nil && !isWordStart(after.at(0))
	}
	switch s.Kind(up) {
	case BracketToken, BraceToken:
		key := s.Kind(up) == BraceToken && (last-1 == up || s.Kind(last-1) == CommaToken)
		call := l.at(0) == '('                                                                     // x[:len(x) - 1]
		slice := s.Dialect.Rules().shorthands && s.IsOp(last, "-") && s.Kind(last-1) == ColonToken // x[1:-:step]
		return key || call || slice || s.Kind(last-1) == DotToken || s.isOperandEnd(last) && !s.Is(last, beforeOperand...)
	case OpenToken:
		for s.IsName(last) && s.Kind(last-1) == CommaToken {
			last -= 2
		}
		return s.Is(last-1, "lambda") && s.IsName(last) && !s.isReserved(last) && !s.Is(last, beforeOperand...)
	}
	return false
}

// member reads .name, .* or .f(…) after x, which begins at token lo.
func (p *queryParser) member(x ast.Expr, lo int) ast.Expr {
	switch p.i++; {
	case p.IsOp(p.i, "*"):
		return p.starOf(x, lo)
	case p.IsName(p.i) && p.Kind(p.i+1) == OpenToken:
		return &ast.Paren{X: p.call(x), Span: p.span(lo)}
	}
	return &ast.Member{X: x, Name: p.name().Name, Span: p.span(lo)}
}

// subscript reads [at] or [from:to:step] after x, which begins at token lo.
func (p *queryParser) subscript(x ast.Expr, lo int) ast.Expr {
	span := ast.Span{Lo: lo, Hi: p.Mate(p.i)}
	p.i++
	i := p.i
	for i < span.Hi && p.Kind(i) != ColonToken {
		i = p.Skip(i)
	}
	if i == span.Hi {
		index := &ast.Index{Span: span, X: x}
		p.expr(&index.At)
		p.expectKind(CloseToken)
		return index
	}
	slice := &ast.Slice{Span: span, X: x}
	for _, part := range []*ast.Expr{&slice.From, &slice.To, &slice.Step} {
		if p.IsOp(p.i, "-") && p.Kind(p.i+1) == ColonToken { // the open end of x[1:-:2]
			p.i++
		}
		if p.Kind(p.i) != ColonToken && p.Kind(p.i) != CloseToken {
			p.expr(part)
		}
		if part == &slice.Step || !p.acceptKind(ColonToken) {
			break
		}
	}
	p.expectKind(CloseToken)
	return slice
}

// list reads [a, …] or a comprehension. Token lo is the bracket, or ARRAY before it.
func (p *queryParser) list(lo int) ast.Expr {
	l := &ast.List{Span: ast.Span{Lo: lo, Hi: p.Mate(p.i)}}
	p.i++
	for i := p.i; i < l.Hi && p.Kind(i) != CommaToken; i = p.Skip(i) {
		if p.Is(i, "for") && p.isOperandEnd(i-1) && p.IsName(i+1) {
			return p.comprehension(l.Span)
		}
	}
	if p.i < l.Hi {
		p.exprs(&l.Items)
	}
	p.expectKind(CloseToken)
	return l
}

// comprehension reads the rest of [e FOR x IN l IF c], which is LIST_TRANSFORM(LIST_FILTER(l,
// lambda x: c), lambda x: e).
func (p *queryParser) comprehension(span ast.Span) ast.Expr {
	each := &ast.Lambda{Span: span}
	c := &ast.Call{Span: span, Name: "LIST_TRANSFORM", Args: []ast.Expr{nil, each}}
	p.expr(&each.Body)
	p.expectWord("for")
	each.Params = p.lambdaNames()
	p.expectWord("in")
	from := &ast.Paren{Span: span}
	c.Args[0] = from
	p.expr(&from.X)
	if p.acceptWords("if") {
		if len(each.Params) > 1 {
			p.fail(p.i-1, "", "a comprehension cannot have both an index and IF")
		}
		keep := &ast.Lambda{Span: span, Params: each.Params}
		c.Args[0] = &ast.Call{Span: span, Name: "LIST_FILTER", Args: []ast.Expr{from, keep}}
		p.expr(&keep.Body)
	}
	p.expectKind(CloseToken)
	return c
}

// braces reads {'a': x, …}, or the braces of MAP {k: v, …}. Token lo is the brace or MAP.
func (p *queryParser) braces(lo int) *ast.Struct {
	s := &ast.Struct{Span: ast.Span{Lo: lo, Hi: p.Mate(p.i)}, Map: lo < p.i}
	for p.i++; p.i < s.Hi; {
		switch {
		case s.Map:
			p.appendExpr(&s.Keys)
		case p.Kind(p.i) == StringToken:
			s.Keys = append(s.Keys, p.anyName())
		default:
			s.Keys = append(s.Keys, p.name())
		}
		p.expectKind(ColonToken)
		p.appendExpr(&s.Values)
		if !p.acceptKind(CommaToken) {
			break
		}
	}
	p.expectKind(CloseToken)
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
	case p.IsName(lo) && p.Kind(lo+1) == AssignToken:
		n := &ast.Named{Name: p.Value(lo)}
		p.i += 2
		p.expr(&n.X)
		n.Span, c.Args = p.span(lo), append(c.Args, n)
	case p.startsLambda(c):
		f, inside := &ast.Lambda{}, p.acceptKind(OpenToken)
		if !inside && p.IsName(lo+1) {
			p.i++ // LAMBDA
		}
		f.Params = p.lambdaNames()
		if inside {
			p.expectKind(CloseToken)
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
	if i := p.i + 1; p.Is(p.i, "lambda") && p.IsName(i) {
		for p.Kind(i+1) == CommaToken && p.IsName(i+2) {
			i += 2
		}
		return p.Kind(i+1) == ColonToken
	}
	if c.Name == "COLUMNS" {
		return p.IsOp(p.Skip(p.i), "->")
	}
	if len(c.Args) != 1 || !p.IsOp(p.Skip(p.i), "->") || !slices.Contains(lambdaCalls, c.Name) {
		return false
	}
	f, ok := function.Lookup(c.Name)
	return !ok || !f.IsUser()
}

func (p *queryParser) lambdaNames() (names []*ast.Name) {
	for more := true; more; more = p.acceptKind(CommaToken) {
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

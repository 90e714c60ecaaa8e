package syntax

import (
	"reflect"
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// Up to release 0.9, the dialects postgres and duckdb had nearly the precedence of the standard
// one. This file reads expressions with that former precedence. The binder chooses the reading.

// hasPostgresPrecedence reports whether the rule of that name applies to the tokens.
func (s *Tokens) hasPostgresPrecedence() bool {
	return s.Dialect.Rules().postgresPrecedence && !s.HasFormerPrecedence
}

// hasFlatBits reports whether |, &, <<, >> and ~x have one level in the former precedence.
func (s *Tokens) hasFlatBits() bool { return s.HasFormerPrecedence && s.Dialect.Rules().duckDBLevels }

// movedExpr is an expression with an operator whose level has changed.
type movedExpr struct {
	slot
	current ast.Expr // The slot gets this tree.
	lo, end int
	with    *ast.With
	inMacro bool
}

// noteIfMoved records the expression that was just read. It begins at token lo and at part start.
func (p *queryParser) noteIfMoved(lo, start int, to slot) {
	const oneOperator = 3 // tokens
	if p.parsed || p.i-lo <= oneOperator || !slices.ContainsFunc(p.parts[start:], p.hasMoved) {
		return
	}
	for len(p.noted) > 0 && p.noted[len(p.noted)-1].lo >= lo { // This expression includes those.
		p.noted = p.noted[:len(p.noted)-1]
	}
	p.noted = append(p.noted, movedExpr{slot: to, lo: lo, end: p.i, with: p.with, inMacro: p.inMacro})
}

func (p *queryParser) hasMoved(x part) bool {
	if x.operand != nil {
		return false
	} else if p.kind(x.tok) != opToken {
		return p.is(x.tok, "at")
	}
	sign := p.raw(x.tok)
	return !arithmetic[sign] && !Comparisons[sign] && sign != "||"
}

// Reading has the trees that take the place of some expressions of a statement.
type Reading map[ast.Expr]ast.Expr

// Of returns the tree for e.
func (r Reading) Of(e ast.Expr) ast.Expr {
	if len(r) == 0 || r[e] == nil {
		return e
	}
	return r[e]
}

// FormerReading returns the expressions that the former precedence reads differently. It returns
// nil if there are none, or if that precedence cannot read the statement.
func (s *Tokens) FormerReading() (r Reading) {
	if s == nil || s.moved == nil {
		return nil
	}
	former := *s
	former.HasFormerPrecedence, former.sources, former.fileSources = true, nil, nil
	for _, m := range s.moved {
		x, err := parseTokens(&former, m.lo, m.end, func(p *queryParser) *ast.Expr {
			x := new(ast.Expr)
			p.with, p.inMacro = m.with, m.inMacro
			p.expr(x)
			return x
		})
		if err != nil {
			return nil
		}
		if !reflect.DeepEqual(m.current, *x) {
			if r == nil {
				r = Reading{}
			}
			r[m.current] = *x
		}
	}
	return r
}

// IsLikelier reports whether r replaces a tree that hardly anybody means: (s ~ a) || b,
// j -> ('a'[1]) or a < (b && c), each without its parentheses.
func (r Reading) IsLikelier() (found bool) {
	for current := range r {
		ast.Walk(current, func(n ast.Node) {
			switch n := n.(type) {
			case *ast.Binary:
				isPath := KeywordIn(n.Op, "->", "->>", "#>", "#>>")
				found = found || n.Op == "||" && isPredicate(n.Left) || isPath && isPartOfLiteral(n.Right)
			case *ast.Compare:
				_, isAnd := n.Right.(*ast.Logic)
				found = found || isAnd
			}
		})
	}
	return found
}

func isPredicate(e ast.Expr) bool {
	switch e.(type) {
	case *ast.Compare, *ast.Logic:
		return true
	}
	return false
}

func isPartOfLiteral(e ast.Expr) bool {
	var whole ast.Expr
	switch e := e.(type) {
	case *ast.Index:
		whole = e.X
	case *ast.Slice:
		whole = e.X
	case *ast.Member:
		whole = e.X
	default:
		return false
	}
	_, ok := whole.(*ast.Literal)
	return ok || isPartOfLiteral(whole)
}

// complement reads ~ and all the arithmetic after it as one operand.
func (p *queryParser) complement() {
	x, lo, start := &ast.Unary{Op: "~"}, p.i, len(p.parts)
	p.i++
	p.signedOperand()
	for p.i < p.end && p.kind(p.i) == opToken && arithmetic[p.raw(p.i)] {
		p.sign()
		p.signedOperand()
	}
	p.complete(start, slot{one: &x.X})
	x.Span = p.span(lo)
	p.parts = append(p.parts, part{":n", lo, x})
}

// pathAfter reads #> or #>> and its path, after an operand that begins at token lo.
func (p *queryParser) pathAfter(x ast.Expr, lo int) ast.Expr {
	at := p.i
	p.i++
	steps := p.primary()
	if cast := p.i; p.isOp(cast, "::") {
		steps = &ast.Cast{X: steps, Type: p.castType(), At: cast + 1, Span: p.span(at + 1)}
	}
	return &ast.Binary{Op: p.raw(at), Symbol: p.raw(at), Left: x, Right: steps, Span: p.span(lo)}
}

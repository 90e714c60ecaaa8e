package syntax

import (
	"cmp"
	"errors"
	"fmt"
	"sort"
	"strconv"
	"strings"

	"github.com/xwb1989/sqlparser"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// pending collects the expressions of a query for sqlparser, which resolves operator precedence. It
// gets all of them in one call, with a parameter for each operand: select :n0 + :n1, …. No other
// file knows sqlparser.
type pending struct {
	parts []part // the parts of the expressions that are being read, the innermost last
	out   []byte // the complete ones
	marks []mark
	slots []slot      // the places where the expressions belong
	nodes []ast.Expr  // the operands of the expressions
	noted []movedExpr // None of these includes another.
}

// part is an operator, or an operand with the beginning of its parameter.
type part struct {
	text    string
	tok     int
	operand ast.Expr
}

// mark says where the text for a token ends.
type mark struct{ end, tok int }

// slot is the place of an expression in the tree: a field, or an element of a list that may grow.
type slot struct {
	one  *ast.Expr
	list *[]ast.Expr
	at   int
}

func (s slot) place() *ast.Expr {
	if s.one == nil {
		return &(*s.list)[s.at]
	}
	return s.one
}

func (s slot) set(x ast.Expr) { *s.place() = x }

// errOperators is the cause of errors in the order of operators.
var errOperators = errors.New("sqlparser")

// complete ends the expression whose parts begin at start.
func (p *queryParser) complete(start int, to slot) {
	parts := p.parts[start:]
	p.parts = p.parts[:start]
	if len(parts) == 1 {
		to.set(parts[0].operand)
		return
	}
	if p.out == nil {
		p.out = append(make([]byte, 0, 128), "select"...)
	}
	for _, x := range append(parts, part{text: ",", tok: p.i}) {
		p.out = append(append(p.out, ' '), x.text...)
		if x.operand != nil {
			p.out = strconv.AppendInt(p.out, int64(len(p.nodes)), 10)
			p.nodes = append(p.nodes, x.operand)
		}
		p.marks = append(p.marks, mark{len(p.out), x.tok})
	}
	p.slots = append(p.slots, to)
}

// parseOperators puts the complete expressions in their slots.
func (p *queryParser) parseOperators() {
	if p.slots == nil {
		return
	}
	stmt, err := sqlparser.ParseStrictDDL(string(append(p.out, '0')))
	if err != nil {
		pos := len(p.out)
		_, _ = fmt.Sscanf(err.Error(), "syntax error at position %d", &pos)
		at := sort.Search(len(p.marks)-1, func(i int) bool { return p.marks[i].end >= pos-1 })
		e := p.syntaxError(p.marks[at].tok, "")
		e.Code, e.Err = sqlstate.SyntaxError, fmt.Errorf("%w: %w", errOperators, err)
		p.check(e)
	}
	for i, to := range p.slots {
		to.set(p.convert(stmt.(*sqlparser.Select).SelectExprs[i].(*sqlparser.AliasedExpr).Expr))
	}
	for _, m := range p.noted {
		m.current = *m.place()
		p.moved = append(p.moved, m)
	}
}

// convert returns our tree for that of sqlparser.
func (p *queryParser) convert(e sqlparser.Expr) ast.Expr {
	switch e := e.(type) {
	case *sqlparser.SQLVal:
		return p.node(e.Val[len(":n"):])
	case sqlparser.ListArg:
		return p.node(e[len("::n"):])
	case *sqlparser.AndExpr:
		return p.logicOf(false, p.convert(e.Left), p.convert(e.Right))
	case *sqlparser.OrExpr:
		return p.logicOf(true, p.convert(e.Left), p.convert(e.Right))
	case *sqlparser.NotExpr:
		return unaryOf("NOT", p.convert(e.Expr))
	case *sqlparser.UnaryExpr:
		return unaryOf(strings.Replace(strings.ToUpper(strings.TrimSpace(e.Operator)), "!", "NOT", 1), p.convert(e.Expr))
	case *sqlparser.BinaryExpr:
		return p.binary(e)
	case *sqlparser.ComparisonExpr:
		return p.comparison(e)
	case *sqlparser.RangeCond:
		x := &ast.Between{Not: e.Operator != sqlparser.BetweenStr, X: p.convert(e.Left), From: p.convert(e.From), To: p.convert(e.To)}
		x.Span = spanOf(x.X, x.To)
		return x
	case *sqlparser.IsExpr:
		words := strings.Fields(strings.ToUpper(e.Operator))
		x := &ast.Is{Not: len(words) == 3, What: words[len(words)-1], X: p.convert(e.Expr)}
		x.Span = x.X.Place()
		x.Hi += len(words)
		return x
	}
	panic(fmt.Sprintf("sqlparser has returned a %T", e))
}

func (p *queryParser) node(number []byte) ast.Expr {
	i, _ := strconv.Atoi(string(number))
	if g, ok := p.nodes[i].(*group); ok { // a group's slot comes earlier
		return g.x
	}
	return p.nodes[i]
}

// binary converts an operator of values, which may stand for one that sqlparser lacks.
func (p *queryParser) binary(e *sqlparser.BinaryExpr) ast.Expr {
	l, r := p.convert(e.Left), p.convert(e.Right)
	at, op, sign := l.Place().Hi+1, strings.ToUpper(e.Operator), ""
	if p.kind(at) == opToken {
		sign = p.raw(at)
	}
	switch {
	case sign == "&&":
		return p.logicOf(false, l, r)
	case sign == "::":
		cast := r.(*ast.Cast)
		cast.Span, cast.X = spanOf(l, cast.Type), l
		return cast
	case op == "|":
		op = sign
	case p.is(at, "at"):
		op = "AT TIME ZONE"
	case sign == "**", sign == "^" && !p.Dialect.Rules().caretIsXor:
		op = "POWER"
	}
	return &ast.Binary{Span: spanOf(l, r), Op: op, Symbol: sign, Left: l, Right: r}
}

func (p *queryParser) comparison(e *sqlparser.ComparisonExpr) *ast.Compare {
	x := &ast.Compare{Left: p.convert(e.Left), Right: p.convert(e.Right)}
	if x.Op, x.Not = strings.CutPrefix(strings.ToUpper(e.Operator), "NOT "); x.Op == "!=" {
		x.Op = "<>"
	}
	first, last := x.Left.Place().Hi+1, x.Right.Place().Lo-1
	if p.isOp(first, "@>") || p.isOp(first, "<@") || p.isOp(first, "^@") {
		x.Op = p.raw(first)
	}
	if p.isSimilarTo(last - 1) {
		x.Op = SimilarTo
	}
	x.Op = cmp.Or(p.existenceSign(first), x.Op)
	x.Not = x.Not || p.is(first, "is") && !p.is(first+1, "not")
	if p.isGlob(last) {
		x.Op = "GLOB"
	}
	x.Fold = p.is(last, "ilike") || p.isOp(last, "*")
	if e.Escape != nil {
		x.Escape = p.convert(e.Escape)
	}
	x.Span = spanOf(x.Left, cmp.Or(x.Escape, x.Right))
	return x
}

func spanOf(first, last ast.Expr) ast.Span {
	return ast.Span{Lo: first.Place().Lo, Hi: last.Place().Hi}
}

func unaryOf(op string, x ast.Expr) *ast.Unary {
	return &ast.Unary{Span: ast.Span{Lo: x.Place().Lo - 1, Hi: x.Place().Hi}, Op: op, X: x}
}

// logicOf returns l AND r, or l OR r. It continues l if that is such a chain.
func (p *queryParser) logicOf(or bool, l, r ast.Expr) *ast.Logic {
	chain, ok := l.(*ast.Logic)
	if !ok || chain.Or != or {
		chain = &ast.Logic{Or: or, Args: []ast.Expr{l}}
	}
	if at := l.Place().Hi + 1; p.kind(at) == opToken {
		if chain.Symbols == nil {
			chain.Symbols = map[int]string{}
		}
		chain.Symbols[len(chain.Args)-1] = p.raw(at)
	}
	chain.Span, chain.Args = spanOf(l, r), append(chain.Args, r)
	return chain
}

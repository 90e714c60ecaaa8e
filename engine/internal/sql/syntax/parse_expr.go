package syntax

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// expr reads an expression. It is in *x when the whole query has been read.
func (p *queryParser) expr(x *ast.Expr) { p.read(slot{one: x}) }

// appendExpr is expr for one more element of a list.
func (p *queryParser) appendExpr(list *[]ast.Expr) {
	*list = append(*list, nil)
	p.read(slot{list: list, at: len(*list) - 1})
}

// exprs reads expressions with commas between them.
func (p *queryParser) exprs(list *[]ast.Expr) { p.each(func() { p.appendExpr(list) }) }

// upTo calls read, for which the tokens end before token end.
func (p *queryParser) upTo(end int, read func()) {
	all := p.end
	p.end = min(all, end)
	read()
	p.end = all
}

// read reads operands with operators between them.
func (p *queryParser) read(to slot) {
	lo, start := p.i, len(p.parts)
	for more := true; more; more = p.infix() {
		p.signedOperand()
	}
	if p.hasPostgresPrecedence() {
		p.noteIfMoved(lo, start, to)
		p.groupOperands(start)
	}
	p.complete(start, to)
}

// signedOperand reads an operand with the operators before it.
func (p *queryParser) signedOperand() {
	for p.peekWord("not") || p.i < p.end && (p.isSign(p.i) || p.startsBinary(p.i)) {
		if p.hasFlatBits() && p.isOp(p.i, "~") {
			p.complement()
			return
		}
		p.operator(p.raw(p.i), 1)
	}
	x := p.operand()
	p.parts = append(p.parts, part{":n", x.Place().Lo, x})
}

var (
	arithmetic = WordSet("+", "-", "*", "/", "//", "%", "^", "**")
	// likePipes has the signs that sqlparser gets as |, under the rule postgresPrecedence.
	likePipes = WordSet("&", "<<", ">>", "&&", "->", "->>", "#>", "#>>", "#-", "#", "@?", "@@")
)

// operator skips the n tokens of an operator, which sqlparser gets as text.
func (p *queryParser) operator(text string, n int) {
	p.parts = append(p.parts, part{text: text, tok: p.i})
	p.i += n
}

// infix reads the operators after an operand, and reports whether another operand must follow.
func (p *queryParser) infix() bool {
	for p.i < p.end {
		if p.isOp(p.i, "::") && p.hasPostgresPrecedence() { // a IS NULL::int
			at := p.i
			p.operator("^", 0)
			p.parts = append(p.parts, part{":n", at, &ast.Cast{Type: p.castType(), At: at + 1}})
			continue
		}
		if p.kind(p.i) == opToken {
			p.sign()
			return true
		}
		if p.peekWord("not") {
			p.operator("not", 1)
			if !p.peekWord("in", "like", "ilike", "regexp", "rlike", "between") && !p.isSimilarTo(p.i) && !p.isGlob(p.i) {
				p.unexpected("")
			}
		}
		switch next := p.kind(p.i + 1); {
		case p.peekWord("and", "or", "like", "regexp", "rlike", "between", "div", "mod"),
			p.peekWord("escape") && (next == stringToken || next == doubleQuotedToken || next == paramToken ||
				next == wordToken && p.Dialect.Rules().textKeywords && !p.followsOperand(p.i+1)):
			p.operator(p.raw(p.i), 1)
			return true
		case p.peekWord("ilike"), p.isGlob(p.i):
			p.operator("like", 1)
			return true
		case p.isSimilarTo(p.i):
			p.operator("like", 2)
			return true
		case p.hasPostgresPrecedence() && p.acceptWords("at", "time", "zone"):
			p.parts = append(p.parts, part{text: "^", tok: p.i - 3})
			return true
		case p.peekWord("in"):
			p.operator("in", 1)
			x := p.inList()
			p.parts = append(p.parts, part{"::n", x.Place().Lo, x}) // a list, for sqlparser
		case p.peekWord("is"):
			n, text := 1, "is "
			if p.is(p.i+1, "not") {
				n, text = 2, "is not "
			}
			if p.is(p.i+n, "distinct") && p.is(p.i+n+1, "from") {
				p.operator("<=>", n+2)
				return true
			}
			if p.is(p.i+n, "unknown") {
				p.operator(text+"null", n+1)
				continue
			}
			p.operator(text+p.raw(p.i+n), n)
			if !p.accept("null", "true", "false") {
				p.unexpected("")
			}
		default:
			return false
		}
	}
	return false
}

// signs has the operators that sqlparser lacks, with one of the same precedence.
var signs = map[string]string{"==": "=", "//": "div", "**": "^", "@>": ">", "<@": "<", "^@": "<"}

// sign reads an operator that is a symbol.
func (p *queryParser) sign() {
	if p.isOp(p.i, "!") && p.isOp(p.i+1, "~") {
		p.operator("not", 1)
	}
	switch sign := p.raw(p.i); {
	case sign == "~": // PostgreSQL's match; a * after it ignores case
		if p.isOp(p.i+1, "~") && p.token(p.i+1).pos == p.token(p.i).end {
			p.operator("like", 2)
		} else {
			p.operator("regexp", 1)
		}
		if p.isOp(p.i, "*") {
			p.i++
		}
	case sign == "?": // ?| and ?& are two tokens
		p.operator(">", len(p.existenceSign(p.i)))
	case sign == "||" && !p.Dialect.Rules().pipesMeanOr, likePipes[sign] && p.hasPostgresPrecedence(),
		p.hasFlatBits() && KeywordIn(sign, "&", "<<", ">>"):
		p.operator("|", 1)
	case sign == "::" || sign == "->" || sign == "->>", sign[0] == '#': // To sqlparser, # begins a comment.
		p.unexpected("")
	default:
		p.operator(cmp.Or(signs[sign], sign), 1)
	}
}

// inList reads the right side of IN.
func (p *queryParser) inList() ast.Expr {
	switch lo := p.i; {
	case p.kind(lo) == paramToken:
		x := p.literal()
		return &ast.Row{Span: x.Span, Items: []ast.Expr{x}}
	case p.isQuery(lo, true):
		return p.subquery()
	case p.mate(lo)-lo > longList && p.kind(p.mate(lo)+1) != bracketToken && p.constants(lo):
		p.i = p.mate(lo) + 1
		return &ast.Constants{Span: p.span(lo)}
	case p.kind(lo) == openToken:
		return p.row()
	}
	x := p.operand()
	return elements(&ast.Elements{Span: x.Place(), X: x})
}

// operand reads a name, literal, call or the like, and the operators after it that bind tightest.
func (p *queryParser) operand() ast.Expr {
	if p.operands++; p.operands > p.maxOperands {
		p.failWith(sqlstate.ProgramLimitExceeded, 0, "load long lists of values as a table", "the statement is too long")
	}
	lo := p.i
	x := p.primary()
	if _, ok := x.(*ast.Quantified); ok && p.hasPostgresPrecedence() { // a cast is that of the comparison
		return x
	}
	for p.i < p.end {
		switch at := p.i; {
		case p.isOp(at, "::"):
			x = &ast.Cast{X: x, Type: p.castType(), At: at + 1, Span: p.span(lo)}
		case p.isOverlaps():
			p.i++
			x = &ast.Compare{Op: Overlaps, Left: x, Right: p.primary(), Span: p.span(lo)}
		case p.kind(at) == dotToken:
			x = p.member(x, lo)
		case p.kind(at) == bracketToken:
			x = p.subscript(x, lo)
		case p.hasPostgresPrecedence() && !p.castsResult(at): // infix reads the others
			return x
		case p.isOp(at, "->"), p.isOp(at, "->>"):
			if p.i++; p.isOp(p.i, "-") && p.kind(p.i+1) == numberToken {
				p.i++
			}
			if !p.startsOperand(p.i) || p.kind(p.i) == opToken {
				p.fail(p.i, "write json -> 'name', json -> 0 or json -> '$.list[0].name'", "expected a path after %s", p.raw(at))
			}
			x = &ast.Binary{Op: p.raw(at), Symbol: p.raw(at), FromEnd: p.isOp(at+1, "-"), Left: x, Right: p.path(),
				Span: p.span(lo)}
		case p.isOp(at, "#>"), p.isOp(at, "#>>"):
			x = p.pathAfter(x, lo)
		case p.acceptWords("at", "time", "zone"):
			if !p.isFile(p.i) && !p.isName(p.i) {
				p.fail(p.i, "", "expected a zone such as 'Europe/Berlin', or a column, after AT TIME ZONE")
			}
			x = &ast.Binary{Op: "AT TIME ZONE", Left: x, Right: p.primary(), Span: p.span(lo)}
		default:
			return x
		}
	}
	return x
}

// path reads the right side of -> and ->>.
func (p *queryParser) path() ast.Expr {
	if p.isString(p.i) {
		return p.literal()
	}
	return p.primary()
}

// castType reads ::, AS or a comma, and the type after it.
func (p *queryParser) castType() *ast.Type {
	t, err := p.parseType(p.i + 1)
	p.check(err)
	p.i = t.Hi + 1
	return t
}

// primary reads an operand without operators.
func (p *queryParser) primary() ast.Expr {
	lo := p.i
	switch k := p.kind(lo); {
	case lo >= p.end:
		p.unexpected("")
	case k == stringToken, k == numberToken, k == hexToken, k == paramToken:
		return p.literal()
	case p.isQuery(lo, false):
		return p.subquery()
	case p.startsUnpack(lo):
		return p.unpack()
	case p.isOp(lo, "#") && p.kind(lo+1) == numberToken && p.Dialect.Rules().MoreReferences:
		p.i++
		return &ast.Position{Number: p.literal(), Span: p.span(lo)}
	case k == openToken:
		return p.parens()
	case k == bracketToken:
		return p.list(lo)
	case k == braceToken:
		return p.braces(lo)
	case k == wordToken && p.kind(lo+1) != dotToken:
		if x := p.keyword(); x != nil {
			return x
		}
	}
	if p.isName(lo) && p.kind(lo+1) == openToken {
		if KeywordIn(p.value(lo), CastNames...) {
			return p.cast()
		}
		return p.call()
	}
	n := p.qualified()
	if p.kind(p.i) == openToken { // x.f()
		p.i -= 2
		n = n.First(len(n.Qualifiers))
		n.Spelling = spellings[p.kind(n.Hi)]
	}
	return n
}

// parens reads (x), (x, y), or the () of GROUP BY.
func (p *queryParser) parens() ast.Expr {
	lo, end := p.i, p.mate(p.i)
	if end == lo+1 {
		p.i += 2
		return &ast.Row{Span: p.span(lo)}
	}
	if p.hasComma(lo) {
		return p.row()
	}
	x := &ast.Paren{Span: ast.Span{Lo: lo, Hi: end}}
	p.i++
	p.expr(&x.X)
	p.acceptKind(commaToken)
	p.expectKind(closeToken)
	return x
}

// hasComma reports whether the parentheses that open at token lo have several elements.
func (s *Tokens) hasComma(lo int) bool {
	for i := lo + 1; i < s.mate(lo)-1; i = s.skip(i) {
		if s.kind(i) == commaToken {
			return true
		}
	}
	return false
}

// row reads (a, …).
func (p *queryParser) row() *ast.Row {
	r := &ast.Row{Span: ast.Span{Lo: p.i, Hi: p.mate(p.i)}}
	p.expectKind(openToken)
	p.exprs(&r.Items)
	p.expectKind(closeToken)
	return r
}

func (p *queryParser) subquery() *ast.Subquery {
	lo := p.i
	return &ast.Subquery{Exists: p.acceptWords("exists"), Query: p.inParens(), Span: p.span(lo)}
}

// keyword reads an operand that starts with a word. It returns nil if that is the name of a column
// or function.
func (p *queryParser) keyword() ast.Expr {
	lo, next := p.i, p.kind(p.i+1)
	w := strings.ToLower(p.raw(lo))
	switch w {
	case "null", "true", "false":
		return p.literal()
	case "case":
		if lo+1 < p.end && next != commaToken && next != closeToken && !p.is(lo+1, "from") {
			return p.caseExpr()
		}
	case "interval":
		return p.interval()
	case "exists":
		if next == openToken {
			return p.subquery()
		}
	case "array":
		if next == bracketToken {
			p.i++
			return p.list(lo)
		}
		if p.isQuery(lo+1, true) {
			p.i++
			return &ast.Subquery{Array: true, Query: p.inParens(), Span: p.span(lo)}
		}
	case "map":
		if next == braceToken {
			p.i++
			return p.braces(lo)
		}
	case "any", "some", "all":
		if next == openToken && (p.kind(lo-1) == opToken || p.is(lo-1, patternWords...)) {
			return p.quantified()
		}
	case "date", "time", "timestamp", "timestamptz", "datetime":
		if next == stringToken {
			return p.literalOf(2)
		}
	case "grouping":
		if p.is(lo+1, "sets") && p.kind(lo+2) == openToken {
			p.i++
			c := p.call()
			c.Lo, c.Name, c.Written = lo, "GROUPING SETS", ""
			return c
		}
	case "current_date", "current_time", "current_timestamp", "localtime", "localtimestamp", "utc_date", "utc_time", "utc_timestamp":
		if next != openToken {
			return &ast.Call{Name: p.upper(), Written: p.value(lo), Span: p.span(lo)}
		}
	}
	if ReservedWords[w] || (w == "order" || w == "group") && p.is(lo+1, "by") {
		p.unexpected("")
	}
	if p.Dialect.Rules().keywordOperands {
		return p.postgresOperand(w)
	}
	return nil
}

func (p *queryParser) caseExpr() *ast.Case {
	c, lo := &ast.Case{}, p.i
	p.i++
	if !p.peekWord("when") {
		p.expr(&c.X)
	}
	p.expectWord("when")
	for more := true; more; more = p.acceptWords("when") {
		p.appendExpr(&c.Whens)
		p.expectWord("then")
		p.appendExpr(&c.Thens)
	}
	if p.acceptWords("else") {
		p.expr(&c.Else)
	}
	p.expectWord("end")
	c.Span = p.span(lo)
	return c
}

// interval reads INTERVAL 1 DAY or INTERVAL '7 days'. It returns nil if the word is a name.
func (p *queryParser) interval() ast.Expr {
	v, lo := &ast.Interval{}, p.i
	switch {
	case p.isString(lo+1) && (hasUnit(p.value(lo+1)) || strings.Contains(p.value(lo+1),
		":") && (p.kind(lo+2) != wordToken || len(p.raw(lo+2)) < len("day") || !function.IsUnit(p.raw(lo+2)))):
		p.i += 2
	case p.startsInterval(lo):
		p.i++
		p.expr(&v.X)
		if p.isReserved(p.i) {
			p.unexpected("")
		}
		p.name()
	default:
		return nil
	}
	v.Span, v.Text = p.span(lo), p.value(p.i-1)
	return v
}

func (p *queryParser) cast() *ast.Cast {
	c := &ast.Cast{Span: ast.Span{Lo: p.i, Hi: p.mate(p.i + 1)}}
	name := p.upper()
	p.i++
	p.expr(&c.X)
	if !p.peekWord("as") && (name != "CONVERT" || p.kind(p.i) != commaToken) {
		p.fail(c.Hi, "write CAST(x AS type); "+TypesHint, "%s needs a type", name)
	}
	c.Type, c.Try, c.At = p.castType(), name == "TRY_CAST", c.Lo
	if !p.acceptKind(closeToken) {
		p.fail(p.i, TypesHint, "unexpected %s after the type", p.raw(p.i))
	}
	return c
}

// patternWords are the operators that take ANY and ALL of several patterns.
var patternWords = []string{"like", "ilike", "regexp", "rlike"}

// quantified reads the right side of x < ANY (SELECT …), x < ALL (ARRAY[1, 2]), x = ANY (?) or
// x LIKE ANY ('a%', 'b%').
func (p *queryParser) quantified() *ast.Quantified {
	lo := p.i
	q := &ast.Quantified{Span: ast.Span{Lo: lo, Hi: p.mate(lo + 1)}, Word: p.upper()}
	pattern := p.is(lo-1, patternWords...) || p.isOp(lo-1, "~") || p.isOp(lo-1, "*") && p.isOp(lo-2, "~")
	// A string is an array in the dialect postgres, or with a cast to one.
	text := p.kind(p.i+1) == stringToken && !p.Dialect.Rules().Arrays && !p.castsToList(p.i+2)
	switch query, first := p.isQuery(p.i, true), p.i+1; {
	case query && Comparisons[p.raw(lo-1)]:
		q.X = p.subquery()
	case query || !pattern && p.hasComma(p.i) || text && (!pattern || strings.HasPrefix(p.value(first), "{")):
		p.fail(lo, "write a comparison with "+q.Word+" (ARRAY['a', 'b'])", "%s needs a list, or after = and < a subquery", q.Word)
	case p.kind(first) == paramToken && first+1 == q.Hi, pattern && (text || p.hasComma(p.i)):
		q.X = p.row()
	default:
		list := &ast.Elements{Span: ast.Span{Lo: first, Hi: q.Hi - 1}}
		p.i++
		p.expr(&list.X)
		p.expectKind(closeToken)
		q.X = elements(list)
		_, q.Array = q.X.(*ast.Row)
	}
	return q
}

// CastNames are the words that begin a cast.
var CastNames = []string{"CAST", "TRY_CAST", "CONVERT"}

// SimilarTo is the operator of an ast.Compare for SIMILAR TO.
const SimilarTo = "SIMILAR TO"

// isSimilarTo reports whether the words SIMILAR TO begin at token i.
func (s *Tokens) isSimilarTo(i int) bool { return s.is(i, "similar") && s.is(i+1, "to") }

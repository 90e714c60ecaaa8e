package syntax

import (
	"iter"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Long lists of constants get no nodes in the syntax tree, which would take many times their
// size. Their values are read from the tokens: those of IN, and the rows of INSERT.

// longList is the smallest number of tokens of a list in IN that is read this way.
const longList = 200

// constants reports whether the parentheses that open at token i have only constants and
// parameters, separated by commas.
func (s *Tokens) constants(i int) bool {
	end := s.mate(i)
	for i++; i < end; i++ {
		if i = s.afterConstant(i); i < 0 || i < end && s.kind(i) != commaToken {
			return false
		}
	}
	return i > 0
}

// afterConstant returns the token after the constant or parameter at token i, or -1 if there is
// none.
func (s *Tokens) afterConstant(i int) int {
	switch s.kind(i) {
	case numberToken, stringToken, hexToken, paramToken:
		return i + 1
	case opToken:
		if s.kind(i+1) == numberToken && (s.raw(i) == "-" || s.raw(i) == "+") {
			return i + 2
		}
	case wordToken:
		switch {
		case s.is(i, "null", "true", "false"):
			return i + 1
		case s.kind(i+1) == stringToken && s.is(i, "date", "time", "timestamp", "datetime"):
			return i + 2
		}
	}
	return -1
}

// Constants returns those of the ast.Constants or ast.InsertedRow that begins at token open.
func (s *Tokens) Constants(open int) iter.Seq[ast.Literal] {
	return func(yield func(ast.Literal) bool) {
		for i, end := open+1, s.mate(open); i < end; i += 2 {
			l := ast.Literal{Span: ast.Span{Lo: i}}
			if i+1 < end && s.all[i+1].kind != commaToken {
				i++
			}
			l.Hi = i
			s.fillLiteral(&l)
			if !yield(l) {
				return
			}
		}
	}
}

// fillLiteral sets the kind and the texts of l, whose span is one token, or two with a prefix.
func (s *Tokens) fillLiteral(l *ast.Literal) {
	t := &s.all[l.Hi]
	switch raw := s.Source[t.pos:t.end]; t.kind {
	case numberToken:
		l.Kind, l.Text = ast.Number, raw
	case stringToken, doubleQuotedToken:
		l.Kind, l.Text = ast.String, unquote(raw, s.escapes, s.Dialect)
	case hexToken:
		l.Kind, l.Text = ast.Hex, raw[len("x'"):len(raw)-1]
	case paramToken:
		l.Kind = ast.Param
	default:
		switch {
		case KeywordIn(raw, "null"):
			l.Kind, l.Text = ast.Null, "NULL"
		case KeywordIn(raw, "true"):
			l.Kind, l.Text = ast.True, raw
		default:
			l.Kind, l.Text = ast.False, raw
		}
	}
	if l.Lo < l.Hi {
		l.Prefix = s.raw(l.Lo)
		if l.Kind == ast.String {
			l.Kind = ast.Time
		}
	}
}

// literal reads one token as a literal.
func (p *queryParser) literal() *ast.Literal { return p.literalOf(1) }

// literalOf reads n tokens as a literal.
func (p *queryParser) literalOf(n int) *ast.Literal {
	p.i += n
	l := &ast.Literal{Span: p.span(p.i - n)}
	p.fillLiteral(l)
	l.Exact = l.Kind == ast.Number && p.isCastExactly(l.Hi)
	return l
}

// isCastExactly returns Literal.Exact for the number at token i, which may have a sign.
func (s *Tokens) isCastExactly(i int) bool {
	inCast := s.is(i+1, "as") && (s.is(i-2, "cast", "try_cast") || s.is(i-3, "cast", "try_cast"))
	if !inCast && !s.isOp(i+1, "::") {
		return false
	}
	named, _ := sqltype.Lookup(s.value(i+2), s.Vocabulary())
	return named.Exact || named.Of.IsNumber()
}

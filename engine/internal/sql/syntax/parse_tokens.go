package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// queryParser reads the tokens of a query by recursive descent, and builds its syntax tree. Its
// methods do not return errors: fail stops parsing at the first one.
type queryParser struct {
	parser
	pending
	with     *ast.With   // the innermost CTE that names can refer to
	current  *ast.Select // the last SELECT in these parentheses, for USING SAMPLE
	columns  *ast.Call   // the first COLUMNS(…) of the item that is being read
	inMacro  bool
	joins    int
	operands int

	readsTwice bool // within readerOrCall, whose time must not double with each level
}

// failure carries the error of fail to parseTokens.
type failure struct{ err error }

// parseTokens returns what read makes of the tokens from lo up to, but not including, hi.
func parseTokens[T any](s *Tokens, lo, hi int, read func(*queryParser) T) (result T, err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case failure:
			err = r.err
		default:
			panic(r)
		}
	}()
	p := &queryParser{parser: parser{Tokens: s, i: lo, end: hi}}
	result = read(p)
	if p.i < hi {
		p.unexpected("")
	}
	p.parseOperators()
	return result, nil
}

// fail stops parsing with an error at token i.
func (p *queryParser) fail(i int, hint, format string, args ...any) {
	p.check(p.Errorf(i, hint, format, args...))
}

// failWith is fail with a code of package sqlstate.
func (p *queryParser) failWith(code string, i int, hint, format string, args ...any) {
	p.check(p.CodedErrorf(code, i, hint, format, args...))
}

// check stops parsing if err is not nil.
func (p *queryParser) check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// unexpected stops parsing, because the grammar does not allow the next token.
func (p *queryParser) unexpected(hint string) {
	p.check(p.unsupported(p.isOperandEnd(p.i - 1)))
	p.check(p.syntaxError(p.i, hint))
}

// peekWord reports whether the next token is one of words. Before a dot, every word is a name.
func (p *queryParser) peekWord(words ...string) bool {
	return p.i < p.end && p.is(p.i, words...) && p.kind(p.i+1) != dotToken
}

// acceptWords skips the next tokens if they are all of words, and reports whether they are.
func (p *parser) acceptWords(words ...string) bool {
	for k, w := range words {
		if p.i+k >= p.end || !p.is(p.i+k, w) || p.kind(p.i+k+1) == dotToken {
			return false
		}
	}
	p.i += len(words)
	return true
}

// expectWord skips the next token, which must be the given word.
func (p *queryParser) expectWord(word string) {
	if !p.acceptWords(word) {
		p.unexpected("")
	}
}

// expectKind skips the next token, which must be of kind k.
func (p *queryParser) expectKind(k tokenKind) {
	if !p.acceptKind(k) {
		p.unexpected("")
	}
}

// upper skips the next token, and returns it in upper case.
func (p *queryParser) upper() string {
	p.i++
	return strings.ToUpper(p.value(p.i - 1))
}

// span returns the tokens from lo to the last one that was read.
func (p *queryParser) span(lo int) ast.Span { return ast.Span{Lo: lo, Hi: p.i - 1} }

// each calls read for the elements of a list. A comma may follow the last one, too.
func (p *queryParser) each(read func()) {
	for read(); p.acceptKind(commaToken) && p.i < p.end && p.kind(p.i) != closeToken && !p.startsClause(p.i); {
		read()
	}
}

// name reads one token as a name.
func (p *queryParser) name() *ast.Name {
	if p.i >= p.end || !p.isName(p.i) {
		p.unexpected("")
	}
	return p.anyName()
}

// anyName is name for a token of any kind.
func (p *queryParser) anyName() *ast.Name {
	p.i++
	n := &ast.Name{Span: p.span(p.i - 1), Name: p.value(p.i - 1), Spelling: spellings[p.kind(p.i-1)]}
	p.NamesCTID = p.NamesCTID || n.Name == "ctid"
	return n
}

// spellings has that of a name by the kind of its token.
var spellings = [semiToken + 1]ast.Spelling{
	wordToken: ast.Unquoted, quotedToken: ast.InBackticks, doubleQuotedToken: ast.InDoubleQuotes,
	stringToken: ast.AsString, paramToken: ast.AsParam, opToken: ast.AsStar,
}

// qualified reads names with dots between them.
func (p *queryParser) qualified() *ast.Name {
	n := p.name()
	for !p.isOp(p.i+1, "*") && p.acceptKind(dotToken) {
		extend(n, p.name())
	}
	return n
}

// extend adds the name after a dot to n.
func extend(n, last *ast.Name) {
	n.Qualifiers, n.Name, n.Spelling, n.Hi = append(n.Qualifiers, n.Name), last.Name, last.Spelling, last.Hi
}

// columnNames reads (a, b) after the name of a table, if it is there.
func (p *queryParser) columnNames() (names []*ast.Name) {
	of := p.value(p.i - 1)
	for more := p.acceptKind(openToken); more; more = p.acceptKind(commaToken) && p.kind(p.i) != closeToken {
		if !p.isName(p.i) {
			p.fail(p.i, "", "a column name is missing")
		}
		names = append(names, p.name())
	}
	if names != nil && !p.acceptKind(closeToken) {
		p.fail(p.i, "", "expected , or ) in the column list of %s", of)
	}
	return names
}

// alias reads [AS] name after an expression or table, or returns nil.
func (p *queryParser) alias() *ast.Name {
	if p.acceptWords("as") {
		if p.kind(p.i) == stringToken {
			return p.anyName()
		}
		return p.name()
	}
	if p.i >= p.end || !p.isName(p.i) || p.isReserved(p.i) || p.startsClause(p.i) || p.peekWord("asc", "desc", "limit") {
		return nil
	}
	p.check(p.unsupported(true))
	return p.name()
}

package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// The grammar of sqlparser takes no predicate as an operand, as in a IS NULL = b or b = NOT c.
// Under the rule nestedPredicates, such an operand becomes an expression of its own first.

// level is the precedence of an operator in PostgreSQL, as far as predicates need it.
type level uint8

const (
	ofLogic level = iota
	ofNot
	ofIs
	ofComparison
	ofPattern // also IN and BETWEEN
	ofSymbol  // such as ~ and @>
	ofValue   // arithmetic, and an operand alone
)

// grouper moves the parts of an expression to those of the parser.
type grouper struct {
	*queryParser
	rest []part
}

// groupPredicates groups the operands of the expression whose parts begin at start.
func (p *queryParser) groupPredicates(start int) {
	g := grouper{p, slices.Clone(p.parts[start:])}
	p.parts = p.parts[:start]
	for len(g.rest) > 0 {
		g.chain(ofNot)
		g.move() // AND or OR
	}
}

func (g *grouper) move() {
	if len(g.rest) > 0 {
		g.parts, g.rest = append(g.parts, g.rest[0]), g.rest[1:]
	}
}

func (g *grouper) moveIf(word string) bool {
	found := len(g.rest) > 0 && strings.EqualFold(g.rest[0].text, word)
	if found {
		g.move()
	}
	return found
}

// nextLevel returns that of the operator that follows an operand.
func (g *grouper) nextLevel() level {
	if len(g.rest) == 0 {
		return ofLogic
	}
	next := g.rest[0]
	isPattern := KeywordIn(next.text, "not", "like", "regexp", "rlike", "in", "between")
	switch {
	case KeywordIn(next.text, "and", "or", "&&"):
		return ofLogic
	case g.is(next.tok, "is"):
		return ofIs
	case isPattern && g.kind(next.tok) == wordToken:
		return ofPattern
	case KeywordIn(g.raw(next.tok), "=", "==", "<>", "!=", "<", "<=", ">", ">=", "<=>"):
		return ofComparison
	case isPattern, next.text == "<", next.text == ">":
		return ofSymbol
	}
	return ofValue
}

// chain moves an operand and the operators from a level on, and returns the level of the outermost.
func (g *grouper) chain(least level) (outermost level) {
	start, outermost, isClosed := len(g.parts), ofValue, true
	if g.moveIf("not") {
		g.chain(ofNot)
		return ofNot
	}
	for len(g.rest) > 0 && g.rest[0].operand == nil { // signs
		g.move()
	}
	g.move()
	for next := g.nextLevel(); next >= least; next = g.nextLevel() {
		if isClosed || next != outermost || next == ofSymbol { // a < b < c stays an error
			g.group(start, outermost)
		}
		outermost, isClosed = next, g.operation(next)
	}
	return outermost
}

// operation moves an operator and its right side. isClosed says that it ends in no operand.
func (g *grouper) operation(own level) (isClosed bool) {
	g.moveIf("not")
	if g.moveIf("in") || len(g.rest) > 0 && strings.HasPrefix(g.rest[0].text, "is ") {
		g.move()
		return true
	}
	if g.moveIf("between") {
		g.operandAbove(ofIs)
	}
	g.move()
	g.operandAbove(own)
	return false
}

func (g *grouper) operandAbove(l level) {
	start := len(g.parts)
	g.group(start, g.chain(l+1))
}

// group makes one operand of the parts from start on, if their outermost operator is a predicate.
func (g *grouper) group(start int, outermost level) {
	if outermost == ofValue {
		return
	}
	x := &ast.Paren{Span: g.span(g.parts[start].tok)}
	if len(g.rest) > 0 {
		x.Hi = g.rest[0].tok - 1
	}
	g.complete(start, slot{one: &x.X})
	g.parts = append(g.parts, part{":n", x.Lo, x})
}

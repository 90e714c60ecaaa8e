package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sqlparser has the precedence of MySQL, and takes no predicate as an operand, as in a IS NULL = b.
// Under the rule postgresPrecedence, operands become expressions of their own first. That leaves
// arithmetic, AND and OR to sqlparser.

// level is the precedence of an operator in PostgreSQL or DuckDB.
type level uint8

const (
	ofLogic level = iota
	ofNot
	ofIs
	ofComparison
	ofPattern // IN and BETWEEN have this level, too
	ofTilde   // ~ and ~~ in DuckDB
	ofArrow   // -> in DuckDB. There it is even below OR, which only makes j -> 'a' IS NULL fail.
	ofSymbol  // all other signs, such as ||, ->> and @>
	ofBits    // |, &, << and >> in DuckDB
	ofValue   // arithmetic, and an operand alone
	ofZone
	ofCast // the cast of a predicate; operand reads the others
)

// group is an operand that is an expression of its own. The tree gets only x.
type group struct {
	ast.Span
	x ast.Expr
}

// grouper moves the parts of an expression to those of the parser.
type grouper struct {
	*queryParser
	rest   []part
	inPath bool // the grouper is on the right side of an operator with the level ofArrow
}

// groupOperands groups those of the expression whose parts begin at start.
func (p *queryParser) groupOperands(start int) {
	parts := p.parts[start:]
	isInfix := len(parts) == 3 && parts[0].operand != nil && parts[2].operand != nil
	if len(parts) < 3 || isInfix {
		return // one operator
	}
	g := grouper{queryParser: p, rest: slices.Clone(p.parts[start:])}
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
	switch {
	case g.kind(next.tok) == opToken:
		return g.levelOfSign(g.raw(next.tok))
	case KeywordIn(next.text, "and", "or", "escape"):
		return ofLogic
	case g.is(next.tok, "is"):
		return ofIs
	case g.is(next.tok, "at"):
		return ofZone
	case g.is(next.tok, "div", "mod"):
		return ofValue
	}
	return ofPattern
}

// levelOfSign is nextLevel for an operator that begins with a sign.
func (g *grouper) levelOfSign(sign string) level {
	switch isDuckDB := g.Dialect.Rules().duckDBLevels; {
	case sign == "::":
		return ofCast
	case arithmetic[sign]:
		return ofValue
	case Comparisons[sign] && !(isDuckDB && g.isQuantified(1)):
		return ofComparison
	case !isDuckDB:
	case sign == "~", sign == "!":
		return ofTilde
	case sign == "->", sign == "->>" && g.inPath:
		return ofArrow
	case KeywordIn(sign, "|", "&", "<<", ">>"):
		return ofBits
	}
	return ofSymbol
}

// isQuantified reports whether part i of the rest is ANY (…) or ALL (…).
func (g *grouper) isQuantified(i int) (ok bool) {
	if i < len(g.rest) {
		_, ok = g.rest[i].operand.(*ast.Quantified)
	}
	return ok
}

// chain moves an operand and the operators from a level on, and returns the level of the outermost.
func (g *grouper) chain(least level) (outermost level) {
	start, isClosed := len(g.parts), true
	outermost = g.prefixed()
	for next := g.nextLevel(); next >= least; next = g.nextLevel() {
		associates := isClosed || next != outermost || next > ofPattern // a < b < c stays an error
		if associates && outermost != ofValue {
			g.group(start)
		}
		outermost, isClosed = next, g.operation(next)
	}
	return outermost
}

// prefixed moves an operand with the operators before it, and returns the level of the outermost.
func (g *grouper) prefixed() level {
	switch start := len(g.parts) + 1; {
	case len(g.rest) == 0 || g.rest[0].operand != nil:
		g.move()
	case g.moveIf("not"):
		g.chain(ofNot)
		return ofNot
	case g.moveIf("~"):
		g.chain(ofValue)
		g.group(start)
		return ofSymbol
	default:
		g.move()
		if g.prefixed() != ofValue {
			g.group(start)
		}
	}
	return ofValue
}

// operation moves an operator and its right side. isClosed says that it ends in no operand.
func (g *grouper) operation(own level) (isClosed bool) {
	g.moveIf("not")
	if g.moveIf("in") || len(g.rest) > 0 && strings.HasPrefix(g.rest[0].text, "is ") {
		g.move()
		return true
	}
	if g.moveIf("between") {
		g.operandAbove(ofNot)
	}
	g.move()
	if isClosed = g.isQuantified(0); isClosed {
		g.move()
	} else {
		g.operandAbove(own)
	}
	if own == ofPattern && g.moveIf("escape") {
		g.operandAbove(own)
	}
	return isClosed
}

func (g *grouper) operandAbove(l level) {
	start, around := len(g.parts), g.inPath
	g.inPath = l == ofArrow
	if g.chain(l+1) != ofValue {
		g.group(start)
	}
	g.inPath = around
}

// group makes one operand of the parts from start on.
func (g *grouper) group(start int) {
	if len(g.parts)-start < 2 {
		return
	}
	x, first := &group{}, g.parts[start].tok
	g.complete(start, slot{one: &x.x})
	g.parts = append(g.parts, part{":n", first, x})
}

// castsResult reports whether the operators from token at on end in a cast that can only mean their
// result, as in j -> 'a' ->> 'n'::int or t AT TIME ZONE 'UTC'::date. PostgreSQL casts the string,
// and fails.
func (p *queryParser) castsResult(at int) bool {
	for range sqltype.MaxDepth {
		switch {
		case p.isOp(at, "->"), p.isOp(at, "->>"):
			at += 2
		case p.is(at, "at") && p.is(at+1, "time"):
			at += 4
		default:
			return false
		}
		if p.isOp(at, "::") && p.isString(at-1) {
			to, known := sqltype.Lookup(p.value(at+1), p.Vocabulary())
			_, notIndex := strconv.Atoi(p.value(at - 1))
			mayBeOperand := notIndex == nil || to.IsOnly(column.String) || to.Of == column.Interval
			return known && !mayBeOperand
		}
	}
	return false
}

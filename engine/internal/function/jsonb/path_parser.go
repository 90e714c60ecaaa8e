package jsonb

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

const maxPathBytes = 10_000

var (
	// pathToken matches a number, a string or word with an optional $, or an operator.
	pathToken = match.Regexp(`(?s)\d+(\.\d+)?([eE][-+]?\d+)?|\$?("(\\.|[^"\\])*"|[\pL_][\pL\w]*)|` +
		`[=!<>]=|<>|&&|\|\||\*\*|\S`)
	pathWord = match.Regexp(`^[\pL_]`)
)

// parser reads a path. After an error it has no more tokens, and its results must not be run.
type parser struct {
	tokens              []string
	filters, subscripts int // how many are open
	err                 error
}

// term is an expression or a predicate. Parentheses may hold either.
type term struct {
	expr      expr
	predicate predicate
}

// ParsePath parses a path. It lacks the methods keyvalue and datetime, and the levels of .**{…}.
func ParsePath(text string) (*Path, error) {
	if len(text) > maxPathBytes {
		return nil, sqlstate.New(sqlstate.ProgramLimitExceeded, "a JSON path can have up to 10,000 bytes")
	}
	p := parser{tokens: pathToken().FindAllString(text, -1)}
	strict := !p.accept("lax") && p.accept("strict")
	t := p.or()
	if len(p.tokens) > 0 {
		p.fail("an operator")
	}
	if t.predicate != nil {
		t.expr = t.predicate.item
	}
	return &Path{strict, t.expr}, p.err
}

func (p *parser) fail(expected string) {
	if p.err == nil {
		place := "its end"
		if len(p.tokens) > 0 {
			place = p.tokens[0]
		}
		p.err = sqlstate.Errorf(sqlstate.SyntaxError, "the JSON path needs %s at %.100s", expected, place)
	}
	p.tokens = nil
}

func (p *parser) peek() string {
	if len(p.tokens) == 0 {
		return ""
	}
	return p.tokens[0]
}

func (p *parser) next() string {
	token := p.peek()
	p.accept(token)
	return token
}

// accept skips some tokens, if all of them come next.
func (p *parser) accept(tokens ...string) bool {
	found := slices.EqualFunc(p.tokens[:min(len(tokens), len(p.tokens))], tokens, strings.EqualFold)
	if found {
		p.tokens = p.tokens[len(tokens):]
	}
	return found
}

func (p *parser) expect(token string) {
	if !p.accept(token) {
		p.fail(token)
	}
}

func (p *parser) asExpr(t term) expr {
	if t.expr == nil {
		p.fail("a value in place of the condition")
	}
	return t.expr
}

func (p *parser) asPredicate(t term) predicate {
	if t.predicate == nil {
		p.fail("a condition")
	}
	return t.predicate
}

func (p *parser) or() term  { return p.logic("||", yes, p.and) }
func (p *parser) and() term { return p.logic("&&", no, p.condition) }

func (p *parser) logic(operator string, decisive truth, operand func() term) term {
	t := operand()
	for p.accept(operator) {
		t = term{predicate: joined(decisive, p.asPredicate(t), p.asPredicate(operand()))}
	}
	return t
}

func (p *parser) condition() term {
	if p.accept("!") {
		return term{predicate: p.asPredicate(p.primary()).not}
	}
	t := p.sum()
	switch results, compares := comparisons[p.peek()]; {
	case compares:
		p.next()
		return term{predicate: anyPair(p.asExpr(t), p.asExpr(p.sum()), comparing(results))}
	case p.accept("starts", "with"):
		return term{predicate: anyPair(p.asExpr(t), p.asExpr(p.primary()), ofStrings(strings.HasPrefix))}
	case p.accept("like_regex"):
		re := p.pattern()
		matches := func(s, _ string) bool { return re.MatchString(s) }
		return term{predicate: anyPair(p.asExpr(t), constant(`""`), ofStrings(matches))}
	case p.accept("is", "unknown"):
		return term{predicate: p.asPredicate(t).isUnknown}
	}
	return t
}

// pattern reads what follows like_regex.
func (p *parser) pattern() *regexp.Regexp {
	pattern, flags := p.name(), ""
	if p.accept("flag") {
		flags = p.name()
	}
	if strings.Contains(flags, "q") {
		pattern = regexp.QuoteMeta(pattern)
	}
	re, err := regexp.Compile("(?" + strings.ReplaceAll(flags, "q", "") + ":" + pattern + ")")
	if err != nil || strings.Trim(flags, "imsq") != "" {
		p.fail("a valid regular expression, with the flags i, m, s or q,")
	}
	return re
}

func (p *parser) sum() term     { return p.operations(p.product, "+", "-") }
func (p *parser) product() term { return p.operations(p.signed, "*", "/", "%") }

func (p *parser) operations(operand func() term, operators ...string) term {
	t := operand()
	for slices.Contains(operators, p.peek()) {
		t = term{expr: arithmetic(p.next(), p.asExpr(t), p.asExpr(operand()))}
	}
	return t
}

func (p *parser) signed() term {
	switch {
	case p.accept("-"):
		return term{expr: p.asExpr(p.signed()).mapNumbers(sqlstate.JSONNumberNotFound, decimal.Number.Neg)}
	case p.accept("+"):
		return term{expr: p.asExpr(p.signed()).mapNumbers(sqlstate.JSONNumberNotFound,
			func(n decimal.Number) decimal.Number { return n })}
	}
	t := p.primary()
	if t.expr != nil {
		t.expr = p.accessors(t.expr)
	}
	return t
}

func itself(_ *query, current string) ([]string, error) { return []string{current}, nil }

func (p *parser) primary() term {
	switch token := p.peek(); {
	case token == "(":
		return p.inParens()
	case p.accept("exists"):
		return term{predicate: p.asExpr(p.inParens()).exists}
	case p.accept("$"):
		return term{expr: func(q *query, _ string) ([]string, error) { return []string{q.root}, nil }}
	case p.filters > 0 && p.accept("@"):
		return term{expr: itself}
	case p.subscripts > 0 && p.accept("last"):
		return term{expr: func(q *query, _ string) ([]string, error) { return []string{strconv.Itoa(q.last)}, nil }}
	case strings.HasPrefix(token, "$"):
		p.tokens[0] = token[1:]
		return term{expr: variable(p.name())}
	case jsontext.Valid(token):
		return term{expr: constant(p.next())}
	}
	p.fail("a value")
	return term{}
}

func (p *parser) inParens() term {
	p.expect("(")
	t := p.or()
	p.expect(")")
	return t
}

// name reads a word or a string.
func (p *parser) name() string {
	token := p.peek()
	if strings.HasPrefix(token, `"`) && jsontext.Valid(token) {
		return jsontext.Text(p.next())
	} else if !pathWord().MatchString(token) {
		p.fail("a name or a string")
	}
	return p.next()
}

// accessors reads those that follow x.
func (p *parser) accessors(x expr) expr {
	for {
		switch {
		case p.accept(".", "**"):
			return x.then(descendants).then(p.accessors(itself).forgiven())
		case p.accept(".", "*"):
			x = x.unwrapped().then(allMembers)
		case p.accept("."):
			x = p.memberOrMethod(x)
		case p.accept("[", "*", "]"):
			x = x.then(allElements)
		case p.accept("["):
			x = x.subscripted(p.subscriptList())
		case p.accept("?"):
			p.filters++
			x = x.unwrapped().then(p.asPredicate(p.inParens()).filter)
			p.filters--
		default:
			return x
		}
	}
}

func (p *parser) memberOrMethod(x expr) expr {
	name := p.name()
	if !p.accept("(", ")") {
		return x.unwrapped().then(memberNamed(name))
	}
	x = x.withMethod(strings.ToLower(name))
	if x == nil {
		p.tokens = nil
		p.err = sqlstate.Errorf(sqlstate.FeatureNotSupported,
			"a JSON path has the methods type, size, double, abs, floor and ceiling, but not %.100s", name)
	}
	return x
}

func (p *parser) subscriptList() (all []subscript) {
	p.subscripts++
	for more := true; more; more = p.accept(",") {
		from := p.asExpr(p.sum())
		to := from
		if p.accept("to") {
			to = p.asExpr(p.sum())
		}
		all = append(all, subscript{from, to})
	}
	p.subscripts--
	p.expect("]")
	return all
}

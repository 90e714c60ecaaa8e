package syntax

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Function is what PostgreSQL's CREATE FUNCTION says beyond a macro. A body in quotes is rewritten
// to AS (query) and stored so. Its names and secrets are then tokens, as in any macro.
type Function struct {
	Returns []ResultColumn // one column without a name, unless the function returns TABLE (…)
	Strict  bool           // a NULL argument gives NULL, or no rows
	Ignored []string       // the attributes that have an effect only in PostgreSQL

	isSet  bool
	quoted int // the token of a body in quotes, or 0
}

// ResultColumn is a column that a function returns.
type ResultColumn struct {
	Name string
	Type *ast.Type // nil takes any type
}

const functionUsage = "CREATE [OR REPLACE] FUNCTION name(a TYPE [DEFAULT x], …) " +
	"RETURNS {TYPE | SETOF TYPE | TABLE (…)} {LANGUAGE sql AS 'SELECT …' | RETURN expression}"

// PositionalName returns the name that each function has for parameter i, from 0.
func PositionalName(i int) string { return "$" + strconv.Itoa(i+1) }

// definesFunction reports whether the statement is a CREATE FUNCTION in PostgreSQL's form.
func (s *Tokens) definesFunction() bool {
	if !s.is(0, "create") {
		return false
	}
	i := 1
	for s.is(i, "or", "replace", "temp", "temporary") {
		i++
	}
	if !s.is(i, "function") {
		return false
	}
	for s.isName(i) || s.kind(i) == dotToken {
		i++
	}
	after := s.mate(i) + 1
	if s.is(after, "as") && s.kind(after+1) == stringToken {
		after += 2
	}
	return s.is(after, "returns", "return", "language")
}

// namePositionalParams turns $1 into a name: it belongs to the function, and not to the statement.
func (s *Tokens) namePositionalParams() {
	for i, t := range s.all {
		if t.kind == paramToken && s.Source[t.pos] == '$' {
			s.all[i].kind = wordToken
		}
	}
}

// createFunction reads what follows FUNCTION.
func (p *parser) createFunction(m *CreateMacro) (Statement, error) {
	m.Function = &Function{}
	if _, err := parseTokens(p.Tokens, p.i, p.end, func(q *queryParser) any { return q.function(m) }); err != nil {
		return nil, err
	}
	if m.Function.quoted > 0 {
		return p.unquoteBody(m.Function.quoted)
	}
	if q := m.Query; q.Body != nil && !m.Function.isSet {
		q.Expr, q.Body = p.firstValue(q.Body), nil
	} else if q.Expr != nil && m.Function.isSet {
		at := q.Expr.Place()
		q.Expr, q.Body = nil, &ast.Query{Span: at, Body: &ast.Select{Span: at, Items: []*ast.Item{{X: q.Expr}}}}
	}
	return m, nil
}

func (p *queryParser) function(m *CreateMacro) *CreateMacro {
	p.checkLanguage()
	if p.kind(p.i+1) == dotToken {
		if !names.IsPublic(p.value(p.i)) {
			p.failWith(sqlstate.FeatureNotSupported, p.i, "leave it out", "a function belongs to no schema")
		}
		p.i += 2
	}
	p.macroName(m, functionUsage)
	p.functionParams(m)
	p.refuseStatementParams()
	if !p.acceptWords("returns") {
		p.check(p.expected("RETURNS", functionUsage))
	}
	p.functionResult(m.Function)
	p.functionAttributes(m.Function)
	p.functionBody(m)
	p.functionAttributes(m.Function)
	return m
}

// checkLanguage refuses other languages first, since no other correction would help.
func (p *queryParser) checkLanguage() {
	for i := p.i; i < p.end && !p.is(i, "return"); i = p.skip(i) {
		isClause := p.is(i, "language") && !p.is(i-1, "function", "returns", "setof")
		if isClause && i+1 < p.end && !KeywordIn(p.value(i+1), "sql") {
			p.failWith(sqlstate.FeatureNotSupported, i+1, "write one SELECT in LANGUAGE sql, or a function in Go",
				"LANGUAGE %s is not supported", p.value(i+1))
		}
	}
}

// functionParams reads ([IN] [name] type [DEFAULT x], …).
func (p *queryParser) functionParams(m *CreateMacro) {
	m.Types = map[int]*ast.Type{}
	for p.i++; !p.acceptKind(closeToken); {
		if m.Params != nil {
			p.expectKind(commaToken)
		}
		param := &ast.Named{Name: PositionalName(len(m.Params))}
		p.paramMode()
		if !p.isLoneType(p.i) {
			param.Name = p.name().Name
			if m.Param(param.Name) >= 0 {
				p.fail(p.i-1, "", "two parameters are called %s", param.Name)
			}
			p.paramMode()
		}
		if t := p.functionType(); t != nil {
			m.Types[len(m.Params)] = t
		}
		m.Params = append(m.Params, param)
		if p.startsParamDefault(p.i) {
			p.i++
			p.expr(&param.X)
		}
	}
}

func (p *queryParser) paramMode() {
	if p.is(p.i, "out", "inout", "variadic") {
		p.failWith(sqlstate.FeatureNotSupported, p.i, "RETURNS TABLE (…) names results, and a list has many values",
			"%s parameters are not supported", strings.ToUpper(p.raw(p.i)))
	}
	p.accept("in")
}

func (s *Tokens) startsParamDefault(i int) bool {
	return s.is(i, "default") || s.isOp(i, "=") || s.kind(i) == assignToken
}

// isLoneType reports whether the parameter at token i has no name.
func (s *Tokens) isLoneType(i int) bool {
	t, err := s.parseType(i)
	if err != nil {
		return false
	}
	return s.kind(t.Hi+1) == commaToken || s.kind(t.Hi+1) == closeToken || s.startsParamDefault(t.Hi+1)
}

// functionType reads the type of a parameter or a result. It returns nil for one that takes all.
func (p *queryParser) functionType() *ast.Type {
	if p.accept("anyelement", "anyarray", "anynonarray", "anyenum", "anycompatible", "anycompatiblearray", "record") {
		return nil
	}
	p.i-- // castType skips a token
	t := p.castType()
	if !p.Dialect.Rules().CatalogTypes || t.IsNested() || t.Size == 0 {
		return t
	}
	word := t.Word // PostgreSQL ignores the sizes in a signature
	if t.Domain == sqltype.Char {
		word = "VARCHAR"
	}
	unsized, err := p.Dialect.ParseType(word)
	p.check(err)
	unsized.Span = t.Span
	return unsized
}

// functionResult reads what follows RETURNS.
func (p *queryParser) functionResult(f *Function) {
	if p.is(p.i, "void", "trigger", "event_trigger") {
		p.failWith(sqlstate.FeatureNotSupported, p.i, "a function returns the result of a query",
			"RETURNS %s is not supported: there are no procedures and triggers", p.raw(p.i))
	}
	if !p.accept("table") {
		f.isSet = p.accept("setof")
		f.Returns = []ResultColumn{{Type: p.functionType()}}
		return
	}
	f.isSet = true
	p.expectKind(openToken)
	p.each(func() { f.Returns = append(f.Returns, ResultColumn{p.name().Name, p.functionType()}) })
	p.expectKind(closeToken)
}

// harmlessAttributes are defaults, or advice for PostgreSQL's planner.
var harmlessAttributes = []string{
	"immutable", "stable", "volatile", "leakproof", "not leakproof", "called on null input", "external",
	"security invoker", "parallel safe", "parallel restricted", "parallel unsafe",
}

func (p *queryParser) functionAttributes(f *Function) {
	for {
		switch lo := p.i; {
		case p.accept("strict"), p.acceptPhrase("returns null on null input"):
			f.Strict = true
		case p.accept("language"):
			if !p.acceptKind(stringToken) {
				p.name()
			}
		case p.accept("cost", "rows"):
			p.expectKind(numberToken)
		case p.acceptPhrase("security definer"):
			f.Ignored = append(f.Ignored, "SECURITY DEFINER")
		case p.accept("set"):
			p.qualified()
			f.Ignored = append(f.Ignored, p.between(lo, p.i))
			for more := true; more; more = p.kind(p.i) == commaToken {
				p.i = min(p.i+2, p.end) // TO, =, FROM or a comma, and a value
			}
		case !slices.ContainsFunc(harmlessAttributes, p.acceptPhrase):
			return
		}
	}
}

func (p *queryParser) functionBody(m *CreateMacro) {
	switch {
	case p.accept("return"):
		p.expr(&m.Query.Expr)
	case !p.accept("as"):
		p.check(p.expected("AS or RETURN", functionUsage))
	case p.acceptKind(stringToken):
		m.Function.quoted = p.i - 1
	case p.kind(p.i) == openToken:
		m.Query.Body = p.inParens()
	default:
		p.fail(p.i, "$$ is a quote in the dialects duckdb and postgres", "expected the body of the function in quotes")
	}
}

// unquoteBody parses the statement with the query of the string at token at in its place.
func (p *parser) unquoteBody(at int) (Statement, error) {
	body, err := scan(p.value(at), Limits{}, p.Dialect, p.escapes)
	if e := (*Error)(nil); errors.As(err, &e) {
		return nil, p.CodedErrorf(e.Code, at, e.Hint, "%s", e.Msg)
	}
	end := len(body.all) - 1
	for body.kind(end-1) == semiToken {
		end--
	}
	isQuery := body.startsQuery(0) || body.kind(0) == openToken
	if !isQuery || slices.ContainsFunc(body.all[:end], func(t token) bool { return t.kind == semiToken }) {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, at, "", "the body of a function must be one query")
	}
	return p.parseRewritten(p.Source[:p.Pos(at)] + "(" + body.between(0, end) + ")" + p.Source[p.token(at).end:])
}

// firstValue returns an expression for the value in the first row of q. It avoids a subquery where
// it can, since that is slower, and cannot stand in a CHECK or a lambda.
func (s *Tokens) firstValue(q *ast.Query) ast.Expr {
	if x := s.loneExpr(q); x != nil {
		return x
	}
	if q.Limit != nil {
		q = selectAll(&ast.Source{Span: q.Span, Of: q})
	}
	q.Limit = &ast.Limit{Rows: &ast.Literal{Span: q.Span, Kind: ast.Number, Text: "1"}}
	return &ast.Subquery{Span: q.Span, Query: q}
}

// loneExpr returns x if q is no more than SELECT x, and x has one value. Otherwise it returns nil.
func (s *Tokens) loneExpr(q *ast.Query) ast.Expr {
	sel, ok := q.Body.(*ast.Select)
	if !ok || len(sel.Items) != 1 || q.With != nil {
		return nil
	}
	item := sel.Items[0]
	last := item.X.Place().Hi
	if item.Alias != nil {
		last = item.Alias.Hi
	}
	isLone := sel.From == nil && sel.Top == nil && s.kind(last+1) == closeToken
	ast.Walk(item.X, func(n ast.Node) {
		if c, ok := n.(*ast.Call); ok && s.needsSelect(c) {
			isLone = false
		}
	})
	if !isLone {
		return nil
	}
	return item.X
}

// needsSelect reports whether a call acts on the rows of the SELECT in which it stands.
func (s *Tokens) needsSelect(c *ast.Call) bool {
	makesRows := func(part string) bool { return strings.Contains(c.Name, part) }
	return c.Over != nil || s.functions.IsAggregate(c) || slices.ContainsFunc(rowMakers, makesRows)
}

// rowMakers are parts of the names of the functions that return rows in a SELECT list.
var rowMakers = []string{
	"UNNEST", "GENERATE_S", "_TO_TABLE", "REGEXP_MATCHES", "_ELEMENTS", "_OBJECT_KEYS", "_EACH", "_PATH_QUERY",
}

// signature reads the parameters after the name in DROP FUNCTION, or returns nil if there are none.
func (p *parser) signature() (*CreateMacro, error) {
	if p.kind(p.i) != openToken {
		return nil, nil
	}
	lo := p.i
	p.i = p.skip(lo)
	return parseTokens(p.Tokens, lo, p.i, func(q *queryParser) *CreateMacro {
		m := &CreateMacro{}
		q.functionParams(m)
		return m
	})
}

// HasSignature reports whether m has the parameters of other, as far as m declares their types.
func (m *CreateMacro) HasSignature(other *CreateMacro) bool {
	for i, t := range m.Types {
		if o := other.Types[i]; o == nil || o.Type != t.Type {
			return false
		}
	}
	return len(m.Params) == len(other.Params)
}

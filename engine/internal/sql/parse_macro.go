package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/names"
)

// CreateMacro is CREATE [OR REPLACE] MACRO name(a, b := default) AS expression, or AS TABLE query.
// The macro is stored as a view with the name MacroName and the text Query.ViewText.
type CreateMacro struct {
	Name                            Ref
	Replace, IfNotExists, Temporary bool
	Query                           *Query // all of the statement; it has a body if the macro is a table

	params []*ast.Named      // X is the default, or nil
	types  map[int]*ast.Type // the type of each parameter that has one
	expr   ast.Expr
	next   *CreateMacro // an overload with another number of parameters, or nil
}

// Properties implements Statement.
func (*CreateMacro) Properties() Properties { return writer("CREATE MACRO") }

// MacroName returns the name of a macro in the catalogue.
func MacroName(name string) string { return names.Macro.Of(strings.ToLower(name)) }

const macroUsage = "CREATE [OR REPLACE] MACRO name(a, b := default) AS expression, or … AS TABLE SELECT …"

// createMacro reads what follows MACRO.
func (p *queryParser) createMacro(m *CreateMacro) *CreateMacro {
	p.inMacro, m.IfNotExists, m.Query = true, p.acceptWords("if", "not", "exists"), &Query{tokens: p.tokens, hi: p.end}
	if p.kind(p.i) != word || p.kind(p.i+1) != open {
		p.check(p.expected("a name and parameters in parentheses", macroUsage))
	}
	m.Name = Ref{Name: p.value(p.i), Pos: p.pos(p.i)}
	if name := p.upper(); !p.functions.IsFreeForMacro(name) {
		p.fail(p.i-1, "give the macro another name", "%s is a function or keyword of SQL", name)
	}
	p.macroOverload(m)
	counts := map[int]bool{len(m.params): true}
	for last := m; p.dialect.Rules().shorthands && p.kind(p.i+1) == open && p.acceptKind(comma); last = last.next {
		at, o := p.i, &CreateMacro{Name: m.Name, Query: &Query{tokens: p.tokens, hi: p.end}}
		p.macroOverload(o)
		if counts[len(o.params)] || (o.expr == nil) != (m.expr == nil) {
			p.fail(at, "", "the overloads of a macro need different numbers of parameters, and all or none are tables")
		}
		counts[len(o.params)], last.next = true, o
	}
	return m
}

// overload returns the one with the fewest parameters that takes n arguments, or else m.
func (m *CreateMacro) overload(n int) *CreateMacro {
	best := m
	for o := m.next; o != nil; o = o.next {
		if len(o.params) >= n && (len(best.params) < n || len(o.params) < len(best.params)) {
			best = o
		}
	}
	return best
}

// macroOverload reads parameters and a body.
func (p *queryParser) macroOverload(m *CreateMacro) {
	m.types = map[int]*ast.Type{}
	for p.i++; !p.acceptKind(closed); {
		if m.params != nil {
			p.expectKind(comma)
		}
		name := p.name()
		if m.param(name.Name) >= 0 {
			p.fail(name.Lo, "", "two parameters are called %s", name.Name)
		}
		m.params = append(m.params, &ast.Named{Name: name.Name})
		if p.kind(p.i) == word && p.dialect.Rules().shorthands {
			p.i-- // castType skips a token
			m.types[len(m.params)-1] = p.castType()
		}
		if p.acceptKind(assign) {
			p.expr(&m.params[len(m.params)-1].X)
		}
	}
	if i := slices.IndexFunc(p.toks, func(t token) bool { return t.kind == param }); i >= 0 {
		p.fail(i, "", "a macro cannot have the parameters of a statement")
	}
	p.expectWord("as")
	if p.acceptWords("table") {
		m.Query.body = p.query()
	} else {
		p.expr(&m.expr)
	}
}

func (m *CreateMacro) param(name string) int {
	return slices.IndexFunc(m.params, func(p *ast.Named) bool { return strings.EqualFold(p.Name, name) })
}

// Usage returns the name and the parameters of m as they were written.
func (m *CreateMacro) Usage() string {
	first := slices.IndexFunc(m.Query.toks, func(t token) bool { return t.kind == open })
	return m.Query.between(first-1, m.Query.mate(first)+1)
}

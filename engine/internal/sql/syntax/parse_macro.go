package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/tables/names"
)

// CreateMacro is CREATE [OR REPLACE] MACRO name(a, b := default) AS expression, or AS TABLE query.
// The macro is stored as a view with the name MacroName and the text Query.ViewText.
type CreateMacro struct {
	Name                            Ref
	Replace, IfNotExists, Temporary bool
	Query                           *Query // the whole statement, with a Body for a table and else an Expr

	Params []*ast.Named      // X is the default, or nil
	Types  map[int]*ast.Type // the type of each parameter that has one
	Next   *CreateMacro      // an overload with another number of parameters, or nil

	Function *Function // nil unless the statement has the form of PostgreSQL
}

// Properties implements Statement.
func (m *CreateMacro) Properties() Properties {
	if m.Function != nil {
		return writer("CREATE FUNCTION")
	}
	return writer("CREATE MACRO")
}

// MacroName returns the name of a macro in the catalogue.
func MacroName(name string) string { return names.Macro.Of(strings.ToLower(name)) }

const macroUsage = "CREATE [OR REPLACE] MACRO name(a, b := default) AS expression, or … AS TABLE SELECT …"

// createMacro reads what follows MACRO.
func (p *queryParser) createMacro(m *CreateMacro) *CreateMacro {
	p.macroName(m, macroUsage)
	p.macroOverload(m)
	counts := map[int]bool{len(m.Params): true}
	for last := m; p.Dialect.Rules().shorthands && p.kind(p.i+1) == openToken && p.acceptKind(commaToken); last = last.Next {
		at, o := p.i, &CreateMacro{Name: m.Name, Query: &Query{Tokens: p.Tokens, Hi: p.end}}
		p.macroOverload(o)
		if counts[len(o.Params)] {
			p.fail(at, "", "the overloads of a macro need different numbers of parameters")
		}
		counts[len(o.Params)], last.Next = true, o
	}
	return m
}

// macroName reads [IF NOT EXISTS] name.
func (p *queryParser) macroName(m *CreateMacro, usage string) {
	p.inMacro, m.IfNotExists = true, p.acceptWords("if", "not", "exists")
	m.Query = &Query{Tokens: p.Tokens, Hi: p.end}
	if p.kind(p.i) != wordToken || p.kind(p.i+1) != openToken {
		p.check(p.expected("a name and parameters in parentheses", usage))
	}
	m.Name = Ref{Name: p.value(p.i), Pos: p.Pos(p.i)}
	if name := p.upper(); !p.functions.IsFreeForMacro(name) {
		p.fail(p.i-1, "give the macro another name", "%s is a function or keyword of SQL", name)
	}
}

func (p *queryParser) refuseStatementParams() {
	if i := slices.IndexFunc(p.all, func(t token) bool { return t.kind == paramToken }); i >= 0 {
		p.fail(i, "", "a macro cannot have the parameters of a statement")
	}
}

// Overload returns the one with the fewest parameters that takes n arguments, or else m.
func (m *CreateMacro) Overload(n int) *CreateMacro {
	best := m
	for o := m.Next; o != nil; o = o.Next {
		if len(o.Params) >= n && (len(best.Params) < n || len(o.Params) < len(best.Params)) {
			best = o
		}
	}
	return best
}

// macroOverload reads parameters and a body.
func (p *queryParser) macroOverload(m *CreateMacro) {
	m.Types = map[int]*ast.Type{}
	for p.i++; !p.acceptKind(closeToken); {
		if m.Params != nil {
			p.expectKind(commaToken)
		}
		name := p.name()
		if m.Param(name.Name) >= 0 {
			p.fail(name.Lo, "", "two parameters are called %s", name.Name)
		}
		m.Params = append(m.Params, &ast.Named{Name: name.Name})
		if p.kind(p.i) == wordToken && p.Dialect.Rules().shorthands {
			p.i-- // castType skips a token
			m.Types[len(m.Params)-1] = p.castType()
		}
		if p.acceptKind(assignToken) {
			p.expr(&m.Params[len(m.Params)-1].X)
		}
	}
	p.refuseStatementParams()
	p.expectWord("as")
	if p.acceptWords("table") {
		m.Query.Body = p.query()
	} else {
		p.expr(&m.Query.Expr)
	}
}

// Param returns the position of the parameter with a name, or -1.
func (m *CreateMacro) Param(name string) int {
	return slices.IndexFunc(m.Params, func(p *ast.Named) bool { return strings.EqualFold(p.Name, name) })
}

// ParamNames returns the names of the parameters.
func (m *CreateMacro) ParamNames() (all []string) {
	for _, p := range m.Params {
		all = append(all, p.Name)
	}
	return all
}

// Usage returns the name and the parameters of m as they were written.
func (m *CreateMacro) Usage() string {
	first := slices.IndexFunc(m.Query.all, func(t token) bool { return t.kind == openToken })
	return m.Query.between(first-1, m.Query.mate(first)+1)
}

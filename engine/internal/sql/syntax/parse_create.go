package syntax

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const createUsage = "CREATE [OR REPLACE] TABLE t AS SELECT …, CREATE TABLE t (name TYPE, …), or CREATE [OR REPLACE] VIEW v AS SELECT …"

// notCreated says what to do instead of creating what eau2 does not have.
var notCreated = map[string]string{
	"database": directories,
}

func (p *parser) create() (Statement, error) {
	st := &CreateTableAs{}
	if p.accept("or") {
		if !p.accept("replace") {
			return nil, p.expected("REPLACE", createUsage)
		}
		st.Replace = true
	}
	p.accept("global", "local", "unlogged")
	st.Temporary = p.accept("temporary", "temp")
	if p.accept("macro", "function") {
		return parseTokens(p.Tokens, p.i, p.end, func(q *queryParser) Statement {
			return q.createMacro(&CreateMacro{Replace: st.Replace, Temporary: st.Temporary})
		})
	}
	switch {
	case p.acceptWords("unique", "index"):
		return p.createIndex(true)
	case p.accept("schema"):
		return p.createSchema()
	case p.accept("sequence"):
		return p.createSequence(st.Replace, st.Temporary)
	case p.accept("type"):
		return p.createType()
	case p.accept("extension"):
		return p.createExtension()
	}
	if hint := notCreated[strings.ToLower(p.value(p.i))]; hint != "" && p.i < p.end {
		return nil, withOption(p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, hint, "CREATE %s is not supported", strings.ToUpper(p.raw(p.i))), p.raw(p.i))
	}
	if p.is(p.i, "index") && p.next(p.i, "on") < p.end {
		p.i++
		stored, _ := p.createIndex(false) // one that is not understood is not stored
		return &NoOp{What: "CREATE INDEX", Why: "queries skip the parts of a table that cannot match, without an index", IfStrict: stored}, nil
	}
	view := p.accept("view")
	if !view && !p.accept("table") {
		return nil, p.expected(objectWords, createUsage)
	}
	if !st.Replace && (!view || p.is(p.i+1, "not")) && p.accept("if") {
		if !p.accept("not") || !p.accept("exists") {
			return nil, p.expected("IF NOT EXISTS", createUsage)
		}
		st.IfNotExists = true
	}
	var err error
	if st.Name, err = p.table(createUsage); err != nil {
		return nil, err
	}
	if view {
		return p.createView(st)
	}
	if p.is(p.i, "like") {
		return nil, p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "write CREATE TABLE "+p.raw(p.i-1)+" AS SELECT * FROM "+p.rest(p.i+1)+" LIMIT 0", "CREATE TABLE … LIKE is not supported")
	}
	if p.i < p.end && p.kind(p.i) == openToken && !p.startsQuery(p.i+1) && p.kind(p.i+1) != openToken && !p.startsColumnNames(p.i) {
		return p.createEmpty(st)
	}
	if st.Query, err = p.definingQuery(true); err != nil {
		return nil, err
	}
	return st, nil
}

// startsColumnNames reports whether the (a, b) of (a, b) AS SELECT … opens at token i.
func (s *Tokens) startsColumnNames(i int) bool {
	next := s.kind(i + 2)
	return s.kind(i) == openToken && (next == commaToken || next == closeToken) && s.is(s.mate(i)+1, "as")
}

// definingQuery reads [(column, …)] AS SELECT … after the name of a new table or view.
func (p *parser) definingQuery(optionalAs bool) (*Query, error) {
	name := &ast.Name{Span: ast.Span{Lo: p.i - 1, Hi: p.i - 1}, Name: p.value(p.i - 1)}
	var columns []*ast.Name
	if p.startsColumnNames(p.i) {
		var err error
		if columns, err = parseTokens(p.Tokens, p.i, p.skip(p.i), (*queryParser).columnNames); err != nil {
			return nil, err
		}
		p.i = p.skip(p.i)
	}
	if !p.accept("as") && (!optionalAs || !p.startsQuery(p.i)) {
		return nil, p.expected("AS SELECT", createUsage)
	}
	q, err := p.query(createUsage)
	if err != nil {
		return nil, err
	}
	q.UniqueNames = true
	if columns != nil {
		q.renamed = &ast.Source{Span: q.Body.Span, Of: q.Body, Alias: name, Columns: columns}
		q.Body = selectAll(q.renamed)
	}
	return q, nil
}

// createView reads what follows the name of a view. head has what was read before.
func (p *parser) createView(head *CreateTableAs) (Statement, error) {
	q, err := p.definingQuery(false)
	if err != nil {
		return nil, err
	}
	for i := q.Lo; i < q.Hi; i++ {
		if p.kind(i) == paramToken {
			return nil, p.Errorf(i, "a macro takes arguments", "a view cannot have parameters")
		}
	}
	return &CreateView{Name: head.Name, Replace: head.Replace, IfNotExists: head.IfNotExists, Temporary: head.Temporary, Query: q}, nil
}

// createEmpty reads the columns, constraints and options of CREATE TABLE.
func (p *parser) createEmpty(as *CreateTableAs) (_ Statement, err error) {
	st := &CreateTable{Name: as.Name, IfNotExists: as.IfNotExists, Replace: as.Replace, Temporary: as.Temporary}
	seen := map[string]bool{}
	var keys, options []Alteration
	for p.i++; ; {
		if p.startsKey(p.i) {
			keys = append(keys, p.constraint(Ref{}))
		} else {
			at := p.i
			c, err := p.newColumn(createUsage)
			if err != nil {
				return nil, err
			}
			if seen[c.Name.Name] {
				return nil, p.CodedErrorf(sqlstate.DuplicateColumn, at, "", "two columns are called %s", c.Name.Name)
			}
			seen[c.Name.Name] = true
			st.Parts = append(st.Parts, c)
		}
		if p.acceptKind(closeToken) {
			break
		}
		if !p.acceptKind(commaToken) {
			return nil, p.expected(", or ) in the list of columns", createUsage)
		}
		if p.Dialect.Rules().shorthands && p.acceptKind(closeToken) {
			break
		}
	}
	if p.accept("with") {
		if options, err = p.tableOptions(false, createUsage); err != nil {
			return nil, err
		}
	}
	p.acceptPhrase("on commit preserve rows")
	st.Parts = slices.Concat(st.Parts, keys, options)
	return p.finish(st, createUsage)
}

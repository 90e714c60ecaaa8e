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
	"database":  directories,
	"trigger":   "let your program make both changes, in one transaction",
	"procedure": "a function or a macro can name a query, and a script can hold changes",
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
		m := &CreateMacro{Replace: st.Replace, Temporary: st.Temporary}
		if p.definesFunction() {
			return p.createFunction(m)
		}
		return parseTokens(p.Tokens, p.i, p.end, func(q *queryParser) Statement { return q.createMacro(m) })
	}
	switch {
	case p.acceptWords("unique", "index"):
		return p.createIndex(true)
	case p.accept("schema"):
		return p.createSchema()
	case p.accept("sequence"):
		return p.createSequence(st.Replace, st.Temporary)
	case p.accept("type", "domain"):
		return p.createType(st.Replace)
	case p.is(p.i+1, "trigger") && p.accept("constraint", "event"): // notCreated refuses it
	case p.acceptWords("materialized", "view"):
		return p.createMaterializedView(st)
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
	startsQuery := p.startsQuery(p.i+1) || p.kind(p.i+1) == openToken || p.startsColumnNames(p.i)
	if p.is(p.i, "like") || p.kind(p.i) == openToken && !startsQuery {
		return p.createEmpty(st)
	}
	return p.createAs(st)
}

// startsColumnNames reports whether the (a, b) of (a, b) … AS SELECT … opens at token i.
func (s *Tokens) startsColumnNames(i int) bool {
	isName := s.kind(i+2) == commaToken || s.kind(i+2) == closeToken
	return s.kind(i) == openToken && isName && s.is(s.next(i, "as"), "as")
}

// definingQuery reads [(column, …)] AS SELECT … after the name of a new table or view. clauses
// reads what may come before AS.
func (p *parser) definingQuery(optionalAs bool, clauses func() error) (*Query, error) {
	name := &ast.Name{Span: ast.Span{Lo: p.i - 1, Hi: p.i - 1}, Name: p.value(p.i - 1)}
	var columns []*ast.Name
	if p.startsColumnNames(p.i) {
		var err error
		if columns, err = parseTokens(p.Tokens, p.i, p.skip(p.i), (*queryParser).columnNames); err != nil {
			return nil, err
		}
		p.i = p.skip(p.i)
	}
	if err := clauses(); err != nil {
		return nil, err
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
	q, err := p.viewQuery(func() error {
		if p.is(p.i, "with") && p.kind(p.i+1) == openToken {
			return p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "",
				"a view has no options: it has the rights of its owner, and is no security barrier")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return &CreateView{Name: head.Name, Replace: head.Replace, IfNotExists: head.IfNotExists, Temporary: head.Temporary, Query: q}, nil
}

// viewQuery is definingQuery for a query that is stored.
func (p *parser) viewQuery(clauses func() error) (*Query, error) {
	q, err := p.definingQuery(false, clauses)
	if err != nil {
		return nil, err
	}
	for i := q.Lo; i < q.Hi; i++ {
		if p.kind(i) == paramToken {
			return nil, p.Errorf(i, "a macro takes arguments", "a view cannot have parameters")
		}
	}
	return q, nil
}

// createEmpty reads the columns, constraints and options of CREATE TABLE.
func (p *parser) createEmpty(as *CreateTableAs) (_ Statement, err error) {
	st := &CreateTable{Name: as.Name, IfNotExists: as.IfNotExists, Replace: as.Replace, Temporary: as.Temporary}
	if st.Parts, err = p.tableElements(); err != nil {
		return nil, err
	}
	err = p.tableClauses(&st.Parts, func() error {
		if !p.accept("with") {
			return nil
		}
		options, err := p.tableOptions(false, createUsage)
		st.Parts = append(st.Parts, options...)
		return err
	})
	if err != nil {
		return nil, err
	}
	if st.OnCommit, err = p.onCommit(&st.Name, st.Temporary); err != nil {
		return nil, err
	}
	return p.finish(st, createUsage)
}

// tableElements reads the list of CREATE TABLE, and returns the columns before the constraints.
func (p *parser) tableElements() (_ []Alteration, err error) {
	if !p.acceptKind(openToken) { // MySQL's CREATE TABLE t LIKE other
		like, err := p.likeTable(includingAll)
		return []Alteration{like}, err
	}
	var columns, keys []Alteration
	for {
		var a Alteration
		switch {
		case p.startsKey(p.i):
			keys = append(keys, p.constraint(Ref{}))
		case p.startsLikeTable(p.i):
			a, err = p.likeTable(0)
			columns = append(columns, a)
		default:
			a, err = p.newColumn(createUsage)
			columns = append(columns, a)
		}
		if err != nil {
			return nil, err
		}
		more := p.acceptKind(commaToken)
		if (!more || p.Dialect.Rules().shorthands) && p.acceptKind(closeToken) {
			return slices.Concat(columns, keys), nil
		} else if !more {
			return nil, p.expected(", or ) in the list of columns", createUsage)
		}
	}
}

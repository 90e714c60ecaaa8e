package syntax

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const insertUsage = "INSERT INTO t [(column, …)] VALUES (…), …, or INSERT INTO t [(column, …)] SELECT …"

func (p *queryParser) insert(c *Change) {
	conflict := p.orConflict()
	p.require("INTO", insertUsage)
	p.accept("table")
	p.target(c, insertUsage)
	in := &ast.Insert{}
	by := p.i
	in.ByName = p.byName()
	if !p.startsQuery(p.i+1) && p.kind(p.i+1) != openToken {
		in.Columns = p.columnNames()
	}
	in.Overriding = p.acceptWords("overriding", "system", "value")
	switch {
	case p.accept("values", "value"):
		in.Rows = p.rows()
	case p.i < p.end && (p.startsQuery(p.i) || p.kind(p.i) == openToken):
		p.upTo(p.conflictClause(), func() { in.Query = p.query() })
	case in.Columns != nil || !p.acceptWords("default", "values"):
		p.check(p.expected("SELECT", insertUsage))
	}
	if in.ByName && (in.Columns != nil || in.Query == nil) {
		p.failWith(sqlstate.SyntaxError, by, "", "BY NAME takes the names of the columns from a SELECT, so it has no column list or VALUES")
	}
	in.Subqueries = slices.ContainsFunc(in.Rows, p.hasSubquery)
	c.Verb, c.Appends, c.constant, c.Body = "inserted", true, in.Query == nil && !in.Subqueries, in
	p.onConflict(c, in, conflict)
	if in.Query == nil && p.i < p.end && !p.is(p.i, "returning") {
		p.check(p.expected("the end of the statement", insertUsage))
	}
}

// hasSubquery reports whether one is written in a row of VALUES.
func (p *queryParser) hasSubquery(r ast.InsertedRow) bool {
	for i := r.At + 1; r.Exprs != nil && i < p.mate(r.At); i++ {
		if p.kind(i) == openToken && (p.startsQuery(i+1) || p.startsInspection(i+1)) {
			return true
		}
	}
	return false
}

// byName reads BY NAME or BY POSITION, which is the default, and reports whether it is the former.
func (p *queryParser) byName() bool {
	return !p.acceptWords("by", "position") && p.acceptWords("by", "name")
}

// rows reads the rows of INSERT … VALUES.
func (p *queryParser) rows() (rows []ast.InsertedRow) {
	for more := true; more; more = p.acceptKind(commaToken) {
		if p.i >= p.end || p.kind(p.i) != openToken {
			if rows != nil && p.Dialect.Rules().shorthands {
				break
			}
			p.check(p.expected("( before the values of a row", insertUsage))
		}
		r, end := ast.InsertedRow{At: p.i}, p.mate(p.i)
		if end == p.i+1 || !p.constants(p.i) { // the limits of a query apply to each row
			parsed, err := parseTokens(p.Tokens, p.i, end+1, (*queryParser).row)
			p.check(err)
			r.Exprs = parsed.Items
		}
		rows, p.i = append(rows, r), end+1
	}
	return rows
}

package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

const insertUsage = "INSERT INTO t [(column, …)] VALUES (…), …, or INSERT INTO t [(column, …)] SELECT …"

// insert is an INSERT. With neither rows nor a query, it has DEFAULT VALUES.
type insert struct {
	columns    []*ast.Name // to which the values belong; none means all columns of the table
	byName     bool        // the columns are those that have the names of the query's
	overriding bool        // OVERRIDING SYSTEM VALUE
	rows       []row
	query      *ast.Query
}

// row is a row of VALUES: the token of its parenthesis, and its expressions, or nil if it has only
// constants.
type row struct {
	at    int
	exprs []ast.Expr
}

func (p *queryParser) insert(c *Change) {
	conflict := p.orConflict()
	p.require("INTO", insertUsage)
	p.accept("table")
	p.target(c, insertUsage)
	in := &insert{}
	by := p.i
	in.byName = p.byName()
	if !p.startsQuery(p.i+1) && p.kind(p.i+1) != open {
		in.columns = p.columnNames()
	}
	in.overriding = p.acceptWords("overriding", "system", "value")
	switch {
	case p.accept("values", "value"):
		in.rows = p.rows()
	case p.i < p.end && (p.startsQuery(p.i) || p.kind(p.i) == open):
		p.upTo(p.conflictClause(), func() { in.query = p.query() })
	case in.columns != nil || !p.acceptWords("default", "values"):
		p.check(p.expected("SELECT", insertUsage))
	}
	if in.byName && (in.columns != nil || in.query == nil) {
		p.fail(by, "", "BY NAME takes the names of the columns from a SELECT, so it has no column list or VALUES")
	}
	c.Verb, c.Appends, c.constant, c.action = "inserted", true, in.query == nil, in.bind
	p.onConflict(c, in, conflict)
	if in.query == nil && p.i < p.end && !p.is(p.i, "returning") {
		p.check(p.expected("the end of the statement", insertUsage))
	}
}

// byName reads BY NAME or BY POSITION, which is the default, and reports whether it is the former.
func (p *queryParser) byName() bool {
	return !p.acceptWords("by", "position") && p.acceptWords("by", "name")
}

// rows reads the rows of INSERT … VALUES.
func (p *queryParser) rows() (rows []row) {
	for more := true; more; more = p.acceptKind(comma) {
		if p.i >= p.end || p.kind(p.i) != open {
			p.check(p.expected("( before the values of a row", insertUsage))
		}
		r, end := row{at: p.i}, p.mate(p.i)
		if end == p.i+1 || !p.constants(p.i) { // the limits of a query apply to each row
			parsed, err := parseTokens(p.tokens, p.i, end+1, (*queryParser).row)
			p.check(err)
			r.exprs = parsed.Items
		}
		rows, p.i = append(rows, r), end+1
	}
	return rows
}

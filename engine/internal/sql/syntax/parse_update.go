package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/tables/names"
)

const (
	deleteUsage   = "DELETE FROM t [USING tables] [WHERE condition] [RETURNING …]"
	updateUsage   = "UPDATE t SET column = value, … [FROM tables] [WHERE condition] [RETURNING …]"
	truncateUsage = "TRUNCATE [TABLE] t, …"
)

// startsChange reports whether token i is the first word of a Change.
func (s *Tokens) startsChange(i int) bool {
	return s.is(i, "insert", "replace", "update", "delete", "merge")
}

// isChange reports whether a Change begins at token i, or after the WITH there.
func (p *parser) isChange(i int) bool {
	if p.is(i, "with") {
		for i < p.end && (p.kind(i-1) != closeToken || p.kind(i) == commaToken || p.is(i, "as")) {
			i = p.skip(i)
		}
	}
	return p.startsChange(i)
}

// change reads the rest of the statement, for which isChange holds.
func (p *parser) change() (*Change, error) {
	c := &Change{query: &Query{Tokens: p.Tokens, Lo: p.i, Hi: p.end}}
	return parseTokens(p.Tokens, p.i, p.end, func(p *queryParser) *Change {
		if p.accept("with") {
			p.withClause()
		}
		switch c.Kind = p.upper(); c.Kind {
		case "INSERT", "REPLACE":
			c.Kind = "INSERT"
			p.insert(c)
		case "MERGE":
			p.merge(c)
		case "UPDATE":
			p.update(c)
		default:
			p.delete(c)
		}
		if p.accept("returning") {
			c.Returning, c.All = p.items(), false
		}
		return c
	})
}

// targetName reads the name of a table that a statement changes.
func (p *parser) targetName(usage string) (Ref, error) {
	if p.i < p.end && p.kind(p.i) == stringToken {
		return Ref{}, p.Errorf(p.i, "", "a file cannot be changed, only a table")
	}
	return p.table(usage)
}

// target reads the table of c and its alias, which needs AS in an INSERT.
func (p *queryParser) target(c *Change, usage string) {
	var err error
	c.Table, err = p.targetName(usage)
	p.check(err)
	c.At, c.Alias = p.i-1, names.Own(c.Table.Name)
	if p.is(p.i, "as") || c.Kind != "INSERT" && !p.is(p.i, "set", "using", "returning") {
		if alias := p.alias(); alias != nil {
			c.Alias = alias.Name
		}
	}
}

// require skips the next token, which must be the given word.
func (p *queryParser) require(word, usage string) {
	if !p.accept(word) {
		p.check(p.expected(word, usage))
	}
}

func (p *queryParser) delete(c *Change) {
	p.require("FROM", deleteUsage)
	p.target(c, deleteUsage)
	c.Verb, c.All = "deleted", p.i == p.end
	c.Body = p.matches(&ast.Update{}, "using")
}

func (p *queryParser) update(c *Change) {
	p.target(c, updateUsage)
	c.Verb, c.Body = "updated", p.matches(&ast.Update{Set: p.assignments(updateUsage)}, "from")
}

// matches reads the clauses that choose the rows of u. The word from precedes other tables.
func (p *queryParser) matches(u *ast.Update, from string) *ast.Update {
	if p.accept(from) {
		u.Join = p.newJoin(nil)
		u.Join.Right = p.from()
	}
	if p.accept("where") {
		p.expr(&u.Where)
	}
	at := p.i
	u.Order, u.Limit = p.orderBy(), p.limit()
	if p.i > at && u.Join != nil {
		p.fail(at, "", "ORDER BY and LIMIT are not allowed with other tables")
	}
	return u
}

// assignments reads SET a = x, (b, c) = (y, z), ….
func (p *queryParser) assignments(usage string) *ast.Assignments {
	a := &ast.Assignments{}
	p.require("SET", usage)
	p.each(func() {
		columns := p.columnNames()
		several := columns != nil
		if !several {
			columns = []*ast.Name{p.qualified()}
			p.assignedPath(a, columns[0])
		}
		a.Columns = append(a.Columns, columns...)
		if !p.isOp(p.i, "=") {
			p.check(p.expected("=", usage))
		}
		p.i++
		if !several {
			p.appendExpr(&a.Values)
			return
		}
		p.accept("row")
		at := p.i
		if !p.isQuery(at, true) && p.acceptKind(openToken) {
			p.exprs(&a.Values)
			p.expectKind(closeToken)
		}
		if len(a.Values) != len(a.Columns) {
			p.fail(at, "", "expected %s in parentheses", Count(len(columns), "value"))
		}
	})
	return a
}

// Truncate is TRUNCATE [TABLE] t, …, which deletes all rows.
type Truncate struct {
	Tables  []Ref
	Restart bool // RESTART IDENTITY
	Cascade bool
}

// Properties implements Statement.
func (*Truncate) Properties() Properties {
	return Properties{Kind: "TRUNCATE", RetryOnConflict: true}
}

func (p *parser) truncate() (_ Statement, err error) {
	st := &Truncate{}
	if st.Tables, err = p.tableList(p.targetName, truncateUsage); err != nil {
		return nil, err
	}
	if p.is(p.i, "restart", "continue") && p.is(p.i+1, "identity") {
		st.Restart, p.i = p.is(p.i, "restart"), p.i+2
	}
	st.Cascade = p.cascade()
	return p.finish(st, truncateUsage)
}

// tableList reads [TABLE] t, …, each name with read.
func (p *parser) tableList(read func(usage string) (Ref, error), usage string) (tables []Ref, err error) {
	p.accept("table")
	for more := true; more; more = p.acceptKind(commaToken) {
		t, err := read(usage)
		if err != nil {
			return nil, err
		}
		tables = append(tables, t)
	}
	return tables, nil
}

// assignedPath reads the subscripts that may follow a column in SET.
func (p *queryParser) assignedPath(a *ast.Assignments, column *ast.Name) {
	if p.kind(p.i) != bracketToken {
		return
	}
	steps := &ast.List{}
	for lo := p.i; p.acceptKind(bracketToken); steps.Span = p.span(lo) {
		p.appendExpr(&steps.Items)
		p.expectKind(closeToken)
	}
	if a.Paths == nil {
		a.Paths = map[*ast.Name]*ast.List{}
	}
	a.Paths[column] = steps
}

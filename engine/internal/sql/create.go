package sql

import (
	"slices"
	"strings"
)

const createUsage = "CREATE [OR REPLACE] TABLE t AS SELECT …, CREATE TABLE t (name TYPE, …), or CREATE [OR REPLACE] VIEW v AS SELECT …"

// notCreated says what to do instead of creating what eau2 does not have.
var notCreated = map[string]string{
	"database": directories,
	"schema":   directories,
	"sequence": "write GENERATE_SERIES(1, n) in FROM",
}

func (p *parser) create() (Statement, error) {
	st := &CreateTableAs{}
	if p.accept("or") {
		if !p.accept("replace") {
			return nil, p.expected("REPLACE", createUsage)
		}
		st.Replace = true
	}
	if p.accept("view") {
		return p.createView(st.Replace)
	}
	st.Temporary = p.accept("temporary", "temp")
	if p.accept("macro", "function") {
		return parseTokens(p.source, p.i, p.end, func(q *queryParser) Statement {
			return q.createMacro(&CreateMacro{Replace: st.Replace, Temporary: st.Temporary})
		})
	}
	if p.acceptWords("unique", "index") {
		return p.createKey()
	}
	if p.dialect == Postgres && p.accept("schema") {
		return p.createSchema()
	}
	if hint := notCreated[strings.ToLower(p.value(p.i))]; hint != "" && p.i < p.end {
		return nil, withOption(p.errorf(p.i, hint, "CREATE %s is not supported", strings.ToUpper(p.raw(p.i))), p.raw(p.i))
	}
	if p.is(p.i, "index") && p.next(p.i, "on") < p.end {
		return &NoOp{"CREATE INDEX", "queries skip the parts of a table that cannot match, without an index"}, nil
	}
	if !p.accept("table") {
		return nil, p.expected("TABLE", createUsage)
	}
	if !st.Replace && p.accept("if") {
		if !p.accept("not") || !p.accept("exists") {
			return nil, p.expected("IF NOT EXISTS", createUsage)
		}
		st.IfNotExists = true
	}
	var err error
	if st.Name, err = p.table(createUsage); err != nil {
		return nil, err
	}
	if p.is(p.i, "like") {
		return nil, p.errorf(p.i, "write CREATE TABLE "+p.raw(p.i-1)+" AS SELECT * FROM "+p.rest(p.i+1)+" LIMIT 0", "CREATE TABLE … LIKE is not supported")
	}
	if !st.Replace && p.i < p.end && p.kind(p.i) == open && !p.startsQuery(p.i+1) && p.kind(p.i+1) != open {
		return p.createEmpty(st)
	}
	if !p.accept("as") && !p.startsQuery(p.i) {
		return nil, p.expected("AS SELECT", createUsage)
	}
	if st.Query, err = p.query(createUsage); err != nil {
		return nil, err
	}
	st.Query.uniqueNames = true
	return st, nil
}

func (p *parser) createView(replace bool) (Statement, error) {
	st := &CreateView{Replace: replace}
	var err error
	if st.Name, err = p.table(createUsage); err != nil {
		return nil, err
	}
	if !p.accept("as") {
		return nil, p.expected("AS SELECT", createUsage)
	}
	if st.Query, err = p.query(createUsage); err != nil {
		return nil, err
	}
	for i := st.Query.lo; i < st.Query.hi; i++ {
		if p.kind(i) == param {
			return nil, p.errorf(i, "a macro takes arguments", "a view cannot have parameters")
		}
	}
	st.Query.uniqueNames = true
	return st, nil
}

// createEmpty reads the columns, constraints and options of CREATE TABLE.
func (p *parser) createEmpty(as *CreateTableAs) (_ Statement, err error) {
	st := &CreateTable{Name: as.Name, IfNotExists: as.IfNotExists, Temporary: as.Temporary}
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
				return nil, p.errorf(at, "", "two columns are called %s", c.Name.Name)
			}
			seen[c.Name.Name] = true
			st.Parts = append(st.Parts, c)
		}
		if p.acceptKind(closed) {
			break
		}
		if !p.acceptKind(comma) {
			return nil, p.expected(", or ) in the list of columns", createUsage)
		}
	}
	if p.accept("with") {
		if options, err = p.tableOptions(false, createUsage); err != nil {
			return nil, err
		}
	}
	st.Parts = slices.Concat(st.Parts, keys, options)
	return p.finish(st, createUsage)
}

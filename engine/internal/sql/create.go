package sql

import (
	"strings"

	"github.com/eau2db/eau2/internal/collate"
)

const createUsage = "CREATE [OR REPLACE] TABLE t AS SELECT …, CREATE TABLE t (name TYPE, …), or CREATE [OR REPLACE] VIEW v AS SELECT …"

// notCreated says what to do instead of creating what eau2 does not have.
var notCreated = map[string]string{
	"unique":   "there are no keys; SELECT DISTINCT leaves out repeated rows",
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

// createEmpty reads the list of columns of CREATE TABLE.
func (p *parser) createEmpty(as *CreateTableAs) (Statement, error) {
	st := &CreateTable{Name: as.Name, IfNotExists: as.IfNotExists, Temporary: as.Temporary}
	seen := map[string]bool{}
	for p.i++; ; {
		if p.startsKey(p.i) {
			st.Unchecked = append(st.Unchecked, p.constraint())
		} else {
			at := p.i
			name, t, err := p.newColumn()
			if err != nil {
				return nil, err
			}
			if seen[name] {
				return nil, p.errorf(at, "", "two columns are called %s", name)
			}
			seen[name] = true
			st.Add(name, t)
			for p.startsConstraint(p.i) {
				st.Unchecked = append(st.Unchecked, p.constraint())
			}
		}
		if p.acceptKind(closed) {
			return p.finish(st, createUsage)
		}
		if p.is(p.i, "default", "generated", "auto_increment", "autoincrement", "identity") {
			return nil, p.errorf(p.i, "leave it out, and give the value in each INSERT", "%s is not supported", strings.ToUpper(p.raw(p.i)))
		}
		if !p.acceptKind(comma) {
			return nil, p.expected(", or ) in the list of columns", createUsage)
		}
	}
}

// newColumn reads the name and the type of a column.
func (p *parser) newColumn() (name string, t collate.Type, err error) {
	if p.i >= p.end || !p.isName(p.i) {
		return name, t, p.expected("the name of a column", createUsage)
	}
	name = p.value(p.i)
	p.i++
	if p.kind(p.i) != word {
		return name, t, p.errorf(p.i-1, "write "+name+" INT; "+typesHint, "column %s needs a type", name)
	}
	c, next, err := p.parseCastType(p.i)
	p.i = next
	return name, c.t, err
}

// startsConstraint reports whether a column constraint starts at token i.
func (s *source) startsConstraint(i int) bool {
	return s.isNamed(i) || s.is(i, "not", "null", "unique", "references", "check") || s.is(i, "primary") && s.is(i+1, "key")
}

// startsKey reports whether a table constraint starts at token i.
func (s *source) startsKey(i int) bool {
	if s.isNamed(i) {
		i += 2
	}
	return s.is(i, "primary", "foreign") && s.is(i+1, "key") || s.is(i, "unique", "check") && s.kind(i+1) == open
}

// isNamed reports whether token i is the CONSTRAINT of CONSTRAINT name, before a constraint.
func (s *source) isNamed(i int) bool { return s.is(i, "constraint") && s.isName(i+1) }

// constraintWords are the words that can follow the first one of a constraint.
var constraintWords = []string{"key", "not", "null", "primary", "foreign", "unique", "check", "references", "on", "delete", "update", "set", "cascade", "restrict", "no", "action",
	"match", "full", "simple", "deferrable", "initially", "deferred", "immediate", "asc", "desc", "enforced"}

// constraint skips a constraint, and returns its text. It ends before a word that it does not know.
func (p *parser) constraint() string {
	from := p.i
	if p.isNamed(p.i) {
		p.i += 2
	}
	for first := p.i; p.i < p.end; p.i = p.skip(p.i) {
		known := p.kind(p.i) == open || p.is(p.i, constraintWords...) || p.is(p.i-1, "references")
		if !known || p.i > first && p.startsConstraint(p.i) && !p.is(p.i-1, "not", "set") {
			break
		}
	}
	return p.between(from, p.i)
}

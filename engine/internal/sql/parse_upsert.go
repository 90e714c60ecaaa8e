package sql

import "github.com/eau2db/eau2/engine/internal/sql/ast"

const upsertUsage = "INSERT INTO t … ON CONFLICT [(column, …) | ON CONSTRAINT name] DO NOTHING | DO UPDATE SET column = excluded.column, … [WHERE condition]"

// Key is a unique key of a Target.
type Key struct {
	Name    string
	Columns []int
}

// upsert is an INSERT with ON CONFLICT, OR IGNORE or OR REPLACE. It is bound as a MERGE.
type upsert struct {
	insert     *insert
	at         int         // the token that makes it an upsert
	columns    []*ast.Name // of the key, or nil
	constraint *ast.Name   // or its name, or nil
	update     branch      // for rows that match
	replaces   bool
}

// orConflict reads the words before INTO that make an INSERT an upsert, or returns nil.
func (p *queryParser) orConflict() *upsert {
	if p.is(p.i-1, "replace") || p.acceptWords("or", "replace") || p.acceptWords("or", "ignore") || p.accept("ignore") {
		return &upsert{at: p.i - 1, replaces: p.is(p.i-1, "replace")}
	}
	return nil
}

// conflictClause returns the first token of ON CONFLICT, or the end of the statement.
func (p *queryParser) conflictClause() int {
	i := p.i
	for ; i < p.end; i = p.skip(i) {
		if p.is(i, "on") && (p.is(i+1, "conflict") && (p.kind(i+2) == open || p.is(i+2, "do", "on")) || p.is(i+1, "duplicate") && p.is(i+2, "key")) {
			break
		}
	}
	return i
}

// onConflict reads ON CONFLICT after the rows of in, if it is there. u is what orConflict has read.
func (p *queryParser) onConflict(c *Change, in *insert, u *upsert) {
	if p.is(p.i, "on") && p.is(p.i+1, "duplicate") {
		p.fail(p.i, "the statement is "+upsertUsage, "ON DUPLICATE KEY is not supported")
	}
	if u == nil && p.acceptWords("on", "conflict") {
		if u = (&upsert{at: p.i - 2, columns: p.columnNames()}); u.columns == nil && p.acceptWords("on", "constraint") {
			u.constraint = p.name()
		}
		p.require("DO", upsertUsage)
		if !p.accept("nothing") {
			p.require("UPDATE", upsertUsage)
			u.update.set = p.assignments(upsertUsage)
			if p.accept("where") {
				p.expr(&u.update.cond)
			}
		}
	}
	if u != nil {
		u.insert, c.Verb, c.Appends, c.action = in, "changed", false, u.bind
	}
}

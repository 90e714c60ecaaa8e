package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const upsertUsage = "INSERT INTO t … ON CONFLICT [(column, …) | ON CONSTRAINT name] DO NOTHING | DO UPDATE SET column = excluded.column, … [WHERE condition]"

// orConflict reads the words before INTO that make an INSERT an upsert, or returns nil.
func (p *queryParser) orConflict() *ast.Upsert {
	if p.is(p.i-1, "replace") || p.acceptWords("or", "replace") || p.acceptWords("or", "ignore") || p.accept("ignore") {
		return &ast.Upsert{At: p.i - 1, Replaces: p.is(p.i-1, "replace"), HasOr: p.i > 1 && p.is(p.i-2, "or")}
	}
	return nil
}

// conflictClause returns the first token of ON CONFLICT, or the end of the statement.
func (p *queryParser) conflictClause() int {
	i := p.i
	for ; i < p.end; i = p.skip(i) {
		if p.is(i, "on") && (p.is(i+1, "conflict") && (p.kind(i+2) == openToken || p.is(i+2, "do", "on")) || p.is(i+1, "duplicate") && p.is(i+2, "key")) {
			break
		}
	}
	return i
}

// onConflict reads ON CONFLICT after the rows of in, if it is there. u is what orConflict has read.
func (p *queryParser) onConflict(c *Change, in *ast.Insert, u *ast.Upsert) {
	if p.is(p.i, "on") && p.is(p.i+1, "duplicate") {
		p.failWith(sqlstate.FeatureNotSupported, p.i, "the statement is "+upsertUsage, "ON DUPLICATE KEY is not supported")
	}
	if u == nil && p.acceptWords("on", "conflict") {
		if u = (&ast.Upsert{At: p.i - 2, Columns: p.columnNames()}); u.Columns == nil && p.acceptWords("on", "constraint") {
			u.Constraint = p.name()
		}
		p.require("DO", upsertUsage)
		if !p.accept("nothing") {
			p.require("UPDATE", upsertUsage)
			u.Update.Set = p.assignments(upsertUsage)
			if p.accept("where") {
				p.expr(&u.Update.Cond)
			}
		}
	}
	if u != nil {
		u.Insert, c.Verb, c.Appends, c.Body = in, "changed", false, u
	}
}

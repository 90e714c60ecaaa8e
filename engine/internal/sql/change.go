package sql

import (
	"slices"
	"strings"
)

// changes has functions that return a table and a query for what a statement would leave in it. The
// query is "" if a function does not understand the statement. Token i follows the first word.
var changes = map[string]func(p *parser, i int) (table int, query string){
	"delete":   deleted,
	"truncate": truncated,
	"update":   updated,
	"alter":    altered,
}

// change returns the error for a statement that changes rows or columns. It says which statement
// makes a changed copy of the table.
func (p *parser) change(first string) error {
	hint, what := "CREATE OR REPLACE TABLE t AS SELECT … makes a changed copy", strings.ToUpper(first)
	if first == "alter" {
		what = "ALTER TABLE … " + strings.ToUpper(p.raw(min(p.i, p.end-1)))
	}
	if f := changes[first]; f != nil && !p.narrowed() {
		if table, query := f(p, 1); query != "" && p.isName(table) {
			hint = "write CREATE OR REPLACE TABLE " + p.raw(table) + " AS " + query
		}
	}
	return p.errorf(0, hint, "%s is not supported: rows never change", what)
}

// narrowed reports whether the statement has a clause that a changed copy would ignore. So nobody
// is told to remove all rows in place of DELETE FROM t LIMIT 1.
func (p *parser) narrowed() bool {
	return slices.ContainsFunc([]string{"order", "limit", "returning", "using", "join"}, func(word string) bool {
		return p.next(1, word) < p.end
	})
}

// deleted reads DELETE FROM t [WHERE condition].
func deleted(p *parser, i int) (table int, query string) {
	if p.is(i, "from") {
		i++
	}
	switch {
	case i+1 == p.end:
		return truncated(p, i)
	case !p.is(i+1, "where"):
		return i, ""
	}
	return i, "SELECT * FROM " + p.raw(i) + " WHERE (" + p.rest(i+2) + ") IS NOT TRUE"
}

// truncated reads TRUNCATE [TABLE] t.
func truncated(p *parser, i int) (table int, query string) {
	if p.is(i, "table") {
		i++
	}
	if p.kind(i+1) == comma || p.is(i+1, "where", "partition") { // more tables, or not all rows
		return i, ""
	}
	return i, "SELECT * FROM " + p.raw(i) + " LIMIT 0"
}

// updated reads UPDATE t SET column = expression, … [WHERE condition].
func updated(p *parser, i int) (table int, query string) {
	where := min(p.next(i, "where"), p.end)
	if !p.is(i+1, "set") || p.next(i, "from") < p.end {
		return i, ""
	}
	var changed []string
	for at := i + 2; at < where; at++ {
		if !p.isName(at) || !p.isOp(at+1, "=") {
			return i, ""
		}
		name, end := p.raw(at), at+2
		for end < where && p.kind(end) != comma {
			end = p.skip(end)
		}
		x := p.between(at+2, end)
		if where < p.end {
			x = "CASE WHEN " + p.rest(where+1) + " THEN " + x + " ELSE " + name + " END"
		}
		changed = append(changed, x+" AS "+name)
		at = end
	}
	return i, "SELECT * REPLACE (" + strings.Join(changed, ", ") + ") FROM " + p.raw(i)
}

// altered reads ALTER TABLE t with one ADD, DROP, RENAME or ALTER COLUMN.
func altered(p *parser, i int) (table int, query string) {
	table = i + 1
	what, name := table+1, table+2
	if p.is(name, "column") {
		name++
	}
	for p.is(name, "if", "not", "exists") {
		name++
	}
	end := name
	for end < p.end && p.kind(end) != comma {
		end = p.skip(end)
	}
	if !p.isName(name) || end < p.end || p.startsKey(name) || p.is(name, "index", "key") {
		return table, ""
	}
	list, column := "", p.raw(name)
	switch typed := p.next(name, "type"); {
	case p.is(what, "add") && name+1 < p.end:
		typeEnd := name + 2
		if p.is(name+1, "decimal", "numeric", "dec") && p.kind(typeEnd) == open { // its scale counts
			typeEnd = p.skip(typeEnd)
		}
		list = "*, CAST(" + p.defaultValue(name+2) + " AS " + p.between(name+1, typeEnd) + ") AS " + column
	case p.is(what, "drop"):
		list = "* EXCLUDE (" + column + ")"
	case p.is(what, "rename") && p.is(name+1, "to"):
		list = "* RENAME (" + column + " AS " + p.rest(name+2) + ")"
	case p.is(what, "alter", "modify") && typed+1 < p.end:
		list = "* REPLACE (CAST(" + column + " AS " + p.rest(typed+1) + ") AS " + column + ")"
	default:
		return table, ""
	}
	return table, "SELECT " + list + " FROM " + p.raw(table)
}

// defaultValue returns what follows DEFAULT in the definition of a column that has token i, or
// NULL.
func (p *parser) defaultValue(i int) string {
	from := p.next(i, "default") + 1
	if from >= p.end {
		return "NULL"
	}
	to := p.skip(from)
	for to < p.end && !p.startsConstraint(to) && !p.is(to, "first", "after") {
		to = p.skip(to)
	}
	return p.between(from, to)
}

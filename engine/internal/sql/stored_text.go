package sql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqltext"
)

// This file finds and changes the names in SQL that is stored: in views and in constraints.

// quoteName returns a name as d writes it. Where PostgreSQL can read the rest, it can read that.
func (d Dialect) quoteName(name string) string {
	if d.Rules().doubleQuotedStrings {
		return sqltext.QuoteName(name)
	} else if reserved[name] {
		return `"` + name + `"`
	}
	return function.QuoteIdent(name)
}

// writtenName returns the name of a table as a Ref has it. In a stored view, a database is always
// the engine's own: an attached one is written as a part of the schema, "database.schema".
func (q *Query) writtenName(n *ast.Name) string {
	if n.Qualifiers == nil {
		return n.Name
	}
	if len(n.Qualifiers) == 2 && !q.isView {
		return names.InDatabase(n.Qualifiers[0], names.Qualified(n.Qualifiers[1], n.Name))
	}
	return names.Qualified(n.Qualifiers[len(n.Qualifiers)-1], n.Name)
}

// tableSources returns the names in the FROM clauses of q that are not those of CTEs, in order.
func (q *Query) tableSources() (all []*ast.Source) {
	for _, t := range q.sources {
		n, w := t.Of.(*ast.Name), t.With
		for w != nil && (n.Qualifiers != nil || !strings.EqualFold(w.Name.Name, n.Name)) {
			w = w.Before
		}
		if w == nil && n.Lo >= q.lo && n.Hi < q.hi {
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b *ast.Source) int { return cmp.Compare(start(a.Of), start(b.Of)) })
	return slices.CompactFunc(all, func(a, b *ast.Source) bool { return start(a.Of) == start(b.Of) })
}

// Tables returns the names by which q may refer to tables and views, as they are written.
func (q *Query) Tables() (written []string) {
	for _, t := range q.tableSources() {
		written = append(written, q.writtenName(t.Of.(*ast.Name)))
	}
	return written
}

// TextWith is Text with other names for some tables. rename gets each of Tables, and returns a
// name with a schema, or "" to keep it. Columns can still refer to a table by its former name.
func (q *Query) TextWith(rename func(written string) string) string {
	var text strings.Builder
	from := q.pos(q.lo)
	for _, t := range q.tableSources() {
		n := t.Of.(*ast.Name)
		name := rename(q.writtenName(n))
		if name == "" {
			continue
		}
		text.WriteString(q.text[from:q.pos(n.Lo)] + names.Quote(name, q.dialect.quoteName))
		if t.Alias == nil && !strings.EqualFold(names.Own(name), n.Name) {
			text.WriteString(" AS " + q.raw(n.Hi))
		}
		from = int(q.tok(n.Hi).end)
	}
	return text.String() + q.text[from:q.tok(q.hi-1).end]
}

// ViewText returns the query as the text of a view, for ParseView. It begins with the dialect,
// unless that is Standard.
func (q *Query) ViewText() string { return q.ViewTextWith(func(string) string { return "" }) }

// ViewTextWith is ViewText with other names, as in TextWith.
func (q *Query) ViewTextWith(rename func(written string) string) string {
	text := q.TextWith(rename)
	if t := q.renamed; t != nil {
		columns := q.between(t.Columns[0].Lo, t.Columns[len(t.Columns)-1].Hi+1)
		text = fmt.Sprintf("SELECT * FROM (%s) AS %s (%s)", text, q.raw(t.Alias.Lo), columns)
	}
	if q.dialect == Standard {
		return text
	}
	return q.dialect.String() + " " + text
}

// columnTokens returns the tokens of an expression, and those of them that may name columns.
func (d Dialect) columnTokens(expr string) (s *tokens, columns []int) {
	escapes, _ := usesEscapes(expr, d)
	s, err := scan(expr, Limits{}, d, escapes)
	for i := 0; err == nil && i < len(s.toks); i++ {
		next := s.kind(i + 1)
		ofType := s.isOp(i-1, "::") || s.is(i-1, "as") || next == stringLit
		if s.isName(i) && !s.isReserved(i) && next != open && next != dot && !ofType && !s.is(i-2, "extract") {
			columns = append(columns, i)
		}
	}
	return s, columns
}

// NamesIn returns the names in an expression that may be those of columns.
func (d Dialect) NamesIn(expr string) (all []string) {
	s, columns := d.columnTokens(expr)
	for _, i := range columns {
		all = append(all, s.value(i))
	}
	return all
}

// RenameIn returns an expression with another name for a column.
func (d Dialect) RenameIn(expr, from, to string) string {
	s, columns := d.columnTokens(expr)
	to = d.quoteName(to)
	for _, i := range slices.Backward(columns) {
		if strings.EqualFold(s.value(i), from) {
			expr = expr[:s.pos(i)] + to + expr[s.tok(i).end:]
		}
	}
	return expr
}

// nextval matches a call of NEXTVAL in a default, and the name of its sequence.
var nextval = match.Regexp(`(?i)\bnextval ?\( ?'((?:[^']|'')+)' ?\)`)

// MapSequences returns the text of a default with other names for its sequences. rename gets each
// as it is written, and returns one with a schema.
func MapSequences(text string, rename func(written string) string) string {
	return nextval().ReplaceAllStringFunc(text, func(call string) string {
		written := pgcatalog.ParseName(strings.ReplaceAll(nextval().FindStringSubmatch(call)[1], "''", "'"))
		return "nextval(" + QuoteString(names.Quote(rename(written), function.QuoteIdent)) + ")"
	})
}

// IsOfRow reports whether an expression depends on nothing but its row and the time.
func (d Dialect) IsOfRow(expr string) bool {
	s, _ := d.columnTokens(expr)
	for i := 0; s != nil && i < len(s.toks); i++ {
		if s.kind(i) == param || s.kind(i-1) == open && s.startsQuery(i) || s.kind(i+1) == open && s.is(i, "getvariable", "nextval", "currval", "setval") {
			return false
		}
	}
	return s != nil
}

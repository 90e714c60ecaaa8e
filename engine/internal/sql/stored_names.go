package sql

import (
	"cmp"
	"context"
	"strings"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// This file finds and changes the names of objects in SQL that is stored.

// TextWith is Text with other names for some objects; see catalog.Rewriter for rename. Columns can
// still refer to a table by its former name.
func TextWith(q *syntax.Query, rename func(written string) string) string {
	return q.Edited(nameEdits(q, rename, q.Body))
}

// ViewTextWith is ViewText with other names, as in TextWith.
func ViewTextWith(q *syntax.Query, rename func(written string) string) string {
	return q.EditedViewText(nameEdits(q, rename, q.Body))
}

// RewriteNames is the catalog.Rewriter. The name of an object needs no scope but that of WITH, so
// the text is not bound, and its tables and files need not exist.
func RewriteNames(stored catalog.SQL, rename func(written string) string) string {
	switch stored.Part {
	case catalog.Query, catalog.MaterializedQuery:
		if q, err := ParseView(stored.Text); err == nil {
			return ViewTextWith(q, rename)
		}
	case catalog.Body:
		if m, err := ParseMacro(stored.Text); err == nil {
			var bodies []ast.Node
			for o := m; o != nil; o = o.Next {
				bodies = append(bodies, o.Query.Expr, o.Query.Body)
			}
			return m.Query.EditedViewText(nameEdits(m.Query, rename, bodies...))
		}
	default:
		_, marker := sqltext.CutMarker(stored.Text)
		d, _ := syntax.ParseDialect(cmp.Or(stored.Dialect, marker.Dialect))
		if q, err := ParserOf(d).ParseExpr(stored.Text); err == nil {
			return RowExpr{text: stored.Text, query: q}.with(nameEdits(q, rename, q.Expr))
		}
	}
	return stored.Text
}

// RenameMacro returns the text of a macro with another name, which must need no quotes.
func RenameMacro(text, name string) string {
	m, err := ParseMacro(text)
	if err != nil || strings.EqualFold(m.Name.Name, name) {
		return text
	}
	q, at := m.Query, 0
	for q.Pos(at) < m.Name.Pos {
		at++
	}
	return q.EditedViewText([]syntax.Edit{q.Replacing(at, at, name)})
}

// renamer collects the edits that give objects other names.
type renamer struct {
	*syntax.Query
	rename  func(written string) string
	schemas map[string]string // the new ones of the renamed tables, by the folded old names
	edits   []syntax.Edit
}

// nameEdits renames the tables of q, and the other objects in some trees of q.
func nameEdits(q *syntax.Query, rename func(written string) string, trees ...ast.Node) []syntax.Edit {
	r := &renamer{Query: q, rename: rename, schemas: map[string]string{}}
	for _, t := range q.TableSources() {
		r.table(t)
	}
	var items []*ast.Item
	for _, tree := range trees {
		ast.Walk(tree, func(n ast.Node) {
			switch n := n.(type) {
			case *ast.Select:
				items = append(items, n.Items...)
			case *ast.Name:
				r.qualifier(n.Lo, n.Qualifiers)
			case *ast.Star:
				if of, ok := n.Of.(*ast.Name); ok && len(of.Qualifiers) == 1 {
					r.qualifier(of.Lo, []string{of.Qualifiers[0], of.Name})
				}
			case *ast.Cast:
				r.castType(n)
			case *ast.Call:
				r.call(n)
			}
		})
	}
	for _, it := range items {
		r.keepName(it)
	}
	return r.edits
}

// keepName gives an item of a SELECT list an alias if the edits would change its name.
func (r *renamer) keepName(it *ast.Item) {
	switch x := ast.Bare(it.X).(type) {
	case *ast.Star, *ast.Name:
		return
	case *ast.Call:
		if x.Name == "UNNEST" { // UNNEST may make several columns
			return
		}
	}
	text, changed := r.EditedPart(it.X, r.edits)
	if !changed || it.Alias != nil || it.Columns != nil {
		return
	}
	q, err := ParserOf(r.Dialect).ParseExpr(text)
	name := columnName(r.Query, it.X)
	if err != nil || columnName(q, q.Expr) != name {
		r.edits = append(r.edits, r.After(it.X.Place().Hi, " AS "+r.Dialect.QuoteName(name)))
	}
}

// columnName returns the name of the column that x, an expression of q, makes without an alias.
func columnName(q *syntax.Query, x ast.Expr) string {
	return newBinder(context.Background(), q, EmptyCatalogue{}).exprName(x)
}

func (r *renamer) replace(first, last int, name string) {
	_, name = names.KindOf(name)
	r.edits = append(r.edits, r.Replacing(first, last, names.Quote(name, r.Dialect.QuoteName)))
}

func (r *renamer) table(t *ast.Source) {
	n := t.Of.(*ast.Name)
	name := r.rename(r.WrittenName(n))
	if name == "" {
		return
	}
	r.replace(n.Lo, n.Hi, name)
	if t.Alias == nil && !strings.EqualFold(names.Own(name), n.Name) {
		r.edits = append(r.edits, r.After(n.Hi, " AS "+r.TextOf(ast.Span{Lo: n.Hi, Hi: n.Hi})))
	}
	if r.IsView {
		r.schemas[names.Fold(catalog.StoredName(r.WrittenName(n)))] = names.SchemaOf(name)
	}
}

// qualifier changes the schema in schema.table.column and schema.table.* with that of the table.
// The qualifiers begin at token at.
func (r *renamer) qualifier(at int, qualifiers []string) {
	if len(qualifiers) < 2 {
		return
	}
	schema := r.schemas[names.Fold(names.Join(qualifiers[0], qualifiers[1]))]
	if schema != "" && !names.SameSchema(schema, qualifiers[0]) {
		r.replace(at, at, schema)
	}
}

func (r *renamer) castType(c *ast.Cast) {
	for _, n := range c.Type.Enums {
		if name := r.rename(names.Type.Of(n.Name)); name != "" {
			r.replace(n.Lo, n.Hi, name)
		}
	}
}

func (r *renamer) call(c *ast.Call) {
	if c.Written == "" || c.Lo == c.Hi { // implied, or a word such as CURRENT_DATE
		return
	}
	if syntax.KeywordIn(c.Name, "NEXTVAL", "CURRVAL", "SETVAL") && len(c.Args) > 0 {
		r.sequence(c)
	} else if name := r.rename(syntax.MacroName(writtenName(c))); name != "" {
		r.replace(c.Lo, c.Lo, name)
	}
}

// sequence renames that of a call. A name that is computed is looked up at each use.
func (r *renamer) sequence(c *ast.Call) {
	arg := ast.Bare(c.Args[0])
	if cast, ok := arg.(*ast.Cast); ok && strings.EqualFold(cast.Type.Word, "regclass") {
		arg = ast.Bare(cast.X)
	}
	at, written := start(arg), ast.LiteralOf(arg, ast.String)
	if written == nil {
		return
	}
	_, name := names.KindOf(r.rename(names.Sequence.Of(pgcatalog.ParseName(written.Text))))
	if name == "" {
		return
	}
	literal := syntax.QuoteString(names.Quote(name, function.QuoteIdent))
	if c.Name == "NEXTVAL" && at > c.Lo { // PostgreSQL's clients expect this form in a default
		r.edits = append(r.edits, r.Replacing(c.Lo, c.Hi, "nextval("+literal+")"))
	} else {
		r.edits = append(r.edits, r.Replacing(at, at, literal))
	}
}

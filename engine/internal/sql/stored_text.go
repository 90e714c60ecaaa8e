package sql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqltext"
)

// This file finds and changes the names of objects in SQL that is stored.

// quoteName returns a name as d writes it. Where PostgreSQL can read the rest, it can read that.
func (d Dialect) quoteName(name string) string {
	if d.Rules().doubleQuotedStrings {
		return sqltext.QuoteName(name)
	} else if reserved[name] {
		return sqltext.DoubleQuote(name)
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

// edit replaces the bytes of a text from lo up to hi.
type edit struct {
	lo, hi int
	text   string
}

// replacing returns the edit that replaces the tokens from first to last.
func (s *tokens) replacing(first, last int, text string) edit {
	return edit{s.pos(first), int(s.tok(last).end), text}
}

// after returns the edit that inserts a text after token i.
func (s *tokens) after(i int, text string) edit {
	if s.touchesNext(i) && s.kind(i+1) == word {
		text += " "
	}
	return edit{int(s.tok(i).end), int(s.tok(i).end), text}
}

// touchesNext reports whether there is no space after token i.
func (s *tokens) touchesNext(i int) bool { return int(s.tok(i).end) == s.pos(i+1) }

// edited is Text with some edits. Of those that overlap, the first one counts.
func (q *Query) edited(edits []edit) string {
	byPosition := func(a, b edit) int { return cmp.Or(cmp.Compare(a.lo, b.lo), cmp.Compare(a.hi, b.hi)) }
	var text strings.Builder
	from := q.pos(q.lo)
	for _, e := range slices.Compact(slices.SortedStableFunc(slices.Values(edits), byPosition)) {
		if e.lo >= from {
			text.WriteString(q.text[from:e.lo] + e.text)
			from = e.hi
		}
	}
	return text.String() + q.text[from:q.tok(q.hi-1).end]
}

// TextWith is Text with other names for some objects; see catalog.Rewriter for rename. Columns can
// still refer to a table by its former name.
func (q *Query) TextWith(rename func(written string) string) string {
	return q.edited(q.nameEdits(rename, q.body))
}

// ViewText returns the query as the text of a view, for ParseView. It begins with the dialect,
// unless that is Standard.
func (q *Query) ViewText() string { return q.viewText(nil) }

// ViewTextWith is ViewText with other names, as in TextWith.
func (q *Query) ViewTextWith(rename func(written string) string) string {
	return q.viewText(q.nameEdits(rename, q.body))
}

func (q *Query) viewText(edits []edit) string {
	text := q.edited(edits)
	if t := q.renamed; t != nil {
		columns := q.between(t.Columns[0].Lo, t.Columns[len(t.Columns)-1].Hi+1)
		text = fmt.Sprintf("SELECT * FROM (%s) AS %s (%s)", text, q.raw(t.Alias.Lo), columns)
	}
	if q.dialect == Standard {
		return text
	}
	return q.dialect.String() + " " + text
}

// RewriteNames is the catalog.Rewriter. The name of an object needs no scope but that of WITH, so
// the text is not bound, and its tables and files need not exist.
func RewriteNames(stored catalog.SQL, rename func(written string) string) string {
	switch stored.Part {
	case catalog.Query:
		if q, err := ParseView(stored.Text); err == nil {
			return q.ViewTextWith(rename)
		}
	case catalog.Body:
		if m, err := ParseMacro(stored.Text); err == nil {
			var bodies []ast.Node
			for o := m; o != nil; o = o.next {
				bodies = append(bodies, o.expr, o.Query.body)
			}
			return m.Query.viewText(m.Query.nameEdits(rename, bodies...))
		}
	default:
		d, _ := ParseDialect(stored.Dialect)
		if q, x, ok := d.parseExpr(stored.Text); ok {
			return RowExpr{text: stored.Text, query: q}.with(q.nameEdits(rename, x))
		}
	}
	return stored.Text
}

// renamer collects the edits that give objects other names.
type renamer struct {
	*Query
	rename  func(written string) string
	schemas map[string]string // the new ones of the renamed tables, by the folded old names
	edits   []edit
}

// nameEdits renames the tables of q, and the other objects in some trees of q.
func (q *Query) nameEdits(rename func(written string) string, trees ...ast.Node) []edit {
	r := &renamer{Query: q, rename: rename, schemas: map[string]string{}}
	for _, t := range q.tableSources() {
		r.table(t)
	}
	var items []*ast.Item
	for _, tree := range trees {
		ast.Walk(tree, func(n ast.Node) {
			switch n := n.(type) {
			case *ast.Select:
				items = append(items, n.Items...)
			case *ast.Name:
				r.qualifier(n)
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
		if x.Name == "UNNEST" { // it may make several columns
			return
		}
	}
	span := it.X.Place()
	item := &Query{tokens: r.tokens, lo: span.Lo, hi: span.Hi + 1}
	isOutside := func(e edit) bool { return e.lo < r.pos(span.Lo) || e.lo >= int(r.tok(span.Hi).end) }
	edits := slices.DeleteFunc(slices.Clone(r.edits), isOutside)
	if len(edits) == 0 || it.Alias != nil || it.Columns != nil {
		return
	}
	q, x, _ := r.dialect.parseExpr(item.edited(edits))
	name := (&binder{Query: r.Query}).exprName(it.X)
	if now, ok := x.(*ast.Paren); !ok || (&binder{Query: q}).exprName(now.X) != name {
		r.edits = append(r.edits, r.after(span.Hi, " AS "+r.dialect.quoteName(name)))
	}
}

func (r *renamer) replace(first, last int, name string) {
	_, name = names.KindOf(name)
	r.edits = append(r.edits, r.replacing(first, last, names.Quote(name, r.dialect.quoteName)))
}

func (r *renamer) table(t *ast.Source) {
	n := t.Of.(*ast.Name)
	name := r.rename(r.writtenName(n))
	if name == "" {
		return
	}
	r.replace(n.Lo, n.Hi, name)
	if t.Alias == nil && !strings.EqualFold(names.Own(name), n.Name) {
		r.edits = append(r.edits, r.after(n.Hi, " AS "+r.raw(n.Hi)))
	}
	if r.isView {
		r.schemas[names.Fold(catalog.StoredName(r.writtenName(n)))] = names.SchemaOf(name)
	}
}

// qualifier changes the schema in schema.table.column and schema.table.* with that of the table.
func (r *renamer) qualifier(n *ast.Name) {
	if n.Qualifiers == nil || r.kind(n.Lo+3) != dot {
		return
	}
	schema := r.schemas[names.Fold(names.Join(n.Qualifiers[0], r.value(n.Lo+2)))]
	if schema != "" && !names.SameSchema(schema, n.Qualifiers[0]) {
		r.replace(n.Lo, n.Lo, schema)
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
	if !r.isName(c.Lo) || r.kind(c.Lo+1) != open {
		return
	}
	if keywordIn(c.Name, "NEXTVAL", "CURRVAL", "SETVAL") && len(c.Args) > 0 {
		r.sequence(c)
	} else if name := r.rename(MacroName(writtenName(c))); name != "" {
		r.replace(c.Lo, c.Lo, name)
	}
}

// sequence renames that of a call. A name that is computed is looked up at each use.
func (r *renamer) sequence(c *ast.Call) {
	arg := ast.Bare(c.Args[0])
	if cast, ok := arg.(*ast.Cast); ok && strings.EqualFold(cast.Type.Word, "regclass") {
		arg = ast.Bare(cast.X)
	}
	at := start(arg)
	if _, ok := arg.(*ast.Literal); !ok || r.kind(at) != stringLit {
		return
	}
	_, name := names.KindOf(r.rename(names.Sequence.Of(pgcatalog.ParseName(r.value(at)))))
	if name == "" {
		return
	}
	literal := QuoteString(names.Quote(name, function.QuoteIdent))
	if c.Name == "NEXTVAL" && at > c.Lo { // as PostgreSQL's clients expect it in a default
		r.edits = append(r.edits, r.replacing(c.Lo, r.mate(c.Lo+1), "nextval("+literal+")"))
	} else {
		r.edits = append(r.edits, r.replacing(at, at, literal))
	}
}

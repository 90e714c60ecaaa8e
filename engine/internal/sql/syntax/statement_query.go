package syntax

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Query is a parsed SELECT, with its WITH and UNIONs, that is not bound to tables yet. Several
// goroutines may bind it, any number of times.
type Query struct {
	*Tokens
	Body   *ast.Query
	Expr   ast.Expr // a stored expression or a scalar macro has this, and no Body
	Lo, Hi int      // tokens of the query

	IsView       bool // no search path applies
	UniqueNames  bool // the result becomes a table, so its columns need distinct names
	ExtraColumns int  // columns that the user has not written, and that do not count towards the limit

	// IsBinary reports whether a column of the result goes into a file in its own type, so that it
	// need not be spelled as the dialect shows it. It may be nil.
	IsBinary func(column string) bool

	// renamed is the query as a derived table with the column list of CREATE VIEW v (a, b), or nil.
	// Then body selects all of its columns.
	renamed *ast.Source

	Change *Change // a query with a Change has no body; see Change.For
	Target *Target

	Frame any // a query with a Frame has no text; see RunFrame of package statement
}

// Stored describes the object that a text belongs to.
type Stored struct {
	Version sqltext.Version
	Name    string         // Warnings call the object so: "view v".
	Columns []column.Field // A view had these when it was made.
	Zone    string         // The rows of a materialized view were computed in it; may be "".
}

// Version returns that of the rules for which the text was written.
func (s *Tokens) Version() sqltext.Version {
	if s.Stored == nil {
		return sqltext.CurrentVersion
	}
	return s.Stored.Version
}

// parseQuery parses the tokens from lo up to, but not including, hi.
func parseQuery(s *Tokens, lo, hi int) (*Query, error) {
	body, err := parseTokens(s, lo, hi, (*queryParser).query)
	return &Query{Tokens: s, Body: body, Lo: lo, Hi: hi}, err
}

// Text returns the query as it was written.
func (q *Query) Text() string { return q.between(q.Lo, q.Hi) }

// selectAll returns the query SELECT * FROM from.
func selectAll(from ast.Node) *ast.Query {
	at := from.Place()
	return &ast.Query{Span: at, Body: &ast.Select{Span: at, Items: []*ast.Item{{X: &ast.Star{Span: at}}}, From: from}}
}

// WrittenName returns the name of a table as a Ref has it. In a stored view, a database is always
// the engine's own: an attached one is written as a part of the schema, "database.schema".
func (q *Query) WrittenName(n *ast.Name) string {
	if n.Qualifiers == nil {
		return n.Name
	}
	if len(n.Qualifiers) == 2 && !q.IsView {
		return names.InDatabase(n.Qualifiers[0], names.Qualified(n.Qualifiers[1], n.Name))
	}
	return names.Qualified(n.Qualifiers[len(n.Qualifiers)-1], n.Name)
}

// TableSources returns the names in the FROM clauses of q that are not those of CTEs, in order.
func (q *Query) TableSources() (all []*ast.Source) {
	for _, t := range q.sources {
		n, w := t.Of.(*ast.Name), t.With
		for w != nil && (n.Qualifiers != nil || !strings.EqualFold(w.Name.Name, n.Name)) {
			w = w.Before
		}
		if w == nil && n.Lo >= q.Lo && n.Hi < q.Hi {
			all = append(all, t)
		}
	}
	slices.SortFunc(all, func(a, b *ast.Source) int { return cmp.Compare(a.Of.Place().Lo, b.Of.Place().Lo) })
	return slices.CompactFunc(all, func(a, b *ast.Source) bool { return a.Of.Place().Lo == b.Of.Place().Lo })
}

// Tables returns the names by which q may refer to tables and views, as they are written.
func (q *Query) Tables() (written []string) {
	for _, t := range q.TableSources() {
		written = append(written, q.WrittenName(t.Of.(*ast.Name)))
	}
	return written
}

// ViewText returns the query as the text of a view, for ParseView. It begins with the dialect,
// unless that is Standard, and ends with its version.
func (q *Query) ViewText() string { return q.EditedViewText(nil) }

// EditedViewText is ViewText with some edits.
func (q *Query) EditedViewText(edits []Edit) string {
	text := q.Edited(edits)
	if t := q.renamed; t != nil {
		columns := q.between(t.Columns[0].Lo, t.Columns[len(t.Columns)-1].Hi+1)
		text = fmt.Sprintf("SELECT * FROM (%s) AS %s (%s)", text, q.raw(t.Alias.Lo), columns)
	}
	marker := sqltext.Marker{Version: q.Version()}
	if q.Stored != nil {
		marker.Zone = q.Stored.Zone
	}
	text = marker.Mark(text)
	if q.Dialect == Standard {
		return text
	}
	return q.Dialect.String() + " " + text
}

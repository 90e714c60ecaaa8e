package sql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Resolution says which columns the binder has found in the text of a query, and where. It leaves
// out those in the views and macros that the query uses.
type Resolution struct {
	query   *syntax.Query
	result  sqltype.Schema
	tables  map[string]plan.Table  // includes the tables of views
	sources map[*ast.Source]string // the stored names of the tables and views in FROM
	columns []columnUse            // sorted in the order of the text
	stars   map[ast.Span][]string  // the columns of each plain *, in SQL
	unnamed map[ast.Span]string    // the names of the items of SELECT lists that have no alias
	aliases map[int]*ast.Name      // of the items that are only a column, by the token of its name
}

// storedColumn is a column of a table or view in FROM.
type storedColumn struct {
	source   *ast.Source
	name     string // the name in the table
	position int
}

// hasAlias reports whether the query knows c by the name in a list: FROM t AS x (a, b).
func (c storedColumn) hasAlias() bool { return c.position < len(c.source.Columns) }

// columnUse is a place where a query uses a column.
type columnUse struct {
	storedColumn        // zero for a column of a derived table, file or function
	at           int    // a token
	table        string // the name of its table in the query, or ""
	named        bool   // the token names this column alone; it is no *, and not in USING
}

// Resolve binds the query of a view, and reports what its names stand for.
func Resolve(ctx context.Context, view string, cat Catalogue) (*Resolution, error) {
	q, err := ParseView(view)
	if err != nil {
		return nil, err
	}
	r := newResolution(q)
	b, err := purpose{resolution: r}.bindQuery(ctx, q, cat, nil)
	if err != nil {
		return nil, err
	}
	r.result = plan.SchemaOf(b.Plan)
	r.sortColumns()
	return r, nil
}

// newResolution returns one for the binder of q to fill.
func newResolution(q *syntax.Query) *Resolution {
	return &Resolution{
		query: q, sources: map[*ast.Source]string{}, stars: map[ast.Span][]string{}, unnamed: map[ast.Span]string{},
		aliases: map[int]*ast.Name{},
	}
}

// sortColumns also removes the repetitions of expressions that were bound twice.
func (r *Resolution) sortColumns() {
	seen := map[columnUse]bool{}
	r.columns = slices.DeleteFunc(r.columns, func(u columnUse) bool {
		repeated := seen[u]
		seen[u] = true
		return repeated
	})
	sorting.Stable(r.columns, func(a, b columnUse) int { return cmp.Compare(a.at, b.at) })
}

// Uses reports whether the query needs a column of the table or view with a stored name.
func (r *Resolution) Uses(table, column string) bool {
	return slices.ContainsFunc(r.columns, func(u columnUse) bool { return r.isOf(u, table, column) })
}

func (r *Resolution) isOf(u columnUse, table, column string) bool {
	return u.source != nil && r.sources[u.source] == table && u.name == column
}

// Rank is greater for a view than for each view that it uses.
func (r *Resolution) Rank() int { return len(r.tables) }

// noteTable notes that the columns of r are those of t, and returns r.
func (b *binder) noteTable(r *rel, e *ast.Source, t plan.Table) *rel {
	if b.resolution == nil || t.Traits().Database != "" {
		return r
	}
	b.resolution.tables, b.resolution.sources[e] = b.tables, t.Name()
	for i := range r.cols {
		c := &r.cols[i]
		c.stored = &storedColumn{e, c.name, i}
		if c.stored.hasAlias() { // the list depends on its position
			b.noteColumn(c, e.Columns[i].Lo, false)
		}
	}
	return r
}

// noteColumn notes a use of c at a token. named says that the token is its name.
func (b *binder) noteColumn(c *scopeCol, at int, named bool) {
	if b.resolution == nil {
		return
	}
	u := columnUse{at: at, table: c.table, named: named}
	if c.stored != nil {
		u.storedColumn = *c.stored
	}
	b.resolution.columns = append(b.resolution.columns, u)
}

// noteItems notes what an element of the SELECT list has become.
func (s *selectBinder) noteItems(e *ast.Item, items []item) {
	if s.resolution == nil {
		return
	}
	if star, ok := e.X.(*ast.Star); ok {
		s.noteStar(star, items)
	} else if e.Alias == nil && e.Columns == nil && len(items) == 1 {
		s.resolution.unnamed[e.X.Place()] = items[0].name
	} else if name, ok := e.X.(*ast.Name); ok && e.Alias != nil && s.resolution.isAliasOf(e.Alias, name) {
		s.resolution.aliases[name.Hi] = e.Alias
	}
}

// noteStar notes the columns of * or t.*, if it is written so and has some of a table or view.
func (s *selectBinder) noteStar(star *ast.Star, items []item) {
	if !star.Written || star.Changes != nil {
		return
	}
	var columns []string
	anyStored, severalTables := false, len(tablesOf(s.cols)) > 1
	for _, it := range items {
		x, ok := it.expr.(*plan.Column)
		if !ok || s.cols[x.Index].repeated { // no name of a column means this item
			return
		}
		c, name := s.cols[x.Index], s.Dialect.QuoteName(it.name)
		if severalTables && c.table != "" {
			name = s.Dialect.QuoteName(c.table) + "." + name
		}
		columns, anyStored = append(columns, name), anyStored || c.stored != nil
	}
	if anyStored {
		s.resolution.stars[star.Span] = columns
	}
}

// isAliasOf reports whether only the word AS stands between a column and its alias.
func (r *Resolution) isAliasOf(alias, name *ast.Name) bool {
	between := ast.Span{Lo: name.Hi + 1, Hi: alias.Lo - 1}
	return between.Lo == between.Hi && strings.EqualFold(r.query.TextOf(between), "AS")
}

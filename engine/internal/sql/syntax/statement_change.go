package syntax

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Change is a statement that changes the rows of a table, such as INSERT, UPDATE or DELETE. It
// binds to one query, which returns the changes: see Changes.
type Change struct {
	Kind    string // the statement's first word
	Verb    string // what it has done to its rows, such as "updated"
	Table   Ref
	Appends bool // the change only adds rows, and so needs no Target.Rows
	All     bool // the change deletes all rows, and returns none

	query     *Query // has the tokens, and no body
	At        int    // the token of Table
	Alias     string // the alias of the table, or its name
	Body      any    // *ast.Insert, *ast.Upsert, *ast.Update, *ast.Merge or *CopyStream
	Returning []*ast.Item
	constant  bool // the change is INSERT … VALUES
}

// Properties implements Statement. An INSERT of a query may take long, so if its table was
// replaced, its user decides whether it runs again.
func (c *Change) Properties() Properties {
	return Properties{Kind: c.Kind, ReturnsRows: c.Returning != nil, Retryable: c.Appends, RetryOnConflict: c.constant || !c.Appends}
}

// OnlyValues reports whether c is an INSERT … VALUES that reads no table and returns nothing.
func (c *Change) OnlyValues() bool { return c.Appends && c.constant && c.Returning == nil }

// InsertsQuery reports whether c is an INSERT of a query, or of VALUES with a subquery.
func (c *Change) InsertsQuery() bool {
	_, inserts := c.Body.(*ast.Insert)
	return inserts && !c.constant
}

// Target is the table of a Change.
type Target struct {
	sqltype.Schema        // the columns as they are stored
	Name           string // likewise

	Defaults []string // each column's expression, or ""; may be nil
	Declared []string // each column's sqltype.Declaration.Name; may be nil
	Strict   bool
	Identity int  // the identity column, or -1
	Always   bool // the identity column refuses given values
	Keys     []Key
	Rows     contract.Table // the table, with the ids of its rows as a last column
	// Declaration returns how a column was declared, even if Declared is nil. It may be nil.
	Declaration func(col int) sqltype.Declaration
	// Constraints returns those of a column for the reader of a file. It may be nil.
	Constraints func(col int) readoptions.Column
	// IsRestricted reports whether a CHECK or a foreign key uses a column, or any key one of times.
	// It may be nil.
	IsRestricted func(col int) bool
	// Patches reports whether an update of some columns in about this many rows can do without the
	// values of the other columns. It may be nil.
	Patches func(cols []int, rows float64) (bool, error)
}

// DeclaredType returns the type of a column with its domains. Its enums have no labels.
func (t *Target) DeclaredType(col int) sqltype.Type {
	if t.Declared == nil {
		return t.Type(col)
	}
	return t.Type(col).AsDeclared(t.Declared[col])
}

// Length returns the most characters that a column takes, or 0.
func (t *Target) Length(col int) uint32 {
	if !t.Strict || !t.Type(col).IsOnly(column.String) {
		return 0
	}
	return t.DeclaredType(col).Length
}

// Key is a unique key of a Target.
type Key struct {
	Name    string
	Columns []int
}

// MarkGenerated records that no user has written the text of c, so its errors have no position.
func (c *Change) MarkGenerated() {
	c.query.generated = true
	c.Table.Pos = -1
}

// For returns the query of c for a table. Bind returns its Changes.
func (c *Change) For(t *Target) *Query {
	q := *c.query
	q.Change, q.Target = c, t
	return &q
}

// Privileges returns all that c needs on its table. If it reads columns, it also needs SELECT.
func (c *Change) Privileges() (all []access.Privilege) {
	add := func(p access.Privilege, needed bool) {
		if needed {
			all = append(all, p)
		}
	}
	switch body := c.Body.(type) {
	case *ast.Update:
		add(access.Update, body.Set != nil)
		add(access.Delete, body.Set == nil)
	case *ast.Upsert:
		updates := body.Update.Set != nil || body.Replaces
		add(access.Insert, true)
		add(access.Update, updates)
		add(access.Select, updates || body.Columns != nil || body.Constraint != nil)
	case *ast.Merge:
		add(access.Select, true)
		for _, b := range body.Branches {
			add(access.Insert, b.Insert != nil)
			add(access.Update, b.Set != nil)
			add(access.Delete, b.Deletes)
		}
	default:
		add(access.Insert, true)
	}
	return all
}

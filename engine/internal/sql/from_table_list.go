package sql

import (
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// tableList returns a list of the tables that pgcatalog.IsTableList reports.
func (b *binder) tableList(name string) *rel {
	return relOf(pgcatalog.TableList(name, b.allNames()))
}

// schemaTable returns the table of information_schema that n, the name of e, stands for.
func (b *binder) schemaTable(e *ast.Source, n *ast.Name) (*rel, error) {
	switch {
	case strings.EqualFold(n.Name, "tables"):
		return b.tableList("information_schema.tables"), nil
	case strings.EqualFold(n.Name, "columns"):
		return b.columnList(n.Hi)
	case b.isVirtual(e, n):
		return b.catalogTable(e)
	}
	const hint = "it has tables, columns, views, schemata, table_constraints, table_privileges and others"
	return nil, b.CodedErrorf(sqlstate.UndefinedTable, n.Hi, hint, "unknown table information_schema.%s", n.Name)
}

// columnList returns information_schema.columns. Its name is token at.
func (b *binder) columnList(at int) (*rel, error) {
	v, err := pgcatalog.ColumnList(b.allNames(), func(name string) (plan.Table, error) {
		t, err := b.cat.Table(b.ctx, TableRef{Name: names.Absolute(name), Reader: access.DefinitionsOnly})
		if errors.Is(err, ErrNoTable) {
			return nil, nil // dropped meanwhile
		}
		if err != nil && b.ctx.Err() == nil && !slices.Contains(b.cat.Names(), name) { // the table is attached
			b.warnings = append(b.warnings, "the columns of "+name+" cannot be listed: "+err.Error())
			return nil, nil
		}
		return t, err
	})
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return relOf(v), nil
}

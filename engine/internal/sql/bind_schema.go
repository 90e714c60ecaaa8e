package sql

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// schemaColumn is a column of a table that lists tables. Its value is text, or the name of the
// table.
type schemaColumn struct{ name, text string }

// tableLists has the tables that list the tables, in this and in other databases.
var tableLists = map[string][]schemaColumn{
	"information_schema.tables": {{"table_schema", "main"}, {"table_name", ""}, {"table_type", "BASE TABLE"}},

	"duckdb_tables": {{"schema_name", "main"}, {"table_name", ""}},
	"pg_tables":     {{"schemaname", "main"}, {"tablename", ""}},
	"sqlite_master": {{"type", "table"}, {"name", ""}, {"tbl_name", ""}},
	"sqlite_schema": {{"type", "table"}, {"name", ""}, {"tbl_name", ""}},
}

// tableList returns one of tableLists.
func (b *binder) tableList(columns []schemaColumn) *rel {
	v := &plan.Values{}
	for _, c := range columns {
		v.Add(c.name, stringType)
	}
	for _, name := range slices.Sorted(slices.Values(b.cat.Names())) {
		row := make([]column.Value, len(columns))
		for i, c := range columns {
			row[i] = column.StringValue(cmp.Or(c.text, name))
		}
		v.Rows = append(v.Rows, row)
	}
	return relOf(v)
}

// schemaTable returns information_schema.tables or information_schema.columns. The name is token
// at.
func (b *binder) schemaTable(at int) (*rel, error) {
	switch {
	case strings.EqualFold(b.value(at), "tables"):
		return b.tableList(tableLists["information_schema.tables"]), nil
	case strings.EqualFold(b.value(at), "columns"):
		return b.columnList(at)
	}
	return nil, b.errorf(at, "there are information_schema.tables and information_schema.columns", "unknown table information_schema.%s", b.value(at))
}

// columnList returns information_schema.columns. Its name is token at.
func (b *binder) columnList(at int) (*rel, error) {
	v := &plan.Values{}
	for _, name := range []string{"table_schema", "table_name", "column_name", "data_type", "is_nullable"} {
		v.Add(name, stringType)
	}
	v.Add("ordinal_position", intType)
	for _, name := range slices.Sorted(slices.Values(b.cat.Names())) {
		t, err := b.find(name, func() (plan.Table, error) { return b.cat.Table(b.ctx, name) })
		if errors.Is(err, ErrNoTable) {
			continue // dropped meanwhile
		}
		if err != nil {
			return nil, b.wrap(at, "", err)
		}
		var defined cluster.Schema
		if stored, ok := t.(*cluster.Table); ok {
			defined = stored.Schema()
		}
		for i, f := range t.Fields() {
			row, nullable := []column.Value(nil), "YES"
			if i < len(defined.Columns) && defined.Columns[i].NotNull {
				nullable = "NO"
			}
			for _, text := range []string{"main", name, f.Name, f.Type.String(), nullable} {
				row = append(row, column.StringValue(text))
			}
			v.Rows = append(v.Rows, append(row, column.IntValue(int64(i+1))))
		}
	}
	return relOf(v), nil
}

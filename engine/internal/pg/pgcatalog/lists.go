package pgcatalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the short lists of tables and columns that need no Catalog, for all dialects but
// postgres. They call public main, and types by eau2's names.

// listColumn is a column of a list of tables. Its value is text, or the name of the table.
type listColumn struct{ name, text string }

// tableList returns the columns of the list of tables that this or another database has under a
// name, or nil.
func tableList(name string) []listColumn {
	switch strings.ToLower(name) {
	case information + "tables":
		return []listColumn{{"table_schema", "main"}, {"table_name", ""}, {"table_type", "BASE TABLE"}}
	case "duckdb_tables":
		return []listColumn{{"schema_name", "main"}, {"table_name", ""}}
	case "pg_tables":
		return []listColumn{{"schemaname", "main"}, {"tablename", ""}}
	case "sqlite_master", "sqlite_schema":
		return []listColumn{{"type", "table"}, {"name", ""}, {"tbl_name", ""}}
	}
	return nil
}

// listedSchema returns the schema of a table as these lists call it.
func listedSchema(stored string) string { return listedName(names.SchemaOf(stored)) }

func listedName(schema string) string {
	return choose(names.IsPublic(schema), names.Main, choose(names.IsTemp(schema), "temp", schema))
}

// IsTableList reports whether a name, such as sqlite_master, is that of a list of tables.
func IsTableList(name string) bool { return tableList(name) != nil }

// TableList returns a list that IsTableList reports, with a row for each of tables.
func TableList(name string, tables []string) *plan.Values {
	columns := tableList(name)
	v := &plan.Values{}
	for _, c := range columns {
		v.Add(c.name, sqltype.Type{Storage: column.String})
	}
	for _, table := range slices.Sorted(slices.Values(tables)) {
		row := make([]column.Value, len(columns))
		for i, c := range columns {
			row[i] = column.StringValue(cmp.Or(choose(c.text == names.Main, listedSchema(table), c.text), names.Own(table)))
		}
		v.Rows = append(v.Rows, row)
	}
	return v
}

// ColumnList returns the short information_schema.columns of some tables. open returns the table
// with a name, or nil to leave it out.
func ColumnList(tables []string, open func(name string) (plan.Table, error)) (*plan.Values, error) {
	v := &plan.Values{}
	for _, name := range []string{"table_schema", "table_name", "column_name", "data_type", "is_nullable"} {
		v.Add(name, sqltype.Type{Storage: column.String})
	}
	v.Add("ordinal_position", sqltype.Type{Storage: column.Int})
	for _, name := range slices.Sorted(slices.Values(tables)) {
		t, err := open(name)
		if err != nil {
			return nil, err
		}
		if t == nil {
			continue
		}
		var defined cluster.Schema
		if stored, ok := t.(*cluster.Table); ok {
			defined = catalog.Shown(stored.Schema())
		}
		for i, f := range (sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}).Seen().Columns {
			notNull := i < len(defined.Columns) && defined.Columns[i].NotNull
			var row []column.Value
			for _, text := range []string{listedSchema(name), names.Own(name), f.Name, f.Type.String(), choose(notNull, "NO", "YES")} {
				row = append(row, column.StringValue(text))
			}
			v.Rows = append(v.Rows, append(row, column.IntValue(int64(i+1))))
		}
	}
	return v, nil
}

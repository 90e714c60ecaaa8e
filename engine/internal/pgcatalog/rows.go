package pgcatalog

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/pgtype"
)

// row is a row of one or several virtual tables.
type row interface {
	// get returns the value of a column, or nil for its default.
	get(column string) any
}

// rowKind says what a virtual table lists.
type rowKind uint8

const (
	noRows rowKind = iota
	oneRow
	schemaRows
	methodRows
	typeRows
	settingRows

	// The rows of the others each belong to a table of the engine.
	tableRows
	viewRows
	relationRows // both
	classRows    // both, and the keys
	keyRows
	columnRows
	defaultRows // columns with a default
	keyColumnRows
	attributeRows // the columns of tables and of keys
)

// record is a row that is written out.
type record map[string]any

func (r record) get(column string) any { return r[column] }

var schemas = map[int64]string{catalogOID: "pg_catalog", publicOID: "public", schemaOID: "information_schema"}

// rows returns the rows of a kind. Unless only is nil, it has the tables to which they belong.
func (c *Catalog) rows(kind rowKind, only []*relation) (rows []row) {
	switch kind {
	case noRows:
	case oneRow:
		rows = []row{record{}}
	case schemaRows:
		for _, oid := range []int64{catalogOID, publicOID, schemaOID} {
			rows = append(rows, record{"oid": oid, "nspname": schemas[oid], "schema_name": schemas[oid]})
		}
	case methodRows:
		rows = []row{record{"oid": heapOID, "amname": "heap", "amtype": "t"}, record{"oid": btreeOID, "amname": "btree", "amtype": "i"}}
	case typeRows:
		for _, t := range pgtype.All() {
			rows = append(rows, typeRow(t))
		}
	case settingRows:
		for _, s := range c.Settings() {
			rows = append(rows, record{"name": s[0], "setting": s[1]})
		}
	default:
		if only == nil {
			only = c.list()
		}
		for _, r := range only {
			rows = r.appendRows(rows, kind)
		}
	}
	return rows
}

func (r *relation) appendRows(rows []row, kind rowKind) []row {
	if kind == relationRows || kind == classRows || kind == choose(r.View == "", tableRows, viewRows) {
		rows = append(rows, r)
	}
	if kind == columnRows || kind == defaultRows || kind == attributeRows {
		for i, c := range r.definition().Columns {
			if kind != defaultRows || c.Default != "" {
				rows = append(rows, &attribute{r, nil, i, i + 1})
			}
		}
	}
	switch kind {
	case classRows, keyRows:
		for _, k := range r.keys() {
			rows = append(rows, k)
		}
	case keyColumnRows, attributeRows:
		for _, k := range r.keys() {
			for i, at := range k.positions() {
				rows = append(rows, &attribute{r, k, at - 1, i + 1})
			}
		}
	}
	return rows
}

// common returns the value of a column that depends only on the session, or nil.
func (c *Catalog) common(column string) any {
	switch column {
	case "datname", "catalog_name", "table_catalog", "constraint_catalog", "udt_catalog":
		return c.Database
	case "rolname", "usename", "tableowner", "viewowner", "schema_owner":
		return c.User
	}
	return nil
}

func yesNo(yes bool) string { return choose(yes, "YES", "NO") }

func (r *relation) get(column string) any {
	table := r.View == ""
	switch column {
	case "oid", "indrelid", "conrelid", "attrelid", "adrelid":
		return r.oid
	case "relname", "tablename", "viewname", "table_name":
		return r.Name
	case "relkind":
		return choose(table, "r", "v")
	case "table_type":
		return choose(table, "BASE TABLE", "VIEW")
	case "relam":
		return choose(table, heapOID, 0)
	case "is_insertable_into", "is_updatable":
		return yesNo(table)
	case "relhasindex", "hasindexes":
		return r.keys() != nil
	case "relnatts":
		return len(r.definition().Columns)
	case "reltuples":
		return float64(choose(table, r.definition().rows, -1))
	case "relpages":
		return (r.definition().bytes + 8191) / 8192
	case "definition", "view_definition":
		return " " + r.definition().query + ";"
	}
	return nil
}

func (k *key) get(column string) any {
	switch column {
	case "oid", "indexrelid", "conindid", "attrelid":
		return k.oid
	case "relname", "conname", "indexname", "constraint_name":
		return k.name
	case "relkind":
		return "i"
	case "relam":
		return btreeOID
	case "relhasindex", "relpages":
		return nil
	case "relnatts", "indnatts", "indnkeyatts":
		return len(k.Columns)
	case "indisprimary":
		return k.Primary
	case "contype":
		return choose(k.Primary, "p", "u")
	case "constraint_type":
		return k.constraintType()
	case "enforced":
		return yesNo(k.definition().Enforced)
	case "nulls_distinct":
		return choose[any](k.Primary, nil, "YES")
	case "indkey", "conkey":
		return k.positions()
	case "indcollation", "indclass", "indoption":
		return make([]int, len(k.Columns))
	case "indexdef":
		return k.indexText(true)
	}
	return k.relation.get(column)
}

// attribute is a column of a table, or of one of its keys.
type attribute struct {
	*relation
	key           *key // may be nil
	index, number int  // in the table, from 0; in the table or key, from 1
}

func (a *attribute) get(column string) any {
	d := a.definition()
	c := &d.Columns[a.index]
	switch column {
	case "attname", "column_name":
		return d.columns.Columns[a.index].Name
	case "attnum", "adnum", "ordinal_position":
		return a.number
	case "attnotnull":
		return c.NotNull && a.key == nil
	case "is_nullable":
		return yesNo(!c.NotNull)
	case "atthasdef":
		return c.Default != "" && a.key == nil
	case "adbin", "column_default":
		return choose[any](c.Default == "", nil, c.Default)
	case "is_identity":
		return yesNo(c.Identity != cluster.NoIdentity)
	case "attidentity":
		return []any{nil, "d", "a"}[c.Identity]
	case "identity_generation":
		return []any{nil, "BY DEFAULT", "ALWAYS"}[c.Identity]
	case "atttypid", "atttypmod", "attlen", "attbyval", "attalign", "attstorage", "attndims", "attcollation":
		sent, _ := typesOf(d.columns.Type(a.index), c.Declared.Name)
		return typeRow(sent.Type).with(sent.modifier, column)
	case "data_type", "udt_name", "character_maximum_length", "numeric_precision", "numeric_precision_radix", "numeric_scale", "datetime_precision":
		_, declared := typesOf(d.columns.Type(a.index), c.Declared.Name)
		return typeRow(declared.Type).with(declared.modifier, column)
	}
	if a.key != nil {
		return a.key.get(column)
	}
	return a.relation.get(column)
}

// typeRow is a row of pg_type.
type typeRow pgtype.Type

// with returns what a column with a type and a modifier has in a column of the catalogue.
func (t typeRow) with(modifier int32, column string) any {
	if column == "atttypmod" {
		return modifier
	}
	if column == "character_maximum_length" {
		return choose[any](t.Category == 'S' && modifier >= 4, modifier-4, nil)
	}
	sizes := map[string][3]any{"int2": {16, 2, 0}, "int4": {32, 2, 0}, "int8": {64, 2, 0}, "float4": {24, 2}, "float8": {53, 2}, "numeric": {nil, 10}}[t.Name]
	if t.Name == "numeric" && modifier >= 4 {
		sizes = [3]any{(modifier - 4) >> 16, 10, (modifier - 4) & 0xffff}
	}
	if i := slices.Index([]string{"numeric_precision", "numeric_precision_radix", "numeric_scale"}, column); i >= 0 {
		return sizes[i]
	}
	return t.get(column)
}

func (t typeRow) get(column string) any {
	array := t.Category == 'A'
	switch column {
	case "oid", "atttypid":
		return int64(t.OID)
	case "typname", "udt_name":
		return t.Name
	case "data_type":
		return choose(array, "ARRAY", t.SQLName)
	case "typlen", "attlen":
		return t.Len
	case "typbyval", "attbyval":
		return t.Len > 0 && t.Len <= 8
	case "typstorage", "attstorage":
		return choose(t.Len < 0, "x", "p")
	case "typcollation", "attcollation":
		return choose(t.Category == 'S', 100, 0)
	case "attndims":
		return choose(array, 1, 0)
	case "datetime_precision":
		return choose[any](t.Category == 'D' || t.Category == 'T', choose(t.Name == "date", 0, 6), nil)
	case "typtype":
		return choose(t.Category == 'P' || t.Category == 'X', "p", "b")
	case "typcategory":
		return string(rune(t.Category))
	case "typalign", "attalign":
		return string(rune(t.Align))
	case "typelem":
		return int64(t.Elem)
	case "typarray":
		return int64(t.Array)
	case "typinput", "typoutput", "typsend":
		return t.Functions + strings.TrimSuffix(column[3:], "put")
	case "typreceive":
		return t.Functions + "recv"
	}
	return nil
}

package pgcatalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/tables/names"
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
	enumRows
	procRows
	zoneRows
	activityRows
	lockRows
	roleRows
	userRows   // the roles with LOGIN
	groupRows  // the others
	authRows   // roleRows with their verifiers
	shadowRows // likewise userRows
	membershipRows
	roleSettingRows
	defaultACLRows
	usedColumnRows // the columns of keys, and those that foreign keys refer to

	// The rows of the others each belong to a table of the engine.
	tableRows
	viewRows
	relationRows // both
	classRows    // both, and the indexes and sequences
	materializedRows
	sequenceRows
	indexRows
	indexUsageRows
	constraintRows
	checkRows
	foreignKeyRows
	columnRows
	defaultRows // columns with a default
	keyColumnRows
	attributeRows // the columns of tables and of indexes
	ruleRows
	dependencyRows
	commentRows
	privilegeRows
	grantRows
)

// record is a row that is written out.
type record map[string]any

func (r record) get(column string) any { return r[column] }

// rows returns the rows of a kind. Unless only is nil, it has the tables to which they belong.
func (c *Catalog) rows(kind rowKind, only []*relation) (rows []row) {
	switch kind {
	case noRows:
	case oneRow:
		rows = []row{rightsRow{c, catalog.DatabaseName}}
	case schemaRows:
		c.list()
		for _, name := range slices.SortedFunc(maps.Keys(c.schemas), func(a, b string) int { return cmp.Compare(c.schemas[a], c.schemas[b]) }) {
			own := record{"oid": c.schemas[name], "nspname": name, "schema_name": name}
			rows = append(rows, overlay{own, rightsRow{c, names.Schema.Of(name)}})
		}
	case roleRows, userRows, groupRows, authRows, shadowRows, membershipRows, roleSettingRows:
		rows = c.roleRows(kind)
	case defaultACLRows:
		rows = c.defaultACLs()
	case enumRows:
		rows = c.labels()
	case zoneRows:
		rows = presentZones()
	case procRows:
		rows = typeFunctions()
	case activityRows:
		for _, a := range c.Activity() {
			rows = append(rows, a.row())
		}
	case lockRows:
		rows = c.lockRows()
	case usedColumnRows:
		for _, r := range c.list() {
			rows = r.appendColumnUsage(rows, true)
		}
	case methodRows:
		rows = accessMethods()
	case typeRows:
		for _, t := range pgtype.All() {
			rows = append(rows, typeRow(t))
		}
		c.list()
		for _, t := range c.types {
			rows = append(rows, t.enumType())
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
	if r.isMaterialized() {
		switch kind {
		case materializedRows:
			return append(rows, r)
		case tableRows, relationRows, columnRows: // PostgreSQL leaves these out, too
			return rows
		}
	}
	if r.kind == names.Table && (kind == relationRows || kind == classRows || kind == choose(r.isTable(), tableRows, viewRows)) {
		rows = append(rows, r)
	}
	if kind == columnRows || kind == defaultRows && !r.attached || kind == attributeRows {
		for i, c := range r.withColumns().Columns {
			if kind != defaultRows || c.Default != "" {
				rows = append(rows, &attribute{r, nil, i, i + 1})
			}
		}
	}
	if kind == classRows || kind == indexRows || kind == constraintRows || kind == attributeRows {
		rows = r.appendKeys(rows, kind)
	}
	switch kind {
	case classRows, sequenceRows:
		if q := r.sequence(); q != nil {
			rows = append(rows, q)
		}
	case constraintRows, checkRows, foreignKeyRows:
		for _, k := range r.constraints() {
			if kind != choose(k.check == nil, checkRows, foreignKeyRows) {
				rows = append(rows, k)
			}
		}
	case keyColumnRows:
		rows = r.appendColumnUsage(rows, false)
	case indexUsageRows:
		rows = r.appendIndexUsage(rows)
	case ruleRows:
		if r.query() != "" {
			rows = append(rows, record{"oid": r.oid + ruleOffset, "ev_class": r.oid})
		}
	case dependencyRows:
		rows = r.appendDependencies(rows)
	case privilegeRows, grantRows:
		rows = r.appendGrants(rows, kind)
	case commentRows:
		rows = r.appendComments(rows)
	}
	return rows
}

// appendKeys appends the rows of a kind that the indexes of r have.
func (r *relation) appendKeys(rows []row, kind rowKind) []row {
	for _, k := range r.keys() {
		if kind != attributeRows && (kind != constraintRows || k.isConstraint) {
			rows = append(rows, k)
		}
		for i, at := range r.positions(k.columns) {
			if kind == attributeRows && at > 0 {
				rows = append(rows, &attribute{r, k, at - 1, i + 1})
			}
		}
	}
	return rows
}

// common returns the value of a column that depends only on the session, or nil.
func (c *Catalog) common(column string) any {
	switch column {
	case "datname", "catalog_name", "table_catalog", "constraint_catalog", "udt_catalog", "unique_constraint_catalog", "sequence_catalog":
		return c.Database
	case "numbackends":
		return len(c.Activity())
	case "rolname", "usename", "tableowner", "viewowner", "matviewowner", "schema_owner", "sequenceowner":
		return c.User
	}
	return nil
}

func yesNo(yes bool) string { return choose(yes, "YES", "NO") }

func (r *relation) get(column string) any {
	table := r.View == ""
	switch column {
	case "oid", "relid", "indrelid", "conrelid", "attrelid", "adrelid":
		return r.oid
	case "relname", "tablename", "viewname", "matviewname", "table_name":
		return r.own
	case "schemaname", "table_schema", "constraint_schema":
		return r.schema
	case "relnamespace", "connamespace":
		return r.c.schemas[r.schema]
	case "relpersistence":
		return choose(names.IsTemp(r.schema), "t", "p")
	case "relchecks":
		return choose(table, len(r.definition().Checks), 0)
	case "relhastriggers": // clients ask only then for foreign keys
		return table && r.hasForeignKeys()
	case "relkind":
		return choose(r.isMaterialized(), "m", choose(table, "r", "v"))
	case "relispopulated", "ispopulated":
		return !r.isMaterialized() || !r.definition().Materialized.Unpopulated
	case "relhasrules":
		return r.query() != ""
	case "table_type":
		if names.IsTemp(r.schema) {
			return "LOCAL TEMPORARY"
		}
		return choose(table, "BASE TABLE", "VIEW")
	case "relam":
		return choose(table, heapOID, 0)
	case "is_insertable_into", "is_updatable":
		return yesNo(table)
	case "relhasindex", "hasindexes":
		return r.keys() != nil
	case "relnatts":
		return len(r.withColumns().Columns)
	case "reltuples":
		return float64(choose(table, r.definition().rows, -1))
	case "n_live_tup":
		return int64(max(0, r.get("reltuples").(float64)))
	case "xmin": // clients read a definition again if this has changed
		return int64(xxh3.HashString(r.ID) >> 33)
	case "relpages":
		return (r.definition().bytes + 8191) / 8192
	case "definition", "view_definition":
		return " " + r.c.Query(r.query()) + ";"
	}
	return r.c.rightsColumn(r.Name, column)
}

// attribute is a column of a table, or of one of its keys.
type attribute struct {
	*relation
	key           *key // may be nil
	index, number int  // the positions: in the table, from 0; in the table or key, from 1
}

var enumColumns = []string{"atttypid", "atttypmod", "attcollation", "attstorage", "data_type", "udt_name", "udt_schema"}

func (a *attribute) get(column string) any {
	d := a.withColumns()
	c := &d.Columns[a.index]
	if names.Type.Has(c.Declared.Name) && slices.Contains(enumColumns, column) {
		if t := stored(a.c.types, c.Declared.Name); t != nil {
			return t.enumType().get(column)
		}
	}
	switch column {
	case "oid": // the OID of the column's default
		return a.oid + int64(a.number)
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
		return choose[any](c.Default == "", nil, a.withType(c.Default))
	case "is_identity":
		return yesNo(c.Identity != cluster.NoIdentity)
	case "attidentity":
		return []any{nil, "d", "a"}[c.Identity]
	case "identity_generation":
		return []any{nil, "BY DEFAULT", "ALWAYS"}[c.Identity]
	case "atttypid", "atttypmod", "attlen", "attbyval", "attalign", "attstorage", "attndims", "attcollation":
		sent, _ := typesOf(d.columns.Type(a.index), c.Declared.Name)
		if a.c.Strict {
			sent = sentStrictly(d.columns.Type(a.index), c.Declared.Name, sent)
		}
		return typeRow(sent.Type).with(sent.modifier, column)
	case "data_type", "udt_name", "character_maximum_length", "numeric_precision", "numeric_precision_radix", "numeric_scale", "datetime_precision":
		_, declared := typesOf(d.columns.Type(a.index), c.Declared.Name)
		if a.c.Strict {
			declared = sentStrictly(d.columns.Type(a.index), c.Declared.Name, declared)
		}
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

package pgcatalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/names"
)

// key is an index. That of a primary or unique key may be a constraint, too.
type key struct {
	*relation
	cluster.Index
	oid                   int64
	columns               []string // each key's column name, or "" for an expression
	primary, isConstraint bool
}

// keys returns the keys and then the other indexes of r, as far as its block has OIDs.
func (r *relation) keys() (keys []*key) {
	if !r.isTable() {
		return nil
	}
	d := r.definition()
	for _, k := range d.Keys {
		x := cluster.Index{Name: catalog.KeyName(r.own, k), Keys: mapped(k.Columns, quote), Unique: true}
		for stored(r.c.relations, names.Join(r.schema, x.Name)) != nil || slices.ContainsFunc(keys, func(k *key) bool { return k.Index.Name == x.Name }) {
			x.Name += "1"
		}
		isConstraint := !k.IsIndex && !r.isMaterialized()
		keys = append(keys, &key{relation: r, Index: x, columns: k.Columns, primary: k.Primary, isConstraint: isConstraint})
	}
	for _, x := range d.Indexes {
		keys = append(keys, &key{relation: r, Index: x, columns: mapped(x.Keys, d.columnCalled)})
	}
	keys = keys[:min(len(keys), maxMembers)]
	for i, k := range keys {
		k.oid = r.oid + int64(i) + 1
	}
	return keys
}

func mapped(texts []string, f func(string) string) []string {
	all := make([]string, len(texts))
	for i, text := range texts {
		all[i] = f(text)
	}
	return all
}

// columnCalled returns the name of the column that an expression is, or "".
func (d *definition) columnCalled(expr string) string {
	for _, c := range d.Columns {
		if strings.EqualFold(strings.Trim(expr, "\"`"), c.Name) {
			return c.Name
		}
	}
	return ""
}

// key returns the index with an OID, or nil.
func (c *Catalog) key(oid int64) *key {
	if r := c.owner(oid); r != nil && oid > r.oid {
		if keys := r.keys(); int(oid-r.oid) <= len(keys) {
			return keys[oid-r.oid-1]
		}
	}
	return nil
}

// positions returns the numbers of some columns of r, from 1, and 0 for other names.
func (r *relation) positions(columns []string) (at []int) {
	for _, name := range columns {
		at = append(at, 1+slices.IndexFunc(r.definition().Columns, func(c cluster.Column) bool { return c.Name == name }))
	}
	return at
}

func (k *key) constraintType() string { return choose(k.primary, "PRIMARY KEY", "UNIQUE") }

func (k *key) indexText(qualified bool) string {
	return IndexText(k.Index, quote(k.Index.Name), choose(qualified, quote(k.schema)+"."+quote(k.own), k.shown(k.own)))
}

// IndexText returns the statement that makes an index. Both names must have their quotes.
func IndexText(x cluster.Index, name, table string) string {
	text := "CREATE " + choose(x.Unique, "UNIQUE ", "") + "INDEX " + name + " ON " + table +
		" USING " + methodOf(x) + " (" + strings.Join(x.Keys, ", ") + ")"
	return text + choose(x.Where == "", "", " WHERE "+x.Where)
}

// ForeignKeyText returns a foreign key as it is declared. parent is the name of its table in SQL.
func ForeignKeyText(k cluster.ForeignKey, parent string, quote func(string) string) string {
	return "FOREIGN KEY (" + strings.Join(mapped(k.Columns, quote), ", ") + ") REFERENCES " + parent +
		"(" + strings.Join(mapped(k.Referenced, quote), ", ") + ")" +
		choose(k.OnUpdate == "", "", " ON UPDATE "+k.OnUpdate) + choose(k.OnDelete == "", "", " ON DELETE "+k.OnDelete) +
		choose(k.Deferrable, " DEFERRABLE", "") + choose(k.Deferred, " INITIALLY DEFERRED", "")
}

func (k *key) get(column string) any {
	switch column {
	case "oid", "indexrelid", "conindid", "attrelid":
		return k.oid
	case "relname", "conname", "indexname", "constraint_name":
		return k.Index.Name
	case "relkind":
		return "i"
	case "relam":
		return indexMethods[methodOf(k.Index)]
	case "relhasindex", "relpages", "relchecks", "relhastriggers", "relacl":
		return nil
	case "relnatts", "indnatts", "indnkeyatts":
		return len(k.Keys)
	case "indisprimary":
		return k.primary
	case "indisunique":
		return k.Unique
	case "indpred":
		return choose[any](k.Where == "", nil, k.Where)
	case "indexprs":
		var exprs []string
		for i, name := range k.columns {
			exprs = append(exprs, choose(name == "", k.Keys[i:i+1], nil)...)
		}
		return choose[any](exprs == nil, nil, strings.Join(exprs, ", "))
	case "contype":
		return choose(k.primary, "p", "u")
	case "constraint_type":
		return k.constraintType()
	case "enforced":
		return yesNo(k.definition().Enforced)
	case "nulls_distinct":
		return choose[any](k.primary, nil, "YES")
	case "indkey", "conkey":
		return k.positions(k.columns)
	case "indcollation", "indclass", "indoption":
		return make([]int, len(k.Keys))
	case "indexdef":
		return k.indexText(true)
	case definitionColumn:
		return k.constraintType() + " (" + strings.Join(k.Keys, ", ") + ")"
	}
	return k.relation.get(column)
}

// definitionColumn is the text of a constraint. No virtual table has it.
const definitionColumn = "constraintdef"

// constraint is a CHECK or a foreign key.
type constraint struct {
	*relation
	oid     int64
	check   *cluster.Check // one of the two is nil
	foreign *cluster.ForeignKey
}

// constraints returns the CHECKs and foreign keys of r.
func (r *relation) constraints() (all []*constraint) {
	if !r.isTable() {
		return nil
	}
	d := r.definition()
	first := r.oid + int64(len(d.Keys)+len(d.Indexes)) + 1
	for i := range d.Checks {
		all = append(all, &constraint{relation: r, oid: first + int64(len(all)), check: &d.Checks[i]})
	}
	for i, k := range d.ForeignKeys {
		if stored(r.c.relations, k.Table) != nil {
			all = append(all, &constraint{relation: r, oid: first + int64(len(all)), foreign: &d.ForeignKeys[i]})
		}
	}
	return all
}

// hasForeignKeys reports whether r has a foreign key, or one refers to it.
func (r *relation) hasForeignKeys() bool {
	for name, s := range r.c.Snapshot.Strict {
		if slices.ContainsFunc(s.ForeignKeys, func(k cluster.ForeignKey) bool { return name == r.Name || k.Table == r.Name }) {
			return true
		}
	}
	return false
}

// constraintText returns the definition of the constraint with an OID, or nil.
func (c *Catalog) constraintText(oid int64) any {
	if r := c.owner(oid); r != nil {
		for _, row := range r.appendRows(nil, constraintRows) {
			if row.get("oid") == oid {
				return row.get(definitionColumn)
			}
		}
	}
	return nil
}

func (k *constraint) get(column string) any {
	if k.foreign != nil {
		return k.getForeign(column)
	}
	switch column {
	case "oid":
		return k.oid
	case "conname", "constraint_name":
		return k.check.Name
	case "contype":
		return "c"
	case "constraint_type":
		return "CHECK"
	case "enforced":
		return "YES"
	case "connoinherit":
		return false
	case "conbin", "check_clause":
		return "(" + k.check.Condition + ")"
	case definitionColumn:
		return "CHECK (" + k.check.Condition + ")"
	}
	return k.relation.get(column)
}

func (k *constraint) parent() *relation { return stored(k.c.relations, k.foreign.Table) }

// parentKey returns the key that a foreign key refers to, or nil.
func (k *constraint) parentKey() *key {
	for _, key := range k.parent().keys() {
		if key.Unique && slices.Equal(slices.Sorted(slices.Values(key.columns)), slices.Sorted(slices.Values(k.foreign.Referenced))) {
			return key
		}
	}
	return nil
}

var actionLetters = map[string]string{"": "a", "RESTRICT": "r", "CASCADE": "c", "SET NULL": "n", "SET DEFAULT": "d"}

func (k *constraint) getForeign(column string) any {
	f, parent := k.foreign, k.parent()
	switch column {
	case "conindid", "unique_constraint_name":
		if key := k.parentKey(); key != nil {
			return choose[any](column == "conindid", key.oid, key.Index.Name)
		}
	case "conkey":
		return k.positions(f.Columns)
	case "confkey":
		return parent.positions(f.Referenced)
	case definitionColumn:
		return ForeignKeyText(*f, parent.shown(parent.own), quote)
	}
	own := record{
		"oid": k.oid, "conname": f.Name, "constraint_name": f.Name, "contype": "f", "constraint_type": "FOREIGN KEY", "enforced": "YES",
		"confrelid": parent.oid, "unique_constraint_schema": parent.schema, "confmatchtype": "s", "match_option": "NONE",
		"confupdtype": actionLetters[f.OnUpdate], "confdeltype": actionLetters[f.OnDelete],
		"update_rule": cmp.Or(f.OnUpdate, "NO ACTION"), "delete_rule": cmp.Or(f.OnDelete, "NO ACTION"),
		"condeferrable": f.Deferrable, "condeferred": f.Deferred, "is_deferrable": yesNo(f.Deferrable), "initially_deferred": yesNo(f.Deferred),
	}
	return overlay{own, k.relation}.get(column)
}

// overlay is a row with other values in some columns.
type overlay struct {
	own record
	row
}

func (o overlay) get(column string) any {
	if value, ok := o.own[column]; ok {
		return value
	}
	return o.row.get(column)
}

// appendColumnUsage appends a row for each column of the keys and foreign keys of r. With
// referenced, those of a foreign key are the columns that it refers to.
func (r *relation) appendColumnUsage(rows []row, referenced bool) []row {
	for _, k := range r.keys() {
		for i := 0; i < len(k.columns) && k.isConstraint; i++ {
			rows = append(rows, overlay{record{"column_name": k.columns[i], "ordinal_position": i + 1}, k})
		}
	}
	for _, k := range r.constraints() {
		for i := 0; k.foreign != nil && i < len(k.foreign.Columns); i++ {
			own := record{"column_name": k.foreign.Columns[i], "ordinal_position": i + 1}
			if key := k.parentKey(); key != nil {
				own["position_in_unique_constraint"] = slices.Index(key.columns, k.foreign.Referenced[i]) + 1
			}
			if referenced {
				own = record{"column_name": k.foreign.Referenced[i], "table_name": k.parent().own, "table_schema": k.parent().schema}
			}
			rows = append(rows, overlay{own, k})
		}
	}
	return rows
}

package pgcatalog

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rows for sequences, enum types, dependencies, comments and connections.

// sequence is a stored sequence, or the one that stands for the identity column of a table.
type sequence struct {
	*relation
	catalog.Sequence
	oid    int64
	name   string
	table  *relation // the owner, or nil
	column int       // the owner's column, from 1
}

// sequence returns r if it is one, or else that of its identity column, or nil.
func (r *relation) sequence() *sequence {
	if r.kind == names.Sequence {
		q := &sequence{relation: r, Sequence: r.c.Sequence(r.Name), oid: r.oid, name: r.own}
		if q.table = stored(r.c.relations, q.Table); q.table != nil {
			q.column = q.table.positions([]string{q.table.definition().columnCalled(q.Column)})[0]
		}
		return q
	} else if !r.isTable() {
		return nil
	}
	d := r.definition()
	for i, c := range d.Columns {
		if c.Identity == cluster.NoIdentity {
			continue
		}
		q := &sequence{relation: r, Sequence: catalog.NewSequence(), oid: r.oid + identityOffset,
			name: catalog.IdentitySequence(r.own, c.Name), table: r, column: i + 1}
		q.Start, q.Last, q.Called = max(c.IdentityStart, 1), d.NextIdentity-1, d.NextIdentity > max(c.IdentityStart, 1)
		named, _ := sqltype.Lookup(c.Declared.Name, 0)
		if _, most, narrow := named.Range(); narrow && named.Postgres != "" {
			q.Type, q.Max = c.Declared.Name, most
		}
		return q
	}
	return nil
}

// serialSequence returns the name of the sequence that a column of r owns, or nil.
func (r *relation) serialSequence(column string) any {
	for _, other := range r.c.list() {
		if other != r && other.kind != names.Sequence {
			continue
		}
		if q := other.sequence(); q != nil && q.table == r && q.column > 0 && r.definition().Columns[q.column-1].Name == column {
			return quote(q.schema) + "." + quote(q.name)
		}
	}
	return nil
}

func (q *sequence) get(column string) any {
	if column == "relacl" && q.kind != names.Sequence {
		return nil
	}
	t, _ := pgtype.ByName(q.Type)
	text := func(n int64) string { return strconv.FormatInt(n, 10) }
	own := record{
		"oid": q.oid, "seqrelid": q.oid, "relid": q.oid, "relname": q.name,
		"sequencename": q.name, "sequence_name": q.name, "sequence_schema": q.schema,
		"relkind": "S", "relam": 0, "relhasindex": false, "relchecks": 0, "relhastriggers": false, "relnatts": 3, "reltuples": 1.0, "relpages": 1,
		"seqtypid": int64(t.OID), "data_type": q.Type, "numeric_precision": 8 * t.Len, "seqcycle": q.Cycle, "cycle": q.Cycle, "cycle_option": yesNo(q.Cycle),
		"seqstart": q.Start, "start_value": q.Start, "seqincrement": q.Increment, "increment_by": q.Increment, "increment": text(q.Increment),
		"seqmin": q.Min, "min_value": q.Min, "minimum_value": text(q.Min), "seqmax": q.Max, "max_value": q.Max, "maximum_value": text(q.Max),
		"last_value": choose[any](q.Called && q.isReadable(), q.Last, nil),
	}
	return overlay{own, q.relation}.get(column)
}

// labels returns the rows of pg_enum.
func (c *Catalog) labels() (rows []row) {
	c.list()
	for _, t := range c.types {
		e, _ := catalog.DecodeEnum(t.View)
		for i, label := range e.Labels {
			rows = append(rows, record{"oid": t.oid + int64(i) + 1, "enumtypid": t.oid, "enumsortorder": float64(i + 1), "enumlabel": label})
		}
	}
	return rows
}

// enumType returns the row of an enum type in pg_type, with what a column of that type has.
func (r *relation) enumType() row {
	return overlay{record{
		"oid": r.oid, "atttypid": r.oid, "atttypmod": -1, "typname": r.own, "udt_name": r.own, "udt_schema": r.schema, "data_type": "USER-DEFINED",
		"typnamespace": r.c.schemas[r.schema], "typtype": "e", "typcategory": "E", "typarray": 0,
		"typowner": r.get("typowner"),
	}, typeRow{Len: 4, Align: 'i', Functions: "enum_"}}
}

// typeFunctions returns the rows of the functions that pg_type names.
func typeFunctions() (rows []row) {
	seen := map[string]bool{}
	for _, t := range append(slices.Clip(pgtype.All()), pgtype.Type{Functions: "enum_"}) {
		for _, suffix := range []string{"in", "out", "recv", "send"} {
			if name := t.Functions + suffix; !seen[name] {
				seen[name] = true
				rows = append(rows, record{"oid": firstProcOID + len(rows), "proname": name})
			}
		}
	}
	return rows
}

// appendDependencies appends the rows of pg_depend for what r needs. Those of a view belong to its
// rule, which needs the view itself, too.
func (r *relation) appendDependencies(rows []row) []row {
	add := func(class, oid, refClass, ref int64, column int, how string) {
		rows = append(rows, record{"classid": class, "objid": oid, "refclassid": refClass, "refobjid": ref, "refobjsubid": column, "deptype": how})
	}
	if r.schema != names.Public || r.isMaterialized() { // pg_dump finds the order of refreshes from this row
		add(classOID, r.oid, namespaceOID, r.c.schemas[r.schema], 0, "n")
	}
	if r.query() != "" {
		add(rewriteOID, r.oid+ruleOffset, classOID, r.oid, 0, "i")
		for _, name := range r.c.Uses(r.query()) {
			if used := stored(r.c.relations, name); used != nil {
				add(rewriteOID, r.oid+ruleOffset, classOID, used.oid, 0, "n")
			}
		}
	} else if q := r.sequence(); q != nil && q.column > 0 {
		add(classOID, q.oid, classOID, q.table.oid, q.column, choose(q.table == r, "i", "a"))
	}
	for _, k := range r.keys() {
		if k.isConstraint {
			add(classOID, k.oid, constraintOID, k.oid, 0, "i")
		}
	}
	for i := 0; r.isTable() && i < len(r.definition().Columns); i++ {
		for _, q := range r.c.sequencesIn(r.definition().Columns[i].Default) {
			add(defaultOID, r.oid+int64(i)+1, classOID, q.oid, 0, "n")
		}
	}
	return rows
}

// sequencesIn returns the sequences that a default calls. It has their names with their schemas.
func (c *Catalog) sequencesIn(expr string) (all []*relation) {
	for _, call := range strings.Split(expr, "nextval('")[1:] {
		name, _, _ := strings.Cut(call, "')")
		schema, own := splitName(strings.ReplaceAll(name, "''", "'"))
		if q := c.lookUp(names.Sequence, schema, own); q != nil {
			all = append(all, q)
		}
	}
	return all
}

// appendComments appends the rows of pg_description for r.
func (r *relation) appendComments(rows []row) []row {
	for column := 0; column <= len(r.definition().Columns); column++ {
		if text := r.comment(int64(column)); text != nil {
			rows = append(rows, record{"objoid": r.oid, "objsubid": column, "description": text})
		}
	}
	return rows
}

// comment returns that of a column, from 1, or for 0 that of r. It is nil if there is none.
func (r *relation) comment(column int64) any {
	d := r.definition()
	text := choose(column == 0, d.Comment, "")
	if column > 0 && column <= int64(len(d.Columns)) {
		text = d.Columns[column-1].Comment
	}
	return choose[any](text == "", nil, text)
}

package postgres

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
)

// catalog is the database as of one snapshot.
type catalog struct {
	*database
	conn     *connection
	snapshot snapshot
	pooled   bool                    // the connection is to a pooler
	utf8     bool                    // the server's strings have the bytes that ours have
	known    map[foreign.Name]*table // tables by the names that resolve to them
}

func (d *database) Begin(ctx context.Context) (foreign.Catalog, error) {
	conn, pooled, err := d.acquire(ctx)
	if err != nil {
		return nil, err
	}
	return &catalog{
		database: d, conn: newConnection(conn), pooled: pooled,
		utf8: conn.ParameterStatus("server_encoding") == "UTF8", known: map[foreign.Name]*table{},
	}, nil
}

func (c *catalog) Close() { c.end(c.conn.release(), c.pooled) }

// read calls query in the snapshot.
func (c *catalog) read(ctx context.Context, query queryFunc) error {
	return c.conn.use(ctx, func(contended <-chan struct{}) error {
		if err := c.snapshot.enter(c.conn); err != nil {
			return err
		}
		return query(contended)
	})
}

// columnsQuery has a row for each column. The type of a domain is its innermost base type, also in
// an array. Where a table has never been analyzed, it is taken for large.
const columnsQuery = `WITH RECURSIVE chain (oid, base, modifier) AS (
		SELECT oid, typbasetype, typtypmod FROM pg_catalog.pg_type WHERE typtype = 'd'
		UNION ALL
		SELECT chain.oid, typbasetype, typtypmod FROM chain JOIN pg_catalog.pg_type t ON t.oid = base AND typtype = 'd'
	), domains AS (
		SELECT chain.*, typarray FROM chain JOIN pg_catalog.pg_type t ON t.oid = base AND typtype <> 'd'
	)
	SELECT n.nspname, c.relname, CASE WHEN c.reltuples > 0 THEN c.reltuples::int8 ELSE 100000 END, a.attname,
		coalesce(nullif(element.typarray, 0), t.oid), coalesce(d.modifier, a.atttypmod),
		t.typcategory = 'A', coalesce(k.collisdeterministic, true),
		c.relkind IN ('r', 'p', 'v'), has_table_privilege(c.oid, 'SELECT'),
		n.nspname = ANY (current_schemas(false)) AND pg_table_is_visible(c.oid)
	FROM pg_catalog.pg_class c
	JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
	JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
	LEFT JOIN domains d ON d.oid = a.atttypid
	JOIN pg_catalog.pg_type t ON t.oid = coalesce(d.base, a.atttypid)
	LEFT JOIN domains element ON element.oid = t.typelem
	LEFT JOIN pg_catalog.pg_collation k ON k.oid = a.attcollation
	WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND `

// find returns the tables for which a condition with parameters holds, in the order of the search
// path.
func (c *catalog) find(ctx context.Context, condition string, params ...[]byte) (all []*table, _ error) {
	const order = " ORDER BY array_position(current_schemas(false), n.nspname), 1, 2, a.attnum"
	var r *pgconn.Result
	err := c.conn.background(ctx, func() error {
		return c.conn.use(ctx, func(<-chan struct{}) error {
			r = c.conn.pg.ExecParams(c.conn.lifetime, columnsQuery+condition+order, params, nil, nil, nil).Read()
			return r.Err
		})
	})
	if err != nil {
		return nil, err
	}
	var t *table
	for _, row := range r.Rows {
		if len(row) != 11 {
			return nil, errMalformed
		}
		rows, errRows := strconv.ParseInt(string(row[2]), 10, 64)
		oid, errOID := strconv.ParseUint(string(row[4]), 10, 32)
		modifier, errModifier := strconv.Atoi(string(row[5]))
		if cmp.Or(errRows, errOID, errModifier) != nil {
			return nil, errMalformed
		}
		if name := (foreign.Name{Schema: string(row[0]), Table: string(row[1])}); t == nil || t.name != name {
			t = &table{catalog: c, name: name, rows: rows}
			t.truncatable, t.lockable = string(row[8]) == "t", string(row[9]) == "t"
			t.visible = string(row[10]) == "t" || c.schema != ""
			all, c.known[name] = append(all, t), t
		}
		a := newAttribute(string(row[3]), pgtype.OID(oid), modifier, string(row[6]) == "t")
		a.deterministic = string(row[7]) == "t"
		t.columns = append(t.columns, a)
	}
	return all, nil
}

func (c *catalog) List(ctx context.Context) (all []foreign.Listed, _ error) {
	tables, err := c.find(ctx, `NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)' AND $1::text IN ('', n.nspname)
		AND has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT')`, []byte(c.schema))
	for _, t := range tables {
		c.known[t.shortName()] = t
		schema, _ := t.Schema()
		all = append(all, foreign.Listed{Name: t.shortName(), Columns: schema.Seen().Columns})
	}
	return all, err
}

func (c *catalog) Table(ctx context.Context, name foreign.Name) (_ foreign.Table, err error) {
	name.Schema = cmp.Or(name.Schema, c.schema)
	if quoteString(name.Schema+name.Table) == "" || c.schema != "" && !strings.EqualFold(name.Schema, c.schema) {
		return foreign.Table{}, foreign.ErrNoTable
	}
	t := c.known[name]
	if t == nil {
		if t, err = c.lookUp(ctx, name); err != nil {
			return foreign.Table{}, err
		}
		c.known[name] = t
	}
	c.snapshot.add(t)
	return foreign.Scanned(ctx, t.shortName().In(c.name), t), nil
}

// lookUp returns the table with a name. Without a schema, that is the first in the search path.
func (c *catalog) lookUp(ctx context.Context, name foreign.Name) (*table, error) {
	const similar = `lower(c.relname) = lower($2 COLLATE "C")
		AND (lower(n.nspname) = lower($1 COLLATE "C") OR $1 = '' AND n.nspname = ANY (current_schemas(false)))`
	found, err := c.find(ctx, similar, []byte(name.Schema), []byte(name.Table))
	if err != nil || len(found) == 0 {
		return nil, cmp.Or(err, foreign.ErrNoTable)
	}
	if name.Schema == "" {
		exact := slices.IndexFunc(found, func(t *table) bool { return t.name.Table == name.Table })
		name.Schema = found[max(exact, 0)].name.Schema
		found = slices.DeleteFunc(found, func(t *table) bool { return t.name.Schema != name.Schema })
	}
	exact := slices.IndexFunc(found, func(t *table) bool { return t.name == name })
	if exact < 0 && len(found) > 1 {
		return nil, errors.New("several tables differ from " + name.Table + " only in upper and lower case")
	}
	return found[max(exact, 0)], nil
}

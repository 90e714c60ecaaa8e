package postgres

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/pgtype"
)

// catalog is the database as of one snapshot.
type catalog struct {
	*database
	leader   *pgconn.PgConn // holds the snapshot, and locks no table
	snapshot string
	utf8     bool // the server's strings have the bytes that ours have
	known    map[foreign.Name]*table

	readersMu sync.Mutex
	readers   []*pgconn.PgConn // idle, in the snapshot
}

func (d *database) Begin(ctx context.Context) (foreign.Catalog, error) {
	conn, r, err := d.begin(ctx, "SELECT pg_catalog.pg_export_snapshot()")
	if err != nil {
		return nil, err
	}
	if len(r.Rows) != 1 || len(r.Rows[0]) != 1 {
		d.discard(conn)
		return nil, errMalformed
	}
	return &catalog{
		database: d, leader: conn, snapshot: string(r.Rows[0][0]),
		utf8: conn.ParameterStatus("server_encoding") == "UTF8", known: map[foreign.Name]*table{},
	}, nil
}

func (c *catalog) Close() {
	for _, conn := range append(c.readers, c.leader) {
		c.end(conn)
	}
}

// read calls f with a connection in the snapshot.
func (c *catalog) read(ctx context.Context, f func(*pgconn.PgConn) error) (err error) {
	c.readersMu.Lock()
	conn := pop(&c.readers)
	c.readersMu.Unlock()
	if conn == nil {
		if conn, _, err = c.begin(ctx, "SET TRANSACTION SNAPSHOT "+quoteString(c.snapshot)); err != nil {
			return err
		}
	}
	if err := f(conn); err != nil {
		c.discard(conn)
		return describe(err)
	}
	c.readersMu.Lock()
	defer c.readersMu.Unlock()
	c.readers = append(c.readers, conn)
	return nil
}

// columnsQuery has a row for each column. The type of a domain is its base type. Where a table has
// never been analyzed, it is taken for large.
const columnsQuery = `SELECT n.nspname, c.relname, CASE WHEN c.reltuples > 0 THEN c.reltuples::int8 ELSE 100000 END, a.attname,
		CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END, CASE t.typtype WHEN 'd' THEN t.typtypmod ELSE a.atttypmod END,
		t.typcategory = 'A', coalesce(k.collisdeterministic, true)
	FROM pg_catalog.pg_class c
	JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
	JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
	JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
	LEFT JOIN pg_catalog.pg_collation k ON k.oid = a.attcollation
	WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND `

// find returns the tables for which a condition with parameters holds.
func (c *catalog) find(ctx context.Context, condition string, params ...[]byte) (all []*table, _ error) {
	r := c.leader.ExecParams(ctx, columnsQuery+condition+" ORDER BY 1, 2, a.attnum", params, nil, nil, nil).Read()
	if r.Err != nil {
		return nil, describe(r.Err)
	}
	var t *table
	for _, row := range r.Rows {
		if len(row) != 8 {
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
			all, c.known[name] = append(all, t), t
		}
		a := newAttribute(string(row[3]), pgtype.OID(oid), modifier, string(row[6]) == "t")
		a.deterministic = string(row[7]) == "t"
		t.columns = append(t.columns, a)
	}
	return all, nil
}

func (c *catalog) defaultSchema() string { return cmp.Or(c.schema, "public") }

// short returns a name without the default schema.
func (c *catalog) short(name foreign.Name) foreign.Name {
	if name.Schema == c.defaultSchema() {
		name.Schema = ""
	}
	return name
}

func (c *catalog) List(ctx context.Context) (all []foreign.Listed, _ error) {
	tables, err := c.find(ctx, `NOT c.relispartition AND n.nspname !~ '^(pg_|information_schema$)' AND $1::text IN ('', n.nspname)
		AND has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT')`, []byte(c.schema))
	for _, t := range tables {
		schema, _ := t.Schema()
		all = append(all, foreign.Listed{Name: c.short(t.name), Columns: schema.Seen().Columns})
	}
	return all, err
}

func (c *catalog) Table(ctx context.Context, name foreign.Name) (foreign.Table, error) {
	name.Schema = cmp.Or(name.Schema, c.defaultSchema())
	if quoteString(name.Schema+name.Table) == "" || c.schema != "" && !strings.EqualFold(name.Schema, c.schema) {
		return foreign.Table{}, foreign.ErrNoTable
	}
	t := c.known[name]
	if t == nil {
		const similar = `lower(n.nspname) = lower($1 COLLATE "C") AND lower(c.relname) = lower($2 COLLATE "C")`
		found, err := c.find(ctx, similar, []byte(name.Schema), []byte(name.Table))
		exact := slices.IndexFunc(found, func(t *table) bool { return t.name == name })
		if err != nil || len(found) == 0 {
			return foreign.Table{}, cmp.Or(err, foreign.ErrNoTable)
		} else if exact < 0 && len(found) > 1 {
			return foreign.Table{}, errors.New("several tables differ from " + name.Table + " only in upper and lower case")
		}
		t = found[max(exact, 0)]
	}
	return foreign.Scanned(ctx, c.short(t.name).In(c.name), t), nil
}

package sqlite

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

func init() {
	foreign.Drivers["sqlite"] = foreign.Driver{Options: []string{"all_varchar", "busy_timeout"}, Open: open}
}

// database is a file. Nothing stays open between statements, so it may be replaced.
type database struct {
	name, uri string
	allText   bool
	busyTime  time.Duration // how long to wait for the lock of a writer
}

func open(ctx context.Context, c foreign.Config) (foreign.Database, error) {
	if info, err := foreign.Stat(c.Location); err != nil || !info.Mode().IsRegular() {
		return nil, cmp.Or(err, errors.New("it is not a file"))
	}
	path, err := filepath.Abs(c.Location)
	if err != nil {
		return nil, err
	}
	d := &database{name: c.Name, uri: "file:" + (&url.URL{Path: filepath.ToSlash(path)}).EscapedPath() + "?mode=ro"}
	if d.allText, err = strconv.ParseBool(cmp.Or(c.Options["all_varchar"], "false")); err != nil {
		return nil, errors.New("option ALL_VARCHAR is true or false")
	}
	milliseconds, err := strconv.ParseUint(cmp.Or(c.Options["busy_timeout"], "5000"), 10, 31)
	if err != nil {
		return nil, errors.New("option BUSY_TIMEOUT is a number of milliseconds")
	}
	d.busyTime = time.Duration(milliseconds) * time.Millisecond
	first, err := d.Begin(ctx)
	if err != nil {
		return nil, err
	}
	first.Close()
	return d, nil
}

func (*database) Close() {}

// catalog is a connection in a transaction.
type catalog struct {
	*database
	utf8   bool // SQLite compares the bytes that we get
	tables []*table

	mu   sync.Mutex
	conn *sqlite3.Conn
}

func (d *database) Begin(ctx context.Context) (foreign.Catalog, error) {
	conn, err := sqlite3.OpenContext(ctx, d.uri)
	if err != nil {
		return nil, err
	}
	c := &catalog{database: d, conn: conn}
	if err := c.do(ctx, c.begin); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *catalog) begin() error {
	_, err := c.conn.Config(sqlite3.DBCONFIG_DQS_DML, true) // old views have "strings"
	if err := cmp.Or(err, c.conn.BusyTimeout(c.busyTime), c.conn.Exec("BEGIN")); err != nil {
		return err
	}
	const list = `SELECT name, rootpage > 0, (SELECT encoding FROM pragma_encoding) FROM sqlite_schema WHERE type IN ('table', 'view') ORDER BY 1`
	return c.each(list, func(row *sqlite3.Stmt) bool {
		c.tables = append(c.tables, &table{catalog: c, name: row.ColumnText(0), stored: row.ColumnBool(1)})
		c.utf8 = row.ColumnText(2) == "UTF-8"
		return true
	})
}

func (c *catalog) Close() { _ = c.do(context.Background(), c.conn.Close) } // the connection only read

// do calls f, which may use the connection until ctx ends. The library panics if it lacks memory.
func (c *catalog) do(ctx context.Context, f func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.conn.SetInterrupt(ctx)
	err := task.Run(f)
	if p := (*task.Panic)(nil); errors.As(err, &p) && strings.Contains(p.Cause(), "out of memory") {
		err = errors.New("sqlite3: out of memory: a statement has 256 MiB there")
	}
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	return nil
}

// each calls f for the rows of a query while that returns true.
func (c *catalog) each(query string, f func(row *sqlite3.Stmt) bool) error {
	s, _, err := c.conn.Prepare(query)
	if err != nil {
		return err
	}
	defer s.Close()
	for s.Step() && f(s) {
	}
	return s.Err()
}

func (c *catalog) List(ctx context.Context) (all []foreign.Listed, _ error) {
	for _, t := range c.tables {
		if !strings.HasPrefix(t.name, "sqlite_") {
			_ = c.do(ctx, t.describe) // a query of it reports the error
			schema, _ := t.Schema()
			all = append(all, foreign.Listed{Name: foreign.Name{Table: t.name}, Columns: schema.Columns})
		}
	}
	return all, ctx.Err()
}

func (c *catalog) Table(ctx context.Context, name foreign.Name) (foreign.Table, error) {
	var found *table
	for _, t := range c.tables {
		if t.name == name.Table || found == nil && strings.EqualFold(t.name, name.Table) {
			found = t
		}
	}
	if lower := strings.ToLower(name.Table); lower == "sqlite_master" || lower == "sqlite_schema" {
		found = &table{catalog: c, name: lower}
	}
	if found == nil || !names.IsPublic(name.Schema) {
		return foreign.Table{}, foreign.ErrNoTable
	}
	if err := c.do(ctx, found.open); err != nil {
		return foreign.Table{}, err
	}
	return foreign.Scanned(ctx, foreign.Name{Table: found.name}.In(c.name), found), nil
}

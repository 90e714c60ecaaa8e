package driver

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
	sqltext "github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// conn is a connection.
type conn struct {
	from   *connector
	losses int64 // what from.losses was when the connection was made
	db     *engine.Conn
	own    io.Closer // closes with the connection; may be nil
}

var (
	_ driver.QueryerContext     = (*conn)(nil)
	_ driver.ExecerContext      = (*conn)(nil)
	_ driver.ConnPrepareContext = (*conn)(nil)
	_ driver.ConnBeginTx        = (*conn)(nil)
	_ driver.NamedValueChecker  = (*conn)(nil)
	_ driver.Pinger             = (*conn)(nil)
	_ driver.SessionResetter    = (*conn)(nil)
	_ driver.Validator          = (*conn)(nil)
)

// QueryContext runs a statement and returns its rows.
func (c *conn) QueryContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Rows, error) {
	r, err := c.db.Query(ctx, text, values(args)...)
	if err != nil {
		return nil, c.note(err)
	}
	return newRows(c, r), nil
}

// ExecContext runs a statement and returns the number of rows that it changed or wrote. With the
// option multi-statements, text may be a script without parameters.
func (c *conn) ExecContext(ctx context.Context, text string, args []driver.NamedValue) (driver.Result, error) {
	if !c.from.source.scripts || len(args) > 0 {
		return c.exec(ctx, text, values(args))
	}
	var last driver.Result = result{}
	for cut := (engine.Splitter{Dialect: c.from.source.engine.Dialect}); text != ""; {
		n := cmp.Or(cut.Next(text, true), len(text))
		if whole, rest := engine.Split(text[:n]); len(whole) > 0 || rest != "" {
			var err error
			if last, err = c.exec(ctx, text[:n], nil); err != nil {
				return nil, err
			}
		}
		text = text[n:]
	}
	return last, nil
}

func (c *conn) exec(ctx context.Context, text string, args []any) (driver.Result, error) {
	r, err := c.db.Exec(ctx, text, args...)
	if err != nil {
		return nil, c.note(err)
	}
	if slices.Contains(r.Warnings, statement.NoTransaction) && c.from.abandoned.Swap(false) {
		return nil, errAbandoned
	}
	return result{driver.RowsAffected(r.Rows), r.LastInsertID}, nil
}

// result is what a statement did.
type result struct {
	rows driver.RowsAffected
	id   int64
}

// RowsAffected returns the number of rows that the statement changed or wrote.
func (r result) RowsAffected() (int64, error) { return int64(r.rows), nil }

// LastInsertId returns the value of the identity column that an INSERT made last.
func (r result) LastInsertId() (int64, error) {
	if r.id == 0 {
		return r.rows.LastInsertId() // an error
	}
	return r.id, nil
}

// values returns arguments as Engine.Query takes them.
func values(args []driver.NamedValue) []any {
	vs := make([]any, len(args))
	for i, a := range args {
		vs[i] = a.Value
		if a.Name != "" {
			vs[i] = sql.Named(a.Name, a.Value)
		}
	}
	return vs
}

// CheckNamedValue accepts every value: the engine knows best which ones it takes.
func (c *conn) CheckNamedValue(*driver.NamedValue) error { return nil }

// Ping checks that the engine answers.
func (c *conn) Ping(ctx context.Context) error {
	_, err := c.db.Exec(ctx, "SELECT 1")
	return c.note(err)
}

// note returns err. If err means that the node does not answer, all connections made so far count
// as lost.
func (c *conn) note(err error) error {
	if err != nil && errors.Is(err, statement.Remote.Unavailable) {
		c.from.losses.CompareAndSwap(c.losses, c.losses+1)
	}
	return err
}

// ResetSession returns ErrBadConn for a lost connection. Package sql then connects again, to a node
// that answers.
func (c *conn) ResetSession(context.Context) error {
	if c.from.losses.Load() != c.losses {
		return driver.ErrBadConn
	}
	return nil
}

// Close ends the connection, and rolls back an open transaction.
func (c *conn) Close() error { return errors.Join(c.db.Close(), closeOwn(c.own)) }

// Prepare is PrepareContext without a context.
func (c *conn) Prepare(text string) (driver.Stmt, error) {
	return c.PrepareContext(context.Background(), text)
}

// PrepareContext checks the syntax of a statement. Tables and columns are looked up each time that
// it runs, and so is the dialect.
func (c *conn) PrepareContext(ctx context.Context, text string) (driver.Stmt, error) {
	// Asking the session takes a statement, so the likely dialects come first.
	initial, _ := syntax.ParseDialect(c.from.source.engine.Dialect)
	for _, dialect := range []syntax.Dialect{initial, syntax.Standard, syntax.MySQL} {
		if checkSyntax(dialect, text) == nil {
			return &stmt{c, text}, nil
		}
	}
	var name string
	if err := c.db.QueryRow(ctx, "SHOW dialect").Scan(&name); err != nil {
		return nil, c.note(err)
	}
	current, _ := syntax.ParseDialect(name)
	if err := checkSyntax(current, text); err != nil {
		return nil, statement.Inside.Error(err)
	}
	return &stmt{c, text}, nil
}

// checkSyntax parses a statement whose arguments are unknown, so that $name has two readings.
func checkSyntax(dialect syntax.Dialect, text string) error {
	p := sqltext.ParserOf(dialect)
	_, err := p.Parse(text)
	if err != nil && strings.Contains(text, "$") {
		p.Limits.NamedArgs = true
		_, err = p.Parse(text)
	}
	return err
}

// stmt is a prepared statement.
type stmt struct {
	conn *conn
	text string
}

// Close does nothing.
func (s *stmt) Close() error { return nil }

// NumInput returns -1: the engine counts the arguments.
func (s *stmt) NumInput() int { return -1 }

// QueryContext runs the statement and returns its rows.
func (s *stmt) QueryContext(ctx context.Context, args []driver.NamedValue) (driver.Rows, error) {
	return s.conn.QueryContext(ctx, s.text, args)
}

// ExecContext runs the statement.
func (s *stmt) ExecContext(ctx context.Context, args []driver.NamedValue) (driver.Result, error) {
	return s.conn.ExecContext(ctx, s.text, args)
}

// Query fails: QueryContext took its place in Go 1.8.
func (s *stmt) Query([]driver.Value) (driver.Rows, error) { return nil, errOld }

// Exec fails: ExecContext took its place in Go 1.8.
func (s *stmt) Exec([]driver.Value) (driver.Result, error) { return nil, errOld }

var errOld = errors.New("statements of eau2 run with QueryContext and ExecContext only")

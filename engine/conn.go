package engine

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// Conn is a connection to an Engine or a remote.Client, which goroutines share and which therefore
// refuse the statement BEGIN. On a Conn, BEGIN starts a transaction for the statements that follow,
// until COMMIT or ROLLBACK. SET LOCAL changes the settings of that transaction alone.
type Conn struct {
	db DB
	tx statement.Transaction

	endSession func() error // nil if the session is that of db
	closed     atomic.Bool  // endSession has been called
}

// NewConn returns a Conn that shares the session of db: SET changes the settings of the Engine or
// Client. It needs no Close unless a transaction is open.
func NewConn(db DB) *Conn { return &Conn{db: db} }

// NewSession returns a Conn with a session of its own, which begins with the current settings of
// db. Its SET, variables, CURRVAL, PREPARE and TEMPORARY tables affect no other session, and end
// with Close. For a remote.Client it opens another connection to the node; ctx limits only that.
func NewSession(ctx context.Context, db DB) (*Conn, error) {
	if e, ok := db.(*Engine); ok {
		return e.newSession(ctx)
	}
	if statement.Remote.Fork != nil {
		client, err := statement.Remote.Fork(ctx, db)
		if err != nil {
			return nil, asError(err)
		}
		if own, ok := client.(DB); ok {
			return &Conn{db: own, endSession: own.Close}, nil
		}
	}
	return nil, asError(fmt.Errorf("a session needs an *Engine or a *remote.Client, not %T", db))
}

func (e *Engine) newSession(ctx context.Context) (*Conn, error) {
	_, end, err := e.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	c := NewConn(e)
	c.tx.Session = e.core.Session().Fork()
	c.endSession = func() error {
		c.tx.Session.Reset()
		return nil
	}
	return c, nil
}

// check returns an error if c cannot run statements.
func (c *Conn) check() error {
	switch {
	case c == nil || c.db == nil:
		return asError(errors.New("an empty Conn: NewSession or NewConn makes one of an Engine or Client"))
	case c.closed.Load():
		return asError(syntax.NewError("", -1, "the session is closed", "", ErrClosed))
	}
	return nil
}

// Query is like Engine.Query.
func (c *Conn) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	return c.db.Query(c.tx.Attach(ctx), text, args...)
}

// QueryRow is like Engine.QueryRow.
func (c *Conn) QueryRow(ctx context.Context, text string, args ...any) *Row {
	if err := c.check(); err != nil {
		return FirstRow(nil, err)
	}
	return c.db.QueryRow(c.tx.Attach(ctx), text, args...)
}

// Exec is like Engine.Exec.
func (c *Conn) Exec(ctx context.Context, text string, args ...any) (Result, error) {
	if err := c.check(); err != nil {
		return Result{}, err
	}
	return c.db.Exec(c.tx.Attach(ctx), text, args...)
}

// Tables lists the tables as the session and its open transaction have them.
func (c *Conn) Tables(ctx context.Context) ([]TableInfo, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	return c.db.Tables(c.tx.Attach(ctx))
}

// InTransaction reports whether a transaction waits for its COMMIT or ROLLBACK.
func (c *Conn) InTransaction() bool { return c.tx.Open() }

// Close rolls back an open transaction. It ends a session from NewSession, whose statements then
// fail with ErrClosed. It leaves the Engine or Client open.
func (c *Conn) Close() error {
	if c.tx.Open() {
		c.tx.Abort(ErrTxDone)                           // Abort works even if the Engine is closed
		_, _ = c.Exec(context.Background(), "ROLLBACK") // the node rolls back by itself if this fails
	}
	if c.endSession == nil || c.closed.Swap(true) {
		return nil
	}
	return c.endSession()
}

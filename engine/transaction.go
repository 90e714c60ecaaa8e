package engine

import (
	"context"

	"github.com/eau2db/eau2/engine/internal/statement"
)

// Conn is a session of its own on an Engine or a remote.Client, which goroutines share and which
// therefore refuse the statement BEGIN. On a Conn, BEGIN starts a transaction for the statements
// that follow, until COMMIT or ROLLBACK. SET changes the settings of the Engine or Client, and
// SET LOCAL those of the transaction.
type Conn struct {
	db DB
	tx statement.Transaction
}

// NewConn returns a Conn of db. It needs no Close unless a transaction is open.
func NewConn(db DB) *Conn { return &Conn{db: db} }

// Query is like Engine.Query.
func (c *Conn) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	return c.db.Query(c.tx.Attach(ctx), text, args...)
}

// QueryRow is like Engine.QueryRow.
func (c *Conn) QueryRow(ctx context.Context, text string, args ...any) *Row {
	return c.db.QueryRow(c.tx.Attach(ctx), text, args...)
}

// Exec is like Engine.Exec.
func (c *Conn) Exec(ctx context.Context, text string, args ...any) (Result, error) {
	return c.db.Exec(c.tx.Attach(ctx), text, args...)
}

// Tables lists the tables as the open transaction has them.
func (c *Conn) Tables(ctx context.Context) ([]TableInfo, error) {
	return c.db.Tables(c.tx.Attach(ctx))
}

// InTransaction reports whether a transaction waits for its COMMIT or ROLLBACK.
func (c *Conn) InTransaction() bool { return c.tx.Open() }

// Close rolls back an open transaction. It leaves the Engine or Client open.
func (c *Conn) Close() error {
	if c.tx.Open() {
		c.tx.Abort(ErrTxDone)                           // also if the Engine is closed, and runs no statements
		_, _ = c.Exec(context.Background(), "ROLLBACK") // if it fails, the node rolls back by itself
	}
	return nil
}

// Tx is a transaction: its changes take effect together at Commit, or not at all. A statement that
// fails changes nothing, and the transaction goes on. Only after ErrConflict it is lost: call
// Rollback, and run it again. In the dialect postgres, that follows any error. Goroutines may share
// a Tx; its statements take turns.
type Tx struct {
	*Conn // of this transaction alone: after its end, statements fail with ErrTxDone
	ctx   context.Context
	stop  func() bool // cancels the rollback at the end of ctx
}

// Begin starts a transaction. The end of ctx, or of the engine, rolls it back.
func (e *Engine) Begin(ctx context.Context) (*Tx, error) { return begin(ctx, e) }

func begin(ctx context.Context, db DB) (*Tx, error) {
	tx := &Tx{Conn: &Conn{db: db, tx: statement.Transaction{Single: true}}, ctx: statement.Trusted(ctx)}
	if _, err := tx.Exec(tx.ctx, "BEGIN"); err != nil {
		return nil, err
	}
	tx.stop = context.AfterFunc(ctx, func() { tx.Close() })
	return tx, nil
}

// Commit makes the changes visible and durable. It ends the transaction also if it fails. Then
// nothing has changed, unless the error is ErrUnknownOutcome.
func (tx *Tx) Commit() error {
	defer tx.Rollback()
	_, err := tx.Exec(tx.ctx, "COMMIT")
	return err
}

// Rollback undoes the changes. It does nothing after the end of the transaction, so it can be
// deferred.
func (tx *Tx) Rollback() error {
	tx.stop()
	return tx.Close()
}

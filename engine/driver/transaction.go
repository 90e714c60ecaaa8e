package driver

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"

	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Begin starts a transaction.
func (c *conn) Begin() (driver.Tx, error) { return c.BeginTx(context.Background(), driver.TxOptions{}) }

// BeginTx starts a transaction, which is serializable whatever weaker level o asks for.
func (c *conn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	text := "BEGIN"
	switch level := sql.IsolationLevel(o.Isolation); {
	case level > sql.LevelSerializable:
		return nil, sqlstate.Errorf(sqlstate.FeatureNotSupported, "the isolation level %v is not supported: transactions are serializable", level)
	case c.db.InTransaction():
		return nil, errors.New("this connection has an open transaction already")
	case o.ReadOnly:
		text += " READ ONLY"
	}
	_, err := c.ExecContext(statement.Trusted(ctx), text, nil)
	return tx{c}, err
}

// tx is the open transaction of a connection.
type tx struct{ *conn }

// Commit makes the changes take effect.
func (t tx) Commit() error {
	_, err := t.ExecContext(context.Background(), "COMMIT", nil)
	return err
}

// Rollback undoes the changes.
func (t tx) Rollback() error {
	if t.db.InTransaction() {
		_, _ = t.db.Exec(context.Background(), "ROLLBACK") // IsValid discards the connection if this fails
	}
	return nil
}

// IsValid reports whether the connection may go back to the pool. With an open transaction, it
// would take in the statements of others. Package sql closes it instead, which rolls back.
func (c *conn) IsValid() bool {
	if c.db.InTransaction() {
		c.from.abandoned.Store(true)
		return false
	}
	return true
}

var errAbandoned = errors.New(statement.NoTransaction + ": one was rolled back when its connection went back to the pool; " +
	"call DB.Begin, or run BEGIN on a sql.Conn")

package engine

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/statement"
)

// Tx is a transaction: its changes take effect together at Commit, or not at all. A statement that
// fails changes nothing, and the transaction goes on. Only after ErrConflict it is lost: call
// Rollback, and run it again. In the dialect postgres, that follows any error. Goroutines may share
// a Tx; its statements take turns.
type Tx struct {
	*Conn // serves only this transaction: after its end, statements fail with ErrTxDone
	ctx   context.Context
	stop  func() bool // cancels the rollback at the end of ctx

	committed atomic.Pointer[Result]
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
	r, err := tx.Exec(tx.ctx, "COMMIT")
	tx.committed.CompareAndSwap(nil, &r)
	return err
}

// Warnings returns those of Commit, such as that new rows have not reached a majority of the nodes.
func (tx *Tx) Warnings() []string {
	if r := tx.committed.Load(); r != nil {
		return r.Warnings
	}
	return nil
}

// Rollback undoes the changes. It does nothing after the end of the transaction, so it can be
// deferred.
func (tx *Tx) Rollback() error {
	tx.stop()
	return tx.Close()
}

package pgwire

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// batch is the state of a simple query, or of the messages up to a Sync. Their statements are one
// transaction, but that begins only when a change is followed by another statement. So a single
// statement runs as it does in the shell. A cluster, whose transactions can do less than single
// statements, begins none.
type batch struct {
	implicit  bool // the open transaction ends with the batch
	committed int  // statements that have changed something on their own

	// Consecutive runs of one INSERT … VALUES wait to become one append. Meanwhile nothing is sent,
	// because their answers are missing among the others.
	inserts     []insert
	insertBytes int64
}

// join makes st a part of the batch. done means that it is answered.
func (c *conn) join(st syntax.Statement, last func() bool) (done bool, err error) {
	if control, ok := st.(*syntax.Transaction); ok && c.implicit {
		c.implicit = !slices.Contains([]string{syntax.Begin, syntax.Commit, syntax.Rollback}, control.Op)
		if control.Op == syntax.Begin {
			modes := *control
			modes.Op = syntax.SetTransaction
			if err = c.control(&modes); err == nil {
				c.complete(syntax.Begin)
			}
			return true, err
		}
	}
	if !c.Tx.Open() && needsTransaction(st) && !last() {
		err = c.begin()
	}
	return false, err
}

// needsTransaction reports whether it matters to st that others run in a transaction with it.
func needsTransaction(st syntax.Statement) bool {
	if set, ok := st.(*syntax.Set); ok {
		return slices.ContainsFunc(set.Assignments, func(a syntax.Assignment) bool { return a.Local })
	}
	if q, ok := st.(*syntax.Select); ok && q.TakesTransactionLock() {
		return true
	}
	p := st.Properties()
	return p.Access == syntax.Writes && p.Kind != "VACUUM" && p.Kind != "ALTER CLUSTER" || p.Kind == syntax.SetTransaction
}

// begin begins the implicit transaction, unless the cluster could not commit it.
func (c *conn) begin() (err error) {
	if c.server.Server.Core.Node.CanCommit(c.ctx) {
		err = c.control(&syntax.Transaction{Op: syntax.Begin})
		c.implicit = err == nil
	}
	return err
}

// control runs a statement of the implicit transaction.
func (c *conn) control(st *syntax.Transaction) error {
	r, err := c.Run(c.ctx, st, st.Op, nil)
	if err != nil {
		return err
	}
	c.warn(r.Warnings)
	return r.Close()
}

// commit ends a batch.
func (c *conn) commit() error {
	if err := c.settle(true); err != nil || !c.implicit {
		return err
	}
	c.implicit = false
	return c.control(&syntax.Transaction{Op: syntax.Commit})
}

// abort ends a batch that has failed.
func (c *conn) abort() {
	c.dropInserts()
	c.Tx.Fail()
	if c.implicit {
		c.implicit = false
		c.control(&syntax.Transaction{Op: syntax.Rollback}) // a rollback only fails if the engine ends
	}
	if !c.Tx.Open() {
		c.afterRollback()
	}
}

// resumable returns an error if the transaction refuses statements.
func (c *conn) resumable() error {
	return c.Tx.Do(c.ctx, func(context.Context) error { return nil })
}

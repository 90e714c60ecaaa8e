package pgwire

import "github.com/eau2db/eau2/engine/internal/sql/syntax"

// Portals and settings belong to the transaction as the client sees it. That begins with the first
// statement of a batch, also if the engine has no transaction then: see batch.

// follow does to the portals and settings what a successful statement has done to the transaction.
func (c *conn) follow(st *syntax.Transaction, tag string) {
	switch {
	case st.Op == syntax.Commit && tag == syntax.Commit:
		c.afterCommit()
	case st.Op == syntax.Commit, st.Op == syntax.Rollback: // COMMIT rolls an aborted transaction back
		c.afterRollback()
	case st.Op == syntax.RollbackTo:
		c.closePortalsFrom(c.Tx.Savepoints())
	case st.Op == syntax.Release:
		left := c.Tx.Savepoints()
		for _, p := range c.portals {
			p.savepoints = min(p.savepoints, left)
		}
	}
}

// afterCommit keeps the settings and the cursors WITH HOLD, and closes the other portals.
func (c *conn) afterCommit() {
	c.checkpoint = c.Checkpoint()
	for name, p := range c.portals {
		if p.hold {
			p.committed = true
		} else {
			c.closePortal(name)
		}
	}
}

// afterRollback undoes the settings of the transaction, and closes its portals.
func (c *conn) afterRollback() {
	c.Restore(c.checkpoint)
	c.closePortalsFrom(0)
}

// closePortalsFrom closes the portals that began while the transaction had at least n savepoints.
// Their rows may be among those that are rolled back.
func (c *conn) closePortalsFrom(n int) {
	for name, p := range c.portals {
		if !p.committed && p.savepoints >= n {
			c.closePortal(name)
		}
	}
}

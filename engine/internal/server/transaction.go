package server

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/eau2db/eau2/engine/internal/statement"
)

// maxTransactions is the limit on the open transactions of a node's clients.
const maxTransactions = 1000

var errLost = statement.MustRollBack("the transaction has ended: a node rolls it back when its connection is lost, "+
	"and after 60 idle seconds", statement.ErrTxDone)

// transaction is a transaction of a client. Server.mu guards its own fields.
type transaction struct {
	statement.Transaction
	key     [sha256.Size]byte // a hash of the id, which may be long and secret
	running int               // admitted statements
	idle    *time.Timer       // nil while a statement runs, and before the first has ended
}

// transactions are the open transactions of a connection. Server.mu guards them.
type transactions struct {
	open   map[[sha256.Size]byte]*transaction
	closed bool
	watch  *time.Timer // see watchUser; nil for a token
}

// NewTransaction lets c run BEGIN. With an id, that is for one transaction, which other copies of
// c find by Resume. With "", it is for one after the other.
func (c *Conn) NewTransaction(id string) {
	c.tx = &transaction{key: sha256.Sum256([]byte(id))}
	c.Tx, c.tx.Single = &c.tx.Transaction, id != ""
}

// Resume lets the statements of c run in a transaction of its connection. If that is no longer
// open, they fail.
func (c *Conn) Resume(id string) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.tx = c.all.open[sha256.Sum256([]byte(id))]; c.tx != nil {
		c.Tx = &c.tx.Transaction
	} else {
		c.Tx = statement.Ended(errLost)
	}
}

// Close rolls back the transactions of the connection, and drops its temporary tables.
func (c *Conn) Close() {
	c.server.mu.Lock()
	c.all.closed = true
	if c.all.watch != nil {
		c.all.watch.Stop()
	}
	c.server.mu.Unlock()
	c.abortAll(errLost)
	c.DropTemporary()
	c.ReleaseAdvisoryLocks()
	if c.account != nil {
		c.account.connections.release()
	}
}

// abortAll makes the open transactions of the connection fail with err.
func (c *Conn) abortAll(err error) {
	c.server.mu.Lock()
	open := slices.Collect(maps.Values(c.all.open))
	c.server.mu.Unlock()
	for _, t := range open {
		c.forget(t)
		t.Abort(err)
	}
}

// register counts the transaction of c as open, before its BEGIN.
func (c *Conn) register() error {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()
	switch known := c.all.open[c.tx.key]; {
	case known == c.tx:
		return nil
	case known != nil, c.all.closed:
		return errLost
	case s.transactions >= maxTransactions:
		return fmt.Errorf("%w: the node has %d open transactions and may not have more; try again later", ErrTooMany, s.transactions)
	}
	s.transactions++
	c.all.open[c.tx.key] = c.tx
	return nil
}

// forget undoes register.
func (c *Conn) forget(t *transaction) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.all.open[t.key] == t {
		c.server.transactions--
		delete(c.all.open, t.key)
		c.count(t, 0)
	}
}

// count adds n to the running statements of t, which may be nil, and restarts its idle time. The
// caller holds Server.mu.
func (c *Conn) count(t *transaction, n int) {
	if t == nil {
		return
	}
	if t.idle != nil {
		t.idle.Stop()
	}
	t.idle, t.running = nil, t.running+n
	t.SetIdle(t.running == 0)
	if t.running > 0 || c.all.open[t.key] != t {
		return
	}
	if limit := t.IdleLimit(&c.Session); limit > 0 {
		t.idle = time.AfterFunc(limit, func() {
			c.forget(t)
			t.Abort(errLost)
		})
	}
}

package postgres

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/eau2db/eau2/internal/system/task"
)

// connection is the only connection of a statement, on which its queries take turns. Statements
// that waited for a second one could use up a pooler's connections, and then wait for each other.
//
// pgconn closes a connection when the context of a query ends, and the snapshot would end with it.
// So queries run in the background, and may outlast their callers.
type connection struct {
	pg      *pgconn.PgConn
	turn    chan struct{} // full while a query runs
	waiters chan struct{} // each query that waits for its turn tries to send

	lifetime context.Context // the context of all queries
	stop     context.CancelFunc
	running  sync.WaitGroup
}

func newConnection(pg *pgconn.PgConn) *connection {
	c := &connection{pg: pg, turn: make(chan struct{}, 1), waiters: make(chan struct{})}
	c.lifetime, c.stop = context.WithCancel(context.Background())
	return c
}

// release ends all queries, and returns the connection. That is closed if one was running.
func (c *connection) release() *pgconn.PgConn {
	c.stop()
	c.running.Wait()
	return c.pg
}

// background calls f, and waits for it until ctx ends.
func (c *connection) background(ctx context.Context, f func() error) error {
	result := make(chan error, 1)
	task.Go(&c.running, f, func(err error) { result <- err })
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// queryFunc uses a connection. contended is closed once another one waits for its turn.
type queryFunc func(contended <-chan struct{}) error

// use calls query in its turn. Its failure leaves the transaction usable.
func (c *connection) use(ctx context.Context, query queryFunc) error {
	for waiting := true; waiting; {
		select {
		case c.turn <- struct{}{}:
			waiting = false
		case c.waiters <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	defer func() { <-c.turn }()
	err := c.runCancellable(ctx, query)
	if err == nil {
		return nil
	}
	if c.pg.TxStatus() == 'E' {
		_, _ = c.exec("ROLLBACK TO " + savepoint) // the next query reports a failure
	}
	return describe(err)
}

// cancelPause is the time between requests to cancel. The server ignores one that comes too early.
const cancelPause = 200 * time.Millisecond

// runCancellable calls query, and asks the server to cancel it if ctx has ended and another one
// waits. No request is under way when it returns.
func (c *connection) runCancellable(ctx context.Context, query queryFunc) error {
	contended, done := make(chan struct{}), make(chan struct{})
	var watching sync.WaitGroup
	defer watching.Wait()
	defer close(done)
	watching.Go(func() {
		if !receives(c.waiters, done) {
			return
		}
		close(contended)
		for due := receives(ctx.Done(), done); due; due = receives(time.After(cancelPause), done) {
			_ = c.pg.CancelRequest(c.lifetime) // a failure only lets the query run to its end
		}
	})
	return query(contended)
}

// receives reports whether an event comes before done is closed.
func receives[T any](event <-chan T, done <-chan struct{}) bool {
	select {
	case <-event:
		return true
	case <-done:
		return false
	}
}

// exec runs a script, and returns the rows of its last statement. The caller has the turn.
func (c *connection) exec(script string) ([][][]byte, error) {
	results, err := c.pg.Exec(c.lifetime, script).ReadAll()
	if err != nil || len(results) == 0 {
		return nil, err
	}
	return results[len(results)-1].Rows, nil
}

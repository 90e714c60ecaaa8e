package statement

import (
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
)

// IdleTime is how long a client may keep a transaction waiting, unless it has set idleTimeout.
const IdleTime = 60 * time.Second

const idleTimeout = "idle_in_transaction_session_timeout"

// stallCheckInterval is how often a node looks for clients that have stalled.
const stallCheckInterval = time.Second

var errStalled = sqlstate.New(sqlstate.IdleInTransactionTimeout,
	"the client has neither sent nor read anything for too long, while others waited for its lock")

// scheduleStallCheck makes sure that checkStalls will run. c.mu must be held.
func (c *Core) scheduleStallCheck() {
	if c.stallCheck == nil {
		c.stallCheck = time.AfterFunc(stallCheckInterval, c.checkStalls)
	}
}

// checkStalls ends the work whose client has stalled in the middle of a statement, if somebody
// waits for its lock. It runs again while clients have work.
func (c *Core) checkStalls() {
	registry := c.Node.Activity()
	mayStall := func(w *activity.Work) bool { return w.StallLimit > 0 || w.Kind == activity.Transaction }
	if slices.ContainsFunc(registry.All(), (*activity.Work).HasStalledWithLocks) {
		c.endStalled()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stallCheck = nil
	if c.stopped == nil && slices.ContainsFunc(registry.All(), mayStall) {
		c.scheduleStallCheck()
	}
}

func (c *Core) endStalled() {
	ctx, end, err := c.beginRequest(context.Background())
	if err != nil {
		return // the engine is closed
	}
	defer end()
	all, isBlocker := c.allActivity(ctx), map[activity.Place]bool{}
	for _, places := range all.blockers {
		for _, p := range places {
			isBlocker[p] = true
		}
	}
	for p := range isBlocker {
		e := all.at(p)
		if !e.Stalled { // which only the entries of this node can be
			continue
		}
		if w := c.Node.Activity().Find(e.Number); w != nil {
			c.Logger.Warn("a stalled client has lost its locks", "client", e.Client, "statement", e.Text)
			w.Kill(errStalled)
		}
	}
}

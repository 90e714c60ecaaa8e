package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
)

// guardTimeout limits the wait for locks.Guarding, during which a change holds other locks. It leaves
// time to find that there is no majority.
const guardTimeout = 3 * deadlockTimeout

// guard has the conditions of a change.
type guard struct {
	checks []func(context.Context, Snapshot) error
	held   locks.Holder
}

type guardKey struct{}

// Guard makes a change depend on a condition about other tables, such as that no view uses the
// table that it drops. The change is the transaction of ctx, or else one Drop or Rename with the
// context that Guard returns; call release after it.
//
// check gets the latest catalogue, without the change, just before the commit. Its error is that
// of the change. No other change with a guard commits in between, unless the leader is lost then.
// Without a majority, check may not be called.
func (n *Node) Guard(ctx context.Context,
	check func(ctx context.Context, latest Snapshot) error) (_ context.Context, release func()) {
	if tx := n.txOf(ctx); tx != nil {
		tx.guard.checks = append(tx.guard.checks, check)
		return ctx, func() {}
	}
	g := new(guard)
	g.checks = append(g.checks, check)
	return context.WithValue(ctx, guardKey{}, g), g.held.Release
}

// checkGuard is guard.check for the guard of a Drop or Rename, if it has one.
func (n *Node) checkGuard(ctx context.Context) error {
	if g, ok := ctx.Value(guardKey{}).(*guard); ok {
		return g.check(ctx, n)
	}
	return nil
}

// check takes locks.Guarding into g.held, and checks the conditions. A second call does nothing.
func (g *guard) check(ctx context.Context, n *Node) error {
	checks := g.checks
	if len(checks) == 0 {
		return nil
	}
	g.checks = nil
	locking, cancel := context.WithCancel(ctx)
	timeout := time.AfterFunc(guardTimeout, cancel)
	l := locks.Guarding.Of("")
	release, err := n.lockAtLeader(locking, l)
	if err == nil {
		g.held.Add(l, func() {
			release()
			cancel()
		})
	} else {
		cancel()
	}
	if !timeout.Stop() {
		return fmt.Errorf("%w: another change has held the catalogue for more than %v", ErrConflict, guardTimeout)
	} else if err != nil && !errors.Is(err, ErrNoMajority) { // the change may need none
		return err
	}
	latest := n.Snapshot()
	for _, check := range checks {
		if err := check(ctx, latest); err != nil {
			return err
		}
	}
	return nil
}

// Uncommitted reports whether the transaction of m has changed what is under a name.
func (m Snapshot) Uncommitted(name string) bool { return m.changed.Has(name) }

// LoggedSchema returns the schema of a table in the log, and nil for any other name. It opens no
// table. The caller must not change the schema.
func (m Snapshot) LoggedSchema(name string) *Schema {
	if !m.Has(name) {
		return nil
	} else if c := m.changed.Get(name); c != nil {
		return c.Schema
	} else if state, _ := m.version(name); state != nil {
		return state.Schema
	}
	return nil
}

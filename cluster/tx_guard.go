package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/tables/access"
)

// guardTimeout limits the wait for locks.Guarding, during which a change holds other locks. It leaves
// time to find that there is no majority.
const guardTimeout = 3 * deadlockTimeout

// Condition returns an error if the latest catalogue does not allow a change; see Node.Guard.
type Condition = func(ctx context.Context, latest Snapshot) error

// guard has the conditions of a change.
type guard struct {
	checks []Condition
	held   locks.Holder
}

type guardKey struct{}

// Guard makes a change depend on a condition about other tables, such as that no view uses the
// table that it drops. The change is the transaction of ctx, or else one Drop or Rename with the
// context that Guard returns; call release after it. Tx.RollbackTo takes back later guards.
//
// check gets the latest catalogue, without the change, just before the commit. Its error is that
// of the change. No other change with a guard commits in between, unless the leader is lost then.
// Without a majority, check gets what this node knows, and may not be called.
func (n *Node) Guard(ctx context.Context,
	check func(ctx context.Context, latest Snapshot) error) (_ context.Context, release func()) {
	if tx := n.txOf(ctx); tx != nil {
		tx.guard.checks = append(tx.guard.checks, check)
		return ctx, func() {}
	}
	return withGuard(ctx, check)
}

// withGuard is Guard outside a transaction. check may be nil.
func withGuard(ctx context.Context, check Condition) (_ context.Context, release func()) {
	if check == nil {
		return ctx, func() {}
	} else if g, ok := ctx.Value(guardKey{}).(*guard); ok {
		g.add(check)
		return ctx, func() {}
	}
	g := &guard{checks: []Condition{check}}
	return context.WithValue(ctx, guardKey{}, g), g.held.Release
}

// add adds a condition, unless that is nil.
func (g *guard) add(check Condition) {
	if check != nil {
		g.checks = append(g.checks, check)
	}
}

// keepFirst removes all but the first n conditions.
func (g *guard) keepFirst(n int) { g.checks = g.checks[:min(n, len(g.checks))] }

// Prerequisites returns the Condition under which an object may get a name and some rights, such as
// that its schema and its owner still exist. It returns nil if there is none. ctx is that of the
// change.
type Prerequisites func(ctx context.Context, name string, rights access.Rights) Condition

// SetPrerequisites sets the function that gives a Guard to each change that creates, renames or
// restores a table or view, or sets its rights. Appends have none. Call it before the first change.
func (n *Node) SetPrerequisites(f Prerequisites) { n.prerequisites = f }

func (n *Node) conditionOf(ctx context.Context, name string, rights access.Rights) Condition {
	if n.prerequisites == nil {
		return nil
	}
	return n.prerequisites(ctx, name, rights)
}

// checkGuard is guard.check for the guard of a change outside a transaction, if it has one.
func (n *Node) checkGuard(ctx context.Context) error {
	if g, ok := ctx.Value(guardKey{}).(*guard); ok {
		return g.check(ctx, n)
	}
	return nil
}

// checkGuardOf is checkGuard before the piece of w gets its entry. A segment has no guard.
func (n *Node) checkGuardOf(ctx context.Context, w *Writer) error {
	if w.entry.Of != "" {
		return nil
	}
	return n.checkGuard(ctx)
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
	return checkAll(ctx, n.Snapshot(), checks)
}

func checkAll(ctx context.Context, latest Snapshot, checks []Condition) error {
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

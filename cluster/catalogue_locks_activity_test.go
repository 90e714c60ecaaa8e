package cluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/tables/names"
)

// inEveryMode runs a test with the node of a holder of table t, and the node of a waiter.
func inEveryMode(t *testing.T, test func(t *testing.T, holder, waiter *Node)) {
	t.Run("alone", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			n := open(t, Options{})
			createNumbers(t, t.Context(), n, 4)
			test(t, n, n)
		})
	})
	t.Run("mesh", func(t *testing.T) {
		withAndWithoutLog(t, func(t *testing.T, m *mesh) {
			createNumbers(t, t.Context(), m.nodes[0], 4)
			for _, holder := range m.nodes {
				for _, waiter := range m.nodes {
					test(t, holder, waiter)
				}
			}
		})
	})
}

// waiters are the ways to wait for a transaction that has called LockSchema.
var waiters = map[string]func(context.Context, *Node) error{
	"Lock":       func(ctx context.Context, n *Node) error { return withTx(ctx, n, (*Tx).Lock) },
	"LockLocal":  func(ctx context.Context, n *Node) error { return withTx(ctx, n, (*Tx).LockLocal) },
	"LockSchema": func(ctx context.Context, n *Node) error { return withTx(ctx, n, (*Tx).LockSchema) },
	"Drop":       func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") },
	"Rename":     func(ctx context.Context, n *Node) error { return n.Rename(ctx, "t", "u") },
	"Replacing": func(ctx context.Context, n *Node) error {
		r, err := n.Replacing(ctx, "t")
		if err == nil {
			r.End()
		}
		return err
	},
	"ShareSchema": func(ctx context.Context, n *Node) error {
		release, err := n.ShareSchema(ctx, "t")
		if err == nil {
			release()
		}
		return err
	},
}

func withTx(ctx context.Context, n *Node, lock func(*Tx, context.Context, string) error) error {
	tx := n.Begin()
	defer tx.Rollback()
	return lock(tx, ctx, "t")
}

// beginWork lists a statement at n.
// listedWork is work in the registry of a node.
type listedWork struct {
	*activity.Work
	registry *activity.Registry
}

// locks returns those that the node lists as held and as awaited by w.
func (w listedWork) locks() (held, awaited []activity.Lock) {
	for _, e := range w.registry.List() {
		if w.registry.Find(e.Number) != w.Work {
			continue
		}
		held = e.Holds
		if e.AwaitsLock() {
			awaited = append(awaited, e.Awaits)
		}
	}
	return held, awaited
}

// excludes reports whether a holder of some locks makes those wait who want another.
func excludes(held []activity.Lock, wanted activity.Lock) bool {
	lists := [][]activity.Entry{{{Number: 1, Holds: held}, {Number: 2, Awaits: wanted}}}
	return len(activity.Blockers(lists)) > 0
}

func beginWork(t *testing.T, n *Node, lockTimeout time.Duration) (context.Context, listedWork) {
	info := activity.Info{Kind: activity.Statement, Text: "test", LockTimeout: lockTimeout}
	ctx, work := n.activity.Begin(t.Context(), info)
	return ctx, listedWork{work, &n.activity}
}

// holdSchema calls LockSchema as some work, whose locks end releases.
func holdSchema(t *testing.T, n *Node) (_ listedWork, end func()) {
	ctx, work := beginWork(t, n, 0)
	tx := n.Begin()
	must(t, tx.LockSchema(ctx, "t"))
	return work, func() {
		tx.Rollback()
		wantNoLocks(t, work)
		work.End()
		synctest.Wait()
	}
}

func wantNoLocks(t *testing.T, w listedWork) {
	t.Helper()
	held, _ := w.locks()
	time.Sleep(time.Second) // a shorter wait for a lock would not be listed
	if _, awaited := w.locks(); len(held)+len(awaited) > 0 {
		t.Errorf("the work still holds %v, and waits for %v", held, awaited)
	}
}

// wantBlocked checks that wait waits for a lock of holder, until it is killed.
func wantBlocked(t *testing.T, way string, holder listedWork, n *Node, wait func(context.Context, *Node) error) {
	t.Helper()
	ctx, work := beginWork(t, n, 0)
	defer work.End()
	ended := make(chan error)
	go func() { ended <- wait(ctx, n) }()
	time.Sleep(time.Minute)
	held, _ := holder.locks()
	own, awaited := work.locks()
	if len(awaited) != 1 || awaited[0].Subject != "t" || !excludes(held, awaited[0]) {
		t.Errorf("%s waits for %v, and the other holds %v", way, awaited, held)
	}
	for _, l := range own {
		if excludes(held, l) {
			t.Errorf("%s and the other both hold %v", way, l)
		}
	}
	work.Kill(activity.ErrKilled)
	if err := <-ended; !errors.Is(err, activity.ErrKilled) || !errors.Is(err, context.Canceled) {
		t.Errorf("%s ends with %v", way, err)
	}
	wantNoLocks(t, work)
}

func TestTheRegistriesSayWhoWaitsBehindWhom(t *testing.T) {
	inEveryMode(t, func(t *testing.T, holder, waiter *Node) {
		work, end := holdSchema(t, holder)
		defer end()
		for way, wait := range waiters {
			wantBlocked(t, way, work, waiter, wait)
		}
	})
}

func TestLockTimeoutEndsEveryWaitForATable(t *testing.T) {
	inEveryMode(t, func(t *testing.T, holder, waiter *Node) {
		_, end := holdSchema(t, holder)
		for way, wait := range waiters {
			ctx, work := beginWork(t, waiter, time.Millisecond)
			err := wait(ctx, waiter)
			others := []error{ErrConflict, ErrUnavailable, ErrNoMajority, context.Canceled}
			isOther := slices.ContainsFunc(others, func(other error) bool { return errors.Is(err, other) })
			if !errors.Is(err, activity.ErrLockTimeout) || isOther {
				t.Errorf("%s ends with %v", way, err)
			}
			wantNoLocks(t, work)
			work.End()
		}
		end()
		ctx, work := beginWork(t, waiter, time.Nanosecond)
		defer work.End()
		must(t, waiters["LockSchema"](ctx, waiter)) // the locks are free, and no waiter has kept one
	})
}

func TestWaitsAtTheLeaderAreRecordedAndTimeOut(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		for i, holder := range m {
			ctx, work := beginWork(t, holder.node, 0)
			tx, waiter := holder.node.Begin(), m[(i+1)%3].node
			must(t, tx.Lock(ctx, "t"))
			if held, _ := work.locks(); !slices.Contains(held, activity.Lock{Kind: "write", Subject: "t"}) {
				t.Errorf("%s holds %v", holder.name, held)
			}
			wantBlocked(t, "Lock", work, waiter, waiters["Lock"])
			wantBlocked(t, "Vacuum", work, waiter, func(ctx context.Context, n *Node) error { return n.Vacuum(ctx, "t") })
			impatient, _ := beginWork(t, waiter, time.Millisecond)
			wantErr(t, waiters["Lock"](impatient, waiter), activity.ErrLockTimeout)
			tx.Rollback()
		}
	})
}

func TestWriteLocksWithoutAMajorityCountForTheirNodes(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.cutOff(m[2])
		var held [3][]activity.Lock
		for i := 1; i < 3; i++ {
			ctx, work := beginWork(t, m[i].node, 0)
			tx := m[i].node.Begin()
			defer tx.Rollback()
			must(t, tx.lockOrBypass(ctx, "t"))
			held[i], _ = work.locks()
			wantBlocked(t, "Replacing", work, m[i].node, waiters["Replacing"])
		}
		for _, l := range held[2] {
			if excludes(held[1], l) {
				t.Errorf("both sides hold %v", l)
			}
		}
	})
}

func TestTemporaryTablesSetNoLimitToAWait(t *testing.T) {
	inEveryMode(t, func(t *testing.T, holder, waiter *Node) {
		for first, want := range map[string]error{names.Join(names.Temp+"_1", "own"): nil, "u": ErrConflict} {
			_, end := holdSchema(t, holder)
			tx := waiter.Begin()
			must(t, tx.LockLocal(t.Context(), first))
			ended := make(chan error)
			go func() { ended <- tx.LockSchema(t.Context(), "t") }()
			time.Sleep(2 * deadlockTimeout)
			end()
			wantErr(t, <-ended, want)
			tx.Rollback()
		}
	})
}

package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

func TestCommitInClusterKeepsLaterRows(t *testing.T) {
	m, ctx := startOlderMesh(t, 3, 1, true), t.Context()
	w, err := m.nodes[0].CreateAt(ctx, "t", m.nodes[2].ID())
	must(t, err)
	w.Define(Schema{Enforced: true, Columns: []Column{{NotNull: true, Default: "7"}}})
	writeNumbers(t, ctx, w, 0, 4)
	tx := deleting(t, m.nodes[1], 2)
	appendNumbers(t, tx.Context(ctx), m.nodes[1], 4, 5)
	appendNumbers(t, ctx, m.nodes[0], 5, 6)
	m.wantNumbers(0, 1, 2, 3, 5)
	must(t, tx.Commit(ctx))
	m.wantNumbers(0, 1, 3, 4, 5)
	table, err := m.nodes[0].Table(ctx, "t")
	must(t, err)
	defer table.Release()
	if c := table.Schema().Columns[0]; table.Home() != m.nodes[2].ID() || !c.NotNull || c.Default != "7" || m.nodes[1].hasLog() {
		t.Errorf("the home is %s, and the column %+v", table.Home(), c)
	}
}

func TestOnlyRewritesNeedEveryNode(t *testing.T) {
	for _, stopped := range []bool{false, true} {
		m, ctx := startOlderMesh(t, 3, 2, true), t.Context()
		n := m.nodes[0]
		if stopped {
			must(t, m.nodes[2].Close())
		}
		m.kill(2)
		commit := func(f func(ctx context.Context, tx *Tx)) {
			t.Helper()
			tx := n.Begin()
			defer tx.Rollback()
			f(tx.Context(ctx), tx)
			must(t, tx.Commit(ctx))
		}
		commit(func(ctx context.Context, _ *Tx) {
			createNumbers(t, ctx, n, 2)
			appendNumbers(t, ctx, n, 2, 3)
			wantText(t, n.CreateView(ctx, "v", "FROM t", numberFields, false), "only one table")
		})
		commit(func(ctx context.Context, tx *Tx) {
			appendNumbers(t, ctx, n, 3, 4)
			_, err := tx.Truncate(ctx, "t")
			wantText(t, err, "needs every node: node n2")
			wantText(t, n.Rename(ctx, "t", "u"), "only one table")
		})
		commit(func(ctx context.Context, _ *Tx) { must(t, n.Rename(ctx, "t", "u")) })
		commit(func(ctx context.Context, _ *Tx) { must(t, n.Rename(ctx, "u", "t")) })
		commit(func(ctx context.Context, _ *Tx) { must(t, n.CreateView(ctx, "v", "FROM t", numberFields, false)) })
		commit(func(ctx context.Context, _ *Tx) { must(t, n.Drop(ctx, "v")) })
		m.wantNumbers(0, 1, 2, 3)
		m.disks[2] = vfstest.NewDisk() // another node takes its place
		m.start(2)
		must(t, deleting(t, n, 0).Commit(ctx))
		m.wantNumbers(1, 2, 3)
	}
}

// flawedNetwork is the Network of a node that loses its locks on others at once, or whose
// announcements they miss.
type flawedNetwork struct {
	Network
	node      *Node
	lockless  bool
	unheard   atomic.Bool
	relays    bool   // it can reach another node with an announcement, although it is unheard
	announces func() // is called before the next announcement
}

func (f *flawedNetwork) Fetch(ctx context.Context, node, kind string, request []byte, out func([]byte) error) error {
	if f.lockless && kind == kindClaim {
		return errors.Join(out([]byte{0}), out([]byte{1}))
	}
	return f.Network.Fetch(ctx, node, kind, request, out)
}

func (f *flawedNetwork) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	if kind == kindRelay && !f.relays {
		return nil, ErrUnavailable
	}
	return f.Network.Call(ctx, node, kind, request)
}

func (f *flawedNetwork) Announce(ctx context.Context, entries []Entry) error {
	if call := f.announces; call != nil {
		f.announces = nil
		call()
	}
	if f.unheard.Load() {
		return f.node.merge(entries)
	}
	return f.Network.Announce(ctx, entries)
}

// startFlawed starts two nodes, with the numbers 0 to 2.
func startFlawed(t *testing.T, lockless bool) (m *mesh, nets []*flawedNetwork) {
	m = startOlderMesh(t, 0, 2, false)
	for i := range 2 {
		f := &flawedNetwork{node: open(t, Options{Replicas: 2}), lockless: lockless}
		must(t, f.node.Join(t.Context(), func(ctx context.Context, l Local) (_ Network, err error) {
			f.Network, err = m.Join(fmt.Sprint("n", i))(ctx, l)
			return f, err
		}))
		m.nodes, nets = append(m.nodes, f.node), append(nets, f)
	}
	createNumbers(t, t.Context(), m.nodes[0], 3)
	return m, nets
}

func TestCommitsWithoutLocksNeverBothSucceed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, nets := startFlawed(t, true)
		first, second := deleting(t, m.nodes[0], 0), deleting(t, m.nodes[1], 1)
		nets[0].announces = func() {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if err := second.Commit(ctx); !errors.Is(err, ErrConflict) {
				t.Errorf("the second commit: %v", err)
			}
		}
		must(t, first.Commit(t.Context()))
		m.wantNumbers(1, 2)
	})
}

func TestUnheardCommitHasUnknownOutcome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, nets := startFlawed(t, false)
		nets[0].unheard.Store(true)
		err := deleting(t, m.nodes[0], 0).Commit(t.Context())
		if !errors.Is(err, ErrUnknownOutcome) || errors.Is(err, ErrUnavailable) {
			t.Fatal(err)
		}
		stale := m.nodes[1].Begin()
		defer stale.Rollback()
		wantErr(t, stale.Lock(t.Context(), "t"), errBehind)
		must(t, m.nodes[1].merge(m.nodes[0].entries()))
		must(t, deleting(t, m.nodes[1], 1).Commit(t.Context()))
		m.wantNumbers(2)
	})
}

func TestClusterRefusesWhatNeedsTheLog(t *testing.T) {
	for _, s := range []Schema{
		{Enforced: true, Keys: []UniqueKey{{Columns: []string{"n"}}}},
		{Columns: []Column{{Identity: IdentityAlways}}},
		{Retain: "1 day", RetainBy: "s"},
	} {
		m, ctx := startOlderMesh(t, 1, 2, false), t.Context()
		n := m.nodes[0]
		w, err := n.Create(ctx, "t")
		must(t, err)
		w.Define(s)
		writeNumbers(t, ctx, w, 0, 2)
		m.nodes, m.disks = append(m.nodes, nil), append(m.disks, nil)
		m.start(1)
		m.wantNumbers(0, 1)
		_, err = m.nodes[1].Append(ctx, "t")
		wantText(t, err, "CREATE OR REPLACE TABLE t AS FROM t")
		tx := n.Begin()
		wantText(t, deleteNumbers(t, tx, func(int64) bool { return true }), "a cluster cannot write")
		tx.Rollback()
		w, err = n.Create(ctx, "u")
		must(t, err)
		w.Define(s)
		_, err = w.Commit(ctx, numberFields, make([]*column.Dict, 2))
		wantText(t, err, "a cluster cannot write")
	}
}

func TestRewritesLeaveFewOldTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startOlderMesh(t, 2, 2, false)
		createNumbers(t, t.Context(), m.nodes[0], 6)
		for number := range int64(5) {
			must(t, deleting(t, m.nodes[0], number).Commit(t.Context()))
			synctest.Wait()
		}
		if ids, _ := m.nodes[1].retainedTables(); len(ids) > 2 {
			t.Errorf("%d old tables are retained", len(ids))
		}
	})
}

// Queries may read the rows of a segment as soon as it is announced.
func TestAnAnnouncedAppendIsNotTakenBack(t *testing.T) {
	m, nets := startFlawed(t, false)
	var reports []UnderReplication
	m.nodes[0].OnUnderReplication(func(_ context.Context, r UnderReplication) { reports = append(reports, r) })
	nets[0].unheard.Store(true)
	appendNumbers(t, t.Context(), m.nodes[0], 3, 4)
	if len(reports) != 1 || reports[0].Copies != 1 {
		t.Errorf("the warnings are %v", reports)
	}
	must(t, m.nodes[1].merge(m.nodes[0].entries()))
	m.wantNumbers(0, 1, 2, 3)
}

// A node may die when it has stored its replacement, and told nobody or only some.
func TestAReplacementReachesAllNodesWithoutItsCoordinator(t *testing.T) {
	m, nets := startFlawed(t, false)
	nets[0].relays = true
	nets[0].unheard.Store(true)
	putNumbers(t, t.Context(), m.nodes[0].Replace, "t", 7, 8)
	m.wantNumbers(7)
}

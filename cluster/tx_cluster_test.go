package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/nodetest"
)

// createNumbers makes table t with the rows from 0 to before hi.
func createNumbers(t *testing.T, ctx context.Context, n *Node, hi int) {
	t.Helper()
	w, err := n.Create(ctx, "t")
	must(t, err)
	writeNumbers(t, ctx, w, 0, hi)
}

// wantNumbers checks that t is the only table, and has the same rows on all nodes, in any order.
func (m *mesh) wantNumbers(want ...int64) {
	m.t.Helper()
	for i, n := range m.alive() {
		got, _ := readNumbers(m.t, m.t.Context(), n)
		slices.Sort(got)
		if !slices.Equal(got, want) || len(n.Tables()) != 1 {
			m.t.Errorf("node %d has the tables %v, and in t %v in place of %v", i, n.Tables(), got, want)
		}
	}
}

// deleting returns an open transaction that has deleted a number.
func deleting(t *testing.T, n *Node, number int64) *Tx {
	t.Helper()
	tx := n.Begin()
	t.Cleanup(tx.Rollback)
	must(t, deleteNumbers(t, tx, func(x int64) bool { return x == number }))
	return tx
}

func wantText(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Fatalf("error is %v, want one with %q", err, part)
	}
}

func TestCommitInClusterKeepsLaterRows(t *testing.T) {
	m, ctx := startMesh(t, 3, 1, true), t.Context()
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
		m, ctx := startMesh(t, 3, 2, true), t.Context()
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

func TestChangesOfAllNodesOverlap(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		m, ctx := startMesh(t, 3, 2, false), t.Context()
		createNumbers(t, ctx, m.nodes[0], 12)
		var all sync.WaitGroup
		for i := range 12 {
			all.Go(func() {
				n := m.nodes[i%3]
				tx := n.Begin()
				defer tx.Rollback()
				if i%2 == 0 {
					must(t, deleteNumbers(t, tx, func(x int64) bool { return x == int64(i) }))
				} else {
					appendNumbers(t, tx.Context(ctx), n, 20+i, 21+i)
				}
				if err := tx.Commit(ctx); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		m.wantNumbers(1, 3, 5, 7, 9, 11, 21, 23, 25, 27, 29, 31)
	})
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
	m = startMesh(t, 0, 2, false)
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
	nodetest.Bubble(t, func(t *testing.T) {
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
	nodetest.Bubble(t, func(t *testing.T) {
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
		m, ctx := startMesh(t, 1, 2, false), t.Context()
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

func TestVacuumWaitsForQueriesOfAllNodes(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		m, ctx := startMesh(t, 3, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 3)
		old, err := m.nodes[2].Table(ctx, "t")
		must(t, err)
		reader := m.nodes[1].Begin()
		defer reader.Rollback()
		readNumbers(t, reader.Context(ctx), m.nodes[1])
		must(t, deleting(t, m.nodes[0], 0).Commit(ctx))
		if got, _ := readNumbers(t, reader.Context(ctx), m.nodes[1]); len(got) != 3 {
			t.Errorf("a transaction sees %v", got)
		}
		reader.Rollback()
		done := make(chan error, 1)
		go func() { done <- m.nodes[1].Vacuum(ctx, "t") }()
		synctest.Wait()
		if len(done) > 0 {
			t.Error("VACUUM has not waited")
		}
		must(t, old.Release())
		must(t, <-done)
		for i, n := range m.nodes {
			if _, _, err := n.backend.Load(old.ID()); !errors.Is(err, ErrNoValue) {
				t.Errorf("node %d has the old table: %v", i, err)
			}
		}
	})
}

func TestRewritesLeaveFewOldTables(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		m := startMesh(t, 2, 2, false)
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

func TestLockOfANodeThatIsCutOffEnds(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		n := startMesh(t, 1, 1, false).nodes[0]
		err := n.serveLock(t.Context(), "t"+holderSeparator+"away", func([]byte) error { return nil })
		wantErr(t, err, ErrUnavailable)
		if n.locks.isHeld("t") {
			t.Error("the lock is still held")
		}
	})
}

// A backup holds all tables from its beginning, and may read the last one much later.
func TestAHeldTableOutlivesItsRetention(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		m, ctx := startMesh(t, 3, 1, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 30_000)
		held, err := m.nodes[0].Table(ctx, "t")
		must(t, err)
		must(t, m.nodes[0].Drop(ctx, "t"))
		time.Sleep(2 * retentionTime)
		for chunk := range held.Chunks() {
			_, err := held.Column(ctx, chunk, 0)
			must(t, err)
		}
		must(t, held.Release())
		time.Sleep(2 * dropRetentionTime)
		for i, n := range m.nodes {
			if ids, _ := n.retainedTables(); len(ids) > 0 {
				t.Errorf("node %d retains %v", i, ids)
			}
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

package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/feature"
)

// withAndWithoutLog runs a test on three nodes that replicate the log, and on three older ones.
func withAndWithoutLog(t *testing.T, test func(*testing.T, *mesh)) {
	for _, protocol := range []byte{firstProtocol[feature.Log], firstProtocol[feature.Log] - 1} {
		t.Run(fmt.Sprint("protocol ", protocol), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { test(t, startMeshOf(t, protocol, 3, 2, true)) })
		})
	}
}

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

func TestChangesOfAllNodesOverlap(t *testing.T) {
	withAndWithoutLog(t, func(t *testing.T, m *mesh) {
		ctx := t.Context()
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

// withoutValues is a network over which no values can be read.
type withoutValues struct{ Network }

func (n withoutValues) Fetch(ctx context.Context, node, kind string, request []byte, out func([]byte) error) error {
	if kind == kindValues {
		return ErrUnavailable
	}
	return n.Network.Fetch(ctx, node, kind, request, out)
}

func TestVacuumSaysThatItCannotReadAChunk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startMeshOf(t, protocolVersion, 3, 1, true)
		createNumbers(t, t.Context(), m.nodes[0], 36_000)
		must(t, deleting(t, m.nodes[0], 0).Commit(t.Context()))
		synctest.Wait()
		m.nodes[0].net = withoutValues{m.nodes[0].net}
		for m.nodes[0].Evict() {
		}
		if err := m.nodes[0].Vacuum(t.Context(), "t"); !errors.Is(err, ErrNoValue) || errors.Is(err, ErrUnavailable) {
			t.Errorf("got %v", err)
		}
	})
}

func TestVacuumWaitsForQueriesOfAllNodes(t *testing.T) {
	withAndWithoutLog(t, func(t *testing.T, m *mesh) {
		ctx := t.Context()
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

func TestLockOfANodeThatIsCutOffEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startMesh(t, 1, 1, false).nodes[0]
		err := n.serveLock(t.Context(), "t"+holderSeparator+"away", func([]byte) error { return nil })
		wantErr(t, err, ErrUnavailable)
		if n.locks.IsHeld(locks.Name.Of("t")) {
			t.Error("the lock is still held")
		}
	})
}

// A backup holds all tables from its beginning, and may read the last one much later.
func TestAHeldTableOutlivesItsRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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

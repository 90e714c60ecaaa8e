package cluster

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoneReplicasAreCopiedAtOnce(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[0].leave()
		m[1].leave()
		m[2].append(4, 5)
		u, err := m[2].node.Create(t.Context(), "u")
		must(t, err)
		writeNumbers(t, t.Context(), u, 7, 8)
		must(t, m[0].start())
		time.Sleep(2 * time.Second)
		m[2].crash()
		m[0].crash()
		must(t, errors.Join(m[0].start(), m[1].start()))
		w.wantTables("t[0 1 2 3 4] u[7]")
	})
}

func TestManifestOfAMissedSegmentIsStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newWorld(t, 1, 3, 1).hosts
		createNumbers(t, t.Context(), m[0].node, 5)
		m[0].leave()
		m[1].leave()
		m[2].append(5, 6)
		must(t, m[0].start())
		time.Sleep(2 * time.Second)
		m[2].crash()
		m[0].crash()
		must(t, m[0].start())
		if rows := countRows(t, t.Context(), m[0].node, "t"); rows != 6 {
			t.Errorf("t has %d rows", rows)
		}
	})
}

func TestNewRowsGetTheReplicasOfTheirTable(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].leave()
		w.replicas = 1
		must(t, m[2].start())
		ctx, n := t.Context(), m[2].node
		for i := range 2 * compactionFanIn {
			m[2].append(10+i, 11+i)
		}
		time.Sleep(time.Second) // for the merges
		wantReplicas := func() {
			t.Helper()
			h, err := n.Health(ctx)
			if err != nil || h.FewestReplicas != 3 || h.Tables[0].Surplus > 0 {
				t.Fatalf("%d replicas, %+v, %v", h.FewestReplicas, h.Tables, err)
			}
		}
		wantReplicas()
		tx := deleting(t, n, 0)
		appendNumbers(t, tx.Context(ctx), n, 100, 100_000)
		must(t, tx.Commit(ctx))
		wantReplicas()
		must(t, n.rewriteTable(ctx, "t"))
		wantReplicas()
	})
}

func TestHealthReportsNoLossBesideWrites(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, _ *world, m []*machine) {
		done := make(chan struct{})
		defer func() { <-done }()
		go func() {
			defer close(done)
			for i := range 60 {
				m[i%2].append(10+i, 11+i)
				if i%20 == 19 {
					m[0].delete(int64(i))
				}
			}
		}()
		for range 100 {
			h, err := m[2].node.Health(t.Context())
			if err != nil || h.FewestReplicas != 3 || len(h.Tables) != 1 || h.Tables[0].Few > 0 {
				t.Fatalf("%d replicas, %+v, %v", h.FewestReplicas, h.Tables, err)
			}
		}
	})
}

func TestALateLoadLeavesTheFilesOfItsTableAlone(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		n, id := m[1].node, m[1].node.Snapshot().ids.Get("t")
		wantErr(t, n.receive(t.Context(), id, func() ([]byte, error) { return nil, io.EOF }), errLoadEnded)
		w.wantTables("t[0 1 2 3]")
	})
}

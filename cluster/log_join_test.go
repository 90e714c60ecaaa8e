package cluster

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// tryJoin adds a node in memory to a mesh.
func (m *mesh) tryJoin() error {
	n := open(m.t, Options{Replicas: m.replicas})
	err := n.Join(m.t.Context(), m.Join("new"))
	if err == nil {
		m.nodes, m.disks = append(m.nodes, n), append(m.disks, nil)
	}
	return err
}

func TestNodeWithALogAdmitsMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, ctx := startMesh(t, 1, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 2)
		appendNumbers(t, ctx, m.nodes[0], 2, 4)
		before, err := m.nodes[0].Append(ctx, "t")
		must(t, err)
		must(t, deleting(t, m.nodes[0], 2).Commit(ctx))
		writeNumbers(t, ctx, before, 4, 5)
		must(t, deleting(t, m.nodes[0], 0).Commit(ctx))
		for range 2 {
			time.Sleep(2 * retentionTime) // for repair, and for orphans to go
			m.kill(0)
			m.start(0)
			m.wantNumbers(1, 3, 4)
		}
		if h, err := m.nodes[0].Health(ctx); err != nil || len(h.Tables) != 1 || h.Tables[0].Chunks == 0 || h.Tables[0].None > 0 {
			t.Errorf("the health is %+v: %v", h, err)
		} else if table := h.Tables[0]; table.Copies != 2 || table.Few != table.Chunks {
			t.Errorf("each chunk should lack its second replica: %+v", table)
		}
		appendNumbers(t, ctx, m.nodes[0], 5, 6)
		tx := deleting(t, m.nodes[0], 1)
		appendNumbers(t, tx.Context(ctx), m.nodes[0], 7, 8)
		during, err := m.nodes[0].Append(ctx, "t")
		must(t, err)
		must(t, m.tryJoin())
		must(t, tx.Commit(ctx))
		writeNumbers(t, ctx, during, 6, 7)
		m.wantNumbers(3, 4, 5, 6, 7)
		time.Sleep(2 * repairDelay)
		m.kill(0)
		m.wantNumbers(3, 4, 5, 6, 7)
	})
}

func TestAJoiningNodeImportsItsLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, n, ctx := startMesh(t, 2, 2, true), open(t, Options{}), t.Context()
		for rows, at := range []*Node{m.nodes[0], n} {
			createNumbers(t, ctx, at, 2+rows)
			appendNumbers(t, ctx, at, 8, 9)
			must(t, deleting(t, at, 0).Commit(ctx))
			appendNumbers(t, ctx, at, 9, 10)
		}
		must(t, n.Join(ctx, m.Join("other")))
		m.nodes = append(m.nodes, n)
		wantRows(t, ctx, n, 1, 8, 9)
		must(t, errors.Join(n.Drop(ctx, "t"), m.nodes[1].Rename(ctx, "t@other", "t")))
		must(t, deleting(t, m.nodes[0], 8).Commit(ctx))
		m.wantNumbers(1, 2, 9)
	})
}

func TestALogThatCannotBeReplicatedKeepsOthersOut(t *testing.T) {
	linked := consensus.New
	consensus.New = nil
	defer func() { consensus.New = linked }()
	m := startMesh(t, 1, 2, false)
	createNumbers(t, t.Context(), m.nodes[0], 3)
	must(t, deleting(t, m.nodes[0], 0).Commit(t.Context()))
	wantErr(t, m.tryJoin(), ErrStandalone)
	must(t, errors.Join(m.nodes[0].Vacuum(t.Context(), "t"), m.tryJoin()))
	must(t, deleting(t, m.nodes[1], 1).Commit(t.Context()))
	m.wantNumbers(2)
}

func TestTheLogStartsAfterARollingUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, ctx := startOlderMesh(t, 3, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 4)
		m.protocol = 0
		for i := range m.nodes {
			appendNumbers(t, ctx, m.nodes[2], 4+i, 5+i)
			m.kill(i)
			n := m.start(i)
			must(t, deleting(t, n, int64(i)).Commit(ctx))
			if n.hasLog() != (i == 2) {
				t.Errorf("with %d new nodes, the log is used: %t", i+1, n.hasLog())
			}
		}
		m.kill(0)
		must(t, deleting(t, m.nodes[1], 6).Commit(ctx))
		m.wantNumbers(3, 4, 5)
	})
}

func TestDirectoryOfSeveralNodesGetsNoLog(t *testing.T) {
	for known, logs := range map[string]bool{`[{}]`: true, `[{},{}]`: false, ``: false} {
		m := &mesh{t: t, nodes: []*Node{open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()})}}
		n := m.nodes[0]
		must(t, n.backend.SetClusterID("c"))
		must(t, n.backend.SetPeers([]byte(known)))
		createNumbers(t, t.Context(), n, 2)
		want := []int64{1}
		if known == `[{},{}]` { // the change would reach the others when the node is back
			tx := n.Begin()
			_, err := tx.Truncate(t.Context(), "t")
			wantErr(t, err, errNotServed)
			wantErr(t, tx.Alter(t.Context(), "t", Schema{}), errNotServed)
			tx.Rollback()
			want = []int64{0, 1}
		} else {
			must(t, deleting(t, n, 0).Commit(t.Context()))
		}
		m.wantNumbers(want...)
		if n.hasLog() != logs {
			t.Errorf("with the members %q: has a log is %t", known, !logs)
		}
	}
}

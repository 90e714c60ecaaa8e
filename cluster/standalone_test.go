package cluster

import (
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/nodetest"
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

func TestNodeWithALogAdmitsMembersAfterVacuum(t *testing.T) {
	nodetest.Bubble(t, func(t *testing.T) {
		m, ctx := startMesh(t, 1, 2, true), t.Context()
		createNumbers(t, ctx, m.nodes[0], 2)
		appendNumbers(t, ctx, m.nodes[0], 2, 4)
		before, err := m.nodes[0].Append(ctx, "t")
		must(t, err)
		tx := deleting(t, m.nodes[0], 2)
		wantErr(t, m.tryJoin(), ErrStandalone)
		must(t, tx.Commit(ctx))
		writeNumbers(t, ctx, before, 4, 5)
		must(t, deleting(t, m.nodes[0], 0).Commit(ctx))
		for range 2 {
			time.Sleep(2 * retentionTime) // for repair, and for orphans to go
			m.kill(0)
			m.start(0)
			wantErr(t, m.tryJoin(), ErrStandalone)
			m.wantNumbers(1, 3, 4)
		}
		if h, err := m.nodes[0].Health(ctx); err != nil || len(h.Tables) != 1 || h.Tables[0].Chunks == 0 || h.Tables[0].Few > 0 {
			t.Errorf("the health is %+v: %v", h, err)
		}
		must(t, m.nodes[0].Vacuum(ctx, "t"))

		tx = deleting(t, m.nodes[0], 1)
		during, err := m.nodes[0].Append(ctx, "t")
		must(t, err)
		appendNumbers(t, ctx, m.nodes[0], 5, 6)
		tx.Rollback()
		must(t, m.tryJoin())
		writeNumbers(t, ctx, during, 6, 7)
		m.wantNumbers(1, 3, 4, 5, 6)
		time.Sleep(2 * repairDelay)
		m.kill(0)
		m.wantNumbers(1, 3, 4, 5, 6)
	})
}

func TestNodeWithALogJoinsNobody(t *testing.T) {
	m := startMesh(t, 1, 2, false)
	n := open(t, Options{})
	createNumbers(t, t.Context(), n, 2)
	must(t, deleting(t, n, 0).Commit(t.Context()))
	wantErr(t, n.Join(t.Context(), m.Join("other")), ErrStandalone)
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

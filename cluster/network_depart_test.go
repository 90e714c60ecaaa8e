package cluster

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// A node that leaves permanently hands everything over first, and the others forget it.
func TestNodeThatLeavesHandsEverythingOver(t *testing.T) {
	for _, replicas := range []int{1, 2} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 1, 3, replicas)
			data := stepSample(9)
			id, err := data.loadAs(t.Context(), w.hosts[0].node, "full")
			must(t, err)
			_, err = sample{columns: 2}.loadAs(t.Context(), w.hosts[0].node, "empty")
			must(t, err)
			k := Key{Name: "k", Home: w.hosts[1].id}
			must(t, w.hosts[0].node.Store().Put(t.Context(), k, []byte("v")))
			w.settled(time.Hour)
			begun := time.Now()
			must(t, w.hosts[1].node.Depart(t.Context()))
			if took := time.Since(begun); took > 10*time.Second {
				t.Errorf("it took %v", took)
			}
			w.hosts[1].leave()
			w.hosts[1].disk = nil
			w.kept(id, data)
			v, err := w.hosts[0].node.Store().Get(t.Context(), k)
			if err != nil || string(v) != "v" {
				t.Errorf("the value is %q, %v", v, err)
			}
			time.Sleep(time.Minute)
			w.settled(time.Hour)
			w.even()
			if lost := w.hosts[0].node.Lost(); len(lost) > 0 {
				t.Errorf("still known: %v", lost)
			}
			wantErr(t, w.hosts[2].node.Depart(t.Context()), nil)
			w.hosts[2].leave()
			w.hosts[2].disk = nil
			wantErr(t, w.hosts[0].node.Depart(t.Context()), ErrLastNode)
			w.kept(id, data)
			if got := w.hosts[0].node.Tables(); !slices.Equal(got, []string{"empty", "full"}) {
				t.Errorf("tables %q", got)
			}
		})
	}
}

// A table that is being loaded when one of its nodes hands everything over must not lose the chunks
// that it has sent there.
func TestALoadCountsOnNoNodeThatLeaves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 1)
		data := stepSample(9)
		loading, err := w.hosts[0].node.Create(t.Context(), "t")
		must(t, err)
		chunks, dicts := data.arrays()
		for seq, arrays := range chunks {
			must(t, loading.Write(t.Context(), seq, arrays))
		}
		must(t, w.hosts[1].node.Depart(t.Context()))
		_, err = loading.Commit(t.Context(), data.fields(), dicts)
		wantErr(t, err, ErrUnavailable)
		must(t, data.load(w.hosts[0].node, "t"))
		w.hosts[1].leave()
		w.hosts[1].disk = nil
		must(t, data.check(w.hosts[2].node, "t"))
	})
}

// A node that is leaving and is the last one still loads tables.
func TestTheLastNodeLoadsWhileItIsLeaving(t *testing.T) {
	m := startMesh(t, 2, 2, true)
	must(t, m.nodes[0].net.Depart(t.Context()))
	m.kill(1)
	must(t, stepSample(3).load(m.nodes[0], "t"))
	m.start(1)
}

// A change that a node has not announced when it leaves fails as on a closed node, and says so
// once.
func TestChangesFailAsClosedAfterTheNodeHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newWorld(t, 1, 1, 1).hosts[0].node
		must(t, sample{columns: 1}.load(n, "old"))
		loading, err := n.Create(t.Context(), "new")
		must(t, err)
		fields, dicts := sampleFields[:1], make([]*column.Dict, 1)
		s, err := loading.finish(t.Context(), fields, dicts)
		must(t, err)
		must(t, n.Leave())

		_, published := n.publish(t.Context(), loading, s, 1)
		must(t, storage.WithCleanup(s.release(), loading.Abort()))
		for _, err := range []error{published, n.Drop(t.Context(), "old"), n.Rename(t.Context(), "old", "other")} {
			wantErr(t, err, ErrClosed)
			if got := strings.Count(err.Error(), "has left its cluster"); got != 1 {
				t.Errorf("the reason is given %d times: %v", got, err)
			}
		}
	})
}

// So does a change at a node that has stopped because it cannot accept connections any more.
func TestChangesFailAsClosedAfterTheNodeHasStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newWorld(t, 1, 2, 1).hosts[0]
		must(t, sample{columns: 1}.load(m.node, "t"))
		m.host.Kill()
		synctest.Wait()
		wantErr(t, m.node.Drop(t.Context(), "t"), ErrClosed)
		m.leave()
	})
}

// A node that has only read the manifest of a table without rows has no copy of it.
func TestNodeThatLeavesHandsOverTablesWithoutRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2, 2)
		data := sample{columns: 2}
		id, err := data.loadAs(t.Context(), w.hosts[0].node, "empty")
		must(t, err)
		late := w.add()
		must(t, late.start())
		w.kept(id, data)
		free := late.fill()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		wantErr(t, w.hosts[0].node.Depart(ctx), context.DeadlineExceeded)
		free()
		must(t, w.hosts[0].node.Depart(t.Context()))
		c, err := late.node.loadContent(id)
		must(t, err)
		must(t, c.values.Close())
	})
}

package cluster

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// repairAll makes every live node copy the chunks that it lacks, and then remove its surplus
// chunks.
func (m *mesh) repairAll() {
	m.t.Helper()
	for _, n := range m.alive() {
		if err := n.repair.repairAll(); err != nil && !errors.Is(err, errUnconfirmed) {
			m.t.Fatal(err)
		}
	}
	for _, n := range m.alive() {
		must(m.t, n.repair.repairAll())
	}
	m.wantHomes()
}

// forgetGone lets the time pass for which nodes retain tables that are gone.
func (m *mesh) forgetGone() {
	for _, n := range m.alive() {
		for n.evictRetained() {
		}
	}
}

// wantHomes checks that all chunks are at their homes and nowhere else.
func (m *mesh) wantHomes() {
	m.t.Helper()
	for i, n := range m.nodes {
		if n == nil {
			continue
		}
		for _, name := range n.Tables() {
			tab, err := n.Table(m.t.Context(), name)
			must(m.t, err)
			e, _ := n.entry(tab.ID())
			lacks, surplus := n.misplaced(tab, newPlacement(tab.ID(), n.Members(), e.Replicas))
			if len(lacks)+len(surplus) > 0 {
				m.t.Errorf("node %d lacks %v of %s and has %v, of which it is no home", i, lacks, name, surplus)
			}
			must(m.t, tab.Release())
		}
	}
}

func TestChunksOfALostNodeAreCopiedAnew(t *testing.T) {
	for _, disks := range []bool{false, true} {
		m := startMesh(t, 4, 2, disks)
		s := sample{seed: 1, rows: 400, chunkRows: 7}
		must(t, s.load(m.nodes[0], "t"))
		must(t, sample{seed: 2, rows: 0}.load(m.nodes[1], "empty"))
		for _, lost := range []int{1, 3, 0} {
			m.kill(lost)
			m.repairAll()
			for i, n := range m.copies("t") {
				if want := min(2, len(m.alive())); n != want {
					t.Fatalf("after the loss of node %d chunk %d is on %d nodes", lost, i, n)
				}
			}
			for _, n := range m.alive() {
				must(t, s.check(n, "t"))
				must(t, sample{seed: 2}.check(n, "empty"))
			}
		}
		if !disks {
			continue
		}
		m.kill(2) // the last one, which has all chunks on its disk
		must(t, s.check(m.start(2), "t"))
		for i := range m.nodes {
			if m.nodes[i] == nil {
				m.start(i)
			}
		}
		m.repairAll()
		for _, n := range m.nodes {
			must(t, s.check(n, "t"))
		}
	}
}

// If some chunks of a table have no live copy, the others get theirs anyway.
func TestChunksAreCopiedAlthoughOthersAreLost(t *testing.T) {
	for _, disks := range []bool{false, true} {
		m := startMesh(t, 5, 2, disks)
		must(t, sample{seed: 1, rows: 400, chunkRows: 7}.load(m.nodes[0], "t"))
		m.kill(1)
		m.kill(3)
		before := m.copies("t")
		for range 2 {
			for _, n := range m.alive() {
				if err := n.repair.repairAll(); err != nil && !errors.Is(err, ErrNoValue) && !errors.Is(err, errUnconfirmed) {
					t.Error(err)
				}
			}
		}
		if !slices.Contains(before, 0) {
			t.Fatal("no chunk is lost")
		}
		for i, n := range m.copies("t") {
			if want := min(2*before[i], 2); n != want {
				t.Errorf("chunk %d had %d copies and has %d now", i, before[i], n)
			}
		}
	}
}

func TestNewNodeTakesItsShare(t *testing.T) {
	m := startMesh(t, 2, 1, true)
	s := sample{seed: 1, rows: 400, chunkRows: 2}
	must(t, s.load(m.nodes[0], "t"))
	m.nodes, m.disks = append(m.nodes, nil), append(m.disks, nil)
	m.start(2)
	tab, err := m.nodes[2].Table(t.Context(), "t")
	must(t, err)
	defer tab.Release()
	m.repairAll()
	must(t, s.compare(tab)) // a table that was opened before
	m.kill(0)
	m.kill(1)
	again, err := m.nodes[2].Table(t.Context(), "t")
	must(t, err)
	here := 0
	for i := range again.Chunks() {
		if again.content.values.Has(i) {
			here++
		}
	}
	if n := again.Chunks(); here < n/5 || here > n/2 {
		t.Errorf("the new node has %d of %d chunks", here, n)
	}
	must(t, again.Release())
}

func TestRepairLeavesNothingOfADroppedTable(t *testing.T) {
	m := startMesh(t, 3, 2, true)
	must(t, sample{seed: 1, rows: 100, chunkRows: 7}.load(m.nodes[0], "t"))
	m.kill(1)
	m.repairAll()
	must(t, m.nodes[0].Drop(t.Context(), "t"))
	m.start(1)
	m.repairAll()
	m.forgetGone()
	for i, d := range m.disks {
		for file := range d.Files(dataDir) {
			if strings.Contains(file, packSuffix) {
				t.Errorf("node %d: %s is left", i, file)
			}
		}
	}
}

// Repair begins by itself some time after the members have changed.
func TestRepairBeginsByItself(t *testing.T) {
	m := startMesh(t, 3, 2, false)
	for _, n := range m.nodes {
		n.repair.close()
		n.startRepair(time.Millisecond)
	}
	must(t, sample{seed: 1, rows: 100, chunkRows: 7}.load(m.nodes[0], "t"))
	m.kill(1)
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(5 * time.Millisecond) {
		few := 0
		for _, n := range m.copies("t") {
			if n < 2 {
				few++
			}
		}
		if few == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d chunks have less than two copies", few)
		}
	}
}

// A table without chunks has a manifest, which must not be lost together with the nodes that loaded
// the table.
func TestEmptyTablesOutliveTheirNodes(t *testing.T) {
	m := startMesh(t, 2, 2, true)
	must(t, sample{seed: 2, rows: 0}.load(m.nodes[1], "empty"))
	for i := range 2 {
		m.nodes, m.disks = append(m.nodes, nil), append(m.disks, vfstest.NewDisk())
		m.start(len(m.nodes) - 1)
		m.repairAll()
		m.kill(i)
		m.repairAll()
	}
	for i := range 2 { // their memory is lost then
		m.kill(2 + i)
		m.start(2 + i)
	}
	for _, n := range m.alive() {
		must(t, sample{seed: 2}.check(n, "empty"))
	}
}

// copiesOf returns the number of nodes that have a value.
func (m *mesh) copiesOf(k Key) (count int) {
	for _, n := range m.alive() {
		if _, err := n.backend.Get(k); err == nil {
			count++
		}
	}
	return count
}

// Values that do not belong to tables are copied again too: by their home, or by a node with a copy
// if the home is gone.
func TestValuesOfALostNodeAreCopiedAnew(t *testing.T) {
	for _, disks := range []bool{false, true} {
		for _, replicas := range []int{1, 2, 3} {
			m := startMesh(t, 6, replicas, disks)
			var keys []Key
			for i := range 60 {
				k := Key{Name: fmt.Sprint("k", i), Home: m.nodes[i%6].ID()}
				must(t, m.nodes[(i+1)%6].Store().Put(t.Context(), k, []byte(k.Name)))
				keys = append(keys, k)
			}
			if replicas == 1 { // then only the home has the value
				m.kill(1)
				m.repairAll()
				for i, k := range keys {
					if n := m.copiesOf(k); (n == 0) != (i%6 == 1) || n > 1 {
						t.Errorf("%s is on %d nodes", k.Name, n)
					}
				}
				continue
			}
			for _, lost := range []int{1, 3, 0, 5} {
				m.kill(lost)
				m.repairAll()
				m.repairAll() // there is nothing to do
				for _, k := range keys {
					if n, want := m.copiesOf(k), min(replicas, len(m.alive())); n < want {
						t.Fatalf("after the loss of node %d %s is on %d nodes", lost, k.Name, n)
					}
					for _, n := range m.alive() {
						v, err := n.Store().Get(t.Context(), k)
						if err != nil || string(v) != k.Name {
							t.Fatalf("after the loss of node %d %s is %q, %v", lost, k.Name, v, err)
						}
					}
				}
			}
		}
	}
}

// A table that was made for a node stays on that node, whatever happens to the others and to the
// node itself.
func TestTableOfANodeStaysThere(t *testing.T) {
	for _, replicas := range []int{1, 2} {
		for _, disks := range []bool{false, true} {
			m := startMesh(t, 4, replicas, disks)
			s := sample{seed: 1, rows: 100, chunkRows: 7}
			home := m.nodes[2].ID()
			must(t, s.loadAt(m.nodes[0], "t", home))
			here := func() int {
				t.Helper()
				tab, err := m.nodes[2].Table(t.Context(), "t")
				must(t, err)
				defer tab.Release()
				n := 0
				for chunk := range tab.Chunks() {
					if tab.Has(chunk) {
						n++
					}
				}
				return n
			}
			const chunks = 15
			if n := here(); n != chunks {
				t.Errorf("%d of %d chunks are on their node", n, chunks)
			}
			m.wantHomes()
			m.kill(1)
			m.repairAll()
			if n := here(); n != chunks {
				t.Errorf("another node has gone: %d of %d chunks are on their node", n, chunks)
			}
			if replicas > 1 {
				m.kill(2)
				m.repairAll()
				must(t, s.check(m.nodes[0], "t"))
				if disks {
					m.start(2)
					if m.nodes[2].ID() != home {
						t.Fatal("the node has another id")
					}
					m.repairAll()
					if n := here(); n != chunks {
						t.Errorf("it is back: %d of %d chunks are on their node", n, chunks)
					}
				}
			}
			err := s.loadAt(m.nodes[0], "nowhere", storage.NewID())
			wantErr(t, err, ErrUnavailable)
		}
	}
	alone, err := Open(t.Context(), Options{})
	must(t, err)
	s := sample{seed: 1, rows: 10, chunkRows: 7}
	must(t, s.loadAt(alone, "t", alone.ID()))
	must(t, s.check(alone, "t"))
	must(t, alone.Close())
}

// repairAll repairs among the present members.
func (r *repairer) repairAll() error { return r.repairAmong(r.node.Members()) }

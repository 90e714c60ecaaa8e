package cluster

import (
	"strings"
	"testing"
)

// spoilValues flips a bit in each value on a disk that does not belong to a table.
func (m *mesh) spoilValues(i int) {
	for file := range m.disks[i].Files(dataDir) {
		if strings.HasSuffix(file, valueSuffix) {
			must(m.t, m.disks[i].Edit(file, func(b []byte) []byte { b[len(b)-1] ^= 1; return b }))
		}
	}
}

// A value that is damaged at its home, or in a copy, is read from the other node and made good.
func TestDamagedValuesAreRepaired(t *testing.T) {
	for damaged := range 2 {
		m := startMesh(t, 2, 2, true)
		k := Key{Name: "k", Home: m.nodes[0].ID()}
		must(t, m.nodes[0].Store().Put(t.Context(), k, []byte("value")))
		m.spoilValues(damaged)
		for _, n := range m.nodes {
			v, err := n.Store().Get(t.Context(), k)
			if err != nil || string(v) != "value" {
				t.Errorf("%q, %v", v, err)
			}
		}
		m.spoilValues(damaged)
		m.repairAll()
		m.kill(1 - damaged)
		n := m.nodes[damaged]
		v, err := n.Store().Get(t.Context(), k)
		if err != nil || string(v) != "value" {
			t.Errorf("after the repair: %q, %v", v, err)
		}
		m.start(1 - damaged)
	}
}

// A node knows of the damage of a table also after it has copied or removed chunks.
func TestDamageIsKnownAfterOtherChunksHaveCome(t *testing.T) {
	m := startMesh(t, 2, 2, true)
	must(t, stepSample(5).load(m.nodes[0], "t"))
	n := m.nodes[0]
	s, err := n.find("t")
	must(t, err)
	defer s.release()
	m.spoil(0, "t")
	again, err := n.loadContent(s.id)
	must(t, err)
	c, err := s.loadLocal()
	must(t, err)
	must(t, s.replaceValues(again.values, c.damageOf()))
	must(t, c.release())
	bits, err := n.durableChunks(s.id)
	must(t, err)
	for _, b := range bits {
		if b != 0 {
			t.Error("others count on damaged chunks")
		}
	}
}

// A copy that has missed the deletion of a value takes the next one.
func TestStaleReplicaIsOverwritten(t *testing.T) {
	m := startMesh(t, 2, 2, true)
	k := Key{Name: "k", Home: m.nodes[0].ID()}
	must(t, m.nodes[0].Store().Put(t.Context(), k, []byte("old")))
	m.kill(1)
	must(t, m.nodes[0].Store().Delete(t.Context(), k))
	m.start(1)
	must(t, m.nodes[0].Store().Put(t.Context(), k, []byte("new")))
	m.kill(0)
	v, err := m.nodes[1].Store().Get(t.Context(), k)
	if err != nil || string(v) != "new" {
		t.Errorf("%q, %v", v, err)
	}
	m.start(0)
}

// A copy that has missed a change does not take the place of a damaged value.
func TestStaleReplicaRepairsNothing(t *testing.T) {
	m := startMesh(t, 2, 2, true)
	k := Key{Name: "k", Home: m.nodes[0].ID()}
	must(t, m.nodes[0].Store().Put(t.Context(), k, []byte("old")))
	m.kill(1)
	must(t, m.nodes[0].Store().Delete(t.Context(), k))
	must(t, m.nodes[0].Store().Put(t.Context(), k, []byte("new")))
	m.start(1)
	m.spoilValues(0)
	_, err := m.nodes[0].Store().Get(t.Context(), k)
	wantErr(t, err, ErrCorrupt)
}

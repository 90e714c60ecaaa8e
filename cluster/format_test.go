package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/sqltype"
)

// writesFields makes a table with a declared name, and reports whether that is in a tagged field.
func writesFields(t *testing.T, n *Node, name string) bool {
	t.Helper()
	w, err := n.Create(t.Context(), name)
	must(t, err)
	w.Declare([]sqltype.Declaration{{Name: "smallint"}})
	writeNumbers(t, t.Context(), w, 0, 4)
	table, err := n.Table(t.Context(), name)
	must(t, err)
	defer table.Release()
	if got := table.Declaration(0).Name; got != "smallint" {
		t.Errorf("the declared name is %q", got)
	}
	return table.content.manifest.Tagged
}

// latecomer is a Network that knows no absent nodes, and notes what it requires of members.
type latecomer struct {
	Network
	oldest atomic.Uint32
}

func (l *latecomer) Lost() []Lost                { return nil }
func (l *latecomer) RequireProtocol(oldest byte) { l.oldest.Store(uint32(oldest)) }

func TestFieldsAreWrittenOnlyWhenAllNodesReadThem(t *testing.T) {
	first := firstProtocol[feature.TaggedFields]
	m := startOlderMesh(t, 2, 2, true) // a replicated log would have fields
	m.protocol = first
	m.stop(0)
	if writesFields(t, m.start(0), "beside") {
		t.Error("fields beside an older node")
	}
	m.stop(1)
	if writesFields(t, m.nodes[0], "absent") {
		t.Error("fields while an older node is absent")
	}
	late, err := Open(t.Context(), Options{})
	must(t, err)
	defer late.Close()
	net := new(latecomer)
	must(t, late.Join(t.Context(), func(ctx context.Context, l Local) (_ Network, err error) {
		net.Network, err = m.Join("late")(ctx, l)
		return net, err
	}))
	if writesFields(t, late, "unknown") || m.nodes[0].backend.Tagged() {
		t.Error("fields while only another node knows of the older one")
	}
	m.start(1)
	if !writesFields(t, m.nodes[0], "upgraded") || !m.nodes[1].backend.Tagged() {
		t.Error("no fields after the upgrade")
	}
	if got := byte(net.oldest.Load()); got != first {
		t.Errorf("a node that has received fields requires protocol %d", got)
	}
}

func TestRequiredFieldsAreRefusedUntilAllNodesReadThem(t *testing.T) {
	first := firstProtocol[feature.TaggedFields]
	m := startOlderMesh(t, 2, 2, true) // a replicated log would have fields
	m.protocol = first
	m.stop(0)
	n, s := m.start(0), &Schema{Materialized: storage.Materialized{Query: "FROM t"}}
	check := func(when string, want error) {
		ofRecord := n.tagEdits(t.Context(), []storage.Edit{{New: &storage.TableState{Schema: s}}})
		ofManifest := n.tagManifest(t.Context(), &storage.Manifest{Schema: s})
		if !errors.Is(ofRecord, want) || !errors.Is(ofManifest, want) {
			t.Errorf("%s: got %v and %v, want %v", when, ofRecord, ofManifest, want)
		}
	}
	check("beside an older node", errNeedsFields)
	m.stop(1)
	check("while it is absent", errNeedsFields)
	m.start(1)
	check("after the upgrade", nil)
}

// duringUpgrade calls test with a new node beside one without tagged fields, and again when both
// are new. Each call gets another name for a table.
func duringUpgrade(t *testing.T, test func(writer, other *Node, name string, tagged bool)) {
	m := startMeshOf(t, firstProtocol[feature.TaggedFields]-1, 2, 2, true)
	m.protocol = 0
	for i, name := range []string{"before", "after"} {
		m.stop(i)
		test(m.start(i), m.nodes[1-i], name, i == 1)
	}
}

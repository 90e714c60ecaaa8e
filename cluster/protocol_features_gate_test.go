package cluster

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/internal/feature"
)

// latecomer is a Network that knows no absent nodes, and notes what it requires of members.
type latecomer struct {
	Network
	oldest atomic.Uint32
}

func (l *latecomer) Lost() []Lost                { return nil }
func (l *latecomer) RequireProtocol(oldest byte) { l.oldest.Store(uint32(oldest)) }

func TestAFeatureIsConfirmedOnlyWhenAllNodesHaveIt(t *testing.T) {
	first := firstProtocol[feature.Log]
	m := startOlderMesh(t, 2, 2, true)
	m.protocol = first
	m.stop(0)
	if m.start(0).allConfirm(t.Context(), feature.Log) {
		t.Error("confirmed beside an older node")
	}
	m.stop(1)
	if m.nodes[0].allConfirm(t.Context(), feature.Log) {
		t.Error("confirmed while an older node is absent")
	}
	late, err := Open(t.Context(), Options{})
	must(t, err)
	defer late.Close()
	net := new(latecomer)
	must(t, late.Join(t.Context(), func(ctx context.Context, l Local) (_ Network, err error) {
		net.Network, err = m.Join("late")(ctx, l)
		return net, err
	}))
	if late.allConfirm(t.Context(), feature.Log) {
		t.Error("confirmed while only another node knows of the older one")
	}
	m.start(1)
	if !m.nodes[0].allConfirm(t.Context(), feature.Log) {
		t.Error("not confirmed after the upgrade")
	}
	late.requireFeature(feature.Log)
	late.requireLog(false)
	if got := byte(net.oldest.Load()); got != first {
		t.Errorf("a node that uses the feature requires protocol %d", got)
	}
}

package gossip

import (
	"fmt"
	"maps"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// Isolate makes this node standalone: it admits no members until Admit. It returns false, and does
// nothing, if another node is a member, may come back, or is just joining.
//
// Deprecated: a node with a commit log admits members now. See [Gossip.RequireProtocol].
func (g *Gossip) Isolate() bool {
	if !g.members.isolate(g.self.ID, g.options.Timing.Stream) {
		return false
	}
	_ = g.publishMetadata(g.options.Timing.Stream) // no member needs to be waited for
	return true
}

// Admit ends Isolate. entries is the catalogue, which the node has changed by itself meanwhile.
//
// Deprecated: see [Gossip.Isolate].
func (g *Gossip) Admit(entries []cluster.Entry) error {
	g.catalogue.clear()
	if err := g.catalogue.apply(entries, nil); err != nil {
		return err
	}
	g.members.standalone.Store(false)
	_ = g.publishMetadata(g.options.Timing.Stream) // joining nodes get the metadata anyway
	return nil
}

// isolate sets standalone, unless there are other nodes, or one was admitted within patience.
func (t *members) isolate(self string, patience time.Duration) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, m := range t.byID {
		if m.ID != self && (m.State != Left || !m.Departing) {
			return false
		}
	}
	maps.DeleteFunc(t.joining, func(_ string, since time.Time) bool { return time.Since(since) > patience })
	t.standalone.Store(len(t.joining) == 0)
	return len(t.joining) == 0
}

// admit reports whether another node may join. If so, isolate fails while it does.
func (t *members) admit(m Member) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.standalone.Load() {
		return false
	}
	if t.byID[m.ID].Session < m.Session {
		t.joining[m.ID] = time.Now()
	}
	return true
}

var errStandalone = fmt.Errorf("this node %w", cluster.ErrStandalone)

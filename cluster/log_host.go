package cluster

import (
	"context"
	"log/slog"
	"time"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
)

// startLog makes a node that has joined take part in the replication of the log.
func (n *Node) startLog(ctx context.Context) error {
	if consensus.New == nil {
		return nil
	}
	g := consensus.New((*logHost)(n), n.backend)
	n.group.Store(&g)
	if err := g.Start(ctx); err != nil {
		return err
	}
	if n.backend.Replica() != nil && n.needsStartingMember(ctx) { // that member's gossip may be ahead of this log
		n.awaitStartingMembers(ctx)
	}
	return nil
}

// stopLog ends that. It may be called again.
func (n *Node) stopLog() {
	if g := n.group.Load(); g != nil {
		(*g).Close()
	}
}

// serveLog answers a request of the group of another node.
func (n *Node) serveLog(ctx context.Context, request []byte) ([]byte, error) {
	g := n.group.Load()
	if g == nil {
		return nil, errStarting
	}
	return (*g).Handle(ctx, request)
}

// logHost is a Node as its group sees it.
type logHost Node

func logNode(m Member) consensus.Node {
	return consensus.Node{ID: m.ID, Name: m.String(), Addr: m.Addr}
}

func (h *logHost) Self() consensus.Node {
	self := logNode(h.net.Self())
	_, self.Durable = h.backend.(*storage.Directory)
	return self
}

func (h *logHost) Logger() *slog.Logger { return (*Node)(h).logger() }

func (h *logHost) View() (v consensus.View, changed <-chan struct{}) {
	changed = h.net.Changed()
	for _, m := range h.net.Members() {
		if m.lacks(feature.Log) {
			v.Missing = append(v.Missing, logNode(m))
		} else {
			v.Live = append(v.Live, logNode(m))
		}
	}
	for _, m := range (*Node)(h).missing() {
		v.Missing = append(v.Missing, logNode(m))
	}
	return v, changed
}

func (h *logHost) Call(ctx context.Context, node string, request []byte) ([]byte, error) {
	if len(request) <= maxRequest {
		return (*Node)(h).exchange(ctx, node, kindLog, request)
	}
	out, err := h.net.Send(ctx, node, kindLog, nil)
	if err != nil {
		return nil, err
	}
	defer out.Abort()
	if err := out.Send(request); err != nil {
		return nil, err
	}
	return out.Finish()
}

func (h *logHost) LocalState() *storage.State {
	h.change.Lock()
	defer h.change.Unlock()
	return h.backend.State()
}

func (h *logHost) Install(s *storage.State, leads bool) {
	n := (*Node)(h)
	n.change.Lock()
	defer n.change.Unlock()
	for _, e := range n.installState(s, nil) {
		if leads && e.New != nil {
			n.compactor.schedule(n, e.ID)
		}
	}
}

func (h *logHost) TakeOver() {
	for id := range h.backend.State().Tables.All() {
		h.compactor.schedule((*Node)(h), id)
	}
}

func (h *logHost) DiskHasFailed() bool { return h.disk.hasFailed() }

func (h *logHost) Suspect(node string) {
	h.suspects.mu.Lock()
	defer h.suspects.mu.Unlock()
	h.suspects.note(Member{ID: node}, time.Now(), ErrUnavailable)
}

func (h *logHost) Stall(err error) {
	if err == nil {
		h.stalled.Store(nil)
	} else {
		h.stalled.Store(&err)
	}
}

func (h *logHost) Stop(err error) {
	if net, ok := h.net.(interface{ Stop(error) }); ok {
		net.Stop(err)
	}
}

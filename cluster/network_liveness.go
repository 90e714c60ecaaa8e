package cluster

import (
	"context"

	"github.com/eau2db/eau2/internal/system/liveness"
)

// Liveness returns the monitor that knows which members have stopped answering. It is for package
// engine.
func (n *Node) Liveness() *liveness.Monitor { return n.liveness }

func newMonitor(n *Node) *liveness.Monitor {
	peers := func() (ids []string) {
		for _, m := range n.Members() {
			if m.ID != n.id {
				ids = append(ids, m.ID)
			}
		}
		return ids
	}
	return liveness.New(peers, func(ctx context.Context, node string) {
		_, _ = n.exchange(ctx, node, kindPing, nil) // the refusal of an older node is an answer, too
	})
}

// ResponsiveHolders is Holders, but also leaves out the members that have stopped answering. The
// caller must not change the result.
func (t *Table) ResponsiveHolders(ctx context.Context) ([][]Member, error) {
	return t.askHolders(ctx, true)
}

// askChunks sends a request of kindHave. If skipsSilent is set, a silent node has no chunks.
func (n *Node) askChunks(ctx context.Context, node, pieces string, skipsSilent bool) (have []byte, err error) {
	err = n.unlessSilent(ctx, node, skipsSilent, func(ctx context.Context) (err error) {
		have, err = n.net.Call(ctx, node, kindHave, []byte(pieces))
		return err
	})
	if liveness.IsSilence(err) {
		return nil, nil
	}
	return have, err
}

// unlessSilent calls ask, which waits for a node. If givesUp is set, it does so under watch.
func (n *Node) unlessSilent(ctx context.Context, node string, givesUp bool, ask func(context.Context) error) error {
	if !givesUp {
		return ask(ctx)
	}
	return n.liveness.Watch(ctx, liveness.Only(node), ask)
}

package cluster

import (
	"context"
	"fmt"
)

// CheckStale finds out whether the node misses acknowledged commits, and waits briefly for those
// that are on their way. If it misses some, or cannot tell, opening a table warns through
// Hooks.Warn from then on. Call it before taking a Snapshot. While all is well, it asks other nodes
// at most four times a second.
func (n *Node) CheckStale(ctx context.Context) {
	if g := n.group.Load(); g != nil && n.hasPeers() {
		if since, changed := n.disk.stall(); since.IsZero() {
			(*g).CheckStale(ctx, changed)
		}
		n.warnOfClock(ctx)
	} else if text := n.secondCluster(); text != "" {
		n.warn(ctx, text)
	}
}

// warnIfStale says why the tables of this node may lack commits.
func (n *Node) warnIfStale(ctx context.Context) {
	const prefix = "this node may show older rows, because "
	if n.disk.isStalled() && n.hasPeers() {
		n.warn(ctx, prefix+errDiskHangs.Error())
	} else if why := n.stalled.Load(); why != nil {
		n.warn(ctx, prefix+"it cannot store the commit log: "+(*why).Error())
	} else if g := n.group.Load(); g != nil {
		if why := (*g).Stale(); why != nil && n.hasPeers() {
			n.warn(ctx, prefix+why.Error())
		}
	}
}

// secondCluster returns a warning if the Network has just met another cluster, and otherwise "".
func (n *Node) secondCluster() string {
	net, ok := n.net.(interface{ OtherCluster() []Member })
	if !ok {
		return ""
	}
	others := net.OtherCluster()
	if len(others) == 0 {
		return ""
	}
	return fmt.Sprintf("node %s at %s belongs to another cluster, which shares no table with this one: "+
		"if a node has lost its directory, save its new rows, and let it join the others with an empty one",
		others[0], others[0].Gossip)
}

// splits says why not all live nodes act as one.
func (n *Node) splits() (warnings []string) {
	if text := n.secondCluster(); text != "" {
		warnings = append(warnings, text)
	}
	if g := n.group.Load(); g != nil {
		if err := (*g).Status().Diverged; err != nil {
			warnings = append(warnings, err.Error())
		}
	}
	return warnings
}

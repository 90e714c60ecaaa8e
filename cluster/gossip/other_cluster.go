package gossip

import (
	"slices"
	"time"

	"github.com/hashicorp/memberlist"
)

// The first node of a cluster needs no seeds, so with an empty disk it founds a second one. It
// finds that out only because the other nodes keep asking at its address.

// otherClusterTime is how long a contact counts, as a multiple of Timing.RejoinMax.
const otherClusterTime = 4

// otherCluster is the last contact with another cluster.
type otherCluster struct {
	live []Member
	at   time.Time
}

// OtherCluster returns the live nodes of another cluster, if one of them has just tried to join
// this node, or was found at the address of a seed or of a lost member.
func (g *Gossip) OtherCluster() []Member {
	o := g.other.Load()
	if o == nil || time.Since(o.at) >= otherClusterTime*g.options.Timing.RejoinMax {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.live), func(other Member) bool { // a node may have joined since
		return slices.ContainsFunc(g.Members(), func(m Member) bool { return m.State == Alive && m.Gossip == other.Gossip })
	})
}

func (g *Gossip) noteOtherCluster(nodes []*memberlist.Node) {
	var live []Member
	for _, n := range nodes {
		m, _, err := parseNode(n, g.protocol())
		if err == nil && n.State == memberlist.StateAlive && m.Gossip != g.Self().Gossip {
			live = append(live, m)
		}
	}
	sortMembers(live)
	if live != nil && len(g.OtherCluster()) == 0 {
		g.log.Error("there are two clusters: a node with an empty directory may have founded one instead of joining",
			"other", live[0].Name, "address", live[0].Gossip)
	}
	g.other.Store(&otherCluster{live, time.Now()})
}

package cluster_test

import (
	"context"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/gossip"
	"github.com/eau2db/eau2/cluster/peers"
	"github.com/eau2db/eau2/cluster/wire"
)

// slow makes gossip ten times slower than usual, so that simulated hours take seconds.
var slow = gossip.Timing{
	Probe: 10 * time.Second, ProbeTimeout: 5 * time.Second, PushPull: 5 * time.Minute, Gossip: 2 * time.Second,
	Stream: 50 * time.Second, Resend: 10 * time.Second, Rejoin: 20 * time.Second, RejoinMax: 10 * time.Minute,
}

func init() {
	cluster.JoinPeers = func(p cluster.Peer) func(context.Context, cluster.Local) (cluster.Network, error) {
		return func(ctx context.Context, l cluster.Local) (cluster.Network, error) {
			s, err := wire.New(wire.Options{Listener: p.Listener, Insecure: true})
			if err != nil {
				return nil, err
			}
			timing := slow
			if p.RealTime {
				timing = gossip.Timing{}
			}
			return peers.Join(peers.Options{
				Server: s,
				Client: wire.ClientOptions{Dial: p.Dial},
				Gossip: gossip.Options{
					Name: p.Name, Data: p.Data, Seeds: p.Seeds, Timing: timing, Log: p.Log, Transport: p.Transport, Resolve: p.Resolve,
				},
			})(ctx, l)
		}
	}
}

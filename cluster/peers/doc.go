// Package peers connects nodes of several processes to a cluster. It implements cluster.Network
// with gossip, which finds the members and spreads the catalogue, and wire, which carries requests.
//
//	s, err := wire.New(wire.Options{Listener: l})
//	n, err := cluster.Open(ctx, cluster.Options{Dir: "data", Replicas: 2})
//	err = n.Join(ctx, peers.Join(peers.Options{Server: s, Gossip: gossip.Options{…}}))
//
// This package is low-level. Programs join a cluster through package engine/remote.
package peers

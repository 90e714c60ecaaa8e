// Package liveness finds nodes that have stopped answering, seconds before gossip does.
//
// While a call of [Monitor.Watch] takes long, the monitor pings all peers. A peer is silent from
// when its answer is far later than any other until that answer comes. So neither long work nor a
// cluster that is busy as a whole makes a node silent, and short calls send no ping.
//
// A silent node is still a member. Only give up on it if another node can do its work:
//
//	err := m.Watch(ctx, liveness.Only(node), fetch)
//	if liveness.IsSilence(err) {
//		// Ask another replica.
//	}
package liveness

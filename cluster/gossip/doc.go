// Package gossip finds the members of a cluster, and keeps the catalogue of tables the same on all
// of them. It uses memberlist to find nodes and to detect failures. It does not read or fetch
// tables.
//
//	g, err := gossip.Start(ctx, gossip.Options{
//		ID: id, Name: "a", Data: "10.0.0.1:7947", Seeds: []string{"b:7946"},
//	})
//	for _, m := range g.Members() { … }
//	missing, err := g.Announce(ctx, []cluster.Entry{{ID: table, Name: "commits", Made: now, …}})
//	err = g.Leave(ctx)
//	err = g.Close()
//
// # Sessions
//
// A node has an id that never changes. Each start begins a session with a greater number than all
// sessions before. A session is an incarnation of the node. To memberlist each one is a member of
// its own, called ID.SESSION. So a node that was killed is back as soon as it has joined, even
// with another address, and late messages about its last session do no harm. Only the latest
// session of a node is shown as a [Member]. If a directory was copied, two processes have the same
// id. They find each other too, and the one that started first stops ([Gossip.Done],
// [ErrSuperseded]).
//
// # Member states
//
//	             joins                    a probe fails, and no suspicion
//	          (new session)               is refuted in time
//	unknown ───────────────▶ Alive ─────────────────────────────▶ Dead
//	                         ▲   │                                 │
//	                         │   │ says so (Leave), acknowledged   │ is heard again,
//	                         │   ▼                                 │ or a new session
//	                         │  Left                               │
//	                         └───┴─────────────────────────────────┘
//
// memberlist suspects a member before it declares it dead, but does not report that. Here a suspect
// is still [Alive], and calls to it may fail. A member that leaves tells the live members. To all
// others it is dead. Members stay in the list for as long as the node runs.
//
// A node pings a member that memberlist declares dead. One that answers stays [Alive] while it
// refutes the report.
//
// Most deaths are known after a few times [Timing].Probe. A node that misses the gossip finds out
// by itself: it probes each of n members within 2n intervals, and a suspicion that nobody confirms
// lasts 24. So among ten nodes that are otherwise healthy, the bound is 45 intervals.
//
// A node whose disk hangs still answers probes. It says so every second ([Gossip.ReportStall]),
// and the others exchange no entries with it until it asks for those that it has missed.
//
// # Cluster identity
//
// The node that founds (bootstraps) a cluster gives it an id. Nodes accept members with the same
// cluster id only: when they join (NotifyMerge), when they hear of them (NotifyAlive), and in
// messages. So two clusters never merge, whatever addresses their nodes are given. A new node
// without a cluster id first asks its seeds. It learns the id when memberlist exchanges states,
// although both sides refuse that exchange. Then it adopts the id and joins.
//
// A starting node decides by the answers of its seeds:
//
//	id    seeds answer                                  then
//	─────────────────────────────────────────────────────────────────────────────────────────────
//	none  (there are no seeds)                          founds a cluster
//	none  one cluster                                   takes its id and joins
//	none  two clusters                                  fails: ErrOtherCluster
//	none  none of them has an id yet, or is reached
//	        it is itself not among the seeds:
//	          one without an id has answered            waits for that one
//	          none has answered                         fails: ErrNoSeed; Wait: asks again
//	        it is itself among the seeds:
//	          it advertises the smallest address, all
//	          names resolve, more than half of the
//	          seeds, itself included, have no id, and
//	          nobody new has asked since the last time  founds
//	          otherwise                                 waits for the others
//	has   (there are no seeds)                          begins alone
//	has   the same cluster                              joins
//	has   another cluster only                          fails: ErrOtherCluster
//	has   nobody                                        fails: ErrNoSeed; Rejoin, or itself a seed:
//	                                                    keeps trying
//	any   somebody who is just starting, none of a
//	      cluster                                       asks again; Rejoin: keeps trying
//	any   somebody who has another key, or none         fails: ErrKey; Rejoin: keeps trying
//	any   somebody whose protocol does not fit          fails: cluster.ErrProtocol
//	any   a standalone node                             fails: ErrStandalone; Rejoin: keeps trying
//	none  anything, and it is standalone itself         fails: ErrStandalone
//
// So all nodes may start at the same time with the same list of seeds, which may include
// themselves. The node with the smallest address founds the cluster when a majority has answered
// that there is none. The others wait for it, until WaitTime has passed or the context of [Start]
// ends, and log once which nodes they wait for. With Rejoin, a node also asks the members of its
// earlier sessions (Known), also those that have left.
//
// A seed with a name may have several addresses, and its own machine often has another one for that
// name, such as 127.0.1.1. So seeds are counted, not addresses, and nodes compare what they
// advertise. For a seed that does not answer they take the smallest address of its name.
//
// # Version compatibility
//
// Two groups of nodes join only if each node can work with each other one, by their
// [cluster.Protocol]. Both sides refuse otherwise. A node that starts then fails. If both sides are
// running, after a network partition or after a start without the others, one of them ends
// ([Gossip.Err]): the one with fewer live nodes, or if they are equal the one with the newer
// version.
//
// # Standalone nodes
//
// A single node refuses all members after the deprecated [Gossip.Isolate]. Its metadata says
// so, because a node that joins gets the state of its seed before the seed can refuse it. Isolate
// fails from the first exchange with a new node until that is a member, or has had time enough.
//
// # Rejoining
//
// memberlist does not heal partitions by itself, because it never contacts dead members again. So
// every node keeps asking its seeds, whose names it resolves again, and all members that are dead.
// It asks a few at a time, each after 2 s at first and after at most 5 s later. One success joins
// both sides. A node that has started alone begins with much shorter pauses, since the others may
// be starting, too.
//
// # Catalogue replication
//
// The catalogue is a grow-only set of entries, which are merged. Package cluster has the rules. A
// merge that changes entries calls [Options.Store] first, which must make them durable. Only then
// are the entries used and acknowledged. Those whose place the commit log has taken are removed
// ([Options.Keeps]).
//
//   - [Gossip.Announce] sends entries to every live member, until the member acknowledges them,
//     dies or leaves. It gives up on a member that seems alive but is silent for 3 s, and on the
//     same member after 250 ms from then on. That member gets the message every second until it
//     answers, and then both compare their digests.
//   - For anti-entropy, every 30 s memberlist exchanges states between random pairs of nodes. The
//     state of the catalogue is a digest. It has 256 buckets, by the hash of an entry's id, each
//     with the sum of its entries' hashes. If two buckets differ, the nodes send each other their
//     entries.
//   - Members that meet for the first time, or again, send each other digests at once.
//   - A node that starts fetches the whole catalogue from one member, and then new entries from all
//     others, before [Start] returns. A member answers only when it knows the new node. From then
//     on its announcements wait for that node too. So a running node never lacks an entry whose
//     announcement has succeeded.
//
// Messages are sent one by one over streams (memberlist's SendReliable), and never as broadcasts: a
// broadcast may miss a node, and is never sent if it is too long. SendReliable does not tell
// whether a message has arrived, so messages are acknowledged. Every message has the protocol of
// its sender, the id of the cluster, the session of its sender, and a checksum. A message that is
// corrupt, belongs to another cluster or has a protocol that is incompatible is logged and
// dropped.
//
// This package is low-level. Programs join a cluster through package engine/remote.
package gossip

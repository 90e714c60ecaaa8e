// Package replicate replicates the commit log of a cluster with Raft (go.etcd.io/raft). It has no
// API: the nodes of a program that imports it replicate their logs. Package cluster/peers does so.
// A program that connects its nodes in another way, such as a cluster.Mesh, needs this line:
//
//	import _ "github.com/eau2db/eau2/cluster/replicate"
//
// Without it, a change rewrites its table and needs every node.
//
// # The group
//
// Gossip says which nodes are alive, and only the log says which vote: each change of the
// configuration carries the whole roster (roster.go). A single node has no group. When there are
// several, and all of them are present, one of them founds the group with its log as the
// first snapshot. Any other node imports the tables of its own log, takes a snapshot from a member,
// and chooses a random Raft id. It takes a new id if it finds that it has lost entries
// (founding.go). The leader adds it as a learner, and changes one voter at a time (membership.go).
//
// If a majority is lost for good, the longest surviving log founds a group of the next generation,
// which names the logs that it continues (forget.go). So does one of two voters whose partner was
// replaced, if all live nodes have answered and none knows more. A node joins a later generation
// only if that has all its commits, and keeps its old log on disk. Otherwise the logs have
// diverged, and both sides warn (divergence.go). So does a node that misses commits (staleness.go).
//
// # Messages
//
// A node sends its messages to a peer in one request at a time. The reply has the answers to them,
// and says what the peer has installed, so the leader knows when all live nodes show a commit
// (transport.go). Entries and votes are on disk before a message leaves (raft.go).
//
// An idle group is quiescent: nobody ticks, and there are no heartbeats. The leader ticks while a
// live node is behind, or after news. A follower ticks only while it doubts that it has a leader:
// gossip has lost that node, or a request to it has failed at any node.
//
// # Outcomes
//
// A proposal can be lost without a word. If the answer of the leader does not come, the proposer
// commits a fence. After that the proposal has been applied or never will be, and is safe to send
// again. Only if the fence finds no majority is the outcome unknown (commit.go).
package replicate

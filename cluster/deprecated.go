package cluster

import "context"

// Moment is the old name of Snapshot.
//
// Deprecated: use [Snapshot].
type Moment = Snapshot

// ErrPast is the old name of ErrStaleSnapshot.
//
// Deprecated: use [ErrStaleSnapshot].
var ErrPast = ErrStaleSnapshot

// Now returns the catalogue as it is now.
//
// Deprecated: use [Node.Snapshot].
func (n *Node) Now() Snapshot { return n.Snapshot() }

// Shortage is the old name of UnderReplication.
//
// Deprecated: use [UnderReplication].
type Shortage = UnderReplication

// OnShortage makes the node call f for each UnderReplication.
//
// Deprecated: use [Node.OnUnderReplication].
func (n *Node) OnShortage(f func(context.Context, UnderReplication)) { n.OnUnderReplication(f) }

// Spare frees some cached memory.
//
// Deprecated: use [Node.Evict].
func (n *Node) Spare() bool { return n.Evict() }

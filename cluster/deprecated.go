package cluster

import (
	"context"
	"slices"
)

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

// AppendsNeedWriteLock reports whether an append that commits to the log waits for open changes,
// because a member runs a release before protocol 10.
//
// Deprecated: it is always false, because such nodes can no longer be members.
func (n *Node) AppendsNeedWriteLock() bool { return false }

// OnlyHashes reports whether the node runs a release that shuffles rows by their hashes only.
//
// Deprecated: compare Member.Protocol.
func (m Member) OnlyHashes() bool { return m.isBefore(4) }

// LacksTypes reports whether the node runs a release without decimals, intervals and shapes. Many
// of its functions read fewer spellings, too, and it runs no stages of queries.
//
// Deprecated: compare Member.Protocol.
func (m Member) LacksTypes() bool { return m.isBefore(5) }

// LacksNativeParsers reports whether the node runs a release whose STRPTIME returns only strings.
//
// Deprecated: compare Member.Protocol.
func (m Member) LacksNativeParsers() bool { return m.isBefore(7) }

// LacksBlockDicts reports whether the node runs a release in whose stages strings travel as codes
// only if they are those of a table.
//
// Deprecated: compare Member.Protocol.
func (m Member) LacksBlockDicts() bool { return m.isBefore(7) }

// LacksEvenParts reports whether the node runs a release that assigns the chunks of a local data
// frame by their numbers.
//
// Deprecated: compare Member.Protocol.
func (m Member) LacksEvenParts() bool { return m.isBefore(7) }

// LacksNativeTimes reports whether the node runs a release whose date functions take only strings.
//
// Deprecated: compare Member.Protocol.
func (m Member) LacksNativeTimes() bool { return m.isBefore(6) }

// OnlyTexts reports whether plans must read times as strings, because a node knows no scales.
//
// Deprecated: it is always false, because such nodes can no longer be members.
func (t *Table) OnlyTexts() bool { return false }

// Typed reports whether t has types or leaves, so that a node before protocol 5 cannot read it.
//
// Deprecated: such nodes can no longer be members.
func (t *Table) Typed() bool {
	return slices.ContainsFunc(t.pieces(), func(p *Table) bool { return p.content.manifest.Typed() })
}

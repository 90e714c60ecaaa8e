package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/names"
)

// route is the way by which a change takes effect. The package documentation has a table of them.
type route int

const (
	byLog         route = iota // a record of the commit log; see log_commit.go
	byEntries                  // entries, which gossip spreads; they override the log (log_override.go)
	byProvisional              // entries that a majority must confirm; see catalogue_provisional.go
	byRewrite                  // a copy replaces the table; see tx_legacy.go
	refused
)

// operation is what a change does.
type operation int

const (
	opAdd     operation = iota // adds a table or rows, and needs no check against other writers
	opDrop                     // drops a table, and nothing else
	opRename                   // likewise
	opReplace                  // likewise, outside a transaction
	opChange                   // any other change of one table
	opSeveral                  // changes several tables, or one and its name
)

// standing says who knows of a table.
type standing int

const (
	privateTable standing = iota // no other node can have committed to it, or it does not exist
	sharedTable                  // other nodes have its entry
	loggedTable                  // the table is in the log
)

// quorum is what an attempt to use the log has shown. Before that, a node assumes hasMajority.
type quorum int

const (
	hasMajority quorum = iota
	noMajority
	stalledMajority // the majority answers and this node has all its commits, but its disks are full
)

// situation is all that decides on a route.
type situation struct {
	op     operation
	table  standing
	mode   logMode
	quorum quorum
	// needsCheck is set for a type, sequence or schema. If it lost its name provisionally, nothing
	// could check later what uses it.
	needsCheck bool
	needsLog   bool // see storage.NeedsLog
}

// route is the one decision between gossip and the log.
func (s situation) route() route {
	switch s.op {
	case opAdd:
		return byEntries
	case opChange, opSeveral:
		return s.routeOfTransaction()
	}
	return s.routeOfName()
}

func (s situation) routeOfTransaction() route {
	switch {
	case s.mode == noLog && s.op == opChange:
		return byRewrite
	case s.mode == noLog || s.quorum != hasMajority:
		return refused
	}
	return byLog
}

func (s situation) routeOfName() route {
	switch {
	case s.quorum != hasMajority && s.needsCheck:
		return refused
	case s.quorum == stalledMajority && s.op == opDrop: // nothing else can make room
		return byEntries
	case s.quorum != hasMajority && s.needsLog:
		return refused
	case s.quorum != hasMajority:
		return byProvisional
	case s.mode == noLog, s.mode == localLog && s.op == opReplace:
		return byEntries
	case s.table == loggedTable:
		return byLog
	case s.table == sharedTable && s.op == opDrop && s.mode == replicatedLog:
		// A tombstone cannot be taken back, and the majority may be gone before it is announced.
		return byLog
	}
	return byEntries
}

// routeOf returns the route of a change of the table with a name.
func (n *Node) routeOf(op operation, name string, q quorum) route {
	needsCheck := !names.Table.Has(name) && !names.Macro.Has(name) && !names.Dropped.Has(name)
	s := situation{op: op, quorum: q, needsCheck: needsCheck}
	if now := n.Snapshot(); now.isLogged(name) {
		s.table, s.needsLog = loggedTable, storage.NeedsLog(now.LoggedSchema(name))
	} else if n.needsMajority(name) {
		s.table = sharedTable
	}
	s.mode = n.logMode() // last, because it is not noLog once a table is in the log
	return s.route()
}

// routeWithoutLog returns the route of a transaction that cannot use the log; see Tx.logError.
func (tx *Tx) routeWithoutLog(op operation) route {
	if tx.isLegacy() {
		return situation{op: op, mode: noLog}.route()
	}
	return situation{op: op, mode: replicatedLog, quorum: noMajority}.route()
}

// begin notes at the first lock where tx will commit, and returns that.
func (tx *Tx) begin() logMode {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.mode == 0 {
		tx.mode = tx.node.logMode()
	}
	if tx.mode == noLog {
		tx.bypass = errOneTable
	}
	return tx.mode
}

// needsMajority reports whether other nodes may have committed to the table with a name.
func (n *Node) needsMajority(name string) bool {
	return n.replicatesLog() && n.hasPeers() && n.effective(n.Snapshot().ids.Get(name)).Named.Count > 0
}

// lackingQuorum says why the log could not take a change. It may ask other nodes.
func (n *Node) lackingQuorum(ctx context.Context) quorum {
	g := n.group.Load()
	answers := g != nil && n.LogStatus().HasMajority()
	if answers && (*g).IsStalled(ctx) && n.pullFromMajority(ctx, nil) == nil {
		return stalledMajority
	}
	return noMajority
}

// commitsAlone reports whether a commit needs no other node, nor do its locks and pieces.
func (n *Node) commitsAlone() bool { return n.logMode() == localLog }

// replicatesLog reports whether a leader orders the commits and grants the write locks.
func (n *Node) replicatesLog() bool { return n.logMode() == replicatedLog }

// rewritesTables reports whether a change of rows goes byRewrite.
func (n *Node) rewritesTables() bool {
	return situation{op: opChange, mode: n.logMode()}.route() == byRewrite
}

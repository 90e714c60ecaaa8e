package cluster

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// logMode says where a node commits records.
type logMode int

const (
	localLog      logMode = iota + 1 // the node has no peers, so its own disk is a majority
	replicatedLog                    // the group commits; see package cluster/replicate
	noLog                            // the cluster has not started one; see tx_legacy.go
)

var errLogNotStarted = sqlstate.New(sqlstate.CannotConnectNow,
	"this change needs the commit log, which starts when all nodes are up together")

func (n *Node) logMode() logMode {
	replicated := n.backend.Replica() != nil
	_, gated := n.net.(protocolGate)
	switch {
	case n.net == nil && !n.hasPeers():
		return localLog
	case n.net == nil && replicated:
		return replicatedLog
	case !replicated && (gated || n.group.Load() != nil) && !n.hasPeers():
		return localLog
	case n.hasLog():
		return replicatedLog
	case n.group.Load() == nil, n.knowsOlder(), !replicated && len(n.missing()) > 0:
		return noLog
	}
	return replicatedLog
}

// hasLog reports whether the log has a table.
func (n *Node) hasLog() bool { return n.backend.State().Tables.Len() > 0 }

// knowsOlder reports whether a node that cannot replicate the log is a member, or is expected back.
func (n *Node) knowsOlder() bool {
	return AnyLacks(n.Members(), feature.Log) || AnyLacks(n.missing(), feature.Log)
}

// Clustered reports whether the node is one of several.
func (n *Node) Clustered() bool { return n.hasPeers() }

// hasPeers reports whether other nodes have the tables of this one, or may come back with them.
func (n *Node) hasPeers() bool {
	r := n.backend.Replica()
	if n.net != nil { // only the log may remember the peers after a full disk
		return !n.servesAlone() || r != nil && !r.IsSole()
	} else if r != nil {
		return !r.IsSole()
	} else if n.backend.ClusterID() == "" || n.hasLog() {
		return false
	}
	members, known := n.storedMembers()
	return !known || members > 1
}

// servesAlone reports whether the Network knows no other node. Each change asks that several times,
// so a yes is cached until the members change.
func (n *Node) servesAlone() bool {
	if changed := n.aloneUntil.Load(); changed != nil {
		select {
		case <-*changed:
		default:
			return true
		}
	}
	changed := n.net.Changed()
	alone := len(n.Members()) <= 1 && len(n.absent()) == 0
	if alone && changed != nil {
		n.aloneUntil.Store(&changed)
	}
	return alone
}

// storedMembers returns the number of nodes in the cluster when the directory was last served, if
// that is known.
func (n *Node) storedMembers() (count int, known bool) {
	var members []json.RawMessage
	err := json.Unmarshal(n.backend.Peers(), &members)
	return len(members), err == nil
}

// logGroup returns the group that replicates the log.
func (n *Node) logGroup() (consensus.Group, error) {
	if g := n.group.Load(); g != nil {
		return *g, nil
	}
	return nil, errNoGroup
}

var errNoGroup = fmt.Errorf("%w: the directory belongs to one of several nodes, "+
	"so serve it, and connect to the cluster", ErrNoMajority)

// CanCommit reports whether a transaction can change any tables now. It cannot without a majority,
// or in a cluster that has not started its commit log.
func (n *Node) CanCommit(ctx context.Context) bool {
	if mode := n.logMode(); mode != replicatedLog {
		return mode == localLog
	}
	return n.catchUpWithLog(ctx) == nil
}

// CatchUp returns when the node shows all commits that a majority has acknowledged. Without a
// majority the error is ErrNoMajority. It does nothing if the commit log is not replicated.
func (n *Node) CatchUp(ctx context.Context) error {
	if !n.replicatesLog() {
		return nil
	}
	return n.catchUpWithLog(ctx)
}

// catchUpWithLog returns when the node shows all commits of the replicated log.
func (n *Node) catchUpWithLog(ctx context.Context) error {
	g, err := n.logGroup()
	if err != nil {
		return err
	}
	if err := n.awaitDisk(ctx); err != nil {
		return err
	}
	return g.CatchUp(ctx)
}

// Role is the part of a node in the replication of the commit log. It is "" if the node has none.
type Role string

// The roles of nodes.
const (
	RoleLeader  Role = "leader"  // the voter that orders the commits; also a node without others
	RoleVoter   Role = "voter"   // a commit needs a majority of these
	RoleLearner Role = "learner" // the node gets the commits, and does not count for a majority
)

// LogStatus is what a node knows of the replication of the commit log.
type LogStatus struct {
	Role   Role
	Leader string          // the name of that node, or "" if there is none
	Roles  map[string]Role // the roles of all nodes, dead ones too, by id

	Voters, LiveVoters int    // both include the leader
	Term               uint64 // grows with each election
	Applied            uint64 // the index of the last entry that this node shows
	Lag                int64  // further entries of which it has heard
}

// HasMajority reports whether more than half of the voters are up.
func (s LogStatus) HasMajority() bool { return 2*s.LiveVoters > s.Voters }

// HasLeader reports whether the node leads, or knows which one does.
func (s LogStatus) HasLeader() bool { return s.Leader != "" || s.Role == RoleLeader }

// LogStatus asks no other node.
func (n *Node) LogStatus() LogStatus {
	if n.commitsAlone() {
		return LogStatus{Role: RoleLeader, Leader: n.Self().String(), Roles: map[string]Role{n.id: RoleLeader}, Voters: 1, LiveVoters: 1}
	}
	g, err := n.logGroup()
	if err != nil {
		return LogStatus{}
	}
	now := g.Status()
	s := LogStatus{Leader: now.Leader.Name, Roles: map[string]Role{}, Term: now.Term, Applied: now.Installed}
	for id, votes := range now.Votes {
		s.Roles[id] = RoleLearner
		if votes {
			s.Roles[id] = RoleVoter
			s.Voters++
		}
		if votes && n.isMember(id) {
			s.LiveVoters++
		}
		if id == now.Leader.ID {
			s.Roles[id] = RoleLeader
		}
	}
	s.Role, s.Lag = s.Roles[n.id], max(0, int64(now.Commit-now.Installed))
	return s
}

// Forget removes nodes that are lost for good, by their names, and bans their directories from the
// cluster. If no majority is left, all other voters must be up, and the lost ones known to be
// dead. The log then continues from the longest surviving copy, and forced is set: the last
// commits may be lost. A live node can be forgotten only if its log has diverged.
func (n *Node) Forget(ctx context.Context, names ...string) (forced bool, err error) {
	g, err := n.logGroup()
	if err == nil {
		forced, err = g.Forget(ctx, names)
	} else if !n.hasPeers() {
		err = fmt.Errorf("%w: this one has no others", ErrNoNode)
	}
	return forced, storage.Wrap(Error{Op: "forget nodes", Chunk: -1}, err)
}

// isGone reports whether the log says that a node will not come back. Gossip may have missed that.
func (n *Node) isGone(m Member) bool {
	g := n.group.Load()
	return g != nil && (*g).IsGone(m.ID)
}

// Hooks are what a node tells its engine. Each may be nil, and must not call the node.
type Hooks struct {
	Warn      func(ctx context.Context, text string) // about the change that runs with ctx
	Retention func()                                 // a table with retention or a history was committed

	// Uses reports whether the text of a view names a table. A program that sets Needs can do without.
	Uses func(view, table string) bool

	// Needs returns the objects that an object refers to or owns, also missing tables. It may use the
	// Snapshot.
	Needs func(ctx context.Context, in Snapshot, table string) []string
}

// SetHooks sets the hooks. Call it before Join, and before the first change.
func (n *Node) SetHooks(h Hooks) { n.hooks = h }

// warnOfBypass says that a change has gone by gossip, because the log has no majority.
func (n *Node) warnOfBypass(ctx context.Context, table string) {
	n.warn(ctx, "there is no majority, so the change of "+table+" was not checked against those of the nodes that are away")
}

func (n *Node) warn(ctx context.Context, text string) {
	if n.hooks.Warn != nil {
		n.hooks.Warn(ctx, text)
	}
}

package gossip

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"sync"

	"github.com/hashicorp/memberlist"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/match"
)

// delegate has the methods that memberlist calls. memberlist holds locks during some of them: they
// must not block, and must not call memberlist.
type delegate struct{ *Gossip }

// NodeMeta returns what other nodes should know of this one.
func (d delegate) NodeMeta(int) []byte {
	m := d.self
	m.Protocol = d.protocol()
	m.Departing, m.standalone = d.departing.Load(), d.members.standalone.Load()
	return encodeMeta(d.Cluster(), m)
}

// NotifyMsg receives a message from another node.
func (d delegate) NotifyMsg(b []byte) { d.take(b) }

// GetBroadcasts returns nothing, because gossip sends no broadcasts. The package documentation says
// why.
func (d delegate) GetBroadcasts(int, int) [][]byte { return nil }

// LocalState returns the message that memberlist sends when it exchanges states with another node.
func (d delegate) LocalState(bool) []byte {
	return d.message(kindDigest).encode()
}

// MergeRemoteState receives the message that LocalState returned on another node.
func (d delegate) MergeRemoteState(b []byte, _ bool) { d.take(b) }

// NotifyJoin notes that a session is alive.
func (d delegate) NotifyJoin(n *memberlist.Node) { d.note(n, Alive) }

// NotifyUpdate notes that the metadata of a session has changed.
func (d delegate) NotifyUpdate(n *memberlist.Node) { d.note(n, Alive) }

// NotifyLeave notes that a session has ended. If the node has left, it has said so in a message of
// its own.
func (d delegate) NotifyLeave(n *memberlist.Node) { d.note(n, Dead) }

func (d delegate) note(n *memberlist.Node, s State) {
	m, _, err := parseNode(n, d.self.Protocol)
	if err != nil {
		d.warnings.warn("member not understood", "err", err)
		return
	}
	if m.ID == d.self.ID {
		d.noteSelf(m, s)
		return
	}
	m.State = s
	if s == Dead {
		d.reportDeath(m)
	} else if d.members.set(m) {
		d.enqueue(event{greet: m})
	}
}

func (d delegate) noteSelf(m Member, s State) {
	if m.Session == d.self.Session && s == Alive {
		m.State, m.Protocol, m.standalone = Alive, d.self.Protocol, false // Isolate changes no member
		d.members.set(m)
	}
}

// NotifyAlive returns an error to refuse a member that memberlist has heard of.
func (d delegate) NotifyAlive(n *memberlist.Node) error {
	m, theirs, err := parseNode(n, d.protocol())
	if err != nil {
		return d.refusals.add(refusal{err: err})
	}
	if m.ID == d.self.ID {
		switch {
		case theirs != d.Cluster():
			return d.refusals.add(refusal{cluster: theirs, err: fmt.Errorf("a node with the id of this one %w", ErrOtherCluster)})
		case m.Session > d.self.Session:
			err := fmt.Errorf("%w, at %s: it has started later, and the other nodes accept only that one", ErrSuperseded, m.Data)
			m.State = Alive
			d.members.set(m)
			d.stop(err)
			return err
		case m.Session < d.self.Session:
			return d.refusals.add(refusal{err: errors.New("this is an earlier session of this node")})
		}
		return nil
	}
	if own := d.Cluster(); own == "" || theirs != own {
		return d.refusals.add(refusal{cluster: theirs, err: fmt.Errorf("member %s %w", m.ID, ErrOtherCluster)})
	}
	if d.members.later(m.ID, m.Session) {
		return d.refusals.add(refusal{err: fmt.Errorf("this is an earlier session of member %s", m.ID)})
	}
	return d.checkStandalone(m)
}

// checkStandalone refuses another node if one of the two admits no members.
func (d delegate) checkStandalone(m Member) error {
	who := "the node at " + m.Gossip
	if !m.standalone {
		if d.members.admit(m) {
			return nil
		}
		who = "this node"
	}
	err := fmt.Errorf("%s %w", who, cluster.ErrStandalone)
	d.warnings.warn("node refused", "address", m.Gossip, "err", err)
	return d.refusals.add(refusal{err: err})
}

// NotifyMerge is called on both sides when one node joins another, with all members that the other
// side knows. An error prevents the join.
func (d delegate) NotifyMerge(nodes []*memberlist.Node) error {
	own, found := d.Cluster(), ""
	var live []Member // the members on the other side
	for _, n := range nodes {
		alive := n.State == memberlist.StateAlive || n.State == memberlist.StateSuspect
		m, theirs, err := parseNode(n, d.protocol())
		if err == nil && alive && m.ID != d.self.ID && (own == "" || theirs == "" || theirs == own) {
			if err := d.checkStandalone(m); err != nil {
				return err
			}
		}
		if err != nil && (!errors.Is(err, cluster.ErrProtocol) || own == "" && alive) {
			return d.refusals.add(refusal{err: err})
		}
		if alive {
			live = append(live, m)
		}
		switch {
		case own == "" && theirs == "": // the other node knows only itself
			d.strangers.met(m.ID)
			return d.refusals.add(refusal{from: m, err: errors.New("neither node belongs to a cluster yet")})
		case own == "":
			found = theirs // a later node may still be refused
		case theirs == "":
			return d.refusals.add(refusal{from: m, err: fmt.Errorf("node %s does not belong to a cluster yet", m.ID)})
		case theirs != own:
			d.noteOtherCluster(nodes)
			return d.refusals.add(refusal{cluster: theirs, err: fmt.Errorf("node %s belongs to cluster %s", m.ID, theirs)})
		}
	}
	if own == "" && found == "" { // the other node does not even know itself yet
		return d.refusals.add(refusal{starting: true, err: errors.New("the node is just starting")})
	}
	if own == "" {
		return d.refusals.add(refusal{cluster: found, err: errors.New("this node does not belong to a cluster yet")})
	}
	self := d.self
	self.Protocol = d.protocol()
	if err := d.members.checkProtocols(self, live); err != nil {
		d.warnings.warn("node refused", "err", err)
		return d.refusals.add(refusal{live: live, err: err})
	}
	return nil
}

// NotifyConflict is called if two nodes have the same session name and different addresses.
func (d delegate) NotifyConflict(has, other *memberlist.Node) {
	d.log.Error("two nodes have one id and session", "id", has.Name, "address", has.Address(), "other", other.Address())
}

// refusal is the reason why another node was refused.
type refusal struct {
	cluster string // the other node's cluster, or ""
	from    Member // the other node, if it or this node has no cluster
	err     error

	starting bool     // the other node does not know itself yet
	live     []Member // the other side's members, if the protocols of the sides do not fit
}

// refusals keeps the last refusals. memberlist turns errors into text, so each text contains a
// number by which its refusal is found.
type refusals struct {
	mu   sync.Mutex
	last uint64
	kept map[uint64]refusal
}

const (
	refusalMark = " [refusal "
	maxRefusals = 1024
)

var refusalNumber = match.Regexp(regexp.QuoteMeta(refusalMark) + `(\d+)\]`)

func (r *refusals) add(one refusal) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.kept == nil {
		r.kept = map[uint64]refusal{}
	}
	r.last++
	r.kept[r.last] = one
	delete(r.kept, r.last-maxRefusals)
	return fmt.Errorf("%w%s%d]", one.err, refusalMark, r.last)
}

func (r *refusals) find(err error) (refusal, bool) {
	found := refusalNumber().FindStringSubmatch(err.Error())
	if found == nil {
		return refusal{}, false
	}
	n, err := strconv.ParseUint(found[1], 10, 64)
	r.mu.Lock()
	defer r.mu.Unlock()
	one, ok := r.kept[n]
	return one, ok && err == nil
}

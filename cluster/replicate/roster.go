package replicate

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/consensus"
)

// roster is the configuration of a group. It never changes. The zero value stands for no group.
type roster struct {
	Group      uint64 // a random id
	Generation uint64 // counts the groups of the cluster, from 1
	Seats      []seat
	Banned     []string   // ids of nodes
	Resigned   []string   // ids of the last maxResigned nodes that have left for good
	Ancestors  []ancestor `json:",omitempty"` // the logs that this one continues
}

// seat is a node in a roster.
type seat struct {
	consensus.Node
	RaftID uint64
	Votes  bool
}

// newID returns a random id that means nothing special to Raft.
func newID() uint64 { return 1 + rand.Uint64N(math.MaxInt64) }

// wantedVoters returns how many of some nodes should vote. Two both do, so either has all commits.
func wantedVoters(nodes int) int {
	if nodes == 4 {
		return 3
	}
	return min(max(nodes, 1), 5)
}

// seat returns the seat with a Raft id, or nil.
func (r *roster) seat(id uint64) *seat {
	if i := slices.IndexFunc(r.Seats, func(s seat) bool { return s.RaftID == id }); i >= 0 {
		return &r.Seats[i]
	}
	return nil
}

func (r *roster) voters() int { return r.countVoters(func(seat) bool { return true }) }

// voterIDs returns the ids of the nodes that vote.
func (r *roster) voterIDs() (ids []string) {
	for _, s := range r.Seats {
		if s.Votes {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

func (r *roster) countVoters(f func(seat) bool) (n int) {
	for _, s := range r.Seats {
		if s.Votes && f(s) {
			n++
		}
	}
	return n
}

// hasMajority reports whether f is true for more than half of the voters.
func (r *roster) hasMajority(f func(seat) bool) bool { return 2*r.countVoters(f) > r.voters() }

// compare orders groups: nodes leave one for a greater one.
func (r *roster) compare(other *roster) int {
	return cmp.Or(cmp.Compare(r.Generation, other.Generation), cmp.Compare(r.Group, other.Group))
}

// reconfiguration is a change of one seat.
type reconfiguration struct {
	kind raftpb.ConfChangeType
	seat seat
}

// with returns the roster after a change.
func (r *roster) with(c reconfiguration) *roster {
	next := *r
	if c.kind == raftpb.ConfChangeUpdateNode {
		return &next
	}
	next.Seats = slices.DeleteFunc(slices.Clone(r.Seats), func(s seat) bool { return s.RaftID == c.seat.RaftID })
	if c.kind != raftpb.ConfChangeRemoveNode {
		c.seat.Votes = c.kind == raftpb.ConfChangeAddNode
		next.Seats = append(next.Seats, c.seat)
	}
	return &next
}

// encode returns a change for Raft, with the roster that results from it.
func (r *roster) encode(c reconfiguration) *raftpb.ConfChange {
	return &raftpb.ConfChange{Type: new(c.kind), NodeId: new(c.seat.RaftID), Context: cluster.Encode(r.with(c))}
}

func decodeConfig(data []byte) (*raftpb.ConfChange, *roster, error) {
	change, r := &raftpb.ConfChange{}, &roster{}
	if proto.Unmarshal(data, change) != nil || cluster.Decode(change.GetContext(), r) != nil || r.voters() == 0 {
		return nil, nil, fmt.Errorf("%w: the list of voters", cluster.ErrGarbled)
	}
	return change, r, nil
}

func rosterOf(data []byte) (*roster, error) {
	_, r, err := decodeConfig(data)
	return r, err
}

// fitness says how well a node can vote.
type fitness int

const (
	gone      fitness = iota // the seat will never be used again
	resigning                // the node is about to leave for good
	dead                     // the node has been dead for replaceAfter
	volatile                 // the node has no directory
	durable
)

// standing is what the leader knows of the node in a seat.
type standing struct {
	fitness
	ready bool // the node answers, and has caught up
}

// next returns the next step to the voters that the group should have. A voter is replaced by
// promoting a learner first, so that the group never tolerates fewer failures than before.
func (r *roster) next(of func(seat) standing, leader uint64) (c reconfiguration, due bool) {
	rank := func(s seat) int {
		n := 4 * int(of(s).fitness)
		if s.RaftID == leader {
			return n + 2
		} else if of(s).ready {
			return n + 1
		}
		return n
	}
	var worst, spare *seat
	staying := 0
	for _, s := range r.Seats {
		switch is := of(s); {
		case is.fitness == gone, is.fitness == dead && !s.Votes:
			return reconfiguration{raftpb.ConfChangeRemoveNode, s}, true
		case s.Votes && (worst == nil || rank(s) < rank(*worst)):
			worst = &s
		case !s.Votes && is.ready && is.fitness > dead && (spare == nil || rank(s) > rank(*spare)):
			spare = &s
		}
		if of(s).fitness != resigning {
			staying++
		}
	}
	switch voters, wanted := r.voters(), wantedVoters(staying); {
	case spare != nil && (voters < wanted || voters == wanted && of(*spare).fitness > of(*worst).fitness):
		return reconfiguration{raftpb.ConfChangeAddNode, *spare}, true
	case voters > wanted, voters > 1 && of(*worst).fitness == resigning:
		return reconfiguration{raftpb.ConfChangeAddLearnerNode, *worst}, true
	}
	return c, false
}

func (r *roster) hasNode(id string) bool {
	return slices.ContainsFunc(r.Seats, func(s seat) bool { return s.ID == id })
}

// hasAll reports whether each of some nodes has a seat, or is banned.
func (r *roster) hasAll(nodes []consensus.Node) bool {
	return !slices.ContainsFunc(nodes, func(n consensus.Node) bool { return !r.hasNode(n.ID) && !slices.Contains(r.Banned, n.ID) })
}

package replicate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Raft assumes that no voter forgets. Old copies of directories and empty disks break that, and two
// logs may then each have acknowledged commits that the other lacks. No node chooses between them:
// each keeps its log, ignores the other, and warns until an operator has forgotten one side.

// ancestor is an earlier group, with the index of its last entry that the next one has taken over.
type ancestor struct {
	Group, Generation, Index uint64
	// Diverged is the digest of the founder's state if that had diverged from its leader, and else 0.
	Diverged uint64 `json:",omitempty"`
}

// continues reports whether r is a later group that has all commits of a node. The groups of older
// releases name no ancestors, and are believed.
func (r *roster) continues(node *report) bool {
	i := slices.IndexFunc(r.Ancestors, func(a ancestor) bool { return a.Generation == node.Roster.Generation })
	if i < 0 {
		return r.Generation > node.Roster.Generation
	}
	return r.Ancestors[i].Group == node.Roster.Group && r.Ancestors[i].Index >= node.Applied
}

// canJoin reports whether a node loses no commit if it joins a group.
func (r *report) canJoin(group *roster) bool {
	return group.continues(r) || r.Tables == 0 && group.compare(&r.Roster) > 0
}

// forksFrom reports whether two nodes are in different groups, and neither can join the other.
func (r *report) forksFrom(other *report) bool {
	if r.Roster.Group == other.Roster.Group {
		// The only voter needs nobody else, so an old copy of its directory leads at once.
		return r.Leads && other.Leads && min(r.Roster.voters(), other.Roster.voters()) == 1
	}
	return !r.canJoin(&other.Roster) && !other.canJoin(&r.Roster)
}

// knowsMore reports whether a node has commits that are not in the log of another of its group.
func (r *report) knowsMore(than *report) bool {
	return r.Roster.Group == than.Roster.Group && (r.Applied > than.Last || r.AppliedTerm > than.LastTerm)
}

// ahead returns the report of a node that knows more than the one with an id, or nil.
func (all reports) ahead(of string) *report {
	own := all[of]
	for _, r := range all {
		if r.knowsMore(&own) {
			return &r
		}
	}
	return nil
}

// removeDiverged removes the reports of the nodes whose logs have diverged from that of the node
// self, and returns their names. A node that is merely behind stays with those of its group.
func (all reports) removeDiverged(self string) (names []string) {
	own, others := all[self], slices.Collect(maps.Values(all))
	for _, r := range others {
		forks := r.forksFrom(&own)
		if r.Roster.compare(&own.Roster) > 0 {
			forks = slices.ContainsFunc(others, func(o report) bool {
				return o.Roster.Group == own.Roster.Group && o.forksFrom(&r)
			})
		}
		if r.Node.ID != self && (forks || r.Diverged) {
			names = append(names, r.Node.Name)
			delete(all, r.Node.ID)
		}
	}
	slices.Sort(names)
	return names
}

// sideOf returns the reports of a node that has diverged, and of the others with its state, apart
// from those with some names. The reports must have digests.
func (all reports) sideOf(self string, except []string) reports {
	own, side := all[self], reports{self: all[self]}
	for id, r := range all {
		isSame := r.Roster.Group == own.Roster.Group && r.Applied == own.Applied && r.Digest == own.Digest
		if r.Diverged && isSame && !slices.Contains(except, r.Node.Name) {
			side[id] = r
		}
	}
	return side
}

// isOwnSide reports whether a group continues the log with which this node has diverged.
func (g *group) isOwnSide(next *roster) bool {
	own, digest := g.roster.Load().Group, g.store.State().Digest()
	return slices.ContainsFunc(next.Ancestors, func(a ancestor) bool { return a.Group == own && a.Diverged == digest })
}

// noteDiverged notes the result of removeDiverged.
func (g *group) noteDiverged(names []string) {
	g.mu.Lock()
	defer g.unlock()
	changed := !slices.Equal(names, g.divergedNodes)
	g.divergedNodes = names
	if changed && names != nil {
		g.logger.Error(g.divergence().Error())
	}
}

// divergence says which logs have diverged, or returns nil. g.mu must be held.
func (g *group) divergence() error {
	const advice = "an old copy of a directory causes that; save the rows that you need with BACKUP, " +
		"and then run ALTER CLUSTER FORGET at the nodes that should go on"
	switch {
	case g.diverged:
		return fmt.Errorf("the commit log of this node has diverged from that of the leader: %s", advice)
	case g.divergedNodes != nil:
		return fmt.Errorf("the commit log of this node has diverged from that of %s: %s",
			strings.Join(g.divergedNodes, ", "), advice)
	}
	return nil
}

// diverge makes this node stop following, so that it keeps its commits. g.mu must be held.
func (g *group) diverge() {
	if !g.diverged {
		g.diverged, g.due = true, true
		g.logger.Error(g.divergence().Error())
		if _, err := g.store.Archive(); err != nil { // a later snapshot may replace the log after a restart
			g.logger.Error("no copy of the commit log is kept", "error", err)
		}
	}
}

// contradicts reports whether a message shows that a leader lacks the last commit of this node.
// g.mu must be held.
func (g *group) contradicts(m *raftpb.Message) bool {
	if m.GetType() != raftpb.MsgApp && m.GetType() != raftpb.MsgSnap || m.GetTerm() < g.term {
		return false
	}
	if m.GetType() == raftpb.MsgSnap {
		r, s, err := storage.DecodeSnapshot(m.GetSnapshot().GetData()) // persist reports the error
		return err == nil && g.snapshotContradicts(r, s)
	}
	own := g.store.Replica()
	// A leader of protocol 8 sends no terms.
	if leader, err := storage.DecodeTerms(m.GetContext()); err == nil && own.DivergesFrom(leader) {
		return true
	}
	conflicts := func(e *raftpb.Entry) bool { return own.ConflictsWith(e.GetIndex(), e.GetTerm()) }
	return own.ConflictsWith(m.GetIndex(), m.GetLogTerm()) || slices.ContainsFunc(m.GetEntries(), conflicts)
}

// snapshotContradicts is contradicts for a snapshot. The tables can tell where the terms are too
// old to be remembered, or have no ids.
func (g *group) snapshotContradicts(r storage.Replica, s *storage.State) bool {
	own := g.store.Replica()
	return own.DivergesFrom(&r) || r.Applied > own.Applied && g.store.State().Contradicts(s)
}

// verify compares the state of this node with that of a leader, once in each term. That also finds
// a leader whose log is too short for its messages to contradict this one.
func (m *manager) verify(leader string) error {
	ask := func(node string) report {
		r, _ := m.askReport(m.ctx, node, envelope{op: opReport, body: withDigest})
		return r
	}
	own, theirs := ask(m.self.ID), ask(leader)
	// A leader that has no seat for this node may be an old copy, which is about to catch up.
	leads := theirs.Leads && theirs.Roster.Group == own.Roster.Group && theirs.Roster.seat(own.RaftID) != nil
	if !leads || theirs.LastTerm < own.LastTerm {
		return errUnsettled
	}
	diverged := own.knowsMore(&theirs)
	if !diverged && own.Applied != theirs.Applied {
		return errUnsettled
	}
	m.mu.Lock()
	defer m.unlock()
	if diverged || theirs.Digest != own.Digest {
		m.diverge()
	}
	m.verified = theirs.LastTerm
	return nil
}

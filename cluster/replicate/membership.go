package replicate

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/internal/system/task"
)

// replaceAfter is how long a voter may be dead before a learner takes its place.
const replaceAfter = 30 * time.Second

// errUnsettled means that a round of manage must be repeated.
var errUnsettled = errors.New("the voters are changing")

// manager brings this node into the group. On the leader it also maintains the roster. Only the
// goroutine of manage uses it.
type manager struct {
	*group
	told      *news                // nil if the others need news in any case
	settled   bool                 // the last round had no error
	verified  uint64               // the last term in which this node has had the state of the leader
	deadSince map[uint64]time.Time // keyed by Raft id

	hasFollowed bool // another node has led since the last Host.TakeOver
}

// news is what a node tells the others when it changes.
type news struct {
	group, raftID uint64
	diverged      bool
}

// manage runs a round after news, and with a backoff after an error.
func (g *group) manage() {
	const minDelay, maxDelay = 5 * time.Millisecond, 5 * time.Second
	m := &manager{group: g, deadSince: map[uint64]time.Time{}}
	isDue := func() bool { return g.due }
	for delay := minDelay; g.ctx.Err() == nil; {
		if m.settled = task.Run(m.round) == nil; m.settled {
			_ = g.await(g.ctx, isDue)
			delay = minDelay
		} else if g.awaitFor(g.ctx, delay, isDue) {
			delay = minDelay
		} else {
			delay = min(2*delay, maxDelay)
		}
	}
}

func (m *manager) round() error {
	m.mu.Lock()
	r, view, lostTail := m.roster.Load(), m.view, m.lostTail
	idle := m.follows() && m.verified == m.term && !m.hasNews && m.settled
	m.due, m.hasNews = false, false
	now, op := news{r.Group, m.id, m.diverged}, opReport
	m.mu.Unlock()
	if m.told == nil || now != *m.told {
		m.told, op = &now, opNews
	} else if idle && r.hasAll(view.Live) {
		return nil
	}

	all := m.survey(m.ctx, idsOf(view.Live), envelope{op: op}, nil)
	maps.DeleteFunc(all, func(node string, _ report) bool { return node != m.self.ID && m.IsBanned(node) })
	if all.ban(m.self.ID) {
		m.expel()
		return nil
	}
	if ahead := all.ahead(m.self.ID); ahead != nil && m.isOutdated(ahead) {
		return m.join(m.ctx, ahead)
	}
	m.noteDiverged(all.removeDiverged(m.self.ID))
	own, newest := all[m.self.ID], all.newest()
	var err error
	switch {
	case own.Diverged && !m.isOwnSide(&newest.Roster):
		err = errUnsettled // no leader will tell it that it is forgotten
	case newest.Roster.compare(&own.Roster) > 0 || lostTail && newest.Node.ID != m.self.ID:
		return m.join(m.ctx, newest)
	case own.Roster.Group == 0 && len(own.Sees) > 1:
		return m.foundFirst(m.ctx, all)
	case own.Leads:
		err = cmp.Or(m.lead(all, view), m.placeCompaction(all))
	case own.Roster.Group != 0:
		clear(m.deadSince)
		m.hasFollowed = m.hasFollowed || newest.Leads
		err = m.follow(all, view)
	}
	m.mu.Lock()
	defer m.unlock()
	m.stranded = m.diverged || !newest.Roster.hasMajority(func(s seat) bool {
		return all.occupies(s) || newest.Roster.voters() == 2 && all.supersedes(s, view.Live)
	})
	if err == nil && len(all) < len(view.Live) {
		return errUnsettled
	}
	return err
}

// follows reports whether this node has a seat, and gets the entries of a leader.
func (g *group) follows() bool {
	hasLeader := !g.leads() && !g.doubts && g.isLive(g.leaderNode())
	return hasLeader && !g.lostTail && g.roster.Load().seat(g.id) != nil
}

// isOutdated reports whether this node takes itself for the only voter, although another node has
// commits that it lacks. Its directory is then an old copy.
func (g *group) isOutdated(other *report) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	own := g.report() // the report of the survey may be older than the other
	return slices.Equal(own.Roster.voterIDs(), []string{g.self.ID}) && !other.Diverged && other.knowsMore(&own)
}

// follow is a round of a node that does not lead.
func (m *manager) follow(all reports, view consensus.View) error {
	own, newest := all[m.self.ID], all.newest()
	switch {
	case m.survives(all, view):
		return m.found(own.Roster.Group, nil)
	case newest.Leads:
		return m.verify(newest.Node.ID)
	case newest.Applied > own.Applied && newest.Applied >= own.Last:
		return m.copyCommits(m.ctx, newest)
	}
	m.mu.Lock()
	defer m.unlock()
	m.doubt()
	return nil
}

// survives reports whether this node is one of two voters, and the other was replaced. It then has
// every commit, unless its directory is an old copy, which only the other nodes can tell.
func (m *manager) survives(all reports, view consensus.View) bool {
	if len(all) < len(view.Live) || all.ahead(m.self.ID) != nil {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.roster.Load()
	own := r.seat(m.id)
	return r.voters() == 2 && own != nil && own.Votes && !m.store.Replica().Reconfiguring() &&
		slices.Equal(r.Seats, all[m.self.ID].Roster.Seats) &&
		r.countVoters(func(s seat) bool { return all.supersedes(s, view.Live) }) == 1
}

// lead changes the roster until it is as it should be.
func (m *manager) lead(all reports, view consensus.View) error {
	if m.survives(all, view) {
		return m.found(m.roster.Load().Group, nil)
	}
	if err := m.recordResignations(all); err != nil {
		return err
	}
	if err := m.recordMoves(all); err != nil {
		return err
	}
	for {
		m.mu.Lock()
		r, self := m.roster.Load(), m.id
		c, due, err := m.plan(r, all, view)
		m.mu.Unlock()
		if !due {
			return err
		}
		if c.seat.RaftID == self { // a successor does that
			m.transferLeadership(m.ctx, nil)
			return errUnsettled
		}
		if err := m.reconfigure(m.ctx, r, r.encode(c)); err != nil {
			return err
		}
	}
}

// placeCompaction makes sure that compaction and retention, which run on the leader, have a disk. A
// sick leader hands over, and a new one takes up the work.
func (m *manager) placeCompaction(all reports) error {
	if all[m.self.ID].Sick && m.roster.Load().voters() > 1 {
		m.transferLeadership(m.ctx, all)
		return errUnsettled
	}
	if m.hasFollowed {
		m.hasFollowed = false
		m.host.TakeOver()
	}
	return nil
}

// recordMoves updates the seats of the nodes that have come back with another name or address. An
// empty node replaces a lost one by these.
func (m *manager) recordMoves(all reports) error {
	old := m.roster.Load()
	next := *old
	next.Seats = slices.Clone(old.Seats)
	for i, s := range next.Seats {
		if all.occupies(s) {
			next.Seats[i].Node = all[s.ID].Node
		}
	}
	if slices.Equal(next.Seats, old.Seats) {
		return nil
	}
	return m.reconfigure(m.ctx, old, next.encode(reconfiguration{kind: raftpb.ConfChangeUpdateNode}))
}

// plan returns the next change of the roster. If none is due, the error says that one may be later.
func (m *manager) plan(r *roster, all reports, view consensus.View) (c reconfiguration, due bool, err error) {
	standings := map[uint64]standing{}
	for _, s := range r.Seats {
		is := m.standingOf(s, all, view)
		if !is.ready && is.fitness > dead {
			err = errUnsettled
		}
		standings[s.RaftID] = is
	}
	for _, report := range all {
		if report.Roster.Group != r.Group {
			m.told, err = nil, errUnsettled
		} else if !r.hasNode(report.Node.ID) && !m.IsBanned(report.Node.ID) {
			return reconfiguration{raftpb.ConfChangeAddLearnerNode, seat{Node: report.Node, RaftID: report.RaftID}}, true, nil
		}
	}
	c, due = r.next(func(s seat) standing { return standings[s.RaftID] }, m.id)
	return c, due, err
}

func (m *manager) standingOf(s seat, all reports, view consensus.View) standing {
	p, live := m.peerOf(s.RaftID), hasNode(view.Live, s.ID)
	is := standing{volatile, p == nil || all.occupies(s) && !p.failed && !p.slow && p.installed >= all[m.self.ID].Applied}
	if live {
		delete(m.deadSince, s.RaftID)
	} else if m.deadSince[s.RaftID].IsZero() {
		m.deadSince[s.RaftID] = time.Now()
	}
	switch {
	case m.IsBanned(s.ID), all.supersedes(s, view.Live), !live && (m.IsGone(s.ID) || !s.Votes && !hasNode(view.Missing, s.ID)):
		is.fitness = gone
	case m.IsGone(s.ID):
		is.fitness = resigning
	case !live && time.Since(m.deadSince[s.RaftID]) >= replaceAfter:
		is.fitness = dead
	case s.Durable:
		is.fitness = durable
	}
	return is
}

// reconfigure commits a change of the roster old.
func (g *group) reconfigure(ctx context.Context, old *roster, change *raftpb.ConfChange) error {
	index, err := g.appendEntry(ctx, peerTimeout, func() error {
		if g.roster.Load() != old {
			return errUnsettled
		}
		return g.raw.ProposeConfChange(change)
	})
	if err != nil {
		return err
	} else if g.roster.Load() == old { // Raft has made it an empty entry, because another was pending
		return errNotLeader
	}
	g.awaitPeers(ctx, electionTimeout, index)
	return nil
}

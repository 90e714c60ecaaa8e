package replicate

import (
	"github.com/eau2db/eau2/cluster/internal/consensus"
)

// published is the part of a group that queries and monitoring read. They must not wait for
// group.mu, which is held during writes to a disk that may hang.
type published struct {
	roster                  *roster
	live                    []consensus.Node
	leader                  uint64
	term, commit, installed uint64
	hadLeader               bool
	diverged                error
}

// publish updates g.published. g.mu must be held.
func (g *group) publish() {
	now := published{
		roster: g.roster.Load(), live: g.view.Live, leader: g.leader, hadLeader: g.hadLeader,
		term: g.term, commit: g.commit, installed: g.installed, diverged: g.divergence(),
	}
	if p := g.peers[g.leader]; p != nil {
		now.commit = max(now.commit, p.installed)
	}
	g.readers.Lock()
	defer g.readers.Unlock()
	g.published = now
}

func (g *group) Status() consensus.Status {
	g.readers.Lock()
	now := g.published
	g.readers.Unlock()
	status := consensus.Status{
		Votes: map[string]bool{}, Term: now.term, Commit: now.commit, Installed: now.installed, Diverged: now.diverged,
	}
	isLive := func(s seat) bool { return hasNode(now.live, s.ID) }
	for _, s := range now.roster.Seats {
		status.Votes[s.ID] = s.Votes
		if s.RaftID == now.leader && isLive(s) && now.roster.hasMajority(isLive) {
			status.Leader = s.Node
		}
	}
	return status
}

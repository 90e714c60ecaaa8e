package replicate

import (
	"slices"
	"strings"
)

// logRoster tells the operator what has changed between two rosters.
func (g *group) logRoster(old, r *roster) {
	if old.Group != r.Group {
		g.logger.Info("commit log started", "generation", r.Generation)
	}
	if old.names(true) != r.names(true) || old.names(false) != r.names(false) {
		g.logger.Info("voters changed", "voters", r.names(true), "learners", r.names(false))
	}
	for _, s := range old.Seats {
		if slices.Contains(r.Banned, s.ID) && !slices.Contains(old.Banned, s.ID) {
			g.logger.Warn("node forgotten and banned", "name", s.Name, "id", s.ID)
		}
	}
}

// names returns those of the voters, or of the learners.
func (r *roster) names(voters bool) string {
	var names []string
	for _, s := range r.Seats {
		if s.Votes == voters {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ",")
}

// logLeader tells the operator that the leader has changed.
func (g *group) logLeader() {
	if s := g.roster.Load().seat(g.leader); s != nil {
		g.logger.Info("leader elected", "leader", s.Name, "term", g.term)
	} else if g.leader == 0 {
		g.logger.Info("leader lost", "term", g.term)
	}
}

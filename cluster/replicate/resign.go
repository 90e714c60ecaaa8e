package replicate

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/raft/v3/raftpb"
)

// A node that leaves for good tells all live nodes, and the next leader that asks them puts that
// into the roster. So it reaches the nodes that are away, which gossip would show it to as dead.

const maxResigned = 64

func (g *group) IsGone(node string) bool {
	return g.IsBanned(node) || slices.Contains(g.roster.Load().Resigned, node)
}

func (g *group) CheckResign(ctx context.Context) error {
	view, _ := g.host.View()
	all := g.survey(ctx, idsOf(view.Live), envelope{op: opReport}, nil)
	r := g.roster.Load()
	if !slices.Contains(r.voterIDs(), g.self.ID) || !r.hasMajority(all.occupies) {
		return nil
	}
	var away []string
	for _, s := range r.Seats {
		if !s.Votes && all.occupies(s) && !all[s.ID].Resigns { // the learner takes over the vote
			return nil
		} else if s.Votes && !all.occupies(s) {
			away = append(away, s.Name)
		}
	}
	if left := r.voters() - 1; away != nil && 2*len(away) >= left {
		return fmt.Errorf("without this node the cluster has no majority, because there is no answer from %s: "+
			"start what is missing, or replace it", strings.Join(away, ", "))
	}
	return nil
}

func (g *group) Resign(ctx context.Context) error {
	resigned := func() bool {
		r := g.roster.Load()
		return r.seat(g.id) == nil || !r.seat(g.id).Votes && g.IsGone(g.self.ID) || len(g.view.Live) < 2
	}
	g.mu.Lock()
	g.resigns, g.due = true, true
	done, live := resigned(), idsOf(g.view.Live)
	g.unlock()
	if done {
		return nil
	}
	g.survey(ctx, live, envelope{op: opResign}, func(all reports) bool { return len(all) > 1 })
	return g.AtLeader(ctx, func(ctx context.Context, leader string) error {
		if _, err := g.call(ctx, leader, envelope{op: opResign}); err != nil {
			return err
		}
		g.awaitFor(ctx, electionTimeout, func() bool {
			done = resigned()
			return done || g.leaderNode() != leader || !g.isLive(leader) || g.leads() && !g.reachesMajority()
		})
		if !done {
			return errNotLeader
		}
		return nil
	})
}

// recordResignations updates roster.Resigned. A node that has come back is removed from it.
func (m *manager) recordResignations(all reports) error {
	old := m.roster.Load()
	next := *old
	next.Resigned = slices.Clone(old.Resigned)
	for _, r := range all {
		for _, node := range r.Resigned {
			if !slices.Contains(next.Resigned, node) {
				next.Resigned = append(next.Resigned, node)
			}
		}
	}
	next.Resigned = slices.DeleteFunc(next.Resigned, func(node string) bool {
		r, answers := all[node]
		return answers && !r.Resigns
	})
	if slices.Equal(next.Resigned, old.Resigned) {
		return nil
	}
	next.Resigned = next.Resigned[max(0, len(next.Resigned)-maxResigned):]
	return m.reconfigure(m.ctx, old, next.encode(reconfiguration{kind: raftpb.ConfChangeUpdateNode}))
}

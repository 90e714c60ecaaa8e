package replicate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/consensus"
)

func (g *group) Forget(ctx context.Context, names []string) (forced bool, err error) {
	view, _ := g.host.View()
	all := g.survey(ctx, idsOf(view.Live), opReport, nil)
	longest := all.best(func(a, b *report) int {
		return cmp.Or(a.Roster.compare(&b.Roster), cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.Last, b.Last), cmp.Compare(a.Tables, b.Tables))
	})
	r := &longest.Roster
	known := slices.Concat(view.Live, view.Missing)
	for _, s := range r.Seats {
		known = append(known, s.Node)
	}
	lost, err := findLost(names, known, all)
	if err != nil {
		return false, err
	}
	request := envelope{op: opBan, group: r.Group, body: cluster.Encode(lost)}
	if r.hasMajority(all.occupies) {
		err = g.AtLeader(ctx, func(ctx context.Context, leader string) error {
			_, err := g.call(ctx, leader, request)
			return err
		})
	} else if err = checkSurvivors(r, view, all, lost); err == nil {
		request.op, forced = opRefound, r.Group != 0
		_, err = g.call(ctx, longest.Node.ID, request)
	}
	if err != nil {
		return false, err
	}
	g.awaitFor(ctx, leaderTimeout, func() bool {
		now := g.roster.Load()
		return g.isBanned(lost[0]) && !slices.ContainsFunc(lost, now.hasNode) && g.hasSettled()
	})
	return forced, nil
}

// findLost returns the ids of the nodes that have some names, and do not answer.
func findLost(names []string, known []consensus.Node, all reports) (ids []string, err error) {
	for _, name := range names {
		before := len(ids)
		err := fmt.Errorf("%w: %s; SHOW NODES lists them", cluster.ErrNoNode, name)
		for _, n := range known {
			if _, answers := all[n.ID]; n.Name == name && answers {
				err = fmt.Errorf("node %s is alive: to take it out of the cluster, run LEAVE CLUSTER there", name)
			} else if n.Name == name {
				ids = append(ids, n.ID)
			}
		}
		if len(ids) == before {
			return nil, err
		}
	}
	if ids == nil {
		return nil, cluster.ErrNoNode
	}
	return slices.Compact(slices.Sorted(slices.Values(ids))), nil
}

// checkSurvivors returns an error if a node that is not lost may have a longer log than all others.
func checkSurvivors(r *roster, view consensus.View, all reports, lost []string) error {
	var needed []consensus.Node
	if r.Group == 0 {
		if view.Older {
			return errors.New("a node runs an older release: upgrade it first")
		}
		needed = slices.Concat(view.Live, view.Missing)
	}
	for _, s := range r.Seats {
		if s.Votes && !all.supersedes(s, view.Live) {
			needed = append(needed, s.Node)
		}
	}
	for _, n := range needed {
		if _, answers := all[n.ID]; !answers && !slices.Contains(lost, n.ID) {
			return fmt.Errorf("%w: node %s does not answer, and may have the last commits: start it, or forget it too", cluster.ErrNoMajority, n.Name)
		}
	}
	return nil
}

// ban adds nodes to those that are banned. The next round of manage removes their seats.
func (g *group) ban(ctx context.Context, nodes []string) error {
	old := g.roster.Load()
	next := *old
	next.Banned = slices.Concat(old.Banned, nodes)
	err := g.reconfigure(ctx, old, next.encode(reconfiguration{kind: raftpb.ConfChangeUpdateNode}))
	g.mu.Lock()
	defer g.unlock()
	g.due = true
	return err
}

var errBanned = errors.New("this node was forgotten by ALTER CLUSTER FORGET, so its directory cannot return to the cluster: " +
	"start it with an empty one")

// expel stops a node that finds itself banned.
func (g *group) expel() {
	g.mu.Lock()
	g.banned, g.raw, g.leader = errBanned, nil, 0
	g.unlock()
	g.host.Stop(errBanned)
}

package replicate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/errno"
)

func (g *group) Forget(ctx context.Context, names []string) (forced bool, err error) {
	view, _ := g.host.View()
	all := g.survey(ctx, idsOf(view.Live), envelope{op: opReport, body: withDigest}, nil)
	silent := slices.DeleteFunc(slices.Clone(view.Live), func(n consensus.Node) bool { return all[n.ID].Node.ID != "" })
	if all[g.self.ID].Diverged {
		all = all.sideOf(g.self.ID, names)
	} else {
		all.removeDiverged(g.self.ID)
	}
	longest := all.longest()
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
	} else if err = cmp.Or(checkSurvivors(r, view, all, lost), g.checkDead(ctx, silent)); err == nil {
		request.op, forced = opRefound, r.Group != 0
		_, err = g.call(ctx, longest.Node.ID, request)
	}
	if err != nil {
		return false, err
	}
	g.awaitFor(ctx, leaderTimeout, func() bool {
		now := g.roster.Load()
		return g.IsBanned(lost[0]) && !slices.ContainsFunc(lost, now.hasNode) && g.hasSettled()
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

// checkDead returns an error if a node does not answer, although gossip has not given it up, unless
// its machine says that the process has ended. That is how a partition begins.
func (g *group) checkDead(ctx context.Context, silent []consensus.Node) error {
	for _, n := range silent {
		if _, err := g.askReport(ctx, n.ID, envelope{op: opReport}); !errno.Is(err, syscall.ECONNREFUSED) {
			return fmt.Errorf("%w: node %s was up a moment ago, and may be committing behind a partition: "+
				"make sure that it is gone, and wait until SHOW NODES lists it as dead", cluster.ErrNoMajority, n.Name)
		}
	}
	return nil
}

// checkSurvivors returns an error if a node that is not lost may have a longer log than all others.
func checkSurvivors(r *roster, view consensus.View, all reports, lost []string) error {
	var needed []consensus.Node
	if r.Group == 0 {
		needed = slices.Concat(view.Live, view.Missing)
	}
	for _, s := range r.Seats {
		if s.Votes && !all.supersedes(s, view.Live) {
			needed = append(needed, s.Node)
		}
	}
	for _, n := range needed {
		if _, answers := all[n.ID]; !answers && !slices.Contains(lost, n.ID) {
			return fmt.Errorf("%w: node %s does not answer or has diverged, and may have the last commits: "+
				"start it, or forget it too", cluster.ErrNoMajority, n.Name)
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

// ban reports whether one of the nodes has banned a node.
func (all reports) ban(node string) bool {
	for _, r := range all {
		if slices.Contains(r.Roster.Banned, node) {
			return true
		}
	}
	return false
}

// bannedIn implements consensus.Banned.
func bannedIn(replica *storage.Replica) []string {
	if replica == nil {
		return nil
	}
	r, err := rosterOf(replica.Config.Data)
	if err != nil { // Start reports it
		return nil
	}
	return r.Banned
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

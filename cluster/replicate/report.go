package replicate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/consensus"
	"github.com/eau2db/eau2/internal/system/task"
)

// report is what a node says about its log.
type report struct {
	Node     consensus.Node
	Roster   roster
	RaftID   uint64
	Leads    bool
	Resigns  bool
	Resigned []string // ids of other nodes that it has heard resign

	Applied, AppliedTerm uint64
	Last, LastTerm       uint64
	Digest               uint64 `json:",omitempty"` // see withDigest
	Diverged             bool   `json:",omitempty"` // the node has commits that its leader lacks
	Stalled              bool   `json:",omitempty"` // the node has just failed to store its log
	Sick                 bool   `json:",omitempty"` // see Host.DiskHasFailed

	// For the founding of a group:
	Founding bool
	Sees     []string // ids of all nodes; nil unless all are live, and can replicate the log
	Tables   int      // the number of tables in the node's log
	Began    time.Time
}

// reports has the reports of those who have answered, by the ids of the nodes.
type reports map[string]report

// withDigest is the body of a request for a report with a Digest.
var withDigest = []byte{1}

// report returns that of this node, without Sees and Digest. g.mu must be held.
func (g *group) report() report {
	r := report{
		Node: g.self, Roster: *g.roster.Load(), RaftID: g.id, Leads: g.leads(), Diverged: g.diverged,
		Resigns: g.resigns, Resigned: slices.Sorted(maps.Keys(g.resigned)),
		Founding: g.founding, Tables: g.store.State().Tables.Len(), Began: g.began,
		Stalled: time.Since(g.failedAt) < diskBackoff, Sick: g.host.DiskHasFailed(),
	}
	if replica := g.store.Replica(); replica != nil {
		r.Applied, r.AppliedTerm = replica.Applied, replica.AppliedTerm
		r.Last, r.LastTerm = replica.Last()
	}
	return r
}

func (g *group) answerReport(request envelope) (envelope, error) {
	view, _ := g.host.View()
	g.mu.Lock()
	defer g.unlock()
	if !g.started || g.ctx.Err() != nil {
		return envelope{}, cluster.ErrUnavailable
	}
	r := g.report()
	if r.Roster.Group == 0 && len(view.Missing) == 0 {
		r.Sees = idsOf(view.Live)
	}
	if slices.Equal(request.body, withDigest) {
		r.Digest = g.store.State().Digest()
	}
	switch {
	case g.IsBanned(request.from):
	case request.op == opDoubt && request.group == r.Roster.Group:
		g.doubt()
	case request.op == opResign:
		g.resigned[request.from], g.due = true, true
	case request.op == opNews && request.from != g.self.ID:
		delete(g.resigned, request.from)
		g.doubts = g.doubts || request.group != r.Roster.Group && request.group != 0 || request.from == g.leaderNode()
		g.due, g.hasNews = true, true
		g.activate()
	}
	return envelope{body: cluster.Encode(r)}, nil
}

func idsOf(nodes []consensus.Node) (ids []string) {
	for _, n := range nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

func (g *group) askReport(ctx context.Context, node string, request envelope) (r report, err error) {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	reply, err := g.call(ctx, node, request)
	if err == nil {
		err = cluster.Decode(reply.body, &r)
	}
	return r, err
}

// survey asks nodes for their reports, until all have answered or failed, or it has enough. enough
// may be nil.
func (g *group) survey(ctx context.Context, nodes []string, request envelope, enough func(reports) bool) reports {
	var asking task.Group
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan *report, len(nodes))
	for _, node := range nodes {
		asking.Go(func() error {
			var r *report
			defer func() { answers <- r }()
			if answer, err := g.askReport(ctx, node, request); err == nil {
				r = &answer
			}
			return nil
		})
	}
	all := reports{}
	for range nodes {
		if r := <-answers; r != nil {
			all[r.Node.ID] = *r
		}
		if enough != nil && enough(all) { // the others get a moment to hear the request
			defer time.AfterFunc(tickInterval, cancel).Stop()
			enough = nil
		}
	}
	return all
}

// occupies reports whether the node of a seat has answered, and still has the log of that seat.
func (all reports) occupies(s seat) bool { return all[s.ID].RaftID == s.RaftID && !all[s.ID].Diverged }

// supersedes reports whether the node of a seat has begun another log, or an empty node has taken
// its name and its address.
func (all reports) supersedes(s seat, live []consensus.Node) bool {
	if r, answers := all[s.ID]; answers {
		return r.RaftID != s.RaftID
	}
	return !hasNode(live, s.ID) && slices.ContainsFunc(live, func(n consensus.Node) bool { return n.Name == s.Name && n.Addr == s.Addr })
}

// best returns the greatest report, or a zero one.
func (all reports) best(compare func(a, b *report) int) *report {
	var best *report
	for _, r := range all {
		if best == nil || cmp.Or(compare(&r, best), cmp.Compare(r.Node.ID, best.Node.ID)) > 0 {
			best = &r
		}
	}
	return cmp.Or(best, &report{})
}

// newest returns the report of the leader of the greatest group, or else of its latest state.
func (all reports) newest() *report {
	return all.best(func(a, b *report) int {
		return cmp.Or(a.Roster.compare(&b.Roster), cmp.Compare(a.LastTerm, b.LastTerm), compareFlags(a.Leads, b.Leads), cmp.Compare(a.Applied, b.Applied))
	})
}

// latest returns the report with the most commits.
func (all reports) latest() *report {
	return all.best(func(a, b *report) int {
		return cmp.Or(a.Roster.compare(&b.Roster), cmp.Compare(a.Applied, b.Applied))
	})
}

// longest returns the report with the most complete log.
func (all reports) longest() *report {
	return all.best(func(a, b *report) int {
		return cmp.Or(a.Roster.compare(&b.Roster), cmp.Compare(a.LastTerm, b.LastTerm),
			cmp.Compare(a.Last, b.Last), cmp.Compare(a.Tables, b.Tables))
	})
}

func compareFlags(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

package replicate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// checkFoundable returns an error if the first group cannot be founded now.
func (g *group) checkFoundable() error {
	view, _ := g.host.View()
	var names []string
	for _, n := range view.Missing {
		names = append(names, n.Name)
	}
	if names != nil {
		return errAway("the commit log is not replicated yet, which takes all nodes", names)
	}
	return nil
}

// foundFirst founds the first group of the cluster, if this node is the one to do so. It says that
// it is founding before it asks the others again. All must know each other. So of two nodes that
// try, the later one finds the other's attempt or its group.
func (g *group) foundFirst(ctx context.Context, all reports) error {
	founder := all.best(func(a, b *report) int {
		return cmp.Or(cmp.Compare(a.Tables, b.Tables), compareFlags(a.Node.Durable, b.Node.Durable), b.Began.Compare(a.Began))
	})
	nodes := all[g.self.ID].Sees
	if founder.Node.ID != g.self.ID || len(nodes) < 2 {
		return errUnsettled
	}
	setFounding := func(founding bool) {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.founding = founding
	}
	setFounding(true)
	defer setFounding(false)
	all = g.survey(ctx, nodes, envelope{op: opReport}, nil)
	for _, node := range nodes {
		if r := all[node]; !slices.Equal(r.Sees, nodes) || r.Founding && node != g.self.ID {
			return errUnsettled
		}
	}
	return g.found(0, nil)
}

// found makes this node the only voter of a group that follows the one with the id previous, which
// may be 0. All entries of its log count as committed.
func (g *group) found(previous uint64, banned []string) error {
	g.host.LocalState() // waits for the last local commit
	g.mu.Lock()
	defer g.unlock()
	old := g.roster.Load()
	if old.Group != previous || !g.started || g.ctx.Err() != nil {
		return errUnsettled
	}
	r := storage.Replica{ID: newID(), Term: g.term + 1, AppliedTerm: g.term + 1, Applied: 1}
	state, ancestors := g.store.State(), slices.Clone(old.Ancestors)
	if replica := g.store.Replica(); replica != nil {
		last, _ := replica.Last()
		parent := ancestor{Group: old.Group, Generation: old.Generation, Index: last}
		if g.diverged {
			parent.Diverged = state.Digest()
		}
		r.Applied, state, ancestors = last+1, replica.StateAtEnd(state), append(ancestors, parent)
		g.logger.Warn("commit log continues in a new generation, because the voters that it needs are gone",
			"generation", old.Generation+1, "index", last)
	}
	empty := &roster{
		Group: newID(), Generation: old.Generation + 1, Ancestors: ancestors,
		Banned: slices.Concat(old.Banned, banned), Resigned: old.Resigned,
	}
	config, err := proto.Marshal(empty.encode(reconfiguration{raftpb.ConfChangeAddNode, seat{Node: g.self, RaftID: r.ID}}))
	if err != nil {
		return err
	}
	r.Config = storage.LogEntry{Data: config, IsConfig: true, Sole: r.ID}
	g.founded = time.Now()
	return g.restart(r, state)
}

// restart replaces the log, and starts Raft with the new one.
func (g *group) restart(r storage.Replica, s *storage.State) error {
	if err := g.restore(r, s); err != nil {
		return err
	}
	g.lostTail, g.diverged, g.due = false, false, true
	return g.load()
}

func (g *group) snapshot() ([]byte, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.raw == nil {
		return nil, errNotLeader
	}
	return storage.EncodeSnapshot(g.store.Replica(), g.store.State()), nil
}

func (g *group) fetchSnapshot(ctx context.Context, from *report) (storage.Replica, *storage.State, error) {
	reply, err := g.call(ctx, from.Node.ID, envelope{op: opSnapshot, group: from.Roster.Group})
	if err != nil {
		return storage.Replica{}, nil, err
	}
	return storage.DecodeSnapshot(reply.body)
}

// join begins a new copy of the log of another node. The leader will give it a seat.
func (g *group) join(ctx context.Context, to *report) error {
	r, s, err := g.fetchSnapshot(ctx, to)
	if err != nil {
		return err
	}
	if g.store.Replica() == nil {
		if edits := importing(g.host.LocalState(), s, g.self.Name); edits != nil {
			p := storage.Proposal{Record: storage.EncodeEdits(edits)}
			_, err := g.call(ctx, to.Node.ID, envelope{op: opPropose, group: to.Roster.Group, body: p.Encode()})
			return cmp.Or(err, errUnsettled) // the next snapshot shows the outcome
		}
	}
	g.mu.Lock()
	defer g.unlock()
	if own := g.report(); own.Roster.Group != to.Roster.Group && !own.canJoin(&to.Roster) {
		return errUnsettled // the node has committed more since the survey
	}
	if file, err := g.store.Archive(); err != nil {
		return err
	} else if file != "" {
		g.logger.Warn("commit log replaced by that of another node", "from", to.Node.Name, "kept", file)
	}
	r.ID, g.founded = newID(), time.Now()
	return g.restart(r, s)
}

// importing returns the edits that add the tables of a node's own log to a replicated one. A table
// whose name is taken gets that of the node, too, and foreign keys follow it.
func importing(own, shared *storage.State, node string) (edits []storage.Edit) {
	taken, renamed := map[string]bool{}, map[string]string{}
	for _, t := range shared.Tables.All() {
		taken[t.Name] = taken[t.Name] || !t.HasEnded()
	}
	for id, t := range own.Tables.All() {
		if shared.Tables.Get(id) != nil {
			continue
		}
		imported := *t
		imported.Revision++
		for _, suffix := range []string{node, id} {
			if taken[imported.Name] {
				imported.Name = storage.WithSuffix(t.Name, "@"+suffix)
			}
		}
		taken[imported.Name], renamed[t.Name] = true, imported.Name
		edits = append(edits, storage.Edit{ID: id, New: &imported})
	}
	for _, e := range edits {
		schema := storage.CloneSchema(*e.New.Schema)
		for i, k := range schema.ForeignKeys {
			schema.ForeignKeys[i].Table = cmp.Or(renamed[k.Table], k.Table)
		}
		e.New.Schema = &schema
	}
	return edits
}

// copyCommits takes the commits of a node that is ahead, while no leader can send them. It is safe
// because they reach beyond all entries of this node.
func (g *group) copyCommits(ctx context.Context, from *report) error {
	r, s, err := g.fetchSnapshot(ctx, from)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.unlock()
	old := g.store.Replica()
	if last, _ := old.Last(); r.Applied < last || from.Roster.Group != g.roster.Load().Group {
		return nil
	} else if g.snapshotContradicts(r, s) {
		g.diverge()
		return nil
	}
	r.ID = old.ID
	if r.Term <= old.Term {
		r.Term, r.Vote = old.Term, old.Vote
	}
	return g.restart(r, s)
}

package replicate

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

// The methods in this file that do not lock g.mu need it held.

const (
	tickInterval    = 50 * time.Millisecond
	heartbeatTicks  = 3
	electionTicks   = 14
	electionTimeout = electionTicks * tickInterval // Raft waits between one and two of these

	// diskBackoff is how long a node whose disk has failed leaves the leadership to others.
	diskBackoff = 4 * electionTimeout
)

var silent = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}

// load starts Raft with what is on disk, as after a crash.
func (g *group) load() error {
	g.raw, g.leader, g.leaseFrom = nil, 0, time.Time{}
	replica := g.store.Replica()
	if replica == nil {
		return nil
	}
	r, err := rosterOf(replica.Config.Data)
	if err != nil {
		return err
	}
	g.setRoster(r)
	g.id, g.term, g.commit = replica.ID, replica.Term, replica.Applied
	if g.log, err = newMemoryLog(g.store, r); err != nil {
		return err
	}
	return task.Run(func() (err error) {
		g.raw, err = raft.NewRawNode(&raft.Config{
			ID: g.id, Storage: g.log, Applied: replica.Applied, Logger: silent,
			ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks, MaxSizePerMsg: 256 << 10, MaxInflightMsgs: 64,
			PreVote: true, CheckQuorum: true, StepDownOnRemoval: true, DisableProposalForwarding: true,
		})
		return err
	})
}

// restore replaces the log and the state.
func (g *group) restore(r storage.Replica, s *storage.State) error {
	if g.ctx.Err() != nil {
		return cluster.ErrClosed
	}
	next, err := rosterOf(r.Config.Data)
	if err != nil {
		return err
	}
	if err := g.store.Restore(r, s); err != nil {
		return err
	}
	g.setRoster(next)
	g.host.Stall(nil)
	g.installed = min(g.installed, r.Applied-1) // the log of another group may be shorter
	g.committed = append(g.committed, storage.Outcome{Index: r.Applied, State: g.store.State()})
	for _, p := range g.proposals {
		p.skipped = true
	}
	return nil
}

func (g *group) setRoster(r *roster) {
	old := g.roster.Swap(r)
	g.logRoster(old, r)
	for _, node := range r.Resigned {
		delete(g.resigned, node)
	}
	for id, p := range g.peers {
		if old.Group != r.Group || r.seat(id) == nil && id != g.leader {
			p.stop()
			delete(g.peers, id)
		}
	}
}

// drive calls f, which uses g.raw, and does all that Raft then asks for. It returns the messages to
// the node replyTo, and sends the others. If the disk fails or Raft panics, Raft starts again.
func (g *group) drive(replyTo uint64, f func()) (replies []*raftpb.Message, err error) {
	if g.raw == nil {
		return nil, errNotLeader
	}
	err = task.Run(func() error {
		for f(); g.raw.HasReady(); {
			ready := g.raw.Ready()
			if err := g.persist(ready); err != nil {
				return err
			}
			if err := g.learn(ready); err != nil {
				return err
			}
			for _, m := range ready.Messages {
				if m.GetType() == raftpb.MsgApp { // Raft leaves its Context unused; see contradicts
					m.Context = g.store.Replica().EncodeTerms()
				}
				if m.GetTo() == replyTo && m.GetType() != raftpb.MsgSnap {
					replies = append(replies, m)
				} else if p := g.peerOf(m.GetTo()); p != nil {
					p.outbox = append(p.outbox, m)
				}
			}
			g.raw.Advance(ready)
		}
		return g.log.compact(g.commit)
	})
	if err != nil {
		g.failedAt, g.failure = time.Now(), err
		if !g.store.Replica().IsSole() {
			g.host.Stall(err)
		}
		return nil, storage.WithCleanup(err, g.load())
	}
	return replies, nil
}

// persist stores the snapshot, the entries and the vote of a Ready, which applies the commits.
func (g *group) persist(ready raft.Ready) error {
	old := g.store.Replica()
	b := storage.Batch{Term: old.Term, Vote: old.Vote, Commit: g.commit}
	if hard := ready.HardState; !raft.IsEmptyHardState(hard) {
		b = storage.Batch{Term: hard.GetTerm(), Vote: hard.GetVote(), Commit: hard.GetCommit()}
	} else if len(ready.Entries) == 0 {
		return nil
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		r, s, err := storage.DecodeSnapshot(ready.Snapshot.GetData())
		if err != nil {
			return err
		}
		r.ID, r.Term, r.Vote = g.id, b.Term, b.Vote
		if err := cmp.Or(g.restore(r, s), g.log.ApplySnapshot(&raftpb.Snapshot{Metadata: ready.Snapshot.Metadata})); err != nil {
			return err
		}
	}
	for _, e := range ready.Entries {
		entry, err := logEntryOf(e)
		if err != nil {
			return err
		}
		b.Entries = append(b.Entries, entry)
	}
	outcomes, err := g.store.Save(b)
	if err != nil {
		return fmt.Errorf("write the commit log: %w", err)
	}
	if len(b.Entries) > 0 {
		g.host.Stall(nil)
	}
	g.committed, g.term, g.commit = append(g.committed, outcomes...), b.Term, b.Commit
	return g.log.add(ready.Entries)
}

// learn notes the leader, the configurations and the read indexes of a Ready.
func (g *group) learn(ready raft.Ready) error {
	if ready.SoftState != nil {
		changed := g.leader != ready.Lead
		g.leader, g.leaseFrom = ready.Lead, time.Time{}
		if g.leader != 0 {
			g.due, g.hadLeader = true, true
		}
		if changed {
			g.logLeader()
		}
		for id, p := range g.peers { // commits do not wait for a lost leader until it answers
			p.failed, p.slow = false, id == g.heardFrom
		}
	}
	for _, e := range ready.CommittedEntries {
		if e.GetType() == raftpb.EntryConfChange {
			change, r, err := decodeConfig(e.GetData())
			if err != nil {
				return err
			}
			g.raw.ApplyConfChange(change)
			g.setRoster(r)
		}
	}
	for _, read := range ready.ReadStates {
		if _, waits := g.reads[string(read.RequestCtx)]; waits {
			g.reads[string(read.RequestCtx)] = read.Index
		}
	}
	return nil
}

// step passes a message of another node to Raft.
func (g *group) step(m *raftpb.Message) {
	switch m.GetType() {
	case raftpb.MsgProp, raftpb.MsgReadIndex, raftpb.MsgTransferLeader: // no node sends these
		return
	case raftpb.MsgTimeoutNow:
		g.heardFrom = 0
	case raftpb.MsgPreVote:
		g.doubt()
	case raftpb.MsgHeartbeat:
		if last, _ := g.store.Replica().Last(); m.GetCommit() > last { // an old copy of the directory
			g.lostTail, g.due = true, true
		}
	}
	if !g.lostTail && g.contradicts(m) {
		g.diverge()
	}
	if g.lostTail || g.diverged {
		return
	}
	_ = g.raw.Step(m) // Raft refuses the messages of removed nodes
	if m.GetTerm() >= g.term && (m.GetType() == raftpb.MsgApp || m.GetType() == raftpb.MsgHeartbeat) {
		g.doubts, g.heard, g.heardFrom = false, time.Now(), m.GetFrom()
	}
}

func (g *group) leads() bool { return g.raw != nil && g.leader == g.id }

// leaderNode returns the id of the node that this one takes for the leader, or "".
func (g *group) leaderNode() string {
	if g.leads() {
		return g.self.ID
	} else if p := g.peerOf(g.leader); p != nil {
		return p.node
	}
	return ""
}

// doubt ends the quiescence: a follower starts its election timer, and a leader shows itself.
func (g *group) doubt() {
	g.doubts = !g.leads()
	g.activate()
}

// activate makes a leader tick long enough to find out whether it still has a majority.
func (g *group) activate() { g.activeUntil = time.Now().Add(3 * electionTimeout) }

// needsTicks reports whether the group is not quiescent for this node.
func (g *group) needsTicks() bool {
	r := g.roster.Load()
	switch own := r.seat(g.id); {
	case g.raw == nil, g.lostTail, g.diverged, own == nil || !own.Votes:
		return false
	case !g.leads():
		return (g.doubts || !g.isLive(g.leaderNode())) && r.hasMajority(g.seatIsLive)
	}
	for _, s := range r.Seats {
		if p := g.peers[s.RaftID]; s.RaftID != g.id && (p == nil || p.failed || p.installed < g.commit) && g.isLive(s.ID) {
			return true
		}
	}
	return g.log.last() > g.commit || len(g.reads) > 0 || time.Now().Before(g.activeUntil)
}

// tick is the clock of Raft.
func (g *group) tick() {
	for g.await(g.ctx, g.needsTicks) == nil {
		g.mu.Lock()
		switch {
		case g.transfers > 0: // heartbeats wait behind it, and their answers must not be missed
		case g.roster.Load().voters() == 1 && !g.leads():
			_, _ = g.drive(0, func() { _ = g.raw.Campaign() })
		case time.Since(g.failedAt) > diskBackoff:
			_, _ = g.drive(0, func() { g.raw.Tick() })
		}
		g.unlock()
		task.Sleep(g.ctx, tickInterval)
	}
}

// transferLeadership makes a leader hand over to a voter that has all entries, if the others are a
// majority, or will be the only voters. It passes over the nodes that all, which may be nil, shows
// as sick. It reports whether another node leads now.
func (g *group) transferLeadership(ctx context.Context, all reports) bool {
	g.mu.Lock()
	r, best := g.roster.Load(), (*peer)(nil)
	answers := func(s seat) bool { return g.peers[s.RaftID] != nil && !g.peers[s.RaftID].failed && g.isLive(s.ID) }
	for _, s := range r.Seats {
		fit := s.Votes && answers(s) && !g.resigned[s.ID] && !g.IsGone(s.ID) && !all[s.ID].Sick
		if p := g.peers[s.RaftID]; fit && (best == nil || p.installed > best.installed) {
			best = p
		}
	}
	keepsVoting := g.resigns || all[g.self.ID].Sick
	if !g.leads() || best == nil || !keepsVoting && !r.hasMajority(answers) {
		g.unlock()
		return false
	}
	g.activate()
	_, _ = g.drive(0, func() { g.raw.TransferLeader(best.id) })
	g.unlock()
	moved := false
	g.awaitFor(ctx, electionTimeout, func() bool {
		moved = g.leader != 0 && !g.leads()
		return moved || best.failed
	})
	return moved
}

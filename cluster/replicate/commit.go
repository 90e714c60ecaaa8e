package replicate

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/storage"
)

// leaseTime is how long a leader that has heard from a majority need not ask it again. No other
// can be elected within an electionTimeout. Commits do not rely on it: the log checks what they
// have read.
const leaseTime = 50 * time.Millisecond

// isRecent reports whether a contact with a majority still counts.
func (g *group) isRecent(contact time.Time) bool {
	select {
	case <-g.changed:
		return false
	default:
		return time.Since(contact) < leaseTime
	}
}

// reachesMajority reports whether this node leads, and no request has shown that to be in vain.
func (g *group) reachesMajority() bool {
	return g.leads() && g.roster.Load().hasMajority(func(s seat) bool {
		return g.isLive(s.ID) && (g.peers[s.RaftID] == nil || !g.peers[s.RaftID].failed)
	})
}

func (g *group) ReadIndex(ctx context.Context) (index uint64, err error) {
	began := time.Now()
	g.mu.Lock()
	defer g.unlock()
	switch {
	case !g.reachesMajority() || g.raw.BasicStatus().LeadTransferee != 0:
		return 0, errNotLeader
	case g.isRecent(g.leaseFrom):
		return g.commit, nil
	}
	key, term := strconv.FormatUint(newID(), 36), g.term
	g.reads[key] = 0
	defer delete(g.reads, key)
	_, _ = g.drive(0, func() { g.raw.ReadIndex([]byte(key)) })
	g.unlock()
	g.awaitFor(ctx, peerTimeout, func() bool { return g.reads[key] != 0 || g.term != term || !g.reachesMajority() })
	g.mu.Lock()
	if g.reads[key] == 0 || g.term != term {
		return 0, errNotLeader
	}
	g.leaseFrom = began
	return g.reads[key], nil
}

func (g *group) Await(ctx context.Context, index uint64) error {
	began := time.Now()
	installed := g.awaitFor(ctx, peerTimeout, func() bool { return g.installed >= index })
	g.mu.Lock()
	defer g.mu.Unlock()
	if installed {
		g.caughtUp = began
		return nil
	} else if time.Since(g.failedAt) < diskBackoff {
		return fmt.Errorf("%w: this node cannot follow it, so ask another: %v", cluster.ErrNoMajority, g.failure)
	}
	return fmt.Errorf("%w: this node does not get the commits of the leader", cluster.ErrUnavailable)
}

func (g *group) CatchUp(ctx context.Context) error {
	return g.AtLeader(ctx, func(ctx context.Context, leader string) error {
		reply, err := g.call(ctx, leader, envelope{op: opReadIndex})
		if err != nil {
			return err
		}
		return g.Await(ctx, reply.index)
	})
}

// proposal is one of this node that waits for its outcome.
type proposal struct {
	decided bool
	err     error
	skipped bool // a snapshot has come, which may contain it
}

func (g *group) Commit(ctx context.Context, p storage.Proposal) error {
	g.mu.Lock()
	recent := g.isRecent(g.caughtUp) && g.isLive(g.leaderNode())
	g.mu.Unlock()
	if !recent { // a proposal to a leader that is gone might end with an unknown outcome
		if err := g.CatchUp(ctx); err != nil {
			return err
		}
	}
	// A founder is a majority by itself, while the others already answer queries.
	g.awaitFor(ctx, peerTimeout, func() bool { return time.Since(g.founded) > peerTimeout || g.hasSettled() })
	for range 4 {
		p.ID, p.Node, p.Epoch = newID(), g.self.ID, g.store.State().Epochs[g.self.ID]
		if err := g.propose(ctx, p); !errors.Is(err, storage.ErrFenced) {
			return err
		}
	}
	return fmt.Errorf("%w: no leader has stored the commit", cluster.ErrNoMajority)
}

// propose sends a proposal once, and returns its outcome.
func (g *group) propose(ctx context.Context, p storage.Proposal) error {
	waiting := &proposal{}
	g.mu.Lock()
	g.proposals[p.ID] = waiting
	g.mu.Unlock()
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.proposals, p.ID)
	}()

	var unanswered error
	err := g.AtLeader(ctx, func(ctx context.Context, leader string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if unanswered = g.sendProposal(ctx, leader, p); errors.Is(unanswered, errNotLeader) {
			return unanswered
		}
		return nil
	})
	if err != nil {
		return err
	}
	if unanswered != nil {
		unanswered = g.Fence(context.WithoutCancel(ctx), g.self.ID) // the caller must learn what became of it
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case waiting.decided:
		return waiting.err
	case unanswered != nil: // no %w, so that nobody retries
		g.abandoned++
		return fmt.Errorf("%w: %v", storage.ErrUnknownOutcome, unanswered)
	case waiting.skipped:
		return fmt.Errorf("%w: this node fell behind the others meanwhile", storage.ErrUnknownOutcome)
	}
	return storage.ErrFenced
}

// sendProposal returns nil when this node has installed the outcome of p.
func (g *group) sendProposal(ctx context.Context, leader string, p storage.Proposal) error {
	reply, err := g.call(ctx, leader, envelope{op: opPropose, body: p.Encode()})
	if err != nil {
		return err
	}
	return g.Await(ctx, reply.index)
}

func (g *group) Fence(ctx context.Context, node string) error {
	return g.AtLeader(ctx, func(ctx context.Context, leader string) error {
		return g.sendProposal(ctx, leader, storage.Proposal{Node: node, Fence: true})
	})
}

func (g *group) Settle(ctx context.Context) error {
	select {
	case g.settling <- struct{}{}:
		defer func() { <-g.settling }()
	case <-ctx.Done():
		return ctx.Err()
	}
	g.mu.Lock()
	abandoned := g.abandoned
	g.mu.Unlock()
	if abandoned == 0 {
		return nil
	} else if err := g.Fence(ctx, g.self.ID); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.abandoned -= abandoned
	return nil
}

// replicate commits an entry as the leader, and waits until the live nodes have installed it.
func (g *group) replicate(ctx context.Context, data []byte) (index uint64, err error) {
	patience := peerTimeout + transferTime(len(data))
	if index, err = g.appendEntry(ctx, patience, func() error { return g.raw.Propose(data) }); err != nil {
		return 0, err
	}
	g.awaitPeers(ctx, patience, index)
	return index, nil
}

// appendEntry calls propose with g.mu held, and waits until its entry is committed.
func (g *group) appendEntry(ctx context.Context, patience time.Duration, propose func() error) (index uint64, err error) {
	if _, err := g.ReadIndex(ctx); err != nil {
		return 0, err
	}
	began := time.Now()
	g.mu.Lock()
	defer g.unlock()
	var dropped error
	_, err = g.drive(0, func() { dropped = propose() })
	if dropped != nil {
		return 0, errNotLeader
	} else if err != nil {
		return 0, fmt.Errorf("%w: %w", cluster.ErrUnavailable, err)
	}
	index, term := g.log.last(), g.term
	g.unlock()
	g.awaitFor(ctx, patience, func() bool { return g.commit >= index || g.term != term || !g.reachesMajority() })
	g.mu.Lock()
	if g.commit < index || g.term != term {
		return 0, fmt.Errorf("%w: the leader has lost its majority", cluster.ErrUnavailable)
	}
	g.leaseFrom = began
	return index, nil
}

// awaitPeers waits until the live nodes have installed an index. A node that is too late is not
// waited for again until it has caught up.
func (g *group) awaitPeers(ctx context.Context, patience time.Duration, index uint64) {
	var behind []*peer
	all := g.awaitFor(ctx, patience, func() bool {
		behind = behind[:0]
		for _, p := range g.peers {
			if p.installed < index && !p.failed && !p.slow && g.isLive(p.node) && g.roster.Load().seat(p.id) != nil {
				behind = append(behind, p)
			}
		}
		return len(behind) == 0 && g.installed >= index
	})
	if all || ctx.Err() != nil {
		return
	}
	g.mu.Lock()
	defer g.unlock()
	for _, p := range behind {
		p.slow = true
	}
}
